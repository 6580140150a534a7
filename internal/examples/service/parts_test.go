package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func TestBadConfigs(t *testing.T) {
	for name, c := range map[string]struct{ args, variable, value, want string }{
		"no cluster":                {"", "", "", "set -cluster"},
		"an argument":               {"-cluster west east", "", "", `remove the argument "east"`},
		"a peer without a process":  {"-cluster west -peer east.example.com:9092", "", "", "write it as"},
		"a short key":               {"-cluster west", "SERVICE_KEY", "5e", "set SERVICE_KEY"},
		"no token":                  {"-cluster west", "SERVICE_TOKEN", "", "set SERVICE_TOKEN"},
		"no user":                   {"-cluster west", "SERVICE_USERS", "", "set SERVICE_USERS"},
		"a user without a password": {"-cluster west", "SERVICE_USERS", "bob:secret,oncall", "set SERVICE_USERS"},
	} {
		t.Run(name, func(t *testing.T) {
			flags := flag.NewFlagSet("service", flag.ContinueOnError)
			flags.SetOutput(io.Discard)
			_, err := readConfig(flags, strings.Fields(c.args), func(variable string) string {
				if variable == c.variable {
					return c.value
				}
				return secrets[variable]
			})
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("the error is %v, want %q", err, c.want)
			}
		})
	}
}

func TestALargeBodyIsRejected(t *testing.T) {
	answer := httptest.NewRecorder()
	body := strings.NewReader(strings.Repeat(" ", link.MaxBytes+1))
	serveAPI("west", nil)(answer, httptest.NewRequest("POST", apiPrefix+"/clusters/west/links?link_name=dr", body))
	if want := store.APIError(store.ErrBodyTooLarge, edition); answer.Code != want.Status || answer.Body.String() != string(want.Body.AppendJSON(nil)) {
		t.Errorf("the answer is %d %s, want that the body is too large", answer.Code, answer.Body)
	}
}

func TestTheAuditLogGoesOnAfterARestart(t *testing.T) {
	const history = 20
	for name, c := range map[string]struct {
		// These happen while no audit log is written.
		creations, otherCommits int
		torn                    string
		want                    string
	}{
		"nothing has changed":        {want: "create first, create last"},
		"a change was not written":   {creations: 1, want: "create first, create link-0, create last"},
		"a line is incomplete":       {creations: 1, torn: `{"revision":9`, want: "create first, create link-0, create last"},
		"a change is no longer kept": {creations: 1, otherCommits: 10 * history, want: "create first, gap , create last"},
		"only other commits are old": {otherCommits: 10 * history, want: "create first, create last"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				check := func(err error) {
					t.Helper()
					if err != nil {
						t.Fatal(err)
					}
				}
				backend := memstore.New(&memstore.Options{MaxHistory: history})
				west, err := store.New("west", backend, nil)
				check(err)
				other, err := store.New("other", backend, nil)
				check(err)
				create := func(on *store.Cluster, name string) {
					_, err := on.CreateLink(t.Context(), name, link.NewCreateRequest("connection.mode", "INBOUND"), nil)
					check(err)
				}
				path := filepath.Join(t.TempDir(), "west.audit")
				auditCreation := func(name string) {
					ctx, stop := context.WithCancel(t.Context())
					defer stop()
					ended := make(chan error, 1)
					go func() { ended <- writeAudit(ctx, west, path) }()
					synctest.Wait()
					create(west, name)
					synctest.Wait()
					stop()
					check(<-ended)
				}

				auditCreation("first")
				for i := range c.creations {
					create(west, fmt.Sprint("link-", i))
				}
				for i := range c.otherCommits {
					create(other, fmt.Sprint("link-", i))
				}
				text, err := os.ReadFile(path)
				check(err)
				check(os.WriteFile(path, append(text, c.torn...), 0o600))
				auditCreation("last")

				text, err = os.ReadFile(path)
				check(err)
				var events []string
				for encoded := range strings.Lines(string(text)) {
					var line auditLine
					check(json.Unmarshal([]byte(encoded), &line))
					events = append(events, fmt.Sprint(line.Event, " ", line.Link))
				}
				if got := strings.Join(events, ", "); got != c.want {
					t.Errorf("the audit log has %q, want %q", got, c.want)
				}
			})
		})
	}
}

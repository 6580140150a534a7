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
	"slices"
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

func TestTheAuditLogHasTheConfigsThatChanged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		check := func(_ store.LinkResult, err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		west, err := store.New("west", memstore.New(nil), nil)
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(t.TempDir(), "west.audit")
		go func() {
			if err := writeAudit(t.Context(), west, path); err != nil {
				t.Error(err)
			}
		}()
		synctest.Wait()

		request := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092", "acl.sync.ms", "7000")
		check(west.CreateLink(t.Context(), "dr", request, &store.CreateLinkOptions{SkipRemote: true}))
		for _, changes := range [][]link.ConfigChange{
			{link.SetConfig("cluster.link.paused", "true"), link.SetConfig("bootstrap.servers", "north.example.com:9092")},
			{link.SetConfig("ssl.key.password", "hunter2"), link.DeleteConfig("acl.sync.ms")},
			{link.SetConfig("ssl.key.password", "hunter3")},
		} {
			check(west.AlterLinkConfigs(t.Context(), "dr", link.NewAlterConfigsRequest(changes...), nil))
		}
		check(store.LinkResult{}, west.DeleteLink(t.Context(), "dr", nil))
		synctest.Wait()

		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for encoded := range strings.Lines(string(text)) {
			var line struct {
				Event      string
				Set, Reset []string
			}
			if err := json.Unmarshal([]byte(encoded), &line); err != nil {
				t.Fatal(err)
			}
			got = append(got, fmt.Sprint(line))
		}
		want := []string{
			"{create [acl.sync.ms=7000 bootstrap.servers=east.example.com:9092] []}",
			"{pause [bootstrap.servers=north.example.com:9092 cluster.link.paused=true] []}",
			"{alter-configs [ssl.key.password=null] [acl.sync.ms]}",
			"{alter-configs [] []}", // a comparison can't show a replaced secret
			"{delete [] []}",
		}
		if !slices.Equal(got, want) || strings.Contains(string(text), "hunter") {
			t.Errorf("the audit log has\n%swant %q", text, want)
		}
	})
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

package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/store/trace"
	"github.com/clusterlink-go/clusterlink/validate"
)

// drawLoginWith returns an address whose password has a secret between signs that would have to be escaped.
func drawLoginWith(t *rapid.T, secret string) string {
	signs := rapid.SliceOfN(rapid.SampledFrom([]string{"a@b/", "@", "/", ":", "://", "?", "#", ";", ",", "=", " ", `"`, "{", "a"}), 0, 3)
	before := rapid.SampledFrom([]string{
		"https://", "", "{{ s }}://", "{s}://", "[{{ s }}]://", "${SCHEME}://", "a.example.com:9092,SSL://", "https://l:w@a.example.com,https://",
	}).Draw(t, "before")
	user := rapid.SampledFrom([]string{"u", "", "{{ user }}", "domain/u", "u@example.com"}).Draw(t, "user")
	password := strings.Join(signs.Draw(t, "head"), "") + secret + strings.Join(signs.Draw(t, "tail"), "")
	address := before + user + ":" + password + "@" + rapid.SampledFrom([]string{"h", "b.example.com:9092", "idp.example.com/t?a=b"}).Draw(t, "host")
	if rapid.IntRange(0, 5).Draw(t, "in JSON") == 5 {
		return fmt.Sprintf(`{"url":%q}`, address)
	}
	return address
}

// drawValueWith returns a value that has a secret within it.
func drawValueWith(t *rapid.T, secret string) string {
	if rapid.Bool().Draw(t, "login") {
		return drawLoginWith(t, secret)
	}

	name := rapid.SampledFrom([]string{
		"password", "passwd", "pwd", "passphrase", "client_secret", "clientSecret", "access_token", "client_assertion", "credentials",
		"api_key", "api-key", "APIKEY", "accessKey", "private.key", "basic.auth.user.info", "sasl.jaas.config",
	}).Draw(t, "name")
	form := rapid.SampledFrom([]string{
		"https://idp.example.com/token?NAME=SECRET", "https://idp.example.com/token?a=b&NAME=SECRET&c=d", "https://idp.example.com/t?sig=SECRET",
		"https://idp.example.com/t?id=SECRET", "https://idp.example.com/t?SECRET", "https://idp.example.com/t#SECRET", "https://idp.example.com/t;a=SECRET",
		"https://link:SECRET@idp.example.com/t", "link:SECRET@a.example.com:9092", "a.example.com:9092,SSL://link:SECRET@b.example.com:9092",
		"idp.example.com/t?code=SECRET", "https://idp.example.com/t?a=b,SECRET", "shop NAME=SECRET", "shop\nNAME = SECRET", "shop NAME: SECRET",
		`shop NAME="SECRET";`, "a,NAME=SECRET", "a, NAME: SECRET", `https://idp.example.com/t?sig="SECRET"`, "https://{{ host }}/t#SECRET",
		"https://u:a@b/SECRET@h", "{{ s }}://u:SECRET@h", "https://a/SECRET@h", "a.example.com:9092,SSL://l:w@b.example.com?SECRET",
	}).Draw(t, "form")
	return strings.NewReplacer("NAME", name, "SECRET", secret).Replace(form)
}

// printedByLibrary returns all that the packages print about a config, and a listing of a link that may have it.
func printedByLibrary(t *rapid.T, req *link.CreateRequest, config link.Config) (printed string, listing []byte) {
	var out bytes.Buffer
	logger := slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelDebug}))
	cluster, err := store.New("west", memstore.New(nil), &store.Options{Logger: logger})
	if err != nil {
		t.Fatal(err)
	}

	alter := link.NewAlterConfigsRequest(link.SetConfig(config.Name, config.Value.Reveal()))
	update, _ := json.Marshal(map[string]string{"value": config.Value.Reveal()})
	mirror := &link.CreateMirrorRequest{SourceTopicName: "orders", Configs: []link.Config{config}}
	plain := link.NewCreateRequest("bootstrap.servers", "a.example.com:9092")
	plain.SourceClusterID = "east"
	query := url.Values{"link_name": {"dr"}, "validate_link": {"false"}}
	do := trace.Record(&out, cluster.Do)
	for _, call := range []store.Call{
		{Operation: link.OpCreateLink, Query: query, Body: req.AppendJSON(nil)},
		{Operation: link.OpCreateLink, Query: query, Body: plain.AppendJSON(nil)},
		{Operation: link.OpAlterConfigs, Link: "dr", Body: alter.AppendJSON(nil)},
		{Operation: link.OpAlterConfig, Link: "dr", Config: config.Name, Body: update},
		{Operation: link.OpCreateMirror, Link: "dr", Body: mirror.AppendJSON(nil)},
		{Operation: link.OpGetConfig, Link: "dr", Config: config.Name},
		{Operation: link.OpListConfigs, Link: "dr"},
	} {
		listing = do(context.Background(), call).Body
	}

	stored, err := cluster.GetLink(context.Background(), "dr")
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range []any{config, req, alter, mirror, stored, validate.Create(req, nil), validate.Compare(nil, req, nil)} {
		text, _ := json.Marshal(v)
		fmt.Fprintf(&out, "%v\n%+v\n%#v\n%s\n", v, v, v, text)
		logger.Info("printed", slog.Any("value", v))
	}
	return out.String(), listing
}

// A secret within the value of a key that is not sensitive passes no printer of the library or of the command.
func TestMarkedSecretPassesNoPrinter(t *testing.T) {
	testsize.Checks(t, 40)
	testsize.Soak(t, 3000)
	keys := []string{"sasl.oauthbearer.token.endpoint.url", "bootstrap.servers", "client.id"}
	var plainKeys []string
	for _, k := range link.Keys() {
		if !k.Sensitive {
			plainKeys = append(plainKeys, k.Name)
		}
	}
	dir := t.TempDir()

	rapid.Check(t, func(t *rapid.T) {
		secret := rapid.SampledFrom([]string{"Zq7xW2mP9vL4", "plumtreejam"}).Draw(t, "secret")
		key := rapid.OneOf(rapid.SampledFrom(keys), rapid.SampledFrom(plainKeys)).Draw(t, "key")
		config := link.NewConfig(key, drawValueWith(t, secret))
		req := link.NewCreateRequest(key, config.Value.Reveal())
		req.SourceClusterID = "east"
		if key != "bootstrap.servers" {
			req.Configs = append(req.Configs, link.NewConfig("bootstrap.servers", "a.example.com:9092"))
		}
		printed, listing := printedByLibrary(t, req, config)

		write := func(name string, data []byte) string {
			file := filepath.Join(dir, name)
			if err := os.WriteFile(file, data, 0o600); err != nil {
				t.Fatal(err)
			}
			return file
		}
		wanted := write("dr.json", fmt.Appendf(nil, `{"link_name":"dr","request":%s}`, req.AppendJSON(nil)))
		links := write("links.json", []byte(`[{"link_name":"dr","state":"ACTIVE"}]`))
		configs := write("configs.json", []byte(`{"link_name":"dr","name":"acl.sync.ms","value":"5000"}`))
		command := rapid.SampledFrom([][]string{
			{"check", wanted},
			{"check", "--format", "json", wanted},
			{"doctor", links, write("listed.json", listing)},
			{"doctor", "--wanted", wanted, links, configs},
			{"plan", "--to", wanted, links, configs},
			{"plan", "--format", "commands", "--to", wanted, links, configs},
		}).Draw(t, "command")
		code, stdout, stderr := call(command...)
		if code > 1 {
			t.Fatalf("exit code %d: %s", code, stderr)
		}

		for line := range strings.Lines(printed + stdout + stderr) {
			if _, found := leaked(line, secret); found {
				t.Fatalf("%s=%q is printed: %.300s", key, config.Value.Reveal(), line[max(strings.Index(line, secret)-200, 0):])
			}
		}
	})
}

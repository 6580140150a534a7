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
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

// The tests of this file plant secrets that no rule can tell by their look: a word, and a word with digits. Only the key
// before them, or their place, shows what they are.
var plainSecrets = []string{"plumjazz", "Wintersun77"}

// drawSecretLine returns a line of a properties file that sets a secret.
func drawSecretLine(t *rapid.T, secret string) string {
	signs := rapid.SliceOfN(rapid.SampledFrom([]string{",", "|", "||", ";", "*", "(", "[", "{", ".", " ", "@", "a"}), 0, 2)
	password := "a" + strings.Join(signs.Draw(t, "head"), "") + secret + strings.Join(signs.Draw(t, "tail"), "")
	separator := rapid.SampledFrom([]string{"=", " = ", ": ", ":", " ", "\t"}).Draw(t, "separator")
	prefix := rapid.SampledFrom([]string{"", "", "local.", "east."}).Draw(t, "prefix")
	if rapid.Bool().Draw(t, "JAAS") {
		return prefix + "sasl.jaas.config" + separator + `org.apache.kafka.common.security.plain.PlainLoginModule required username="link" password="` + password + `";`
	}
	return prefix + rapid.SampledFrom([]string{"ssl.key.password", "ssl.truststore.password"}).Draw(t, "secret key") + separator + password
}

// drawSlip returns a config into whose name or value a secret has slipped.
func drawSlip(t *rapid.T, key, secret string) link.Config {
	line := drawSecretLine(t, secret)
	switch rapid.SampledFrom([]string{"line as name", "value in name", "name", "line in value", "login"}).Draw(t, "slip") {
	case "line as name":
		return link.NewConfig(rapid.SampledFrom([]string{"", " ", "#", `"`, "export "}).Draw(t, "before")+line, "")
	case "value in name":
		return link.NewConfig(key+rapid.SampledFrom([]string{"=", ":", ": ", " ", "\t", "\n", "\r\n"}).Draw(t, "gap")+secret, "1")
	case "name":
		return link.NewConfig(rapid.SampledFrom([]string{secret + "Q2", "Q2" + secret + "==", `"` + secret + `";`}).Draw(t, "name"), "")
	case "line in value":
		return link.NewConfig(key, rapid.SampledFrom([]string{"", "a", "a,", "a:9092, ", "1\n"}).Draw(t, "before")+line)
	}
	return link.NewConfig("bootstrap.servers", rapid.SampledFrom([]string{"", "a:9092,", "${HOST}:9092,", "SSL://"}).Draw(t, "before")+"link:"+secret)
}

type refusingDialer struct{}

func (refusingDialer) Dial(context.Context, store.Link) (store.Peer, error) {
	return nil, store.ErrPeerRefused
}

// printedAboutSlip returns the answers to all requests that can have the config, and what fmt and slog print for them.
func printedAboutSlip(t *rapid.T, c link.Config) string {
	var out bytes.Buffer
	loggers := []*slog.Logger{slog.New(slog.NewTextHandler(&out, nil)), slog.New(slog.NewJSONHandler(&out, nil))}
	show := func(values ...any) {
		for _, v := range values {
			fmt.Fprintf(&out, "%v\n%+v\n%#v\n", v, v, v)
			for _, logger := range loggers {
				logger.Info("printed", "value", v)
			}
		}
	}
	cluster, err := store.New("west", memstore.New(nil), &store.Options{Logger: loggers[0], Dialer: refusingDialer{}})
	if err != nil {
		t.Fatal(err)
	}
	do := func(call store.Call) {
		reply := cluster.Do(t.Context(), call)
		show(string(reply.Body), reply.Problems, fmt.Sprint(reply.Err))
	}

	const address = `{"name":"bootstrap.servers","value":"a.example.com:9092"}`
	do(store.Call{Operation: link.OpCreateLink, Query: url.Values{"link_name": {"dr"}, "validate_link": {"false"}}, Body: []byte(`{"configs":[` + address + `]}`)})
	name, _ := json.Marshal(c.Name) // can't fail for a string
	value, _ := json.Marshal(c.Value.Reveal())
	whole := fmt.Sprintf(`{"name":%s,"value":%s}`, name, value)
	for _, entries := range []string{
		whole, whole + "," + whole, fmt.Sprintf(`{"name":%s}`, name), fmt.Sprintf(`{"name":%s,"value":7}`, name),
		fmt.Sprintf(`{"name":%s,"value":%s,"operation":"APPEND"}`, name, value), fmt.Sprintf(`{"name":%s,"value":null,"operation":"DELETE"}`, name),
	} {
		create, alter := []byte(`{"configs":[`+entries+`]}`), []byte(`{"data":[`+entries+`]}`)
		if c.Name != "bootstrap.servers" {
			create = []byte(`{"configs":[` + address + "," + entries + `]}`)
		}
		mirror := []byte(`{"source_topic_name":"orders","configs":[` + entries + `]}`)
		do(store.Call{Operation: link.OpCreateLink, Query: url.Values{"link_name": {"new"}}, Body: create})
		do(store.Call{Operation: link.OpAlterConfigs, Link: "dr", Query: url.Values{"validate_only": {"true"}}, Body: alter})
		do(store.Call{Operation: link.OpCreateMirror, Link: "dr", Body: mirror})

		request, changes := link.DecodeCreateRequest(create), link.DecodeAlterConfigsRequest(alter)
		show(request, request.Configs, request.Findings(), changes, changes.Changes[0], link.DecodeCreateMirrorRequest(mirror))
		show(validate.Create(request, &validate.Options{Template: true}), validate.Alter(nil, changes, nil), validate.Compare(nil, request, nil).Invalid)
	}
	do(store.Call{Operation: link.OpAlterConfig, Link: "dr", Config: c.Name, Body: fmt.Appendf(nil, `{"value":%s}`, value)})
	do(store.Call{Operation: link.OpAlterConfig, Link: "dr", Config: c.Name, Body: []byte(`{"value":7}`)})
	do(store.Call{Operation: link.OpResetConfig, Link: "dr", Config: c.Name})
	return out.String()
}

// printedAboutFile returns the reports of commands about a file. The output of convert is a definition, which has its
// secrets on purpose, so only its notes count.
func printedAboutFile(t *rapid.T, file, content string, commands ...string) (printed string) {
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, command := range commands {
		_, stdout, stderr := call(append(strings.Fields(command), file)...)
		if strings.Contains(stderr, "usage") {
			t.Fatalf("%s: %s", command, stderr)
		}
		if !strings.HasPrefix(command, "convert") {
			printed += stdout
		}
		printed += stderr
	}
	return printed
}

func wantNotPrinted(t *rapid.T, secret, input, printed string) {
	t.Helper()
	for line := range strings.Lines(printed) {
		if i := strings.Index(strings.ToLower(line), strings.ToLower(secret)); i >= 0 {
			t.Fatalf("for %s\nthis is printed: %.400s", input, line[max(i-250, 0):])
		}
	}
}

// A secret that has slipped into the name or the value of any config is in no answer, problem, finding, log line or report.
func TestASlippedSecretPassesNoPrinter(t *testing.T) {
	testsize.Checks(t, 25)
	testsize.Soak(t, 3000)
	file := filepath.Join(t.TempDir(), "dr.json")
	rapid.Check(t, func(t *rapid.T) {
		secret := rapid.SampledFrom(plainSecrets).Draw(t, "secret")
		c := drawSlip(t, rapid.SampledFrom(link.Keys()).Draw(t, "key").Name, secret)
		input := fmt.Sprintf("%q=%q", c.Name, c.Value.Reveal())
		wantNotPrinted(t, secret, input, printedAboutSlip(t, c))

		request := link.NewCreateRequest("bootstrap.servers", "a.example.com:9092", c.Name, c.Value.Reveal())
		wantNotPrinted(t, secret, input, printedAboutFile(t, file, string(request.AppendJSON(nil)),
			"check", "check --format json", "convert --to terraform", "convert --to cli", "convert --to mirror"))
	})
}

// A backslash at the end of any line of a mirror's or MirrorMaker's file can join a secret to its value.
func TestASwallowedSecretIsInNoReport(t *testing.T) {
	testsize.Checks(t, 100)
	testsize.Soak(t, 5000)
	file := filepath.Join(t.TempDir(), "mirror.properties")
	var mirrorKeys []string
	for _, k := range kafkamirror.Keys() {
		mirrorKeys = append(mirrorKeys, k.Name)
	}
	keyAmong := func(all []string, lists ...string) *rapid.Generator[string] {
		return rapid.OneOf(rapid.SampledFrom(lists), rapid.SampledFrom(slices.Sorted(slices.Values(all))))
	}
	kinds := []struct {
		head     string
		key      *rapid.Generator[string]
		commands []string
	}{
		{
			"bootstrap.servers=east.example.com:9092\ntopics.include=orders\n",
			keyAmong(mirrorKeys, "bootstrap.servers", "topics.include", "topics.exclude", "groups.include", "groups.exclude", "acls.include", "acls.exclude"),
			[]string{"check", "check --format json", "graph", "convert --from mirror --to json", "convert --from mirror --to terraform"},
		},
		{
			"clusters=east,west\neast.bootstrap.servers=east.example.com:9092\nenabled=true\nsync.group.offsets.enabled=true\n",
			keyAmong(contract.MirrorMakerNames(), "clusters", "topics", "east->west.topics", "topics.exclude", "groups", "groups.exclude",
				"replication.policy.separator", "source.cluster.alias", "east.bootstrap.servers", "west.bootstrap.servers"),
			[]string{"check", "convert --from mirrormaker --to cli", "convert --from mirrormaker --to mirror"},
		},
	}

	rapid.Check(t, func(t *rapid.T) {
		secret := rapid.SampledFrom(plainSecrets).Draw(t, "secret")
		kind := kinds[rapid.IntRange(0, len(kinds)-1).Draw(t, "kind")]
		value := rapid.SampledFrom([]string{"", "orders", "orders,", "orders, ", "orders|", "east,west,", "TOPIC;orders||", "TOPIC;"}).Draw(t, "value")
		content := kind.head + kind.key.Draw(t, "key") + "=" + value + "\\\n" + drawSecretLine(t, secret) + "\n"
		wantNotPrinted(t, secret, content, printedAboutFile(t, file, content, kind.commands...))
	})
}

func TestNoMessageShowsAPartOfASwallowedPasswordAsAHost(t *testing.T) {
	lines := []string{"ssl.key.password: a@plumjazz", "ssl.key.password:a@plumjazz", `sasl.jaas.config: M required password="a@plumjazz";`, "a:9092, ssl.key.password=a@plumjazz"}
	for _, key := range link.Keys() {
		for _, line := range lines {
			request := link.NewCreateRequest("bootstrap.servers", "a.example.com:9092", key.Name, line)
			if printed := fmt.Sprintf("%+v", validate.Create(request, nil)); strings.Contains(printed, "plumjazz") {
				t.Errorf("for %s=%s this is printed: %s", key.Name, line, printed)
			}
		}
	}
}

func TestAnExcerptShowsNoPartOfASwallowedPasswordAsAHost(t *testing.T) {
	file := filepath.Join(t.TempDir(), "mirror.properties")
	if err := os.WriteFile(file, []byte("topics.include=\\\nssl.key.password: a@plumjazz[\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, stdout, _ := call("check", file); strings.Contains(stdout, "plumjazz") || !strings.Contains(stdout, "topics.include") {
		t.Errorf("the report is\n%s", stdout)
	}
}

func TestASecretOnALineOfItsOwnIsInNoNote(t *testing.T) {
	for from, head := range map[string]string{
		"mirror":      "bootstrap.servers=east.example.com:9092\n",
		"mirrormaker": "clusters=east,west\neast->west.enabled=true\n",
	} {
		file := filepath.Join(t.TempDir(), "mirror.properties")
		if err := os.WriteFile(file, []byte(head+"ssl.key.password=\nplum7\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		_, _, stderr := call("convert", "--from", from, "--to", "json", file)
		if strings.Contains(stderr, "plum7") || !strings.Contains(stderr, "a setting: ") {
			t.Errorf("the notes for %s are\n%s", from, stderr)
		}
	}
}

package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/validate"
)

func maskOf(data, format string) mask {
	read := reader.ReadFile("", []byte(data), reader.Format(format))
	return mask{read.Kept(), read.Public()}
}

// The beginnings of definitions.
const (
	cfkHead = "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nspec:\n  configs:\n"
	tfHead  = "resource \"confluent_cluster_link\" \"a\" {\n"
)

// TestMask places the caret by the character it must stand under.
func TestMask(t *testing.T) {
	for _, test := range []struct{ format, data, at, shown, under string }{
		{"json", `{"configs":[{"name":"link.mode","value":"SOURCE"}]}`, `"SOURCE`, `{"configs":[{"name":"link.mode","value":"SOURCE"}]}`, `"SOURCE`},
		{"json", `{"configs":[{"name":"link.mode","value":"a b"}]}`, `"a b`, `{"configs":[{"name":"link.mode","value":"a b"}]}`, `"a b"}`},
		{"json", `{"configs":[{"name":"ssl.key.password","value":"plain"}]}`, `"plain`, `{"configs":[{"name":"ssl.key.password","value":"[redacted]"}]}`, `"[redacted]"}`},
		{"json", `{"configs":[{"value":"plain","name":"ssl.key.password"}]}`, `"ssl`, `{"configs":[{"value":"[redacted]","name":"ssl.key.password"}]}`, `"ssl`},
		{"json", `{"configs":[{"name":"acl.sync.ms","value":5000}]}`, `5000`, `{"configs":[{"name":"acl.sync.ms","value":5000}]}`, `5000`},
		{"json", `{"configs":[{"name":"own","value":5000}]}`, `5000`, `{"configs":[{"name":"own","value":[redacted]}]}`, `[redacted]}]`},
		{"json", `{"source_cluster_id":"lkc-a","x":"lkc-a"}`, `"x`, `{"source_cluster_id":"lkc-a","x":"[redacted]"}`, `"x":`},
		{"json", "{\n\t\"configs\": 1\n}", "1", `"configs": [redacted]`, "[redacted]"},
		{"json", `{"value":"secret`, `"secret`, `{"value":"[redacted]`, `"[redacted]`},
		{"properties", "  link.mode = SOURCE\n", "SOURCE", "link.mode = SOURCE", "SOURCE"},
		{"properties", "link.mode=SOURCE a\\\n b=c\n", "SOURCE", "link.mode=[redacted]", "[redacted]"},
		{"properties", "ssl.key.password : plain\n", "plain", "ssl.key.password : [redacted]", "[redacted]"},
		{"properties", `acl.filters={"aclFilters": [{"name":"b.*"}]}`, "{", `acl.filters={"aclFilters": [{"name":"b.*"}]}`, "{"},
		{"properties", `acl.filters={"aclFilters":[]} b c=d`, "{", "acl.filters=[redacted]", "[redacted]"},
		{"properties", `acl.filters={"a":"b=c"}`, "{", "acl.filters=[redacted]", "[redacted]"},
		{"properties", `ssl.key.password={"a":"b"}`, "{", "ssl.key.password=[redacted]", "[redacted]"},
		{"json", `{"configs":[{"name":"acl.filters","value":"{\"a\":[]}"}]}`, `"{\"`, `{"configs":[{"name":"acl.filters","value":"{\"a\":[]}"}]}`, `"{\"`},
		{"properties", "own.key=plain", "plain", "own.key=[redacted]", "[redacted]"},
		{"properties", "# a=b\nlink.mode=SOURCE", "#", "# [redacted]", ""},
		{"cfk", cfkHead + "    link.mode: SOURCE\n", "SOURCE", "link.mode: SOURCE", "SOURCE"},
		{"cfk", cfkHead + "    \"acl.sync.ms\": '5000'\n", "'5000", "\"acl.sync.ms\": '5000'", "'5000"},
		{"cfk", cfkHead + "    ssl.key.password: plain\n", "plain", "ssl.key.password: [redacted]", "[redacted]"},
		{"cfk", cfkHead + "    ssl.key.password: \"plain\"\n", "\"plain", "ssl.key.password: \"[redacted]\"", "\"[redacted]"},
		{"cfk", cfkHead + "    own.key: plain\n", "plain", "own.key: [redacted]", "[redacted]"},
		{"cfk", cfkHead + "    link.mode: SOURCE # plain\n", "SOURCE", "link.mode: SOURCE # [redacted]", "SOURCE"},
		{"cfk", cfkHead + "    ssl.keystore.key: |\n      MIIplain\n", "MIIplain", "[redacted]", ""},
		{"cfk", cfkHead + "  sourceKafkaCluster:\n    clusterID: lkc-a\n", "lkc-a", "clusterID: lkc-a", "lkc-a"},
		{"terraform", tfHead + "  link_name = \"plain\"\n}\n", "\"plain", "link_name = \"plain\"", "\"plain"},
		{"terraform", tfHead + "  link_name = \"Tr0ub4dor3plain\"\n}\n", "\"Tr0", "link_name = \"[redacted]\"", "\"[redacted]"},
		{"terraform", tfHead + "  config = {\n    \"link.mode\" = \"SOURCE\",\n    x = \"plain\" }\n}\n", "\"SOURCE", "\"link.mode\" = \"SOURCE\",", "\"SOURCE"},
		{"terraform", tfHead + "  config = {\n    \"link.mode\" = \"SOURCE${plain}\"\n  }\n}\n", "\"SOURCE", "\"link.mode\" = \"SOURCE${plain}\"", "\"SOURCE"},
		{"terraform", tfHead + "  config = {\n    \"link.mode\" = sensitive(\"plain\")\n  }\n}\n", "sensitive", "\"link.mode\" = sensitive(\"[redacted]\")", "sensitive"},
		{"terraform", tfHead + "}\n", "resource", "resource \"confluent_cluster_link\" \"a\" {", "resource"},
		{
			"terraform", `{"planned_values":{"root_module":{"resources":[{"type":"confluent_cluster_link","values":{"config":` + "\n" + `{"link.mode":"SOURCE","own":"plain"}}}]}}}`,
			`"SOURCE`, `{"link.mode":"SOURCE","own":"[redacted]"}}}]}}}`, `"SOURCE`,
		},
		{"cli", "confluent kafka link create a --config link.mode=SOURCE,acl.sync.ms=5000\n", "SOURCE", "confluent kafka link create a --config link.mode=SOURCE,acl.sync.ms=5000", "SOURCE"},
		{"cli", "confluent kafka link create a \\\n --source-api-key K --source-api-secret=plain\n", "--source-api-secret", "--source-api-key [redacted] --source-api-secret=[redacted]", "--source-api-secret"},
		{"cli", "confluent kafka link create a --source-api-secret plain x/SQSXo7v --dry-run\n", "--dry", "confluent kafka link create a --source-api-secret [redacted] --dry-run", "--dry"},
		{"cli", "confluent kafka link create a --config 'ssl.key.password=plain' \\\n", "ssl.key", "confluent kafka link create a --config 'ssl.key.password=[redacted]' \\", "ssl.key"},
		{"cli", "confluent kafka link create to-west --config-file west/link.config --dry-run\n", "to-west", "confluent kafka link create to-west --config-file west/link.config --dry-run", "to-west"},
		{"cli", "confluent kafka link create hunter2hunter2 --config-file Abcd0+efgh/x9\n", "--config", "confluent kafka link create [redacted] --config-file [redacted]", "--config"},
		{"cli", "confluent kafka link create a --config-file Abcd0efgh1ijkl2mnop/x.txt\n", "--config", "confluent kafka link create a --config-file [redacted]", "--config"},
		{"json", `{"link_name":"to-west","request":{"configs":[]}}`, `"to`, `{"link_name":"to-west","request":{"configs":[]}}`, `"to`},
		{"cli", "kafka-cluster-links --create --config link.mode=SOURCE\"$plain\"\n", "SOURCE", "kafka-cluster-links --create --config link.mode=SOURCE\"$plain\"", "SOURCE"},
	} {
		shown, caret, ok := maskOf(test.data, test.format).line(strings.Index(test.data, test.at))
		if shown != test.shown || ok != (test.under != "") || ok && strings.Index(shown, test.under) != caret {
			t.Errorf("%s at %q: %q, caret %d, %v", test.data, test.at, shown, caret, ok)
		}
	}
}

func TestMaskKeepsLinesShort(t *testing.T) {
	data := `{"configs":[` + strings.Repeat(`{"name":"link.mode","value":"SOURCE"},`, 1000) + `{"name":"acl.sync.ms","value":"5000"}]}`
	m := maskOf(data, "json")
	for at := 0; at <= len(data); at += 7 {
		shown, caret, ok := m.line(at)
		if n := utf8.RuneCountInString(shown); !ok || n > excerptRunes+2 || caret < 0 || caret > n {
			t.Fatalf("at %d: %q, caret %d of %d, %v", at, shown, caret, n, ok)
		}
	}
}

// TestMaskOfOperations: what a script does to links that are there names links,
// topics and files, too.
func TestMaskOfOperations(t *testing.T) {
	for script, want := range map[string]string{
		"confluent kafka mirror create orders --link west\n":                                         "confluent kafka mirror create orders --link west",
		"confluent kafka mirror promote orders hunter2hunter2 --link west\n":                         "confluent kafka mirror promote orders [redacted] --link west",
		"kafka-mirrors --create --mirror-topic b.orders --link west --command-config a.properties\n": "kafka-mirrors --create --mirror-topic b.orders --link west --command-config a.properties",
		"confluent kafka link swordfish\n":                                                           "confluent kafka link [redacted]",
		"confluent kafka mirror create orders --link west --own Pa55word\n":                          "confluent kafka mirror create orders --link west --own [redacted]",
	} {
		list := define(script, reader.CLI)
		shown, _, ok := masked(list[0]).line(0)
		if ok != (want != "") || ok && shown != want {
			t.Errorf("%s: %q, want %q", script, shown, want)
		}
	}
}

// A place behind the last byte has a line, and none beyond it has.
func TestMaskEnds(t *testing.T) {
	m := maskOf("link.mode=SOURCE", "properties")
	for at, want := range map[int]bool{-1: false, 0: true, 15: true, 16: true, 17: false} {
		if shown, caret, ok := m.line(at); ok != want || ok && (shown != "link.mode=SOURCE" || caret != at) {
			t.Errorf("%d: %q, caret %d, %v", at, shown, caret, ok)
		}
	}
}

// TestExcerpts shows what is cut from long lines, with the caret under the place.
func TestExcerpts(t *testing.T) {
	var words, b strings.Builder
	for i := range 30 {
		fmt.Fprintf(&words, "word%02d, ", i)
	}
	for _, line := range []string{
		"   " + words.String(), strings.Repeat("x", 2*excerptRunes), strings.Repeat("y", excerptRunes+1), strings.Repeat("z", excerptRunes), "\t  a\tb  ", "short",
	} {
		for _, at := range []int{0, 2, 5, excerptRunes/2 - 1, excerptRunes / 2, excerptRunes/2 + 1, excerptRunes/2 + 4, excerptRunes - 1, excerptRunes, excerptRunes + 1, 150, len(line) - 1, len(line)} {
			if at > len(line) {
				continue
			}
			data := "bootstrap.servers=\n" + line + "\r\nacl.sync.ms=1"
			begin := strings.Index(data, line)
			shown, caret, _ := mask{[]byte(data), []reader.Span{{Start: 0, End: len(data)}}}.line(begin + at)
			fmt.Fprintf(&b, "%3d|%s\n    %s^\n", at, shown, strings.Repeat(" ", caret))
		}
	}
	// Parts that are hidden, and lines that end with a carriage return.
	m := maskOf("confluent kafka link create a --source-api-secret secret --dry-run\rconfluent --source-api-secret 'secret' # all\n", "cli")
	for at := range len(m.data) {
		if next := m.data[min(at+1, len(m.data)-1)]; at%4 == 0 || next < ' ' || m.data[at] < ' ' || m.data[at] == '=' {
			shown, caret, ok := m.line(at)
			fmt.Fprintf(&b, "%3d|%s\n    %s^%v\n", at, shown, strings.Repeat(" ", caret), ok)
		}
	}
	golden.File(t, "internal/linkctl/cli/testdata/golden/excerpts.golden", b.String())
}

// Colours are for a terminal, and for people who want them.
func TestTerminal(t *testing.T) {
	device, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	file, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		w              io.Writer
		noColour, kind string
		want           bool
	}{
		{device, "", "xterm", true}, {device, "1", "xterm", false}, {device, "", "dumb", false}, {file, "", "xterm", false}, {io.Discard, "", "xterm", false},
	} {
		t.Setenv("NO_COLOR", tc.noColour)
		t.Setenv("TERM", tc.kind)
		if got := isTerminal(tc.w); got != tc.want {
			t.Errorf("%T with NO_COLOR=%s TERM=%s: %v", tc.w, tc.noColour, tc.kind, got)
		}
	}
	if err := errors.Join(device.Close(), file.Close()); err != nil {
		t.Error(err)
	}
}

func TestColour(t *testing.T) {
	d := define(`{"configs":[]}`, reader.JSON)[0]
	d.Problems = validate.Problems{{Code: "some-code", Severity: validate.SeverityError, Message: "wrong", Offset: 2}}
	for _, colour := range []bool{false, true} {
		var b strings.Builder
		newText(&env{out: &output{w: &b}, colour: colour}).list(&options{Linter: &lint.Linter{}}, []*lint.Definition{d})
		if strings.Contains(b.String(), "\x1b[") != colour {
			t.Errorf("colour %v: %q", colour, b.String())
		}
	}
}

// FuzzMask looks for a document that the mask stumbles over or that moves a
// terminal's cursor.
func FuzzMask(f *testing.F) {
	for _, seed := range []string{"", `{"configs":[{"name":"link.mode","value":"x\"`, "a=b\\\n c\r\nlink.mode : \xff", "{\"name\":\"\\u001b\t\"}", "0\xff ", "!tag-without-value"} {
		f.Add(seed, 3)
	}
	f.Fuzz(func(t *testing.T, data string, at int) {
		for _, format := range reader.Formats() {
			shown, caret, _ := maskOf(data, string(format)).line(at)
			if n := utf8.RuneCountInString(shown); caret < 0 || caret > n || clean(shown) != shown {
				t.Fatalf("%q at %d: %q, caret %d of %d", data, at, shown, caret, n)
			}
		}
	})
}

// define returns the definitions of a text.
func define(text string, format reader.Format) []*lint.Definition {
	list, _ := (&lint.Linter{Stdin: strings.NewReader(text), Input: format}).Read([]string{lint.StdinName})
	return list
}

package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// objects runs a check with --format json and reads what it prints.
func objects(t *testing.T, stdin string, args ...string) (int, []definitionObject) {
	t.Helper()
	code, stdout, _ := callWith(stdin, append([]string{"check", "--format", "json"}, args...)...)
	var list []definitionObject
	if err := json.Unmarshal([]byte(stdout), &list); err != nil {
		t.Fatalf("output is not JSON: %v\n%s", err, stdout)
	}
	return code, list
}

// definitionObject is the contract's object, written down once more so that
// a renamed member fails here.
type definitionObject struct {
	File     string          `json:"file"`
	Item     *int            `json:"item"`
	Valid    *bool           `json:"valid"`
	Error    string          `json:"error"`
	Problems []problemObject `json:"problems"`
}

type problemObject struct {
	Code, Severity, Pointer, Parameter, Key, Message, Hint, Confidence string
	Line, Column                                                       int
}

func TestStdin(t *testing.T) {
	body, err := os.ReadFile("testdata/check/slips.json")
	if err != nil {
		t.Fatal(err)
	}
	code, list := objects(t, string(body), "testdata/check/clean.json", "-")
	if code != 1 || len(list) != 2 || list[1].File != "-" || *list[1].Valid || len(list[1].Problems) == 0 {
		t.Errorf("exit %d, %+v", code, list)
	}
	if code, list := objects(t, "link.mode=DESTINATION\n", "-"); code != 1 || list[0].Problems[0].Code != "malformed-json" {
		t.Errorf("standard input is JSON: exit %d, %+v", code, list)
	}
	if code, list := objects(t, "bootstrap.servers=a.example.com:9092\n", "--input", "properties", "-"); code != 0 || !*list[0].Valid {
		t.Errorf("--input properties: exit %d, %+v", code, list)
	}
}

func TestDirectory(t *testing.T) {
	_, list := objects(t, "", "testdata/dir")
	var files []string
	for _, d := range list {
		files = append(files, d.File)
	}
	if got := strings.Join(files, " "); got != "testdata/dir/a.json testdata/dir/b.properties" {
		t.Errorf("read %s", got)
	}
	code, list := objects(t, "", t.TempDir())
	if code != exitUsage || len(list) != 1 || list[0].Error == "" || *list[0].Valid {
		t.Errorf("empty directory: exit %d, %+v", code, list)
	}
}

func TestUnreadableAmongGood(t *testing.T) {
	code, list := objects(t, "", "testdata/check/clean.json", "testdata/check/absent.json", "testdata/check/slips.json")
	if code != exitUsage || len(list) != 3 {
		t.Fatalf("exit %d, %d objects", code, len(list))
	}
	if d := list[1]; d.Error == "" || *d.Valid || d.Item != nil || d.Problems != nil {
		t.Errorf("unreadable: %+v", d)
	}
	if !*list[0].Valid || *list[2].Valid || list[0].Problems == nil {
		t.Errorf("the others are not checked: %+v", list)
	}
}

func TestFlagsAnywhere(t *testing.T) {
	want, first, _ := call("check", "--format", "json", "--name", "-", "testdata/check/clean.json", "testdata/check/slips.json")
	for _, args := range []string{
		"check testdata/check/clean.json testdata/check/slips.json --format json --name -",
		"check testdata/check/clean.json -format=json testdata/check/slips.json -name=-",
		"check --name - testdata/check/clean.json --format json -- testdata/check/slips.json",
	} {
		if code, stdout, _ := call(strings.Fields(args)...); code != want || stdout != first {
			t.Errorf("linkctl %s: exit %d\n%s", args, code, stdout)
		}
	}
}

func TestName(t *testing.T) {
	body := func(envelope string) string {
		return `{` + envelope + `"request":{"configs":[{"name":"bootstrap.servers","value":"a.example.com:9092"}]}}`
	}
	for _, test := range []struct {
		envelope string
		args     []string
		wrong    bool
	}{
		{"", nil, false},
		{"", []string{"--name", ""}, true},
		{"", []string{"--name", "a/b"}, true},
		{`"link_name":"a/b",`, nil, true},
		{`"link_name":"",`, nil, true},
		{`"link_name":"a/b",`, []string{"--name", "good"}, false},
		{`"link_name":"good","query":{"link_name":"a/b"},`, nil, false},
		{`"query":{"link_name":"a/b"},`, nil, true},
	} {
		code, list := objects(t, body(test.envelope), append(test.args, "-")...)
		if (code == exitInvalid) != test.wrong {
			t.Errorf("%s %q: exit %d, %+v", test.envelope, test.args, code, list)
		}
		for _, p := range list[0].Problems {
			if p.Severity == "error" && p.Parameter != "link_name" {
				t.Errorf("%s %q: %+v", test.envelope, test.args, p)
			}
		}
	}
}

func TestStrictAndIgnore(t *testing.T) {
	const body = `{"configs":[{"name":"bootstrap.servers","value":"a.example.com:9092"},{"name":"boostrap.servers","value":"x"}]}`
	code, list := objects(t, body, "-")
	if code != exitOK || !*list[0].Valid {
		t.Fatalf("a warning made it invalid: %+v", list)
	}
	code, list = objects(t, body, "--strict", "-")
	if code != exitInvalid || *list[0].Valid || list[0].Problems[0].Severity != "warning" {
		t.Errorf("--strict: exit %d, %+v", code, list)
	}
	var codes []string
	for _, p := range list[0].Problems {
		codes = append(codes, p.Code)
	}
	code, list = objects(t, body, "--strict", "--ignore", strings.Join(codes, ", "), "-")
	if code != exitOK || !*list[0].Valid || len(list[0].Problems) != 0 {
		t.Errorf("--ignore: exit %d, %+v", code, list)
	}
}

func TestSeedBodies(t *testing.T) {
	files, err := filepath.Glob("demo/bodies/*.json")
	if err != nil || len(files) != 5 {
		t.Fatalf("%q, %v", files, err)
	}
	code, list := objects(t, "", files...)
	if code != exitOK || len(list) != 5 {
		t.Fatalf("exit %d, %d objects", code, len(list))
	}
	for _, d := range list {
		jaas, id := false, false
		for _, p := range d.Problems {
			jaas = jaas || p.Key == "sasl.jaas.config" && p.Severity == "warning" && strings.Contains(p.Message, "key")
			id = id || p.Pointer == "/destination_cluster_id"
		}
		atDestination := strings.HasSuffix(d.File, "at_destination_cluster.json")
		if !*d.Valid || jaas == atDestination || id != atDestination {
			t.Errorf("%s: valid %v, jaas %v, id %v: %+v", d.File, *d.Valid, jaas, id, d.Problems)
		}
	}
	for args, want := range map[string]string{
		"bidirectional_link_east.json bidirectional_link_west.json":                                      "bidirectional-outbound",
		"source_initiated_link_at_source_cluster.json source_initiated_link_at_destination_cluster.json": "source-initiated",
		"destination_initiated_link.json":                                                                "destination-initiated",
	} {
		args := strings.Fields(args)
		for i := range args {
			args[i] = "demo/bodies/" + args[i]
		}
		code, stdout, _ := call(append([]string{"pair", "--format", "json"}, args...)...)
		var pair struct {
			Valid bool
			Shape string
		}
		if err := json.Unmarshal([]byte(stdout), &pair); err != nil {
			t.Fatal(err)
		}
		if code != exitOK || !pair.Valid || pair.Shape != want {
			t.Errorf("%s: exit %d, %+v", args, code, pair)
		}
	}
}

// What a file does besides is an object of its own only if there is something to say of it.
func TestNothingBesides(t *testing.T) {
	file := filepath.Join(tree(t, "links.sh", strings.Repeat("confluent kafka link create a --cluster lkc-1 --source-cluster lkc-2 --source-bootstrap-server b.example.com:9092\n", 2)), "links.sh")
	for ignored, want := range map[string]int{"unknown-key": 3, "link-created-twice": 2} {
		_, stdout, _ := call("check", "--format", "json", "--ignore", ignored, file)
		if n := strings.Count(stdout, `"item":`); n != want {
			t.Errorf("without %s: %d objects, want %d: %s", ignored, n, want, stdout)
		}
	}
}

func TestCheckFailsOnlyForWhatWouldDoHarmOnAnyServer(t *testing.T) {
	entry := func(name, pattern, kind string) string {
		return `{"name":"` + name + `","patternType":"` + pattern + `","filterType":"` + kind + `"}`
	}
	autoCreate := func(enable string, entries ...string) string {
		return "bootstrap.servers=east.example.com:9092\nauto.create.mirror.topics.enable=" + enable +
			"\nauto.create.mirror.topics.filters={\"topicFilters\":[" + strings.Join(entries, ",") + "]}\n"
	}
	verb := func(path, body string) string {
		return "curl -u k:s -H 'Content-Type: application/json' 'https://x.example.com/kafka/v3/clusters/lkc-west/links/dr/mirrors:" + path + "' -d '" + body + "'\n"
	}
	all, pii := entry("*", "LITERAL", "INCLUDE"), entry("pii.*", "LITERAL", "EXCLUDE")
	for name, c := range map[string]struct {
		format, text string
		code         int
	}{
		"an EXCLUDE that excludes nothing": {"properties", autoCreate("true", all, pii), exitInvalid},
		"nothing selects its topics":       {"properties", autoCreate("true", entry("shop.", "PREFIXED", "INCLUDE"), pii), exitOK},
		"a right EXCLUDE beside it":        {"properties", autoCreate("true", all, pii, entry("pii.", "PREFIXED", "EXCLUDE")), exitOK},
		"it means internal topics":         {"properties", autoCreate("true", all, entry("_confluent*", "LITERAL", "EXCLUDE")), exitOK},
		"it is a variable":                 {"properties", autoCreate("true", all, entry("${SECRET_TOPIC}", "LITERAL", "EXCLUDE")), exitOK},
		"auto-create is off":               {"properties", autoCreate("false", all, pii), exitOK},
		"references":                       {"properties", "bootstrap.servers=${BOOTSTRAP}\nconsumer.offset.sync.ms=${PERIOD}\nauto.create.mirror.topics.enable=${file:/etc/link:auto}\n", exitOK},
		"a dry run only in the body":       {"cli", verb("failover", `{"mirror_topic_names":["orders"],"validate_only":true}`), exitInvalid},
		"a dry run in the query too":       {"cli", verb("failover?validate_only=true", `{"mirror_topic_names":["orders"],"validate_only":true}`), exitOK},
		"a pattern of Java":                {"cli", verb("failover", `{"mirror_topic_name_pattern":"(?!internal).*"}`), exitOK},
		"names and a pattern":              {"cli", verb("pause", `{"mirror_topic_names":["a"],"mirror_topic_name_pattern":"a"}`), exitOK},
	} {
		if code, out, errs := callWith(c.text, "check", "--input", c.format, "-"); code != c.code {
			t.Errorf("%s: exit code %d, want %d\n%s%s", name, code, c.code, out, errs)
		}
	}
}

func TestATemplateForEnvsubstFailsOnlyIfItsResultWould(t *testing.T) {
	const template = `apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata: { name: ${LINK} }
spec:
  destinationKafkaCluster:
    kafkaRestClassRef: { name: default }
  sourceKafkaCluster:
    bootstrapEndpoint: east.example.com:9092
`
	if code, stdout, _ := callWith(template, "check", "-"); code != 0 || !strings.Contains(stdout, "the file is a template") {
		t.Errorf("the template has the exit code %d:\n%s", code, stdout)
	}
	broken := strings.Replace(template, "default }", "default", 1)
	if code, stdout, _ := callWith(broken, "check", "-"); code != exitInvalid || !strings.Contains(stdout, "malformed-yaml") {
		t.Errorf("the template without a brace has the exit code %d:\n%s", code, stdout)
	}
}

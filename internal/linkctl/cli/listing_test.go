package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A directory of listings is read, but not that of two clusters: a plan for one would change the other.
func TestListings(t *testing.T) {
	const (
		west   = `[{"link_name":"ferry","remote_cluster":"lkc-east1","state":"ACTIVE"}]`
		east   = `[{"link_name":"ferry","remote_cluster":"lkc-west1","state":"ACTIVE"}]`
		topics = `[{"link_name":"ferry","mirror_topic_name":"cargo","mirror_status":"FAILED"}]`
		api    = `{"kind":"KafkaLinkDataList","metadata":{"self":"https://pier.example/kafka/v3/clusters/CLUSTER/links"},"data":[]}`
	)
	for _, tt := range []struct {
		name  string
		files map[string]string
		code  int
		want  string
	}{
		{"one cluster", map[string]string{"links.json": west, "topics.json": topics, "notes.txt": "hello", "old/links.json": east}, exitInvalid, "ferry, topic cargo: the mirror topic has failed"},
		{"two halves of a link", map[string]string{"a.json": west, "b.json": east}, exitUsage, "here link ferry leads to lkc-west1, and in another to lkc-east1"},
		{"two answers", map[string]string{"a.json": strings.Replace(api, "CLUSTER", "lkc-a", 1), "b.json": strings.Replace(api, "CLUSTER", "lkc-b", 1)}, exitUsage, "it is of cluster lkc-b, and another of lkc-a"},
		{"none", map[string]string{"notes.txt": "hello"}, exitUsage, "no file in the directory lists links"},
	} {
		dir := t.TempDir()
		for name, text := range tt.files {
			file := filepath.Join(dir, name)
			if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		code, stdout, stderr := call("doctor", dir)
		if code != tt.code || !strings.Contains(stdout+stderr, tt.want) {
			t.Errorf("%s: exit code %d, %s%s", tt.name, code, stdout, stderr)
		}
	}
}

// The name of a file with configs tells whose they are, if the configs do not name their link.
func TestFileNamesLink(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"links.json":  `[{"link_name":"ferry","state":"ACTIVE"},{"link_name":"barge","state":"ACTIVE"}]`,
		"barge.json":  `[{"config_name":"acl.sync.ms","config_value":"5000"}]`,
		"wanted.json": `[{"link_name":"ferry","request":{"configs":[{"name":"acl.sync.ms","value":"7000"}]}},{"link_name":"barge","request":{"configs":[{"name":"acl.sync.ms","value":"7000"}]}}]`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	_, stdout, stderr := call("plan", "--to", filepath.Join(dir, "wanted.json"), filepath.Join(dir, "barge.json"), filepath.Join(dir, "links.json"))
	if !strings.HasPrefix(stdout, "1. link barge: set acl.sync.ms to 7000\n") || strings.Contains(stdout, "ferry") || !strings.Contains(stderr, "link ferry: no listing has the link's configs") {
		t.Errorf("%s%s", stdout, stderr)
	}
}

// A hint is a command that works as it is printed.
func TestHintIsCommand(t *testing.T) {
	file := filepath.Join(t.TempDir(), "it's now.json")
	if err := os.WriteFile(file, []byte(`[{"link_name":"ferry","mirror_topic_name":"cargo","mirror_status":"SOURCE_UNAVAILABLE"}]`), 0o600); err != nil {
		t.Fatal(err)
	}
	_, stdout, _ := call("doctor", file)
	if want := "linkctl plan --link ferry --goal writable --unreachable --format commands '" + strings.ReplaceAll(file, "'", `'\''`) + "'\n"; !strings.Contains(stdout, want) {
		t.Errorf("%s\nwant %s", stdout, want)
	}
}

func TestTheLaterDescriptionOfATopicIsUsed(t *testing.T) {
	describe := func(status string) string {
		return "$ confluent kafka mirror describe orders --link dr --cluster lkc-west\n" +
			"  Link Name | Mirror Topic Name | Partition | Partition Mirror Lag | Mirror Status\n" +
			"------------+-------------------+-----------+----------------------+--------------\n" +
			"  dr        | orders            |         0 |                    0 | " + status + "\n"
	}

	if code, out, _ := callWith(describe("ACTIVE")+describe("FAILED"), "doctor", "-"); code != exitInvalid || !strings.Contains(out, "mirror-has-failed") {
		t.Errorf("doctor exits with %d, want 1 and mirror-has-failed:\n%s", code, out)
	}
	if _, out, notes := callWith(describe("ACTIVE")+describe("STOPPED"), "plan", "--goal", "writable", "-"); !strings.Contains(out+notes, "nothing to do") {
		t.Errorf("want no step for a topic that is STOPPED:\n%s%s", out, notes)
	}
}

func TestOneNameWithTwoIDsIsTwoLinks(t *testing.T) {
	const id, asUUID, other, otherUUID = "eEBkTffYSESld6EO898x3w", "7840644d-f7d8-4844-a577-a10ef3df31df", "Zq7xW2mPSESld6EO898x3w", "66aef15b-698f-4844-a577-a10ef3df31df"
	half := func(id, state string) string {
		return `[{"link_name":"dr","link_id":"` + id + `","remote_cluster":"lkc-east","state":"` + state + `"}]`
	}
	for name, c := range map[string]struct {
		files fileTexts
		code  int
	}{
		"two files":            {fileTexts{"a": half(id, "UNAVAILABLE"), "b": half(other, "ACTIVE")}, exitUsage},
		"one file":             {fileTexts{"a": half(id, "UNAVAILABLE") + half(other, "ACTIVE"), "b": "[]"}, exitUsage},
		"no id between them":   {fileTexts{"a": half(id, "UNAVAILABLE") + half("", "ACTIVE"), "b": half(other, "ACTIVE")}, exitUsage},
		"two UUIDs":            {fileTexts{"a": half(asUUID, "UNAVAILABLE"), "b": half(otherUUID, "ACTIVE")}, exitUsage},
		"an id and other UUID": {fileTexts{"a": half(id, "UNAVAILABLE"), "b": half(otherUUID, "ACTIVE")}, exitUsage},
		"one id":               {fileTexts{"a": half(id, "UNAVAILABLE"), "b": half(id, "ACTIVE")}, exitOK},
		"one id in two ways":   {fileTexts{"a": half(id, "UNAVAILABLE"), "b": half(asUUID, "ACTIVE")}, exitOK},
	} {
		t.Run(name, func(t *testing.T) {
			repository(t, c.files)
			if code, out, errs := call("doctor", "a", "b"); code != c.code || strings.Contains(errs, "link dr is listed with the ids") != (code == exitUsage) {
				t.Errorf("exit code %d, want %d:\n%s%s", code, c.code, out, errs)
			}
		})
	}
}

func TestEachFormOfAnErrorFailsThePlan(t *testing.T) {
	for answer, want := range map[string]string{
		`{"error_code":50003}`:                "with the error 50003 [",
		`{"error_code":50003,"message":null}`: "with the error 50003 [",
		`{"id":"5f","status":"500","code":"internal","title":"Internal","detail":"It broke."}`: "with the error 500: It broke.",
		`{"status":"403","title":"Forbidden"}`:                                                 "with the error 403: Forbidden [request-not-authorized]",
		`{"detail":"It broke."}`:                                                               "a command failed: It broke.",
		`{"errors":[{"status":"429","detail":"Slow down."}]}`:                                  "with the error 429: Slow down.",
		"status: \"500\"\ntitle: Internal\ndetail: It broke.\n":                                "with the error 500: It broke.",
		`{"status":"UP","detail":"All is well."}`:                                              "",
		`{"id":"lkc-west","status":"200"}`:                                                     "",
		`{"errors":[]}`:                                                                        "",
	} {
		listing := listedWest("dr", "ACTIVE", "", "ACTIVE") + answer
		if code, _, notes := callWith(listing, "plan", "--goal", "writable", "-"); code != invalidIf(want != "") || !strings.Contains(notes, want) {
			t.Errorf("%s: exit code %d, want %q in\n%s", answer, code, want, notes)
		}
	}
}

func TestNextPageGetsAWarningAndStopsNoFailover(t *testing.T) {
	const address = "https://x.example.com/kafka/v3/clusters/lkc-west/links/dr/mirrors"
	page := func(self, next string) string {
		if next = `"` + address + next + `"`; next == `"`+address+`"` {
			next = "null"
		}
		return `{"kind":"KafkaMirrorDataList","metadata":{"self":"` + address + self + `","next":` + next +
			`},"data":[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]}`
	}
	for name, c := range map[string]struct {
		listing string
		warns   bool
	}{
		"a whole list":           {page("", ""), false},
		"a first page":           {page("", "?page=2"), true},
		"in an array":            {"[" + page("", "?page=2") + "]", true},
		"both pages":             {page("", "?page=2") + page("?page=2", ""), false},
		"pages with one address": {page("", "?page=2") + page("", ""), false},
		"a page is missing":      {page("", "?page=2") + page("?page=3", ""), true},
	} {
		code, script, notes := callWith(c.listing, "plan", "--goal", "writable", "--unreachable=dr", "--format", "commands", "-")
		if code != exitOK || !strings.Contains(script, "mirror failover orders") || !strings.Contains(script, " left_out=0 ") {
			t.Errorf("%s: exit code %d, want a failover:\n%s%.900s", name, code, notes, script)
		}
		_, found, _ := callWith(c.listing, "doctor", "-")
		for _, said := range []string{notes, script, found} {
			if strings.Contains(said, "a list has a next page") != c.warns {
				t.Errorf("%s: want a warning: %t\n%.900s", name, c.warns, said)
			}
		}
	}
}

func TestLargeLagsStayExact(t *testing.T) {
	for _, c := range []struct{ lag, partitions, want string }{
		{"9007199254740993", "1", "9007199254740993"},
		{"9223372036854775807", "1", "9223372036854775807"},
		{"9223372036854775807", "6", "9223372036854775807"},
		{"1e3", "2", "2000"},
	} {
		listing := `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE","num_partition":` + c.partitions + `,"max_per_partition_mirror_lag":` + c.lag + `}]`
		if _, out, _ := callWith(listing, "plan", "--goal", "writable", "--unreachable", "-"); !strings.Contains(out, "up to "+c.want+" when") {
			t.Errorf("%s partitions with the lag %s: %s", c.partitions, c.lag, out)
		}
	}
}

// Azure Event Hubs has a group of that name.
func TestDefaultGroupIsNoVariable(t *testing.T) {
	const all = `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}`
	listed := fmt.Sprintf(`[{"config_name":"consumer.offset.group.filters","config_value":%q,"source":"DYNAMIC_CLUSTER_LINK_CONFIG"}]`, all+"]}")
	for group, isName := range map[string]bool{"$Default": true, "$DEFAULT": false, "$Defaults": false, "${Default}": false} {
		filter := all + `,{"name":"` + group + `","patternType":"LITERAL","filterType":"EXCLUDE"}]}`
		repository(t, fileTexts{"now.json": listedWest("dr", "ACTIVE", "", "ACTIVE") + listed, "dr.properties": "consumer.offset.group.filters=" + filter})
		_, script, notes := call("plan", "--to", "dr.properties", "--cluster", "lkc-west", "--format", "commands", "now.json")
		if strings.Contains(script, `"`+group+`"`) != isName || strings.Contains(notes, "has an expression") == isName {
			t.Errorf("%s is a name: %t, but the plan is\n%s%.1500s", group, isName, notes, script)
		}
		if _, _, notes := call("convert", "--to", "cli", "dr.properties"); strings.Contains(notes, "looks like it has a variable") == isName {
			t.Errorf("%s is a name: %t, but convert says %q", group, isName, notes)
		}
	}
}

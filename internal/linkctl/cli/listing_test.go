package cli

import (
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
	if want := "linkctl plan --link ferry --goal writable --format commands '" + strings.ReplaceAll(file, "'", `'\''`) + "'\n"; !strings.Contains(stdout, want) {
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

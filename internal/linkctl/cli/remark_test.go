package cli

import (
	"strings"
	"testing"
)

// Remarks that a command makes in one case, and not in a similar one.
func TestRemarks(t *testing.T) {
	const (
		activeLink  = `[{"link_name":"dr","state":"ACTIVE"}]`
		activeTopic = `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`
		late        = "shows only after 5 minutes"
		variable    = "this looks like a variable"
		create      = "confluent kafka link create dr --source-cluster lkc-a --source-bootstrap-server a.example.com:9092 --cluster lkc-b\n"
		twice       = "graph-name-taken"
	)
	for _, c := range []struct {
		args, stdin, remark string
		want                bool
	}{
		{"doctor -", activeTopic, late, true},
		{"doctor -", activeLink, late, false},
		{"doctor -", "[]", "nothing was read", true},
		{"doctor -", `[{"config_name":"acl.sync.ms","config_value":"5000"}]`, "nothing was read", false},
		{"doctor -", `[{"task_name":"AclSync","state":"ACTIVE","errors":[]}]`, "nothing was read", false},
		{"doctor -", `{"error_code":40002,"message":"no"}`, "nothing was read", false},
		{"doctor -", `[{"mirror_topic_name":"orders","error_code":"40002","error_message":"no"}]`, "nothing was read", false},
		{"doctor -", "MIRROR TOPICS ID ADDRESS\ndr 3 x a:9092\n", "nothing was read", false},
		{"plan --goal mirror -", activeLink + activeTopic, "nothing to do\n", true},
		{"explain", "", "wanted-cluster-unclear             finding ", true},
		{"states topic --format mermaid", "", "%% early access", true},
		{"states topic --format markdown", "", "may still change\n\n", true},
		{"check --format sarif -", `{"configs":[{"name":"acl.sync.ms","value":"x"}]}`, "Confidence: ", true},
		{"convert --to mirror --name dr -", `{"configs":[{"name":"bootstrap.servers","value":"${HOST}:9092"}]}`, variable, true},
		{"convert --to mirror --name dr --input properties -", "bootstrap.servers=${HOST}:9092\nsecurity.protocol=SSL\n", variable, true},
		{"graph --input cli -", create + create, twice, true},
		{"graph --input cli -", create + "confluent kafka link list\nconfluent kafka link delete dr --cluster lkc-b\n" + create, twice, false},
		{"graph --input cli -", create + "confluent kafka link delete dr --cluster lkc-z\n" + create, twice, true},
	} {
		_, stdout, stderr := callWith(c.stdin, strings.Fields(c.args)...)
		if strings.Contains(stdout+stderr, c.remark) != c.want {
			t.Errorf("%s with %s: want %q: %v\n%.600s%s", c.args, c.stdin, c.remark, c.want, stdout, stderr)
		}
	}
}

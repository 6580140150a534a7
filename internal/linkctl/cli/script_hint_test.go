package cli

import (
	"strings"
	"testing"
)

func TestTheBodyOfAMirrorTopicNeedsItsSource(t *testing.T) {
	const curl = "curl -X POST -H 'Content-Type: application/json' https://west.example.com/kafka/v3/clusters/lkc-west1/links/dr/mirrors -d "
	for _, c := range []struct {
		name, file, text string
		wantErrors       int
	}{
		{"missing", "s.sh", curl + `'{"mirror_topic_name":"orders"}'`, 1},
		{"empty", "s.sh", curl + `'{"source_topic_name":"","mirror_topic_name":"orders"}'`, 1},
		{"null", "s.sh", curl + `'{"source_topic_name":null,"mirror_topic_name":"orders"}'`, 1},
		{"no name at all", "s.sh", curl + `'{"replication_factor":3}'`, 1},
		{"misspelt", "s.sh", curl + `'{"sourceTopicName":"orders","mirror_topic_name":"orders"}'`, 1},
		{"beside an unknown member", "s.sh", curl + `'{"topic_name":"orders","mirror_topic_name":"orders"}'`, 1},
		{"beside a variable", "s.sh", curl + `"{\"mirror_topic_name\":\"$T\"}"`, 1},
		{"in a here-document", "s.sh", curl + "@- <<END\n{\"mirror_topic_name\":\"orders\"}\nEND", 1},
		{"in a file of its own", "body.json", `{"mirror_topic_name":"orders"}`, 1},
		{"a variable as the source", "s.sh", curl + `"{\"source_topic_name\":\"$T\",\"mirror_topic_name\":\"east.$T\"}"`, 0},
		{"a variable as a member", "s.sh", curl + `"{\"$MEMBER\":\"orders\",\"mirror_topic_name\":\"orders\"}"`, 0},
		{"a variable with further members", "s.sh", curl + `"{\"mirror_topic_name\":\"orders\"$MORE}"`, 0},
		{"a tool derives it", "s.sh", "confluent kafka mirror create orders --link dr", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			code, out, _ := call("check", writeTemporary(t, c.file, c.text+"\n"))
			if code != invalidIf(c.wantErrors > 0) || strings.Count(out, "[mirror-without-source]") != c.wantErrors || strings.Count(out, "Add source_topic_name") != c.wantErrors {
				t.Errorf("exit code %d, want %d errors mirror-without-source, each with its hint:\n%s", code, c.wantErrors, out)
			}
		})
	}
}

func TestTheHintForUnusedFlagsNamesTheirMode(t *testing.T) {
	flagsOf := func(side string) string {
		return strings.ReplaceAll(` --X-cluster lkc-west1 --X-bootstrap-server west.example.com:9092 --X-api-key "$KEY" --X-api-secret "$SECRET"`, "X", side)
	}
	for _, c := range []struct{ name, flags, wantStart, wantLater string }{
		{"SOURCE is forgotten", "--cluster lkc-east1" + flagsOf("destination"), "Set link.mode=SOURCE", "--cluster"},
		{"SOURCE is forgotten, with both clusters", "--source-cluster lkc-east1 --source-api-key K --source-api-secret S" + flagsOf("destination"), "Set link.mode=SOURCE", "--cluster"},
		{"BIDIRECTIONAL is forgotten", "--cluster lkc-east1 --local-api-key K --local-api-secret S" + flagsOf("remote"), "Set link.mode=BIDIRECTIONAL", "--source-*"},
		{"only an id", "--cluster lkc-east1 --remote-cluster lkc-west1 --config connection.mode=INBOUND", "Set link.mode=BIDIRECTIONAL", "--cluster"},
		{"another mode", "--cluster lkc-east1 --config link.mode=BIDIRECTIONAL" + flagsOf("source"), "Set link.mode=DESTINATION", "--remote-*"},
		{"a flag in place of --cluster", "--destination-cluster lkc-east1" + flagsOf("source"), "Name this cluster only with --cluster", "link.mode=SOURCE"},
		{"a needless local key", "--cluster lkc-east1 --local-api-key K --local-api-secret S" + flagsOf("source"), "Set link.mode=BIDIRECTIONAL or", "remove the --local-*"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, out, _ := callWith("confluent kafka link create dr "+c.flags+"\n", "check", "--input", "cli", "-")
			_, problem, _ := strings.Cut(out, "[unused-setting]")
			_, hint, _ := strings.Cut(problem, "hint: ")
			hint, _, _ = strings.Cut(hint, "\n")
			if !strings.HasPrefix(hint, c.wantStart) || !strings.Contains(hint, c.wantLater) {
				t.Errorf("want a hint that begins with %q and has %q:\n%s", c.wantStart, c.wantLater, out)
			}
		})
	}
}

func TestABodyWithoutItsSourceIsNeitherPlannedNorConverted(t *testing.T) {
	const script = "confluent kafka link create dr --cluster lkc-west1 --source-cluster lkc-east1 --source-bootstrap-server east.example.com:9092\n" +
		"curl -X POST -H 'Content-Type: application/json' https://west.example.com/kafka/v3/clusters/lkc-west1/links/dr/mirrors -d "
	listed := writeTemporary(t, "listed.json", `[{"link_name":"dr","source_cluster":"lkc-east1","state":"ACTIVE"}]
[{"link_name":"dr","mirror_topic_name":"orders","source_topic_name":"orders","mirror_status":"ACTIVE"}]`)
	for _, c := range []struct {
		name, body string
		isInvalid  bool
	}{
		{"only the mirror topic", `'{"mirror_topic_name":"users"}'`, true},
		{"an existing topic", `'{"mirror_topic_name":"orders"}'`, true},
		{"no name", `'{}'`, true},
		{"empty", `'{"source_topic_name":""}'`, true},
		{"misspelt", `'{"sourceTopicName":"users"}'`, true},
		{"a variable as the source", `"{\"source_topic_name\":\"$T\"}"`, false},
		{"an unread file", "@missing.json", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			file := writeTemporary(t, "s.sh", script+c.body+"\n")
			for _, args := range [][]string{
				{"plan", "--to", file, "--cluster", "lkc-west1", listed},
				{"doctor", "--wanted", file, "--cluster", "lkc-west1", listed},
				{"convert", "--to", "cfk", file},
			} {
				code, out, errs := call(args...)
				if strings.Contains(out+errs, "source_topic_name is missing") != c.isInvalid || strings.Contains(out, "create the mirror topic") {
					t.Errorf("%s: want no step, and a report of the missing source: %t\n%s%s", args[0], c.isInvalid, out, errs)
				}
				if args[0] == "convert" && strings.Contains(out, "users") || args[0] != "convert" && code != invalidIf(c.isInvalid) {
					t.Errorf("%s exits with %d, or writes the topic:\n%s%s", args[0], code, out, errs)
				}
			}

			if _, out, _ := call("check", file); strings.Count(out, "[mirror-without-source]") > 1 {
				t.Errorf("check reports the missing source twice:\n%s", out)
			}
			if code, _, errs := call("plan", "--to", file, "--cluster", "lkc-west1", "--topic", "orders", listed); c.name == "only the mirror topic" && code != exitOK {
				t.Errorf("a plan for another topic exits with %d:\n%s", code, errs)
			}
		})
	}
}

func TestPlanWarnsOfALinkWithoutItsOtherCluster(t *testing.T) {
	const remote = "--remote-cluster lkc-east1 --remote-bootstrap-server east.example.com:9092"
	listed := writeTemporary(t, "listed.json", "[]")
	for _, c := range []struct {
		name, flags             string
		wantMode, wantNoAddress bool
	}{
		{"the mode is forgotten", remote, true, true},
		{"the mode of an INBOUND half is forgotten", "--remote-cluster lkc-east1 --config connection.mode=INBOUND", true, false},
		{"the address is forgotten", "--source-cluster lkc-east1", false, true},
		{"complete", remote + " --config link.mode=BIDIRECTIONAL", false, false},
		{"INBOUND", "--source-cluster lkc-east1 --config connection.mode=INBOUND", false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			file := writeTemporary(t, "s.sh", "confluent kafka link create dr --cluster lkc-west1 "+c.flags+"\n")
			code, out, errs := call("plan", "--to", file, "--cluster", "lkc-west1", listed)
			if code != exitOK || !strings.Contains(out, "create the link") {
				t.Errorf("exit code %d, want 0 and the step:\n%s%s", code, out, errs)
			}
			if strings.Contains(errs, "Set link.mode=BIDIRECTIONAL") != c.wantMode || strings.Contains(errs, "without bootstrap.servers") != c.wantNoAddress {
				t.Errorf("want a warning about the mode: %t, about the address: %t\n%s", c.wantMode, c.wantNoAddress, errs)
			}
		})
	}
}

package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// listedWest returns the listings of lkc-west, whose link has a state and an error, and whose topic has a status.
func listedWest(linkName, state, linkError, status string) string {
	name, _ := json.Marshal(linkName) // can't fail for a string
	return fmt.Sprintf(`[{"link_name":%[1]s,"link_id":"eEBkTffYSESld6EO898x3w","remote_cluster":"lkc-east","state":%q,"error":%q}]
[{"link_name":%[1]s,"mirror_topic_name":"orders","source_topic_name":"orders","mirror_status":%[4]q,"status_time_ms":1700000000000,"num_partition":1,"max_per_partition_mirror_lag":40}]
`, name, state, linkError, status)
}

func wantedStatus(status string) string {
	return `resource "confluent_kafka_mirror_topic" "orders" {
  source_kafka_topic { topic_name = "orders" }
  cluster_link { link_name = "dr" }
  kafka_cluster { id = "lkc-west" }
  status = "` + status + "\"\n}\n"
}

func TestFailoverMustBeAskedFor(t *testing.T) {
	const refusal = "[plan-failover-not-asked]"
	var (
		probeFailed = listedWest("dr", "ACTIVE", "TIMEOUT_ERROR", "ACTIVE")
		outage      = listedWest("dr", "UNAVAILABLE", "TIMEOUT_ERROR", "SOURCE_UNAVAILABLE")
		linkFailed  = listedWest("dr", "FAILED", "", "LINK_FAILED")
		topicFailed = listedWest("dr", "ACTIVE", "", "FAILED")
	)
	for name, c := range map[string]struct{ listing, args, want string }{
		"a wanted promotion":              {probeFailed, "--to promoted.tf", refusal},
		"a wanted promotion of FAILED":    {topicFailed, "--to promoted.tf", refusal},
		"a goal after a failed probe":     {probeFailed, "--goal writable", refusal},
		"a goal in an outage":             {outage, "--goal writable", refusal},
		"a status as the goal":            {outage, "--goal STOPPED", refusal},
		"a goal over a failed link":       {linkFailed, "--goal writable", refusal},
		"the flag":                        {outage, "--goal writable --unreachable", "failover"},
		"the flag with the link":          {probeFailed, "--goal writable --unreachable=dr", "failover"},
		"the flag over a failed link":     {linkFailed, "--goal writable --unreachable", "failover"},
		"the flag and a wanted promotion": {outage, "--to promoted.tf --unreachable", "failover"},
		"a wanted failover":               {probeFailed, "--to failed-over.tf", "failover"},
		"a goal for a FAILED topic":       {topicFailed, "--goal writable", "failover"},
		"the flag to wait":                {outage, "--goal writable --no-failover", "promote"},
	} {
		t.Run(name, func(t *testing.T) {
			repository(t, fileTexts{"now.json": c.listing, "promoted.tf": wantedStatus("PROMOTED"), "failed-over.tf": wantedStatus("FAILED_OVER")})
			code, script, notes := call(strings.Fields("plan --cluster lkc-west --format commands now.json " + c.args)...)
			isRefused := strings.Contains(notes, refusal) && strings.Contains(notes, "--unreachable=dr")
			if code != invalidIf(c.want == refusal) || isRefused != (c.want == refusal) {
				t.Errorf("exit code %d, want %s:\n%s", code, c.want, notes)
			}
			for _, verb := range []string{"failover", "promote"} {
				if got := strings.Contains(script, "\nconfluent kafka mirror "+verb+" orders"); got != (verb == c.want) {
					t.Errorf("the script has a %s: %t, want %s", verb, got, c.want)
				}
			}
		})
	}
}

// The confluent command prints 0 for a count that is null.
func TestEveryTruncationNeedsConsent(t *testing.T) {
	const truncation = "\nconfluent kafka mirror truncate-and-restore orders"
	for _, lost := range []string{
		`[{"mirror_topic_name":"orders","error_message":"","error_code":"","messages_truncated":0}]`,
		`{"kind":"KafkaAlterMirrorsDataList","data":[{"mirror_topic_name":"orders","error_code":null,"messages_truncated":0}]}`,
	} {
		repository(t, fileTexts{"now.json": listedWest("dr", "ACTIVE", "", "STOPPED"), "lost.json": lost})
		plan := strings.Fields("plan --goal source --cluster lkc-west --format commands now.json lost.json")
		if code, script, notes := call(plan...); code != exitInvalid || strings.Contains(script, truncation) || !strings.Contains(notes, `may mean "not counted"`) {
			t.Errorf("without consent: exit code %d\n%s%.900s", code, notes, script)
		}
		if code, script, notes := call(append(plan, "--accept-loss")...); code != exitOK || !strings.Contains(script, truncation) {
			t.Errorf("with consent: exit code %d\n%s%.900s", code, notes, script)
		}
	}
}

// confluentStub answers the commands of a script about one topic, as the confluent command prints them. The files link
// and dry-run have the name of the link in JSON, and the members of the answer to a dry run or to a failover.
const confluentStub = `#!/bin/sh
list() { printf '[\n  {\n    "link_name": %s,\n    %s\n  }\n]\n' "$(cat link)" "$1"; }
topic() { list '"mirror_topic_name": "orders",
    "mirror_status": "'$1'",
    "status_time_ms": 1700000000000'; }
half() { list '"link_id": "eEBkTffYSESld6EO898x3w",
    "remote_cluster": "'$1'",
    "state": "'$(cat state)'"'; }
answer() { printf '[\n  {\n    "mirror_topic_name": "orders",\n    %s\n  }\n]\n' "$1"; }
case $* in
*'link list'*lkc-west*) half lkc-east ;;
*'link list'*) half lkc-west ;;
*'mirror list'*lkc-west*) topic "$(cat status)" ;;
*'mirror list'*) if [ -f truncated ]; then topic ACTIVE; else echo '[]'; fi ;;
*'mirror failover'*) echo STOPPED > status; answer "$(cat answer)" ;;
*truncate-and-restore*--dry-run*) answer "$(cat answer)" ;;
*truncate-and-restore*) : > truncated; answer '"messages_truncated": 4' ;;
*) echo '[]' ;;
esac
`

// runOnStub plans with the arguments, and runs the script on [confluentStub]. It returns the script's exit code and output.
func runOnStub(t *testing.T, linkName, state, status, answer, args string) (int, string) {
	t.Helper()
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs a shell")
	}
	name, _ := json.Marshal(linkName) // can't fail for a string
	repository(t, fileTexts{
		"now.json": listedWest(linkName, state, "", status), "lost.json": `[{"mirror_topic_name":"orders","error_message":"","error_code":"","messages_truncated":4}]`,
		"link": string(name), "state": state, "status": status, "answer": answer, "bin/confluent": confluentStub, "bin/sleep": "#!/bin/sh\n",
	})
	code, script, notes := call(strings.Fields("plan --cluster lkc-west --format commands now.json " + args)...)
	if code != exitOK {
		t.Fatalf("plan exits with %d: %s", code, notes)
	}

	bin, err := filepath.Abs("bin")
	if err != nil {
		t.Fatal(err)
	}
	sh := exec.Command("sh", "-c", "chmod +x bin/*\n"+script)
	sh.Env = append(os.Environ(), "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	out, err := sh.CombinedOutput()
	if sh.ProcessState == nil {
		t.Fatal(err)
	}
	return sh.ProcessState.ExitCode(), string(out)
}

// The code and the message of a topic's error are nullable one by one.
func TestScriptTruncatesOnlyAfterASoundRecount(t *testing.T) {
	for name, c := range map[string]struct{ message, code, rejection string }{
		"no error":                 {"", "", ""},
		"the code 0":               {"", "0", ""},
		"a code without a message": {"", "50003", "rejected: orders: error code 50003"},
		"a code of Kafka":          {"", "-1", "rejected: orders: error code -1"},
		"a message without a code": {", and so on", "", "rejected: orders: , and so on"},
	} {
		t.Run(name, func(t *testing.T) {
			answer := fmt.Sprintf("\"error_message\": %q,\n\"error_code\": %q,\n\"messages_truncated\": 0", c.message, c.code)
			code, out := runOnStub(t, "dr", "ACTIVE", "STOPPED", answer, "lost.json --goal source --accept-loss")
			_, notTruncated := os.Stat("truncated")
			if code != invalidIf(c.rejection != "") || (notTruncated != nil) != (c.rejection != "") || !strings.Contains(out, c.rejection) {
				t.Errorf("exit code %d, truncated: %t; want the rejection %q:\n%s", code, notTruncated == nil, c.rejection, out)
			}
		})
	}
}

// Another operator's failover came first.
func TestAlreadyStoppedIsNoRejection(t *testing.T) {
	const answer = "\"error_message\": \"Topic 'orders' has already stopped its mirror from 'dr'\",\n\"error_code\": \"400\""
	if code, out := runOnStub(t, "dr", "ACTIVE", "ACTIVE", answer, "--goal writable --unreachable"); code != 0 {
		t.Errorf("exit code %d:\n%s", code, out)
	}
}

func TestScriptFindsALinkWithAnyName(t *testing.T) {
	for _, name := range []string{`a"b`, "a,b", `a\b`, `a\\n"`, "a&<b>", `a\u0026`, "a }b", "a'b", "zürich"} {
		t.Run(name, func(t *testing.T) {
			code, out := runOnStub(t, name, "UNAVAILABLE", "SOURCE_UNAVAILABLE", `"error_code": ""`, "--goal writable --unreachable")
			if status, _ := os.ReadFile("status"); code != 0 || string(status) != "STOPPED\n" {
				t.Errorf("exit code %d, and the topic is %s:\n%s", code, status, out)
			}
		})
	}
}

func TestPlanRefusesANameThatAScriptWouldMisread(t *testing.T) {
	for name, listing := range map[string]string{
		"Kafka's tools":     "Topic: orders\tLinkName: a,b\tLinkId: eEBkTffYSESld6EO898x3w\tMirrorTopic: orders\tState: ACTIVE\n",
		"a wait for a link": listedWest("a b", "PAUSED", "", "LINK_PAUSED"),
	} {
		code, script, notes := callWith(listing, "plan", "--goal", "writable", "--format", "commands", "-")
		if code != exitInvalid || !strings.Contains(notes, "[plan-name-breaks-script]") || strings.Contains(script, "promote") {
			t.Errorf("%s: exit code %d\n%s%.900s", name, code, notes, script)
		}
		if code, steps, notes := callWith(listing, "plan", "--goal", "writable", "--format", "json", "-"); code != exitOK || !strings.Contains(steps, `"command"`) {
			t.Errorf("%s, as JSON: exit code %d\n%s%s", name, code, notes, steps)
		}
	}
}

// Two STOPPED topics don't show which has the newer records.
func TestPlanDoesNotGuessWhichTopicStoppedLast(t *testing.T) {
	if code, steps, _ := call("plan", "STOPPED:STOPPED", "source"); code != exitInvalid || steps != "" {
		t.Errorf("exit code %d, and the steps\n%s", code, steps)
	}
	if _, steps, _ := call("plan", "REGULAR:STOPPED", "source"); !strings.HasPrefix(steps, "1. local: truncate-and-restore") {
		t.Errorf("with REGULAR for the older topic, the steps are\n%s", steps)
	}
}

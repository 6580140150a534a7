package doctor_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
)

const (
	activeLink = `[{"link_name":"dr","link_id":"NcWVHb27WiAqsicFC55cZg","remote_cluster":"lkc-east","state":"ACTIVE"}]`
	lost       = "Lost: the source topic has removed the offsets 10 to 14 of partition 0 before they were copied."
	oldLost    = "The mirror topic is incomplete: the source topic has removed the offsets 10 to 14 of partition 0 before they were copied."
)

// reasonsOf returns the output of the confluent command for the reasons of a topic, which lacks its name.
func reasonsOf(message string) string {
	return fmt.Sprintf(`[{"error_code":"UNKNOWN","error_message":%q}]`, message)
}

// withReason returns the answer of the API for a topic with a reason.
func withReason(topic, status, message string) string {
	return fmt.Sprintf(`{"kind":"KafkaMirrorData","link_name":"dr","mirror_topic_name":%q,"source_topic_name":%[1]q,"mirror_status":%q,`+
		`"mirror_state_transition_errors":%s}`, topic, status, reasonsOf(message))
}

func row(topic, status string) string {
	return fmt.Sprintf(`[{"link_name":"dr","mirror_topic_name":%q,"source_topic_name":%[1]q,"mirror_status":%q}]`, topic, status)
}

func TestEachReasonIsReportedOnce(t *testing.T) {
	for message, severity := range map[string]string{
		lost: "error", oldLost: "error", "Suspected: a tombstone may have been missed.": "error",
		"Passed: 5 records were removed before they were copied.": "warning", "Accepted: the offsets 10 to 14 are missing.": "warning",
		"The mirror topic is not up to date: the offsets of partition 0 are unknown; it may have no leader.": "warning",
	} {
		for _, status := range []string{"ACTIVE", "PAUSED", "PENDING_STOPPED", "PENDING_SYNCHRONIZE", "SOURCE_UNAVAILABLE", "LINK_PAUSED", "FAILED", "NEW_STATUS"} {
			for form, documents := range map[string][]string{
				"API":                {withReason("orders", status, message)},
				"command":            {row("orders", status), reasonsOf(message)},
				"command, with more": {row("orders", status), row("users", "ACTIVE"), reasonsOf(message)},
				"command alone":      {reasonsOf(message)},
				"terminal":           {row("orders", status), "$ confluent kafka mirror state-transition-error list orders --link dr -o json\n" + reasonsOf(message)},
			} {
				findings := doctor.Examine(listed(t, documents...))
				told := slices.DeleteFunc(slices.Clone(findings), func(f doctor.Finding) bool { return !strings.Contains(f.Text, message) })
				if len(told) != 1 || fmt.Sprint(told[0].Severity) != severity && told[0].Code != "mirror-has-failed" {
					t.Errorf("%s, %s: want one %s with %q, got %+v", form, status, severity, message, findings)
				}
			}
		}
	}
}

// After a promotion, production writes to the topic that has missed records.
func TestNoHintAdvisesDeletingAStoppedTopicWithALoss(t *testing.T) {
	for _, message := range []string{lost, "Accepted: the offsets 10 to 14 are missing."} {
		findings := doctor.Examine(listed(t, withReason("orders", "STOPPED", message)))
		if len(findings) != 1 || findings[0].Cure != "Tell the owners of its consumers." {
			t.Errorf("%s: got %+v, want one finding without advice to delete the topic", message, findings)
		}
		findings = doctor.Examine(listed(t, reasonsOf(message)))
		if len(findings) != 1 || !strings.Contains(findings[0].Cure, "unless it is STOPPED") {
			t.Errorf("%s without a status: got %+v, want one finding whose hint excepts a STOPPED topic", message, findings)
		}
	}
}

func TestNoPlanWaitsUnderALoss(t *testing.T) {
	users := row("users", "ACTIVE")
	for name, c := range map[string]struct {
		documents []string
		goal      fsm.Goal
		options   doctor.Options
		want      string
	}{
		"a promotion":          {[]string{withReason("orders", "ACTIVE", lost), users}, fsm.GoalWritable, doctor.Options{}, "users promote; mirror-is-incomplete"},
		"an old server":        {[]string{withReason("orders", "PAUSED", oldLost)}, fsm.GoalWritable, doctor.Options{}, "mirror-is-incomplete"},
		"one under way":        {[]string{withReason("orders", "PENDING_STOPPED", lost)}, fsm.GoalWritable, doctor.Options{}, "mirror-is-incomplete"},
		"a reversal":           {[]string{withReason("orders", "ACTIVE", lost)}, fsm.GoalSource, doctor.Options{}, "mirror-is-incomplete"},
		"a pause":              {[]string{withReason("orders", "ACTIVE", lost)}, "PAUSED", doctor.Options{}, "orders pause"},
		"a failover":           {[]string{withReason("orders", "ACTIVE", lost), users}, fsm.GoalWritable, doctor.Options{Unreachable: []string{"dr"}}, "orders failover; users failover; plan-has-damaged-topic"},
		"passed":               {[]string{withReason("orders", "ACTIVE", "Passed: 5 records.")}, fsm.GoalWritable, doctor.Options{}, "orders promote; plan-has-damaged-topic"},
		"accepted":             {[]string{withReason("orders", "ACTIVE", "Accepted: 5 records.")}, fsm.GoalWritable, doctor.Options{}, "orders promote; plan-has-damaged-topic"},
		"accepted, a reversal": {[]string{withReason("orders", "ACTIVE", "Accepted: 5 records.")}, fsm.GoalSource, doctor.Options{}, "mirror-is-incomplete"},
		"no name":              {[]string{row("orders", "ACTIVE"), users, reasonsOf(lost)}, fsm.GoalWritable, doctor.Options{}, "mirror-is-incomplete"},
		"the other cluster": {
			[]string{row("orders", "STOPPED")},
			fsm.GoalMirror,
			doctor.Options{Other: listed(t, withReason("orders", "ACTIVE", lost))},
			"mirror-is-incomplete",
		},
	} {
		t.Run(name, func(t *testing.T) {
			if got := brief(doctor.Plan(listed(t, append(c.documents, activeLink)...), nil, c.goal, &c.options)); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestLossOffersTheFailover(t *testing.T) {
	l := listed(t, activeLink, row("orders", "ACTIVE"), row("users", "ACTIVE"), reasonsOf(lost))
	l.LocalCluster = "lkc-west"
	steps, findings := doctor.Plan(l, nil, fsm.GoalWritable, &doctor.Options{Topics: []string{"orders"}})
	if len(steps) != 0 || len(findings) != 1 || !strings.Contains(findings[0].Cure, "confluent kafka mirror failover orders --link dr --cluster lkc-west") ||
		!strings.Contains(findings[0].Cure, "accept the loss") {
		t.Errorf("%v %+v", steps, findings)
	}
}

func TestFailoverNamesDamageFirstAndLast(t *testing.T) {
	refused := strings.Replace(activeLink, `"state"`, `"error":"AUTHENTICATION_ERROR","state"`, 1)
	l := listed(t, refused, row("orders", "FAILED"), withReason("prices", "ACTIVE", lost), row("users", "ACTIVE"))
	header, rest, _ := strings.Cut(doctor.PlanScript(l, nil, fsm.GoalWritable, &doctor.Options{Unreachable: []string{"dr"}}), "\n(set ")
	_, closing, _ := strings.Cut(rest, "\nremarks() {\n")
	for _, want := range []string{
		"topic orders: FAILED before the failover, so the logs may differ",
		"topic prices: incomplete", "rejects the link's credentials",
	} {
		if !strings.Contains(header, want) || !strings.Contains(closing, want) {
			t.Errorf("%q is not in both\n%s\nand\n%.1000s", want, header, closing)
		}
	}
}

func TestHintsOfRejectedDryRuns(t *testing.T) {
	for message, want := range map[string]string{
		"Link 'dr' is not bidirectional on both sides.": "bidirectional link",
		"Topic 'orders' does not exist.":                "has no such topic",
		"By the stored sequence numbers, topic 'orders' did not stop later on the other cluster than here.":      "Compare both",
		"Topic 'orders' on the other cluster has mirrored an earlier topic with another ID, so this one can't …": "Compare both",
		"Topic 'orders' can't be restored, because the logs have diverged: …":                                    "Save the records",
		"Topic 'orders' has got records since its restore was withdrawn, and a restore would delete them.":       "Compare both",
		"The other cluster of 'dr' can't be reached.":                                                            "Remove the cause",
	} {
		l := listed(t, activeLink, row("orders", "STOPPED"), fmt.Sprintf(`[{"mirror_topic_name":"orders","error_code":"400","error_message":%q}]`, message))
		_, findings := doctor.Plan(l, nil, fsm.GoalMirror, nil)
		if len(findings) != 1 || !strings.Contains(findings[0].Cure, want) || want != "bidirectional link" && strings.Contains(findings[0].Cure, "bidirectional") {
			t.Errorf("%s: %+v, want %q", message, findings, want)
		}
	}
}

func TestHintForAGroupWithoutAName(t *testing.T) {
	for _, message := range []string{"The mirror topic stays PENDING_STOPPED: CONSUMER_GROUP_IN_USE_ERROR.", "A consumer group of topic 'orders' is active."} {
		findings := doctor.Examine(listed(t, strings.Replace(reasonsOf(message), "UNKNOWN", "CONSUMER_GROUP_IN_USE_ERROR", 1)))
		if len(findings) != 1 || !strings.HasPrefix(findings[0].Cure, offerToExclude+"Otherwise: Stop the consumers of the topic") {
			t.Errorf("%s: %+v", message, findings)
		}
	}
}

func TestEscapedExpressionIsText(t *testing.T) {
	const module = `resource "confluent_cluster_link" "l" {
  link_name = "dr"
  source_kafka_cluster {
    id = "lkc-east"
    bootstrap_endpoint = "east.example.com:9092"
  }
  destination_kafka_cluster { id = "lkc-west" }
  config = {
    "consumer.offset.sync.enable" = "true"
    "consumer.offset.group.filters" = %s
  }
}`
	const filters = `{"groupFilters":[{"filterType":"INCLUDE","name":"app-${x}","patternType":"LITERAL"}]}`
	configs := func(value string) string {
		return activeLink + fmt.Sprintf(`[{"config_name":"bootstrap.servers","config_value":"east.example.com:9092"},`+
			`{"config_name":"consumer.offset.sync.enable","config_value":"true"},{"config_name":"consumer.offset.group.filters","config_value":%q}]`, value)
	}
	escaped := strings.Replace(filters, "$", "$$", 1)
	for name, c := range map[string]struct {
		value, listing string
		sent           bool
	}{
		"a new link":      {fmt.Sprintf("%q", escaped), "[]", true},
		"jsonencode":      {"jsonencode(" + escaped + ")", "[]", true},
		"another value":   {fmt.Sprintf("%q", escaped), configs(strings.Replace(filters, "${x}", "y", 1)), true},
		"the same value":  {fmt.Sprintf("%q", escaped), configs(filters), false},
		"a real variable": {fmt.Sprintf("%q", filters), "[]", false},
	} {
		t.Run(name, func(t *testing.T) {
			l := listed(t, c.listing)
			l.LocalCluster = "lkc-west"
			steps, findings := doctor.Plan(l, []*reader.File{reader.ReadFile("main.tf", fmt.Appendf(nil, module, c.value), "")}, "", nil)
			script := doctor.ScriptWithFindings(steps, nil)
			if strings.Contains(script, `"name":"app-${x}"`) != c.sent || c.sent && strings.Contains(script, "CONSUMER_OFFSET_GROUP_FILTERS") {
				t.Errorf("%+v\n%.2500s", findings, script)
			}
		})
	}
}

func TestHintsOfTopicsThatDoNotGoOn(t *testing.T) {
	const (
		brokenLink = `[{"link_name":"dr","link_id":"NcWVHb27WiAqsicFC55cZg","remote_cluster":"lkc-east","state":"UNAVAILABLE"}]`
		wayOut     = "delete the link by the REST API with force=true"
	)
	for name, c := range map[string]struct {
		documents []string
		want      string
	}{
		"no cause is known":   {[]string{activeLink, row("orders", "PENDING_STOPPED")}, "The listing does not show what it waits for"},
		"no cluster is known": {[]string{activeLink, row("orders", "PENDING_STOPPED")}, " --link dr --cluster CLUSTER"},
		"a cut-off reversal":  {[]string{brokenLink, row("orders", "PENDING_MIRROR")}, wayOut},
		"a rejected failover": {[]string{`[{"mirror_topic_name":"orders","error_code":"400","error_message":"Mirror topic 'orders' is being reversed."}]`}, wayOut},
	} {
		t.Run(name, func(t *testing.T) {
			findings := doctor.Examine(listed(t, c.documents...))
			if !slices.ContainsFunc(findings, func(f doctor.Finding) bool { return strings.Contains(f.Cure, c.want) }) {
				t.Errorf("no hint has %q: %+v", c.want, findings)
			}
		})
	}
}

package doctor_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

// However many links and topics a plan has, the first screen says what matters, and no line of it is long.
func TestFirstLinesOfAScript(t *testing.T) {
	l := &listing.Listing{LocalCluster: "lkc-west"}
	for i := range 10 {
		name := fmt.Sprint("dr", i)
		l.Links = append(l.Links, link.LinkData{LinkName: name, RemoteClusterID: "lkc-east", LinkState: link.LinkUnavailable})
		l.Mirrors = append(l.Mirrors, link.MirrorData{LinkName: name, MirrorTopicName: "reversing-" + name, MirrorStatus: link.MirrorPendingSynchronize})
		for j := range 30 {
			l.Mirrors = append(l.Mirrors, link.MirrorData{
				LinkName: name, MirrorTopicName: fmt.Sprint("orders-", i, "-", j), MirrorStatus: link.MirrorActive, MirrorLags: []link.MirrorLag{{Lag: 2}},
			})
		}
	}

	script := doctor.ScriptWithFindings(doctor.Plan(l, nil, fsm.GoalWritable, &doctor.Options{Unreachable: []string{"dr*"}}))
	lines := strings.Split(script, "\n")[:20]
	for _, line := range lines {
		if !strings.HasPrefix(line, "#") || len(line) > 160 {
			t.Errorf("a line is no short comment: %s", line)
		}
	}
	for _, want := range []string{
		"Cluster lkc-west", "10 links: dr0 (other cluster lkc-east)", "300 topics: orders-0-0, ", "CAN'T BE UNDONE: failover, 300 topics",
		"LOST: the records that were not copied: up to 600 ", "LEFT OUT: link dr0, topic reversing-dr0: ", "LEFT OUT: and 7 more",
	} {
		if first := strings.Join(lines, "\n"); !strings.Contains(first, want) {
			t.Errorf("no %q in\n%s", want, first)
		}
	}
	if !strings.Contains(script, "left out: link dr9, topic reversing-dr9: ") {
		t.Error("the script does not name all that was left out")
	}
}

// Only the id of a link, or that of its cluster in the listing itself, tells a cluster from one with the same names.
func TestIDsThatAScriptAsksFor(t *testing.T) {
	const (
		topics  = `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`
		ofAPI   = `{"kind":"KafkaMirrorData","metadata":{"self":"https://a.example.com/kafka/v3/clusters/lkc-west/links/dr/mirrors/orders"},"link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE"}`
		ofTools = "Topic: orders\tLinkName: dr\tSourceTopic: orders\tState: ACTIVE\n"
		asked   = `same_link dr "${LINK_ID_DR:-}" "${OTHER_CLUSTER_DR:-}" ''`
	)
	for _, c := range []struct {
		name, listing string
		goal          fsm.Goal
		want          []string
	}{
		{"the list of links", `[{"link_name":"dr","link_id":"q3V","remote_cluster":"lkc-east","state":"ACTIVE"}]` + topics, fsm.GoalWritable, []string{"same_link dr q3V lkc-east ''"}},
		{"a link without its id", `[{"link_name":"dr","remote_cluster":"lkc-east","state":"ACTIVE"}]` + topics, fsm.GoalWritable, []string{`same_link dr "${LINK_ID_DR:-}" lkc-east ''`}},
		{"only another link", `[{"link_name":"up","link_id":"q3V","state":"ACTIVE"}]` + topics, fsm.GoalWritable, []string{asked}},
		{"only topics", topics, fsm.GoalWritable, []string{asked}},
		{"an answer that names its cluster", ofAPI, fsm.GoalWritable, nil},
		{"the same, for both clusters", ofAPI, fsm.GoalSource, []string{`same_link dr '' "${OTHER_CLUSTER_DR:-}" ''`, "same_link dr '' lkc-west ''"}},
		{"only topics of Kafka's tools", ofTools, fsm.GoalSource, []string{asked, `same_link dr '' '' "${OTHER_CLUSTER_DR:-}"`}},
	} {
		t.Run(c.name, func(t *testing.T) {
			script := doctor.PlanScript(listed(t, c.listing), nil, c.goal, nil)
			if got := regexp.MustCompile(`(?m)^same_link .*`).FindAllString(script, -1); !slices.Equal(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
			if warns, asks := strings.Contains(script, "# NO STEP RUNS for link dr "), strings.Contains(fmt.Sprint(c.want), "$"); warns != asks {
				t.Errorf("the first lines don't fit the checks:\n%s", script)
			}
		})
	}
}

func TestOtherListingOfTheSameCluster(t *testing.T) {
	l := listed(t, `[{"link_name":"dr","remote_cluster":"lkc-east","state":"ACTIVE"}][{"link_name":"dr","mirror_topic_name":"a","mirror_status":"STOPPED"}]`)
	steps, findings := doctor.Plan(l, nil, fsm.GoalMirror, &doctor.Options{Other: l, Count: true})
	if len(steps) != 1 || len(findings) != 1 || !strings.Contains(findings[0].Text, "--other is not used") {
		t.Errorf("want a count and a warning: %v, %v", steps, findings)
	}
}

func TestCountingAndActingAreApart(t *testing.T) {
	const (
		topics = `[{"link_name":"dr","mirror_topic_name":"live","mirror_status":"ACTIVE"},
			{"link_name":"dr","mirror_topic_name":"a","mirror_status":"STOPPED"},{"link_name":"dr","mirror_topic_name":"b","mirror_status":"STOPPED"}]`
		countOfA = `[{"mirror_topic_name":"a","error_message":"","error_code":"","messages_truncated":0}]`
		countOfB = `[{"mirror_topic_name":"b","error_message":"","error_code":"","messages_truncated":0}]`
	)
	for _, c := range []struct {
		name, listing string
		count         bool
		want          string
	}{
		{"no count is listed", topics, false, "a count, b count"},
		{"the new count replaces one of some topics", topics + countOfA, false, "a count, b count"},
		{"all are counted", topics + countOfA + countOfB, false, "live reverse-and-start-mirror, a truncate-and-restore, b truncate-and-restore"},
		{"a count is asked for", topics + countOfA + countOfB, true, "a count, b count"},
		{"there is nothing to count", strings.ReplaceAll(topics, "STOPPED", "PAUSED"), true, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			steps, _ := doctor.Plan(listed(t, c.listing), nil, fsm.GoalSource, &doctor.Options{Count: c.count, AcceptLoss: true})
			var got []string
			for _, s := range steps {
				if !s.Wait {
					got = append(got, s.Topic+" "+strings.Fields(s.Text)[0])
				}
			}
			if strings.Join(got, ", ") != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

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

// What Examine finds in several documents, or in several items of one.
func TestExamineTogether(t *testing.T) {
	const (
		active    = `[{"link_name":"l","state":"ACTIVE"}]`
		paused    = `[{"link_name":"l","state":"PAUSED"}]`
		onlyTasks = "$ confluent kafka link task list l\n" + `[{"task_name":"AclSync","state":"ACTIVE","errors":[]}]`
		described = "MIRROR TOPIC PARTITION SOURCE-OFFSET DESTINATION-OFFSET LAG STATE\n"
		failed    = "MIRROR TOPIC PARTITION RETRY ERROR\n"
		early     = "cluster mirrors of Apache Kafka"
	)
	topic := func(name, status, lag string) string {
		return `{"kind":"KafkaMirrorData","link_name":"l","mirror_topic_name":"` + name + `","mirror_status":"` + status +
			`","mirror_lags":[{"partition":0,"lag":` + lag + `,"last_source_fetch_offset":-1}]}`
	}
	for _, c := range []struct {
		name      string
		documents []string
		want      []string // a part of each finding
	}{
		{"the later item of a link", []string{paused, active}, nil},
		{"tasks of a link that is listed", []string{paused, onlyTasks}, []string{"the link is paused"}},
		{"a later state with tasks", []string{paused, `{"kind":"KafkaLinkData","link_name":"l","link_state":"ACTIVE","tasks":[{"task_name":"AclSync","state":"ACTIVE"}]}`}, nil},
		{"remnants of two links", []string{`[{"link_name":"","cluster_link_id":"x","link_state":"UNMANAGED_SOURCE"},{"link_name":"","cluster_link_id":"y","link_state":"UNMANAGED_SOURCE"}]`}, []string{"link x", "link y"}},
		{"the later item of a topic", []string{topic("a", "FAILED", "0"), topic("a", "ACTIVE", "0")}, nil},
		{"the first of two greatest lags", []string{topic("a", "ACTIVE", "5"), topic("b", "ACTIVE", "5")}, []string{"l/a: mirror topics that lag: 2"}},
		{"only a lag of null", []string{topic("a", "ACTIVE", "null")}, []string{"the lag of some partitions is unknown"}},
		{"only an unknown lag", []string{topic("a", "ACTIVE", "-1")}, []string{"the lag of some partitions is unknown"}},
		{"a partition that is in step", []string{described + "dr t 0 9 9 0 MIRRORING\n"}, []string{early}},
		{"a partition that lags", []string{described + "dr t 0 9 8 1 MIRRORING\n"}, []string{early, "is 1 record behind"}},
		{"a failure before its first retry", []string{failed + "dr t 0 0/5 timeout\n"}, []string{early, "FAILED: timeout | "}},
		{"a failure for good", []string{failed + "dr t 0 - loop\n"}, []string{early, "FAILED: loop; Kafka does not retry | "}},
	} {
		if got := examine(t, c.documents...); !slices.EqualFunc(got, c.want, strings.Contains) {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

// No topic of a one-way link is ever restored.
func TestFailedTopicOfAOneWayLink(t *testing.T) {
	const failed = `[{"link_name":"l","mirror_topic_name":"t","mirror_status":"FAILED","mirror_topic_error":"ILLEGAL_STATE"}]`
	for mode, doubts := range map[string]bool{"DESTINATION": false, "BIDIRECTIONAL": true} {
		got := examine(t, failed, `{"link_name":"l","name":"link.mode","value":"`+mode+`"}`)
		if len(got) != 1 || strings.Contains(got[0], "If the topic was being restored") != doubts {
			t.Errorf("%s: %q", mode, got)
		}
	}
}

// What Plan says if the listings leave something open.
func TestFindingsOfPlans(t *testing.T) {
	const (
		loop    = `[{"link_name":"loop","link_id":"a","remote_cluster":"west","state":"ACTIVE"},{"link_name":"dr","link_id":"b","remote_cluster":"east","state":"ACTIVE"}]`
		stopped = `[{"link_name":"dr","mirror_topic_name":"a","mirror_status":"STOPPED"}]`
		live    = `[{"link_name":"dr","mirror_topic_name":"live","mirror_status":"ACTIVE"}]`
	)
	for _, c := range []struct {
		name, listing, wanted string
		goal                  fsm.Goal
		// want is in the findings once, and absent never.
		want, absent string
	}{
		{"a doubted link has a topic", loop + strings.Replace(stopped, "dr", "loop", 1), "", fsm.GoalWritable, "the link has no steps", ""},
		{
			"a doubted link has a step", loop, "confluent kafka mirror create orders --link loop --cluster west", "",
			"the link has no steps", "",
		},
		{"steps that wait for a count", stopped + live, "", fsm.GoalSource, "its steps are in the next plan", ""},
		{
			"the answer to a repeated failover is not taken for a dry run", stopped + `[{"mirror_topic_name":"a","error_code":"40002","error_message":"it has already stopped its mirror"}]`, "", fsm.GoalSource,
			"the topic is writable on this cluster", "has already stopped",
		},
		{"definitions that differ", live, orders("", "PAUSED") + orders("west", "PROMOTED"), "", "the topic has several definitions", "--resolve"},
	} {
		l := listed(t, c.listing)
		l.LocalCluster = "west"
		var files []*reader.File
		if c.wanted != "" {
			files = append(files, reader.ReadFile("wanted", []byte(c.wanted), ""))
		}

		_, findings := doctor.Plan(l, files, c.goal, nil)
		got := fmt.Sprint(findings)
		if c.want != "" && strings.Count(got, c.want) != 1 || c.absent != "" && strings.Contains(got, c.absent) {
			t.Errorf("%s: %s; want %q once, and no %q", c.name, got, c.want, c.absent)
		}
	}
}

// A topic can be selected by the name that it gets from its link, and by that of its source.
func TestSelectionOfAWantedTopic(t *testing.T) {
	l := listed(t, `[{"link_name":"dr","state":"ACTIVE"}]`, `[{"link_name":"dr","mirror_topic_name":"w.old","source_topic_name":"old","mirror_status":"ACTIVE"}]`)
	wanted := []*reader.File{reader.ReadFile("wanted", []byte(orders("", "ACTIVE")), "")}
	for topic, want := range map[string]string{"orders": "w.orders create the mirror topic", "w.old": ""} {
		if got := brief(doctor.Plan(l, wanted, "", &doctor.Options{Topics: []string{topic}})); got != want {
			t.Errorf("--topic %s: %q, want %q", topic, got, want)
		}
	}
}

// A promote relies on the listing, unless another link to the same cluster shows an outage.
func TestWhatAPromoteNeeds(t *testing.T) {
	const although = "although link up to the same cluster shows an outage"
	for other, doubts := range map[string]bool{
		`"remote_cluster":"east","state":"UNAVAILABLE"`:  true,
		`"remote_cluster":"east","state":"ACTIVE"`:       false,
		`"remote_cluster":"north","state":"UNAVAILABLE"`: false,
	} {
		l := listed(t, `[{"link_name":"dr","remote_cluster":"east","state":"ACTIVE"},{"link_name":"up",`+other+`}]`, twoLinks)
		steps, _ := doctor.Plan(l, nil, fsm.GoalWritable, &doctor.Options{Links: []string{"dr"}})
		if needs := strings.Join(steps[0].Needs, "; "); !strings.Contains(needs, "can be reached") || strings.Contains(needs, " shows an outage") != doubts || doubts && !strings.Contains(needs, although) {
			t.Errorf("%s: %s", other, needs)
		}
	}
}

func TestLinksWithLikeNamesGetTheirOwnVariables(t *testing.T) {
	var topics []string
	for _, name := range []string{"dr-1", "dr.1", "dr_1"} {
		topics = append(topics, `[{"link_name":"`+name+`","mirror_topic_name":"of-`+name+`","mirror_status":"ACTIVE"}]`)
	}
	if script := doctor.PlanScript(listed(t, topics...), nil, fsm.GoalWritable, nil); !strings.Contains(script, `"${LINK_ID_DR_1_3:-}"`) {
		t.Errorf("the third link has no variable in\n%s", script)
	}
}

// A script that counts does not list its own counts as left out, and names the cluster on which they run.
func TestSummaryOfACount(t *testing.T) {
	l := listed(t, `[{"link_name":"dr","remote_cluster":"lkc-east","state":"ACTIVE"}]`, `[{"link_name":"dr","mirror_topic_name":"a","mirror_status":"STOPPED"}]`)
	l.LocalCluster = "lkc-west"

	script := doctor.PlanScript(l, nil, fsm.GoalSource, nil)
	if strings.Contains(strings.ToLower(script), "left out: link dr") || !strings.Contains(script, "# Cluster lkc-west\n") {
		t.Error(script)
	}
}

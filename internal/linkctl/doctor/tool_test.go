package doctor_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
)

// The commands are those that the cluster of the listing has: Confluent Platform has kafka-mirrors, and the
// confluent command is for Confluent Cloud.
func TestTool(t *testing.T) {
	const (
		link  = "Link name: 'ferry', link ID: 'i', remote cluster ID: 'there', local cluster ID: 'here', link state: 'ACTIVE'\n"
		topic = "Topic: cargo.a\tLinkName: ferry\tState: ACTIVE\n"
		rows  = `[{"link_name":"ferry","mirror_topic_name":"cargo.a","mirror_status":"ACTIVE"}]`
	)
	for _, tt := range []struct {
		name, listing string
		goal          fsm.Goal
		want, never   string
	}{
		{"Platform", link + topic, fsm.GoalWritable, `--promote --topics cargo.a > "$answer"`, "\nconfluent "},
		{"Cloud", rows, fsm.GoalWritable, "\nconfluent kafka mirror promote cargo.a --link ferry", "kafka-mirrors"},
		{"both tools", link + rows, fsm.GoalWritable, "\nconfluent kafka mirror promote cargo.a --link ferry", "kafka-mirrors"},
		{"Kafka's tools in Cloud", strings.Replace(link, "'here'", "'lkc-pier1'", 1) + topic, fsm.GoalWritable, "--cluster lkc-pier1", "kafka-mirrors"},
		{"a name is no regular expression", link + topic, fsm.GoalGone, `--delete --topic 'cargo\.a'`, "\nconfluent "},
		{"a failback is not run by mistake", link + strings.Replace(topic, "ACTIVE", "STOPPED", 1), fsm.GoalMirror, "--truncate-and-restore --topics cargo.a --link ferry --validate-only", "\nkafka-mirrors"},
	} {
		steps, _ := doctor.Plan(listed(t, tt.listing), nil, tt.goal, nil)
		if script := "\n" + doctor.ScriptWithFindings(steps, nil); !strings.Contains(script, tt.want) || strings.Contains(script, tt.never) {
			t.Errorf("%s: %s", tt.name, script)
		}
	}
	f := reader.ReadFile("x.json", []byte(`{"link_name":"barge","request":{"source_cluster_id":"there","configs":[{"name":"bootstrap.servers","value":"a.example:9092"}]}}`), reader.JSON)
	steps, _ := doctor.Plan(listed(t, link), []*reader.File{f}, "", nil)
	if script := doctor.ScriptWithFindings(steps, nil); !strings.Contains(script, `--create --link barge --cluster-id there --config-file "$configs"`) {
		t.Errorf("a new link: %s", script)
	}
}

func TestStoppedTopicsMayBeUnlisted(t *testing.T) {
	const topic = "Topic: cargo\tLinkName: ferry\tState: ACTIVE\n"
	for _, c := range []struct {
		name, listing string
		goal          fsm.Goal
		want          bool
	}{
		{"a failback", topic, fsm.GoalMirror, true},
		{"they would be at the goal", topic, fsm.GoalWritable, false},
		{"one is listed", topic + "Topic: mail\tLinkName: ferry\tState: STOPPED\n", fsm.GoalMirror, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, findings := doctor.Plan(listed(t, c.listing), nil, c.goal, nil)
			if got := strings.Contains(fmt.Sprint(findings), "--describe --topics"); got != c.want {
				t.Errorf("got %v", findings)
			}
		})
	}
}

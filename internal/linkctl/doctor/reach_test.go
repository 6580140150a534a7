package doctor_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// TestReach: each topic is led by the verb that its link allows, what a link needs comes
// once, and nothing is cut or deleted that the goal does not name.
func TestReach(t *testing.T) {
	const oneWay = `{"data":[{"link_name":"calm","name":"link.mode","value":"DESTINATION"}]}`
	for _, tc := range []struct {
		goal              fsm.Goal
		unreachable       []string
		steps, impossible string
	}{
		{fsm.GoalWritable, []string{"dr"}, "a failover, a wait, b failover, b wait, d promote, d wait", "e"},
		{fsm.GoalWritable, nil, "d promote, d wait", "a b e"},
		{fsm.GoalMirror, nil, "c count", "c e"},
		{fsm.GoalGone, nil, "a delete, b delete, c delete, d delete", "e"},
	} {
		steps, findings := doctor.Plan(listed(t, outage, oneWay), nil, tc.goal, &doctor.Options{Unreachable: tc.unreachable})
		var got, impossible []string
		for _, s := range steps {
			what, _, _ := strings.Cut(s.Text, " ")
			got = append(got, cmp.Or(s.Topic, "link "+s.Link)+" "+what)
		}
		for _, f := range findings {
			if f.Severity == validate.SeverityError {
				impossible = append(impossible, f.Topic)
			}
		}
		if text := strings.Join(got, ", "); text != tc.steps || strings.Join(impossible, " ") != tc.impossible {
			t.Errorf("%s: %s; no way for %v", tc.goal, text, impossible)
		}
	}
	if steps, _ := doctor.Plan(listed(t, `[{"link_name":"calm","mirror_topic_name":"d","mirror_status":"ACTIVE"}]`, oneWay), nil, fsm.GoalSource, nil); len(steps) > 0 {
		t.Errorf("a link of one direction turns round: %v", steps)
	}
}

// What the listing says of a link, and what the caller knows besides, decides which verb
// leads on: a promote over a link that is down never ends.
func TestReachOverLink(t *testing.T) {
	const topic = `[{"link_name":"dr","mirror_topic_name":"t","mirror_status":"ACTIVE"}]`
	state := func(s string) string { return `[{"link_name":"dr","state":"` + s + `"}]` }
	for _, tc := range []struct {
		link       string
		conditions fsm.Conditions
		want       string
	}{
		{state("ACTIVE"), fsm.Conditions{}, "promote"},
		{state("ACTIVE"), fsm.Conditions{Never: fsm.PeerReachable}, "failover"},
		{state("UNAVAILABLE"), fsm.Conditions{Never: fsm.PeerReachable}, "failover"},
		{state("PAUSED"), fsm.Conditions{}, "resume"},
		{state("PAUSED"), fsm.Conditions{Never: fsm.PeerReachable}, "failover"},
		{state("FAILED"), fsm.Conditions{Never: fsm.PeerReachable}, "failover"},
	} {
		l := listed(t, tc.link, topic)
		f := reader.ReadFile("x.tf", []byte(strings.Replace(mirrors("t", `status = "PROMOTED"`), "old", "dr", 1)), reader.Terraform)
		reached, _ := doctor.Plan(l, nil, fsm.GoalWritable, &doctor.Options{Conditions: tc.conditions})
		planned, _ := doctor.Plan(l, []*reader.File{f}, "", &doctor.Options{Conditions: tc.conditions})
		for _, steps := range [][]doctor.Step{reached, planned} {
			if len(steps) == 0 || !strings.HasPrefix(steps[0].Text, tc.want) {
				t.Errorf("over %s under %+v: %+v, want %s", tc.link, tc.conditions, steps, tc.want)
			}
		}
	}
}

func TestTopicOfALinkThatIsDownIsNotActive(t *testing.T) {
	l := listed(t, `[{"link_name":"dr","mirror_topic_name":"t","mirror_status":"SOURCE_UNAVAILABLE"}]`)
	if got := brief(doctor.Plan(l, nil, fsm.Goal(link.MirrorActive), nil)); got != "plan-has-no-way" {
		t.Errorf("the goal ACTIVE: %q", got)
	}
	want := "1. link dr: wait until ACTIVE\n2. link dr, topic t: wait until ACTIVE\n"
	if steps, _ := doctor.Plan(l, nil, fsm.GoalMirror, nil); doctor.Outline(steps) != want {
		t.Errorf("the goal mirror:\n%s", doctor.Outline(steps))
	}
}

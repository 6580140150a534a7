package doctor_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
)

func TestAReversalNeedsBothHalves(t *testing.T) {
	const (
		active, paused = `"state":"ACTIVE"`, `"state":"PAUSED"`
		refused        = `"state":"UNAVAILABLE","error":"AUTHENTICATION_ERROR"`
		reversal       = "lkc-west orders reverse-and-start-mirror"
		broken         = "plan-has-broken-half"
	)
	half := func(remote, state string) string {
		return `[{"link_name":"dr","link_id":"eEBkTffYSESld6EO898x3w","remote_cluster":"` + remote + `",` + state + `}]`
	}
	topic := func(status string) string {
		if status == "" {
			return `[]`
		}
		return `[{"link_name":"dr","mirror_topic_name":"orders","source_topic_name":"orders","mirror_status":"` + status + `"}]`
	}

	for name, c := range map[string]struct {
		goal                   fsm.Goal
		onWest, onEast, ofEast string
		want                   string
	}{
		"a healthy half":                {fsm.GoalSource, "ACTIVE", "", active, reversal},
		"rejected credentials":          {fsm.GoalSource, "ACTIVE", "", refused, broken},
		"a pause":                       {fsm.GoalSource, "ACTIVE", "", paused, broken},
		"a failed half":                 {fsm.GoalSource, "ACTIVE", "", `"state":"FAILED"`, broken},
		"an error before the threshold": {fsm.GoalSource, "ACTIVE", "", active + `,"error":"TIMEOUT_ERROR"`, broken},
		"a failback":                    {fsm.GoalMirror, "STOPPED", "ACTIVE", active, "lkc-east orders reverse-and-start-mirror on the other cluster"},
		"a failback from a broken half": {fsm.GoalMirror, "STOPPED", "ACTIVE", refused, broken},
		"a promotion needs one half":    {fsm.GoalWritable, "ACTIVE", "", refused, "lkc-west orders promote"},
		"nothing is left to reverse":    {fsm.GoalMirror, "ACTIVE", "STOPPED", refused, ""},
	} {
		t.Run(name, func(t *testing.T) {
			west, east := listed(t, half("lkc-east", active), topic(c.onWest)), listed(t, half("lkc-west", c.ofEast), topic(c.onEast))
			west.LocalCluster = "lkc-west"
			if got := brief(doctor.Plan(west, nil, c.goal, &doctor.Options{Other: east})); got != c.want {
				t.Errorf("the plan is %q, want %q", got, c.want)
			}
		})
	}

	for state, want := range map[string]string{
		paused: "resume", refused: "wait until ACTIVE", `"state":"FAILED"`: "wait until ACTIVE", active + `,"error":"TIMEOUT_ERROR"`: "wait until ACTIVE",
	} {
		for goal, topics := range map[fsm.Goal][2]string{fsm.GoalSource: {"ACTIVE", ""}, fsm.GoalMirror: {"STOPPED", "ACTIVE"}} {
			west, east := listed(t, half("lkc-east", state), topic(topics[0])), listed(t, half("lkc-west", active), topic(topics[1]))
			steps, _ := doctor.Plan(west, nil, goal, &doctor.Options{Other: east})
			if len(steps) == 0 || steps[0].Topic != "" || !strings.HasPrefix(steps[0].Text, want) {
				t.Errorf("with %s on the listed half, the plan for %s is\n%swant first for the link: %s", state, goal, doctor.Outline(steps), want)
			}
		}
	}
}

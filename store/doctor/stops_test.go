package doctor_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store/doctor"
)

func TestRestoreOfATopicThatIsStoppedToo(t *testing.T) {
	for name, c := range map[string]struct {
		here, there     int64
		restores, warns bool
	}{
		"a second failback":   {20, 10, true, false},
		"a withdrawn restore": {10, 20, false, false},
		"equal times":         {10, 10, true, true},
		"no time here":        {0, 10, true, true},
		"no time there":       {10, 0, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			l, other := ordersOnWest(t, "STOPPED"), listed(t, `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"STOPPED"}]`)
			l.Mirrors[0].StateTimeMS, other.Mirrors[0].StateTimeMS = c.here, c.there
			for _, goal := range []fsm.Goal{fsm.GoalSource, fsm.GoalMirror} {
				script := doctor.PlanScript(l, nil, goal, &doctor.Options{Other: other, AcceptLoss: true})
				for text, want := range map[string]bool{
					"mirror truncate-and-restore":                       c.restores,
					"other cluster stopped later":                       !c.restores,
					"# WARNING: link dr, topic orders: STOPPED on both": c.warns,
				} {
					if got := strings.Contains(script, text); got != want {
						t.Errorf("the script for %s has %q: %t, want %t\n%.1500s", goal, text, got, want, script)
					}
				}
			}
		})
	}
}

package doctor_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
)

func TestRestoreOfATopicThatIsStoppedToo(t *testing.T) {
	for name, c := range map[string]struct {
		here, there           int64
		restores, isUnordered bool
	}{
		"a second failback":   {20, 10, true, false},
		"a withdrawn restore": {10, 20, false, false},
		"equal times":         {10, 10, false, true},
		"no time here":        {0, 10, false, true},
		"no time there":       {10, 0, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			l, other := ordersOnWest(t, "STOPPED"), listed(t, `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"STOPPED"}]`)
			l.Mirrors[0].StateTimeMS, other.Mirrors[0].StateTimeMS = c.here, c.there
			for _, goal := range []fsm.Goal{fsm.GoalSource, fsm.GoalMirror} {
				script := doctor.PlanScript(l, nil, goal, &doctor.Options{Other: other, AcceptLoss: true})
				for text, want := range map[string]bool{
					"\nconfluent kafka mirror truncate-and-restore": c.restores,
					"other cluster stopped later":                   !c.restores && !c.isUnordered,
					"# LEFT OUT: link dr, topic orders":             !c.restores,
					"in an unknown order":                           c.isUnordered,
				} {
					if got := strings.Contains(script, text); got != want {
						t.Errorf("the script for %s has %q: %t, want %t\n%.1500s", goal, text, got, want, script)
					}
				}
			}
		})
	}
}

func TestTopicThatOnlyTheOtherClusterLists(t *testing.T) {
	for topic, want := range map[string]string{"counted": "# LEFT OUT: ", "uncounted": "# Note: "} {
		t.Run(topic, func(t *testing.T) {
			l, other := ordersOnWest(t, "ACTIVE"), listed(t, `[{"link_name":"dr","mirror_topic_name":"`+topic+`","mirror_status":"ACTIVE"}]`)
			l.Altered[0].MirrorTopicName = "counted"
			script := doctor.PlanScript(l, nil, fsm.GoalMirror, &doctor.Options{Other: other})
			if !strings.Contains(script, want+"link dr, topic "+topic+": not reversed") {
				t.Errorf("want %q in\n%.1500s", want, script)
			}
		})
	}
}

func TestOrdinaryFailoverSaysNothingOfFailbacks(t *testing.T) {
	for _, status := range []string{"SOURCE_UNAVAILABLE", "LINK_FAILED", "ACTIVE"} {
		t.Run(status, func(t *testing.T) {
			script := doctor.PlanScript(ordersOnWest(t, status), nil, fsm.GoalWritable, &doctor.Options{Unreachable: []string{"dr"}})
			if header, _, _ := strings.Cut(script, "\n(set"); strings.Contains(header, "restore") || !strings.Contains(script, "\nremarks() {\n:\n}") {
				t.Errorf("want no warning and no last lines in\n%.2500s", script)
			}
		})
	}
}

package doctor_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
)

func TestNoHintLeadsToARestoreFromAFailedTopic(t *testing.T) {
	l := listed(t, `[{"link_name":"dr","mirror_topic_name":"t","mirror_status":"FAILED","mirror_topic_error":"UNEXPECTED_TRUNCATION"}]`)
	_, toSource := doctor.Plan(l, nil, fsm.GoalSource, nil)
	_, toMirror := doctor.Plan(l, nil, fsm.GoalMirror, nil)
	for name, findings := range map[string][]doctor.Finding{"examined": doctor.Examine(l), "source": toSource, "mirror": toMirror} {
		t.Run(name, func(t *testing.T) {
			if len(findings) != 1 {
				t.Fatal(findings)
			}
			cure := findings[0].Cure
			if !strings.Contains(cure, "the only copy") || strings.Contains(cure, "the plan from there") {
				t.Errorf("the cure is %q", cure)
			}
		})
	}
}

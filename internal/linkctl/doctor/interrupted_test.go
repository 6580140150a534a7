package doctor_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestTheCureOfAnInterruptedRestore(t *testing.T) {
	const (
		repeat   = "request truncate-and-restore again"
		doubt    = "If the topic was being restored"
		deletion = "delete the topic and create the mirror topic again"
	)
	for name, c := range map[string]struct {
		why                     link.MirrorError
		reasons                 []link.LinkTaskError
		repeats, doubts, others bool
	}{
		"with its reason": {link.MirrorIllegalState, []link.LinkTaskError{{ErrorCode: link.TaskInvalidRequest}}, true, false, false},
		"without reasons": {link.MirrorIllegalState, nil, true, true, true},
		"another reason":  {link.MirrorIllegalState, []link.LinkTaskError{{ErrorCode: link.TaskErrorUnknown}}, false, false, true},
		"another failure": {link.MirrorUnexpectedTruncation, nil, false, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			l := &listing.Listing{Mirrors: []link.MirrorData{
				{LinkName: "dr", MirrorTopicName: "t", MirrorStatus: link.MirrorFailed, MirrorTopicError: c.why, TransitionErrors: c.reasons},
			}}
			examined := doctor.Examine(l)
			steps, planned := doctor.Plan(l, nil, fsm.GoalMirror, nil)
			if len(examined) != 1 || len(planned) != 1 || len(steps) > 0 {
				t.Fatalf("findings %v, plan %v with %v", examined, steps, planned)
			}

			for _, cure := range []string{examined[0].Cure, planned[0].Cure} {
				if strings.Contains(cure, repeat) != c.repeats || strings.HasPrefix(cure, doubt) != c.doubts {
					t.Errorf("the cure is %q", cure)
				}
			}
			if cure := examined[0].Cure; strings.Contains(cure, deletion) != c.others {
				t.Errorf("the cure is %q", cure)
			}
		})
	}
}

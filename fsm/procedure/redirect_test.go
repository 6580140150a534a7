package procedure_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/link"
)

func namesRedirect(w procedure.Wait) bool {
	return !w.EndsByItself && strings.Contains(w.Text, "redirect")
}

func TestTheDryRunOfAForecastFindsARedirect(t *testing.T) {
	for _, kind := range []procedure.Kind{procedure.SwitchOver, procedure.Migration} {
		t.Run(string(kind), func(t *testing.T) {
			r := newRig(t, 2)
			r.pass(time.Minute)
			_, waits := procedure.Forecast(t.Context(), redirected{r}.Send, specOf(kind, east), r.w.Now())
			if !slices.ContainsFunc(waits, namesRedirect) {
				t.Errorf("the waits are %v, want one that names the redirect, and needs a person", waits)
			}
		})
	}
}

// redirected is a rig whose Send follows status 301, as Go's client does by default.
type redirected struct{ *rig }

func (r redirected) Send(ctx context.Context, cluster, _, path string, _ []byte) (int, []byte, error) {
	return r.rig.Send(ctx, cluster, "GET", path, nil)
}

func TestAFailoverThatHasBecomeAReadNamesTheRedirect(t *testing.T) {
	r := newRig(t, 1)
	r.begin(specOf(procedure.Failover, east))
	if _, waits := r.p.Step(t.Context(), redirected{r}, r.w.Now()); !slices.ContainsFunc(waits, namesRedirect) {
		t.Errorf("the waits are %v, want one that names the redirect, and needs a person", waits)
	}
}

// The specification and Confluent Cloud disagree about that kind.
func TestTheKindOfAnAnswerToAVerbDoesNotMatter(t *testing.T) {
	r := newRig(t, 1)
	r.replace("/mirrors:", link.KindAlterMirrorsList, link.KindMirrorList)
	r.do(procedure.SwitchOver, east)
	r.wantTopic("t0", west, link.MirrorActive, link.MirrorStopped)
}

package explore_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/internal/explore"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

func exploreGivingUp(t *testing.T, o explore.PairOptions) *pairResult {
	t.Helper()
	o.GivingUp = true
	p := explore.NewPair(&o)
	options := &pairOptions{Invariants: explore.PairInvariants()}
	if o.Fence.Late {
		options.Invariants = explore.FenceInvariants()
	}
	expected := slices.DeleteFunc(p.Reach(), func(r explore.Reach[explore.PairState]) bool { return r.Name != "V6" && !holds(r.Name, &o) })
	options.Reach = append(p.GivingUpReach(), expected...)

	r := run(t, p, options)
	t.Logf("%d states, %d edges, depth %d", r.States, r.Edges, r.Depth)
	if !r.Complete || r.Pruned > 0 {
		t.Errorf("complete %t, %d steps led out of the bounds", r.Complete, r.Pruned)
	}
	return r
}

// TestGivingUp: a pause of a reverse keeps all properties, V6 holds too, and each of its rows is used.
func TestGivingUp(t *testing.T) {
	if testing.Short() {
		t.Skip("explores large models")
	}

	worlds := map[string]explore.PairOptions{"verbs": {}}
	if testsize.Full() {
		worlds["verbs"] = explore.PairOptions{Writes: 2}
		worlds["links"] = explore.PairOptions{Links: true}
		worlds["late messages"] = explore.PairOptions{InFlight: 1, Repeat: true}
		worlds["late brokers"] = explore.PairOptions{Fence: explore.Fence{Late: true}}
	}
	if *deepWrites > 0 {
		worlds["late verbs"] = explore.PairOptions{Writes: *deepWrites, InFlight: 1, Repeat: true, LateVerbs: true}
	}

	used := map[fsm.Row]bool{}
	for name, o := range worlds {
		o.Step = func(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
			next, v := fsm.StepMirror(s, e, p)
			if v.Row == "M15" {
				used[fsm.Row{From: fsm.State(s.Status), On: e.Name, Outcome: v.Outcome}] = true
			}
			return next, v
		}
		t.Run(name, func(t *testing.T) {
			for _, v := range exploreGivingUp(t, o).Violations {
				t.Errorf("%s: %s (%d states)\n%s", v.Name, v.Text, v.Count, v.Trace)
			}
		})
	}

	for _, r := range fsm.Mirror().Rows() {
		if r.Row == "M15" && !used[r] {
			t.Errorf("not used: %s, %s, [%s]", r.From, r.On, r.Guard)
		}
	}
}

func TestNoGivingUpWithoutItsRows(t *testing.T) {
	if _, ok := exploreGivingUp(t, explore.PairOptions{Step: withoutRow("M15")}).Violated("G1"); !ok {
		t.Error("G1 is not violated")
	}
}

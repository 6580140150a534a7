package explore_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/internal/explore"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

var checked = fsm.Policy{MidReverseFailover: fsm.MidReverseChecked}

// exploreFence explores a world whose brokers hear late of what producers may do.
func exploreFence(t *testing.T, o explore.PairOptions, flawed bool) *pairResult {
	t.Helper()
	o.Fence.Late = true
	p := explore.NewPair(&o)
	options := &pairOptions{Invariants: explore.FenceInvariants(), Reach: p.Reach(), StopAtFirst: flawed}
	if o.Fence.Backup { // going back breaks rules about single steps by itself
		options.Invariants = slices.DeleteFunc(options.Invariants, func(i explore.Invariant[explore.PairState]) bool { return !strings.HasPrefix(i.Name, "F") })
		options.Reach = nil
	}
	options.Reach = slices.DeleteFunc(options.Reach, func(r explore.Reach[explore.PairState]) bool { return !strings.Contains("V2 V3 V5 V7", r.Name) })
	r := run(t, p, options)
	t.Logf("%d states, %d edges, depth %d", r.States, r.Edges, r.Depth)
	if !flawed && !r.Complete || r.Pruned > 0 {
		t.Errorf("complete %t, %d steps led out of the bounds", r.Complete, r.Pruned)
	}
	return r
}

// TestFence: however late brokers hear of a fence, no record is lost, and reverses and restores end.
func TestFence(t *testing.T) {
	if testing.Short() {
		t.Skip("explores large models")
	}

	worlds := map[string]explore.PairOptions{
		"B":                {Writes: 2},
		"C":                {Writes: 2, Policy: checked},
		"B, late messages": {InFlight: 1, Repeat: true, LateVerbs: true},
	}
	if testsize.Full() {
		worlds["B, deletions"] = explore.PairOptions{Deletes: true, Recreate: true}
		worlds["B, links"] = explore.PairOptions{Links: true}
		worlds["B, backup"] = explore.PairOptions{Fence: explore.Fence{Backup: true}}
	}

	for name, o := range worlds {
		t.Run(name, func(t *testing.T) {
			for _, v := range exploreFence(t, o, false).Violations {
				t.Errorf("%s: %s (%d states)\n%s", v.Name, v.Text, v.Count, v.Trace)
			}
		})
	}
}

// TestOldHosts: reverses and restores end if one or both hosts do not report fences.
func TestOldHosts(t *testing.T) {
	for _, old := range [][2]bool{{true, false}, {false, true}, {true, true}} {
		o := explore.PairOptions{Fence: explore.Fence{OldHost: old}}
		for _, v := range exploreFence(t, o, false).Violations {
			if strings.HasPrefix(v.Name, "V") { // without the report records may be lost
				t.Errorf("%v: %s: %s (%d states)\n%s", old, v.Name, v.Text, v.Count, v.Trace)
			}
		}
	}
}

// TestFenceFlawsAreSeen leaves out one rule at a time.
func TestFenceFlawsAreSeen(t *testing.T) {
	for name, o := range map[string]explore.PairOptions{
		"the peer hears of the fence when it is stored": {Writes: 2, Fence: explore.Fence{AnswerAtOnce: true}},
		"a restore does not wait for its fence":         {Writes: 2, Fence: explore.Fence{CutAtOnce: true}},
		"logs are compared before the fence":            {Writes: 2, Policy: checked, Fence: explore.Fence{CompareAtOnce: true}},
		"brokers say yes or no":                         {Writes: 2, Fence: explore.Fence{YesOrNo: true}},
		"a new leader has not read the store":           {Writes: 2, Fence: explore.Fence{Leader: true}},
		"nobody asks again":                             {Fence: explore.Fence{Backup: true, NeverAskAgain: true}},
	} {
		t.Run(name, func(t *testing.T) {
			r := exploreFence(t, o, true)
			if len(r.Violations) == 0 {
				t.Fatal("nothing is violated")
			}
			t.Logf("%s: %s\n%s", r.Violations[0].Name, r.Violations[0].Text, r.Violations[0].Trace)
		})
	}
}

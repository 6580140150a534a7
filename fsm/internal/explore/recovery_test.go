package explore_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/internal/explore"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

// exploreRecovery explores a world whose hosts look for lost data.
func exploreRecovery(t *testing.T, o explore.PairOptions, flawed bool) *pairResult {
	t.Helper()
	o.Recovery.On = true
	p := explore.NewPair(&o)
	options := &pairOptions{Invariants: explore.RecoveryInvariants(), Reach: p.RecoveryReach(), StopAtFirst: flawed}
	if o.Recovery.Backup == [2]bool{} { // going back breaks the other rules by itself
		options.Invariants = append(slices.Concat(options.Invariants, explore.PairInvariants()), explore.WrittenAgainInvariant())
		options.Reach = append(options.Reach, slices.DeleteFunc(p.Reach(), func(r explore.Reach[explore.PairState]) bool { return !holds(r.Name, &o) })...)
	}

	r := run(t, p, options)
	t.Logf("%d states, %d edges, depth %d", r.States, r.Edges, r.Depth)
	if !flawed && (!r.Complete || r.Pruned > 0) {
		t.Errorf("complete %t, %d steps led out of the bounds", r.Complete, r.Pruned)
	}
	return r
}

// TestRecovery: the rows for stores that have lost data keep the properties, and each of them is used.
func TestRecovery(t *testing.T) {
	if testing.Short() {
		t.Skip("explores large models")
	}

	worlds := map[string]explore.PairOptions{"restarts": {Writes: 2}}
	if testsize.Full() {
		worlds["links"] = explore.PairOptions{Links: true}
		worlds["backup of 0"] = explore.PairOptions{Recovery: explore.Recovery{Backup: [2]bool{0: true}}}
		worlds["backup of 1"] = explore.PairOptions{Recovery: explore.Recovery{Backup: [2]bool{1: true}}}
		worlds["deletions"] = explore.PairOptions{Deletes: true, Recreate: true}
		worlds["late messages"] = explore.PairOptions{InFlight: 1, Repeat: true}
	}

	const recoveryFacts = fsm.Unconfirmed | fsm.Interrupted | fsm.PeerReleased | fsm.SourceAhead
	used := map[fsm.Row]bool{}
	noteRows := func(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
		next, v := fsm.StepMirror(s, e, p)
		if v.Guard.Need&recoveryFacts != 0 {
			used[fsm.Row{From: fsm.State(s.Status), On: e.Name, Outcome: v.Outcome}] = true
		}
		return next, v
	}
	for name, o := range worlds {
		o.Step = noteRows
		t.Run(name, func(t *testing.T) {
			for _, v := range exploreRecovery(t, o, false).Violations {
				t.Errorf("%s: %s (%d states)\n%s", v.Name, v.Text, v.Count, v.Trace)
			}
		})
	}

	for _, r := range fsm.Mirror().Rows() {
		expected := r.Guard.Need&recoveryFacts != 0 && !r.Guard.Need.Has(fsm.Prefixed) // a pair has no prefix
		if !testsize.Full() {                                                          // only the large worlds lose a half or a store
			expected = r.Guard.Need&(fsm.Unconfirmed|fsm.Interrupted) != 0 && r.Verdict == fsm.Accept
		}
		if expected && !used[r] {
			t.Errorf("not used: %s, %s, [%s] %s", r.From, r.On, r.Guard, r.Verdict)
		}
	}
}

// TestRecoveryFlawsAreSeen leaves out one rule at a time.
func TestRecoveryFlawsAreSeen(t *testing.T) {
	first, second := [2]bool{0: true}, [2]bool{1: true}
	for _, c := range []struct {
		name, want string
		large      bool
		o          explore.PairOptions
	}{
		{"no interrupt", "R1", false, explore.PairOptions{Recovery: explore.Recovery{Backup: first, TrustsOrders: true}}},
		{"a restore from any stop", "R1", true, explore.PairOptions{Recovery: explore.Recovery{Backup: second, AnyStop: true}}},
		{"no repeat", "R2", false, explore.PairOptions{Step: withoutRow("M11")}},
		{"no withdraw", "S13", false, explore.PairOptions{Writes: 2, Step: withoutRow("M12")}},
		{"a policy that rejects the failover", "R3", false, explore.PairOptions{Policy: fsm.Policy{Strict: true}}},
		{"no renew", "R4", true, explore.PairOptions{Links: true, Recovery: explore.Recovery{NeverRenews: true}}},
		{"no adopt", "R5", true, explore.PairOptions{Recovery: explore.Recovery{Backup: first, NeverAdopts: true}}},
	} {
		if c.large && !testsize.Full() {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			r := exploreRecovery(t, c.o, c.want == "R1")
			v, ok := r.Violated(c.want)
			if !ok {
				t.Fatalf("%s is not violated", c.want)
			}
			t.Logf("%s: %s\n%s", v.Name, v.Text, v.Trace)
		})
	}
}

func TestNewRecordsAreLostWithoutTheirRow(t *testing.T) {
	for name, o := range map[string]explore.PairOptions{
		"a lost peer":            {Withdrawing: true},
		"an interrupted restore": {Recovery: explore.Recovery{On: true}},
	} {
		o.Step = withoutRow("M24")
		r := run(t, explore.NewPair(&o), &pairOptions{Invariants: []explore.Invariant[explore.PairState]{explore.WrittenAgainInvariant()}, StopAtFirst: true})
		if v, ok := r.Violated("W1"); !ok {
			t.Errorf("%s: W1 is not violated", name)
		} else {
			t.Logf("%s:\n%s", name, v.Trace)
		}
	}
}

// withoutRow returns the step of the mirror table without the rows that rest on a line of SOURCES.md.
func withoutRow(id string) func(fsm.MirrorState, fsm.MirrorEvent, fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
	m := fsm.Mirror()
	table := fsm.NewTable(m.Name(), m.States(), m.Events(), slices.DeleteFunc(m.Rows(), func(r fsm.Row) bool { return r.Row == id }))
	return func(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
		return fsm.StepMirrorBy(table, s, e, p)
	}
}

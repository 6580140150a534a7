package explore_test

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/internal/explore"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

var (
	deepWrites = flag.Int("explore.writes", 0, "explore the deep worlds with this many writes; 0 leaves them out")
	deepStates = flag.Int("explore.states", 10_000_000, "visit at most this many states of a deep world")
)

type (
	pairOptions = explore.Options[explore.PairState]
	pairResult  = explore.Result[explore.PairState]
)

// policies are the readings of M6 that are safe, and the strict one.
var policies = []struct {
	name   string
	policy fsm.Policy
}{
	{"B", fsm.Policy{}},
	{"C", fsm.Policy{MidReverseFailover: fsm.MidReverseChecked}},
	{"strict", fsm.Policy{Strict: true}},
}

// worlds are the bounds of the normal run. What they leave out of one another
// is combined in the deep ones.
var worlds = []struct {
	name string
	o    explore.PairOptions
}{
	{"verbs", explore.PairOptions{Writes: 2, Probes: 1}},
	{"offsets", explore.PairOptions{Writes: 1, Offsets: true}},
	{"links", explore.PairOptions{Links: true, Probes: 1}},
	{"deletions", explore.PairOptions{Deletes: true, Recreate: true}},
	{"late messages", explore.PairOptions{InFlight: 1, Repeat: true, LateVerbs: true}},
	{"topics made anew", explore.PairOptions{Deletes: true, Recreate: true, Writes: 2}},
	{"links made anew", explore.PairOptions{Links: true, Anew: true, Writes: 2}},
}

// anew are the names of worlds that are explored once, where both halves dial.
var anew = []string{"topics made anew", "links made anew"}

// deepWorlds take minutes.
var deepWorlds = []struct {
	name string
	o    explore.PairOptions
}{
	{"verbs", explore.PairOptions{Probes: 2, Offsets: true}},
	{"links and deletions", explore.PairOptions{Links: true, Deletes: true, Recreate: true}},
	{"two late messages", explore.PairOptions{InFlight: 2, Repeat: true, LateVerbs: true}},
	{"three late messages", explore.PairOptions{InFlight: 3, Repeat: true}},
	{"links and late messages", explore.PairOptions{Links: true, InFlight: 2, Repeat: true}},
	{"links and topics made anew", explore.PairOptions{Links: true, Anew: true, Deletes: true, Recreate: true}},
	{"links made anew and late messages", explore.PairOptions{Links: true, Anew: true, InFlight: 2, Repeat: true}},
	{"deletions and late messages", explore.PairOptions{Deletes: true, Recreate: true, InFlight: 2, Repeat: true}},
}

func run(t *testing.T, p *explore.Pair, o *pairOptions) *pairResult {
	t.Helper()
	r, err := explore.Explore(p, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// holds reports whether a property is expected of a world. V4 is known not to
// hold, V6 only where a failover is accepted mid-reverse or there is no
// reverse; V8 needs operators that can delete what has diverged and, where only
// one cluster hosts mirrors, make a topic anew.
func holds(name string, o *explore.PairOptions) bool {
	bidirectional := o.Shape == explore.BothDial || o.Shape == explore.OneDials
	switch name {
	case "V4":
		return false
	case "V6":
		return !bidirectional || o.Policy.MidReverseFailover != fsm.MidReverseReject
	case "V8":
		return o.Deletes && o.Recreate || bidirectional && !o.Deletes && !o.Links && !o.Withdrawing && !o.Recovery.On
	}
	return true
}

// check explores one world and compares what is violated with what is expected.
func check(t *testing.T, o explore.PairOptions, maxStates int) *pairResult {
	t.Helper()
	p := explore.NewPair(&o)
	options := &pairOptions{Invariants: explore.PairInvariants(), Reach: p.Reach(), MaxStates: maxStates}
	r := run(t, p, options)
	for _, v := range r.Violations {
		if holds(v.Name, &o) {
			t.Errorf("%s: %s (%d states)\n%s", v.Name, v.Text, v.Count, v.Trace)
		}
	}
	if !r.Complete {
		return r
	}
	for _, reach := range options.Reach {
		if _, violated := r.Violated(reach.Name); !violated && !holds(reach.Name, &o) && reach.Name != "V8" {
			t.Errorf("%s holds, and is known not to", reach.Name)
		}
	}
	if r.Pruned > 0 {
		t.Errorf("%d steps led out of the bounds", r.Pruned)
	}
	return r
}

// TestPairs holds the safety properties, and those of liveness that are known
// to hold, to be true of the four shapes under the safe policies.
func TestPairs(t *testing.T) {
	table := "| shape | policy | world | states | edges | depth |\n|---|---|---|---|---|---|\n"
	for _, shape := range explore.Shapes() {
		for k, policy := range policies {
			for _, world := range worlds {
				if k > 0 && world.name != "verbs" && (shape == explore.OneDials || policy.name == "strict" || world.name == "links") {
					continue // what is left out is as under B, or as where both dial, or in TestDeep
				}
				if slices.Contains(anew, world.name) && (k > 0 || shape != explore.BothDial) {
					continue
				}
				if testing.Short() && (k > 0 || shape != explore.BothDial || world.name != "verbs") {
					continue
				}
				if !testsize.Full() && (slices.Contains(anew, world.name) || world.name == "links" || world.name == "deletions" || k > 0 && world.name != "verbs" || shape != explore.BothDial && (k > 0 || world.name != "verbs")) {
					continue
				}
				o := world.o
				o.Shape, o.Policy = shape, policy.policy
				t.Run(shape.String()+"/"+policy.name+"/"+world.name, func(t *testing.T) {
					r := check(t, o, 0)
					table += fmt.Sprintf("| %s | %s | %s | %d | %d | %d |\n", shape, policy.name, world.name, r.States, r.Edges, r.Depth)
				})
			}
		}
	}
	t.Log("\n" + table)
}

// TestDeep does the same for larger worlds when -explore.writes asks for it.
func TestDeep(t *testing.T) {
	if *deepWrites == 0 {
		t.Skip("takes minutes: ask for it with -explore.writes")
	}
	t.Logf("| world | policy | states | edges | depth | bytes a state | complete |")
	t.Logf("|---|---|---|---|---|---|---|")
	for _, world := range deepWorlds {
		for _, policy := range policies[:2] {
			o := world.o
			o.Policy, o.Writes = policy.policy, *deepWrites
			p := explore.NewPair(&o)
			options := &pairOptions{Invariants: explore.PairInvariants(), MaxStates: *deepStates}
			r := run(t, p, options)
			for _, v := range r.Violations {
				t.Errorf("%s, %s: %s: %s\n%s", world.name, policy.name, v.Name, v.Text, v.Trace)
			}
			t.Logf("| %s | %s | %d | %d | %d | %d | %t |", world.name, policy.name, r.States, r.Edges, r.Depth, r.Bytes/r.States, r.Complete)
		}
	}
}

// TestKnownCounterexamples finds, in the smallest world, what is known not to
// hold, and prints it.
func TestKnownCounterexamples(t *testing.T) {
	for _, c := range []struct {
		name   string
		policy fsm.MidReverse
		want   string // what is violated, of all properties
	}{
		{"A", fsm.MidReverseUnchecked, "S9 V4"},
		{"B", fsm.MidReverseReject, "V4 V6"},
		{"C", fsm.MidReverseChecked, "V4"},
	} {
		p := explore.NewPair(&explore.PairOptions{Policy: fsm.Policy{MidReverseFailover: c.policy}})
		r := run(t, p, &pairOptions{Invariants: explore.PairInvariants(), Reach: p.Reach()})
		var names []string
		for _, v := range r.Violations {
			names = append(names, v.Name)
			t.Logf("policy %s, %s: %s\n%s", c.name, v.Name, v.Text, v.Trace)
		}
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("policy %s violates %q, want %q", c.name, got, c.want)
		}
	}
}

// TestFlawsAreSeen takes away, one at a time, what keeps the pair safe.
func TestFlawsAreSeen(t *testing.T) {
	for _, c := range []struct {
		name string
		o    explore.PairOptions
		want []string
	}{
		{"no fence", explore.PairOptions{Flaws: explore.Flaws{NoFence: true}}, []string{"S4"}},
		{"no fence, and nobody minds the writes", explore.PairOptions{Flaws: explore.Flaws{NoFence: true}}, []string{"S9"}},
		{"no truncation", explore.PairOptions{Flaws: explore.Flaws{NoTruncation: true}}, []string{"S9", "S13"}},
		{"no clamp", explore.PairOptions{Offsets: true, Flaws: explore.Flaws{NoClamp: true}}, []string{"S13"}},
		{"restore from a live mirror", explore.PairOptions{Flaws: explore.Flaws{RestoreFromLive: true}}, []string{"S2"}},
		{"restore from a live mirror, sooner", explore.PairOptions{Flaws: explore.Flaws{RestoreFromLive: true}}, []string{"S12"}},
		{"recreation within the retry timeout", explore.PairOptions{Writes: 3, Deletes: true, Recreate: true, Flaws: explore.Flaws{RecreationUnseen: true}}, []string{"mixed"}},
		{"restore of a topic that was made anew", explore.PairOptions{Writes: 2, Deletes: true, Recreate: true, Flaws: explore.Flaws{RecreationUnseen: true}}, []string{"S13"}},
		{"halves that are found by name", explore.PairOptions{Writes: 2, Links: true, Anew: true, Flaws: explore.Flaws{ByName: true}}, []string{"S9"}},
		{"halves that are found by name, sooner", explore.PairOptions{Links: true, Anew: true, Flaws: explore.Flaws{ByName: true}}, []string{"S12"}},
		{"a machine that takes repeats for news", explore.PairOptions{InFlight: 2, Repeat: true, Step: toggling}, []string{"S7"}},
		{"a machine that never swaps", explore.PairOptions{Step: neverSwaps}, []string{"S5"}},
		{"a machine that forgets its stops", explore.PairOptions{Step: forgetful}, []string{"S21"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := explore.NewPair(&c.o)
			// Not excluded here: a mirror of a topic that was made anew.
			mixed := explore.Invariant[explore.PairState]{Rule: explore.Rule{Name: "mixed"}, State: func(w *explore.PairState) bool {
				return !w.Live(1) || !w.Replaced[1] || w.Log[1].PrefixOf(w.Log[0]) || w.Log[1]&w.Log[0] == 0
			}}
			wanted := slices.DeleteFunc(append(explore.PairInvariants(), mixed), func(i explore.Invariant[explore.PairState]) bool {
				return !slices.Contains(c.want, i.Name)
			})
			r := run(t, p, &pairOptions{Invariants: wanted, StopAtFirst: true})
			for _, name := range c.want {
				if v, ok := r.Violated(name); !ok {
					t.Errorf("%s is not violated", name)
				} else {
					t.Logf("%s: %s\n%s", v.Name, v.Text, v.Trace)
				}
			}
		})
	}
}

// toggling takes the fence away again when the request for it is repeated.
func toggling(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
	next, v := fsm.StepMirror(s, e, p)
	if e.Name == fsm.EventPeerReverse && v.Verdict == fsm.Noop && s.Status == link.MirrorPendingMirror {
		next.Status, next.Verb, v.Verdict = fsm.Regular, fsm.Idle, fsm.Accept
	}
	return next, v
}

// neverSwaps makes the fenced topic writable when its peer has stopped.
func neverSwaps(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
	next, v := fsm.StepMirror(s, e, p)
	if e.Name == fsm.EventPeerStopped && v.Verdict == fsm.Accept {
		next.Status = fsm.Regular
	}
	return next, v
}

// forgetful starts counting stops anew.
func forgetful(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
	next, v := fsm.StepMirror(s, e, p)
	if e.Name == fsm.EventPromote {
		next.Sequence, next.Attempt = 0, 0
	}
	if e.Name == fsm.EventDrained && v.Verdict == fsm.Accept && s.Verb == fsm.Promoting {
		next.Sequence = 0
	}
	return next, v
}

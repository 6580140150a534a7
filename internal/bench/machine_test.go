package bench

import (
	"context"
	"runtime"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/fsmrow"
	"github.com/clusterlink-go/clusterlink/link"
)

// BenchmarkAccepted has all machines on the same walk, one accepted event an iteration.
// Each reads its events from a list of its own, no longer than it needs.
func BenchmarkAccepted(b *testing.B) {
	steps, n, table := walk(1, walkLength), newNumbers(), fsm.Mirror()
	type byName struct {
		on    fsm.Event
		facts fsm.Facts
	}
	type whole struct {
		event  fsm.MirrorEvent
		policy fsm.Policy
	}
	arrows, names := make([]uint8, len(steps)), make([]string, len(steps))
	named, events := make([]byName, len(steps)), make([]whole, len(steps))
	for i, s := range steps {
		arrows[i], names[i] = n.arrow[s.arrow], s.arrow
		named[i] = byName{s.On, s.Facts}
		events[i] = whole{s.event, s.policy}
	}
	// round goes the walk again and again; begin goes back to its start.
	round := func(name string, begin func(), step func(i int) error) {
		measure(b, name, func(i int) error {
			if i&mask == 0 {
				begin()
			}
			return step(i & mask)
		})
	}
	bare, lab, at := newBareTable(n), newLooplab(), table.Initial()
	state := string(at)
	less, stored := newStatelessIn(&state), fsm.MirrorState{}
	round("bare-table", func() { bare.state = 0 }, func(i int) error { return bare.fire(arrows[i]) })
	round("move", func() { at = table.Initial() }, func(i int) error {
		at, _ = table.Move(at, named[i].on, named[i].facts)
		return nil
	})
	round("next", func() { at = table.Initial() }, func(i int) error {
		at = table.Next(at, named[i].on, named[i].facts).To
		return nil
	})
	round("step-mirror", func() { stored = fsm.MirrorState{Status: fsm.Absent} }, func(i int) error {
		stored, _ = fsm.StepMirror(stored, events[i].event, events[i].policy)
		return nil
	})
	round("stateless", func() { state = string(table.Initial()) }, func(i int) error { return less.Fire(names[i]) })
	round("looplab", func() { lab.SetState(string(table.Initial())) }, func(i int) error { return fireLooplab(lab, names[i]) })

	// A Machine can't be reset, so its walk ends with an event that leads back to the beginning.
	fire := func(name string, hooks fsm.Hooks) {
		m, err := fsm.NewMachine(table, "", hooks)
		if err != nil {
			b.Fatal(err)
		}
		ctx := context.Background()
		round(name, func() { _, _ = m.Fire(ctx, fsm.EventDeleteTopic, 0) }, func(i int) error {
			_, err := m.Fire(ctx, named[i].on, named[i].facts)
			return err
		})
	}
	fire("machine-fire", fsm.Hooks{})
	fire("machine-fire-hook", fsm.Hooks{After: func(context.Context, fsm.Transition) {}})
}

// refusal is an event that every machine refuses in a state.
type refusal struct {
	from  fsm.State
	on    fsm.Event
	arrow string
}

// refusals lists the states and arrows that the table rejects under all facts.
func refusals(n *numbers) []refusal {
	var list []refusal
	seen := map[string]fsm.Event{}
	for _, e := range edges() {
		seen[arrow(e)] = e.On
	}
	for _, s := range n.states {
		for _, arrow := range n.arrows {
			rejected := true
			for _, o := range fsm.Mirror().Cell(s, seen[arrow]) {
				rejected = rejected && o.Verdict == fsm.Reject
			}
			if rejected {
				list = append(list, refusal{s, seen[arrow], arrow})
			}
		}
	}
	return list
}

// BenchmarkRefused has all machines with events that none of them accepts. The machines
// that hold their state are put into it first.
func BenchmarkRefused(b *testing.B) {
	n, table := newNumbers(), fsm.Mirror()
	type asked struct {
		refusal
		stored  fsm.MirrorState
		at, way uint8 // from and arrow as numbers
	}
	all, list := refusals(n), make([]asked, walkLength)
	for i := range list { // in an order that takes learning
		r := all[i*7919%len(all)]
		list[i] = asked{r, fsm.MirrorState{Status: link.MirrorStatus(r.from)}, n.state[r.from], n.arrow[r.arrow]}
	}
	refuse := func(name string, ask func(r *asked)) {
		measure(b, name, func(i int) error {
			ask(&list[i&mask])
			return nil
		})
	}
	bare, lab, state := newBareTable(n), newLooplab(), ""
	less := newStatelessIn(&state)
	refuse("bare-table", func(r *asked) {
		bare.state = r.at
		_ = bare.fire(r.way)
	})
	refuse("move", func(r *asked) { table.Move(r.from, r.on, 0) })
	refuse("next", func(r *asked) { table.Next(r.from, r.on, 0) })
	refuse("step-mirror", func(r *asked) { fsm.StepMirror(r.stored, fsm.MirrorEvent{Name: r.on}, fsm.Policy{}) })
	refuse("stateless", func(r *asked) {
		state = string(r.from)
		_ = less.Fire(r.arrow)
	})
	refuse("looplab", func(r *asked) {
		lab.SetState(string(r.from))
		_ = fireLooplab(lab, r.arrow)
	})
}

// BenchmarkInstance weighs what one instance of each machine keeps on the heap, its
// pointer or slot included.
func BenchmarkInstance(b *testing.B) {
	weigh(b, "mirror-state", func() fsm.MirrorState { return fsm.MirrorState{Status: fsm.Absent} })
	weigh(b, "bare-table", func() *bareTable { return &bareTable{} })
	weigh(b, "machine", func() *fsm.Machine {
		m, _ := fsm.NewMachine(fsm.Mirror(), "", fsm.Hooks{})
		return m
	})
	weigh(b, "looplab", newLooplab)
	weigh(b, "stateless", newStateless)
}

func weigh[T any](b *testing.B, name string, one func() T) {
	const n = 2_000
	before, all := heap(), make([]T, n)
	for i := range all {
		all[i] = one()
	}
	once(b, name, float64(heap()-before)/n, "heap-bytes")
	runtime.KeepAlive(all)
}

// TestWalkTakesEveryEdge: every row that accepts an event is on the walk.
func TestWalkTakesEveryEdge(t *testing.T) {
	taken := map[fsmrow.Edge]int{}
	for _, s := range walk(1, walkLength) {
		taken[s.Edge]++
	}
	for _, e := range edges() {
		if taken[e] == 0 {
			t.Errorf("not taken: %s, %s, %s", e.From, e.On, e.Guard)
		}
	}
}

// TestAgree: all machines go the same walk, and refuse the same events.
func TestAgree(t *testing.T) {
	n, table := newNumbers(), fsm.Mirror()
	bare, lab, less := newBareTable(n), newLooplab(), newStateless()
	whole, named := fsm.MirrorState{Status: fsm.Absent}, table.Initial()
	for i, s := range walk(1, walkLength) {
		var v fsm.Verdict
		whole, v = fsm.StepMirror(whole, s.event, s.policy)
		next := table.Next(named, s.On, s.Facts)
		named, _ = table.Move(named, s.On, s.Facts)
		for j, err := range []error{bare.fire(n.arrow[s.arrow]), fireLooplab(lab, s.arrow), less.Fire(s.arrow)} {
			if err != nil {
				t.Fatalf("step %d, %s in %s: machine %d: %v", i, s.arrow, s.From, j, err)
			}
		}
		if fsm.State(whole.Status) != s.To || v.Outcome != s.Outcome || next.Outcome != s.Outcome || named != s.To ||
			bare.state != n.state[s.To] || lab.Current() != string(s.To) || less.MustState() != string(s.To) {
			t.Fatalf("step %d, %s in %s: they disagree: %s %s %d %s %s, want %s", i, s.arrow, s.From,
				whole.Status, named, bare.state, lab.Current(), less.MustState(), s.To)
		}
	}
	state := ""
	external := newStatelessIn(&state)
	for _, r := range refusals(n) {
		bare.state, state = n.state[r.from], string(r.from)
		lab.SetState(string(r.from))
		_, v := fsm.StepMirror(fsm.MirrorState{Status: link.MirrorStatus(r.from)}, fsm.MirrorEvent{Name: r.on}, fsm.Policy{})
		if table.Next(r.from, r.on, 0).Verdict != fsm.Reject || v.Verdict != fsm.Reject || bare.fire(n.arrow[r.arrow]) == nil ||
			fireLooplab(lab, r.arrow) == nil || external.Fire(r.arrow) == nil {
			t.Errorf("%s in %s is refused by some only", r.arrow, r.from)
		}
	}
}

// TestNoAllocations: what has names in and out allocates nothing.
func TestNoAllocations(t *testing.T) {
	table, steps := fsm.Mirror(), walk(1, 512)
	if n := testing.AllocsPerRun(5, func() {
		s := fsm.MirrorState{Status: fsm.Absent}
		for _, step := range steps {
			s, _ = fsm.StepMirror(s, step.event, step.policy)
			table.Move(step.From, step.On, step.Facts)
			table.Next(step.From, step.On, step.Facts)
		}
	}); n != 0 {
		t.Errorf("%v allocations on a walk of %d", n, len(steps))
	}
}

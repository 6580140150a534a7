package fsm_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/fsm"
	looplab "github.com/looplab/fsm"
)

func newMachine(t *testing.T, table *fsm.Table, at fsm.State, hooks fsm.Hooks) *fsm.Machine {
	t.Helper()
	m, err := fsm.NewMachine(table, at, hooks)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// rawTarget is what a looplab machine of its own, made for one valuation of
// the facts, does with an event.
func rawTarget(t *testing.T, table *fsm.Table, from fsm.State, e fsm.Event, f fsm.Facts) fsm.State {
	t.Helper()
	var events looplab.Events
	for _, s := range table.States() {
		if o := table.Next(s, e, f); o.Verdict == fsm.Accept {
			events = append(events, looplab.EventDesc{Name: string(e), Src: []string{string(s)}, Dst: string(o.To)})
		}
	}
	raw := looplab.NewFSM(string(from), events, nil)
	err := raw.Event(context.Background(), string(e))
	var stays looplab.NoTransitionError
	if err != nil && !errors.As(err, &stays) {
		return ""
	}
	return fsm.State(raw.Current())
}

// TestTableMachineAndLooplabAgree goes through every state, every event and
// every valuation of the facts that the cell's guards name.
func TestTableMachineAndLooplabAgree(t *testing.T) {
	ctx := context.Background()
	for _, table := range tables() {
		for _, s := range table.States() {
			m := newMachine(t, table, s, fsm.Hooks{})
			for _, e := range table.Events() {
				for _, f := range valuations(table.Cell(s, e)) {
					want := table.Next(s, e, f)
					got, err := m.Fire(ctx, e, f)
					if got != want || (err != nil) != (want.Verdict == fsm.Reject) || err != nil && !errors.Is(err, fsm.ErrRejected) {
						t.Fatalf("%s, %s, %s: machine %+v, %v; table %+v", s, e, f, got, err, want)
					}
					if m.State() != want.To {
						t.Fatalf("%s, %s, %s: machine in %s, table says %s", s, e, f, m.State(), want.To)
					}
					raw := rawTarget(t, table, s, e, f)
					if want.Verdict == fsm.Accept && raw != want.To || want.Verdict != fsm.Accept && raw != "" {
						t.Fatalf("%s, %s, %s: looplab goes to %q, table %s to %s", s, e, f, raw, want.Verdict, want.To)
					}
					if want.Verdict == fsm.Accept { // it remembers the event
						m = newMachine(t, table, s, fsm.Hooks{})
					}
				}
			}
		}
	}
}

// valuations lists every set of the facts that a cell's guards name.
func valuations(c []fsm.Outcome) []fsm.Facts {
	named := fsm.Facts(0)
	for _, o := range c {
		named |= o.Guard.Need | o.Guard.Forbid
	}
	list := []fsm.Facts{0}
	for _, f := range fsm.AllFacts() {
		if named.Has(f) {
			for _, with := range slices.Clone(list) {
				list = append(list, with|f)
			}
		}
	}
	return list
}

func TestHooksInOrder(t *testing.T) {
	var got []string
	var m *fsm.Machine
	note := func(what string) func(context.Context, fsm.Transition) {
		return func(_ context.Context, tr fsm.Transition) {
			got = append(got, what+" "+string(tr.From)+" "+string(tr.To)+" in "+string(m.State()))
		}
	}
	ask := func(what string) func(context.Context, fsm.Transition) error {
		return func(ctx context.Context, tr fsm.Transition) error {
			note(what)(ctx, tr)
			return nil
		}
	}
	m = newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{Before: ask("before"), Leave: ask("leave"), Enter: note("enter"), After: note("after")})
	fire := func(e fsm.Event, f fsm.Facts) {
		if _, err := m.Fire(context.Background(), e, f); err != nil {
			t.Fatal(err)
		}
	}
	fire(fsm.EventPause, 0)
	fire(fsm.EventPause, 0)           // a no-op calls nobody
	fire(fsm.EventResume, 0)          // and back
	fire(fsm.EventPartitionsAdded, 0) // stays
	want := []string{
		"before ACTIVE PAUSED in ACTIVE", "leave ACTIVE PAUSED in ACTIVE", "enter ACTIVE PAUSED in PAUSED", "after ACTIVE PAUSED in PAUSED",
		"before PAUSED ACTIVE in PAUSED", "leave PAUSED ACTIVE in PAUSED", "enter PAUSED ACTIVE in ACTIVE", "after PAUSED ACTIVE in ACTIVE",
		"before ACTIVE ACTIVE in ACTIVE", "after ACTIVE ACTIVE in ACTIVE",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

// TestMachineSurvives: whatever a hook or a context does to one event, the
// state is as told and the next event goes through.
func TestMachineSurvives(t *testing.T) {
	refusal := errors.New("not today")
	bad := true
	refuse := func(context.Context, fsm.Transition) error {
		if bad {
			return refusal
		}
		return nil
	}
	explode := func(context.Context, fsm.Transition) error {
		if bad {
			panic("boom")
		}
		return nil
	}
	late := func(context.Context, fsm.Transition) {
		if bad {
			panic("boom")
		}
	}
	for _, c := range []struct {
		hook  string
		hooks fsm.Hooks
		moved bool
		err   error
	}{
		{"before", fsm.Hooks{Before: refuse}, false, refusal},
		{"leave", fsm.Hooks{Leave: refuse}, false, refusal},
		{"before", fsm.Hooks{Before: explode}, false, nil},
		{"leave", fsm.Hooks{Leave: explode}, false, nil},
		{"enter", fsm.Hooks{Enter: late}, true, nil},
		{"after", fsm.Hooks{After: late}, true, nil},
		{"enter", fsm.Hooks{Enter: late, After: late}, true, nil},
	} {
		bad = true
		m := newMachine(t, fsm.Mirror(), "ACTIVE", c.hooks)
		_, err := m.Fire(context.Background(), fsm.EventPause, 0)
		var hook *fsm.HookError
		if !errors.As(err, &hook) || !errors.Is(err, fsm.ErrHook) {
			t.Fatalf("%s: %v", c.hook, err)
		}
		if hook.Hook != c.hook || hook.Moved != c.moved || hook.Err != c.err || (hook.Panic == nil) != (c.err != nil) {
			t.Errorf("%s: %+v", c.hook, hook)
		}
		if cause := fmt.Sprint(cmp.Or(hook.Panic, any(c.err))); !strings.Contains(err.Error(), cause) {
			t.Errorf("%s: the error %q does not show its cause %q", c.hook, err, cause)
		}
		if c.err != nil && !errors.Is(err, c.err) {
			t.Errorf("%s: %v does not unwrap", c.hook, err)
		}
		want := fsm.State("ACTIVE")
		if c.moved {
			want = "PAUSED"
		}
		if m.State() != want {
			t.Errorf("%s: in %s, want %s", c.hook, m.State(), want)
		}
		bad = false
		if _, err := m.Fire(context.Background(), fsm.EventFailover, 0); err != nil || m.State() != "PENDING_STOPPED" {
			t.Errorf("%s: afterwards %v in %s", c.hook, err, m.State())
		}
	}
}

func TestMachineAndContexts(t *testing.T) {
	type key struct{}
	ctx, cancel := context.WithCancel(context.WithValue(context.Background(), key{}, "value"))
	want := any("value")
	m := newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{
		Before: func(ctx context.Context, _ fsm.Transition) error {
			cancel() // after the event began
			if ctx.Value(key{}) != want {
				t.Error("the hook's context lost its values")
			}
			return ctx.Err()
		},
	})
	if _, err := m.Fire(ctx, fsm.EventPause, 0); err != nil || m.State() != "PAUSED" {
		t.Errorf("cancelled on the way: %v in %s", err, m.State())
	}
	if _, err := m.Fire(ctx, fsm.EventResume, 0); !errors.Is(err, context.Canceled) || m.State() != "PAUSED" {
		t.Errorf("cancelled before: %v in %s", err, m.State())
	}
	want = nil
	if _, err := m.Fire(context.Background(), fsm.EventResume, 0); err != nil || m.State() != "ACTIVE" {
		t.Errorf("afterwards: %v in %s", err, m.State())
	}
}

func TestMachineIsNotReentrant(t *testing.T) {
	var m *fsm.Machine
	var inner error
	m = newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{After: func(ctx context.Context, _ fsm.Transition) {
		_, inner = m.Fire(ctx, fsm.EventResume, 0)
	}})
	if _, err := m.Fire(context.Background(), fsm.EventPause, 0); err != nil || !errors.Is(inner, fsm.ErrReentrant) {
		t.Errorf("%v, inside %v", err, inner)
	}
}

// TestMachineSurvivesGoexit: a hook that ends its goroutine, as t.FailNow does.
func TestMachineSurvivesGoexit(t *testing.T) {
	leaving := true
	m := newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{Leave: func(context.Context, fsm.Transition) error {
		if leaving {
			runtime.Goexit()
		}
		return nil
	}})
	done := make(chan struct{})
	go func() {
		defer close(done)
		_, _ = m.Fire(context.Background(), fsm.EventPause, 0)
	}()
	<-done
	leaving = false
	if _, err := m.Fire(context.Background(), fsm.EventFailover, 0); err != nil || m.State() != "PENDING_STOPPED" {
		t.Errorf("afterwards %v in %s", err, m.State())
	}
}

func TestMachineIsSafeForConcurrentUse(t *testing.T) {
	moves := 0
	m := newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{Enter: func(context.Context, fsm.Transition) { moves++ }})
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for range 50 {
				_, _ = m.Fire(context.Background(), fsm.EventPause, 0)
				_ = m.State()
				_, _ = m.Fire(context.Background(), fsm.EventResume, 0)
			}
		})
	}
	wg.Wait()
	if moves == 0 || (moves%2 == 0) != (m.State() == "ACTIVE") {
		t.Errorf("%d moves end in %s", moves, m.State())
	}
}

func TestNewMachine(t *testing.T) {
	if m := newMachine(t, fsm.Link(), "", fsm.Hooks{}); m.State() != "ABSENT" {
		t.Errorf("starts in %s", m.State())
	}
	if _, err := fsm.NewMachine(fsm.Link(), "NOWHERE", fsm.Hooks{}); !errors.Is(err, fsm.ErrRejected) {
		t.Errorf("unknown state: %v", err)
	}
}

// A hook that comes back to its machine through other machines gets an error.
func TestHookThroughOtherMachines(t *testing.T) {
	for _, n := range []int{2, 3} {
		t.Run(fmt.Sprint(n, " machines"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ring, errs := make([]*fsm.Machine, n), make([]error, n)
				for i := range ring {
					ring[i] = newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{After: func(ctx context.Context, _ fsm.Transition) {
						_, errs[i] = ring[(i+1)%n].Fire(ctx, fsm.EventPause, 0)
					}})
				}

				_, err := ring[0].Fire(t.Context(), fsm.EventPause, 0)
				if want := append(make([]error, n-1), fsm.ErrReentrant); err != nil || !slices.Equal(errs, want) {
					t.Errorf("%v, in the hooks %v", err, errs)
				}
			})
		})
	}
}

// Two events at once, whose hooks each need the other machine, don't wait for ever.
func TestHooksThatWaitForEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var both [2]*fsm.Machine
		var errs [2]error
		proceed := [2]chan struct{}{make(chan struct{}), make(chan struct{})}
		var wg sync.WaitGroup
		for i := range both {
			both[i] = newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{After: func(ctx context.Context, _ fsm.Transition) {
				<-proceed[i]
				_, errs[i] = both[1-i].Fire(ctx, fsm.EventPause, 0)
			}})
			wg.Go(func() { _, _ = both[i].Fire(t.Context(), fsm.EventPause, 0) })
		}

		for i := range both {
			synctest.Wait()
			close(proceed[i])
		}
		wg.Wait()
		if errs != [2]error{nil, fsm.ErrReentrant} {
			t.Errorf("in the hooks: %v", errs)
		}
	})
}

// Work that a hook started can use the hook's context, also while a later hook runs.
func TestWorkThatAHookStarted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		work, release := make(chan context.Context, 2), make(chan struct{})
		m := newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{
			Enter: func(ctx context.Context, _ fsm.Transition) { work <- ctx },
			After: func(context.Context, fsm.Transition) { <-release },
		})
		go m.Fire(t.Context(), fsm.EventPromote, 0)
		synctest.Wait()

		done := make(chan error)
		go func() {
			_, err := m.Fire(<-work, fsm.EventDrained, fsm.CaughtUp|fsm.Synced)
			done <- err
		}()
		synctest.Wait()
		close(release)
		if err := <-done; err != nil || m.State() != "STOPPED" {
			t.Errorf("%v in %s", err, m.State())
		}
	})
}

func TestTheContextOfAHookThatHasReturnedIsAnOrdinaryOne(t *testing.T) {
	var kept context.Context
	m := newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{After: func(ctx context.Context, _ fsm.Transition) { kept = ctx }})
	if _, err := m.Fire(t.Context(), fsm.EventPause, 0); err != nil {
		t.Fatal(err)
	}

	if _, err := m.Fire(kept, fsm.EventResume, 0); err != nil || m.State() != "ACTIVE" {
		t.Errorf("%v in %s", err, m.State())
	}
}

// The context of an inner hook that has returned still belongs to the outer hook, which its machine waits for.
func TestAnOuterHookIsNotReentrantThroughAnInnerContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var kept context.Context
		inner := newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{After: func(ctx context.Context, _ fsm.Transition) { kept = ctx }})

		var outer *fsm.Machine
		var errs [2]error
		outer = newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{After: func(ctx context.Context, _ fsm.Transition) {
			_, errs[0] = inner.Fire(ctx, fsm.EventPause, 0)
			_, errs[1] = outer.Fire(kept, fsm.EventResume, 0)
		}})
		if _, err := outer.Fire(t.Context(), fsm.EventPause, 0); err != nil || errs != [2]error{nil, fsm.ErrReentrant} {
			t.Errorf("%v, in the hook %v", err, errs)
		}
	})
}

// A hook whose calls of another machine have returned no longer waits for it, so that machine's hook may wait in turn.
func TestAHookWaitsOnlyDuringItsCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var first, second *fsm.Machine
		var errs [3]error
		release := make(chan struct{})
		first = newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{After: func(ctx context.Context, tr fsm.Transition) {
			if tr.Event == fsm.EventPause {
				_, errs[0] = second.Fire(ctx, fsm.EventPause, 0)
				_, errs[1] = second.Fire(ctx, fsm.EventResume, 0)
				<-release
			}
		}})
		second = newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{After: func(ctx context.Context, tr fsm.Transition) {
			if tr.Event == fsm.EventFailover {
				_, errs[2] = first.Fire(ctx, fsm.EventFailover, 0)
			}
		}})

		go first.Fire(t.Context(), fsm.EventPause, 0)
		synctest.Wait()
		go second.Fire(t.Context(), fsm.EventFailover, 0)
		synctest.Wait()
		close(release)
		synctest.Wait()
		if errs != [3]error{} || first.State() != "PENDING_STOPPED" {
			t.Errorf("the first machine is %s; in the hooks: %v", first.State(), errs)
		}
	})
}

// waitedContext calls a function when somebody begins to wait for its end.
type waitedContext struct {
	context.Context
	onWait func()
}

func (c waitedContext) Done() <-chan struct{} {
	c.onWait()
	return c.Context.Done()
}

func TestCancelledWhenTheMachineBecomesFree(t *testing.T) {
	for range 20 { // a select chooses at random
		synctest.Test(t, func(t *testing.T) {
			release := make(chan struct{})
			m := newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{Enter: func(context.Context, fsm.Transition) { <-release }})
			go m.Fire(t.Context(), fsm.EventPause, 0)
			synctest.Wait()

			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			both := sync.OnceFunc(func() {
				cancel()
				close(release)
				synctest.Wait()
			})
			if _, err := m.Fire(waitedContext{ctx, both}, fsm.EventFailover, 0); !errors.Is(err, context.Canceled) || m.State() != "PAUSED" {
				t.Errorf("%v in %s", err, m.State())
			}
			if _, err := m.Fire(t.Context(), fsm.EventResume, 0); err != nil {
				t.Errorf("afterwards: %v", err)
			}
		})
	}
}

func TestCancelledWhileWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		release := make(chan struct{})
		m := newMachine(t, fsm.Mirror(), "ACTIVE", fsm.Hooks{Enter: func(context.Context, fsm.Transition) { <-release }})
		go m.Fire(t.Context(), fsm.EventPause, 0)
		synctest.Wait()

		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() {
			_, err := m.Fire(ctx, fsm.EventFailover, 0)
			done <- err
		}()
		synctest.Wait()
		cancel()
		err := <-done

		close(release)
		synctest.Wait()
		if !errors.Is(err, context.Canceled) || m.State() != "PAUSED" {
			t.Errorf("%v in %s", err, m.State())
		}
	})
}

// A machine of looplab/fsm that is built from a table takes every transition of it, and no other.
func TestLooplabEvents(t *testing.T) {
	for _, table := range append(tables(), fsm.NewTable("empty", nil, nil, nil)) {
		t.Run(table.Name(), func(t *testing.T) {
			events := table.LooplabEvents()
			raw := looplab.NewFSM("", events, nil)
			taken := map[[2]string]bool{}
			for _, s := range table.States() {
				for _, e := range table.Events() {
					for _, f := range valuations(table.Cell(s, e)) {
						want := table.Next(s, e, f)
						name, err := table.LooplabEvent(s, e, f)
						if (name != "") != (want.Verdict == fsm.Accept) || errors.Is(err, fsm.ErrRejected) != (want.Verdict == fsm.Reject) {
							t.Fatalf("%s, %s, %s: %q, %v; the table says %s", s, e, f, name, err, want.Verdict)
						}
						if name == "" {
							continue
						}

						taken[[2]string{string(s), name}] = true
						raw.SetState(string(s))
						err = raw.Event(t.Context(), name)
						if raw.Current() != string(want.To) || err != nil && !errors.As(err, new(looplab.NoTransitionError)) {
							t.Fatalf("%s, %s: %v in %s, want %s", s, name, err, raw.Current(), want.To)
						}
					}
				}
			}
			if len(taken) != len(events) {
				t.Errorf("%d of %d events are taken", len(taken), len(events))
			}
		})
	}
}

func TestLooplabDrawsATable(t *testing.T) {
	drawing, err := looplab.VisualizeWithType(looplab.NewFSM("ABSENT", fsm.Link().LooplabEvents(), nil), looplab.MermaidStateDiagram)
	for _, line := range []string{"PAUSED --> ACTIVE: resume\n", "PAUSED --> UNAVAILABLE: resume/UNAVAILABLE\n"} {
		if err != nil || !strings.Contains(drawing, line) {
			t.Errorf("%v: no %q in\n%s", err, line, drawing)
		}
	}
}

func TestAZeroMachineReturnsAnErrorForEachEvent(t *testing.T) {
	var m fsm.Machine
	for name, fire := range map[string]func(context.Context) (fsm.Verdict, error){
		"Fire":       func(ctx context.Context) (fsm.Verdict, error) { return m.Fire(ctx, "pause", 0) },
		"FireMirror": func(ctx context.Context) (fsm.Verdict, error) { return m.FireMirror(ctx, fsm.MirrorEvent{}) },
		"FireLink":   func(ctx context.Context) (fsm.Verdict, error) { return m.FireLink(ctx, fsm.LinkEvent{}) },
		"FireTask":   func(ctx context.Context) (fsm.Verdict, error) { return m.FireTask(ctx, "pause", 0, "", "") },
	} {
		if _, err := fire(t.Context()); err == nil || !strings.Contains(err.Error(), "NewMachine") {
			t.Errorf("%s returns %v, want an error that names the constructor", name, err)
		}
	}
	if got := m.State(); got != "" {
		t.Errorf("the state is %q, want none", got)
	}
}

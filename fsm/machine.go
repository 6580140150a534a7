package fsm

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	looplab "github.com/looplab/fsm"
)

// LooplabEvents returns the table for NewFSM of github.com/looplab/fsm: an entry for each
// transition that the table can accept. Callbacks and drawings of that library then work
// with the names of the table. The result is a fresh slice.
//
// That library has no guards, so it accepts a transition under any facts, and an event has one
// target in a state. Where the facts decide between several, the last of the cell keeps the
// event's name, and the others are called EVENT/TARGET, such as "resume/UNAVAILABLE".
// [Table.LooplabEvent] applies the guards and returns the name.
func (t *Table) LooplabEvents() looplab.Events {
	var events looplab.Events
	for _, s := range t.states {
		from := len(events)
		for _, e := range t.events {
			c := t.cell(s, e)
			for i := range c.outcomes {
				o := &c.outcomes[i]
				if o.Verdict != Accept {
					continue
				}
				name := c.looplabName(o.To)
				if !slices.ContainsFunc(events[from:], func(d looplab.EventDesc) bool { return d.Name == name }) {
					events = append(events, looplab.EventDesc{Name: name, Src: []string{string(s)}, Dst: string(o.To)})
				}
			}
		}
	}
	return events
}

// LooplabEvent returns the name in [Table.LooplabEvents] of the transition that an event
// causes in a state under the given facts. The name is empty for a no-op. The error is a
// [*TransitionError] if the table rejects the event.
func (t *Table) LooplabEvent(s State, e Event, f Facts) (string, error) {
	v := t.Next(s, e, f)
	if v.Verdict != Accept {
		return "", v.Err(t, e)
	}
	return t.cell(s, e).looplabName(v.To), nil
}

// looplabName returns the name of the transition to one of the cell's targets.
func (c *cell) looplabName(to State) string {
	last := len(c.outcomes) - 1
	for c.outcomes[last].Verdict != Accept {
		last--
	}
	if c.outcomes[last].To == to {
		return string(c.event)
	}
	return string(c.event) + "/" + string(to)
}

// Machine is one instance of a [Table] with a current state and hooks. The table
// decides about an event; a machine of looplab/fsm, which is built from the table once,
// has the state and calls the hooks. A Machine is safe for concurrent use and handles one
// event at a time. It needs some kilobytes; without hooks, [StepMirror] does the same
// faster and with less memory. Create one with [NewMachine].
type Machine struct {
	table *Table
	hooks Hooks
	under atomic.Pointer[looplab.FSM]
	// running is the hook that has been called and has not returned, if any.
	running atomic.Pointer[hookCall]

	// turn contains a value while an event is carried out; it guards current.
	turn    chan struct{}
	current firing
}

// firing is the event that a machine with hooks carries out.
type firing struct {
	Transition
	// values is the caller's context without its cancellation.
	values context.Context
	// failed is the first hook that failed.
	failed *HookError
}

// NewMachine returns a machine in the given state; the empty one means the initial
// state of the table. The error is a [*TransitionError] if the table does not have
// that state.
func NewMachine(t *Table, initial State, hooks Hooks) (*Machine, error) {
	if initial == "" {
		initial = t.Initial()
	}
	if !slices.Contains(t.states, initial) {
		return nil, t.unknown(initial).Err(t, "")
	}

	m := &Machine{table: t, hooks: hooks, turn: make(chan struct{}, 1)}
	m.build(initial)
	return m, nil
}

// build creates the machine of looplab/fsm.
func (m *Machine) build(state State) {
	callbacks := looplab.Callbacks{}
	if m.hooks.Before != nil {
		callbacks["before_event"] = m.callback("before", m.hooks.Before)
	}
	if m.hooks.Leave != nil {
		callbacks["leave_state"] = m.callback("leave", m.hooks.Leave)
	}
	if m.hooks.Enter != nil {
		callbacks["enter_state"] = m.callback("enter", withoutError(m.hooks.Enter))
	}
	if m.hooks.After != nil {
		callbacks["after_event"] = m.callback("after", withoutError(m.hooks.After))
	}
	m.under.Store(looplab.NewFSM(string(state), m.table.LooplabEvents(), callbacks))
}

// callback adapts a hook to looplab/fsm, which does not survive a panic.
func (m *Machine) callback(name string, hook func(context.Context, Transition) error) looplab.Callback {
	return func(_ context.Context, e *looplab.Event) {
		f := &m.current
		call := &hookCall{Context: f.values, machine: m}

		var err error
		defer func() {
			m.running.Store(nil)
			if caught := recover(); (err != nil || caught != nil) && f.failed == nil {
				state := m.State()
				f.failed = &HookError{Hook: name, Event: f.Event, State: state, Moved: state != f.From, Err: err, Panic: caught}
				e.Cancel(f.failed)
			}
		}()
		m.running.Store(call)
		err = hook(call, f.Transition)
	}
}

// withoutError adapts a hook that can't reject an event.
func withoutError(hook func(context.Context, Transition)) func(context.Context, Transition) error {
	return func(ctx context.Context, t Transition) error {
		hook(ctx, t)
		return nil
	}
}

// State returns the current state; in Enter and After hooks that is the new one.
func (m *Machine) State() State { return State(m.under.Load().Current()) }

// Fire carries out an event and returns the table's verdict. A no-op calls no hooks.
// The error is ctx's own if ctx is done before the event begins, also while Fire waits for
// another event; a [*TransitionError] if the table rejects the event; a [*HookError] if a
// hook refuses it or panics; or [ErrReentrant]. The machine stays usable after any error.
func (m *Machine) Fire(ctx context.Context, e Event, f Facts) (v Verdict, err error) {
	if err := ctx.Err(); err != nil {
		return Verdict{}, err
	}
	if caller, ok := ctx.Value(runningHook{}).(*hookCall); ok {
		caller.await(m)
		defer caller.release(m)
		if caller.blocks(m) {
			return Verdict{}, ErrReentrant
		}
	}
	if err := m.takeTurn(ctx); err != nil {
		return Verdict{}, err
	}
	defer func() { <-m.turn }()

	from := m.State()
	c := m.table.cell(from, e)
	o := c.pick(f)
	if o == nil || o.Verdict != Accept {
		v = m.table.Next(from, e, f)
		return v, v.Err(m.table, e)
	}

	v.Outcome = *o
	if h := &m.hooks; h.Before == nil && h.Leave == nil && h.Enter == nil && h.After == nil {
		return v, m.move(c.looplabName(o.To))
	}
	return v, m.moveWithHooks(ctx, c.looplabName(o.To), Transition{Event: e, From: from, To: o.To})
}

// takeTurn waits until no other event is carried out.
func (m *Machine) takeTurn(ctx context.Context) error {
	select {
	case m.turn <- struct{}{}:
		return nil
	default:
	}

	select {
	case m.turn <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	if err := ctx.Err(); err != nil { // both were ready
		<-m.turn
		return err
	}
	return nil
}

// move makes an accepted transition.
func (m *Machine) move(name string) error {
	// looplab/fsm does not recover from a context that is done, so it gets one that never is.
	err := m.under.Load().Event(context.Background(), name)
	if _, stays := err.(looplab.NoTransitionError); stays || err == nil {
		return nil
	}
	return fmt.Errorf("fsm: %w", err)
}

// moveWithHooks is like move, and returns the error of the first hook that failed.
func (m *Machine) moveWithHooks(ctx context.Context, name string, t Transition) error {
	m.current = firing{Transition: t, values: context.WithoutCancel(ctx)}
	returned := false
	defer func() {
		m.current = firing{}
		if !returned { // a hook ended its goroutine, so looplab/fsm is in the middle of the transition
			m.build(m.State())
		}
	}()

	err := m.move(name)
	returned = true
	if m.current.failed != nil {
		return m.current.failed
	}
	return err
}

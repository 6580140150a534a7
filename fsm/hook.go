package fsm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
)

// Transition is the argument of a hook: the event, and the states before and after it.
// It is a comparable value.
type Transition struct {
	Event    Event
	From, To State
}

// Hooks are functions that [Machine.Fire] calls around an accepted event, in the order
// of the fields; nil ones are skipped. Leave and Enter are not called if the state
// stays the same. The context has the caller's values but is not cancelled with it, so
// that a transition is never left half done. For a change of configs that pauses or
// resumes a link, Before and Leave can be called twice: see [Machine.FireLink].
//
// A hook can call Fire of other machines, and must pass its context then. A call that
// would wait for the hook itself returns [ErrReentrant]. After the hook has returned,
// its context can be used for any machine.
type Hooks struct {
	// Before and Leave can reject the event: after an error or a panic the state is
	// unchanged.
	Before, Leave func(context.Context, Transition) error
	// Enter and After are called in the new state and can't refuse it; a panic is
	// reported by Fire.
	Enter, After func(context.Context, Transition)
}

// ErrHook matches every [*HookError].
var ErrHook = errors.New("fsm: hook")

// HookError reports that a hook rejected an event or panicked. It matches [ErrHook] and
// unwraps to the hook's error.
type HookError struct {
	// Hook is "before", "leave", "enter" or "after".
	Hook  string
	Event Event
	State State
	// Moved reports that the state had already changed. That is the whole state, such as [Machine.MirrorState],
	// so its name may be the same.
	Moved bool
	// Err is the error of the hook, or nil if it panicked.
	Err error
	// Panic is the value of the hook's panic.
	Panic any
}

// Error names the hook and its error.
func (e *HookError) Error() string {
	what, why := "refused", any(e.Err)
	if e.Err == nil {
		what, why = "panicked", e.Panic
	}
	return fmt.Sprintf("fsm: hook: %s %s in %s %s: %v", e.Hook, e.Event, e.State, what, why)
}

// Unwrap returns Err.
func (e *HookError) Unwrap() error { return e.Err }

// Is reports whether target is [ErrHook].
func (e *HookError) Is(target error) bool { return target == ErrHook }

// ErrReentrant is the error of [Machine.Fire] when a running hook calls it with its
// context, and the machine waits for that hook: it is the hook's own machine, or one
// whose hook has called Fire of that machine, directly or through others.
var ErrReentrant = errors.New("fsm: fire called from a hook of the same machine")

// hookCall is one call of a hook, and the context that the hook gets.
type hookCall struct {
	context.Context
	machine *Machine

	mu sync.Mutex
	// awaited has a machine for each Fire with this context that has not returned.
	awaited []*Machine
}

// runningHook is the context key of the innermost hookCall that has not returned.
type runningHook struct{}

func (h *hookCall) Value(key any) any {
	if key == (runningHook{}) && h.machine.running.Load() == h {
		return h
	}
	return h.Context.Value(key)
}

// await notes that the hook waits for m, until it calls [hookCall.release].
func (h *hookCall) await(m *Machine) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.awaited = append(h.awaited, m)
}

func (h *hookCall) release(m *Machine) {
	h.mu.Lock()
	defer h.mu.Unlock()
	i := slices.Index(h.awaited, m)
	h.awaited = slices.Delete(h.awaited, i, i+1)
}

// blocks reports whether m can't take an event before the hook has returned.
func (h *hookCall) blocks(m *Machine) bool {
	seen := map[*hookCall]bool{}
	for open := []*Machine{m}; len(open) > 0; open = open[1:] {
		other := open[0].running.Load()
		if other == h {
			return true
		}
		if other == nil || seen[other] {
			continue
		}

		seen[other] = true
		other.mu.Lock()
		open = append(open, other.awaited...)
		other.mu.Unlock()
	}
	return false
}

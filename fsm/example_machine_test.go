package fsm_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	looplab "github.com/looplab/fsm"
)

// Hooks refuse a failover that nobody approved, and log each change of the status.
func ExampleMachine() {
	topic, err := fsm.NewMirrorMachine(fsm.MirrorState{Status: link.MirrorActive}, fsm.SafePolicy(), fsm.Hooks{
		Before: func(_ context.Context, t fsm.Transition) error {
			if t.Event == fsm.EventFailover {
				return errors.New("not approved")
			}
			return nil
		},
		Enter: func(_ context.Context, t fsm.Transition) { fmt.Println(t.From, "->", t.To) },
	})
	if err != nil {
		fmt.Println(err)
		return
	}

	var storedLoss link.LossKind // of the topic; it has none
	half, seen := fsm.HalfState{Health: fsm.Healthy}, fsm.Observation{CaughtUp: true, Synced: true, GroupsIdle: true, Loss: storedLoss}
	for _, name := range []fsm.Event{fsm.EventFailover, fsm.EventPromote, fsm.EventDrained, fsm.EventResume} {
		e := fsm.DeriveMirrorEvent(fsm.MirrorEvent{Name: name, Offsets: []int64{42}}, topic.MirrorState(), half, fsm.HalfConfigOf(nil), seen)
		if _, err := topic.FireMirror(context.Background(), e); err != nil {
			fmt.Println(err)
		}
	}
	// Output:
	// fsm: hook: before failover in ACTIVE refused: not approved
	// ACTIVE -> PENDING_STOPPED
	// PENDING_STOPPED -> STOPPED
	// fsm: mirror: resume in STOPPED: already-stopped
}

// A machine continues from a stored state, and returns the state to store.
func ExampleNewMirrorMachine() {
	stored := fsm.MirrorState{Status: link.MirrorActive, Sequence: 3}
	topic, err := fsm.NewMirrorMachine(stored, fsm.SafePolicy(), fsm.Hooks{})
	if err != nil {
		fmt.Println(err)
		return
	}

	for _, e := range []fsm.MirrorEvent{{Name: fsm.EventFailover}, {Name: fsm.EventDrained, Offsets: []int64{42}}} {
		if _, err := topic.FireMirror(context.Background(), e); err != nil {
			fmt.Println(err)
		}
	}
	stored = topic.MirrorState()
	fmt.Println(stored.Status, stored.StopOffsets, stored.Sequence)
	// Output: STOPPED [42] 4
}

// A program that uses looplab/fsm itself keeps its callbacks, and lets the table apply the guards.
func ExampleTable_LooplabEvents() {
	table := fsm.Mirror()
	topic := looplab.NewFSM("ACTIVE", table.LooplabEvents(), looplab.Callbacks{
		"before_failover": func(_ context.Context, e *looplab.Event) { e.Cancel(errors.New("not during a freeze")) },
		"after_promote":   func(_ context.Context, e *looplab.Event) { fmt.Println("promoted:", e.Dst) },
		"enter_STOPPED":   func(context.Context, *looplab.Event) { fmt.Println("producers may write") },
	})
	state := fsm.MirrorState{Status: link.MirrorActive} // looplab keeps only the status
	fire := func(e fsm.MirrorEvent, seen fsm.Observation) {
		e = fsm.DeriveMirrorEvent(e, state, fsm.HalfState{Health: fsm.Healthy}, fsm.HalfConfigOf(nil), seen)
		name, err := table.LooplabEvent(fsm.State(topic.Current()), e.Name, fsm.MirrorFacts(state, e, fsm.SafePolicy()))
		if name != "" {
			err = topic.Event(context.Background(), name) // with an expired context, looplab would reject all later events
		}
		if _, keepsStatus := errors.AsType[looplab.NoTransitionError](err); err != nil && !keepsStatus {
			fmt.Println(err)
			return
		}
		state, _ = fsm.StepMirror(state, e, fsm.SafePolicy()) // only now, because a callback may refuse the event
	}

	fire(fsm.MirrorEvent{Name: fsm.EventFailover}, fsm.Observation{})
	fmt.Println("stored:", state.Status)
	fire(fsm.MirrorEvent{Name: fsm.EventPromote}, fsm.Observation{})
	fire(fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{42}}, fsm.Observation{CaughtUp: true, Synced: true, GroupsIdle: true})
	// Output:
	// transition canceled with error: not during a freeze
	// stored: ACTIVE
	// promoted: PENDING_STOPPED
	// producers may write
}

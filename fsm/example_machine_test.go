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
	topic, err := fsm.NewMachine(fsm.Mirror(), "ACTIVE", fsm.Hooks{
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

	for _, e := range []fsm.Event{fsm.EventFailover, fsm.EventPromote, fsm.EventDrained, fsm.EventResume} {
		if _, err := topic.Fire(context.Background(), e, fsm.CaughtUp|fsm.Synced); err != nil {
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
	topic, err := fsm.NewMirrorMachine(stored, fsm.Policy{}, fsm.Hooks{})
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
		"after_promote": func(_ context.Context, e *looplab.Event) { fmt.Println("promoted:", e.Dst) },
		"enter_STOPPED": func(context.Context, *looplab.Event) { fmt.Println("producers may write") },
	})
	fire := func(e fsm.Event, f fsm.Facts) {
		name, err := table.LooplabEvent(fsm.State(topic.Current()), e, f)
		if name != "" {
			err = topic.Event(context.Background(), name)
		}
		if err != nil {
			fmt.Println(err)
		}
	}

	fire(fsm.EventPromote, 0)
	fire(fsm.EventDrained, fsm.CaughtUp|fsm.Synced)
	// Output:
	// promoted: PENDING_STOPPED
	// producers may write
}

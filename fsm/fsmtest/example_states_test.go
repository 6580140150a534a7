package fsmtest_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
)

// An invariant of a single step, in any state and for any event: a rejection leaves the status as it is.
func ExampleMirrorStates() {
	for seed := range 20 {
		state := fsmtest.MirrorStates().Example(seed) // in rapid.Check: Draw(t, "state")
		half, drawn := fsmtest.HalfStates().Example(seed), fsmtest.MirrorEvents(state).Example(seed)

		e := fsm.DeriveMirrorEvent(drawn.Event, state, half, fsm.HalfConfigOf(nil), drawn.Seen)
		next, verdict := fsm.StepMirror(state, e, fsm.SafePolicy())
		if verdict.Verdict == fsm.Reject && next.Status != state.Status {
			fmt.Println(e.Name, "was rejected, but", state.Status, "became", next.Status)
		}
	}
	fmt.Println("checked")
	// Output: checked
}

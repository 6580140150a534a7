package fsm_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// The duties follow from the stored states alone. A promotion needs the source, so it waits while the link is paused.
func ExampleMirrorDuties() {
	promoting := fsm.MirrorState{Status: link.MirrorPendingStopped, Verb: fsm.Promoting}
	for _, half := range []fsm.HalfState{{Health: fsm.Healthy}, {Health: fsm.Healthy, Paused: true}} {
		var kinds []fsm.DutyKind
		for _, d := range fsm.MirrorDuties(promoting, half) {
			kinds = append(kinds, d.Kind)
		}
		fmt.Println(fsm.DisplayLink(half), kinds)
	}
	// Output:
	// ACTIVE [fetch drain]
	// PAUSED []
}

// Ask with the stored status: the displayed one can hide it.
func ExampleWritable() {
	for _, status := range []link.MirrorStatus{fsm.Regular, link.MirrorActive, link.MirrorPendingStopped, link.MirrorStopped} {
		fmt.Println(status, fsm.Writable(status))
	}
	// Output:
	// REGULAR true
	// ACTIVE false
	// PENDING_STOPPED false
	// STOPPED true
}

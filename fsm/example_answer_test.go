package fsm_test

import (
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// A handler answers a rejected event as the API does.
func ExampleTransitionError_Answer() {
	topic, half := fsm.MirrorState{Status: link.MirrorStopped}, fsm.HalfState{Health: fsm.Healthy}
	e := fsm.DeriveMirrorEvent(fsm.MirrorEvent{Name: fsm.EventPromote}, topic, half, fsm.HalfConfigOf(nil), fsm.Observation{})
	_, verdict := fsm.StepMirror(topic, e, fsm.SafePolicy())

	if rejection, ok := errors.AsType[*fsm.TransitionError](verdict.Err(fsm.Mirror(), e.Name)); ok {
		status, body := rejection.Answer("orders", "east") // for an event of a link, the topic is ""
		fmt.Println(status, body.ErrorCode, body.Message)
	}
	// Output: 400 400 Topic 'orders' has already stopped its mirror from 'east'
}

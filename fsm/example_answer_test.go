package fsm_test

import (
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// A handler answers a rejected event as the API does.
func ExampleTransitionError_Answer() {
	half := fsm.Half{Name: "east", Config: fsm.HalfConfigOf(nil), State: fsm.HalfState{Health: fsm.Healthy}}
	orders := fsm.Topic{Name: "orders", Link: half.Name, State: fsm.MirrorState{Status: link.MirrorStopped}}
	_, err := half.Fire(orders, fsm.MirrorEvent{Name: fsm.EventPromote}, fsm.Observation{})

	if rejection, ok := errors.AsType[*fsm.TransitionError](err); ok {
		status, body := rejection.Answer("orders", "east") // for an event of a link, the topic is ""
		fmt.Println(status, body.ErrorCode, body.Message)
	}
	// Output: 400 400 Topic 'orders' has already stopped its mirror from 'east'
}

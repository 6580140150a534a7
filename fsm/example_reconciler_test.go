package fsm_test

import (
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// A reconciler knows only the status that the API shows, and the verb whose result it wants.
func ExampleLikelyPair_reconciler() {
	results := map[link.Verb]link.MirrorStatus{
		link.Pause: link.MirrorPaused, link.Resume: link.MirrorActive,
		link.Promote: link.MirrorStopped, link.Failover: link.MirrorStopped,
	}
	next := func(shown link.MirrorStatus, verb link.Verb) string {
		guess := fsm.LikelyPair(shown, "")
		half := fsm.Half{Name: "dr", Config: fsm.HalfConfigOf(nil), State: guess.LocalLink}
		topic := fsm.Topic{Name: "orders", Link: "dr", State: guess.Local}
		after, err := half.Fire(topic, fsm.MirrorEvent{Name: fsm.Event(verb)}, fsm.Observation{})
		rejection, isRejected := errors.AsType[*fsm.TransitionError](err)

		switch {
		case shown == results[verb]:
			return "done"
		case isRejected && !rejection.Retryable():
			return "impossible: " + string(rejection.Code)
		case after.Revision == topic.Revision: // the verb is under way, or may be accepted later
			return "wait"
		}
		return "request " + string(verb)
	}

	fmt.Println(next(link.MirrorActive, link.Promote))
	fmt.Println(next(link.MirrorPendingStopped, link.Promote))
	fmt.Println(next(link.MirrorPendingStopped, link.Failover))
	fmt.Println(next(link.MirrorStopped, link.Failover))
	fmt.Println(next(link.MirrorStopped, link.Resume))
	// Output:
	// request promote
	// wait
	// request failover
	// done
	// impossible: already-stopped
}

package readme_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
)

func Example_promotion() {
	dr := fsm.Half{Name: "dr", Config: fsm.HalfConfigOf(nil)} // nil: the default configs
	dr, err := dr.FireLink(fsm.LinkEvent{Name: fsm.EventCreateLink}, fsm.LinkObservation{Validated: true})
	fmt.Println(fsm.DisplayLink(dr.State), err)

	// The other cluster describes the source topic. It needs no half of this link.
	const readable, mirroredThis = true, false
	source := fsm.Half{}.View(fsm.Topic{Name: "orders", State: fsm.MirrorState{Status: fsm.Regular}}, readable, mirroredThis)

	orders := fsm.Topic{Name: "orders", State: fsm.MirrorState{Status: fsm.Absent}}
	fire := func(event fsm.MirrorEvent, seen fsm.Observation) {
		orders, err = dr.Fire(orders, event, seen) // store the result before you act on it
		fmt.Println(orders.State.Status, fsm.Writable(orders.State.Status), err)
	}
	fire(fsm.MirrorEvent{Name: fsm.EventCreate}, fsm.Observation{SourceTopic: "orders", Peer: source})
	fire(fsm.MirrorEvent{Name: fsm.EventPromote}, fsm.Observation{})

	drained := fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{100}} // the end of each partition
	fire(drained, fsm.Observation{})
	fire(drained, fsm.Observation{CaughtUp: true, Synced: true, GroupsIdle: true})
	// Output:
	// ACTIVE <nil>
	// ACTIVE false <nil>
	// PENDING_STOPPED false <nil>
	// PENDING_STOPPED false fsm: mirror: drained in PENDING_STOPPED: not-caught-up (not caught-up, not synced, group-active)
	// STOPPED true <nil>
}

package readme_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
)

func Example_promotion() {
	dr := fsm.Half{Name: "dr", Config: fsm.HalfConfigOf(nil)} // nil: the default configs
	dr, err := dr.FireLink(fsm.LinkEvent{Name: fsm.EventCreateLink}, fsm.LinkObservation{Validated: true})
	fmt.Println(fsm.DisplayLink(dr.State), err)

	// East describes the source topic. It needs no half of this link.
	const readable, mirroredThis = true, false
	source := fsm.Half{}.View(fsm.Topic{Name: "orders", State: fsm.MirrorState{Status: fsm.Regular}}, readable, mirroredThis)

	orders := fsm.Topic{Name: "orders", State: fsm.MirrorState{Status: fsm.Absent}}
	fire := func(event fsm.MirrorEvent, seen fsm.Observation) {
		orders, err = dr.Fire(orders, event, seen) // store the result before you act on it
		fmt.Println(orders.Revision, orders.State.Status, "writable:", fsm.Writable(orders.State.Status), err)
	}
	fire(fsm.MirrorEvent{Name: fsm.EventCreate}, fsm.Observation{SourceTopic: "orders", Peer: source})
	fire(fsm.MirrorEvent{Name: fsm.EventPromote}, fsm.Observation{})

	drained := fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{100}} // the log end offset of each partition
	fire(drained, fsm.Observation{CaughtUp: true, Synced: true})              // a consumer group still runs on west
	fire(drained, fsm.Observation{CaughtUp: true, Synced: true, GroupsIdle: true})
	// Output:
	// ACTIVE <nil>
	// 1 ACTIVE writable: false <nil>
	// 2 PENDING_STOPPED writable: false <nil>
	// 2 PENDING_STOPPED writable: false fsm: mirror: drained in PENDING_STOPPED: group-in-use (group-active)
	// 3 STOPPED writable: true <nil>
}

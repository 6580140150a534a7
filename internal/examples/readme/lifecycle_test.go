package readme_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func Example_lifecycle() {
	dr := fsm.Half{Name: "dr", Config: fsm.HalfConfigOf(nil), State: fsm.HalfState{Health: fsm.Healthy}}
	orders := fsm.Topic{Name: "orders", Link: "dr", State: fsm.MirrorState{Status: link.MirrorActive}}

	for _, event := range []fsm.Event{fsm.EventPause, fsm.EventFailover, fsm.EventResume} {
		var err error
		orders, err = dr.Fire(orders, fsm.MirrorEvent{Name: event}, fsm.Observation{})
		fmt.Println(orders.State.Status, err)
	}
	// Output:
	// PAUSED <nil>
	// PENDING_STOPPED <nil>
	// PENDING_STOPPED fsm: mirror: resume in PENDING_STOPPED: mirror-pending
}

package readme_test

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/link"
)

// myBroker stands for your code. It learns a topic's new status, and returns whether the topic is open to producers.
func myBroker(wasOpen bool, s link.MirrorStatus) bool {
	closes := s == fsm.Absent || s == link.MirrorPendingMirror || s == link.MirrorPendingSetupForRestore
	return s == fsm.Regular || s == link.MirrorStopped || wasOpen && !closes
}

func TestMyBroker(t *testing.T) { rapid.Check(t, func(t *rapid.T) { checkBroker(t, myBroker) }) }

func checkBroker(t *rapid.T, broker func(bool, link.MirrorStatus) bool) {
	config := fsm.HalfConfig{Mode: link.ModeBidirectional}
	dr := fsm.Half{Name: "dr", Config: config, State: fsm.HalfState{Health: fsm.Healthy}}
	// Keep this name, and use no prefix: MirrorEvents creates only "orders", so another topic would stay ABSENT.
	orders := fsm.Topic{Name: "orders", State: fsm.MirrorState{Status: fsm.Regular}}
	isOpen := true

	t.Repeat(map[string]func(*rapid.T){
		"event": func(t *rapid.T) {
			e := fsmtest.MirrorEvents(orders.State).Draw(t, "event")
			orders, _ = dr.Fire(orders, e.Event, e.Seen) // a rejected event changes nothing
			isOpen = broker(isOpen, orders.State.Status)
		},
		"": func(t *rapid.T) { // after each event
			if isOpen != fsm.Writable(orders.State.Status) {
				t.Fatalf("the topic is %s, but open is %t", orders.State.Status, isOpen)
			}
		},
	})
}

package fsm_test

import (
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// A mirror topic is created only from an answer of the other cluster.
func ExampleHalf_Fire() {
	dr := fsm.Half{Name: "dr", Config: fsm.HalfConfigOf(nil), State: fsm.HalfState{Health: fsm.Healthy}}
	orders := fsm.Topic{Name: "orders", State: fsm.MirrorState{Status: fsm.Absent}}
	create := fsm.MirrorEvent{Name: fsm.EventCreate}

	_, err := dr.Fire(orders, create, fsm.Observation{SourceTopic: "orders"})
	fmt.Println(err)

	// On the other cluster, which needs no half of this link:
	const readable, mirroredThis = true, false
	answer := fsm.Half{}.View(fsm.Topic{Name: "orders", State: fsm.MirrorState{Status: fsm.Regular}}, readable, mirroredThis)

	orders, err = dr.Fire(orders, create, fsm.Observation{SourceTopic: "orders", Peer: answer})
	fmt.Println(orders.State.Status, orders.Link, orders.Revision, err)
	// Output:
	// fsm: mirror: create in ABSENT: peer-unreachable (not peer-reachable)
	// ACTIVE dr 1 <nil>
}

// A link is created, and then paused by a change of its configs.
func ExampleHalf_FireLink() {
	dr := fsm.Half{Name: "dr", Config: fsm.HalfConfigOf(nil)}
	dr, err := dr.FireLink(fsm.LinkEvent{Name: fsm.EventCreateLink}, fsm.LinkObservation{Validated: true})
	fmt.Println(fsm.DisplayLink(dr.State), err)

	dr.Config = fsm.HalfConfigOf(link.NewCreateRequest("cluster.link.paused", "true").Configs)
	dr, err = dr.FireLink(fsm.LinkEvent{Name: fsm.EventConfigChange}, fsm.LinkObservation{})
	fmt.Println(fsm.DisplayLink(dr.State), err)
	// Output:
	// ACTIVE <nil>
	// PAUSED <nil>
}

// The conditions of a plan follow from the configs of the link, and from what the operator allows.
func ExampleConditions() {
	config := fsm.HalfConfigOf(link.NewCreateRequest("link.mode", "DESTINATION").Configs)

	conditions := fsm.Conditions{Policy: fsm.SafePolicy(), NoDeletion: true, NoFailover: true}
	if config.Mode != link.ModeBidirectional {
		conditions.Never |= fsm.Bidirectional
	}
	if config.Mode == link.ModeSource {
		conditions.Always |= fsm.SourceHalf
	}
	if config.Prefix != "" {
		conditions.Always |= fsm.Prefixed
	}

	topics := fsm.TopicPair{Local: fsm.MirrorState{Status: link.MirrorActive}, Peer: fsm.MirrorState{Status: fsm.Regular}}
	steps, err := fsm.Plan(topics, fsm.GoalWritable, conditions)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(steps[0].Side, steps[0].Event)
	// Output: local promote
}

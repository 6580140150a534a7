package fsm_test

import (
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// A failover is accepted at once, and ends when the brokers have stopped copying. Package fsm/work reports that for you.
func Example() {
	dr := fsm.Half{Name: "dr", Config: fsm.HalfConfigOf(nil), State: fsm.HalfState{Health: fsm.Unavailable}}
	orders := fsm.Topic{Name: "orders", Link: dr.Name, State: fsm.MirrorState{Status: link.MirrorActive}}

	for _, e := range []fsm.MirrorEvent{{Name: fsm.EventFailover}, {Name: fsm.EventDrained, Offsets: []int64{42}}, {Name: fsm.EventResume}} {
		var err error
		orders, err = dr.Fire(orders, e, fsm.Observation{})
		fmt.Println(orders.State.Status, fsm.Writable(orders.State.Status), err)
	}
	// Output:
	// PENDING_STOPPED false <nil>
	// STOPPED true <nil>
	// STOPPED true fsm: mirror: resume in STOPPED: already-stopped
}

// A mirror topic is promoted: the verb is a request, and the status moves on
// when the host has done its duty and says so. What it has not observed counts against the report.
func ExampleStepMirror() {
	up, config := fsm.HalfState{Health: fsm.Healthy}, fsm.HalfConfigOf(nil)
	s := fsm.MirrorState{Status: link.MirrorActive}
	fire := func(e fsm.MirrorEvent, seen fsm.Observation) {
		var v fsm.Verdict
		s, v = fsm.StepMirror(s, fsm.DeriveMirrorEvent(e, s, up, config, seen), fsm.SafePolicy())
		fmt.Println(strings.TrimSpace(fmt.Sprint(e.Name, " ", v.Verdict, " ", s.Status, " ", v.Message("orders", "east"))))
		for _, d := range fsm.MirrorDuties(s, up) {
			fmt.Println("  duty:", d.Kind)
		}
	}

	drained := fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{42}}
	fire(fsm.MirrorEvent{Name: fsm.EventPromote}, fsm.Observation{})
	fire(drained, fsm.Observation{CaughtUp: true, Synced: true})
	fire(drained, fsm.Observation{CaughtUp: true, Synced: true, GroupsIdle: true})
	fire(fsm.MirrorEvent{Name: fsm.EventPromote}, fsm.Observation{})
	// Output:
	// promote accept PENDING_STOPPED
	//   duty: fetch
	//   duty: drain
	// drained reject PENDING_STOPPED A consumer group of topic 'orders' is active.
	//   duty: fetch
	//   duty: drain
	// drained accept STOPPED
	// promote reject STOPPED Topic 'orders' has already stopped its mirror from 'east'
}

// A mirror topic is created from the answer of the other cluster.
func ExampleDeriveMirrorEvent() {
	config := fsm.HalfConfigOf(link.NewCreateRequest("cluster.link.prefix", "east.").Configs)
	source := fsm.PeerView{Answered: true, Topic: fsm.MirrorState{Status: fsm.Regular}, Readable: true}
	seen := fsm.Observation{Topic: "east.orders", SourceTopic: "orders", Peer: source}

	topic := fsm.MirrorState{Status: fsm.Absent}
	e := fsm.DeriveMirrorEvent(fsm.MirrorEvent{Name: fsm.EventCreate}, topic, fsm.HalfState{Health: fsm.Healthy}, config, seen)
	topic, verdict := fsm.StepMirror(topic, e, fsm.SafePolicy())
	fmt.Println(verdict.Verdict, topic.Status)
	// Output: accept ACTIVE
}

// A link and its task begin as their configs say, and a link is not deleted unless it is known to be unused.
func ExampleDeriveLinkEvent() {
	configs := link.NewCreateRequest("cluster.link.paused", "true", "acl.sync.enable", "true").Configs
	config := fsm.HalfConfigOf(configs)

	create := fsm.DeriveLinkEvent(fsm.LinkEvent{Name: fsm.EventCreateLink}, config, fsm.LinkObservation{Validated: true})
	half, _ := fsm.StepLink(fsm.HalfState{}, create)
	task, _ := fsm.StepTask(fsm.TaskStatus{State: link.TaskNotConfigured}, fsm.EventTaskStart, fsm.DeriveTaskFacts(link.TaskACLSync, configs), "", "")
	fmt.Println(fsm.DisplayLink(half), task.State, task.Error)

	remove := fsm.DeriveLinkEvent(fsm.LinkEvent{Name: fsm.EventDeleteLink}, config, fsm.LinkObservation{})
	_, verdict := fsm.StepLink(half, remove)
	fmt.Println(verdict.Code, "under", fsm.LinkFacts(half, remove))
	// Output:
	// PAUSED IN_ERROR MISCONFIGURATION_ERROR
	// live-mirrors under link-paused,live-mirrors
}

func ExampleDisplayMirror() {
	down := fsm.HalfState{Health: fsm.Unavailable}
	fmt.Println(fsm.DisplayMirror(link.MirrorActive, down), fsm.DisplayMirror(link.MirrorStopped, down))
	// Output: SOURCE_UNAVAILABLE STOPPED
}

func ExampleTable_Next() {
	v := fsm.Mirror().Next("ACTIVE", fsm.EventReverseAndStart, fsm.Prefixed|fsm.PeerReachable)
	fmt.Println(v.Code, v.Confidence, v.Reasons())
	// Output: not-bidirectional observed [not bidirectional not peer-writable prefixed]
}

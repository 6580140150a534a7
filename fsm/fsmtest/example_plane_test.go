package fsmtest_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/link"
)

// printingT stands for the *testing.T of your test.
type printingT struct{}

func (printingT) Helper() {}

func (printingT) Errorf(format string, args ...any) { fmt.Printf(format+"\n", args...) }

// This control plane has a slip: it stores only the status of a topic, and not the whole next state.
func ExampleRunControlPlane() {
	var topic fsm.MirrorState
	var config fsm.HalfConfig
	half := fsm.HalfState{Health: fsm.Healthy}

	fsmtest.RunControlPlane(printingT{}, fsmtest.ControlPlane{
		Start: func(s fsmtest.Setup) error {
			config = fsm.HalfConfigOf(link.DecodeCreateRequest(s.Body).Configs)
			topic = fsm.MirrorState{Status: fsm.Absent}
			if s.Exists {
				topic.Status = fsm.Regular
			}
			return nil
		},
		Fire: func(e fsm.MirrorEvent, seen fsm.Observation) error {
			next, verdict := fsm.StepMirror(topic, fsm.DeriveMirrorEvent(e, topic, half, config, seen), fsm.SafePolicy())
			topic.Status = next.Status // right is: topic = next
			return verdict.Err(fsm.Mirror(), e.Name)
		},
		State: func() (fsm.MirrorState, fsm.HalfState, error) { return topic, half, nil },
	})
	// Output:
	// a bidirectional link: {Name: create, Sequence: 1} in {Status: ABSENT}: the topic as it is stored: the next state has Sequence "0", want "1", by T1 (documented: OAS 9621; TF confluent_kafka_mirror_topic.md)
}

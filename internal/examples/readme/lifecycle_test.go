package readme_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func Example_lifecycle() {
	topic, half := fsm.MirrorState{Status: link.MirrorActive}, fsm.HalfState{Health: fsm.Healthy}
	config := fsm.HalfConfigOf(link.NewCreateRequest("link.mode", "DESTINATION").Configs)
	for _, e := range []fsm.MirrorEvent{{Name: fsm.EventFailover}, {Name: fsm.EventDrained, Offsets: []int64{42}}, {Name: fsm.EventResume}} {
		var verdict fsm.Verdict
		e = fsm.DeriveMirrorEvent(e, topic, half, config, fsm.Observation{})
		topic, verdict = fsm.StepMirror(topic, e, fsm.SafePolicy())
		fmt.Println(e.Name, verdict.Verdict, topic.Status, fsm.Writable(topic.Status))
	}
	// Output:
	// failover accept PENDING_STOPPED false
	// drained accept STOPPED true
	// resume reject STOPPED true
}

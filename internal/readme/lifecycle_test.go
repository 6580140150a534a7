package readme_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func Example_lifecycle() {
	topic := fsm.MirrorState{Status: link.MirrorActive}
	for _, event := range []fsm.Event{fsm.EventFailover, fsm.EventDrained, fsm.EventResume} {
		var verdict fsm.Verdict
		topic, verdict = fsm.StepMirror(topic, fsm.MirrorEvent{Name: event}, fsm.Policy{})
		fmt.Println(event, verdict.Verdict, topic.Status, fsm.Writable(topic.Status))
	}
	// Output:
	// failover accept PENDING_STOPPED false
	// drained accept STOPPED true
	// resume reject STOPPED true
}

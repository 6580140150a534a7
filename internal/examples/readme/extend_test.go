package readme_test

import (
	"context"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func Example_extend() {
	notApproved := fsm.Outcome{Verdict: fsm.Reject, Code: "not-approved"}
	table := fsm.Mirror().Extend(fsm.Extension{
		Like: map[fsm.State]fsm.State{"APPROVED": "ACTIVE"}, // the original rows of ACTIVE accept a failover
		Rows: []fsm.Row{
			{From: "ACTIVE", On: fsm.EventFailover, Outcome: notApproved},
			{From: "PAUSED", On: fsm.EventFailover, Outcome: notApproved},
			{From: "FAILED", On: fsm.EventFailover, Outcome: notApproved},
			{From: "PENDING_STOPPED", On: fsm.EventFailover, Outcome: notApproved},
			{From: "ACTIVE", On: "approve", Outcome: fsm.Outcome{To: "APPROVED"}},
			{From: "APPROVED", On: "withdraw", Outcome: fsm.Outcome{To: "ACTIVE"}},
		},
	})
	topic, err := fsm.NewMirrorMachineBy(table, fsm.MirrorState{Status: link.MirrorActive}, fsm.SafePolicy(), fsm.Hooks{})
	if err != nil {
		fmt.Println(err)
		return
	}

	for _, event := range []fsm.Event{fsm.EventFailover, "approve", fsm.EventFailover} {
		_, err := topic.FireMirror(context.Background(), fsm.MirrorEvent{Name: event})
		fmt.Println(topic.State(), err) // only the first failover is rejected
	}
	// Output:
	// ACTIVE fsm: mirror: failover in ACTIVE: not-approved
	// APPROVED <nil>
	// PENDING_STOPPED <nil>
}

package fsmtest

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
)

func TestEachKindOfRunControlPlaneIsDrawn(t *testing.T) {
	drawn := map[mirrorKind]bool{}
	for seed := range 2000 {
		drawn[kindOfMirror(MirrorStates().Example(seed))] = true
	}

	for _, start := range planeStarts() {
		r := planeRun{policy: fsm.SafePolicy(), start: start}
		r.FireLink = func(fsm.LinkEvent) error { return nil } // with it, the events of the link count too
		for node := range r.nodes {
			if !drawn[kindOfMirror(node.topic)] {
				t.Errorf("no state like %s is among %d kinds", describe(node.topic), len(drawn))
			}
		}
	}
}

func TestNoRestoreFollowsAWithdrawal(t *testing.T) {
	restore, failover := Move{Event: fsm.EventTruncateAndRestore}, Move{Event: fsm.EventFailover}
	failed, good := Move{Event: fsm.EventProbeFailed}, Move{Event: fsm.EventProbeOK}
	h := History{failed, good, failover, restore, failed, failover, good, {At: 1, Event: fsm.EventTruncateAndRestore}, restore}
	if got, want := withoutRestoresAfterWithdrawal(h).String(), h[:len(h)-1].String(); got != want {
		t.Errorf("the history becomes %s, want %s", got, want)
	}
}

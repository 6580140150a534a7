package fsmtest_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
)

func TestLinkReportsLeadThroughEveryHealth(t *testing.T) {
	type move struct {
		event fsm.Event
		to    fsm.Health
	}
	moves := map[move]int{}
	half := fsm.Half{Name: "dr", Config: fsm.HalfConfigOf(nil), State: fsm.HalfState{Health: fsm.Healthy}}
	for seed := range 1000 {
		e := fsmtest.LinkReportsIn(half.State).Example(seed)
		next, err := half.FireLink(e, fsm.LinkObservation{})
		if err != nil || e.Threshold != 0 {
			t.Fatalf("%#v in %+v has the error %v; want none, and no threshold", e, half.State, err)
		}
		if next.State.Health != half.State.Health {
			moves[move{e.Name, next.State.Health}]++
		}
		half = next
	}

	for _, m := range []move{
		{fsm.EventProbeFailed, fsm.Unavailable},
		{fsm.EventRemoteError, fsm.Unavailable},
		{fsm.EventLinkFailed, fsm.Failed},
		{fsm.EventProbeOK, fsm.Healthy},
		{fsm.EventRepaired, fsm.Healthy},
	} {
		if moves[m] < 20 {
			t.Errorf("of 1000 reports, %s has made the half %v only %d times", m.event, m.to, moves[m])
		}
	}
}

package fsm_test

import (
	"fmt"
	"math"
	"reflect"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// recoveryStep is a step of a topic whose store, or whose peer's, has lost data, with the whole next state.
type recoveryStep struct {
	name  string
	state fsm.MirrorState
	event fsm.MirrorEvent
	want  fsm.MirrorState
}

func (s recoveryStep) check(t *fsm.Table) error {
	if got, v := fsm.StepMirrorBy(t, s.state, s.event, fsm.Policy{}); !reflect.DeepEqual(got, s.want) {
		return fmt.Errorf("%s %s\ngot  %+v\nwant %+v", v.Verdict, v.Code, got, s.want)
	}
	return nil
}

func recoverySteps() []recoveryStep {
	type (
		state = fsm.MirrorState
		event = fsm.MirrorEvent
	)
	const restorable = fsm.Bidirectional | fsm.PeerReachable | fsm.PeerStopped
	var (
		// Stores contain these two, so the values must stay.
		interrupted = state{Status: "FAILED", Error: "ILLEGAL_STATE", Transition: "INVALID_REQUEST_ERROR", Attempt: 4}
		withdrawing = state{Status: "PENDING_STOPPED", Error: "ILLEGAL_STATE", Verb: fsm.FailingOver, Attempt: 4}

		failed    = state{Status: "FAILED", Error: "ILLEGAL_STATE", Sequence: 2}
		restoring = state{Status: "PENDING_RESTORE", Verb: fsm.Restoring, Sequence: 4, Attempt: 3, StopOffsets: []int64{7}}
		settingUp = state{Status: "PENDING_SETUP_FOR_RESTORE", Verb: fsm.Restoring, Sequence: 1, Attempt: 4, Unfenced: true}
		interrupt = event{Name: fsm.EventSourceFailed, Facts: fsm.Unconfirmed}
		renew     = event{Name: fsm.EventStalled, Facts: fsm.PeerReleased}
		adopt     = event{Name: fsm.EventSourceBack, Facts: fsm.SourceAhead, Sequence: 9}
	)
	reversing := func(attempt uint32, fenced bool) state {
		return state{Status: link.MirrorPendingSynchronize, Verb: fsm.ReversingToStart, Attempt: attempt, PeerWaits: true, PeerFenced: fenced}
	}

	steps := []recoveryStep{
		{"interrupt a truncation", restoring, interrupt, interrupted},
		{"interrupt the setup", settingUp, interrupt, interrupted},
		{"a failure of the source interrupts nothing", restoring, event{Name: fsm.EventSourceFailed}, restoring},
		{"a mirror topic is not interrupted", state{Status: "ACTIVE", Sequence: 2}, event{Name: fsm.EventSourceFailed, Facts: fsm.Unconfirmed, Error: "ILLEGAL_STATE"}, failed},

		{
			"repeat", interrupted,
			event{Name: fsm.EventTruncateAndRestore, Facts: restorable, Sequence: 4},
			state{Status: "PENDING_SETUP_FOR_RESTORE", Verb: fsm.Restoring, Attempt: 4},
		},
		{
			"repeat for this stop only", interrupted,
			event{Name: fsm.EventTruncateAndRestore, Facts: restorable, Sequence: 6, ThisStopOnly: true},
			state{Status: "PENDING_SETUP_FOR_RESTORE", Verb: fsm.Restoring, Sequence: 5, Attempt: 6},
		},
		{"no repeat from a stop without a number", interrupted, event{Name: fsm.EventTruncateAndRestore, Facts: restorable}, interrupted},
		{"an event can't claim the interruption", failed, event{Name: fsm.EventTruncateAndRestore, Facts: restorable | fsm.Interrupted, Sequence: 4}, failed},

		{"withdraw a diverged restore", settingUp, event{Name: fsm.EventFailover, Facts: fsm.Diverged}, state{Status: "PENDING_STOPPED", Error: "ILLEGAL_STATE", Verb: fsm.FailingOver, Sequence: 1, Attempt: 4}},
		{"withdraw a restore whose peer is lost", settingUp, event{Name: fsm.EventFailover, Facts: fsm.PeerLost}, state{Status: "PENDING_STOPPED", Error: "ILLEGAL_STATE", Verb: fsm.FailingOver, Sequence: 1, Attempt: 4}},
		{"no withdrawal during the truncation", restoring, event{Name: fsm.EventFailover, Facts: fsm.Diverged}, restoring},
		{"withdraw", interrupted, event{Name: fsm.EventFailover, Sequence: 4}, withdrawing},
		{
			"a withdrawn restore stops without a number", withdrawing,
			event{Name: fsm.EventDrained, Offsets: []int64{9}},
			state{Status: "STOPPED", Cause: fsm.FailedOver, Attempt: 4, StopOffsets: []int64{9}},
		},
		{"another failover withdraws nothing", failed, event{Name: fsm.EventFailover}, state{Status: "PENDING_STOPPED", Verb: fsm.FailingOver, Sequence: 2}},
		{
			"another failover stops with a number",
			state{Status: "PENDING_STOPPED", Verb: fsm.FailingOver, Sequence: 2},
			event{Name: fsm.EventDrained},
			state{Status: "STOPPED", Cause: fsm.FailedOver, Sequence: 3},
		},

		{"renew", reversing(3, false), renew, reversing(4, false)},
		{"another stall renews nothing", reversing(3, false), event{Name: fsm.EventStalled}, reversing(3, false)},
		{"a confirmed fence keeps its number", reversing(3, true), renew, reversing(3, true)},
		{"the last number stays", reversing(math.MaxUint32, false), renew, reversing(math.MaxUint32, false)},

		{"an interrupted restore adopts nothing", interrupted, adopt, interrupted},
		{"a lower number is not adopted", state{Status: "ACTIVE", Sequence: 12}, adopt, state{Status: "ACTIVE", Sequence: 12}},
	}
	for _, old := range []state{{Status: "ACTIVE"}, {Status: "PAUSED"}, failed, reversing(3, false)} {
		adopted := old
		adopted.Sequence = 9
		steps = append(steps,
			recoveryStep{"adopt in " + string(old.Status), old, adopt, adopted},
			recoveryStep{"a source that is only back in " + string(old.Status), old, event{Name: fsm.EventSourceBack, Sequence: 9}, old})
	}
	return steps
}

func TestStepsAfterLostData(t *testing.T) {
	for _, s := range recoverySteps() {
		t.Run(s.name, func(t *testing.T) {
			if err := s.check(fsm.Mirror()); err != nil {
				t.Error(err)
			}
		})
	}
}

// A machine remembers an interruption, and one that is given only a status can be told of it.
func TestMachineRepeatsAnInterruptedRestore(t *testing.T) {
	const restorable = fsm.Bidirectional | fsm.PeerReachable | fsm.PeerStopped | fsm.PeerAhead

	remembering := newMachine(t, fsm.Mirror(), "PENDING_RESTORE", fsm.Hooks{})
	if _, err := remembering.Fire(t.Context(), fsm.EventSourceFailed, fsm.Unconfirmed); err != nil {
		t.Fatal(err)
	}
	if _, err := remembering.Fire(t.Context(), fsm.EventTruncateAndRestore, restorable); err != nil {
		t.Error(err)
	}

	told := newMachine(t, fsm.Mirror(), "FAILED", fsm.Hooks{})
	if _, err := told.Fire(t.Context(), fsm.EventTruncateAndRestore, restorable); err == nil {
		t.Error("a FAILED mirror topic is restored")
	}
	if _, err := told.Fire(t.Context(), fsm.EventTruncateAndRestore, restorable|fsm.Interrupted); err != nil {
		t.Error(err)
	}
}

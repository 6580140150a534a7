package fsm_test

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// withdrawnAt returns a topic that has withdrawn its restore from the stop with the number 2.
func withdrawnAt(stops ...int64) fsm.MirrorState {
	return fsm.MirrorState{Status: "STOPPED", Cause: fsm.FailedOver, Attempt: 2, StopOffsets: stops}
}

func stoppedWith(sequence uint32) fsm.MirrorState {
	return fsm.MirrorState{Status: "STOPPED", Cause: fsm.FailedOver, Sequence: sequence, StopOffsets: []int64{5, 50}}
}

func TestRestoreOfATopicThatIsWrittenAgain(t *testing.T) {
	for name, c := range map[string]struct {
		local    fsm.MirrorState
		ends     []int64
		peerStop uint32
		want     link.Code
	}{
		"a new record":                         {withdrawnAt(7, 3), []int64{8, 3}, 2, "written-again"},
		"one below the peer's stop offset":     {withdrawnAt(7, 3), []int64{7, 4}, 2, "written-again"},
		"one in a new partition":               {withdrawnAt(7, 3), []int64{7, 3, 1}, 2, "written-again"},
		"one beside an unknown end":            {withdrawnAt(7, 3), []int64{-1, 4}, 2, "written-again"},
		"one, and the peer is from a backup":   {withdrawnAt(7, 3), []int64{8, 3}, 1, "written-again"},
		"no new record":                        {withdrawnAt(7, 3), []int64{7, 3}, 2, ""},
		"an empty new partition":               {withdrawnAt(7, 3), []int64{7, 3, 0}, 2, ""},
		"no ends":                              {withdrawnAt(7, 3), nil, 2, ""},
		"an unknown end":                       {withdrawnAt(7, 3), []int64{-1, 3}, 2, ""},
		"no stop offsets":                      {withdrawnAt(), []int64{8, 3}, 2, ""},
		"an unknown stop offset":               {withdrawnAt(-1, 3), []int64{8, 3}, 2, ""},
		"the peer has stopped again":           {withdrawnAt(7, 3), []int64{8, 3}, 3, ""},
		"an ordinary stop":                     {stoppedWith(1), []int64{8, 60}, 2, ""},
		"an ordinary topic after a forced end": {fsm.MirrorState{Status: fsm.Regular, Attempt: 2}, []int64{8, 60}, 2, ""},
		"the later stop":                       {stoppedWith(3), []int64{8, 60}, 2, "peer-not-ahead"},
	} {
		t.Run(name, func(t *testing.T) {
			peer := fsm.PeerView{Answered: true, Half: twoWay, MirroredThis: true, Topic: stoppedWith(c.peerStop)}
			e := fsm.MirrorEvent{Name: fsm.EventTruncateAndRestore}
			e = fsm.DeriveMirrorEvent(e, c.local, working, twoWay, fsm.Observation{Peer: peer, EndOffsets: c.ends})

			_, v := fsm.StepMirror(c.local, e, fsm.SafePolicy())
			if v.Code != c.want {
				t.Errorf("the restore has the code %q, want %q", v.Code, c.want)
			}
			if rejected, ok := errors.AsType[*fsm.TransitionError](v.Err(fsm.Mirror(), e.Name)); ok && rejected.Retryable() {
				t.Errorf("%s is retryable, but never passes by itself", v.Code)
			}
		})
	}
}

func TestPlansAndWrittenAgain(t *testing.T) {
	isRestore := func(s fsm.PlanStep) bool { return s.Event == fsm.EventTruncateAndRestore }
	plan := func(local, peer fsm.MirrorState, goal fsm.Goal, always fsm.Facts) []fsm.PlanStep {
		t.Helper()
		steps, err := fsm.Plan(fsm.TopicPair{Local: local, Peer: peer}, goal, fsm.Conditions{AcceptLoss: true, Always: always})
		if err != nil {
			t.Fatal(err)
		}
		return steps
	}

	if first := plan(withdrawnAt(7), stoppedWith(2), fsm.GoalMirror, 0)[0]; !isRestore(first) || !first.Needs.Forbid.Has(fsm.WrittenAgain) {
		t.Errorf("the plan begins with %q, want a restore that names the fact", first)
	}
	for _, goal := range []fsm.Goal{fsm.GoalMirror, fsm.GoalSource} {
		if steps := plan(withdrawnAt(7), stoppedWith(2), goal, fsm.WrittenAgain); slices.ContainsFunc(steps, isRestore) {
			t.Errorf("the plan to %s is %q, want no restore", goal, steps)
		}
		if steps := plan(stoppedWith(2), withdrawnAt(7), goal, fsm.WrittenAgain); slices.ContainsFunc(steps, isRestore) {
			t.Errorf("seen from the other cluster, the plan to %s is %q, want no restore", goal, steps)
		}
	}

	if steps := plan(stoppedWith(0), stoppedWith(2), fsm.GoalMirror, fsm.WrittenAgain); slices.ContainsFunc(steps, isRestore) {
		t.Errorf("without the number of the restore the plan is %q, want no restore", steps)
	}

	_, err := fsm.Plan(fsm.TopicPair{Local: withdrawnAt(7), Peer: stoppedWith(2)}, fsm.GoalMirror, fsm.Conditions{AcceptLoss: true, Always: fsm.WrittenAgain, NoDeletion: true})
	if err == nil || !strings.Contains(err.Error(), "since its restore was withdrawn") {
		t.Errorf("without a deletion the error is %v, want one that names the fact", err)
	}

	for _, local := range []fsm.MirrorState{{Status: fsm.Regular, Attempt: 3}, stoppedWith(1), withdrawnAt(7)} {
		usual := plan(local, stoppedWith(3), fsm.GoalMirror, 0)
		if !isRestore(usual[0]) || usual[0].Needs.Forbid.Has(fsm.WrittenAgain) {
			t.Errorf("%+v: the plan begins with %q, want a restore that does not name the fact", local, usual[0])
		}
		if got := plan(local, stoppedWith(3), fsm.GoalMirror, fsm.WrittenAgain); !reflect.DeepEqual(got, usual) {
			t.Errorf("%+v: the fact changes the plan to %q", local, got)
		}
	}
}

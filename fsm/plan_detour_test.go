package fsm_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// Two ways may pass through the same statuses with different records. The shorter one must not hide the one that
// spares the peer, because only that one is allowed.
func TestAPlanTakesADetourThatSparesThePeer(t *testing.T) {
	from := withError(pairOf(link.MirrorFailed, link.MirrorActive), link.MirrorUnexpectedTruncation)
	for _, goal := range []fsm.Goal{"PENDING_SETUP_FOR_RESTORE", "PENDING_RESTORE"} {
		steps, err := fsm.Plan(from, goal, fsm.Conditions{AcceptLoss: true})
		if err != nil || slices.ContainsFunc(steps, func(s fsm.PlanStep) bool { return s.Side == fsm.Peer && s.LosesRecords }) {
			t.Errorf("to %s: %q, %v", goal, brief(steps), err)
		}
		follow(t, string(goal), from, goal, fsm.Conditions{AcceptLoss: true}, steps)
	}
}

// A fenced source has records of its own until its peer has caught up, so a plan copies them before it deletes it.
func TestAPlanCopiesAFencedSourceBeforeItsDeletion(t *testing.T) {
	from := fsm.TopicPair{
		Local: fsm.MirrorState{Status: link.MirrorPendingMirror, Verb: fsm.ReversingToStart, Attempt: 1},
		Peer:  stored(link.MirrorFailed),
	}
	steps, err := fsm.Plan(from, "PENDING_SETUP_FOR_RESTORE", fsm.Conditions{AcceptLoss: true})
	if err != nil {
		t.Fatal(err)
	}

	copied := slices.IndexFunc(steps, func(s fsm.PlanStep) bool { return s.Side == fsm.Peer && s.Needs.Need.Has(fsm.CaughtUp) })
	deleted := slices.IndexFunc(steps, func(s fsm.PlanStep) bool { return s.Side == fsm.Local && s.Event == fsm.EventDeleteTopic })
	if copied < 0 || deleted < copied {
		t.Errorf("got %q, want the peer to catch up, and then the deletion", brief(steps))
	}
}

// A truncation leaves an ordinary mirror topic: the records that it has removed have no effect on the later steps.
func TestAPlanGoesOnAfterATruncationAsForAMirrorTopic(t *testing.T) {
	restoring := fsm.MirrorState{Status: link.MirrorPendingRestore, Verb: fsm.Restoring}
	restored, _ := fsm.StepMirror(restoring, fsm.MirrorEvent{Name: fsm.EventTruncated}, fsm.Policy{})
	local := fsm.MirrorState{Status: link.MirrorPendingSetupForRestore, Verb: fsm.Restoring}
	c := fsm.Conditions{AcceptLoss: true, Always: fsm.GroupActive, Never: fsm.CaughtUp}

	whole, err := fsm.Plan(fsm.TopicPair{Local: local, Peer: restoring}, fsm.GoalSource, c)
	if err != nil {
		t.Fatal(err)
	}
	rest, err := fsm.Plan(fsm.TopicPair{Local: local, Peer: restored}, fsm.GoalSource, c)
	if err != nil || whole[0].Event != fsm.EventTruncated || brief(whole[1:]) != brief(rest) {
		t.Errorf("the plan is %q, and after the truncation %q, %v", brief(whole), brief(rest), err)
	}
}

// A topic that had FAILED is deleted anyway, so it need not finish its failover first.
func TestAPlanHasNoNeedlessWaitBeforeADeletion(t *testing.T) {
	from := fsm.TopicPair{
		Local: fsm.MirrorState{Status: link.MirrorPendingStopped, Verb: fsm.FailingOver, Attempt: 3, Error: link.MirrorIllegalState},
		Peer:  fsm.MirrorState{Status: link.MirrorPendingMirror, Verb: fsm.ReversingToPause, Sequence: 2, Attempt: 3},
	}
	steps, err := fsm.Plan(from, fsm.GoalMirror, fsm.Conditions{AcceptLoss: true})
	if err != nil {
		t.Fatal(err)
	}

	drains := slices.ContainsFunc(steps, func(s fsm.PlanStep) bool { return s.Event == fsm.EventDrained })
	if drains || len(steps) != 3 {
		t.Errorf("got %q, want a deletion, the end of the peer's reversal, and a creation", brief(steps))
	}
}

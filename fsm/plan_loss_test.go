package fsm_test

import (
	"errors"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestPlansWithoutAcceptLoss(t *testing.T) {
	cut := fsm.Conditions{Never: fsm.PeerReachable}
	for name, c := range map[string]struct {
		local, peer link.MirrorStatus
		goal        fsm.Goal
		c           fsm.Conditions
		want        string
	}{
		"a promotion":            {link.MirrorActive, "", fsm.GoalWritable, fsm.Conditions{}, byPromote},
		"a careful promotion":    {link.MirrorActive, "", fsm.GoalWritable, fsm.Conditions{Policy: fsm.SafePolicy(), NoDeletion: true, NoFailover: true}, byPromote},
		"a reversal":             {link.MirrorActive, "", fsm.GoalSource, fsm.Conditions{}, byReverse},
		"an outage is awaited":   {link.MirrorSourceUnavailable, "", fsm.GoalWritable, fsm.Conditions{}, "link-~probe-succeeded " + byPromote},
		"a declared outage":      {link.MirrorActive, "", fsm.GoalWritable, cut, byFailover},
		"the deletion as a goal": {link.MirrorActive, "", fsm.GoalGone, fsm.Conditions{}, "delete-topic!"},
		"and as a status":        {link.MirrorFailed, "", "ABSENT", fsm.Conditions{}, "delete-topic!"},
		"one of two stops goes":  {link.MirrorStopped, link.MirrorStopped, fsm.GoalGone, fsm.Conditions{}, "delete-topic!"},
		"two stops are writable": {link.MirrorStopped, link.MirrorStopped, fsm.GoalWritable, fsm.Conditions{}, ""},
		"a restore under way":    {link.MirrorPendingRestore, "", fsm.GoalMirror, fsm.Conditions{}, "~truncated"},
	} {
		t.Run(name, func(t *testing.T) {
			if steps, err := fsm.Plan(fsm.LikelyPair(c.local, c.peer), c.goal, c.c); err != nil || brief(steps) != c.want {
				t.Errorf("got %q, %v; want %q", brief(steps), err, c.want)
			}
		})
	}
}

func TestAWayThatLosesRecordsNamesAcceptLoss(t *testing.T) {
	const consent = "each way can lose records, and AcceptLoss is not set"
	for name, c := range map[string]struct {
		local, peer link.MirrorStatus
		goal        fsm.Goal
		c           fsm.Conditions
		want        string
	}{
		"a deletion":           {link.MirrorFailed, "", fsm.GoalMirror, fsm.Conditions{}, consent},
		"a failover":           {link.MirrorFailed, "", fsm.GoalWritable, fsm.Conditions{}, consent},
		"a restore":            {fsm.Regular, link.MirrorStopped, fsm.GoalSource, fsm.Conditions{}, consent},
		"the peer's restore":   {link.MirrorStopped, "", fsm.GoalSource, fsm.Conditions{}, consent},
		"an excluded deletion": {fsm.Regular, fsm.Regular, fsm.GoalMirror, fsm.Conditions{NoDeletion: true}, "the deletion of a topic is excluded; " + consent},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := fsm.Plan(fsm.LikelyPair(c.local, c.peer), c.goal, c.c)
			if no, ok := errors.AsType[*fsm.PlanError](err); !ok || strings.Join(no.Reasons, "; ") != c.want {
				t.Errorf("got %v, want no plan because %s", err, c.want)
			}
		})
	}
}

// The statuses don't show which topic stopped last, so no plan chooses the one that loses its records.
func TestTwoStopsHaveNoOrder(t *testing.T) {
	from := fsm.LikelyPair(link.MirrorStopped, link.MirrorStopped)
	for _, goal := range []fsm.Goal{fsm.GoalSource, fsm.GoalMirror, "ACTIVE", "PAUSED", "PENDING_RESTORE"} {
		for _, c := range []fsm.Conditions{{}, {AcceptLoss: true}, {AcceptLoss: true, Never: fsm.Bidirectional}} {
			if steps, err := fsm.Plan(from, goal, c); err == nil || !strings.Contains(err.Error(), "which topic stopped last is unknown") {
				t.Errorf("to %s with %+v: %q, %v; want an error about the order", goal, c, brief(steps), err)
			}
		}
	}

	from.Peer.Sequence = 1
	if steps, err := fsm.Plan(from, fsm.GoalMirror, fsm.Conditions{AcceptLoss: true}); brief(steps) != byRestore {
		t.Errorf("with a number for the later stop: %q, %v; want a restore", brief(steps), err)
	}
}

func TestNoPlanLosesRecordsUnasked(t *testing.T) {
	halves := rapid.OneOf(rapid.Just(fsm.HalfState{}), fsmtest.HalfStates())
	rapid.Check(t, func(t *rapid.T) {
		from := fsm.TopicPair{Local: fsmtest.MirrorStates().Draw(t, "local"), Peer: fsmtest.MirrorStates().Draw(t, "peer")}
		if rapid.Bool().Draw(t, "only the statuses") {
			from = fsm.LikelyPair(from.Local.Status, from.Peer.Status)
		}
		from.LocalLink, from.PeerLink = halves.Draw(t, "local half"), halves.Draw(t, "peer half")
		c := fsm.Conditions{
			Never:  rapid.SampledFrom([]fsm.Facts{0, 0, fsm.PeerReachable, fsm.Bidirectional, fsm.CaughtUp}).Draw(t, "never"),
			Always: rapid.SampledFrom([]fsm.Facts{0, 0, fsm.Prefixed, fsm.GroupActive}).Draw(t, "always"),
			Policy: fsm.Policy{MidReverseFailover: fsm.MidReverse(rapid.IntRange(0, 2).Draw(t, "mid-reverse")), Strict: rapid.Bool().Draw(t, "strict")},
		}
		goal := rapid.OneOf(rapid.SampledFrom(fsm.Goals()[:4]), rapid.SampledFrom(fsm.Goals())).Draw(t, "goal")

		steps, err := fsm.Plan(from, goal, c)
		if err != nil && !errors.Is(err, fsm.ErrNoPlan) {
			t.Fatal(err)
		}
		for _, s := range steps {
			var isAllowed bool
			switch s.Event {
			case fsm.EventDeleteTopic:
				isAllowed = s.Side == fsm.Local && (goal == fsm.GoalGone || goal == "ABSENT")
			case fsm.EventFailover:
				isAllowed = c.Never.Has(fsm.PeerReachable)
			case fsm.EventTruncateAndRestore:
			case fsm.EventTruncated:
				isAllowed = s.Wait
			default:
				isAllowed = !s.LosesRecords
			}
			if !isAllowed {
				t.Fatalf("nobody has allowed the step %q of the plan %q", s, brief(steps))
			}
		}
	})
}

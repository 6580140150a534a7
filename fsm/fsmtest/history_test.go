package fsmtest_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/link"
)

func wantComplaint(t *testing.T, table *fsm.Table, target fsmtest.Target, want string) {
	t.Helper()
	tb := &complaints{}
	fsmtest.Run(tb, table, target)
	if !strings.Contains(strings.Join(tb.list, "\n"), want) {
		t.Errorf("%q, want %q", tb.list, want)
	}
}

func TestWrongStateOfMirrorTopicIsFound(t *testing.T) {
	type (
		state = fsm.MirrorState
		event = fsm.MirrorEvent
	)
	for name, c := range map[string]struct {
		spoil func(before state, e event, next *state)
		want  string
	}{
		"a failover does not override a promotion": {func(before state, e event, next *state) {
			if e.Name == fsm.EventFailover && before.Verb == fsm.Promoting {
				*next = before
			}
		}, "after create, promote: {Name: failover"},
		"a promotion is stored as a failover": {func(_ state, _ event, next *state) {
			if next.Verb == fsm.Promoting {
				next.Verb = fsm.FailingOver
			}
		}, "has Verb"},
		"the peer is never told": {func(_ state, e event, next *state) {
			next.PeerWaits = next.PeerWaits && e.Name != fsm.EventDrained
		}, `has PeerWaits "false", want "true"`},
		"the reason is lost":     {func(_ state, _ event, next *state) { next.Error = "" }, `has Error ""`},
		"stops are not numbered": {func(_ state, _ event, next *state) { next.Sequence = 0 }, `has Sequence "0"`},
		"one partition is kept": {func(_ state, _ event, next *state) {
			next.StopOffsets = next.StopOffsets[:min(len(next.StopOffsets), 1)]
		}, "has StopOffsets"},
		"a deletion forgets the attempt": {func(_ state, _ event, next *state) {
			if next.Status == fsm.Absent {
				next.Attempt = 0
			}
		}, `has Attempt "0"`},
		"old offsets are overwritten in place": {func(before state, e event, next *state) {
			if next.Status != before.Status {
				clear(before.StopOffsets)
			}
		}, "modifies the offsets"},
	} {
		t.Run(name, func(t *testing.T) {
			wantComplaint(t, fsm.Mirror(), fsmtest.MirrorTarget(func(s state, e event, p fsm.Policy) (state, fsm.Verdict) {
				next, verdict := fsm.StepMirror(s, e, p)
				c.spoil(s, e, &next)
				return next, verdict
			}), c.want)
		})
	}
}

func TestWrongStateOfLinkIsFound(t *testing.T) {
	for name, c := range map[string]struct {
		spoil func(before fsm.HalfState, e fsm.LinkEvent, next *fsm.HalfState)
		want  string
	}{
		"a good probe keeps the count": {func(before fsm.HalfState, e fsm.LinkEvent, next *fsm.HalfState) {
			if e.Name == fsm.EventProbeOK {
				next.Failures = before.Failures
			}
		}, "has Failures"},
		"a good probe keeps the error": {func(before fsm.HalfState, e fsm.LinkEvent, next *fsm.HalfState) {
			if e.Name == fsm.EventProbeOK {
				next.Error = before.Error
			}
		}, "has Error"},
		"every event sets the time": {func(_ fsm.HalfState, e fsm.LinkEvent, next *fsm.HalfState) { next.Since = e.At }, "has Since"},
	} {
		t.Run(name, func(t *testing.T) {
			wantComplaint(t, fsm.Link(), fsmtest.LinkTarget(func(s fsm.HalfState, e fsm.LinkEvent) (fsm.HalfState, fsm.Verdict) {
				next, verdict := fsm.StepLink(s, e)
				c.spoil(s, e, &next)
				return next, verdict
			}), c.want)
		})
	}
}

func TestLostMessageOfTaskIsFound(t *testing.T) {
	wantComplaint(t, fsm.Task(), fsmtest.TaskTarget(func(s fsm.TaskStatus, e fsm.Event, f fsm.Facts, code link.TaskErrorCode, _ string) (fsm.TaskStatus, fsm.Verdict) {
		return fsm.StepTask(s, e, f, code, "")
	}), `has Message ""`)
}

// An implementation of its own has its own texts, and may not wait for fences.
func TestOtherRightStepFunctionsPass(t *testing.T) {
	fsmtest.Run(t, fsm.Mirror(), fsmtest.MirrorTarget(func(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
		s.Unfenced, p.AwaitFence = false, false
		next, verdict := fsm.StepMirror(s, e, p)
		next.StopOffsets = append([]int64{}, next.StopOffsets...)
		return next, fsm.Verdict{Outcome: fsm.Outcome{Verdict: verdict.Verdict}}
	}))

	fsmtest.Run(t, fsm.Task(), fsmtest.TaskTarget(func(s fsm.TaskStatus, e fsm.Event, f fsm.Facts, code link.TaskErrorCode, text string) (fsm.TaskStatus, fsm.Verdict) {
		next, verdict := fsm.StepTask(s, e, f, code, text)
		if verdict.Verdict == fsm.Accept && next.Error == link.TaskMisconfigurationError {
			next.Message = "set the filters"
		}
		return next, verdict
	}))
}

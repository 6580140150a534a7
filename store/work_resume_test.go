package store_test

import (
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func TestWorkSaysWhetherARestoreIsResumed(t *testing.T) {
	runScripted(t, "not if it has seen the request", func(t *testing.T, s *scripted) {
		loop := s.startWork(s.seam().Work(t.Context(), nil))
		s.makeRestoring()
		s.fenceAndFindOffsets()
		work := loop.after(0).has["T"]
		wantValue(t, "status", work.Mirror.Status, link.MirrorPendingRestore)
		wantValue(t, "Resumed", work.Resumed, false)
	})
	runScripted(t, "otherwise from the fence until the truncation", func(t *testing.T, s *scripted) {
		s.makeRestoring()
		loop := s.startWork(s.seam().Work(t.Context(), nil))
		wantValue(t, "Resumed before the fence", loop.after(0).has["T"].Resumed, false)
		s.fenceAndFindOffsets()
		wantValue(t, "Resumed after the fence", loop.after(0).has["T"].Resumed, true)
		s.must(s.report(fsm.MirrorEvent{Name: fsm.EventTruncated}))
		wantValue(t, "Resumed after the truncation", loop.after(0).has["T"].Resumed, false)
	})
	runScripted(t, "the name of an actor is no request", func(t *testing.T, s *scripted) {
		s.makeRestoring()
		loop := s.startWork(s.seam().Work(t.Context(), nil))
		ctx := store.WithActor(t.Context(), string(fsm.EventTruncateAndRestore))
		s.must(s.cluster.Done(ctx, s.duty(fsm.Fence), fsm.MirrorEvent{Name: fsm.EventFenced}))
		wantErrorIs(t, s.deliver(fsm.FindTruncationOffsets), nil)
		wantValue(t, "Resumed", loop.after(0).has["T"].Resumed, true)
	})
	runScripted(t, "if the record of an ended restore returns", func(t *testing.T, s *scripted) {
		loop := s.startWork(s.seam().Work(t.Context(), nil))
		s.makeRestoring()
		s.fenceAndFindOffsets()
		old, err := s.backend.Get(t.Context(), "c/a/m/"+scriptedLinkID.String()+"/T")
		wantErrorIs(t, err, nil)
		s.must(s.report(fsm.MirrorEvent{Name: fsm.EventTruncated}))

		s.must(s.backend.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: old.Key, Value: old.Value}}}))
		wantValue(t, "Resumed", loop.after(0).has["T"].Resumed, true)
	})
}

func TestMayResumeBeforeTheOffsetsAreKnown(t *testing.T) {
	for name, edit := range map[string]func(*store.Options){"with a name": func(*store.Options) {}, "without a name": withoutHostName} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeRestoring()
			s.must(s.report(fsm.MirrorEvent{Name: fsm.EventFenced}))
			s.restart(edit)

			may, err := s.seam().MayResume(t.Context(), s.duty(fsm.FindTruncationOffsets))
			wantErrorIs(t, err, nil)
			wantValue(t, "MayResume", may, false)
			wantValue(t, "status", s.mirror().Status, link.MirrorFailed)
		})
	}
}

func TestMayResumeNeedsTheEndOfEachPartition(t *testing.T) {
	for end, want := range map[int64]error{5: nil, store.UnknownOffset: store.ErrNotYet} {
		runScripted(t, fmt.Sprint("end=", end), func(t *testing.T, s *scripted) {
			s.makeRestoring()
			s.fenceAndFindOffsets()
			s.local.StartOffsets, s.local.EndOffsets = []int64{0}, []int64{end}

			may, err := s.seam().MayResume(t.Context(), s.duty(fsm.Truncate))
			wantErrorIs(t, err, want)
			wantValue(t, "MayResume", may, want == nil)
		})
	}
}

func TestAnOutdatedDutyDoesNotStandForATruncation(t *testing.T) {
	runScripted(t, "find-truncation-offsets", func(t *testing.T, s *scripted) {
		s.makeRestoring()
		outdated := s.duty(fsm.FindTruncationOffsets)
		s.fenceAndFindOffsets()
		s.must(s.seam().MayResume(t.Context(), outdated))
		wantValue(t, "status", s.mirror().Status, link.MirrorPendingRestore)
	})
}

func TestATruncationIsNotResumedIfTheLogIsUnreadable(t *testing.T) {
	runScripted(t, "nor is it interrupted", func(t *testing.T, s *scripted) {
		s.makeRestoring()
		s.fenceAndFindOffsets()
		s.localErr = errNoRoute

		if may, err := s.seam().MayResume(t.Context(), s.duty(fsm.Truncate)); may || err == nil {
			t.Errorf("MayResume returns %v, %v; want false and an error", may, err)
		}
		wantValue(t, "status", s.mirror().Status, link.MirrorPendingRestore)
	})
}

// The restore is requested for the peer's stop number 5.
func TestARestoreIsInterruptedIfThePeerIsNoLongerAhead(t *testing.T) {
	for sequence, want := range map[uint32]link.MirrorStatus{3: link.MirrorFailed, 4: link.MirrorFailed, 5: link.MirrorPendingRestore} {
		runScripted(t, fmt.Sprint("stop ", sequence), func(t *testing.T, s *scripted) {
			s.makeRestorable()
			s.peer.Topic.Sequence, s.peer.Topic.HighSequence = 5, 5
			s.must(s.alter(link.TruncateAndRestore))

			s.peer.Topic.Sequence, s.peer.Topic.HighSequence = sequence, sequence
			s.fenceAndFindOffsets()
			wantValue(t, "status", s.mirror().Status, want)
		})
	}
}

// Only the store itself knows that a restore is unconfirmed, or that a source is ahead.
func TestAReportCannotClaimLostData(t *testing.T) {
	runScripted(t, "an unconfirmed restore", func(t *testing.T, s *scripted) {
		s.makeRestoring()
		s.must(s.report(fsm.MirrorEvent{Name: fsm.EventSourceFailed, Facts: fsm.Unconfirmed}))
		wantValue(t, "status", s.mirror().Status, link.MirrorPendingSetupForRestore)
	})
	runScripted(t, "a source that is ahead", func(t *testing.T, s *scripted) {
		s.makeActive()
		s.must(s.report(fsm.MirrorEvent{Name: fsm.EventSourceBack, Facts: fsm.SourceAhead, Sequence: 8}))
		wantValue(t, "sequence number", s.mirror().State.Sequence, 0)
	})
}

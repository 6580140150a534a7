package store_test

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

var (
	hole      = store.Loss{Kind: link.LossProved, Partition: 1, From: 3, To: 5, Count: 2}
	suspicion = store.Loss{Kind: link.LossSuspected, From: 7, To: 9}
	foundEnds = store.SourceEnds{Offsets: []int64{9, 6}, At: time.UnixMilli(5000).UTC()}
)

// reportLosses replaces the typed losses of T, as a host does.
func (s *scripted) reportLosses(list ...store.Loss) {
	state := s.mirror().Copy
	losses := store.Losses{}
	if state.Losses != nil {
		losses = *state.Losses
	}
	losses.List, losses.Found, losses.Suspicion = list, foundEnds, "it was behind"
	state.FirstOffsets, state.Losses = []int64{0, 0}, &losses
	s.must(s.seam().ReportCopy(s.t.Context(), s.anyDuty(), state))
}

func (s *scripted) acceptLoss() (store.Mirror, error) {
	return s.cluster.AcceptLoss(s.t.Context(), "L", "T", s.mirror().Revision)
}

func TestTheTextOfALossFollowsItsOffsets(t *testing.T) {
	const removed = "the source topic has removed the offsets 3 to 4 of partition 1 before they were copied"
	const deleted = "it may have keys that the compacted source topic has deleted: it was behind; it has copied partition 0 from offset 7 since"
	for name, c := range map[string]struct {
		list []store.Loss
		kind link.LossKind
		text string
	}{
		"a hole":         {[]store.Loss{hole}, link.LossProved, removed},
		"two partitions": {[]store.Loss{hole, {Kind: link.LossProved, Partition: 2, To: 1, Count: 1}}, link.LossProved, removed + " (2 partitions lack records)"},
		"a suspicion":    {[]store.Loss{suspicion}, link.LossSuspected, deleted},
		"both":           {[]store.Loss{suspicion, hole}, link.LossProved, removed + "; " + deleted},
		"undecided":      {[]store.Loss{{From: 3, To: 5, Count: 2, Skipping: true}}, "", ""},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeActive()
			s.reportLosses(c.list...)
			got := s.mirror().Copy
			wantValue(t, "kind", got.LossKind(), c.kind)
			wantValue(t, "text", got.Loss, c.text)
			wantValue(t, "list", got.Losses.List, c.list)
			wantValue(t, "first offsets", got.FirstOffsets, []int64{0, 0})

			s.must(nil, s.cluster.Import(t.Context(), strings.NewReader(s.exportAndEmpty())))
			wantValue(t, "after an import", s.mirror().Copy, got)

			s.reportLosses()
			wantValue(t, "text after its end", s.mirror().Copy.Loss, "")
		})
	}
}

func TestALossWithoutOffsetsStaysUntilItIsAccepted(t *testing.T) {
	runScripted(t, "beside a hole that passes", func(t *testing.T, s *scripted) {
		s.makeActive()
		s.must(s.seam().ReportCopy(t.Context(), s.anyDuty(), store.CopyState{Loss: "a gap"}))
		s.reportLosses(hole)
		s.reportLosses()
		wantValue(t, "text", s.mirror().Copy.Loss, "a gap")
		wantErrorIs(t, second(s.alter(link.Promote)), fsm.ErrRejected)

		s.must(s.acceptLoss())
		wantValue(t, "kind", s.mirror().Copy.LossKind(), link.LossAccepted)
		wantErrorIs(t, second(s.alter(link.ReverseAndStart)), fsm.ErrRejected)
		s.must(s.alter(link.Promote))
	})
	runScripted(t, "of a program that knows only the text", func(t *testing.T, s *scripted) {
		s.makeActive()
		s.reportLosses(hole)
		text := s.mirror().Copy.Loss
		s.must(s.seam().ReportCopy(t.Context(), s.anyDuty(), store.CopyState{Loss: text}))
		wantValue(t, "text", s.mirror().Copy.Loss, text)
	})
}

func TestAVerbUnderALoss(t *testing.T) {
	drained := fsm.MirrorEvent{Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced}
	runScripted(t, "a promotion is rejected with the fixed word", func(t *testing.T, s *scripted) {
		s.makePaused()
		s.reportLosses(suspicion)
		_, err := s.alter(link.Promote)
		refusal, _ := errors.AsType[*store.Refusal](err)
		wantValue(t, "status", refusal.Status, 400)
		wantValue(t, "kind", link.LossOf(refusal.Message), link.LossSuspected)
	})
	runScripted(t, "a promotion does not end, whatever its host reports", func(t *testing.T, s *scripted) {
		s.makeActive()
		s.must(s.alter(link.Promote))
		s.reportLosses(hole)
		wantErrorIs(t, second(s.report(drained)), fsm.ErrRejected)

		s.must(s.seam().ReportReason(t.Context(), s.anyDuty(), link.LinkTaskError{ErrorCode: link.TaskErrorUnknown, ErrorMessage: "Lost: a hole"}))
		s.reportLosses()
		wantValue(t, "reason after the loss has passed", s.mirror().State.Transition, "")
		s.must(s.report(drained))
	})
	for name, prepare := range map[string]func(*scripted){"before the fence": (*scripted).makeReversing, "behind it": (*scripted).makeDraining} {
		runScripted(t, "a reversal is given up "+name, func(t *testing.T, s *scripted) {
			prepare(s)
			s.reportLosses(hole)
			wantValue(t, "status", s.mirror().Status, link.MirrorActive)
			wantValue(t, "number that the peer is told", s.duty(fsm.TellPeerAborted).Sequence, 1)
		})
	}
	runScripted(t, "a host can't claim a loss by a fact", func(t *testing.T, s *scripted) {
		s.makeReversing()
		s.must(s.report(fsm.MirrorEvent{Name: fsm.EventStalled, Facts: fsm.LossOpen}))
		wantValue(t, "status", s.mirror().Status, link.MirrorPendingSynchronize)
	})
}

// failoverRights allows failovers, except that of one topic or, for an empty name, of a whole link.
type failoverRights struct{ deniedTopic string }

func (r failoverRights) Authorize(_ context.Context, a store.Action) error {
	if a.Operation == link.Operation(link.Failover) && a.Topic == r.deniedTopic {
		return errors.New("denied")
	}
	return nil
}

func TestAcceptLoss(t *testing.T) {
	runScripted(t, "makes the found ends the accepted ones", func(t *testing.T, s *scripted) {
		s.makeActive()
		s.reportLosses(suspicion, hole)
		m, err := s.acceptLoss()
		wantErrorIs(t, err, nil)
		wantValue(t, "result", m, s.mirror())
		wantValue(t, "text", m.Copy.Loss, "")
		wantValue(t, "ends", m.Copy.Losses.Accepted, foundEnds)
		wantValue(t, "list", m.Copy.Losses.List, []store.Loss{{Kind: link.LossAccepted, Partition: 1, From: 3, To: 5, Count: 2}})

		again, err := s.acceptLoss()
		wantErrorIs(t, err, nil)
		wantValue(t, "revision after a second call", again.Revision, m.Revision)
	})
	runScripted(t, "needs the revision that the operator saw", func(t *testing.T, s *scripted) {
		s.makeActive()
		s.reportLosses(suspicion)
		seen := s.mirror().Revision
		s.reportLosses(suspicion, hole)
		wantErrorIs(t, second(s.cluster.AcceptLoss(t.Context(), "L", "T", seen)), kv.ErrConflict)
		wantErrorIs(t, second(s.cluster.AcceptLoss(t.Context(), "L", "T", 0)), store.ErrInvalidRequest)
		wantValue(t, "kind", s.mirror().Copy.LossKind(), link.LossProved)
	})
	for topic, want := range map[string]error{"": store.ErrUnauthorized, "T": store.ErrUnauthorized, "other": nil} {
		runScripted(t, "without the right to fail over "+topic, func(t *testing.T, s *scripted) {
			s.makeActive()
			s.reportLosses(hole)
			s.restart(func(o *store.Options) { o.Authorizer = failoverRights{topic} })
			wantErrorIs(t, second(s.acceptLoss()), want)
		})
	}
	runScripted(t, "is rejected for a FAILED topic", func(t *testing.T, s *scripted) {
		s.makeFailed()
		s.reportLosses(hole)
		wantErrorIs(t, second(s.acceptLoss()), fsm.ErrRejected)
	})
}

func TestImpossibleLossesAreRejected(t *testing.T) {
	runScripted(t, "in a report", func(t *testing.T, s *scripted) {
		s.makeActive()
		for _, loss := range []store.Loss{{Kind: "new"}, {Partition: -1}, {From: 5, To: 3}, {From: -1}, {Count: -1}} {
			state := store.CopyState{Losses: &store.Losses{List: []store.Loss{loss}}}
			wantErrorIs(t, second(s.seam().ReportCopy(t.Context(), s.anyDuty(), state)), store.ErrInvalidRequest)
		}
	})
	runScripted(t, "in an export", func(t *testing.T, s *scripted) {
		s.makeActive()
		s.reportLosses(hole)
		edited := bytes.Replace([]byte(s.exportAndEmpty()), []byte(`"to":5`), []byte(`"to":1`), 1)
		wantErrorIs(t, s.cluster.Import(t.Context(), bytes.NewReader(edited)), store.ErrInvalidRequest)
	})
}

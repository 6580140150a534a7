package store_test

import (
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestARejectedReverseIsRenewedOnlyIfItsFenceWasReleased(t *testing.T) {
	for name, c := range map[string]struct {
		edit    func(*store.PeerTopic)
		attempt uint32
		reason  link.TaskErrorCode
	}{
		"released":              {func(*store.PeerTopic) {}, 2, ""},
		"never fenced":          {func(p *store.PeerTopic) { p.HighSequence = 0 }, 1, link.TaskInvalidRequest},
		"a later reverse":       {func(p *store.PeerTopic) { p.HighSequence = 2 }, 1, link.TaskInvalidRequest},
		"the reverse has ended": {func(p *store.PeerTopic) { p.Sequence = 1 }, 1, link.TaskInvalidRequest},
		"a mirror topic":        {func(p *store.PeerTopic) { p.Status = link.MirrorActive }, 1, link.TaskInvalidRequest},
		"another link's topic":  {func(p *store.PeerTopic) { p.OtherLink = true }, 1, link.TaskInvalidRequest},
		"a replaced topic":      {func(p *store.PeerTopic) { p.ID = "new" }, 1, link.TaskInvalidRequest},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeReversing()
			duty := s.startWork(s.seam().Work(t.Context(), nil)).after(0).has["T"].Duties[1]
			s.peer.ReplyErr, s.peer.Topic.HighSequence = fsm.ErrRejected, 1
			c.edit(s.peer.Topic)

			err := s.seam().Deliver(t.Context(), duty, nil)
			wantValue(t, "the duty remains", errors.Is(err, store.ErrNotYet), c.attempt == 1)
			wantValue(t, "attempt", s.mirror().State.Attempt, c.attempt)
			wantValue(t, "reason", s.mirror().State.Transition, c.reason)
		})
	}
	runScripted(t, "no answer about the topic", func(t *testing.T, s *scripted) {
		s.makeReversing()
		s.peer.ReplyErr, s.peer.TopicErr = fsm.ErrRejected, errNoRoute
		wantErrorIs(t, s.deliver(fsm.AskPeerToReverse), store.ErrPeerUnreachable)
	})
}

func TestAdoptSequence(t *testing.T) {
	for name, c := range map[string]struct {
		offered, stored uint32
		err             error
	}{
		"higher":            {5, 5, nil},
		"lower":             {1, 2, nil},
		"the greatest lead": {1_048_578, 1_048_578, nil},
		"too far ahead":     {1_048_579, 2, store.ErrRemoteInvalid},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.peer.Topic.HighSequence = 2
			s.makeActive()
			s.must(s.seam().SourceMissing(t.Context(), "L", "T", nil))

			wantErrorIs(t, second(s.seam().AdoptSequence(t.Context(), new(s.mirror()), c.offered)), c.err)
			wantValue(t, "sequence", s.mirror().State.Sequence, c.stored)
			wantValue(t, "the deadline still runs", s.mirror().SourceMissing, true)
		})
	}
}

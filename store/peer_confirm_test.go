package store_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// Cluster c answers at the address of b, with a copy of b's store.
func TestAnotherClusterDecidesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*scripted)
		call    func(*scripted) error
	}{
		"a creation": {func(*scripted) {}, func(s *scripted) error { return second(s.create()) }},
		"the release of a fence": {(*scripted).makeFenced, func(s *scripted) error {
			s.peer.Topic.HighSequence = 1
			return s.deliver(fsm.WaitForPeer)
		}},
		"a missing half": {(*scripted).makeReversing, func(s *scripted) error {
			s.peer.ReplyErr = store.ErrLinkNotFound
			return s.deliver(fsm.AskPeerToReverse)
		}},
		"an answer with this half's status": {(*scripted).makeReversing, func(s *scripted) error {
			s.peer.Reply.Status = link.MirrorPendingSynchronize
			return s.deliver(fsm.AskPeerToReverse)
		}},
		"a source topic with another id": {(*scripted).makeDraining, func(s *scripted) error {
			s.peer.Topic.ID = "new"
			return second(s.report(drained))
		}},
		"a source topic without the link": {(*scripted).makeDraining, func(s *scripted) error {
			s.peer.Topic.LinkID = link.ID{}
			return second(s.report(drained))
		}},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			c.prepare(s)
			before := s.mirror().Revision
			*s.peer.ID = "c"
			wantErrorIs(t, c.call(s), store.ErrPeerUnreachable)
			wantValue(t, "revision", s.mirror().Revision, before)
		})
	}
}

func TestConfirmationsOfThePeer(t *testing.T) {
	runScripted(t, "a reversal needs none after that of the creation", func(t *testing.T, s *scripted) {
		s.confirmations = 0
		s.makeDraining()
		wantValue(t, "confirmations", s.confirmations, 1)
	})
	runScripted(t, "a probe needs one, even without the other half", func(t *testing.T, s *scripted) {
		s.confirmations, s.peer.HalfErr = 0, store.ErrLinkNotFound
		s.must(s.seam().Probe(t.Context(), "L"))
		wantValue(t, "confirmations", s.confirmations, 1)
	})
	for pause, want := range map[time.Duration]int{999 * time.Millisecond: 0, time.Second: 1} {
		runScripted(t, "a creation "+pause.String()+" after another", func(t *testing.T, s *scripted) {
			s.must(s.cluster.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "first"}, nil))
			time.Sleep(pause)
			s.confirmations = 0
			s.must(s.create())
			wantValue(t, "confirmations", s.confirmations, want)
		})
	}
	runScripted(t, "a fenced topic shares none", func(t *testing.T, s *scripted) {
		s.makeFenced()
		s.confirmations, s.peer.Topic.Status = 0, link.MirrorPendingSynchronize
		wantErrorIs(t, s.deliver(fsm.WaitForPeer), nil)
		wantErrorIs(t, s.deliver(fsm.WaitForPeer), nil)
		wantValue(t, "confirmations", s.confirmations, 2)
	})
}

func TestAProbeChecksTheClusterID(t *testing.T) {
	for id, want := range map[string]fsm.Event{"b": fsm.EventProbeOK, "a": fsm.EventRemoteError, "c": fsm.EventRemoteError, "": fsm.EventProbeFailed} {
		runScripted(t, "id="+id, func(t *testing.T, s *scripted) {
			*s.peer.ID = id
			result, err := s.seam().Probe(t.Context(), "L")
			wantErrorIs(t, err, nil)
			wantValue(t, "event", result.Event, want)
		})
	}
}

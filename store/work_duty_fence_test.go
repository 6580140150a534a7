package store_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func withoutHostName(o *store.Options) { o.Host = "" }

func TestOnlyALoneNamelessProcessAssumesAFence(t *testing.T) {
	for name, c := range map[string]struct {
		host       string
		othersWork bool
		want       link.MirrorStatus
	}{
		"nameless and alone":     {"", false, link.MirrorActive},
		"nameless beside a host": {"", true, link.MirrorPendingMirror},
		"with a name":            {"host-2", false, link.MirrorPendingMirror},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeRestorable()
			s.peer.Topic.Sequence = 2 // a failover, so the logs must be compared after the fence
			s.must(s.receive(store.PeerRequest{Event: fsm.EventPeerReverse, Sequence: 1}))
			if c.othersWork {
				s.startWork(s.seam().Work(t.Context(), nil))
			}
			s.restart(func(o *store.Options) { o.Host = c.host })

			duty := s.duty(fsm.WaitForPeer)
			duty.Facts = fsm.LocalPrefixOfPeer
			wantErrorIs(t, s.seam().Deliver(t.Context(), duty, nil), nil)
			wantValue(t, "status", s.mirror().Status, c.want)
		})
	}
}

func TestANamelessProcessAwaitsTheFenceOfOtherHosts(t *testing.T) {
	runScripted(t, "a restore", func(t *testing.T, s *scripted) {
		s.startWork(s.seam().Work(t.Context(), nil))
		s.restart(withoutHostName)
		s.makeRestoring()
		wantValue(t, "Unfenced", s.mirror().State.Unfenced, true)
	})
}

func TestDeliverStoresWhatTheAnswerShows(t *testing.T) {
	runScripted(t, "the id of the new source", func(t *testing.T, s *scripted) {
		s.makeFenced()
		s.makeRestorable()
		wantErrorIs(t, s.deliver(fsm.WaitForPeer), nil)
		wantValue(t, "SourceID", s.mirror().SourceID, "there")
	})
	runScripted(t, "a rejection is no missing half", func(t *testing.T, s *scripted) {
		s.makeReversing()
		s.peer.ReplyErr = fsm.ErrRejected
		wantErrorIs(t, s.deliver(fsm.AskPeerToReverse), nil)
		wantValue(t, "task", s.link().Tasks[3].State, link.TaskActive)
	})
	for name, answer := range map[string]func(*scripted){
		"a fence shows the other half": (*scripted).makeDraining,
		"offsets show the other half":  func(s *scripted) { s.makeRestoring(); s.fenceAndFindOffsets() },
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.peer.HalfErr = store.ErrLinkNotFound
			s.must(s.seam().Probe(t.Context(), "L"))
			wantValue(t, "task before", s.link().Tasks[3].State, link.TaskInError)
			s.peer.HalfErr = nil
			answer(s)
			wantValue(t, "task", s.link().Tasks[3].State, link.TaskActive)
		})
	}
}

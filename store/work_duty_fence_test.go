package store_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func withoutHostName(o *store.Options) { o.Host = "" }

func TestEachProcessAwaitsTheFence(t *testing.T) {
	for name, edit := range map[string]func(*store.Options){"with a name": func(*store.Options) {}, "without a name": withoutHostName} {
		runScripted(t, "a reversal, "+name, func(t *testing.T, s *scripted) {
			s.restart(edit)
			s.makeRestorable()
			s.peer.Topic.Sequence = 2 // a failover, so the logs must be compared after the fence
			reply, err := s.receive(store.PeerRequest{Event: fsm.EventPeerReverse, Sequence: 1})
			s.must(reply, err)
			wantValue(t, "the status in the reply", reply.Status, "")

			statusAfterAsking := func() link.MirrorStatus {
				duty := s.duty(fsm.WaitForPeer)
				duty.Facts = fsm.LocalPrefixOfPeer
				wantErrorIs(t, s.seam().Deliver(t.Context(), duty, nil), nil)
				return s.mirror().Status
			}
			wantValue(t, "status before the fence", statusAfterAsking(), link.MirrorPendingMirror)
			s.must(s.report(fsm.MirrorEvent{Name: fsm.EventFenced}))
			wantValue(t, "status after the fence", statusAfterAsking(), link.MirrorActive)
		})
		runScripted(t, "a restore, "+name, func(t *testing.T, s *scripted) {
			s.restart(edit)
			s.makeRestoring()
			wantErrorIs(t, s.deliver(fsm.FindTruncationOffsets), nil)
			wantValue(t, "status before the fence", s.mirror().Status, link.MirrorPendingSetupForRestore)
			s.fenceAndFindOffsets()
			wantValue(t, "status after the fence", s.mirror().Status, link.MirrorPendingRestore)
		})
	}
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

package store_test

import (
	"bytes"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestADivergenceOutlasts(t *testing.T) {
	for name, disturb := range map[string]func(*scripted){
		"a restart": func(s *scripted) { s.restart(func(*store.Options) {}) },
		"an export and an import": func(s *scripted) {
			var export bytes.Buffer
			s.must(nil, s.cluster.Export(s.t.Context(), &export, nil))
			s.backend.SetInner(newBackend())
			s.restart(func(*store.Options) {})
			s.must(nil, s.cluster.Import(s.t.Context(), &export))
		},
		"other reasons": func(s *scripted) {
			for _, code := range []link.TaskErrorCode{link.TaskInvalidRequest, link.TaskInternalError, ""} {
				s.must(s.seam().ReportReason(s.t.Context(), s.anyDuty(), link.LinkTaskError{ErrorCode: code, ErrorMessage: "another"}))
			}
		},
		"reports of stalls": func(s *scripted) {
			s.must(s.report(fsm.MirrorEvent{Name: fsm.EventStalled, Transition: link.TaskInternalError}))
			s.must(s.report(fsm.MirrorEvent{Name: fsm.EventStalled}))
		},
		"a repeated fence": func(s *scripted) {
			s.must(s.report(fsm.MirrorEvent{Name: fsm.EventFenced, Sequence: s.mirror().State.Attempt}))
		},
		"a repeated request": func(s *scripted) { _, _ = s.alter(link.TruncateAndRestore) }, // it may be rejected
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeRestoring()
			s.peer.Topic.EndOffsets = []int64{2} // the peer crashes, and loses records below its stop
			s.fenceAndFindOffsets()
			found := s.mirror().Reason
			wantPhrase(t, found.ErrorMessage, "the logs have diverged")
			s.peer.Topic.EndOffsets = []int64{14} // its producers hide that

			disturb(s)
			for range 3 {
				wantErrorIs(t, s.deliver(fsm.FindTruncationOffsets), nil)
			}
			wantValue(t, "status", s.mirror().Status, link.MirrorPendingSetupForRestore)
			wantValue(t, "reason", s.mirror().Reason, found)

			s.must(s.alter(link.Failover))
			wantValue(t, "status after a failover", s.mirror().Status, link.MirrorPendingStopped)
		})
	}
}

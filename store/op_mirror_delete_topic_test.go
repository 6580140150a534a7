package store_test

import (
	"cmp"
	"context"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestADeletionCountsOnlyIfTopicsConfirmsIt(t *testing.T) {
	for name, c := range map[string]struct {
		storedID string
		now      store.TopicInfo
		err      error
		want     link.MirrorStatus
	}{
		"no log":                  {"here", store.TopicInfo{}, nil, ""},
		"no log and no stored id": {"", store.TopicInfo{}, nil, ""},
		"another log":             {"here", store.TopicInfo{Exists: true, ID: "new"}, nil, ""},
		"the same log":            {"here", store.TopicInfo{Exists: true, ID: "here"}, nil, link.MirrorActive},
		"a log and no stored id":  {"", store.TopicInfo{Exists: true, ID: "new"}, nil, link.MirrorActive},
		"Topics fails":            {"here", store.TopicInfo{}, errNoRoute, link.MirrorActive},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.must(s.create())
			s.must(s.report(fsm.MirrorEvent{Name: fsm.EventPartitionsAdded, TopicID: c.storedID}))
			s.local, s.localErr = c.now, c.err
			wantErrorIs(t, s.seam().TopicDeleted(t.Context(), "T"), c.err)
			wantValue(t, "status", s.mirror().Status, c.want)
		})
	}
}

func TestDeleteTopicReportsOnlyTheLogThatItDeleted(t *testing.T) {
	for name, c := range map[string]struct {
		readErr, deleteErr   error
		createdAgain, called bool
		want                 link.MirrorStatus
	}{
		"a deletion":               {called: true},
		"the store can't be read":  {readErr: errNoRoute, want: link.MirrorActive},
		"the deletion fails":       {deleteErr: errNoRoute, called: true, want: link.MirrorActive},
		"a new mirror topic stays": {createdAgain: true, called: true, want: link.MirrorActive},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeActive()
			s.must(s.report(fsm.MirrorEvent{Name: fsm.EventPartitionsAdded}))

			s.backend.Fail(faultkv.Reads, c.readErr)
			err := s.cluster.DeleteTopic(t.Context(), "T", func(ctx context.Context) error {
				s.local = store.TopicInfo{}
				if c.createdAgain {
					wantErrorIs(t, s.seam().TopicDeleted(ctx, "T"), nil)
					s.must(s.create())
				}
				return c.deleteErr
			})
			s.backend.Fail(faultkv.Reads, nil)

			wantErrorIs(t, err, cmp.Or(c.readErr, c.deleteErr))
			wantValue(t, "deleteLog was called", !s.local.Exists, c.called)
			wantValue(t, "status", s.mirror().Status, c.want)
		})
	}
}

package store_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

const deletedSource = "stopped-topic-was-deleted"

func TestThePeerLearnsThatAStoppedTopicWasReplaced(t *testing.T) {
	for name, c := range map[string]struct {
		local      store.TopicInfo
		sourceID   string
		partitions int
	}{
		"the same log":                {store.TopicInfo{Exists: true, ID: "here", Partitions: 1}, "there", 3},
		"an unknown id":               {store.TopicInfo{Exists: true, Partitions: 4}, "there", 4},
		"no log":                      {store.TopicInfo{}, deletedSource, 3},
		"another log":                 {store.TopicInfo{Exists: true, ID: "new", Partitions: 1}, deletedSource, 1},
		"another log of unknown size": {store.TopicInfo{Exists: true, ID: "new"}, deletedSource, 3},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.peer.Topic.Partitions = 3
			s.makeStopped()
			s.local = c.local

			got, err := s.cluster.PeerTopic(t.Context(), scriptedLinkID, "T")
			wantErrorIs(t, err, nil)
			wantValue(t, "SourceID", got.SourceID, c.sourceID)
			wantValue(t, "Partitions", got.Partitions, c.partitions)
		})
	}
}

func TestARestoreNeedsTheTopicThatWasMirrored(t *testing.T) {
	for name, c := range map[string]struct {
		edit      func(*scripted)
		rejection string
	}{
		"the peer knows no id":          {func(s *scripted) { s.peer.Topic.SourceID = "" }, ""},
		"this server has no ids":        {func(s *scripted) { s.local.ID = "" }, ""},
		"this server has no Topics":     {func(s *scripted) { s.restart(func(o *store.Options) { o.Topics = nil }) }, ""},
		"this topic was replaced":       {func(s *scripted) { s.local.ID = "new" }, "an earlier topic with another ID"},
		"the peer's topic was replaced": {func(s *scripted) { s.peer.Topic.SourceID = deletedSource }, "is missing or was replaced"},
		"the id is unknown for now": {func(s *scripted) {
			s.must(s.cluster.PeerTopic(s.t.Context(), scriptedLinkID, "T"))
			s.local.ID = ""
		}, "is unknown now"},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeRestorable()
			c.edit(s)
			_, err := s.alter(link.TruncateAndRestore)
			if c.rejection == "" {
				wantErrorIs(t, err, nil)
				return
			}
			wantErrorIs(t, err, fsm.ErrRejected)
			wantPhrase(t, err, c.rejection)
		})
	}
}

func TestNoRestoreOfATopicWhoseIDIsUnknown(t *testing.T) {
	runScripted(t, "until the id is back", func(t *testing.T, s *scripted) {
		s.makeRestorable()
		s.must(s.cluster.PeerTopic(t.Context(), scriptedLinkID, "T")) // so the cluster knows that its topics have ids
		s.local.ID = ""
		_, err := s.alter(link.TruncateAndRestore)
		wantErrorIs(t, err, fsm.ErrRejected)
		wantPhrase(t, err, "is unknown now")
		wantValue(t, "status after the rejection", s.mirror().Status, "")

		s.local.ID = "here"
		s.must(s.alter(link.TruncateAndRestore))
		s.fenceAndFindOffsets()
		s.must(s.report(fsm.MirrorEvent{Name: fsm.EventTruncated}))
		wantValue(t, "status", s.mirror().Status, link.MirrorActive)
	})
}

// The mirror topic has lost its log, and was copied again into a log with another id before its failover.
func TestARestoreFromALogThatWasCopiedAgain(t *testing.T) {
	created := fsm.MirrorEvent{Name: fsm.EventPartitionsAdded}
	for name, c := range map[string]struct {
		reports []fsm.MirrorEvent
		stop    fsm.MirrorEvent
		want    error
	}{
		"the new log was reported":   {[]fsm.MirrorEvent{created}, fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{9}}, nil},
		"the stop reads the new log": {nil, fsm.MirrorEvent{Name: fsm.EventDrained}, nil},
		"nothing vouches for it":     {nil, fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{9}}, fsm.ErrRejected},
	} {
		var stopped store.PeerTopic
		runScripted(t, name+", the failover", func(t *testing.T, s *scripted) {
			s.makeActive()
			s.must(s.report(created))
			s.local.ID = "copied-again"
			for _, e := range c.reports {
				s.must(s.report(e))
			}
			s.must(s.alter(link.Failover))
			s.must(s.report(c.stop))

			var err error
			stopped, err = s.cluster.PeerTopic(t.Context(), scriptedLinkID, "T")
			wantErrorIs(t, err, nil)
		})
		runScripted(t, name+", the restore of its source", func(t *testing.T, s *scripted) {
			s.makeOrdinary()
			s.local.ID, *s.peer.Topic = "there", stopped
			_, err := s.alter(link.TruncateAndRestore)
			wantErrorIs(t, err, c.want)
		})
	}
}

func TestARestoreWaitsIfItsTopicsChangeAfterTheRequest(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*scripted)
		want link.TaskErrorCode
	}{
		"another log":      {func(s *scripted) { s.local.ID = "new" }, link.TaskRemoteMirrorNotFound},
		"no log":           {func(s *scripted) { s.local = store.TopicInfo{} }, link.TaskRemoteMirrorNotFound},
		"an unknown start": {func(s *scripted) { s.local.StartOffsets = []int64{-1} }, link.TaskUnknownTopicOrPartition},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeRestoring()
			c.edit(s)
			s.fenceAndFindOffsets()
			wantValue(t, "status", s.mirror().Status, link.MirrorPendingSetupForRestore)
			wantValue(t, "reason", s.mirror().State.Transition, c.want)
		})
	}
}

// The log ends at 9 at the request, and at 10 at the fence.
func TestAResumedRestoreRemovesNoRecord(t *testing.T) {
	for name, c := range map[string]struct {
		now        store.TopicInfo
		may, warns bool
	}{
		"the fenced log":             {store.TopicInfo{Exists: true, ID: "here", EndOffsets: []int64{10}}, false, true},
		"unknown ends":               {store.TopicInfo{Exists: true, ID: "here"}, false, true},
		"already truncated":          {store.TopicInfo{Exists: true, ID: "new", EndOffsets: []int64{5}}, true, false},
		"no log":                     {store.TopicInfo{}, true, false},
		"another id":                 {store.TopicInfo{Exists: true, ID: "new", EndOffsets: []int64{10}}, false, true},
		"the end of the request":     {store.TopicInfo{Exists: true, ID: "here", EndOffsets: []int64{9}}, false, true},
		"records in a new partition": {store.TopicInfo{Exists: true, ID: "here", EndOffsets: []int64{10, 1}}, false, true},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeRestoring()
			s.local.EndOffsets = []int64{10}
			s.peer.Topic.StopOffsets = []int64{5, 0}
			s.fenceAndFindOffsets()
			s.local = c.now

			may, err := s.seam().MayResume(t.Context(), s.duty(fsm.Truncate))
			wantErrorIs(t, err, nil)
			wantValue(t, "MayResume", may, c.may)
			wantValue(t, "FAILED", s.mirror().Status == link.MirrorFailed, !c.may)
			wantValue(t, "a warning", s.logged.has("restore"), c.warns)
		})
	}
}

func TestAStoppedTopicCountsAsReplacedOnlyWithEvidence(t *testing.T) {
	for name, prepare := range map[string]func(*scripted){
		"not without a stored id": func(s *scripted) {
			s.makeFailingOver()
			s.local.ID = ""
			s.must(s.report(fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{9}}))
		},
		"not before its stop": func(s *scripted) {
			s.makeActive()
			s.must(s.report(fsm.MirrorEvent{Name: fsm.EventPartitionsAdded}))
		},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			prepare(s)
			s.local = store.TopicInfo{}
			got, err := s.cluster.PeerTopic(t.Context(), scriptedLinkID, "T")
			wantErrorIs(t, err, nil)
			wantValue(t, "SourceID", got.SourceID, "there")
		})
	}
}

package store_test

import (
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestAReversalEndsOnlyIfItsSourceIsFinal(t *testing.T) {
	const ends, waits, fencesAgain = link.MirrorStopped, link.MirrorPendingStopped, link.MirrorPendingSynchronize
	for name, c := range map[string]struct {
		edit func(source *store.PeerTopic, local *store.TopicInfo)
		want link.MirrorStatus
	}{
		"equal logs":                   {func(*store.PeerTopic, *store.TopicInfo) {}, ends},
		"equal logs with starts":       {func(p *store.PeerTopic, l *store.TopicInfo) { p.StartOffsets, l.StartOffsets = []int64{0}, []int64{0} }, ends},
		"a server without offsets":     {func(_ *store.PeerTopic, l *store.TopicInfo) { l.EndOffsets = nil }, ends},
		"a deleted source":             {func(p *store.PeerTopic, _ *store.TopicInfo) { p.Status, p.HighSequence = fsm.Absent, 0 }, ends},
		"a new topic without the link": {func(p *store.PeerTopic, _ *store.TopicInfo) { p.ID, p.LinkID = "new", link.ID{} }, ends},

		"a longer source":              {func(p *store.PeerTopic, _ *store.TopicInfo) { p.EndOffsets = []int64{10} }, waits},
		"a longer log of its leader":   {func(p *store.PeerTopic, _ *store.TopicInfo) { p.LeaderEnds = []int64{10} }, waits},
		"records in a new partition":   {func(p *store.PeerTopic, _ *store.TopicInfo) { p.EndOffsets = []int64{9, 1} }, waits},
		"an unknown end of the source": {func(p *store.PeerTopic, _ *store.TopicInfo) { p.StartOffsets, p.EndOffsets = []int64{0}, []int64{-1} }, waits},
		"an unknown local end":         {func(_ *store.PeerTopic, l *store.TopicInfo) { l.StartOffsets, l.EndOffsets = []int64{0}, []int64{-1} }, waits},

		"a writable source": {func(p *store.PeerTopic, _ *store.TopicInfo) { p.Status = fsm.Regular }, fencesAgain},
		"a stopped source":  {func(p *store.PeerTopic, _ *store.TopicInfo) { p.Status = link.MirrorStopped }, fencesAgain},
		"an earlier fence":  {func(p *store.PeerTopic, _ *store.TopicInfo) { p.HighSequence = 0 }, fencesAgain},
		"a lost half":       {func(p *store.PeerTopic, _ *store.TopicInfo) { p.LinkID = link.ID{} }, fencesAgain},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeDraining()
			s.peer.Topic.EndOffsets = []int64{9}
			c.edit(s.peer.Topic, &s.local)

			_, err := s.report(fsm.MirrorEvent{Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced})
			wantValue(t, "rejected", errors.Is(err, fsm.ErrRejected), c.want == waits)
			wantValue(t, "status", s.mirror().Status, c.want)
		})
	}
}

func TestAFailoverStoresTheIDOfItsLog(t *testing.T) {
	withOffsets := fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{9}}
	for name, c := range map[string]struct {
		sourceID string
		localErr error
		want     string
	}{
		"if Topics answers":          {"there", nil, "here"},
		"not if Topics fails":        {"there", errNoRoute, ""},
		"not if the source has none": {"", nil, ""},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.peer.Topic.ID = c.sourceID
			s.makeFailingOver()
			s.localErr = c.localErr
			s.must(s.cluster.Done(t.Context(), s.duty(fsm.StopLocally), withOffsets))
			wantValue(t, "TopicID", s.mirror().TopicID, c.want)
		})
	}
}

package store_test

import (
	"math"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestEachValueOfAPeersTopicIsChecked(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*store.PeerTopic)
		want error
	}{
		"the most partitions":     {func(p *store.PeerTopic) { p.Partitions = math.MaxInt32 }, nil},
		"the longest id":          {func(p *store.PeerTopic) { p.ID = strings.Repeat("a", 64) }, nil},
		"negative partitions":     {func(p *store.PeerTopic) { p.Partitions = -1 }, store.ErrRemoteInvalid},
		"a negative end":          {func(p *store.PeerTopic) { p.EndOffsets = []int64{-1} }, store.ErrRemoteInvalid},
		"a negative stop":         {func(p *store.PeerTopic) { p.StopOffsets = []int64{-1} }, store.ErrRemoteInvalid},
		"a longer id":             {func(p *store.PeerTopic) { p.ID = strings.Repeat("a", 65) }, store.ErrRemoteInvalid},
		"an invalid source id":    {func(p *store.PeerTopic) { p.SourceID = "a b" }, store.ErrRemoteInvalid},
		"an epoch after the stop": {func(p *store.PeerTopic) { p.StopOffsets, p.StopEpochs = []int64{5}, []store.EpochEnd{{End: 6}} }, store.ErrRemoteInvalid},
		"not readable":            {func(p *store.PeerTopic) { p.Readable = false }, fsm.ErrRejected},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			c.edit(s.peer.Topic)
			wantErrorIs(t, second(s.create()), c.want)
		})
	}
}

func TestEachValueOfAStopIsChecked(t *testing.T) {
	for name, r := range map[string]store.PeerRequest{
		"the peer's stop":  {StopOffsets: []int64{-1}},
		"the peer's start": {StartOffsets: []int64{-2}},
		"the peer's id":    {TopicID: "a b"},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeFenced()
			r.Event, r.Sequence = fsm.EventPeerStopped, 1
			wantErrorIs(t, second(s.receive(r)), store.ErrInvalidRequest)
		})
	}
	for name, e := range map[string]fsm.MirrorEvent{"the host's stop": {Offsets: []int64{-1}}, "the host's id": {TopicID: "a b"}} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeFailingOver()
			e.Name = fsm.EventDrained
			wantErrorIs(t, second(s.report(e)), store.ErrInvalidRequest)
		})
	}
}

// The end of a reversal reads the log, to see where its copy begins.
func TestAStopIsNotAcknowledgedIfTheLogCannotBeRead(t *testing.T) {
	runScripted(t, "with start offsets", func(t *testing.T, s *scripted) {
		s.makeFenced()
		stop := store.PeerRequest{Event: fsm.EventPeerStopped, Sequence: 1, StopOffsets: []int64{9}, StartOffsets: []int64{0}}
		s.localErr = errDown
		wantErrorIs(t, second(s.receive(stop)), errDown)

		s.localErr = nil
		s.must(s.receive(stop))
		wantValue(t, "the status", s.mirror().Status, link.MirrorActive)
	})
}

func TestThePeerLearnsOfAnyCompaction(t *testing.T) {
	for name, local := range map[string]store.TopicInfo{"now": {Exists: true, Compacted: true}, "earlier": {Exists: true, WasCompacted: true}} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.local = local
			got, err := s.cluster.PeerTopic(t.Context(), scriptedLinkID, "T")
			wantErrorIs(t, err, nil)
			wantValue(t, "Compacted", got.Compacted, true)
		})
	}
}

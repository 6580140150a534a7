package store_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// scripted is cluster a with the bidirectional link L. The test sets the answers of the peer and the log of topic T,
// which at first exists only at the peer.
type scripted struct {
	cluster  *store.Cluster
	t        *testing.T
	backend  faultkv.Leaser
	peer     fake.Peer
	local    store.TopicInfo
	localErr error
	logged   warnings
	// confirmations counts the calls of the peer's ClusterID.
	confirmations int
}

var scriptedLinkID = link.ID{1}

// runScripted runs a named case in virtual time.
func runScripted(t *testing.T, name string, run func(*testing.T, *scripted)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := &scripted{t: t, backend: faultkv.NewLeaser(newBackend()), peer: fake.Peer{
				ID:       new("b"),
				LinkHalf: &store.Half{ID: scriptedLinkID, Mode: link.ModeBidirectional, RemoteClusterID: "a"},
				Topic:    &store.PeerTopic{ID: "there", LinkID: scriptedLinkID, Exists: true, Readable: true, Partitions: 1, Status: fsm.Regular},
				Reply:    &store.PeerReply{},
			}}
			s.peer.BeforeID = func(context.Context) error {
				s.confirmations++
				return nil
			}
			s.restart(func(*store.Options) {})
			s.must(s.cluster.CreateLink(t.Context(), "L", bidirectional("b"), nil))
			run(t, s)
		})
	})
}

// restart replaces the process by one with edited options.
func (s *scripted) restart(edit func(*store.Options)) {
	s.t.Helper()
	topics := func(context.Context, string) (store.TopicInfo, error) { return s.local, s.localErr }
	opts := store.Options{Host: "host-1", Dialer: &s.peer, Topics: topicsFunc(topics), Logger: slog.New(slog.NewTextHandler(&s.logged, &slog.HandlerOptions{Level: slog.LevelWarn}))}
	edit(&opts)

	c, err := store.New("a", s.backend, &opts)
	s.must(c, err)
	s.cluster = c
}

func (s *scripted) must(_ any, err error) {
	s.t.Helper()
	wantErrorIs(s.t, err, nil)
}

func (s *scripted) seam() seam.Store { return seam.Of(s.cluster) }

func (s *scripted) link() *store.Link {
	s.t.Helper()
	l, err := s.seam().ReadLink(s.t.Context(), "L")
	s.must(l, err)
	return &l
}

// mirror returns T, or the zero Mirror if that is no mirror topic.
func (s *scripted) mirror() store.Mirror {
	s.t.Helper()
	m, err := s.cluster.GetMirror(s.t.Context(), "L", "T")
	if errors.Is(err, store.ErrMirrorNotFound) {
		return store.Mirror{}
	}
	s.must(m, err)
	return m
}

func (s *scripted) duty(kind fsm.DutyKind) store.Duty {
	s.t.Helper()
	page, err := s.cluster.Duties(s.t.Context(), store.MirrorQuery{})
	s.must(page, err)
	i := slices.IndexFunc(page.Duties, func(d store.Duty) bool { return d.Kind == kind })
	if i < 0 {
		s.t.Fatalf("%s is not due: %+v", kind, page.Duties)
	}
	return page.Duties[i]
}

// anyDuty returns a duty that fits every revision of T.
func (*scripted) anyDuty() store.Duty { return store.Duty{Link: "L", Topic: "T"} }

func (s *scripted) deliver(kind fsm.DutyKind) error {
	s.t.Helper()
	return seam.Of(s.cluster).Deliver(s.t.Context(), s.duty(kind), nil)
}

func (s *scripted) create() (store.MirrorResult, error) {
	return s.cluster.CreateMirror(s.t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
}

func (s *scripted) alter(verb link.Verb) (store.MirrorResult, error) {
	return s.cluster.AlterMirror(s.t.Context(), "L", "T", verb, nil)
}

func (s *scripted) report(e fsm.MirrorEvent) (store.Mirror, error) {
	return seam.Of(s.cluster).Report(s.t.Context(), "L", "T", e, nil)
}

// receive handles a request of the peer about T.
func (s *scripted) receive(r store.PeerRequest) (store.PeerReply, error) {
	r.LinkID, r.Topic = scriptedLinkID, "T"
	return s.cluster.Inbound(s.t.Context(), r)
}

// The following methods bring T from its first state to another one. Its log ends at 9.

func (s *scripted) makeOrdinary() {
	s.local = store.TopicInfo{Exists: true, ID: "here", Partitions: 1, EndOffsets: []int64{9}}
}

func (s *scripted) makeActive() {
	s.must(s.create())
	s.makeOrdinary()
}

func (s *scripted) makePaused() {
	s.makeActive()
	s.must(s.alter(link.Pause))
}

func (s *scripted) makeFailed() {
	s.makeActive()
	s.must(s.report(fsm.MirrorEvent{Name: fsm.EventSourceFailed}))
}

func (s *scripted) makeFailingOver() {
	s.makeActive()
	s.must(s.alter(link.Failover))
}

func (s *scripted) makeStopped() {
	s.makeFailingOver()
	s.must(s.report(drained))
}

func (s *scripted) makeReversing() {
	s.makeActive()
	s.must(s.alter(link.ReverseAndStart))
}

// makeDraining leaves only the last step of a reversal.
func (s *scripted) makeDraining() {
	s.makeReversing()
	*s.peer.Reply = store.PeerReply{Status: link.MirrorPendingMirror, Sequence: 1}
	s.peer.Topic.Status, s.peer.Topic.HighSequence = link.MirrorPendingMirror, 1
	wantErrorIs(s.t, s.deliver(fsm.AskPeerToReverse), nil)
	s.must(s.report(fsm.MirrorEvent{Name: fsm.EventSynchronized, Facts: fsm.CaughtUp}))
}

// makeFenced makes T the source topic of a reversal.
func (s *scripted) makeFenced() {
	s.makeOrdinary()
	s.must(s.receive(store.PeerRequest{Event: fsm.EventPeerReverse, Sequence: 1}))
	s.must(s.report(fsm.MirrorEvent{Name: fsm.EventFenced}))
}

// makeRestorable makes T the source of a topic that has stopped at offset 5.
func (s *scripted) makeRestorable() {
	s.makeOrdinary()
	there := s.peer.Topic
	there.Status, there.SourceID, there.StopOffsets = link.MirrorStopped, "here", []int64{5}
	there.Sequence, there.HighSequence = 1, 1
}

// makeRestoring leaves the restore before its fence.
func (s *scripted) makeRestoring() {
	s.makeRestorable()
	s.must(s.alter(link.TruncateAndRestore))
}

// fenceAndFindOffsets continues a restore up to its truncation.
func (s *scripted) fenceAndFindOffsets() {
	s.must(s.cluster.Done(s.t.Context(), s.duty(fsm.Fence), fsm.MirrorEvent{Name: fsm.EventFenced}))
	wantErrorIs(s.t, s.deliver(fsm.FindTruncationOffsets), nil)
}

// exportAndEmpty returns an export, and restarts the process on an empty store.
func (s *scripted) exportAndEmpty() string {
	var document strings.Builder
	wantErrorIs(s.t, s.cluster.Export(s.t.Context(), &document, nil), nil)
	s.backend.SetInner(newBackend())
	s.restart(func(*store.Options) {})
	return document.String()
}

// startWork follows a loop of the work until the test ends.
func (s *scripted) startWork(work iter.Seq2[seam.Work, error]) *workLoop {
	l := &workLoop{state: loopState{has: map[string]seam.Work{}}}
	var ended sync.WaitGroup
	s.t.Cleanup(ended.Wait)
	ended.Go(func() {
		for w, err := range work {
			l.note(w, err)
		}
	})
	synctest.Wait()
	return l
}

func wantErrorIs(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("the error is %v, want %v", got, want)
	}
}

func wantValue[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

func wantPhrase(t *testing.T, got any, want string) {
	t.Helper()
	if text := fmt.Sprint(got); !strings.Contains(text, want) {
		t.Errorf("%q lacks %q", text, want)
	}
}

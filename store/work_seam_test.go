package store_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

func TestAutoCreateSkipsEchoes(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*scripted)
		want error
	}{
		"an ordinary source":               {func(*scripted) {}, nil},
		"a name that is in use":            {(*scripted).makeOrdinary, store.ErrTopicExists},
		"no other half":                    {func(s *scripted) { s.peer.Topic.LinkID = link.ID{} }, hostcall.ErrNoOtherHalf},
		"a mirror of this cluster's topic": {(*scripted).makeRestorable, hostcall.ErrEcho},
		"a mirror topic of another link":   {func(s *scripted) { s.peer.Topic.OtherLink = true }, nil},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			c.edit(s)
			wantErrorIs(t, s.seam().AutoCreateMirror(t.Context(), s.link(), "T"), c.want)
			wantValue(t, "created", s.mirror().Status == link.MirrorActive, c.want == nil)
		})
	}
}

// If a mirror topic of another link has the name, auto-create skips an echo, and rejects an ordinary source topic.
func TestAutoCreateOfANameThatAnotherLinkHas(t *testing.T) {
	for status, want := range map[link.MirrorStatus]error{fsm.Regular: store.ErrTopicExists, link.MirrorActive: hostcall.ErrEcho} {
		runScripted(t, string(status), func(t *testing.T, s *scripted) {
			oneWay := link.NewCreateRequest("bootstrap.servers", "b:9092")
			oneWay.SourceClusterID = "b"
			s.must(s.cluster.CreateLink(t.Context(), "M", oneWay, nil))
			s.must(s.cluster.CreateMirror(t.Context(), "M", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil))

			s.peer.Topic.Status = status
			wantErrorIs(t, s.seam().AutoCreateMirror(t.Context(), s.link(), "T"), want)
			m, err := s.cluster.FindMirror(t.Context(), "T")
			wantErrorIs(t, err, nil)
			wantValue(t, "the link of the topic", m.Link, "M")
		})
	}
}

func TestWithPeer(t *testing.T) {
	ask := func(store.Peer) error { return errNoRoute }
	runScripted(t, "it returns the error of the question", func(t *testing.T, s *scripted) {
		wantErrorIs(t, s.seam().WithPeer(t.Context(), s.link(), ask), errNoRoute)
	})
	runScripted(t, "it needs a connection", func(t *testing.T, s *scripted) {
		s.restart(func(o *store.Options) { o.Dialer = nil })
		wantErrorIs(t, s.seam().WithPeer(t.Context(), s.link(), ask), store.ErrPeerUnreachable)
	})
}

func TestWorkYieldsReadOnlyTopicsWithoutDuties(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*scripted)
		want    link.MirrorStatus
	}{
		"failed":  {(*scripted).makeFailed, link.MirrorFailed},
		"paused":  {(*scripted).makePaused, link.MirrorPaused},
		"stopped": {(*scripted).makeStopped, ""},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			c.prepare(s)
			work := s.seam().Work(t.Context(), nil)
			wantValue(t, "yielded status", s.startWork(work).after(0).has["T"].Mirror.Status, c.want)
		})
	}
}

package store_test

import (
	"context"
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// An operation that writes nothing must not answer from two times: what it says
// of a mirror was so while the link was as it says.
func TestReadsAreOfOneTime(t *testing.T) {
	ctx := context.Background()
	anew := func(s *scene) error { // the same names, another link
		return errors.Join(s.somebody.DeleteLink(ctx, "L", &store.DeleteLinkOptions{Force: true}),
			s.createLink(s.somebody, "L", fromB()), s.createMirror(s.somebody, "L", "T0"))
	}
	pausedAndPromoted := func(s *scene) error {
		_, err := s.somebody.AlterLinkConfigs(ctx, "L", pausing(true), nil)
		if err == nil {
			_, err = s.somebody.AlterMirror(ctx, "L", "T0", link.Promote, nil)
		}
		return err
	}
	gone := func(s *scene) error {
		return s.somebody.DeleteLink(ctx, "L", &store.DeleteLinkOptions{Force: true})
	}
	missing := func(s *scene) (store.Mirror, error) { return seam.Of(s.victim).SourceMissing(ctx, "L", "T0", nil) }
	find := func(s *scene) (store.Mirror, error) { return s.victim.FindMirror(ctx, "T0") }
	verb := func(v link.Verb) func(s *scene) (store.Mirror, error) {
		return func(s *scene) (store.Mirror, error) {
			result, err := s.victim.AlterMirror(ctx, "L", "T0", v, nil)
			return result.Mirror, err
		}
	}
	get := func(s *scene) (store.Mirror, error) { return s.victim.GetMirror(ctx, "L", "T0") }
	for name, row := range map[string]struct {
		just func(s *scene) error
		do   func(s *scene) (store.Mirror, error)
		want link.MirrorStatus
		err  error
	}{
		"get, link made anew":    {just: anew, do: get, want: link.MirrorActive},
		"get, link paused":       {just: pausedAndPromoted, do: get, want: link.MirrorLinkPaused},
		"find, link paused":      {just: pausedAndPromoted, do: find, want: link.MirrorLinkPaused},
		"no-op, link made anew":  {just: anew, do: verb(link.Resume), want: link.MirrorActive},
		"no-op, link paused":     {just: pausedAndPromoted, do: verb(link.Promote), want: link.MirrorLinkPaused},
		"verb, link made anew":   {just: anew, do: verb(link.Pause), want: link.MirrorPaused},
		"refusal, link is gone":  {just: gone, do: verb(link.Resume), err: store.ErrLinkNotFound},
		"get, link is gone":      {just: gone, do: get, err: store.ErrLinkNotFound},
		"missing, link is gone":  {just: gone, do: missing, err: store.ErrLinkNotFound},
		"missing, link promoted": {just: pausedAndPromoted, do: missing, want: link.MirrorLinkPaused},
		"refusal stays a refusal": {just: func(s *scene) error {
			_, err := s.somebody.AlterLinkConfigs(ctx, "L", pausing(true), nil)
			return err
		}, do: func(s *scene) (store.Mirror, error) {
			return seam.Of(s.victim).Report(ctx, "L", "T0", fsm.MirrorEvent{Name: fsm.EventDrained}, nil)
		}, err: fsm.ErrRejected},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, store.Options{})
			s.must(s.createLink(s.somebody, "L", fromB()))
			s.must(s.createMirror(s.somebody, "L", "T0"))
			r := faultkv.New(s.disk)
			var err error
			if s.victim, err = store.New("a", r, &store.Options{Dialer: dialer{s.b}}); err != nil {
				t.Fatal(err)
			}
			intruded := r.Once(faultkv.Get, "c/a/m/", func() { s.must(row.just(s)) }) // the link was read
			m, err := row.do(s)
			if !intruded() {
				t.Fatal("nobody intruded")
			}
			if row.err != nil {
				matches(t, err, row.err)
			} else if err != nil || m.Status != row.want {
				t.Errorf("got %s, error %v; want %s", m.Status, err, row.want)
			}
		})
	}
}

// A mirror gets the prefix that its link has, not one that it had.
func TestPrefixMovesUnderACreate(t *testing.T) {
	ctx := context.Background()
	s := newScene(t, store.Options{})
	s.must(s.createLink(s.somebody, "L", fromB("cluster.link.prefix", "old.")))
	r := faultkv.New(s.disk)
	var err error
	if s.victim, err = store.New("a", r, &store.Options{Dialer: dialer{s.b}}); err != nil {
		t.Fatal(err)
	}
	intruded := r.Once(faultkv.Get, "c/a/m/", func() {
		s.must(s.somebody.DeleteLink(ctx, "L", nil))
		s.must(s.createLink(s.somebody, "L", fromB("cluster.link.prefix", "new.")))
	})
	result, err := s.victim.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T0"}, nil)
	if err != nil || result.Mirror.Topic != "new.T0" || !intruded() {
		t.Errorf("got %q, error %v", result.Mirror.Topic, err)
	}
}

// The other cluster asks about a topic while that changes most often, and must get its answer before its timeout.
func TestPeerTopicAnswersWhileTheTopicKeepsChanging(t *testing.T) {
	ctx := context.Background()
	s := newScene(t, store.Options{})
	s.must(s.createLink(s.somebody, "L", fromB()))
	s.must(s.createMirror(s.somebody, "L", "T0"))
	l, err := s.somebody.GetLink(ctx, "L")
	s.must(err)

	r := faultkv.New(s.disk)
	changes := 0
	var change func()
	change = func() {
		_, err := s.somebody.AlterMirror(ctx, "L", "T0", []link.Verb{link.Pause, link.Resume}[changes%2], nil)
		s.must(err)
		changes++
		r.Once(faultkv.Get, "c/a/m/", change)
	}
	r.Once(faultkv.Get, "c/a/m/", change)
	asked, err := store.New("a", r, nil)
	s.must(err)

	topic, err := asked.PeerTopic(ctx, l.ID, "T0")
	if err != nil || topic.Status != link.MirrorPaused {
		t.Errorf("after %d changes: got %s, error %v; want PAUSED", changes, topic.Status, err)
	}
}

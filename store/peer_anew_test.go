package store_test

import (
	"context"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// otherLink puts a link of the same name, from a third cluster, in the place of
// c's half of L while the network is cut. Its mirror of T gets n records of the
// third cluster and is promoted.
func (w *world) otherLink(c *store.Cluster, n int) {
	w.t.Helper()
	ctx := context.Background()
	_, err := w.sim.AddCluster("c", nil)
	w.must(err)
	w.sim.Cut("a", "b")
	w.must(c.DeleteLink(ctx, "L", &store.DeleteLinkOptions{Force: true}))
	w.must(w.sim.DeleteTopic(ctx, idOf(c), "T"))
	w.must(w.sim.CreateTopic("c", "T", 1))
	w.must(w.sim.Produce(ctx, "c", "T", n))
	req := link.NewCreateRequest("bootstrap.servers", "c.example.com:9092")
	req.SourceClusterID = "c"
	w.link(c, "L", req)
	_, err = c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
	w.must(err)
	w.settle()
	_, err = c.AlterMirror(ctx, "L", "T", link.Promote, nil)
	w.must(err)
	w.settle()
	w.sim.Heal("a", "b")
	w.settle()
}

// The peer's half was deleted and an unrelated link has its name: its stop must
// not make this topic a mirror of it.
func TestFenceIsNotAnsweredByALinkOfTheSameName(t *testing.T) {
	ctx := t.Context()
	for _, produced := range []int{3, 9} {
		w := newWorld(t, nil)
		w.link(w.a, "L", bidirectional("b"))
		w.link(w.b, "L", bidirectional("a"))
		w.mirror(w.a, "L", "T")
		w.must(w.sim.Produce(ctx, "b", "T", 5))
		w.settle()
		_, err := w.a.AlterMirror(ctx, "L", "T", link.ReverseAndStart, nil)
		w.must(err)
		page, err := w.a.Duties(ctx, store.MirrorQuery{})
		w.must(err)
		for _, d := range page.Duties {
			if d.Kind == fsm.AskPeerToReverse {
				w.must(seam.Of(w.a).Deliver(ctx, d, nil))
			}
		}
		if m, err := w.b.GetMirror(ctx, "L", "T"); err != nil || m.Status != link.MirrorPendingMirror {
			t.Fatalf("the peer's topic is %s, %v; want PENDING_MIRROR", m.Status, err)
		}
		w.otherLink(w.a, produced)
		if m, err := w.b.FindMirror(ctx, "T"); err == nil {
			t.Errorf("T is %s with %+v after the fence's link is gone, want an ordinary topic", m.Status, m.State)
		}
		if ends := w.sim.EndOffsets("b", "T"); len(ends) != 1 || ends[0] != 5 {
			t.Errorf("T ends at %v, want its own 5 records", ends)
		}
	}
}

// The offsets to cut a topic to are those of the half that it is to be restored
// from, not those of another link that has its name by now (fsm/SOURCES.md K5).
func TestNothingIsCutToTheOffsetsOfALinkOfTheSameName(t *testing.T) {
	ctx := t.Context()
	w := newWorld(t, nil)
	w.link(w.a, "L", bidirectional("b"))
	w.link(w.b, "L", bidirectional("a"))
	w.must(w.sim.CreateTopic("a", "T", 1))
	w.must(w.sim.Produce(ctx, "a", "T", 8))
	_, err := w.b.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
	w.must(err)
	w.settle()
	_, err = w.b.AlterMirror(ctx, "L", "T", link.Failover, nil)
	w.must(err)
	w.settle()
	_, err = w.a.AlterMirror(ctx, "L", "T", link.TruncateAndRestore, nil)
	w.must(err)
	w.otherLink(w.b, 2)
	m, err := w.a.GetMirror(ctx, "L", "T")
	w.must(err)
	if m.Status != link.MirrorPendingSetupForRestore || m.State.Transition != link.TaskRemoteLinkNotFound {
		t.Errorf("T is %s because of %q, want %s because of %q",
			m.Status, m.State.Transition, link.MirrorPendingSetupForRestore, link.TaskRemoteLinkNotFound)
	}
	if ends := w.sim.EndOffsets("a", "T"); len(ends) != 1 || ends[0] != 8 {
		t.Errorf("T ends at %v, want all 8 records", ends)
	}
}

// What a mirror stopped at counts for the topic that it mirrored, not for one that
// was made in its place: that one would be cut, and go on with records of its own
// under the offsets of others (fsm/SOURCES.md T50: valid topic ids).
func TestNoRestoreOfATopicThatWasMadeAnew(t *testing.T) {
	ctx := t.Context()
	for name, anew := range map[string]bool{"same topic": false, "made anew": true} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.link(w.a, "L", bidirectional("b"))
			w.link(w.b, "L", bidirectional("a"))
			w.must(w.sim.CreateTopic("a", "T", 1))
			w.must(w.sim.Produce(ctx, "a", "T", 5))
			w.mirror(w.b, "L", "T")
			w.settle()
			_, err := w.b.AlterMirror(ctx, "L", "T", link.Promote, nil)
			w.must(err)
			w.settle()
			if anew {
				w.must(w.sim.DeleteTopic(ctx, "a", "T"))
				w.must(w.sim.CreateTopic("a", "T", 1))
				w.must(w.sim.Produce(ctx, "a", "T", 5))
			}
			w.must(w.sim.Produce(ctx, "a", "T", 3))
			_, err = w.a.AlterMirror(ctx, "L", "T", link.TruncateAndRestore, nil)
			w.settle()
			ends := w.sim.EndOffsets("a", "T")[0]
			if anew {
				if matches(t, err, fsm.ErrRejected); ends != 8 {
					t.Errorf("the new topic ends at %d, want all 8 records", ends)
				}
				return
			}
			if m, found := w.a.FindMirror(ctx, "T"); err != nil || found != nil || m.Status != link.MirrorActive || ends != 5 {
				t.Errorf("restored: %v, %s at %d, %v", err, m.Status, ends, found)
			}
		})
	}
}

// A duty that was read before the link was made anew is nobody's, though the new
// link's mirror has one that looks the same.
func TestDutyOfALinkThatWasMadeAnew(t *testing.T) {
	ctx := t.Context()
	f := peerB(store.Half{}, store.PeerTopic{Exists: true, Readable: true, Status: fsm.Regular})
	var requests []store.PeerRequest
	f.BeforeInbound = func(r store.PeerRequest) error {
		requests = append(requests, r)
		f.Reply = &store.PeerReply{Status: link.MirrorPendingMirror, Sequence: r.Sequence}
		return nil
	}
	c, _ := standalone(t, store.Options{}, f)
	reversing := func(id link.ID) store.Duty {
		t.Helper()
		*f.LinkHalf = store.Half{ID: id, Mode: link.ModeBidirectional}
		if _, err := c.CreateLink(ctx, "L", bidirectional("b"), nil); err != nil {
			t.Fatal(err)
		}
		if _, err := c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil); err != nil {
			t.Fatal(err)
		}
		if _, err := c.AlterMirror(ctx, "L", "T", link.ReverseAndStart, nil); err != nil {
			t.Fatal(err)
		}
		page, err := c.Duties(ctx, store.MirrorQuery{})
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range page.Duties {
			if d.Kind == fsm.AskPeerToReverse {
				return d
			}
		}
		t.Fatalf("nothing to ask the peer: %+v", page.Duties)
		return store.Duty{}
	}
	old := reversing(link.ID{1})
	if err := c.DeleteLink(ctx, "L", &store.DeleteLinkOptions{Force: true}); err != nil {
		t.Fatal(err)
	}
	now := reversing(link.ID{2})
	if old.LinkID == now.LinkID || old.Revision == now.Revision || old.Duty.Sequence != now.Duty.Sequence {
		t.Errorf("%+v of the old link, %+v of the new one", old, now)
	}
	for _, d := range []store.Duty{old, now} {
		if err := seam.Of(c).Deliver(ctx, d, nil); err != nil {
			t.Error(err)
		}
	}
	if len(requests) != 1 || requests[0].LinkID != now.LinkID {
		t.Errorf("the peer was asked %+v, want the new link's request alone", requests)
	}
	_, err := seam.Of(c).Report(ctx, old.Link, old.Topic, fsm.MirrorEvent{Name: fsm.EventSynchronized, Facts: fsm.CaughtUp}, &store.WriteOptions{IfRevision: old.Revision})
	matches(t, err, kv.ErrConflict)
}

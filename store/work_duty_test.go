package store_test

import (
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// Only what is due goes to the peer: nothing of another kind, and nothing of
// another attempt.
func TestDeliverOnlyWhatIsDue(t *testing.T) {
	w := pair(t)
	_, err := w.a.AlterMirror(t.Context(), "L", "T", link.ReverseAndStart, nil)
	w.must(err)
	d := w.duty(w.a, fsm.AskPeerToReverse)
	w.sim.Cut("a", "b")
	for _, kind := range []fsm.DutyKind{fsm.TellPeerStopped, fsm.TellPeerAborted, fsm.WaitForPeer, fsm.FindTruncationOffsets} {
		other := d
		other.Kind = kind
		if err := seam.Of(w.a).Deliver(t.Context(), other, nil); err != nil {
			t.Errorf("%s is not due, and gives %v", kind, err)
		}
	}
	late := d
	late.Sequence--
	if err := seam.Of(w.a).Deliver(t.Context(), late, nil); err != nil {
		t.Errorf("what was due before gives %v", err)
	}
	matches(t, seam.Of(w.a).Deliver(t.Context(), d, nil), store.ErrPeerUnreachable)
}

var errOdd = errors.New("odd")

// reversing is a cluster whose topic T is to be reversed, with the peer of the link.
func reversing(w *world, opts store.Options) (*store.Cluster, *memstore.Store, *fake.Peer) {
	w.t.Helper()
	peer := peerB(
		store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"},
		store.PeerTopic{LinkID: link.ID{1}, Exists: true, Readable: true, Partitions: 1, Status: fsm.Regular},
	)
	peer.Reply = &store.PeerReply{}
	c, b := standalone(w.t, opts, peer)
	_, err := c.CreateLink(w.t.Context(), "L", bidirectional("b", skip, "x"), nil)
	w.must(err)
	_, err = c.CreateMirror(w.t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
	w.must(err)
	_, err = c.AlterMirror(w.t.Context(), "L", "T", link.ReverseAndStart, nil)
	w.must(err)
	peer.Topic.Status, peer.Topic.HighSequence = link.MirrorPendingMirror, 1
	return c, b, peer
}

// stopped reports what stops T once the peer has fenced its topic.
func stopped(w *world, c *store.Cluster) {
	w.t.Helper()
	for _, e := range []fsm.Event{fsm.EventSynchronized, fsm.EventDrained} {
		_, err := seam.Of(c).Report(w.t.Context(), "L", "T", fsm.MirrorEvent{Name: e, Facts: fsm.CaughtUp | fsm.Synced}, nil)
		w.must(err)
	}
}

// A process that lacks the key of a link's secrets can't dial the peer, so it does not
// take the peer to be asked or told.
func TestNewsIsOwedWithoutTheKey(t *testing.T) {
	ctx := t.Context()
	w := &world{t: t}
	c, b, peer := reversing(w, store.Options{Keyring: newRing("one")})
	newer, err := store.New("a", b, &store.Options{Keyring: newRing("two", "one"), Dialer: dialer{peer}})
	w.must(err)
	_, err = newer.Reseal(ctx, nil)
	w.must(err)
	ask := w.duty(c, fsm.AskPeerToReverse)
	matches(t, seam.Of(c).Deliver(ctx, ask, nil), store.ErrSealed)
	*peer.Reply = store.PeerReply{Status: link.MirrorPendingMirror, Sequence: 1}
	w.must(seam.Of(newer).Deliver(ctx, ask, nil))
	stopped(w, newer)
	tell := w.duty(c, fsm.TellPeerStopped)
	matches(t, seam.Of(c).Deliver(ctx, tell, nil), store.ErrSealed)
	if m, err := c.GetMirror(ctx, "L", "T"); err != nil || !m.State.PeerWaits {
		t.Errorf("the peer was told: %+v, %v", m.State, err)
	}
	w.must(seam.Of(newer).Deliver(ctx, tell, nil))
	if m, err := c.GetMirror(ctx, "L", "T"); err != nil || m.State.PeerWaits {
		t.Errorf("the peer was not told: %+v, %v", m.State, err)
	}
}

// What comes of a peer's answers to a request and to news.
func TestAnswersOfPeers(t *testing.T) {
	fenced := store.PeerReply{Status: link.MirrorPendingMirror, Sequence: 1}
	for name, row := range map[string]struct {
		reply store.PeerReply
		err   error
		// asked is what the request to reverse answers, told the news of its end.
		asked, told error
		// why is why the topic does not go on; done says that it is fenced.
		why  link.TaskErrorCode
		done bool
	}{
		"fenced":          {reply: fenced, done: true},
		"not any more":    {reply: store.PeerReply{Status: fsm.Regular, Sequence: 1}},
		"no such link":    {err: store.ErrLinkNotFound, why: link.TaskRemoteLinkNotFound},
		"another's topic": {err: store.ErrTopicExists, why: link.TaskInvalidRequest},
		"rejected":        {err: fsm.ErrRejected, why: link.TaskInvalidRequest},
		"refused":         {err: store.ErrPeerRefused, asked: store.ErrPeerRefused, told: store.ErrPeerRefused},
		"away":            {err: store.ErrPeerUnreachable, asked: store.ErrPeerUnreachable, told: store.ErrPeerUnreachable},
		"odd":             {err: errOdd, asked: store.ErrPeerUnreachable, told: store.ErrPeerUnreachable},
	} {
		t.Run(name, func(t *testing.T) {
			ctx := t.Context()
			w := &world{t: t}
			c, _, peer := reversing(w, store.Options{})
			*peer.Reply, peer.ReplyErr = row.reply, row.err
			if err := seam.Of(c).Deliver(ctx, w.duty(c, fsm.AskPeerToReverse), nil); !errors.Is(err, row.asked) {
				t.Errorf("the request gives %v, want %v", err, row.asked)
			}
			m, err := c.GetMirror(ctx, "L", "T")
			if w.must(err); m.State.Transition != row.why || m.State.PeerFenced != row.done {
				t.Errorf("after the request the topic is %+v", m.State)
			}
			*peer.Reply, peer.ReplyErr = fenced, nil
			if !row.done {
				w.must(seam.Of(c).Deliver(ctx, w.duty(c, fsm.AskPeerToReverse), nil))
			}
			stopped(w, c)
			*peer.Reply, peer.ReplyErr = row.reply, row.err
			if err := seam.Of(c).Deliver(ctx, w.duty(c, fsm.TellPeerStopped), nil); !errors.Is(err, row.told) {
				t.Errorf("the news gives %v, want %v", err, row.told)
			}
			m, err = c.GetMirror(ctx, "L", "T")
			if w.must(err); m.State.PeerWaits != (row.told != nil) {
				t.Errorf("after the news the topic is %+v", m.State)
			}
		})
	}
}

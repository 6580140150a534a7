package store_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// mutePeer is a Dialer and its Peer. Calls last for delay, and those named mute don't answer.
type mutePeer struct {
	mute    string
	delay   time.Duration
	ignored int
	// dialed is the context of the newest Dial, on which the connection depends.
	dialed context.Context
	// onInbound may be nil.
	onInbound func()
}

func (p *mutePeer) answer(ctx context.Context, call string) error {
	delay := p.delay
	if call == p.mute {
		p.ignored++
		delay = 1000 * time.Hour
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(delay):
		return p.dialed.Err()
	}
}

func (p *mutePeer) Dial(ctx context.Context, _ store.Link) (store.Peer, error) {
	p.dialed = ctx
	return p, p.answer(ctx, "Dial")
}

func (p *mutePeer) ClusterID(ctx context.Context) (string, error) {
	return "b", p.answer(ctx, "ClusterID")
}

func (p *mutePeer) Half(ctx context.Context, _ string) (store.Half, error) {
	return store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"}, p.answer(ctx, "Half")
}

func (p *mutePeer) PeerTopic(ctx context.Context, id link.ID, _ string) (store.PeerTopic, error) {
	return store.PeerTopic{LinkID: id, Exists: true, Readable: true, Partitions: 1, Status: fsm.Regular}, p.answer(ctx, "PeerTopic")
}

func (p *mutePeer) Inbound(ctx context.Context, r store.PeerRequest) (store.PeerReply, error) {
	if p.onInbound != nil {
		p.onInbound()
	}
	return store.PeerReply{Status: link.MirrorPendingMirror, Sequence: r.Sequence}, p.answer(ctx, "Inbound")
}

// linkedToMute returns a cluster with the bidirectional link L and the mirror topics T0 to T2.
func linkedToMute(t *testing.T, opts store.Options) (*store.Cluster, *mutePeer) {
	t.Helper()
	peer := &mutePeer{}
	opts.Dialer = peer
	c, err := store.New("a", memstore.New(nil), &opts)
	if err == nil {
		_, err = c.CreateLink(t.Context(), "L", bidirectional("b"), nil)
	}
	for i := 0; i < 3 && err == nil; i++ {
		_, err = c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("T", i)}, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c, peer
}

func TestSilentPeer(t *testing.T) {
	const never = 100 * time.Hour
	for name, row := range map[string]struct {
		mute                     string
		delay, timeout, deadline time.Duration
		want                     link.LinkState
	}{
		"silent Dialer":               {mute: "Dial", deadline: never, want: link.LinkUnavailable},
		"silent about its id":         {mute: "ClusterID", deadline: never, want: link.LinkUnavailable},
		"silent about its half":       {mute: "Half", deadline: never, want: link.LinkUnavailable},
		"probes of a minute":          {mute: "Dial", deadline: time.Minute, want: link.LinkUnavailable},
		"probes of a second":          {mute: "ClusterID", deadline: time.Second, want: link.LinkUnavailable},
		"probes that are too short":   {mute: "Dial", deadline: 100 * time.Millisecond, want: link.LinkActive},
		"each call in time":           {delay: 9 * time.Second, deadline: never, want: link.LinkActive},
		"slow":                        {delay: 11 * time.Second, deadline: never, want: link.LinkUnavailable},
		"slow, within a long timeout": {delay: 11 * time.Second, timeout: time.Minute, deadline: never, want: link.LinkActive},
		"quick, but not quick enough": {delay: time.Second, timeout: time.Millisecond, deadline: never, want: link.LinkUnavailable},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, peer := linkedToMute(t, store.Options{PeerTimeout: row.timeout})
				peer.mute, peer.delay = row.mute, row.delay

				for range 5 {
					ctx, cancel := context.WithTimeout(t.Context(), row.deadline)
					_, err := seam.Of(c).Probe(ctx, "L")
					if err != nil && ctx.Err() == nil || peer.dialed.Err() == nil {
						t.Errorf("got %v; the Dialer's context has %v", err, peer.dialed.Err())
					}
					cancel()
				}
				if l, err := c.GetLink(t.Context(), "L"); err != nil || l.Displayed() != row.want {
					t.Errorf("the link is %s, want %s; %v", l.Displayed(), row.want, err)
				}
			})
		})
	}
}

func TestSilentPeerIsUnreachableForOperations(t *testing.T) {
	for mute, call := range map[string]func(*store.Cluster) error{
		"Dial": func(c *store.Cluster) error {
			return second(c.CreateLink(context.Background(), "M", fromB(), nil))
		},
		"ClusterID": func(c *store.Cluster) error {
			return second(c.CreateLink(context.Background(), "M", fromB(), nil))
		},
		"PeerTopic": func(c *store.Cluster) error {
			return second(c.CreateMirror(context.Background(), "L", &link.CreateMirrorRequest{SourceTopicName: "U"}, nil))
		},
		"Inbound": func(c *store.Cluster) error {
			m, err := c.AlterMirror(context.Background(), "L", "T0", link.ReverseAndStart, nil)
			if err != nil {
				return errors.New(err.Error())
			}
			ask := fsm.Duty{Kind: fsm.AskPeerToReverse, Sequence: m.State.Attempt}
			return seam.Of(c).Deliver(context.Background(), store.Duty{Duty: ask, Link: "L", Topic: "T0"}, nil)
		},
	} {
		t.Run(mute, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, peer := linkedToMute(t, store.Options{})
				peer.mute = mute
				err := call(c)
				matches(t, err, store.ErrPeerUnreachable)
				wantPhrase(t, err, "no answer within Options.PeerTimeout")
			})
		})
	}
}

func TestRequestWaitsOnceForASilentPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, peer := linkedToMute(t, store.Options{})
		peer.mute = "Half"

		results, err := alterMirrors(t.Context(), c, "L", link.ReverseAndStart, link.AlterMirrorsRequest{Pattern: ".*"})
		if err != nil || len(results) != 3 || peer.ignored != 1 {
			t.Fatalf("%d results after %d calls; %v", len(results), peer.ignored, err)
		}
		for _, r := range results {
			if !r.Failed() || r.ErrorCode != results[0].ErrorCode {
				t.Errorf("got %+v", r)
			}
		}
	})
}

// If the mirror changes while the peer is asked, Deliver succeeds only if the duty is gone.
func TestDeliverAfterAChangeOfTheMirror(t *testing.T) {
	for name, row := range map[string]struct {
		change func(*store.Cluster) error
		want   error
	}{
		"still due": {func(c *store.Cluster) error {
			return second(seam.Of(c).SourceMissing(context.Background(), "L", "T0", nil))
		}, store.ErrNotYet},
		"no longer due": {func(c *store.Cluster) error {
			return second(seam.Of(c).Report(context.Background(), "L", "T0", fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil))
		}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, peer := linkedToMute(t, store.Options{Host: "a"})
				peer.onInbound = func() { matches(t, row.change(c), nil) }
				matches(t, second(c.AlterMirror(t.Context(), "L", "T0", link.ReverseAndStart, nil)), nil)

				for w, err := range seam.Of(c).Work(t.Context(), nil) {
					matches(t, err, nil)
					for _, d := range w.Duties {
						if d.Kind == fsm.AskPeerToReverse {
							if err := seam.Of(c).Deliver(t.Context(), d, nil); !errors.Is(err, row.want) {
								t.Errorf("got %v, want %v", err, row.want)
							}
							return
						}
					}
				}
			})
		})
	}
}

package store_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// transport says how the calls of a peer travel.
type transport struct {
	connections int
	trip        time.Duration
	// rejectsIfBusy fails a call that finds no connection. With keepsAbandoned, a call is served even if its caller has left.
	rejectsIfBusy, keepsAbandoned bool
	// hangs is a topic that gets no answer. If answers is not 0, no call gets one after so many.
	hangs   string
	answers int64
}

// distantPeer is a Dialer and its Peer, which answers at once until it has connections.
type distantPeer struct {
	fake.Peer
	transport
	inUse chan struct{}
	calls atomic.Int64
	// overlaps means that two calls have had a connection at once.
	overlaps atomic.Bool
}

func (p *distantPeer) Dial(context.Context, store.Link) (store.Peer, error) { return p, nil }

func (p *distantPeer) Half(ctx context.Context, _ string) (store.Half, error) {
	return *p.LinkHalf, p.travel(ctx, "the half")
}

func (p *distantPeer) PeerTopic(ctx context.Context, _ link.ID, topic string) (store.PeerTopic, error) {
	return *p.Topic, p.travel(ctx, topic)
}

func (p *distantPeer) travel(ctx context.Context, about string) error {
	if p.inUse == nil {
		return nil
	}
	if n := p.calls.Add(1); about == p.hangs || p.answers > 0 && n > p.answers {
		<-ctx.Done()
		return ctx.Err()
	}

	abandoned := ctx.Done()
	if p.keepsAbandoned {
		abandoned = nil
	}
	select {
	case p.inUse <- struct{}{}:
	default:
		if p.rejectsIfBusy {
			return errors.New("too many requests")
		}
		select {
		case p.inUse <- struct{}{}:
		case <-abandoned:
			return ctx.Err()
		}
	}
	defer func() { <-p.inUse }()
	if len(p.inUse) > 1 {
		p.overlaps.Store(true)
	}

	select {
	case <-time.After(p.trip):
	case <-abandoned:
	}
	return ctx.Err()
}

func TestRequestForManyTopicsFitsItsTransport(t *testing.T) {
	const topics, trip = 600, 70 * time.Millisecond
	for name, c := range map[string]struct {
		transport
		rejected  int
		mostCalls int64
	}{
		"wide":                       {transport{connections: 1000, trip: trip}, 0, topics + 1},
		"one connection":             {transport{connections: 1, trip: trip}, 0, topics + 1},
		"a queue that drops nothing": {transport{connections: 1, trip: trip, keepsAbandoned: true}, 0, topics + 1},
		"one slow connection":        {transport{connections: 1, trip: 3 * time.Second}, 0, topics + 20},
		"a pool that does not wait":  {transport{connections: 4, trip: trip, rejectsIfBusy: true}, 0, 2 * topics},
		"one topic hangs":            {transport{connections: 1000, trip: trip, hangs: "T3"}, 1, topics + 4},
		"silent after the first":     {transport{connections: 1000, trip: trip, answers: 17}, topics - 16, 515},
	} {
		for _, verb := range []link.Verb{link.ReverseAndStart, link.TruncateAndRestore} {
			t.Run(name+"/"+string(verb), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					peer := &distantPeer{Peer: fake.Peer{ID: new("b")}, transport: c.transport}
					peer.LinkHalf = &store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"}
					peer.Topic = &store.PeerTopic{LinkID: link.ID{1}, Exists: true, Readable: true, Status: fsm.Regular}
					if verb == link.TruncateAndRestore {
						peer.Topic.Status, peer.Topic.Sequence, peer.Topic.HighSequence = link.MirrorStopped, 1, 1
					}
					cluster, err := store.New("a", newBackend(), &store.Options{Dialer: peer, MaxBatch: 100})
					matches(t, err, nil)
					matches(t, second(cluster.CreateLink(t.Context(), "L", bidirectional("b"), nil)), nil)
					var names []string
					for i := range topics {
						names = append(names, fmt.Sprint("T", i))
						if verb == link.ReverseAndStart {
							matches(t, second(cluster.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: names[i]}, nil)), nil)
						}
					}

					peer.inUse = make(chan struct{}, c.connections)
					results, err := alterMirrors(t.Context(), cluster, "L", verb, link.AlterMirrorsRequest{Names: names})
					if err != nil || len(results) != topics {
						t.Fatalf("%d results, %v", len(results), err)
					}
					rejected := slices.DeleteFunc(results, func(r link.AlterMirrorData) bool { return !r.Failed() })
					if calls := peer.calls.Load(); len(rejected) != c.rejected || calls > c.mostCalls {
						t.Errorf("%d topics are rejected after %d calls, want %d after at most %d", len(rejected), calls, c.rejected, c.mostCalls)
					}
				})
			})
		}
	}
}

func TestAHostAsksAboutTopicsConcurrentlyWithoutBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		peer := &distantPeer{Peer: fake.Peer{ID: new("b")}, transport: transport{trip: time.Second}}
		peer.LinkHalf = &store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"}
		peer.Topic = &store.PeerTopic{LinkID: link.ID{1}, Exists: true, Readable: true, Status: link.MirrorStopped, Sequence: 1, HighSequence: 1}
		cluster, err := store.New("a", newBackend(), &store.Options{Host: "host-1", Dialer: peer, MaxBatch: 1})
		matches(t, err, nil)
		(&scripted{t: t}).startWork(seam.Of(cluster).Work(t.Context(), nil))
		matches(t, second(cluster.CreateLink(t.Context(), "L", bidirectional("b"), nil)), nil)

		peer.inUse = make(chan struct{}, 10)
		results, err := alterMirrors(t.Context(), cluster, "L", link.TruncateAndRestore, link.AlterMirrorsRequest{Names: []string{"T", "U", "V", "W"}})
		if err != nil || len(results) != 4 || !peer.overlaps.Load() {
			t.Errorf("%d results and error %v; calls have overlapped: %t", len(results), err, peer.overlaps.Load())
		}
	})
}

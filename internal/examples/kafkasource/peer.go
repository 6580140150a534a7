package kafkasource

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// Dial implements [store.Dialer]. It succeeds only if a broker has just answered.
func (p *Pool) Dial(ctx context.Context, l store.Link) (store.Peer, error) {
	c, err := p.Cluster(&l)
	if err != nil {
		return nil, err
	}
	d, err := c.dials.join(ctx, nil, func(ctx context.Context, _ []host.TopicQuery) (*description, error) {
		return c.findLeaders(ctx, nil, false)
	})
	if err != nil {
		return nil, err
	}
	return peer{c, d.clusterID}, nil
}

// peer is a Kafka cluster, which has no half of the link. It can only be a source.
type peer struct {
	cluster *Cluster
	id      string
}

func (p peer) ClusterID(context.Context) (string, error) { return p.id, nil }

func (peer) Half(context.Context, string) (store.Half, error) {
	return store.Half{}, store.ErrLinkNotFound
}

func (peer) Inbound(context.Context, store.PeerRequest) (store.PeerReply, error) {
	return store.PeerReply{}, store.ErrLinkNotFound
}

func (p peer) PeerTopic(ctx context.Context, _ link.ID, name string) (store.PeerTopic, error) {
	d, err := p.cluster.peerTopics.join(ctx, []host.TopicQuery{{Name: name}}, p.describe)
	if err != nil {
		return store.PeerTopic{}, err
	}

	t := d.topics[name]
	switch {
	case isDenied(t.err):
		return store.PeerTopic{Exists: true, Status: fsm.Regular}, nil // Kafka does not tell whether it exists
	case t.err != nil || !t.Exists:
		return store.PeerTopic{Status: fsm.Absent}, t.err
	}
	return store.PeerTopic{
		ID: t.ID, Exists: true, Readable: t.isReadable, Status: fsm.Regular,
		Partitions: t.Partitions, StartOffsets: slices.Clone(t.StartOffsets), EndOffsets: slices.Clone(t.EndOffsets),
	}, nil
}

func (p peer) describe(ctx context.Context, queries []host.TopicQuery) (*description, error) {
	d, err := p.cluster.findLeaders(ctx, queries, true)
	if err != nil {
		return nil, err
	}
	return d, d.askBrokers(ctx, (*questions).askStartsAndEnds)
}

// rounds lets concurrent callers share a description, because a host asks about hundreds of topics at a time. Each caller
// gets one that begins after its call. The zero value is ready.
type rounds struct {
	mu sync.Mutex
	// last is nil before the first call. Callers join it until it has begun.
	last *round
}

type round struct {
	queries  []host.TopicQuery
	deadline time.Time // the latest of its callers
	hasBegun bool

	// done is closed when the result is set.
	done   chan struct{}
	result *description
	err    error
}

// slowRound is how long a round waits for the one before, which a silent broker may delay.
const slowRound = 2 * time.Second

func (all *rounds) join(ctx context.Context, queries []host.TopicQuery, describe func(context.Context, []host.TopicQuery) (*description, error)) (*description, error) {
	all.mu.Lock()
	if before := all.last; before == nil || before.hasBegun {
		all.last = &round{done: make(chan struct{})}
		go all.run(all.last, before, describe)
	}
	r := all.last
	r.queries = append(r.queries, queries...)
	if deadline := time.Now().Add(timeLeft(ctx)); deadline.After(r.deadline) {
		r.deadline = deadline
	}
	all.mu.Unlock()

	select {
	case <-r.done:
		return r.result, r.err
	case <-ctx.Done():
		return nil, explainRequest(ctx.Err())
	}
}

func (all *rounds) run(r, before *round, describe func(context.Context, []host.TopicQuery) (*description, error)) {
	defer close(r.done)
	if before != nil {
		select {
		case <-before.done:
		case <-time.After(slowRound):
		}
	}

	all.mu.Lock()
	r.hasBegun = true
	all.mu.Unlock()

	ctx, cancel := context.WithDeadline(context.Background(), r.deadline)
	defer cancel()
	r.result, r.err = describe(ctx, r.queries)
}

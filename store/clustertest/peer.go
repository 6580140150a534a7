package clustertest

import (
	"context"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// Values of What in a [Match] for requests of one cluster to another. Requests between the
// halves of a link have the names of their events in package fsm: peer-reverse,
// peer-stopped and peer-abort.
const (
	// AskCluster asks for the other cluster's id.
	AskCluster = "ask-cluster"
	// AskHalf asks for the other half of a link.
	AskHalf = "ask-half"
	// AskTopic asks for the state of a topic on the other cluster.
	AskTopic = "ask-topic"
)

// Dial implements [store.Dialer].
func (n *node) Dial(ctx context.Context, l store.Link) (store.Peer, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	w := n.w
	w.mu.Lock()
	other := w.nodes[w.target(n.id, &l)]
	w.mu.Unlock()
	if other == nil && n.own.Dialer != nil {
		return n.own.Dialer.Dial(ctx, l)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	_, err := w.connected(n.id, &l)
	if errors.Is(err, errOtherCluster) && l.ConnectionMode == link.ConnectionOutbound {
		err = nil // a Dialer need not compare ids: the store does
	}
	if err != nil {
		return nil, err
	}
	return &peer{w: w, from: n.id, over: l}, nil
}

// peer is a cluster that another one reaches over the network.
type peer struct {
	w    *World
	from string
	over store.Link
}

// ask sends a request to the peer's cluster, if that can be reached now.
func ask[T any](ctx context.Context, p *peer, a *Action, request *store.PeerRequest, do func(context.Context, *node) (T, error)) (T, error) {
	var none T
	w := p.w
	w.mu.Lock()
	to, err := w.reachableCluster(p.from, &p.over)
	n := w.nodes[to]
	lag, now := w.lag.Peer, w.now
	w.mu.Unlock()
	if err != nil {
		return none, err
	}
	a.Cluster, a.From, a.Link = to, p.from, p.over.Name
	b := w.applyFault(ctx, a, nil)
	switch {
	case request == nil && lag > 0:
		ctx = context.WithValue(ctx, pastKey{}, past{n, now.Add(-lag)})
	case request != nil && (b.isDelayed() || b.twice):
		w.sendLate(ctx, lateRequest{peer: p, request: *request, effect: b})
	}
	switch {
	case b.isDelayed():
		return none, store.ErrPeerUnreachable // the sender gets no answer in time
	case b.err != nil && !b.after:
		return none, b.err
	}
	got, err := do(ctx, n)
	if b.after {
		return none, b.err
	}
	return got, err
}

func (p *peer) ClusterID(ctx context.Context) (string, error) {
	return ask(ctx, p, &Action{What: AskCluster}, nil, func(ctx context.Context, n *node) (string, error) { return n.store.ClusterID(ctx) })
}

func (p *peer) Half(ctx context.Context, name string) (store.Half, error) {
	return ask(ctx, p, &Action{What: AskHalf}, nil, func(ctx context.Context, n *node) (store.Half, error) { return n.store.Half(ctx, name) })
}

func (p *peer) PeerTopic(ctx context.Context, id link.ID, topic string) (store.PeerTopic, error) {
	return ask(ctx, p, &Action{What: AskTopic, Topic: topic}, nil, func(ctx context.Context, n *node) (store.PeerTopic, error) {
		t, err := n.store.PeerTopic(ctx, id, topic)
		n.w.mu.Lock()
		defer n.w.mu.Unlock()
		t.Readable = t.Readable && n.topics[topic] != nil && !n.topics[topic].Unreadable
		return t, err
	})
}

func (p *peer) Inbound(ctx context.Context, r store.PeerRequest) (store.PeerReply, error) {
	a := Action{Topic: r.Topic, What: string(r.Event)}
	reply, err := ask(ctx, p, &a, &r, func(ctx context.Context, n *node) (store.PeerReply, error) { return n.receive(ctx, r) })
	if a.Cluster != "" { // the request was sent
		p.w.noteMessage(&a, err)
	}
	return reply, err
}

// lateRequest is a request that arrives later: its sender already got an error, or it is the second
// copy of a request.
type lateRequest struct {
	peer    *peer
	request store.PeerRequest
	effect  faultEffect
	sent    time.Time
}

// sendLate sends a request that arrives when its effect is over.
func (w *World) sendLate(ctx context.Context, l lateRequest) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.restoredSince(ctx) {
		return
	}
	l.sent = w.now
	w.lateRequests = append(w.lateRequests, l)
}

// deliver delivers the late requests that are due, if the network allows it. Nobody waits for an
// answer.
func (w *World) deliver(ctx context.Context) error {
	w.mu.Lock()
	var due []lateRequest
	kept := w.lateRequests[:0]
	for _, l := range w.lateRequests {
		if l.effect.isOver(l.sent, w.now) {
			due = append(due, l)
		} else {
			kept = append(kept, l)
		}
	}
	w.lateRequests = kept
	w.mu.Unlock()
	for _, l := range due {
		w.mu.Lock()
		to, err := w.reachableCluster(l.peer.from, &l.peer.over)
		n := w.nodes[to]
		w.mu.Unlock()
		if err != nil {
			continue // the request is lost
		}
		_, err = n.receive(ctx, l.request)
		w.noteMessage(&Action{Cluster: to, From: l.peer.from, Link: l.peer.over.Name, Topic: l.request.Topic, What: string(l.request.Event), Detail: "late"}, err)
		if errors.Is(err, store.ErrInvalidRequest) || errors.Is(err, store.ErrTopicExists) || ignoreExpected(err) == nil {
			continue
		}
		return err
	}
	return nil
}

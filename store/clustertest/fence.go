package clustertest

import (
	"context"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
)

// fencesAtOnce reports whether the cluster's brokers read the store, and so reject producers from the moment at which
// a fence begins. The report that the store awaits is then no step of its own, and no fault can hold it up.
func (n *node) fencesAtOnce() bool { return !n.hasHost() && !n.own.Policy.AwaitFence }

// receive handles a request of the other cluster. Like a host, it answers with the fence that the request has begun, if
// that is complete at once.
func (n *node) receive(ctx context.Context, r store.PeerRequest) (store.PeerReply, error) {
	reply, err := n.store.Inbound(ctx, r)
	if err != nil || r.Event != fsm.EventPeerReverse || reply.Status != "" || !n.fencesAtOnce() {
		return reply, err
	}

	n.w.mu.Lock()
	m := n.owner(r.Topic)
	n.w.mu.Unlock()
	if m == nil {
		return reply, nil
	}
	if err := n.reportImmediateFence(ctx, m); err != nil {
		return store.PeerReply{}, err
	}
	return n.store.Inbound(context.WithValue(ctx, noFaultKey{}, true), r)
}

// reportImmediateFence reports the fence of a topic, if the store awaits it and the cluster fences at once.
func (n *node) reportImmediateFence(ctx context.Context, m *mirror) error {
	n.w.mu.Lock()
	linkName, topic, state := m.Link, m.Topic, m.State
	n.w.mu.Unlock()
	if !state.Unfenced || !n.fencesAtOnce() {
		return nil
	}

	fenced := fsm.MirrorEvent{Name: fsm.EventFenced, Sequence: state.Attempt}
	_, err := seam.Of(n.store).Report(context.WithValue(ctx, noFaultKey{}, true), linkName, topic, fenced, nil)
	return err
}

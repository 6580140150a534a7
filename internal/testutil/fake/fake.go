// Package fake has a peer and topics whose answers a test sets. Only tests import it.
package fake

import (
	"context"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// Peer is the other cluster of a link, and a [store.Dialer] that connects to it. All fields are optional. A test may
// change them while no call is running.
type Peer struct {
	// Peer gets the calls for which neither an answer nor an error is set. If it is nil, such a call panics.
	store.Peer

	// These are the answers of ClusterID, Half, PeerTopic and Inbound.
	ID       *string
	LinkHalf *store.Half
	Topic    *store.PeerTopic
	Reply    *store.PeerReply
	// These are their errors, which come with the answer if there is one.
	IDErr, HalfErr, TopicErr, ReplyErr error

	// EchoesLinkID gives a Topic without a LinkID the one that was asked for.
	EchoesLinkID bool
	// These are called first. If one returns an error, that is the result of the call.
	BeforeID      func(context.Context) error
	BeforeTopic   func(ctx context.Context, topic string) error
	BeforeInbound func(store.PeerRequest) error
	// EditTopic changes each answer of PeerTopic.
	EditTopic func(*store.PeerTopic)
}

// Dial implements [store.Dialer].
func (p *Peer) Dial(context.Context, store.Link) (store.Peer, error) { return p, nil }

// ClusterID implements [store.Peer].
func (p *Peer) ClusterID(ctx context.Context) (string, error) {
	if p.BeforeID != nil {
		if err := p.BeforeID(ctx); err != nil {
			return "", err
		}
	}
	return answer(p.ID, p.IDErr, func() (string, error) { return p.Peer.ClusterID(ctx) })
}

// Half implements [store.Peer].
func (p *Peer) Half(ctx context.Context, name string) (store.Half, error) {
	return answer(p.LinkHalf, p.HalfErr, func() (store.Half, error) { return p.Peer.Half(ctx, name) })
}

// PeerTopic implements [store.Peer].
func (p *Peer) PeerTopic(ctx context.Context, id link.ID, topic string) (store.PeerTopic, error) {
	if p.BeforeTopic != nil {
		if err := p.BeforeTopic(ctx, topic); err != nil {
			return store.PeerTopic{}, err
		}
	}

	t, err := answer(p.Topic, p.TopicErr, func() (store.PeerTopic, error) { return p.Peer.PeerTopic(ctx, id, topic) })
	if p.EchoesLinkID && t.LinkID.IsZero() {
		t.LinkID = id
	}
	if p.EditTopic != nil {
		p.EditTopic(&t)
	}
	return t, err
}

// Inbound implements [store.Peer].
func (p *Peer) Inbound(ctx context.Context, r store.PeerRequest) (store.PeerReply, error) {
	if p.BeforeInbound != nil {
		if err := p.BeforeInbound(r); err != nil {
			return store.PeerReply{}, err
		}
	}
	return answer(p.Reply, p.ReplyErr, func() (store.PeerReply, error) { return p.Peer.Inbound(ctx, r) })
}

// answer returns what the test has set, or else the result of ask.
func answer[T any](set *T, err error, ask func() (T, error)) (zero T, _ error) {
	switch {
	case set != nil:
		return *set, err
	case err != nil:
		return zero, err
	}
	return ask()
}

// Topics is a [store.Topics] that describes all topics alike.
type Topics store.TopicInfo

// Topic implements [store.Topics].
func (t Topics) Topic(context.Context, string) (store.TopicInfo, error) {
	return store.TopicInfo(t), nil
}

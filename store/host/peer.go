package host

import (
	"context"
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// MaxPeerBytes is the greatest size of a request or response between [NewPeer] and [ServePeer]. A
// transport need not read more.
const MaxPeerBytes = 8 << 20

// ServePeer answers one request of [NewPeer] by calling peer, usually the server's [store.Cluster]. The
// server must have authenticated the caller: a request can make a topic read-only.
//
// A refusal of peer, such as [store.ErrLinkNotFound], is part of the response. An error means that there
// is no answer: the request is malformed, or the store has failed. Log it, and let the call fail in any way
// that the transport has.
func ServePeer(ctx context.Context, peer store.Peer, request []byte) (response []byte, err error) {
	var r peerRequest
	err = decodeMessage(request, &r, &r.Version)
	if errors.Is(err, errVersion) {
		return encodeMessage(peerResponse{Version: wireVersion, Error: &wireError{Kind: "unsupported-version", Message: err.Error()}})
	}
	if err != nil {
		return nil, fmt.Errorf("host: request of a peer: %w", err)
	}

	answer, err := callPeer(ctx, peer, &r)
	if err != nil {
		answer = peerResponse{Error: encodeRefusal(err)}
		if answer.Error == nil {
			return nil, fmt.Errorf("host: request of a peer: %w", err)
		}
	}
	answer.Version = wireVersion
	return encodeMessage(answer)
}

func callPeer(ctx context.Context, peer store.Peer, r *peerRequest) (peerResponse, error) {
	switch {
	case r.methods() != 1:
		return peerResponse{}, fmt.Errorf("it calls %d known methods instead of one", r.methods())
	case r.ClusterID != nil:
		id, err := peer.ClusterID(ctx)
		return peerResponse{ClusterID: &id}, err
	case r.Half != nil:
		half, err := peer.Half(ctx, r.Half.Name)
		return peerResponse{Half: new(wireHalf(half))}, err
	case r.Topic != nil:
		topic, err := peer.PeerTopic(ctx, r.Topic.LinkID, r.Topic.Name)
		return peerResponse{Topic: new(wireTopic(topic))}, err
	}
	reply, err := peer.Inbound(ctx, store.PeerRequest(*r.Inbound))
	return peerResponse{Inbound: new(wireReply(reply))}, err
}

// NewPeer returns the cluster of another process, for a [store.Dialer] to return. send carries a request
// to that process's [ServePeer], and returns the response. It must be safe for concurrent use, and return
// when ctx is done. It may lose, repeat or delay requests.
//
// A refusal of the other cluster matches the same error of package store as it did there, or
// [fsm.ErrRejected]. An error of send matches [store.ErrPeerUnreachable], unless it matches
// [store.ErrPeerRefused]: return that if the other process rejects the credentials.
//
// Messages are JSON with a version. Later releases understand this version, and unknown members are skipped.
func NewPeer(send func(ctx context.Context, request []byte) (response []byte, err error)) store.Peer {
	return remotePeer(send)
}

type remotePeer func(context.Context, []byte) ([]byte, error)

func (p remotePeer) ClusterID(ctx context.Context) (string, error) {
	answer, err := p.call(ctx, peerRequest{ClusterID: &struct{}{}})
	return resultOf(answer.ClusterID, err)
}

func (p remotePeer) Half(ctx context.Context, name string) (store.Half, error) {
	answer, err := p.call(ctx, peerRequest{Half: &halfQuery{Name: name}})
	return resultOf((*store.Half)(answer.Half), err)
}

func (p remotePeer) PeerTopic(ctx context.Context, id link.ID, topic string) (store.PeerTopic, error) {
	answer, err := p.call(ctx, peerRequest{Topic: &topicQuery{LinkID: id, Name: topic}})
	return resultOf((*store.PeerTopic)(answer.Topic), err)
}

func (p remotePeer) Inbound(ctx context.Context, r store.PeerRequest) (store.PeerReply, error) {
	answer, err := p.call(ctx, peerRequest{Inbound: new(wireInbound(r))})
	return resultOf((*store.PeerReply)(answer.Inbound), err)
}

func (p remotePeer) call(ctx context.Context, r peerRequest) (peerResponse, error) {
	r.Version = wireVersion
	request, err := encodeMessage(r)
	if err != nil {
		return peerResponse{}, fmt.Errorf("%w: request: %w", store.ErrPeerUnreachable, err)
	}

	response, err := p(ctx, request)
	if err != nil {
		return peerResponse{}, transportError(err)
	}

	var answer peerResponse
	if err := decodeMessage(response, &answer, &answer.Version); err != nil {
		return peerResponse{}, fmt.Errorf("%w: response: %w", store.ErrPeerUnreachable, err)
	}
	if answer.Error != nil {
		return peerResponse{}, decodeRefusal(answer.Error)
	}
	return answer, nil
}

// transportError returns err, an error of the transport, as one that matches [store.ErrPeerUnreachable] or
// [store.ErrPeerRefused]. If err matches another error of refusalKinds, only its text is kept, because it would pass
// for an answer of the other cluster, which can end a duty.
func transportError(err error) error {
	switch kind := refusalOf(err); {
	case kind == nil:
		return fmt.Errorf("%w: %w", store.ErrPeerUnreachable, err)
	case kind.err == store.ErrPeerRefused, kind.err == store.ErrPeerUnreachable:
		return err
	}
	return fmt.Errorf("%w: %v", store.ErrPeerUnreachable, err)
}

// resultOf returns the result of a response, or err. A response without the result is an error too, because a zero
// result would pass for an answer, such as "no such topic".
func resultOf[T any](result *T, err error) (zero T, _ error) {
	switch {
	case err != nil:
		return zero, err
	case result == nil:
		return zero, fmt.Errorf("%w: the response does not answer the request", store.ErrPeerUnreachable)
	}
	return *result, nil
}

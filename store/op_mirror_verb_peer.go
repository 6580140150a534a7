package store

import (
	"context"
	"errors"
	"math"
	"sync"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

// asksPeer reports whether the answer to a request can depend on the other cluster.
func (r *verbRequest) asksPeer() bool {
	switch r.verb {
	case link.ReverseAndStart, link.ReverseAndPause, link.TruncateAndRestore:
		return r.link.Mode == link.ModeBidirectional
	}
	return false
}

// statusAllows reports whether the most favourable answer of the peer would get the verb accepted.
func (r *verbRequest) statusAllows(v *topicVerb) bool {
	best := fsm.MirrorEvent{
		Name:     fsm.Event(r.verb),
		Facts:    fsm.Bidirectional | fsm.PeerReachable | fsm.PeerWritable | fsm.PeerStopped,
		Sequence: math.MaxUint32,
	}
	_, verdict := fsm.StepMirror(v.change.after.State, best, r.c.opts.Policy)
	return verdict.Accepted()
}

// peerHalf is what a request knows about the other half of its link.
type peerHalf struct {
	bidirectional, prefixed bool
}

// addPeerFacts asks the peer about the topics whose status does not decide. That it can't be reached is
// a fact, too. The topics must have been read before: then a commit shows that the answer is not older
// than their state.
func (r *verbRequest) addPeerFacts(ctx context.Context, verbs []*topicVerb) {
	var open []*topicVerb
	for _, v := range verbs {
		if v.err == nil && r.statusAllows(v) {
			open = append(open, v)
		}
	}
	if len(open) == 0 {
		return
	}

	first, err := r.connect(ctx)
	if err == nil {
		defer first.release()
	}
	concurrently(open, func(v *topicVerb) {
		switch {
		case err != nil:
			v.peerErr = err
		case v == open[0]:
			v.peer, v.peerErr = r.c.topicOfPeer(v.ctx, first, &r.link, &v.change.after)
		default: // a Peer need not be safe for concurrent use
			v.peer, v.peerErr = r.c.sourceTopic(v.ctx, &r.link, &v.change.after)
		}
		v.err = r.addFacts(v)
	})

	for _, v := range open {
		r.peerSilent = r.peerSilent || errors.Is(v.peerErr, hostcall.ErrPeerSilent)
		if v.peer.LinkID != r.link.ID { // the other half may be gone
			r.half = nil
		}
	}
}

// connect dials the peer, and asks for its half unless the request knows it.
func (r *verbRequest) connect(ctx context.Context) (*peerOfLink, error) {
	if r.peerSilent {
		return nil, hostcall.ErrPeerSilent
	}
	peer, err := r.c.dial(ctx, &r.link)
	if err != nil || r.half != nil {
		return peer, err
	}

	half, both, err := otherHalf(ctx, &r.link, peer)
	if err != nil {
		peer.release()
		return nil, err
	}
	r.half = &peerHalf{bidirectional: both, prefixed: half.Prefix != ""}
	return peer, nil
}

// addFacts adds to the event of a topic what follows from the answer of the peer.
func (r *verbRequest) addFacts(v *topicVerb) error {
	e, t := &v.change.event, &v.peer
	if err := v.ctx.Err(); err != nil {
		return err
	}
	if r.half != nil && r.half.prefixed {
		e.Facts |= fsm.Prefixed // the peer would also reject it
	}
	if v.peerErr != nil {
		// This half is bidirectional; whether the other one is, is unknown now. The verb is
		// rejected because the other half does not answer.
		e.Facts |= fsm.Bidirectional
		return nil
	}

	e.Facts |= fsm.PeerReachable
	if r.half.bidirectional {
		e.Facts |= fsm.Bidirectional
	}
	stopped := t.Status == link.MirrorStopped && !t.OtherLink
	if stopped || t.Status == fsm.Regular && !t.OtherLink {
		e.Facts |= fsm.PeerWritable
	}
	if r.verb != link.TruncateAndRestore {
		e.Sequence = t.HighSequence
		return nil
	}

	e.Sequence = t.Sequence
	if !stopped {
		return nil
	}
	var err error
	if v.local, err = r.c.localTopic(v.ctx, v.topic); err != nil {
		return err
	}
	if t.mirrored(&v.local) {
		e.Facts |= fsm.PeerStopped
	}
	return nil
}

// concurrently calls do for each topic, and waits for all calls. The first runs in the caller's goroutine.
func concurrently(verbs []*topicVerb, do func(*topicVerb)) {
	var calls sync.WaitGroup
	defer calls.Wait()

	for _, v := range verbs[1:] {
		calls.Go(func() { do(v) })
	}
	do(verbs[0])
}

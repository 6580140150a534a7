package progress

import (
	"context"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// reachPeer is the way of a request to another cluster, or of its answer.
func (p *process) reachPeer(ctx context.Context) error {
	switch {
	case p.remaining(peerDown) > 0:
		return store.ErrPeerUnreachable
	case p.remaining(loginRejected) > 0:
		return store.ErrPeerRefused
	}
	return sleep.For(ctx, p.remaining(silentPeer)+p.PeerRoundTrip/2)
}

// reachSource is reachPeer for the server's own requests. It compares the id of the cluster, as host.Tasks requires.
func (p *process) reachSource(ctx context.Context) error {
	if p.remaining(strangerAnswers) > 0 {
		return store.ErrPeerUnreachable
	}
	return p.reachPeer(ctx)
}

// Dial returns a process of the other cluster, which may have faults of its own.
func (p *process) Dial(_ context.Context, l store.Link) (store.Peer, error) {
	if p.remaining(strangerAnswers) > 0 {
		return connection{from: p, to: p.strangers[p.intN(len(p.strangers))]}, nil
	}
	return connection{from: p, to: p.peer(l.Name).process(p.intN(3)).cluster}, nil
}

// connection is a store.Peer at a distance.
type connection struct {
	from *process
	to   store.Peer
}

// mostLate is how long after its caller has given up a request or a commit can take effect.
const mostLate = 8 * time.Second

// doLate does something after up to mostLate.
func (p *process) doLate(do func()) {
	delay := time.Duration(p.intN(int(mostLate.Milliseconds()))) * time.Millisecond
	p.servers.Go(func() {
		if sleep.For(p.ctx, delay) == nil {
			do()
		}
	})
}

// The fates of a call during flakyNetwork. The other numbers below fates mean no harm.
const (
	requestIsLost = iota + 1
	requestIsLate
	requestIsRepeated
	answerIsLost
	answerIsLate
	fates = 10
)

func callPeer[T any](ctx context.Context, c connection, call func(context.Context) (T, error)) (none T, _ error) {
	p := c.from
	if err := p.reachPeer(ctx); err != nil {
		return none, err
	}

	fate := p.draw(flakyNetwork, fates)
	if fate == requestIsLate || fate == requestIsRepeated {
		p.doLate(func() { call(p.ctx) })
	}
	if fate == requestIsLost || fate == requestIsLate {
		return none, store.ErrPeerUnreachable
	}

	answer, err := call(ctx)
	switch fate {
	case answerIsLost:
		return none, store.ErrPeerUnreachable
	case answerIsLate:
		if err := sleep.For(ctx, time.Duration(p.intN(4000))*time.Millisecond); err != nil {
			return none, err
		}
	}
	if lost := p.reachPeer(ctx); lost != nil {
		return none, lost
	}
	return answer, err
}

func (c connection) ClusterID(ctx context.Context) (string, error) {
	return callPeer(ctx, c, c.to.ClusterID)
}

func (c connection) Half(ctx context.Context, name string) (store.Half, error) {
	return callPeer(ctx, c, func(ctx context.Context) (store.Half, error) { return c.to.Half(ctx, name) })
}

func (c connection) Inbound(ctx context.Context, r store.PeerRequest) (store.PeerReply, error) {
	if r.Event != fsm.EventPeerReverse && c.from.remaining(newsIsLost) > 0 {
		return store.PeerReply{}, store.ErrPeerUnreachable
	}
	return callPeer(ctx, c, func(ctx context.Context) (store.PeerReply, error) { return c.to.Inbound(ctx, r) })
}

func (c connection) PeerTopic(ctx context.Context, id link.ID, topic string) (store.PeerTopic, error) {
	return callPeer(ctx, c, func(ctx context.Context) (store.PeerTopic, error) { return c.to.PeerTopic(ctx, id, topic) })
}

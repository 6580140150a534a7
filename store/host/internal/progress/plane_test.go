package progress

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// reachPeer is the way of a request to the other cluster, or of its answer.
func (p *process) reachPeer(ctx context.Context) error {
	switch {
	case p.remaining(peerDown) > 0:
		return store.ErrPeerUnreachable
	case p.remaining(loginRejected) > 0:
		return store.ErrPeerRefused
	}
	return sleep.For(ctx, p.remaining(silentPeer)+p.PeerRoundTrip/2)
}

// Dial returns a process of the other cluster, which may have faults of its own.
func (p *process) Dial(context.Context, store.Link) (store.Peer, error) {
	p.mu.Lock()
	n := p.random.IntN(3)
	p.mu.Unlock()
	return connection{from: p, to: p.other.process(n).cluster}, nil
}

// connection is a store.Peer at a distance.
type connection struct {
	from *process
	to   store.Peer
}

func callPeer[T any](ctx context.Context, c connection, call func() (T, error)) (none T, _ error) {
	if err := c.from.reachPeer(ctx); err != nil {
		return none, err
	}
	answer, err := call()
	if lost := c.from.reachPeer(ctx); lost != nil {
		return none, lost
	}
	return answer, err
}

func (c connection) ClusterID(ctx context.Context) (string, error) {
	return callPeer(ctx, c, func() (string, error) { return c.to.ClusterID(ctx) })
}

func (c connection) Half(ctx context.Context, name string) (store.Half, error) {
	return callPeer(ctx, c, func() (store.Half, error) { return c.to.Half(ctx, name) })
}

func (c connection) Inbound(ctx context.Context, r store.PeerRequest) (store.PeerReply, error) {
	return callPeer(ctx, c, func() (store.PeerReply, error) { return c.to.Inbound(ctx, r) })
}

func (c connection) PeerTopic(ctx context.Context, id link.ID, topic string) (store.PeerTopic, error) {
	return callPeer(ctx, c, func() (store.PeerTopic, error) { return c.to.PeerTopic(ctx, id, topic) })
}

// callPlane has the faults of the data plane, and then works for a time.
func (p *process) callPlane(ctx context.Context, lasts time.Duration) error {
	p.awaken()
	switch p.draw(planeFails, 6) {
	case 1:
		return errInjected
	case 2:
		panic(errInjected)
	}

	err := sleep.For(ctx, lasts)
	if err != nil {
		time.Sleep(p.StopTime)
	}
	return err
}

const fetchTimeout = 12 * time.Second

func (p *process) Fetch(ctx context.Context, job *host.Job) error {
	if err := p.callPlane(ctx, time.Millisecond); err != nil {
		return err
	}
	if err := p.reachPeer(ctx); err != nil {
		return err
	}
	if p.remaining(fetchTimesOut) > 0 {
		return cmp.Or(sleep.For(ctx, fetchTimeout), errors.New("the fetch has timed out"))
	}

	topic := job.Mirror.Topic
	p.mu.Lock()
	p.fetches[topic] = job
	broken := p.fetchesBreak
	p.mu.Unlock()
	p.checkSingleFetcher(topic)

	// As a real loop does, it reads the source again and again. Once is enough here.
	again := time.AfterFunc(10*time.Second, func() {
		if err := job.CheckSource(ctx, store.TopicInfo{Exists: true}, store.TopicInfo{Exists: true}); err != nil && ctx.Err() == nil {
			p.fail("the source of %s is rejected: %w", topic, err)
		}
	})
	defer again.Stop()

	select {
	case <-broken:
	case <-ctx.Done():
		time.Sleep(p.StopTime)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.fetches, topic)
	return cmp.Or(ctx.Err(), errInjected)
}

// logEnd is the end of every log.
const logEnd = 1000

func (p *process) Drain(ctx context.Context, _ *host.Job) ([]int64, error) {
	if err := p.reachPeer(ctx); err != nil {
		return nil, err
	}
	return []int64{logEnd}, p.callPlane(ctx, p.WorkTime)
}

func (p *process) Stop(ctx context.Context, _ *host.Job) ([]int64, error) {
	return []int64{logEnd}, p.callPlane(ctx, p.WorkTime)
}

func (p *process) Fence(ctx context.Context, _ *host.Job) error { return p.callPlane(ctx, p.WorkTime) }

func (p *process) Truncate(ctx context.Context, _ *host.Job) (string, error) {
	return "", p.callPlane(ctx, p.WorkTime)
}

func (p *process) runLinkTasks(ctx context.Context, l store.Link) error {
	p.mu.Lock()
	p.linkTasks[l.Name]++
	p.mu.Unlock()

	<-ctx.Done()
	time.Sleep(p.StopTime)

	p.mu.Lock()
	defer p.mu.Unlock()
	p.linkTasks[l.Name]--
	return ctx.Err()
}

//go:build !at850c33f

package oldprograms

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// server is a cluster whose topics have one partition. A log is only its end offset.
type server struct {
	t       *testing.T
	id      string
	cluster *store.Cluster
	other   *server
	// connection is to the other cluster. It carries one call at a time.
	connection chan struct{}
	// lock guards ends. Unlike a mutex, a channel lets virtual time pass while a goroutine waits for it.
	lock chan struct{}
	ends map[string]int64
}

// locked calls f under the server's lock. No holder waits for anything, so a long wait is a deadlock.
func (s *server) locked(what string, f func() error) error {
	select {
	case s.lock <- struct{}{}:
		defer func() { <-s.lock }()
		return f()
	case <-time.After(time.Hour):
		s.t.Errorf("%s: %s waits for the lock of the server, which its caller holds", s.id, what)
		return errors.New("deadlock")
	}
}

func (s *server) Topic(_ context.Context, name string) (info store.TopicInfo, err error) {
	err = s.locked("Topic", func() error {
		end, exists := s.ends[name]
		info = store.TopicInfo{Exists: exists, Partitions: 1, EndOffsets: []int64{end}}
		return nil
	})
	return info, err
}

func (s *server) Dial(context.Context, store.Link) (store.Peer, error) {
	return peer{s}, s.locked("Dial", func() error { return nil })
}

// produce asks whether producers may write, and appends a record under the same lock.
func (s *server) produce(ctx context.Context, topic string) error {
	return s.locked("produce", func() error {
		m, err := s.cluster.FindMirror(ctx, topic)
		switch {
		case err != nil && !errors.Is(err, store.ErrMirrorNotFound):
			return err
		case err == nil && !m.Writable():
			return errors.New("the topic is read-only")
		}
		s.ends[topic]++
		return nil
	})
}

// roundTrip is how long each call of the other cluster has the connection.
const roundTrip = 70 * time.Millisecond

// peer is the other cluster of a server. It is safe for concurrent use, and obeys its contexts.
type peer struct{ *server }

func send[T any](ctx context.Context, p peer, call func(*store.Cluster) (T, error)) (none T, err error) {
	select {
	case p.connection <- struct{}{}:
		defer func() { <-p.connection }()
	case <-ctx.Done():
		return none, ctx.Err()
	}

	select {
	case <-time.After(roundTrip):
		return call(p.other.cluster)
	case <-ctx.Done():
		return none, ctx.Err()
	}
}

func (p peer) ClusterID(ctx context.Context) (string, error) {
	return send(ctx, p, func(c *store.Cluster) (string, error) { return c.ClusterID(ctx) })
}

func (p peer) Half(ctx context.Context, name string) (store.Half, error) {
	return send(ctx, p, func(c *store.Cluster) (store.Half, error) { return c.Half(ctx, name) })
}

func (p peer) PeerTopic(ctx context.Context, id link.ID, topic string) (store.PeerTopic, error) {
	return send(ctx, p, func(c *store.Cluster) (store.PeerTopic, error) { return c.PeerTopic(ctx, id, topic) })
}

func (p peer) Inbound(ctx context.Context, r store.PeerRequest) (store.PeerReply, error) {
	return send(ctx, p, func(c *store.Cluster) (store.PeerReply, error) { return c.Inbound(ctx, r) })
}

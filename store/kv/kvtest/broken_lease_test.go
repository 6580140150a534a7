package kvtest_test

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/bubble"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// session is a handle whose leases end a delay after it is closed.
type session struct {
	*memstore.Store
	delay   time.Duration
	granted []kv.Lease
	// ends is shared by the handles of a store.
	ends map[kv.Lease]time.Time
}

func (s *session) Grant(ctx context.Context, ttl time.Duration) (kv.Lease, error) {
	l, err := s.Store.Grant(ctx, ttl)
	s.granted = append(s.granted, l)
	return l, err
}

func (s *session) Alive(ctx context.Context, l kv.Lease) (bool, error) {
	if end, ok := s.ends[l]; ok && !time.Now().Before(end) {
		return false, nil
	}
	return s.Store.Alive(ctx, l)
}

func (s *session) Close() error {
	for _, l := range s.granted {
		s.ends[l] = time.Now().Add(s.delay)
	}
	return nil
}

func TestLeaseThatEndsWithItsHandleIsFound(t *testing.T) {
	for name, delay := range map[string]time.Duration{"at once": 0, "soon after": 10 * time.Millisecond} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				first := session{Store: open(t).(*memstore.Store), delay: delay, ends: map[kv.Lease]time.Time{}}
				second := first
				err := kvtest.FirstFailure("handles-lease", func(kvtest.TB) kv.Backend { return &first }, kvtest.Caps{
					OpenAgain: func(kvtest.TB, kv.Backend, func(net.Conn) net.Conn) kv.Backend { return &second },
				})
				wantFailure(t, err, "ends when the handle that granted it is closed")
			})
		})
	}
}

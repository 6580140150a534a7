package kvtest_test

import (
	"context"
	"net"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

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
			synctest.Test(t, func(t *testing.T) {
				first := session{Store: open(t).(*memstore.Store), delay: delay, ends: map[kv.Lease]time.Time{}}
				second := first
				err := firstFailure("handles-lease", func(kvtest.TB) kv.Backend { return &first }, kvtest.Caps{
					OpenAgain: func(kvtest.TB, kv.Backend, func(net.Conn) net.Conn) kv.Backend { return &second },
				})
				wantFailure(t, err, "ends when the handle that granted it is closed")
			})
		})
	}
}

// countedLeases is a store whose leases are numbered from 1.
type countedLeases struct {
	*memstore.Store
	count int
	inner map[kv.Lease]kv.Lease
}

func (b *countedLeases) Grant(ctx context.Context, ttl time.Duration) (l kv.Lease, err error) {
	b.count++
	l = kv.Lease(strconv.Itoa(b.count))
	b.inner[l], err = b.Store.Grant(ctx, ttl)
	return l, err
}

func (b *countedLeases) Renew(ctx context.Context, l kv.Lease) error {
	return b.Store.Renew(ctx, b.inner[l])
}

func (b *countedLeases) Alive(ctx context.Context, l kv.Lease) (bool, error) {
	return b.Store.Alive(ctx, b.inner[l])
}

func TestLeasesAfterReopen(t *testing.T) {
	for _, c := range []struct {
		name, says string
		restart    func(b *countedLeases)
	}{
		{"all is kept", "", func(*countedLeases) {}},
		{"only the count is kept", "", func(b *countedLeases) { clear(b.inner) }},
		{"ids begin again", `after Reopen: Grant returns lease "1" twice`, func(b *countedLeases) { b.count = 0 }},
		{"ids follow the live lease", `after Reopen: Grant returns lease "2" twice`, func(b *countedLeases) { b.count = 1 }},
		{"an expired lease is back", "after Reopen: Renew of an expired lease", func(b *countedLeases) { b.inner["2"] = b.inner["1"] }},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := &countedLeases{Store: open(t).(*memstore.Store), inner: map[kv.Lease]kv.Lease{}}
				err := firstFailure("leases-expire-reopen", func(kvtest.TB) kv.Backend { return b }, kvtest.Caps{
					Reopen: func(kvtest.TB, kv.Backend) kv.Backend {
						c.restart(b)
						return b
					},
				})
				if c.says != "" {
					wantFailure(t, err, c.says)
				} else if err != nil {
					t.Error(err)
				}
			})
		})
	}
}

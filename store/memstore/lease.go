package memstore

import (
	"context"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

var _ kv.Leaser = (*Store)(nil)

// Grant implements [kv.Leaser].
func (s *Store) Grant(ctx context.Context, ttl time.Duration) (kv.Lease, error) {
	if err := s.checkCall(ctx); err != nil {
		return "", err
	}
	return s.leases.Grant(ttl), nil
}

// Renew implements [kv.Leaser].
func (s *Store) Renew(ctx context.Context, l kv.Lease) error {
	if err := s.checkCall(ctx); err != nil {
		return err
	}
	return s.leases.Renew(l)
}

// Alive implements [kv.Leaser].
func (s *Store) Alive(ctx context.Context, l kv.Lease) (bool, error) {
	if err := s.checkCall(ctx); err != nil {
		return false, err
	}
	return s.leases.Alive(l), nil
}

// checkCall returns an error if the store was closed or ctx is done.
func (s *Store) checkCall(ctx context.Context) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.closed {
		return kv.ErrClosed
	}
	return ctx.Err()
}

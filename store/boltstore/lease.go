package boltstore

import (
	"context"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

var _ kv.Leaser = (*Store)(nil)

// Grant implements [kv.Leaser]. Leases are not in the file: they end with its only process.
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

// checkCall returns an error if the store can't be used or ctx is done.
func (s *Store) checkCall(ctx context.Context) error {
	if err := s.usable(); err != nil {
		return err
	}
	return ctx.Err()
}

package faultkv

import (
	"context"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// BatchGetter is a [Backend] that is a [kv.BatchGetter].
type BatchGetter struct{ *Backend }

// NewBatchGetter is [New] with GetAll.
func NewBatchGetter(inner kv.Backend) BatchGetter { return BatchGetter{New(inner)} }

// GetAll implements [kv.BatchGetter]. It is one call, even if the inner backend reads the keys one by one.
func (b BatchGetter) GetAll(ctx context.Context, keys []string) ([]kv.Record, error) {
	return runForResult(ctx, b.Backend, Call{Method: GetAll}, func() ([]kv.Record, error) {
		return kv.GetAll(ctx, b.Inner(), keys)
	})
}

// Leaser is a [Backend] that is a [kv.Leaser], with the [kv.Leases] of the inner backend.
type Leaser struct{ *Backend }

// NewLeaser is [New] with leases.
func NewLeaser(inner kv.Backend) Leaser { return Leaser{New(inner)} }

// Grant implements [kv.Leaser].
func (b Leaser) Grant(ctx context.Context, ttl time.Duration) (kv.Lease, error) {
	return runForResult(ctx, b.Backend, Call{Method: Grant}, func() (kv.Lease, error) {
		return kv.Leases(b.Inner()).Grant(ctx, ttl)
	})
}

// Renew implements [kv.Leaser].
func (b Leaser) Renew(ctx context.Context, l kv.Lease) error {
	return b.run(ctx, Call{Method: Renew}, func() error { return kv.Leases(b.Inner()).Renew(ctx, l) })
}

// Alive implements [kv.Leaser].
func (b Leaser) Alive(ctx context.Context, l kv.Lease) (bool, error) {
	return runForResult(ctx, b.Backend, Call{Method: Alive}, func() (bool, error) {
		return kv.Leases(b.Inner()).Alive(ctx, l)
	})
}

// Full is a [Backend] with both optional interfaces.
type Full struct{ Leaser }

// NewFull is [New] with GetAll and leases.
func NewFull(inner kv.Backend) Full { return Full{NewLeaser(inner)} }

// GetAll implements [kv.BatchGetter].
func (b Full) GetAll(ctx context.Context, keys []string) ([]kv.Record, error) {
	return BatchGetter{b.Backend}.GetAll(ctx, keys)
}

package store

import (
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// observed is the backend of a Cluster. A key that is too long counts as absent.
type observed struct {
	kv.Backend
	c *Cluster
}

// Get implements [kv.Backend].
func (b observed) Get(ctx context.Context, key string) (kv.Record, error) {
	if len(key) > kv.MaxKeyBytes {
		return kv.Record{Key: key}, ctx.Err()
	}
	return b.Backend.Get(ctx, key)
}

// Commit implements [kv.Backend].
func (b observed) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	slow := callAfter(slowCommit, func() { b.c.doubtsCommits.Store(true) })
	defer slow.Stop()

	rev, err := b.Backend.Commit(ctx, t)
	if errors.Is(err, kv.ErrConflict) {
		if b.c.opts.Metrics != nil {
			b.c.opts.Metrics.Conflicted(ctx)
		}
		b.c.opts.Logger.LogAttrs(ctx, slog.LevelDebug, "conflict", slog.String("cluster", b.c.id))
	} else if err != nil {
		b.c.doubtsCommits.Store(true)
	}
	return rev, err
}

// GetAll implements [kv.BatchGetter].
func (b observed) GetAll(ctx context.Context, keys []string) ([]kv.Record, error) {
	if slices.ContainsFunc(keys, func(key string) bool { return len(key) > kv.MaxKeyBytes }) {
		return kv.GetAll(ctx, struct{ kv.Backend }{b}, keys) // one by one
	}
	return kv.GetAll(ctx, b.Backend, keys)
}

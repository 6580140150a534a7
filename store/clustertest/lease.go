package clustertest

import (
	"context"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// With the leases of the world's backend, hosts commit nothing between the steps of the simulation.
var _ kv.Leaser = (*gate)(nil)

// Grant implements [kv.Leaser].
func (g *gate) Grant(ctx context.Context, ttl time.Duration) (kv.Lease, error) {
	return g.leases().Grant(ctx, ttl)
}

// Renew implements [kv.Leaser].
func (g *gate) Renew(ctx context.Context, l kv.Lease) error { return g.leases().Renew(ctx, l) }

// Alive implements [kv.Leaser].
func (g *gate) Alive(ctx context.Context, l kv.Lease) (bool, error) { return g.leases().Alive(ctx, l) }

func (g *gate) leases() kv.Leaser {
	g.n.w.using.RLock()
	defer g.n.w.using.RUnlock()
	return kv.Leases(g.Backend)
}

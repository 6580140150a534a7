package bench

import (
	"context"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

func init() {
	run := func(ctx context.Context, c *store.Cluster, fetching func()) error {
		//lint:ignore SA1019 it measures the host without the checks that a Host adds for its server
		return host.Run(ctx, c, emptyPlane{func(string) { fetching() }}, nil)
	}
	failoverWays = append(failoverWays, failoverWay{"run", hostedBy(run)})
}

// emptyPlane is a data plane whose duties cost nothing.
type emptyPlane struct{ fetching func(topic string) }

func (p emptyPlane) Fetch(_ context.Context, job *host.Job) error {
	job.Waker() // never called: no records arrive
	p.fetching(job.Mirror.Topic)
	return nil
}

func (emptyPlane) Drain(context.Context, *host.Job) ([]int64, error) { return stoppedAt.Offsets, nil }

func (emptyPlane) Stop(context.Context, *host.Job) ([]int64, error)    { return stoppedAt.Offsets, nil }
func (emptyPlane) Fence(context.Context, *host.Job) error              { return nil }
func (emptyPlane) Truncate(context.Context, *host.Job) (string, error) { return "", nil }

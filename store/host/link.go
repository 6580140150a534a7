package host

import (
	"context"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
)

// prober is the action that probes a link.
type prober struct {
	*host
	link *store.Link
}

func (p prober) describe() description { return description{what: "probe", link: p.link.Name} }

func (p prober) do(ctx context.Context, _ *attempt) (pause, error) {
	ctx, cancel := context.WithTimeout(ctx, p.opts.storeTimeout())
	defer cancel()

	_, err := p.cluster.Probe(ctx, p.link.Name)
	if errors.Is(err, store.ErrLinkNotFound) {
		err = ErrOvertaken
	}
	return pause(p.link.Duration("availability.check.ms")), err
}

// linkTasks is the action that calls [Options].LinkTasks.
type linkTasks struct {
	*host
	link *store.Link
}

func (l linkTasks) describe() description {
	return description{what: "link-tasks", link: l.link.Name, endless: true}
}

func (l linkTasks) do(ctx context.Context, _ *attempt) (pause, error) {
	return finished, l.opts.LinkTasks(ctx, *l.link)
}

const (
	// busyTick is the time between ticks while a deadline runs. It is less than the second after which
	// the store distrusts a late tick, and does not depend on the store's clock.
	busyTick = 500 * time.Millisecond
	// idleTick is the time between other ticks, which remove the records of deleted links.
	idleTick    = time.Minute
	tickTimeout = 30 * time.Second
)

// ticker is the action that lets deadlines pass. It is woken when one may have begun.
type ticker struct{ cluster *store.Cluster }

func (ticker) describe() description { return description{what: "tick"} }

func (t ticker) do(ctx context.Context, _ *attempt) (pause, error) {
	ctx, cancel := context.WithTimeout(ctx, tickTimeout)
	defer cancel()

	result, err := t.cluster.Tick(ctx, time.Time{})
	if err != nil {
		return 0, err
	}

	select { // a burst of wakes causes one more tick
	case <-ctx.Done():
	case <-time.After(busyTick):
	}
	if result.Next.IsZero() {
		return pause(idleTick), nil
	}
	return 0, nil
}

package host

import (
	"context"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
)

// prober is the action that probes a link.
type prober struct {
	*host
	link *store.Link
	// first is the time of the first probe. The others are whole periods later, however long each one lasts.
	first time.Time
}

// probeGap is the time between the first probes of two links, so that many links are not probed together.
const probeGap = 50 * time.Millisecond

// otherHalfPeriod is the time between probes while the other half is missing. The link's tasks wait for it.
const otherHalfPeriod = 10 * time.Second

func (f *follower) newProbes(l *store.Link) *task {
	now := time.Now()
	wait := max(f.nextProbe.Sub(now), 0)
	f.nextProbe = now.Add(wait + probeGap)

	delay := wait % probePeriod(l)
	return &task{action: prober{host: f.host, link: l, first: now.Add(delay)}, delay: delay}
}

func probePeriod(l *store.Link) time.Duration { return l.Duration("availability.check.ms") }

func (p prober) describe() description { return description{what: "probe", link: p.link.Name} }

func (p prober) do(ctx context.Context, a *attempt) (pause, error) {
	ctx, returned := a.limitCall(ctx, p.opts.storeTimeout())
	defer returned()

	result, err := p.cluster.Probe(ctx, p.link.Name)
	switch {
	case errors.Is(err, store.ErrLinkNotFound):
		return 0, ErrOvertaken
	case err != nil:
		return 0, err
	case result.Event == fsm.EventProbeOK:
		p.noteProgress()
	}

	period := probePeriod(p.link)
	next := period - time.Since(p.first)%period
	if result.Event == fsm.EventProbeOK && lacksOtherHalf(&result.Link) {
		next = min(next, otherHalfPeriod)
	}
	return pause(next), nil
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

// ticker is the action that enforces deadlines. It is woken when one may have begun.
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

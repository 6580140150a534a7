package host

import (
	"context"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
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

// While the other half of a link is missing, its tasks show an error, and don't run until a probe finds that half. It is
// usually about to be created, so for newHalfTime the probes are only newHalfPeriod apart, and later otherHalfPeriod. If many
// links wait for their halves, they share one such early probe in each newHalfGap.
const (
	newHalfTime     = 10 * time.Minute
	newHalfPeriod   = time.Second
	newHalfGap      = 250 * time.Millisecond
	otherHalfPeriod = 10 * time.Second
)

func (f *follower) newProbes(l *store.Link) *scheduler.Task {
	now := time.Now()
	wait := max(f.nextProbe.Sub(now), 0)
	f.nextProbe = now.Add(wait + probeGap)

	delay := wait % shared.ProbePeriod(l)
	if shared.LacksOtherHalf(l) {
		delay %= otherHalfPeriod
	}
	return &scheduler.Task{Action: prober{host: f.host, link: l, first: now.Add(delay)}, Delay: delay}
}

func (p prober) Describe() scheduler.Description {
	return scheduler.Description{What: "probe", Link: p.link.Name}
}

func (p prober) Do(ctx context.Context, a *scheduler.Attempt) (scheduler.Pause, error) {
	result, err := scheduler.Result(ctx, a, p.opts.storeTimeout(), func(ctx context.Context) (seam.ProbeResult, error) {
		return seam.Of(p.cluster).Probe(ctx, p.link.Name)
	})
	switch {
	case errors.Is(err, store.ErrLinkNotFound):
		return 0, ErrOvertaken
	case err != nil:
		return 0, err
	case result.Event == fsm.EventProbeOK:
		p.noteProgress()
	}

	period := shared.ProbePeriod(p.link)
	next := period - time.Since(p.first)%period
	if result.Event == fsm.EventProbeOK && shared.LacksOtherHalf(&result.Link) {
		next = min(next, otherHalfPeriod)
		if time.Since(p.first) < newHalfTime {
			next = min(next, max(newHalfPeriod, time.Duration(p.links.countLone())*newHalfGap))
		}
	}
	return scheduler.Pause(next), nil
}

// linkTasks is the action that calls [Options].LinkTasks.
type linkTasks struct {
	*host
	link *store.Link
}

// OpenedLink implements [shared.LinkAction].
func (l linkTasks) OpenedLink() *store.Link { return l.link }

func (l linkTasks) Describe() scheduler.Description {
	return scheduler.Description{What: "link-tasks", Link: l.link.Name, Endless: true}
}

func (l linkTasks) Do(ctx context.Context, _ *scheduler.Attempt) (scheduler.Pause, error) {
	return scheduler.Finished, l.opts.LinkTasks(ctx, *l.link)
}

const (
	// idleTick is the time between calls of [seam.Store].Tick while no deadline is pending. Tick is needed even
	// then, because it also removes from the store what is left of deleted links.
	idleTick    = time.Minute
	tickTimeout = 30 * time.Second
)

// ticker is the scheduler action that calls [seam.Store].Tick, which enforces deadlines, such as the time after
// which a mirror topic with a missing source fails. The [follower] wakes it whenever a deadline may have begun.
type ticker struct{ cluster *store.Cluster }

func (ticker) Describe() scheduler.Description { return scheduler.Description{What: "tick"} }

func (t ticker) Do(ctx context.Context, _ *scheduler.Attempt) (scheduler.Pause, error) {
	ctx, cancel := context.WithTimeout(ctx, tickTimeout)
	defer cancel()

	result, err := seam.Of(t.cluster).Tick(ctx, time.Time{})
	if err != nil {
		return 0, err
	}

	_ = sleep.For(ctx, pacing.BusyTick) // wait here, so that many wakes in a row cause only one more tick
	if result.Next.IsZero() {
		return scheduler.Pause(idleTick), nil
	}
	return 0, nil
}

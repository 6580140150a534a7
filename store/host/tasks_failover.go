package host

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/internal/limit"
	"github.com/clusterlink-go/clusterlink/store/internal/linktask"
)

// failoverPatience is how long a failover repeats a commit that fails. Producers can't write meanwhile.
const failoverPatience = 10 * time.Second

// failovers is the action that commits the offsets of topics that are failed over. It is apart from the syncs of their
// links, because those may be waiting for the other cluster.
type failovers struct {
	*host
	task    *scheduler.Task
	places  limit.Semaphore // has a place for each topic that waits
	waiting []*item         // guarded by topicSyncs.mu
}

// commitLastRead commits the offsets that were read last for the source of a topic whose Stop has returned. Meanwhile
// the next topic may call the data plane. A failover must end, so it finally logs an error and returns nil.
func (d *duty) commitLastRead(ctx context.Context, a *scheduler.Attempt, ends []int64) error {
	if !d.hasTask(link.TaskConsumerOffsetSync) {
		return nil
	}

	var isEmpty, wereRead bool
	d.observed.tasks.use(func(r *remembered) { isEmpty, wereRead = r.history.IsEmpty(), r.offsetsRead })
	if !wereRead {
		d.host.warnOfUnreadOffsets(ctx, a)
	}
	if isEmpty {
		return nil
	}

	err := d.host.failovers().commit(ctx, a, &item{duty: d, ends: ends, done: make(chan struct{})})
	if err == nil || ctx.Err() != nil || errors.Is(err, ErrOvertaken) {
		return err
	}

	var failed failedCommits
	d.observed.tasks.use(func(r *remembered) {
		if r.failover == nil {
			r.failover = &failedCommits{since: time.Now()}
		}
		r.failover.attempts++
		failed = *r.failover
	})
	if failed.attempts < scheduler.FailuresBeforeReason || time.Since(failed.since) < failoverPatience {
		return err
	}
	a.Log(ctx, slog.LevelError, "a failover ends without the last offsets of its groups", slog.Any("error", err))
	return nil
}

// warnOfUnreadOffsets logs at most one warning a minute, because all topics of a link are usually failed over together.
func (h *host) warnOfUnreadOffsets(ctx context.Context, a *scheduler.Attempt) {
	last := h.syncs.warnedOfUnread.Load()
	if last != nil && time.Since(*last) < time.Minute {
		return
	}
	if h.syncs.warnedOfUnread.CompareAndSwap(last, new(time.Now())) {
		a.Log(ctx, slog.LevelWarn, "topics are failed over whose consumer offsets this process has not read, so the copies may be old or expired; check them before consumers start")
	}
}

func (h *host) failovers() *failovers {
	h.syncs.mu.Lock()
	defer h.syncs.mu.Unlock()

	if h.syncs.failovers == nil {
		f := &failovers{host: h, places: limit.NewSemaphore(maxLastSyncs)}
		f.task = &scheduler.Task{Action: f}
		h.syncs.failovers = f
		h.tasks.Replace(scheduler.Subject{Kind: subjectTopicSync}, f.task) // no link has the empty name
	}
	return h.syncs.failovers
}

func (f *failovers) commit(ctx context.Context, a *scheduler.Attempt, it *item) error {
	if err := f.places.Acquire(ctx); err != nil {
		return err
	}
	defer f.places.Release()
	a.LeaveLane()

	f.syncs.mu.Lock()
	f.waiting = append(f.waiting, it)
	f.syncs.mu.Unlock()
	f.tasks.Wake(f.task)

	select {
	case <-it.done:
		return it.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (*failovers) Describe() scheduler.Description {
	return scheduler.Description{What: string(link.TaskConsumerOffsetSync), LimitsCalls: true}
}

func (f *failovers) Do(ctx context.Context, a *scheduler.Attempt) (scheduler.Pause, error) {
	ctx = withAttempt(ctx, a)
	if err := sleep.For(ctx, gatherTime); err != nil {
		return 0, err
	}
	f.syncs.mu.Lock()
	items := f.waiting
	f.waiting = nil
	f.syncs.mu.Unlock()

	if len(items) > 0 {
		answer(ctx, items, func() error { return f.commitAll(ctx, items) })
	}
	return scheduler.UntilWoken, nil
}

// commitAll stores errors in the items, and returns those that concern all.
func (f *failovers) commitAll(ctx context.Context, items []*item) error {
	rules := map[*store.Link]*linktask.Rules{}
	groups := map[string]bool{} // by their names here
	for _, it := range items {
		if rules[it.link] == nil {
			rules[it.link] = linktask.New(it.link, it.link.Prefix)
		}
		it.observed.tasks.use(func(r *remembered) {
			for name := range r.history.Groups() {
				group, selected := rules[it.link].Group(name)
				groups[group] = groups[group] || selected
			}
		})
	}
	readLocal := func() (committed, error) {
		ctx, cancel := context.WithTimeout(ctx, failoverPatience)
		defer cancel()
		return f.readLocalOffsets(ctx, len(items), groups)
	}
	local, err := readLocal()
	if err != nil {
		return err
	}

	failed := map[offsetChange]error{}
	var timeout error // after one, each further call would probably wait as long
	for batch := range slices.Chunk(items, maxTopics) {
		var changes []offsetChange
		for _, it := range batch {
			it.observed.tasks.use(func(r *remembered) {
				changes = appendChanges(changes, it, rules[it.link].AtFailover(&r.history, local.byTopic[it.Topic], it.ends, local.isActive, time.Now()))
			})
		}
		for some := range byGroups(changes) {
			if timeout != nil {
				markFailed(failed, some, timeout)
			} else if err := f.writeOffsets(ctx, some, failed); errors.Is(err, context.DeadlineExceeded) {
				timeout = err
			}
		}
	}
	if len(failed) == 0 {
		return nil
	}

	local, err = readLocal()
	for change := range failed {
		if local.isActive(change.Group) || isInUse(failed[change]) {
			delete(failed, change)
		}
	}
	failMissing(failed, local, err)
	return nil
}

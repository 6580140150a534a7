package tasksync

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
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/linktask"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// failoverPatience is how long a failover repeats a commit that fails. Producers can't write meanwhile.
const failoverPatience = 10 * time.Second

// failovers is the action that commits the offsets of topics that are failed over. It is apart from the syncs of their
// links, because those may be waiting for the other cluster.
type failovers struct {
	*Engine
	task    *scheduler.Task
	places  pacing.Semaphore // has a place for each topic that waits
	waiting []*item          // guarded by Engine.mu
}

// CommitLastRead commits the offsets that were read last for the source of a topic whose Stop has returned. Meanwhile
// the next topic may call the data plane. A failover must end, so it finally logs an error and returns nil.
func (d *Duty) CommitLastRead(ctx context.Context, a *scheduler.Attempt, ends []int64) error {
	if !d.HasTask(link.TaskConsumerOffsetSync) {
		return nil
	}

	var isEmpty, wereRead bool
	d.memory.use(func(r *remembered) { isEmpty, wereRead = r.history.IsEmpty(), r.offsetsRead })
	if !wereRead {
		d.engine.warnOfUnreadOffsets(ctx, a)
	}
	if isEmpty {
		return nil
	}

	err := d.engine.startFailovers().commit(ctx, a, &item{Duty: d, ends: ends, done: make(chan struct{})})
	if err == nil || ctx.Err() != nil || errors.Is(err, shared.ErrOvertaken) {
		return err
	}

	var failed failedCommits
	d.memory.use(func(r *remembered) {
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
func (e *Engine) warnOfUnreadOffsets(ctx context.Context, a *scheduler.Attempt) {
	if e.warnedOfUnread.Allow("", time.Now()) {
		a.Log(ctx, slog.LevelWarn, "topics are failed over whose consumer offsets this process has not read, so the copies may be old or expired; check them before consumers start")
	}
}

func (e *Engine) startFailovers() *failovers {
	e.mu.Lock()
	defer e.mu.Unlock()

	if e.failovers == nil {
		f := &failovers{Engine: e, places: pacing.NewSemaphore(maxLastSyncs)}
		f.task = &scheduler.Task{Action: f}
		e.failovers = f
		e.cfg.Scheduler.Replace(scheduler.Subject{Kind: subjectTopicSync}, f.task) // no link has the empty name
	}
	return e.failovers
}

func (f *failovers) commit(ctx context.Context, a *scheduler.Attempt, it *item) error {
	if err := f.places.Acquire(ctx); err != nil {
		return err
	}
	defer f.places.Release()
	a.LeaveLane()

	f.mu.Lock()
	f.waiting = append(f.waiting, it)
	f.mu.Unlock()
	f.cfg.Scheduler.Wake(f.task)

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
	if err := sleep.For(ctx, gatherTime); err != nil {
		return 0, err
	}
	f.mu.Lock()
	items := f.waiting
	f.waiting = nil
	f.mu.Unlock()

	if len(items) > 0 {
		answer(ctx, items, func() error { return f.commitAll(ctx, a, items) })
	}
	return scheduler.UntilWoken, nil
}

// commitAll stores errors in the items, and returns those that concern all.
func (f *failovers) commitAll(ctx context.Context, a *scheduler.Attempt, items []*item) error {
	rules := map[*store.Link]*linktask.Rules{}
	groups := map[string]bool{} // by their names here
	for _, it := range items {
		if rules[it.link] == nil {
			rules[it.link] = linktask.New(it.link, it.link.Prefix)
		}
		it.memory.use(func(r *remembered) {
			for name := range r.history.Groups() {
				group, selected := rules[it.link].Group(name)
				groups[group] = groups[group] || selected
			}
		})
	}
	readLocal := func() (committed, error) {
		ctx, cancel := context.WithTimeout(ctx, failoverPatience)
		defer cancel()
		return f.readLocalOffsets(ctx, a, len(items), groups)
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
			it.memory.use(func(r *remembered) {
				changes = appendChanges(changes, it, rules[it.link].AtFailover(&r.history, local.byTopic[it.Topic], it.ends, local.isActive, time.Now()))
			})
		}
		for some := range byGroups(changes) {
			if timeout != nil {
				markFailed(failed, some, timeout)
			} else if err := f.writeOffsets(ctx, a, some, failed); errors.Is(err, context.DeadlineExceeded) {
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

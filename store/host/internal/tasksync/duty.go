package tasksync

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// Origin has all that is known about a duty. Its methods may decode a record, so they are not for each topic of a round.
type Origin interface {
	Due() store.Duty
	// Mirror returns the mirror topic as it was stored when the duty became due. It must not be modified.
	Mirror() *store.Mirror
}

// Duty is the engine's side of one duty of a mirror topic. An idle topic keeps it for ever, so it has only the fields
// that each round needs. Its methods are safe for concurrent use.
type Duty struct {
	Topic, SourceTopic string

	origin Origin
	engine *Engine
	link   *store.Link
	memory *Memory
	sync   *topicSync // nil unless the engine copies configs or offsets, and the duty copies records
	// earlierWritesEnd is the time by which the writes of the topic's last host have ended.
	earlierWritesEnd *time.Time

	status        link.MirrorStatus // the stored one
	hasID         bool
	sourceMissing bool
	stops         bool // it is the duty of a failover
	isNew         bool // the topic may lack its first configs; set only with sync
	// closed is set from the beginning of the last sync, unless that fails. Rounds don't write for the topic then.
	closed atomic.Bool
}

// NewDuty returns the engine's side of a duty that has just become due. d and m are those of its origin. Only the
// goroutine that follows the store's work may call it.
func (e *Engine) NewDuty(origin Origin, d *store.Duty, l *store.Link, m *store.Mirror, memory *Memory) Duty {
	if d.Term > e.newestTerm {
		e.newestTerm, e.earlierWritesEnd = d.Term, new(time.Now().Add(pacing.TaskWrite))
	}
	return Duty{
		Topic: d.Topic, SourceTopic: d.SourceTopic, origin: origin, engine: e, link: l, memory: memory, earlierWritesEnd: e.earlierWritesEnd,
		status: m.State.Status, hasID: m.TopicID != "", sourceMissing: m.SourceMissing, stops: d.Kind == fsm.StopLocally,
	}
}

// StandIn is [Engine.NewDuty] for a Fetch that runs while d waits.
func (d *Duty) StandIn(fetch Origin) *Duty {
	return &Duty{
		Topic: d.Topic, SourceTopic: d.SourceTopic, origin: fetch, engine: d.engine, link: d.link, memory: d.memory, earlierWritesEnd: d.earlierWritesEnd,
		status: d.status, hasID: d.hasID, sourceMissing: d.sourceMissing,
	}
}

// Link returns the link of the duty, which must not be modified.
func (d *Duty) Link() *store.Link { return d.link }

// HasTask reports whether the engine does a task for the duty's link.
func (d *Duty) HasTask(name link.TaskName) bool {
	return d.engine.cfg.Server.Does(name) && isOn(d.link, name)
}

// EarlierWritesEnd returns the time by which the writes of the topic's last host have ended. A last sync waits for it.
func (d *Duty) EarlierWritesEnd() time.Time { return *d.earlierWritesEnd }

// AwaitWrites returns when the writes of configs and offsets for the topic have returned that began before the call.
func (d *Duty) AwaitWrites(ctx context.Context) error { return d.engine.writes.await(ctx, d.Topic) }

// awaitLeftWrites follows the writes of a verb. A write that was left can have failed without failing the verb, if it only
// renews an offset. It could still overwrite what clients set once the topic is writable.
func (d *Duty) awaitLeftWrites(ctx context.Context, a *scheduler.Attempt) error {
	return a.Call(ctx, d.engine.cfg.Timeout, d.AwaitWrites)
}

// IsInLastSync reports whether [Duty.SyncLast] has its turn, or has succeeded.
func (d *Duty) IsInLastSync() bool { return d.closed.Load() }

// NoteTruncation notes that Truncate has lowered offsets. A round brings them back soon after the next accepted check.
func (d *Duty) NoteTruncation() { d.memory.truncated.Store(true) }

func (d *Duty) checkDue(ctx context.Context) error {
	return shared.UnlessDue(d.engine.cfg.Seam.Due(ctx, d.origin.Due()))
}

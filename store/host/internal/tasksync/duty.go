package tasksync

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/hosterr"
	"github.com/clusterlink-go/clusterlink/store/internal/timing"
)

// Duty is the engine's side of one duty of a mirror topic. Its methods are safe for concurrent use.
type Duty struct {
	*store.Duty
	engine *Engine
	link   *store.Link
	mirror *store.Mirror
	memory *Memory

	sync  *topicSync // nil unless the engine copies configs or offsets, and the duty copies records
	isNew bool       // the topic may lack its first configs; set only with sync
	// closed is set from the beginning of the last sync, unless that fails. Rounds don't write for the topic then.
	closed atomic.Bool
	// earlierWritesEnd is the time by which the writes of the topic's last host have ended.
	earlierWritesEnd time.Time
}

// NewDuty returns the engine's side of a duty that has just become due. It keeps the arguments, which the caller must
// not modify. Only the goroutine that follows the store's work may call it.
func (e *Engine) NewDuty(d *store.Duty, l *store.Link, m *store.Mirror, memory *Memory) *Duty {
	if d.Term > e.newestTerm {
		e.newestTerm, e.earlierWritesEnd = d.Term, time.Now().Add(timing.TaskWrite)
	}
	return &Duty{Duty: d, engine: e, link: l, mirror: m, memory: memory, earlierWritesEnd: e.earlierWritesEnd}
}

// StandIn is [Engine.NewDuty] for a Fetch that runs while d waits.
func (d *Duty) StandIn(fetch *store.Duty) *Duty {
	return &Duty{Duty: fetch, engine: d.engine, link: d.link, mirror: d.mirror, memory: d.memory}
}

// HasTask reports whether the engine does a task for the duty's link.
func (d *Duty) HasTask(name link.TaskName) bool {
	return d.engine.cfg.Server.Does(name) && isOn(d.link, name)
}

// EarlierWritesEnd returns the time by which the writes of the topic's last host have ended. A last sync waits for it.
func (d *Duty) EarlierWritesEnd() time.Time { return d.earlierWritesEnd }

// AwaitWrites returns when the writes of configs and offsets for the topic have returned that began before the call.
func (d *Duty) AwaitWrites(ctx context.Context) error { return d.engine.writes.await(ctx, d.Topic) }

// NoteTruncation notes that Truncate has lowered offsets. A round brings them back soon after the next accepted check.
func (d *Duty) NoteTruncation() { d.memory.truncated.Store(true) }

func (d *Duty) checkDue(ctx context.Context) error {
	return hosterr.UnlessDue(d.engine.cfg.Cluster.Due(ctx, *d.Duty))
}

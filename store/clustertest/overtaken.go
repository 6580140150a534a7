package clustertest

import (
	"context"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/store"
)

// lateDuty is a duty that a host began before it fell asleep and another host then did.
type lateDuty struct {
	effect faultEffect
	since  time.Time
	finish func(context.Context, *stepper) error
}

// fallAsleep lets the host of a mirror sleep in the middle of a duty: it has read the
// state of the topic, and [seam.Store].Due has returned true. Another host begins to
// work.
func (s *stepper) fallAsleep(h *half, m *mirror, d store.Duty, effect faultEffect) {
	s.w.mu.Lock()
	l := lateDuty{effect: effect, since: s.w.now}
	l.finish = s.n.beginDuty(h, m, d)
	s.n.asleep = append(s.n.asleep, l)
	s.w.mu.Unlock()
	s.n.stopHost()
}

// beginDuty returns the rest of a duty. Brokers protect a topic from it by the topic's
// life: a host names the topic by id when it truncates, and each life of a mirror has
// its own producer. The caller must hold the lock.
func (n *node) beginDuty(h *half, m *mirror, d store.Duty) func(context.Context, *stepper) error {
	t := n.topics[d.Topic]
	if t == nil {
		return func(context.Context, *stepper) error { return nil }
	}
	life := t.lives
	same := func() bool { return n.topics[d.Topic] == t && t.lives == life }
	report := func(e fsm.MirrorEvent) func(context.Context, *stepper) error {
		return func(ctx context.Context, s *stepper) error { return s.report(ctx, d, e) }
	}
	switch d.Kind {
	case fsm.Fetch:
		source := n.visibleSource(h, m)
		if source == nil || !n.w.isPrefix(t, source) || t.AwaitsSpec {
			break
		}
		batches := make([]partition, len(t.Partitions))
		for p := range batches {
			if p < len(source.Partitions) && source.Partitions[p].needsNoCheckFrom(t.Partitions[p].end()) {
				batches[p].Start = t.Partitions[p].end()
				batches[p].copyFrom(&source.Partitions[p], noLimit)
			}
		}
		return func(_ context.Context, s *stepper) error {
			s.w.mu.Lock()
			defer s.w.mu.Unlock()
			for p := range batches { // a broker accepts a batch only at the end of the last one
				if same() && !t.Partitions[p].Leaderless && t.Partitions[p].end() == batches[p].Start {
					s.changes += t.Partitions[p].copyFrom(&batches[p], noLimit)
				}
			}
			return nil
		}
	case fsm.Truncate:
		return func(ctx context.Context, s *stepper) error {
			s.w.mu.Lock()
			if same() && slices.ContainsFunc(t.Partitions, partition.lacksLeader) {
				s.w.mu.Unlock()
				return nil
			}
			if same() {
				s.changes += s.n.cut(t, d)
			}
			s.w.mu.Unlock()
			return s.report(ctx, d, fsm.MirrorEvent{Name: fsm.EventTruncated})
		}
	case fsm.Drain, fsm.Synchronize:
		from := n.visibleSource(h, m)
		if from == nil || n.w.shortfall(h, m, from, t).holdsUp() {
			break
		}
		if d.Kind == fsm.Synchronize {
			return report(fsm.MirrorEvent{Name: fsm.EventSynchronized, Facts: fsm.CaughtUp})
		}
		return report(fsm.MirrorEvent{Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced})
	case fsm.StopLocally:
		return report(fsm.MirrorEvent{Name: fsm.EventDrained})
	case fsm.Fence:
		return report(fsm.MirrorEvent{Name: fsm.EventFenced, Sequence: d.Sequence})
	default:
		return func(ctx context.Context, s *stepper) error { return seam.Of(s.n.store).Deliver(ctx, d, nil) }
	}
	return func(context.Context, *stepper) error { return nil }
}

// needsNoCheckFrom reports whether a host can copy a source's records from an offset on without a report.
func (p *partition) needsNoCheckFrom(offset int64) bool {
	return !p.Leaderless && !p.hasGapFrom(offset)
}

// wakeHosts lets hosts that were overtaken finish their duties.
func (s *stepper) wakeHosts(ctx context.Context) error {
	s.w.mu.Lock()
	var awake, asleep []lateDuty
	for _, l := range s.n.asleep {
		if l.effect.isOver(l.since, s.w.now) {
			awake = append(awake, l)
		} else {
			asleep = append(asleep, l)
		}
	}
	s.n.asleep = asleep
	s.w.mu.Unlock()
	for _, l := range awake {
		if err := ignoreExpected(l.finish(ctx, s)); err != nil {
			return err
		}
	}
	return nil
}

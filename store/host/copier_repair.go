package host

import (
	"context"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// Repair calls cut, which removes records from the end of a topic because the log has found them damaged or lost. Other
// clusters that have copied those records then notice that the logs have diverged. The host does not log the cut, so do
// that yourself.
//
// A mirror topic copies the records again. A gap among them is a suspected loss, because the cut may have removed a
// tombstone that the source no longer has; that does not apply to a partition that the cut leaves empty. Repair saves
// this by [Log].SaveState first, and does not call cut if that fails. Once the last Drain of a promotion or a reversal
// has returned, nothing is copied again.
//
// A server that cuts its log only before [Host.Run] begins needs no such call, but a compacted mirror topic must then be
// mirrored anew.
func (c *Copier) Repair(ctx context.Context, topic string, cut func() error) error {
	return c.withTopic(ctx, topic, func(t *localTopic) error {
		if err := c.saveRepair(ctx, t); err != nil {
			return err
		}

		defer c.readers.notify(topic)
		t.hasOwnEpoch = false
		return t.shorten(func() error { return t.calls.do(ctx, "the function of Copier.Repair", cut) })
	})
}

// saveRepair sets topicState.Repaired, unless clients are known to write to the topic.
func (c *Copier) saveRepair(ctx context.Context, t *localTopic) error {
	if t.gate.producers {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, recheckTimeout)
	defer cancel()
	if _, err := checkWritable(limited, c.cluster.Load(), t.name); err == nil {
		return nil // without an answer of the store, the topic may be a mirror topic
	}

	_, state, err := c.describe(ctx, t)
	if err != nil { // a damaged log may have no description until it is cut
		state, err = c.load(ctx, t, callKey{})
	}
	if err != nil || state.TopicID == "" {
		return err
	}
	state.Repaired = true
	return c.save(ctx, t, state)
}

// noteRecopied updates copyMemory.recopyUntil from a description of the source, and clears topicState.Repaired once no
// partition can lack a record that a repair has removed.
func (k *copyCall) noteRecopied(ctx context.Context, ch *change, source *SourceTopic) error {
	if !ch.saved.Repaired {
		k.feed.copy.recopyUntil = nil
		return nil
	}
	if k.feed.copy.recopyUntil == nil {
		k.feed.copy.recopyUntil = map[int]int64{}
		for p := range min(source.Partitions, ch.info.Partitions) {
			k.feed.copy.recopyUntil[p] = noEnd
		}
	}

	until := k.feed.copy.recopyUntil
	for p := range until {
		if end := topics.OffsetAt(source.EndOffsets, p); end != store.UnknownOffset {
			until[p] = min(until[p], end)
		}
		start, end := topics.OffsetAt(ch.info.StartOffsets, p), topics.OffsetAt(ch.info.EndOffsets, p)
		if end >= until[p] || end == start && end != store.UnknownOffset {
			delete(until, p)
		}
	}
	ch.saved.Repaired = len(until) > 0
	return ch.save(ctx)
}

// checkGaps stores the suspected losses for the gaps in chunks that are about to be appended.
func (k *copyCall) checkGaps(ctx context.Context, taken []arrival) error {
	until, hasGap := k.feed.copy.recopyUntil, false
	var recopied []store.Loss
	for i := range taken {
		a := &taken[i]
		if !a.hasGap(a.from) {
			continue
		}
		hasGap = true
		if p := a.cursor.partition; a.from < until[p] {
			recopied = append(recopied, store.Loss{Kind: link.LossSuspected, Partition: p, From: a.from, To: until[p]})
		}
	}
	if !hasGap {
		return nil
	}

	if err := k.job.checkGap(ctx, recopied); err != nil {
		return err
	}
	for _, stored := range recopied { // an operator need not accept the same suspicion twice
		delete(until, stored.Partition)
	}
	return nil
}

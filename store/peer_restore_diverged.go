package store

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// A restore assumes that both logs are equal below the offsets at which the other topic has stopped. That is untrue if
// either has lost its last records and got others. Those are in no count, and the restored topic would fail.

// EpochFinder is a [Topics] that knows the leader epochs of its logs. If both clusters have one, they reject a restore
// of logs that have diverged, also in a dry run, and before the topic is fenced.
//
// It is for logs in which a copied record has the epoch of its source, and whose epochs never fall: a log that begins
// to lead takes an epoch above all that it has, and above those of its source's records before its start.
type EpochFinder interface {
	// EpochsBelow returns, for each partition that has an element in offsets, the epoch of the last record below that
	// offset, and the offset after this record. The epoch is -1 if there is no such record, or if it is unknown now.
	EpochsBelow(ctx context.Context, topic string, offsets []int64) ([]EpochEnd, error)
}

// epochsBelow returns nil if the server does not tell the epochs.
func (c *Cluster) epochsBelow(ctx context.Context, topic string, limits []int64) ([]EpochEnd, error) {
	finder, ok := c.opts.Topics.(EpochFinder)
	if !ok || len(limits) == 0 {
		return nil, nil
	}

	epochs, err := finder.EpochsBelow(context.WithValue(ctx, withinTopics{}, true), topic, slices.Clone(limits))
	if err == nil && !areBelow(epochs, limits) {
		err = fmt.Errorf("%w: EpochsBelow reports for topic %q a record that is not below its offset", kv.ErrMisuse, topic)
	}
	return epochs, err
}

// startEpochs returns the [PeerTopic].StartEpochs of a STOPPED topic.
func (c *Cluster) startEpochs(ctx context.Context, topic string, t *PeerTopic) ([]EpochEnd, error) {
	for p, stop := range t.StopOffsets {
		if stop > 0 && topics.OffsetAt(t.StartOffsets, p) >= stop {
			return c.epochsBelow(ctx, topic, t.afterStarts())
		}
	}
	return nil, nil
}

// afterStarts returns the offset after the first one of each partition, or 0 if that is unknown.
func (t *PeerTopic) afterStarts() []int64 {
	limits := make([]int64, len(t.StartOffsets))
	for p, start := range t.StartOffsets {
		limits[p] = start + 1
	}
	return limits
}

// recordAtStop returns the epoch and the end of the last record of a partition below its stop offset, or else of the
// first record that retention has left. The epoch is -1 if neither is known.
func (t *PeerTopic) recordAtStop(partition int) EpochEnd {
	for _, epochs := range [][]EpochEnd{t.StopEpochs, t.StartEpochs} {
		if partition < len(epochs) && epochs[partition].Epoch >= 0 {
			return epochs[partition]
		}
	}
	return EpochEnd{Epoch: -1}
}

// areBelow reports whether epochs can be the result of [EpochFinder] for some offsets.
func areBelow(epochs []EpochEnd, limits []int64) bool {
	for p, e := range epochs {
		if p >= len(limits) || e.Epoch >= 0 && (e.End < 1 || e.End > limits[p]) {
			return false
		}
	}
	return true
}

// divergence says how two logs differ below the cut of a restore.
type divergence string

func (d divergence) Error() string { return phrase.Diverged + ": " + string(d) }

// checkBelowStops returns a [divergence] if the ends or the epochs show one below the stop offsets of the peer.
// A local log that only ends earlier has none: it gets the rest from the peer.
func (c *Cluster) checkBelowStops(ctx context.Context, topic string, local *TopicInfo, peer *PeerTopic) error {
	kept := keptEnds(local, peer.StopOffsets)
	for p := range topics.Beyond(kept, peer.EndOffsets) {
		return divergence(fmt.Sprintf("partition %d of the other cluster has lost the offsets %d to %d, which this one has", p, peer.EndOffsets[p], kept[p]-1))
	}

	limits := make([]int64, min(len(kept), len(peer.StopEpochs)))
	for p := range limits {
		if theirs := peer.recordAtStop(p); theirs.Epoch >= 0 {
			limits[p] = min(kept[p], theirs.End)
		}
	}
	epochs, err := c.epochsBelow(ctx, topic, limits)
	if err != nil {
		return err
	}

	for p, ours := range epochs {
		theirs := peer.recordAtStop(p)
		if min(ours.Epoch, theirs.Epoch) < 0 {
			continue
		}
		// Our record is not after theirs, and within one history no record has a higher epoch than a later one.
		if ours.Epoch > theirs.Epoch || ours.Epoch < theirs.Epoch && ours.End == theirs.End {
			return divergence(fmt.Sprintf("partition %d has a record of leader epoch %d at offset %d, but the other cluster one of epoch %d at offset %d",
				p, ours.Epoch, ours.End-1, theirs.Epoch, theirs.End-1))
		}
	}
	return nil
}

// keptEnds returns the ends that a log has after a cut at the peer's stop offsets, or nil if they are unknown.
func keptEnds(local *TopicInfo, stops []int64) []int64 {
	if len(stops) == 0 {
		return nil
	}
	kept := slices.Clone(local.EndOffsets)
	for p := range kept {
		kept[p] = min(kept[p], topics.OffsetAt(stops, p))
	}
	return kept
}

// compareRecords is the comparison of a host, behind the fence. It gets the local log and the offsets below which that
// must equal the peer's, and describes a difference that it has found.
type compareRecords = func(ctx context.Context, local TopicInfo, below []int64) (difference string, _ error)

// checkFencedLog is checkBelowStops, and then compare, which may be nil.
func (c *Cluster) checkFencedLog(ctx context.Context, topic string, local *TopicInfo, peer *PeerTopic, compare compareRecords) error {
	if err := c.checkBelowStops(ctx, topic, local, peer); err != nil || compare == nil {
		return err
	}

	below := keptEnds(local, peer.StopOffsets)
	if local.EndOffsets == nil { // they are unknown, so the comparison fails unless the server has none at all
		below = slices.Clone(peer.StopOffsets)
	}
	difference, err := compare(ctx, *local, below)
	if err == nil && difference != "" {
		return divergence(difference)
	}
	return err
}

const cureOfDivergence = "save its records, of which some exist only here; then delete it, and create it as a mirror topic"

func (d divergence) refusal(topic string) error {
	return badRequest("Topic '%s' can't be restored, because %s. To mirror it again, %s.", topic, d.Error(), cureOfDivergence)
}

// holdRestore stores why a restore waits for good. It updates m.
func (c *Cluster) holdRestore(ctx context.Context, m *mirrorRecord, d *Duty, found divergence) error {
	report := *d
	report.Revision = m.Revision
	held, err := c.seam().ReportReason(ctx, report, link.LinkTaskError{
		ErrorCode:    link.TaskInvalidRequest,
		ErrorMessage: found.Error() + "; nothing was cut, and a failover withdraws the restore; to mirror the topic again, " + cureOfDivergence,
	})
	if err != nil {
		return err
	}

	m.Mirror = held
	c.warnOfRestore(ctx, "restores wait because their logs have diverged; request a failover to withdraw them", d.Topic)
	return nil
}

// hasDiverged reports whether the restore of a topic waits because the logs differ. They are not compared again: retention
// or compaction on the other cluster could hide the difference.
func hasDiverged(m *Mirror) bool {
	return m.State.Status == link.MirrorPendingSetupForRestore && strings.HasPrefix(m.Reason.ErrorMessage, phrase.Diverged)
}

package host

import (
	"context"
	"fmt"
	"log/slog"
	"slices"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// The reports of Stop and Truncate can't be undone, so their results are checked first.

// stop calls Stop of the data plane, and returns the end offsets. It returns an error if the end of a partition is
// unknown, because the ends become the stop offsets, at which a later restore truncates.
func (d *duty) stop(ctx context.Context, job *Job) ([]int64, error) {
	ends, err := d.host.plane.Stop(ctx, job)
	if p := slices.Index(ends, store.UnknownOffset); err == nil && p >= 0 {
		return nil, stalledBy(logcheck.UnreadableHere(p))
	}
	return ends, err
}

// beginTruncation is [duty.checkTruncation], and logs the cut before its first attempt. Afterwards the old ends are
// unknown, and a Truncate that fails or crashes may have removed records too.
func (d *duty) beginTruncation(ctx context.Context, job *Job) error {
	if view(d.observed, condition.View.IsTruncating) || !d.host.opts.Logger.Enabled(ctx, slog.LevelInfo) {
		return d.checkTruncation(ctx)
	}

	local, unread := d.localTopic(ctx) // first, because the check must be recent when Truncate begins
	if err := d.checkTruncation(ctx); err != nil {
		return err
	}

	attrs := []slog.Attr{slog.Any("offsets", d.Offsets)}
	switch ends := local.EndOffsets; {
	case unread != nil:
		attrs = append(attrs, slog.Any("error", fmt.Errorf("the old ends are unknown: %w", unread)))
	case ends == nil:
	case topics.FirstBeyond(ends, d.Offsets) >= 0, slices.Contains(ends, store.UnknownOffset):
		attrs = append(attrs, slog.Any("old_ends", ends))
	default: // there is nothing to cut
		return nil
	}
	if anew := countCopiedAnew(&local, d.Offsets); unread == nil && anew > 0 {
		attrs = append(attrs, slog.Int("partitions_copied_anew", anew))
	}
	job.attempt.Log(ctx, slog.LevelInfo, "a topic is cut for its restore, and loses its records from these offsets on", attrs...)
	return nil
}

// countCopiedAnew returns the number of partitions that must copy all records of their new source after these cuts.
func countCopiedAnew(local *store.TopicInfo, cuts []int64) (partitions int) {
	for p := range topics.Beyond(local.EndOffsets, cuts) {
		if local.Compacted || local.WasCompacted || cuts[p] <= topics.OffsetAt(local.StartOffsets, p) {
			partitions++
		}
	}
	return partitions
}

// truncate calls Truncate, and returns an error if a partition still ends beyond the offset at which it was to be cut.
func (d *duty) truncate(ctx context.Context, job *Job) (topicID string, err error) {
	if topicID, err = d.host.plane.Truncate(ctx, job); err != nil {
		return "", err
	}

	local, err := d.localTopic(ctx)
	if err != nil {
		return "", err
	}
	if reason := logcheck.Untruncated(local.EndOffsets, d.Offsets); reason != nil {
		return "", stalledBy(reason)
	}

	d.observed.step(condition.Truncating(false), condition.LogFound{})
	d.sync.NoteTruncation()
	return topicID, nil
}

// localTopic describes the duty's topic on this cluster.
func (d *duty) localTopic(ctx context.Context) (store.TopicInfo, error) {
	return d.host.seam.Topics().Topic(ctx, d.Topic)
}

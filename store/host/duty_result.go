package host

import (
	"context"
	"slices"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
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

// truncate calls Truncate, and returns an error if a partition still ends beyond the offset at which it was to be cut.
func (d *duty) truncate(ctx context.Context, job *Job) (topicID string, err error) {
	if topicID, err = d.host.plane.Truncate(ctx, job); err != nil {
		return "", err
	}

	ends, err := d.localEnds(ctx)
	if err != nil {
		return "", err
	}
	if reason := logcheck.Untruncated(ends, d.Offsets); reason != nil {
		return "", stalledBy(reason)
	}

	d.observed.step(condition.Truncating(false))
	d.sync.NoteTruncation()
	return topicID, nil
}

// localEnds returns the end offsets of the duty's topic on this cluster, or nil if the server has no [store.Topics] or
// that gives no ends.
func (d *duty) localEnds(ctx context.Context) ([]int64, error) {
	topics := d.host.cluster.Topics()
	if topics == nil {
		return nil, nil
	}
	info, err := topics.Topic(ctx, d.Topic)
	return info.EndOffsets, err
}

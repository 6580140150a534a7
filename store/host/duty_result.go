package host

import (
	"context"
	"slices"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// The reports of Stop and Truncate can't be undone, so their results are checked first.

// stop calls Stop, and returns an error while an end is unknown.
func (d *duty) stop(ctx context.Context, job *Job) ([]int64, error) {
	ends, err := d.host.plane.Stop(ctx, job)
	if p := slices.Index(ends, store.UnknownOffset); err == nil && p >= 0 {
		return nil, stalledBy(logcheck.Unreadable(p))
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

	d.observed.setTruncating(false)
	d.sync.NoteTruncation()
	return topicID, nil
}

// localEnds returns the ends of the duty's log, or nil if the server does not tell them.
func (d *duty) localEnds(ctx context.Context) ([]int64, error) {
	topics := d.host.cluster.Topics()
	if topics == nil {
		return nil, nil
	}
	info, err := topics.Topic(ctx, d.Topic)
	return info.EndOffsets, err
}

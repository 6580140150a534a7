package host

import (
	"context"
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// This file is about a mirror topic whose log has topicState.Written. Usually the store is from an old backup, and has
// forgotten a failover: copying would trim the clients' records away, or bury them among the source's. But the log may
// be the old one instead, from before a reversal, and then it only has to catch up.

// checkWritten clears topicState.Written if the source has the last record of each partition. If it lacks one, the error
// is one of [Failed]. The usual comparison is not enough, because it accepts logs that share no offset.
func (c *Copier) checkWritten(ctx context.Context, job *Job) error {
	rc, err := c.beginComparison(ctx, job)
	if err != nil {
		return err
	}
	defer rc.feed.close()
	rc.resume(&job.copierCall().feed.copy.comparedWritten)

	var partitions []int
	for p, end := range rc.own.EndOffsets {
		switch {
		case rc.own.StartOffsets[p] == end:
			continue
		case p >= rc.source.Partitions:
			return errLogChanged
		case rc.source.readable(p) < end || rc.source.StartOffsets[p] == store.UnknownOffset:
			return stalledBy(logcheck.UnreadableThere(p))
		}
		rc.prepare(p, end)
		partitions = append(partitions, p)
	}

	for group := range slices.Chunk(partitions, comparedPartitions) {
		if err := rc.compare(ctx, group); err != nil {
			return rc.explain(ctx, job, err)
		}
		for _, p := range group {
			if compared := &rc.partitions[p]; compared.result.Differs || !compared.hasMetLast {
				return Failed(link.MirrorUnexpectedTruncation, fmt.Errorf("clients have written to topic %q, and its source lacks the last record of partition %d, "+
					"so the store may be from an old backup; request a failover to keep the records, or delete the topic and mirror it again", rc.topic, p))
			}
		}
	}

	return c.change(ctx, job, func(ch *change) error {
		if ch.info.ID != rc.own.ID || !slices.Equal(ch.info.EndOffsets, rc.own.EndOffsets) {
			return errLogChanged
		}
		ch.saved.Written, ch.saved.Copying = false, true
		return ch.save(ctx)
	})
}

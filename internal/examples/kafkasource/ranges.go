package kafkasource

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// Range has the offsets of a partition from From up to, but excluding, Until.
type Range struct {
	Partition   int
	From, Until int64
}

// ReadRanges reads parts of a topic once, for a comparison or a search. It calls found for the chunks of each range in
// their order; the last one may go beyond the range. Only ctx limits its time. If a partition has another leader than in
// t, or no longer has an offset, the error matches [store.ErrNotYet].
func (c *Cluster) ReadRanges(ctx context.Context, view View, t *Topic, ranges []Range, found func(Range, *host.Chunk) error) error {
	request := host.ReadRequest{MaxBytes: 4 << 20, MaxWait: 100 * time.Millisecond}
	for ranges = slices.Clone(ranges); ; {
		ranges = slices.DeleteFunc(ranges, func(r Range) bool { return r.From >= r.Until })
		if len(ranges) == 0 {
			return nil
		}

		var asked []*Range
		request.Spans = nil
		for i, r := range ranges {
			if leader := t.Leaders[r.Partition]; leader.Broker == t.Leaders[ranges[0].Partition].Broker {
				size := min(max(int(r.Until-r.From)*usualRecordBytes, leastRangeBytes), request.MaxBytes)
				request.Spans = append(request.Spans, host.Span{Topic: t.Name, TopicID: t.ID, Partition: r.Partition, Leader: leader, From: r.From, MaxBytes: size})
				asked = append(asked, &ranges[i])
			}
		}
		answer, err := c.Source(view).Read(ctx, request)
		if err != nil {
			return err
		}

		for _, chunk := range answer.Chunks {
			r := asked[chunk.Span]
			if err := ChunkError(&chunk); err != nil {
				return fmt.Errorf("partition %d: %w", r.Partition, err)
			}
			if err := found(*r, &chunk); err != nil {
				return err
			}
			r.From = chunk.Next
		}

		if answer.Throttle > 0 { // a quota may never allow an answer of that size
			request.MaxBytes = max(request.MaxBytes/2, 32<<10)
			select {
			case <-time.After(answer.Throttle):
			case <-ctx.Done():
				return fmt.Errorf("a quota throttles the reads: %w", context.Cause(ctx))
			}
		}
	}
}

// A request of ReadRanges asks for usualRecordBytes for each offset of a range, and at least for leastRangeBytes.
const usualRecordBytes, leastRangeBytes = 1 << 10, 256 << 10

// ChunkError returns why a chunk has no offsets, or nil.
func ChunkError(chunk *host.Chunk) error {
	switch {
	case chunk.Outdated:
		return fmt.Errorf("%w: it has another leader, or no longer has the offset", store.ErrNotYet)
	case chunk.Reason.ErrorCode != "":
		return host.Stalled(chunk.Reason.ErrorCode, errors.New(chunk.Reason.ErrorMessage))
	}
	return nil
}

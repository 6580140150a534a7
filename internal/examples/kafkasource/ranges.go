package kafkasource

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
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
	for ranges = slices.Clone(ranges); ; {
		ranges = slices.DeleteFunc(ranges, func(r Range) bool { return r.From >= r.Until })
		if len(ranges) == 0 {
			return nil
		}
		if err := c.advanceRanges(ctx, view, t, ranges, Range.usualBytes, found); err != nil {
			return err
		}
	}
}

// usualBytes returns how much to ask for. It is too much rather than too little, which would cost a round trip.
func (r Range) usualBytes() int { return int(min(max(r.Until-r.From, 256), mostRangeBytes>>10)) << 10 }

// advanceRanges makes one request for the ranges that have the leader of the first, and raises their From.
func (c *Cluster) advanceRanges(ctx context.Context, view View, t *Topic, ranges []Range, bytesOf func(Range) int, found func(Range, *host.Chunk) error) error {
	// A broker that has the records answers at once. One with tiered storage may need all of the wait.
	request := host.ReadRequest{MaxBytes: c.rangeSize.get(), MaxWait: min(timeLeft(ctx), defaultTimeout) / 2}
	var asked []*Range
	for i, r := range ranges {
		if leader := t.Leaders[r.Partition]; leader.Broker == t.Leaders[ranges[0].Partition].Broker {
			size := min(bytesOf(r), request.MaxBytes)
			request.Spans = append(request.Spans, host.Span{Topic: t.Name, TopicID: t.ID, Partition: r.Partition, Leader: leader, From: r.From, MaxBytes: size})
			asked = append(asked, &ranges[i])
		}
	}

	began := time.Now()
	answer, err := c.Source(view).Read(ctx, request)
	c.rangeSize.adapt(request.MaxBytes, &answer, time.Since(began))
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

	if answer.Throttle > 0 {
		select {
		case <-time.After(answer.Throttle):
		case <-ctx.Done():
			return fmt.Errorf("a quota throttles the reads: %w", context.Cause(ctx))
		}
	}
	return nil
}

// The bounds of a rangeSize.
const leastRangeBytes, mostRangeBytes = 32 << 10, 4 << 20

// rangeSize is the size of the answers for ranges. It keeps each at a second or two, so that a caller's time limit
// discards little. The zero value is the least size.
type rangeSize struct{ bytes atomic.Int64 }

func (s *rangeSize) get() int { return int(min(max(s.bytes.Load(), leastRangeBytes), mostRangeBytes)) }

// adapt notes the answer to a request for that many bytes. It is empty after a failure.
func (s *rangeSize) adapt(asked int, answer *host.ReadAnswer, took time.Duration) {
	got := 0
	for _, chunk := range answer.Chunks {
		for _, e := range chunk.Entries {
			got += len(e.Data)
		}
	}

	switch {
	case answer.Throttle > 0: // a quota may never allow an answer of that size
		s.bytes.Store(int64(asked / 2))
	case took > 2*time.Second:
		s.bytes.Store(int64(float64(asked) / took.Seconds()))
	case took < time.Second && got >= asked/4:
		s.bytes.Store(int64(2 * asked))
	}
}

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

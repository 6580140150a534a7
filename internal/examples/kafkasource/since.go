package kafkasource

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// A mirror topic that began inside a committed transaction would show its consumers only a part of it. Kafka tells only
// where open transactions begin, so this file looks at the batches around the offset of a timestamp.

const (
	// longestTransaction is Kafka's default of transaction.max.timeout.ms.
	longestTransaction = 15 * time.Minute
	// maxSearchBytes is how much of a partition is read backwards. If transactions overlap for longer, or one is that
	// large, the mirror topic begins at the start of the log.
	maxSearchBytes = 16 << 20
)

// keepTransactionsWhole lowers the OffsetsSince of the topics that have them.
func (d *description) keepTransactionsWhole(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, timeLeft(ctx)/2)
	defer cancel()

	for _, t := range d.topics {
		if t.OffsetsSince == nil || t.err != nil {
			continue
		}
		t.err = d.cluster.lowerOffsetsSince(ctx, &t.Topic)
		if t.err != nil && !errors.Is(t.err, store.ErrNotYet) {
			t.err = fmt.Errorf("looking for transactions at the timestamp: %w", t.err)
		}
	}
}

// lowerOffsetsSince reads one answer from each offset on, which has about [leastRangeBytes]. Then it reads backwards until
// it knows where the transactions in that answer have begun.
func (c *Cluster) lowerOffsetsSince(ctx context.Context, t *Topic) error {
	searches := map[int]*search{}
	var ranges []Range
	for p, offset := range t.OffsetsSince {
		if t.StartOffsets[p] < offset && offset < t.EndOffsets[p] {
			searches[p] = &search{first: offset, from: offset, stable: t.StableOffsets[p], open: map[int64]bool{}}
			ranges = append(ranges, Range{Partition: p, From: offset, Until: offset + 1})
		}
	}

	for width := int64(16); len(ranges) > 0; width *= 4 {
		read := map[int][]Batch{}
		err := c.ReadRanges(ctx, Everything, t, ranges, func(r Range, chunk *host.Chunk) error {
			for _, e := range chunk.Entries {
				read[r.Partition] = append(read[r.Partition], e.Data)
			}
			return nil
		})
		if err != nil {
			return err
		}

		ranges = nil
		for p, s := range searches {
			s.walkBack(read[p])
			switch start := t.StartOffsets[p]; {
			case len(s.open) == 0 || s.from <= start:
				t.OffsetsSince[p] = max(s.first, start)
				delete(searches, p)
			case s.bytes > maxSearchBytes:
				t.OffsetsSince[p] = start
				delete(searches, p)
			default:
				ranges = append(ranges, Range{Partition: p, From: max(s.from-width, start), Until: s.from})
				s.until, s.from = s.from, max(s.from-width, start)
			}
		}
	}
	return nil
}

// search goes backwards through the batches of a partition.
type search struct {
	// first is the offset at which the mirror topic begins, as far as is known. firstTime is the timestamp there.
	first     int64
	firstTime time.Time
	stable    int64
	// from and until are the offsets that were read last. until is 0 for the first answer.
	from, until int64
	bytes       int

	// open has the producers whose oldest batch from first on may continue a transaction.
	open map[int64]bool
	// skipped has the batches below first that were walked over, the newest first.
	skipped []Batch
}

// walkBack takes the batches that were read last.
func (s *search) walkBack(batches []Batch) {
	for _, b := range slices.Backward(batches) {
		if s.until > 0 && b.Next() > s.until { // the last read had it
			continue
		}
		s.bytes += len(b)
		s.skipped = append(s.skipped, b)

		hasTransaction := b.Transactional() && !b.Control()
		switch {
		case b.Next() > s.first, hasTransaction && s.open[b.Producer()]:
			s.includeSkipped()
			if hasTransaction {
				s.first = min(s.first, b.First())
			}
		case b.Control():
			delete(s.open, b.Producer())
		case s.firstTime.Sub(b.lastTime()) > longestTransaction:
			clear(s.open)
		}
	}
}

// includeSkipped notes the transactions of the batches that become part of the mirror topic.
func (s *search) includeSkipped() {
	for _, b := range s.skipped {
		s.firstTime = b.lastTime()
		if !b.Transactional() {
			continue
		}

		delete(s.open, b.Producer())
		isFirst := b.int32At(sequenceAt) == 0 || b.First() == s.stable
		if !b.Control() && !isFirst {
			s.open[b.Producer()] = true
		}
	}
	s.skipped = nil
}

func (b Batch) lastTime() time.Time {
	return time.UnixMilli(int64(binary.BigEndian.Uint64(b[lastTimeAt:])))
}

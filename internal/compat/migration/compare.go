package main

import (
	"bytes"
	"context"
	"fmt"

	"github.com/clusterlink-go/clusterlink/internal/compat/kafkasource"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kgo"
)

// compare reads a stopped topic and its source, and returns the number of equal records, or the first difference. At
// the source, the broker says which transactions were aborted; here, the copied markers do.
// It skips the source's records before the offsets in first, which may be nil.
func (s *server) compare(ctx context.Context, from *kafkasource.Cluster, m *store.Mirror, first []int64) (records int, _ error) {
	own, err := s.Topic(ctx, m.Topic)
	if err != nil {
		return 0, err
	}
	source, err := from.Describe(ctx, m.SourceTopic, nil)
	if err != nil {
		return 0, err
	}
	if source.Partitions != own.Partitions {
		return 0, fmt.Errorf("the source has %d partitions, the copy %d", source.Partitions, own.Partitions)
	}

	for p, end := range own.EndOffsets {
		if source.EndOffsets[p] != end || source.StableOffsets[p] != end {
			return 0, fmt.Errorf("partition %d ends at %d, but at the source at %d, with the stable offset %d; stop its producers first",
				p, end, source.EndOffsets[p], source.StableOffsets[p])
		}
		span := kafkasource.Range{Partition: p, From: source.StartOffsets[p], Until: end}
		if p < len(first) {
			span.From = max(span.From, first[p])
		}

		c, err := s.newComparison(m.Topic, span, source.Compacted)
		if err != nil {
			return 0, err
		}
		err = from.ReadRanges(ctx, kafkasource.Committed, &source, []kafkasource.Range{span}, func(_ kafkasource.Range, chunk *host.Chunk) error {
			records += len(chunk.Entries)
			return c.expect(chunk.Entries, chunk.Next)
		})
		if err != nil {
			return 0, err
		}
	}
	return records, nil
}

// comparison goes through the committed records of one partition.
type comparison struct {
	server    *server
	topic     string
	partition int

	next    int64
	pending []*kgo.Record
	// lastOffsets has the offset of each key's last record; nil unless the source is compacted.
	lastOffsets map[string]int64
}

func (s *server) newComparison(topic string, span kafkasource.Range, compacted bool) (*comparison, error) {
	c := &comparison{server: s, topic: topic, partition: span.Partition, next: span.From}
	if !compacted {
		return c, nil
	}

	c.lastOffsets = map[string]int64{}
	for scan := *c; ; {
		r, err := scan.take(span.Until)
		if r == nil {
			return c, err
		}
		c.lastOffsets[string(r.Key)] = r.Offset
	}
}

// take returns the next record if its offset is below end, or nil.
func (c *comparison) take(end int64) (*kgo.Record, error) {
	for len(c.pending) == 0 {
		records, next, err := c.server.consume(c.topic, c.partition, c.next, kafkasource.Committed)
		if err != nil || next == c.next {
			return nil, err
		}
		c.pending, c.next = records, next
	}

	r := c.pending[0]
	if r.Offset >= end {
		return nil, nil
	}
	c.pending = c.pending[1:]
	return r, nil
}

// expect returns an error unless theirs are the next records, and all that are left below end. The only others that the
// log may have are those that the source's cleaner may have removed since: tombstones, and records that a later one replaces.
func (c *comparison) expect(theirs []host.Entry, end int64) error {
	for {
		ours, err := c.take(end)
		switch {
		case err != nil:
			return err
		case len(theirs) > 0 && (ours == nil || ours.Offset > theirs[0].Offset):
			return fmt.Errorf("partition %d lacks the record at offset %d", c.partition, theirs[0].Offset)
		case ours == nil:
			return nil
		case len(theirs) > 0 && ours.Offset == theirs[0].Offset:
			if !bytes.Equal(kafkasource.EncodeRecord(ours).Data, theirs[0].Data) {
				return fmt.Errorf("partition %d has another record at offset %d", c.partition, ours.Offset)
			}
			theirs = theirs[1:]
		case c.lastOffsets == nil, ours.Value != nil && c.lastOffsets[string(ours.Key)] == ours.Offset:
			return fmt.Errorf("partition %d has a record at offset %d, where the source has none", c.partition, ours.Offset)
		}
	}
}

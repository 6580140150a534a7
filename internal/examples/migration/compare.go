package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kgo"
)

// difference is the error for a topic that is not equal to its source. Any other error means that it was not compared.
type difference struct{ error }

func differs(format string, args ...any) error { return difference{fmt.Errorf(format, args...)} }

// compareAll prints a line for each topic, or of many topics only for the first that are not equal or not compared.
func (m *migration) compareAll(ctx context.Context) error {
	fmt.Fprintln(m.out, "Comparing offset, key, value, headers and timestamp of all committed records.")
	results := map[string]*equalTopic{}
	for _, name := range m.topics {
		results[name] = &equalTopic{}
	}
	sources := m.describeAll(ctx, m.topics)

	// The topics share the network, so the progress of one renews the patience of all.
	patient, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	all := &comparisons{migration: m, givingUp: time.AfterFunc(m.patience, func() { giveUp(errGivenUp) })}
	defer all.givingUp.Stop()
	errs := m.forEach(patient, "Compared", m.topics, comparedAtOnce, func(ctx context.Context, name string) error {
		return all.comparePatiently(ctx, name, sources[name], results[name])
	})

	var unequal, uncompared, lines []string
	records := 0
	for i, name := range m.topics {
		_, isDifferent := errors.AsType[difference](errs[i])
		switch {
		case isDifferent:
			unequal, lines = append(unequal, name), append(lines, fmt.Sprintf("%-16s NOT EQUAL: %v", name, errs[i]))
		case errs[i] != nil && ctx.Err() != nil:
			uncompared, lines = append(uncompared, name), append(lines, fmt.Sprintf("%-16s interrupted; not compared", name))
		case errs[i] != nil:
			uncompared, lines = append(uncompared, name), append(lines, fmt.Sprintf("%-16s not compared: %v", name, errs[i]))
		case len(m.topics) <= maxListed:
			lines = append(lines, fmt.Sprintf("%-16s equal: %v", name, results[name]))
		default:
			records += results[name].records
		}
	}
	if len(lines) > 0 {
		fmt.Fprintln(m.out, listOf(lines, "\n"))
	}
	if len(m.topics) > maxListed {
		fmt.Fprintf(m.out, "%d topics are equal: %d records\n", len(m.topics)-len(unequal)-len(uncompared), records)
	}

	var err error
	if len(unequal) > 0 {
		err = fmt.Errorf("not equal: %s", listOf(unequal, ", "))
	}
	if len(uncompared) > 0 {
		err = errors.Join(err, fmt.Errorf("promoted, but not compared: %s", listOf(uncompared, ", ")))
	}
	return err
}

// describeAll returns the source topics that few requests can describe. For the error of another topic, ask for
// it alone.
func (m *migration) describeAll(ctx context.Context, topics []string) map[string]*kafkasource.Topic {
	all := map[string]*kafkasource.Topic{}
	for names := range slices.Chunk(topics, 1000) {
		var request host.DescribeRequest
		for _, name := range names {
			request.Topics = append(request.Topics, host.TopicQuery{Name: name})
		}
		source, err := m.server.sources.Records(ctx, &m.link)
		if err != nil {
			break
		}
		answer, err := source.Describe(ctx, request)
		if err != nil {
			break
		}

		for name, t := range answer.Topics {
			if t.Exists {
				all[name] = &kafkasource.Topic{SourceTopic: t, Name: name}
			}
		}
	}
	return all
}

// equalTopic is what a comparison has found equal.
type equalTopic struct {
	records int
	log     store.TopicInfo
}

func (t *equalTopic) String() string {
	if t.log.Partitions > maxListed {
		return fmt.Sprintf("%d records in %d partitions", t.records, t.log.Partitions)
	}
	return fmt.Sprintf("%d records from the offsets %v to %v", t.records, t.log.StartOffsets, t.log.EndOffsets)
}

// comparisons is the state of compareAll.
type comparisons struct {
	*migration
	// givingUp fires when no comparison has advanced for -patience.
	givingUp *time.Timer
	network  sync.RWMutex
}

// turnOf returns the lock for reading the source of a topic. A topic that is large for the network gets it alone: beside
// others, none of them might get a batch within -patience.
func (m *comparisons) turnOf(name string) sync.Locker {
	var copied volume
	m.server.storage.with(m.mirrorName(name), func(t *topic) { copied = t.copied })
	if 2*comparedAtOnce*float64(copied.bytes) > m.copySpeed*m.patience.Seconds() {
		return &m.network
	}
	return m.network.RLocker()
}

// comparePatiently goes on after a failed or unanswered request, until ctx is done. source may be nil.
func (m *comparisons) comparePatiently(ctx context.Context, name string, source *kafkasource.Topic, result *equalTopic) (err error) {
	if result.log, err = m.server.Topic(ctx, m.mirrorName(name)); err != nil {
		return err
	}
	next := make([]int64, result.log.Partitions)
	if !strings.EqualFold(m.link.ValueOrDefault("mirror.start.offset.spec"), "earliest") { // older records are not wanted
		copy(next, result.log.StartOffsets)
	}

	turn, timeout := m.turnOf(name), max(m.link.Duration("replica.socket.timeout.ms"), time.Second)
	attempt := func() error {
		turn.Lock()
		defer turn.Unlock()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		silence := time.AfterFunc(timeout, cancel)

		err := m.compare(ctx, name, source, &result.log, next, func(records int) {
			result.records += records
			m.givingUp.Reset(m.patience)
			silence.Reset(timeout)
		})
		if !silence.Stop() && errors.Is(err, context.Canceled) { // the connection was dropped, or the answer needs longer
			err = fmt.Errorf("no records have arrived for %v", timeout)
			timeout *= 2
		}
		return err
	}

	for failure := error(nil); ; source = nil {
		err := attempt()
		if _, isDifferent := errors.AsType[difference](err); err == nil || isDifferent {
			m.givingUp.Reset(m.patience)
			return err
		}
		if ctx.Err() == nil || failure == nil {
			failure = err
		}
		if sleep.For(ctx, time.Second) != nil {
			return fmt.Errorf("%w: %v", context.Cause(ctx), failure)
		}
	}
}

// compare reads a stopped topic and its source from the offsets in next on, which it advances. It calls equal for each
// part. At the source, the broker says which transactions were aborted; here, the copied markers do.
func (m *migration) compare(ctx context.Context, name string, source *kafkasource.Topic, own *store.TopicInfo, next []int64, equal func(records int)) error {
	from, err := m.server.sources.Cluster(&m.link)
	if err != nil {
		return err
	}
	if source == nil {
		source = &kafkasource.Topic{}
		if *source, err = from.Describe(ctx, name, nil); err != nil {
			return err
		}
	}
	if source.Partitions != own.Partitions {
		return differs("the source has %d partitions, the copy %d", source.Partitions, own.Partitions)
	}

	var ranges []kafkasource.Range
	for p, end := range own.EndOffsets {
		switch {
		case source.EndOffsets[p] == store.UnknownOffset:
			return cmp.Or(source.LeaderErr, fmt.Errorf("partition %d of the source has no leader", p))
		case source.LeaderEnds[p] != end || source.StableOffsets[p] != end:
			return differs("partition %d ends at %d, but at the source at %d, with the stable offset %d; stop its producers first",
				p, end, source.LeaderEnds[p], source.StableOffsets[p])
		}
		ranges = append(ranges, kafkasource.Range{Partition: p, From: max(source.StartOffsets[p], next[p]), Until: end})
	}

	byPartition := map[int]*comparison{}
	return from.ReadRanges(ctx, kafkasource.Committed, source, ranges, func(r kafkasource.Range, chunk *host.Chunk) (err error) {
		p := r.Partition
		if byPartition[p] == nil {
			if byPartition[p], err = m.server.newComparison(m.mirrorName(name), r, source.Compacted); err != nil {
				return err
			}
		}
		if err := byPartition[p].expect(chunk.Entries, chunk.Next); err != nil {
			return err
		}

		next[p] = chunk.Next
		if chunk.Next >= r.Until {
			delete(byPartition, p)
		}
		equal(len(chunk.Entries))
		return nil
	})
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
			return differs("partition %d lacks the record at offset %d", c.partition, theirs[0].Offset)
		case ours == nil:
			return nil
		case len(theirs) > 0 && ours.Offset == theirs[0].Offset:
			if !bytes.Equal(kafkasource.EncodeRecord(ours).Data, theirs[0].Data) {
				return differs("partition %d has another record at offset %d", c.partition, ours.Offset)
			}
			theirs = theirs[1:]
		case c.lastOffsets == nil, ours.Value != nil && c.lastOffsets[string(ours.Key)] == ours.Offset:
			return differs("partition %d has a record at offset %d, where the source has none", c.partition, ours.Offset)
		}
	}
}

package progress

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// These checks of [TestLosses] look only at records. They use none of the library's decisions.

// sourceRecords returns by partition the records that the source has acknowledged and still has.
func (m *chainMirror) sourceRecords() (records [][]fakeplane.Record) {
	for _, p := range m.source.logs.Snapshot(m.name).Partitions {
		records = append(records, p.Records)
	}

	m.source.logs.Lock()
	defer m.source.logs.Unlock()
	records[0] = slices.Concat(records[0], m.source.unreplicated[m.name])
	return records
}

func hasOffset(records []fakeplane.Record, offset int64) bool {
	return slices.ContainsFunc(records, func(r fakeplane.Record) bool { return r.Offset == offset })
}

// recordPlace is where a record of a topic is.
type recordPlace struct {
	partition int
	offset    int64
}

// notingLog is the log of b. It fills chainTopic.copiedToB.
type notingLog struct {
	fakeplane.Stored
	topics map[string]*chainTopic
}

func (l notingLog) Append(ctx context.Context, topic string, partition int, entries []host.Entry, end int64) error {
	for _, e := range entries {
		for offset := e.Offset; offset < e.Next(); offset++ {
			l.topics[topic].copiedToB.Store(recordPlace{partition, offset}, true)
		}
	}
	return l.Stored.Append(ctx, topic, partition, entries, end)
}

// wasLostBySource reports whether the topic is that of c, and b has never had a record and has stored a loss. A loss is not
// passed along a chain: c is a true copy of b.
func (m *chainMirror) wasLostBySource(partition int, r fakeplane.Record) bool {
	_, wasCopied := m.copiedToB.Load(recordPlace{partition, r.Offset})
	return m.sourceHadLoss() && !wasCopied
}

// checkAcknowledged returns an error if the topic lacks a record that its source had at the request and still has. Its own
// cleaner may have removed a tombstone, or a record whose key has a later one.
func (m *chainMirror) checkAcknowledged() error {
	now := m.sourceRecords()
	for n, own := range m.server.logs.Snapshot(m.name).Partitions {
		for _, r := range m.requested[n] {
			isLater := func(later fakeplane.Record) bool { return later.Key == r.Key && later.Offset < own.End }
			mayBeCleaned := m.wasCompacted && r.Offset < own.End && (r.Tombstone || slices.ContainsFunc(m.history[n][r.Offset+1:], isLater))
			if hasOffset(now[n], r.Offset) && !hasOffset(own.Records, r.Offset) && !mayBeCleaned {
				return fmt.Errorf("partition %d, from %d to %d, lacks offset %d", n, own.Start, own.End, r.Offset)
			}
		}
	}
	return nil
}

// checkNoHole returns an error if the topic lacks a record between its start and its end that no cleaner can have removed.
func (m *chainMirror) checkNoHole() error {
	for n, own := range m.server.logs.Snapshot(m.name).Partitions {
		for _, r := range m.history[n][own.Start:own.End] {
			isReplaced := slices.ContainsFunc(m.history[n][r.Offset+1:], func(later fakeplane.Record) bool { return later.Key == r.Key })
			mayBeCleaned := m.wasCompacted && (r.Tombstone || isReplaced)
			if !hasOffset(own.Records, r.Offset) && !mayBeCleaned && !m.wasLostBySource(n, r) {
				return fmt.Errorf("partition %d, from %d to %d, has a hole at %d", n, own.Start, own.End, r.Offset)
			}
		}
	}
	return nil
}

// checkNoDeletedKey returns an error if the last record of a key has a value, although the last one that was written before
// the end of the topic is a tombstone.
func (m *chainMirror) checkNoDeletedKey() error {
	for n, own := range m.server.logs.Snapshot(m.name).Partitions {
		written, kept := map[string]fakeplane.Record{}, map[string]fakeplane.Record{}
		for _, r := range m.history[n][:own.End] {
			written[r.Key] = r
		}
		for _, r := range own.Records {
			kept[r.Key] = r
		}
		for key, r := range kept {
			if !r.Tombstone && written[key].Tombstone && !m.wasLostBySource(n, written[key]) {
				return fmt.Errorf("partition %d has the key %s of offset %d, which offset %d has deleted", n, key, r.Offset, written[key].Offset)
			}
		}
	}
	return nil
}

// checkLossIsTrue returns an error if a proved loss names offsets that were copied or that the source still has, or if
// tombstones are suspected although none can have expired.
func (m *chainMirror) checkLossIsTrue(longestFault time.Duration) error {
	if m.last.Copy.Loss == "" {
		return nil
	}
	if m.last.Copy.Losses == nil || m.last.Copy.Losses.Other != "" {
		return fmt.Errorf("it has no offsets: %+v", m.last.Copy.Losses)
	}

	own, source := m.server.logs.Snapshot(m.name).Partitions, m.source.logs.Snapshot(m.name).Partitions
	// The second mirror topic of a chain can't tell a hole of the first from a gap that a short compaction has left.
	mayHaveGaps := m.wasCompacted || m.sourceHadLoss()
	mayLookLate := longestFault >= m.shortestTombstones/3 || m.wasRepaired || m.wasShortenedInCrash
	maySuspect := mayHaveGaps && mayLookLate || m.wasCompactedUnseen
	for _, loss := range m.last.Copy.Losses.List {
		p := &own[loss.Partition]
		switch {
		case loss.Kind == link.LossSuspected && !maySuspect:
			return fmt.Errorf("no fault has lasted longer than %v", longestFault)
		case loss.Kind != link.LossProved:
		case loss.To > source[loss.Partition].Start:
			return fmt.Errorf("the source begins at %d", source[loss.Partition].Start)
		case hasOffset(p.Records, loss.From) && !loss.Skipping:
			return fmt.Errorf("it has offset %d", loss.From)
		}
	}
	return nil
}

// lacksRemovedOffset reports whether the topic has no record at an offset between its own start and that of its source.
func (m *chainMirror) lacksRemovedOffset() bool {
	source := m.source.logs.Snapshot(m.name).Partitions
	for n, own := range m.server.logs.Snapshot(m.name).Partitions {
		if int64(len(own.Between(own.Start, source[n].Start))) < source[n].Start-own.Start {
			return true
		}
	}
	return false
}

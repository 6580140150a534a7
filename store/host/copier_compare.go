package host

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

const (
	// A comparison of records reads only the last entries of a partition: comparedEntries of them, or fewer once their
	// size reaches comparedBytes.
	comparedEntries, comparedBytes = 100, 32 << 10
	// comparisonSteps limits how far a comparison goes back in a partition. If the source has no record at the offsets
	// of the last local entries, for example after compaction, the comparison tries the entries before them. It tries
	// at most this many ranges of entries.
	comparisonSteps = 4
	// comparedPartitions is how many partitions a comparison reads at a time, which bounds its memory.
	comparedPartitions = 64
)

// logVersion identifies the two logs of a partition whose records were compared: the source's by topicID and leader,
// and the mirror topic's by mirrorID. While the value stays the same, the source's log has lost no record at its end,
// so the comparison is still valid. That holds only for a source that has [SourceTopic].Leaders.
type logVersion struct {
	topicID  string
	leader   Leader
	mirrorID string
}

// PrefixOfSource implements [Server]. It compares the last records of each partition.
func (c *Copier) PrefixOfSource(ctx context.Context, job *Job) (bool, error) {
	if job.duty == nil {
		return false, ErrOvertaken
	}
	rc, err := c.beginComparison(ctx, job)
	if err != nil {
		return false, err
	}
	defer rc.feed.close()
	if rc.source.Partitions < rc.own.Partitions {
		return false, fmt.Errorf("%w: the source topic has fewer partitions", store.ErrNotYet)
	}

	// Skip the partitions that were compared before, and whose source has only grown since: what was copied meanwhile
	// agrees with it. That spares most reads, and lets a comparison that has timed out continue where it stopped.
	known := make([]logVersion, rc.own.Partitions)
	if call := job.checks.lastCopierCall(); call.source != nil {
		memory := &call.feed.copy
		memory.compared = append(memory.compared, known[min(len(memory.compared), len(known)):]...)
		known = memory.compared
	}
	var partitions []int
	for p := range rc.own.Partitions {
		isKnown := rc.source.Leaders != nil && known[p] == rc.version(p)
		if !isKnown && rc.source.readable(p) != store.UnknownOffset {
			partitions = append(partitions, p)
		}
	}

	for group := range slices.Chunk(partitions, comparedPartitions) {
		results, err := rc.compare(ctx, group, rc.own.EndOffsets)
		if err != nil || slices.ContainsFunc(results, func(r CutComparison) bool { return r.Differs }) {
			return false, err
		}
		for _, p := range group {
			known[p] = rc.version(p)
		}
	}
	return true, nil
}

// CompareBelow implements [CutComparer].
func (c *Copier) CompareBelow(ctx context.Context, job *Job, cuts []int64) ([]CutComparison, error) {
	if job.duty == nil {
		return nil, ErrOvertaken
	}
	rc, err := c.beginComparison(ctx, job)
	if err != nil {
		return nil, err
	}
	defer rc.feed.close()

	partitions := make([]int, min(len(cuts), rc.own.Partitions, rc.source.Partitions))
	for p := range partitions {
		partitions[p] = p
		if rc.source.readable(p) == store.UnknownOffset {
			return nil, stalledBy(logcheck.Unreadable(p))
		}
	}

	all := make([]CutComparison, len(cuts))
	for group := range slices.Chunk(partitions, comparedPartitions) {
		results, err := rc.compare(ctx, group, cuts)
		if err != nil {
			return nil, err
		}
		copy(all[group[0]:], results)
	}
	return all, nil
}

// recordComparison compares the records of a job's topic with those of its source.
type recordComparison struct {
	log    Log
	topic  string
	own    store.TopicInfo
	source *SourceTopic
	feed   *feed
}

// beginComparison describes the job's topic and its source, and opens a separate [feed] to read the source's records.
// The caller must close that feed. If a Fetch or Drain is in [Job.CheckSource], the source is not described again: the
// comparison uses the description that was passed to CheckSource.
func (c *Copier) beginComparison(ctx context.Context, job *Job) (*recordComparison, error) {
	own, err := c.Topic(ctx, job.Mirror.Topic)
	if err != nil {
		return nil, err
	}

	rc := &recordComparison{log: c.log, topic: job.Mirror.Topic, own: own, source: job.checks.lastCopierCall().source}
	rc.feed = job.duty.host.readers.open(c, job.duty.link, job.Mirror.SourceTopic)
	if rc.source == nil {
		rc.source, err = rc.feed.reader.describe(ctx, TopicQuery{Name: job.Mirror.SourceTopic}, job.Duty.Kind != fsm.Fetch)
	}
	if err == nil && !rc.source.Exists {
		err = fmt.Errorf("%w: the source topic %q is missing", store.ErrNotYet, job.Mirror.SourceTopic)
	}
	if err != nil {
		rc.feed.close()
		return nil, err
	}
	return rc, nil
}

func (rc *recordComparison) version(partition int) logVersion {
	return logVersion{topicID: rc.source.ID, leader: rc.source.leader(partition), mirrorID: rc.own.ID}
}

// tail has the local entries of one partition that are being compared with the source. The comparison covers the
// offsets from from up to, but excluding, until.
type tail struct {
	entries     []Entry
	from, until int64
}

// compare compares the last records of some partitions with the source, and returns the results in the order of
// partitions. limits is indexed by the number of the partition, and only offsets below its limit are compared.
func (rc *recordComparison) compare(ctx context.Context, partitions []int, limits []int64) ([]CutComparison, error) {
	results := make([]CutComparison, len(partitions))
	tails := map[int]*tail{}
	for _, p := range partitions {
		until := min(limits[p], rc.own.EndOffsets[p], rc.source.readable(p))
		tails[p] = &tail{from: until}
	}

	for range comparisonSteps {
		for i, p := range partitions {
			t := tails[p]
			if t == nil {
				continue
			}

			var err error
			lowest := max(rc.own.StartOffsets[p], rc.source.StartOffsets[p])
			t.entries, t.until = nil, t.from
			if !results[i].Shared {
				if t.entries, err = rc.lastEntries(ctx, p, lowest, t.until); err != nil {
					return nil, err
				}
			}
			if len(t.entries) == 0 {
				delete(tails, p)
				continue
			}
			t.from = max(t.entries[0].Offset, lowest)
		}
		if len(tails) == 0 {
			break
		}

		err := rc.readSource(ctx, tails, func(p int, theirs []Entry) error {
			return rc.compareEntries(tails[p], theirs, &results[slices.Index(partitions, p)])
		})
		if err != nil {
			return nil, err
		}
	}
	return results, nil
}

// lastEntries returns the last entries of the local log that have offsets from lowest up to, but excluding, until. A
// log can only be read forwards, and can end with a long gap, so lastEntries steps backwards in ever wider ranges.
func (rc *recordComparison) lastEntries(ctx context.Context, partition int, lowest, until int64) (last []Entry, _ error) {
	for width := int64(1); until > lowest && len(last) < comparedEntries && sizeOf(last) < comparedBytes; width = min(4*width, noEnd/4) {
		from := max(until-width, lowest)
		var found []Entry
		for next := from; next < until; {
			entries, err := rc.log.Read(ctx, rc.topic, partition, next, comparedBytes)
			if err != nil {
				return nil, err
			}
			entries = entriesBelow(entries, until)
			if len(entries) == 0 {
				break
			}

			read := Chunk{Entries: entries, Next: entries[len(entries)-1].Next()}
			if err := read.check(next); err != nil {
				return nil, misuse("Log.Read of partition %d of topic %q: %v", partition, rc.topic, err)
			}
			found, next = lastOf(slices.Concat(found, entries)), read.Next
		}

		last, until = lastOf(slices.Concat(found, last)), from
		if len(found) > 0 {
			until = min(from, found[0].Offset)
		}
	}
	return last, nil
}

// lastOf returns the end of entries that a comparison uses: at most comparedEntries of them, and no more once their
// size has reached comparedBytes.
func lastOf(entries []Entry) []Entry {
	first, size := len(entries), 0
	for first > 0 && len(entries)-first < comparedEntries && size < comparedBytes {
		first--
		size += sizeOf(entries[first : first+1])
	}
	return entries[first:]
}

// readSource reads the source's entries at the offsets of the tails, and passes them to found, in offset order within
// each partition.
func (rc *recordComparison) readSource(ctx context.Context, tails map[int]*tail, found func(partition int, entries []Entry) error) error {
	partitions := slices.Repeat([]wanted{{from: store.UnknownOffset}}, rc.source.Partitions)
	for p, t := range tails {
		end := min(t.entries[len(t.entries)-1].Next(), t.until)
		partitions[p] = wanted{from: t.from, until: end, maxBytes: max(sizeOf(t.entries), comparedBytes)}
	}

	changed := rc.feed.listen()
	rc.feed.follow(rc.source, partitions, true, noEnd)
	defer rc.feed.reset()
	for {
		taken := rc.feed.take(true)
		rc.feed.release(taken)
		for _, a := range taken {
			if err := found(a.cursor.partition, a.Entries); err != nil {
				return err
			}
		}

		if status := rc.feed.status(); status.problem != nil || !status.isReading {
			return status.problem
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		case <-rc.feed.reader.ctx.Done():
			return ErrOvertaken
		}
	}
}

// compareEntries compares the local entries of a tail with theirs, the entries of the source, and updates result.
func (rc *recordComparison) compareEntries(t *tail, theirs []Entry, result *CutComparison) error {
	ours := t.entries
	for len(ours) > 0 && len(theirs) > 0 && !result.Differs {
		own, other := ours[0], theirs[0]
		if from, until := max(own.Offset, other.Offset, t.from), min(own.Next(), other.Next(), t.until); from < until {
			pair, err := rc.comparePair(own, other, from, until)
			if err != nil {
				return err
			}
			pair.Shared = pair.Shared || pair.Differs || result.Shared
			*result = pair
		}

		if own.Next() <= other.Next() {
			ours = ours[1:]
		} else {
			theirs = theirs[1:]
		}
	}
	return nil
}

func (rc *recordComparison) comparePair(own, other Entry, from, until int64) (CutComparison, error) {
	if log, ok := rc.log.(BatchLog); ok {
		return log.CompareEntries(own, other, from, until)
	}

	switch {
	case own.LastDelta > 0 || other.LastDelta > 0:
		return CutComparison{}, misuse("topic %q has batches, but the log is no BatchLog; add the method CompareEntries", rc.topic)
	case bytes.Equal(own.Data, other.Data):
		return CutComparison{Shared: true}, nil
	}
	return CutComparison{Shared: true, Differs: true, Offset: from}, nil
}

// offsetsAtSource asks the link's [Source] for the offset in each partition of the first record whose timestamp is not
// before t. The host uses it if [Options].OffsetsAt is nil.
func (c *Copier) offsetsAtSource(ctx context.Context, job *Job, t time.Time) ([]int64, error) {
	if job.duty == nil {
		return nil, ErrOvertaken
	}
	f := job.duty.host.readers.open(c, job.duty.link, job.Mirror.SourceTopic)
	defer f.close()

	source, err := f.reader.describe(ctx, TopicQuery{Name: job.Mirror.SourceTopic, Since: t}, false)
	switch {
	case err != nil:
		return nil, err
	case !source.Exists:
		return nil, fmt.Errorf("%w: the source topic %q is missing", store.ErrNotYet, job.Mirror.SourceTopic)
	case source.OffsetsSince == nil:
		return nil, errNoTimestamps
	}
	return source.OffsetsSince, nil
}

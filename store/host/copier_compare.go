package host

import (
	"bytes"
	"context"
	"errors"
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

// comparedLogs identifies the two logs of a partition whose records are compared. While the value stays the same,
// neither log has lost a record at its end, so what a comparison has found is still valid. That holds only for a source
// that has [SourceTopic].Leaders.
type comparedLogs struct {
	sourceID, ownID string
	leader          Leader
	ownTerm         int64
	// cut is the offset below which a restore compares. It is noEnd for a mirror topic, because the records that are
	// copied from the same log need no comparison.
	cut int64
}

// partitionComparison is how far the comparison of one partition has come. It is updated after each read of either
// log, and outlasts a call that fails or runs out of time. So the next call repeats at most one read.
type partitionComparison struct {
	logs   comparedLogs
	result CutComparison
	// hasMetLast is set once the last local entry of the comparison has met its counterpart in the source.
	hasMetLast bool
	// tail is nil when the comparison has ended.
	tail *tail
}

// PrefixOfSource implements [Server]. It compares the last records of each partition. If ctx ends first and the
// source has [SourceTopic].Leaders, the next call goes on from there.
func (c *Copier) PrefixOfSource(ctx context.Context, job *Job) (bool, error) {
	if !job.isOfHost() {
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

	if call := job.copierCall(); call.source != nil {
		rc.resume(&call.feed.copy.compared)
	}
	var partitions []int
	for p := range rc.own.Partitions {
		if rc.source.readable(p) != store.UnknownOffset {
			rc.prepare(p, noEnd)
			partitions = append(partitions, p)
		}
	}

	for group := range slices.Chunk(partitions, comparedPartitions) {
		err := rc.compare(ctx, group)
		if slices.ContainsFunc(group, func(p int) bool { return rc.partitions[p].result.Differs }) {
			return false, nil
		}
		if err != nil {
			return false, rc.explain(ctx, job, err)
		}
	}
	return true, nil
}

// CompareBelow implements [CutComparer]. It keeps its progress as [Copier.PrefixOfSource] does.
func (c *Copier) CompareBelow(ctx context.Context, job *Job, cuts []int64) ([]CutComparison, error) {
	if !job.isOfHost() {
		return nil, ErrOvertaken
	}
	kept, err := job.register(ctx, c)
	if err != nil {
		return nil, err
	}
	rc, err := c.beginComparison(ctx, job)
	if err != nil {
		return nil, err
	}
	defer rc.feed.close()

	rc.resume(&kept.copy.compared)
	partitions := make([]int, min(len(cuts), rc.own.Partitions, rc.source.Partitions))
	for p := range partitions {
		partitions[p] = p
		if rc.source.readable(p) == store.UnknownOffset {
			return nil, stalledBy(logcheck.UnreadableThere(p))
		}
		rc.prepare(p, min(cuts[p], rc.sharedEnd(p)))
	}

	all := make([]CutComparison, len(cuts))
	for group := range slices.Chunk(partitions, comparedPartitions) {
		if err := rc.compare(ctx, group); err != nil {
			return nil, rc.explain(ctx, job, err)
		}
		for _, p := range group {
			all[p] = rc.partitions[p].result
		}
	}
	return all, nil
}

// recordComparison compares the records of a job's topic with those of its source.
type recordComparison struct {
	log     Log
	calls   *calls
	topic   string
	own     store.TopicInfo
	ownTerm int64
	source  *SourceTopic
	feed    *feed

	partitions []partitionComparison
	// isKept is set if partitions outlasts this call, and hasAdvanced once a read of this call has been noted there.
	isKept, hasAdvanced bool
}

// beginComparison describes the job's topic and its source, and opens a separate [feed] to read the source's records.
// The caller must close that feed. If a Fetch or Drain is in [Job.CheckSource], the source is not described again: the
// comparison uses the description that was passed to CheckSource.
func (c *Copier) beginComparison(ctx context.Context, job *Job) (*recordComparison, error) {
	job.noteCopier(c)
	local := c.topics.use(job.Mirror.Topic)
	defer c.topics.release(local)
	ownTerm := local.term.Load()
	own, err := c.Topic(ctx, job.Mirror.Topic)
	if err != nil {
		return nil, err
	}

	rc := &recordComparison{log: c.log, calls: &local.calls, topic: job.Mirror.Topic, own: own, ownTerm: ownTerm, source: job.copierCall().source}
	rc.partitions = make([]partitionComparison, own.Partitions)
	rc.feed = job.newFeed(c)
	if rc.source == nil {
		rc.source, err = rc.feed.describe(ctx, TopicQuery{Name: job.Mirror.SourceTopic}, job.Duty.Kind != fsm.Fetch)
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

// resume makes the comparison go on from the one in memory, and leave its progress there. It does nothing for a source
// without Leaders, whose log may have been replaced unseen.
func (rc *recordComparison) resume(memory *[]partitionComparison) {
	if rc.source.Leaders != nil {
		copy(rc.partitions, *memory)
		*memory, rc.isKept = rc.partitions, true
	}
}

// prepare begins the comparison of a partition below cut, unless it has begun before with the same logs.
func (rc *recordComparison) prepare(partition int, cut int64) {
	logs := comparedLogs{sourceID: rc.source.ID, ownID: rc.own.ID, leader: rc.source.leader(partition), ownTerm: rc.ownTerm, cut: cut}
	if rc.partitions[partition].logs != logs {
		rc.partitions[partition] = partitionComparison{logs: logs, tail: newTail(min(cut, rc.sharedEnd(partition)), 1)}
	}
}

// sharedStart and sharedEnd bound the offsets of a partition that can be read in both logs.
func (rc *recordComparison) sharedStart(partition int) int64 {
	return max(rc.own.StartOffsets[partition], rc.source.StartOffsets[partition])
}

func (rc *recordComparison) sharedEnd(partition int) int64 {
	return min(rc.own.EndOffsets[partition], rc.source.readable(partition))
}

var errMoreToCompare = fmt.Errorf("%w: more records are to be compared", store.ErrNotYet)

// explain returns the error of a call whose comparison has ended with err. To run out of time is no failure if the next
// call has less to do.
func (rc *recordComparison) explain(ctx context.Context, job *Job, err error) error {
	if rc.isKept && rc.hasAdvanced && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return errMoreToCompare
	}
	return job.explainLateComparison(ctx, err)
}

// tail has the last local entries of one partition below the offset until. They are first searched in the local log,
// and then compared with the source.
type tail struct {
	entries []Entry
	// from is the lowest offset that the search has covered.
	from, until int64
	// search is nil when entries is complete. next is then the offset from which the source is still to be read.
	search *tailSearch
	next   int64
	// step counts the tails of the partition, up to comparisonSteps.
	step int
}

// tailSearch is the reading of the width offsets before tail.from. It has found these entries below the offset next.
type tailSearch struct {
	width, next int64
	found       []Entry
}

func newTail(until int64, step int) *tail {
	return &tail{from: until, until: until, search: &tailSearch{width: 1}, step: step}
}

// end returns the offset up to which the source is read. The tail must have an entry.
func (t *tail) end() int64 { return min(t.entries[len(t.entries)-1].Next(), t.until) }

// compare finishes the comparisons of some partitions.
func (rc *recordComparison) compare(ctx context.Context, partitions []int) error {
	for {
		tails := map[int]*tail{}
		for _, p := range partitions {
			t, err := rc.nextTail(ctx, p)
			if err != nil {
				return err
			}
			if t != nil {
				tails[p] = t
			}
		}
		if len(tails) == 0 {
			return nil
		}

		if err := rc.compareTails(ctx, tails); err != nil {
			return err
		}
	}
}

// nextTail returns the local entries of a partition for which the source must be read, or nil if the comparison of the
// partition has ended.
func (rc *recordComparison) nextTail(ctx context.Context, partition int) (*tail, error) {
	c, lowest := &rc.partitions[partition], rc.sharedStart(partition)
	for c.tail != nil {
		t := c.tail
		if err := rc.findEntries(ctx, partition, lowest, t); err != nil {
			return nil, err
		}

		t.next = max(t.next, lowest)
		switch {
		case len(t.entries) == 0, c.result.Differs:
			c.tail = nil
		case t.next < min(t.end(), rc.sharedEnd(partition)):
			return t, nil
		case c.result.Shared, t.step == comparisonSteps:
			c.tail = nil
		default:
			c.tail = newTail(t.from, t.step+1)
		}
	}
	return nil, nil
}

// findEntries completes the entries of a tail from the local log, down to the offset lowest at most. A log can only be
// read forwards, and can end with a long gap, so findEntries steps backwards in ever wider ranges.
func (rc *recordComparison) findEntries(ctx context.Context, partition int, lowest int64, t *tail) error {
	if t.search == nil {
		return nil
	}

	for t.from > lowest && len(t.entries) < comparedEntries && sizeOf(t.entries) < comparedBytes {
		s := t.search
		from := max(t.from-s.width, lowest)
		s.next = max(s.next, from)
		for s.next < t.from {
			entries, err := callFor(ctx, rc.calls, callKey{name: "Log.Read"}, func() ([]Entry, error) { return rc.log.Read(ctx, rc.topic, partition, s.next, comparedBytes) })
			if err != nil {
				return err
			}
			rc.hasAdvanced = true
			entries = entriesBelow(entries, t.from)
			if len(entries) == 0 {
				break
			}

			read := Chunk{Entries: entries, Next: entries[len(entries)-1].Next()}
			if err := read.check(s.next); err != nil {
				return misuse("Log.Read of partition %d of topic %q: %v", partition, rc.topic, err)
			}
			s.found, s.next = lastOf(slices.Concat(s.found, entries)), read.Next
		}

		t.entries, t.from = lastOf(slices.Concat(s.found, t.entries)), from
		if len(s.found) > 0 {
			t.from = min(from, s.found[0].Offset)
		}
		t.search = &tailSearch{width: min(4*s.width, noEnd/4)}
	}

	if len(t.entries) > 0 {
		t.from = max(t.entries[0].Offset, lowest)
	}
	t.search, t.next = nil, t.from
	return nil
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

// compareTails reads the source's entries at the offsets of the tails, and compares each chunk as it arrives.
func (rc *recordComparison) compareTails(ctx context.Context, tails map[int]*tail) error {
	partitions := slices.Repeat([]wanted{{from: store.UnknownOffset}}, rc.source.Partitions)
	for p, t := range tails {
		partitions[p] = wanted{from: t.next, until: t.end(), maxBytes: max(sizeOf(t.entries), comparedBytes)}
	}

	changed := rc.feed.listen()
	rc.feed.follow(rc.source, partitions, true, noEnd)
	defer rc.feed.reset()
	for {
		taken := rc.feed.take(true)
		rc.feed.release(taken)
		for _, a := range taken {
			c := &rc.partitions[a.cursor.partition]
			err := rc.calls.do(ctx, "Log.CompareEntries", func() error { return rc.compareEntries(c, a.Entries) })
			if err != nil {
				return err
			}
			c.tail.next, rc.hasAdvanced = a.Next, true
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

// compareEntries compares the local entries of c.tail with theirs, the entries of the source, and updates c.
func (rc *recordComparison) compareEntries(c *partitionComparison, theirs []Entry) error {
	t, result := c.tail, &c.result
	ours := t.entries
	for len(ours) > 0 && len(theirs) > 0 && !result.Differs {
		own, other := ours[0], theirs[0]
		if from, until := max(own.Offset, other.Offset, t.from), min(own.Next(), other.Next(), t.until); from < until {
			pair, err := rc.comparePair(own, other, from, until)
			if err != nil {
				return err
			}
			// Batches of markers share no record. After compaction, that may also mean that the source has removed them.
			if t.step == 1 && len(ours) == 1 && (pair.Shared || !rc.source.Compacted && !rc.source.WasCompacted) {
				c.hasMetLast = true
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
	if !job.isOfHost() {
		return nil, ErrOvertaken
	}
	f := job.newFeed(c)
	defer f.close()

	source, err := f.describe(ctx, TopicQuery{Name: job.Mirror.SourceTopic, Since: t}, false)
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

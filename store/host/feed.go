package host

import (
	"container/list"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
)

// feed has what was read of one source topic, until a duty appends it. It outlasts a duty, so that a stored reason
// discards no read that is under way. The mutex of its reader guards the fields; a method takes that mutex
// unless its comment says that it needs it.
type feed struct {
	reader *linkReader
	topic  string

	topicID string
	// cursors has an element for each partition. It is nil for one that is not read.
	cursors      []*cursor
	waitingBytes int
	// arrivals counts the chunks that were read. The first confirmed of them were read before the last description
	// that [Job.CheckSource] has accepted.
	arrivals, confirmed uint64
	// hasTerms is set if that description had Leaders, and isCompacted if it was Compacted.
	hasTerms, isCompacted bool
	// isUrgent is set for a Drain or a comparison, which read up to an offset and don't wait behind backlogs.
	isUrgent bool
	isClosed bool

	// changed is nil, or tells the running duty that a cursor has a chunk or a problem. wake is nil, or does that for a
	// Fetch that has returned: the feed is then idle.
	changed chan struct{}
	wake    func()
	idle    idleWatch

	// copy belongs to the running duty, and needs no lock.
	copy copyMemory
}

// noEnd is the limit of a cursor that is read for ever.
const noEnd = math.MaxInt64

// cursor is the position of a feed in one partition of one leader's log.
type cursor struct {
	feed      *feed
	partition int
	leader    Leader
	// next is the offset to ask for, and until the one at which the reading ends.
	next, until int64
	// end is the last known offset up to which the source can be read. checkedEnd is the end in the last accepted
	// description.
	end, checkedEnd int64
	// maxBytes limits a read further, unless it is 0.
	maxBytes int
	waiting  []arrival

	// problem is why the last read has failed, or nil. The next one is made at retryAt.
	problem error
	retryAt time.Time
	// wantsCheck is set if the source has called the cursor outdated since the last description.
	wantsCheck bool

	// queue is nil if the cursor has reached its limit, or was dropped.
	queue   *queue
	element *list.Element
	// idleAt is when a partition without new records moves from the live queue to the idle one.
	idleAt time.Time
}

// arrival is a chunk that was read.
type arrival struct {
	Chunk
	cursor *cursor
	from   int64
	number uint64 // see feed.arrivals
}

// position returns the offset at which the next chunk that a duty takes will begin.
func (c *cursor) position() int64 {
	if len(c.waiting) > 0 {
		return c.waiting[0].from
	}
	return c.next
}

// wanted says what a feed is to read of one partition.
type wanted struct {
	// from is [store.UnknownOffset] for a partition that is not to be read.
	from, until int64
	maxBytes    int
}

// follow makes the feed read the partitions of a source as it was described. A cursor keeps its chunks and its read if
// it has the same leader, position and urgency. The first confirmed chunks were read before the description was requested.
func (f *feed) follow(source *SourceTopic, partitions []wanted, isUrgent bool, confirmed uint64) {
	r := f.reader
	r.mu.Lock()
	defer r.mu.Unlock()
	if f.isClosed {
		return
	}

	if f.topicID != source.ID || len(partitions) < len(f.cursors) || f.isUrgent != isUrgent {
		f.dropCursors()
	}
	f.cursors = append(f.cursors, make([]*cursor, len(partitions)-len(f.cursors))...)
	f.topicID, f.confirmed, f.isUrgent = source.ID, confirmed, isUrgent
	f.hasTerms, f.isCompacted = source.Leaders != nil, source.Compacted
	f.idle.description = source.fingerprint()

	for p, want := range partitions {
		c := f.cursors[p]
		if c != nil && (c.leader != source.leader(p) || c.position() != want.from) {
			f.drop(c)
			c = nil
		}
		if want.from == store.UnknownOffset {
			continue
		}
		if c == nil {
			c = &cursor{feed: f, partition: p, leader: source.leader(p), next: want.from}
			f.cursors[p] = c
		}

		c.until, c.maxBytes, c.wantsCheck = want.until, want.maxBytes, false
		c.end, c.checkedEnd = source.readable(p), source.EndOffsets[p]
		if c.queue == nil || !c.queue.isApart || c.next >= c.until {
			r.place(c)
		}
	}
}

// leader returns the leader of a partition, which is zero for a source without Leaders.
func (t *SourceTopic) leader(partition int) Leader {
	if partition < len(t.Leaders) {
		return t.Leaders[partition]
	}
	return Leader{}
}

// readable returns the offset up to which every reader, also one of committed records, gets a partition.
func (t *SourceTopic) readable(partition int) int64 {
	if partition < len(t.StableOffsets) {
		return min(t.StableOffsets[partition], t.EndOffsets[partition])
	}
	return t.EndOffsets[partition]
}

// reset discards all that the feed has read, and reads no more until follow is called.
func (f *feed) reset() {
	f.reader.mu.Lock()
	defer f.reader.mu.Unlock()
	f.dropCursors()
}

// dropCursors needs the mutex.
func (f *feed) dropCursors() {
	for _, c := range f.cursors {
		if c != nil {
			f.drop(c)
		}
	}
	f.cursors = nil
}

// drop ends a cursor. It needs the mutex.
func (f *feed) drop(c *cursor) {
	f.discard(c)
	f.cursors[c.partition] = nil
	if q := c.queue; q != nil {
		c.moveTo(nil)
		if q.cursors.Len() == 0 {
			q.abandon()
		}
	}
}

// discard removes the chunks of a cursor. It needs the mutex.
func (f *feed) discard(c *cursor) {
	size := 0
	for i := range c.waiting {
		size += sizeOf(c.waiting[i].Entries)
	}
	c.waiting = nil
	f.free(size)
}

// dropChangedLeaders ends the cursors whose log is not the one in a description, and reports whether there was one.
func (f *feed) dropChangedLeaders(source *SourceTopic) (found bool) {
	f.reader.mu.Lock()
	defer f.reader.mu.Unlock()

	for p, c := range f.cursors {
		if c != nil && (f.topicID != source.ID || c.leader != source.leader(p)) {
			f.drop(c)
			found = true
		}
	}
	return found
}

// arrived returns how many chunks were read so far.
func (f *feed) arrived() uint64 {
	f.reader.mu.Lock()
	defer f.reader.mu.Unlock()
	return f.arrivals
}

// take removes the chunks that may be appended now, in the order of each partition. The caller must pass them to
// release. A chunk with a gap stays unless withGaps is set.
func (f *feed) take(withGaps bool) (ready []arrival) {
	f.reader.mu.Lock()
	defer f.reader.mu.Unlock()

	for _, c := range f.cursors {
		for c != nil && len(c.waiting) > 0 && c.waiting[0].from < c.until {
			a := &c.waiting[0]
			if !f.isChecked(a) || !withGaps && a.hasGap(a.from) {
				break
			}
			ready = append(ready, *a)
			c.waiting = slices.Delete(c.waiting, 0, 1)
		}
	}
	return ready
}

// isChecked reports whether the last accepted description covers a chunk. It needs the mutex.
//
// A term shows that a later read is from the same log. But later records of a compacted source may have been written
// after compaction was switched off, and the mirror topic must learn that before its cleaner removes some of them.
func (f *feed) isChecked(a *arrival) bool {
	return a.number <= f.confirmed || f.hasTerms && (!f.isCompacted || min(a.Next, a.cursor.until) <= a.cursor.checkedEnd)
}

// release tells that the chunks of take are appended or discarded, which makes room for further reads.
func (f *feed) release(taken []arrival) {
	size := 0
	for i := range taken {
		size += sizeOf(taken[i].Entries)
	}

	f.reader.mu.Lock()
	defer f.reader.mu.Unlock()
	f.free(size)
}

// maxWaitingAnswers is how many answers of the greatest size may wait in the feeds of a link.
const maxWaitingAnswers = 4

// hasRoom reports whether more may be read for a feed. One topic with a slow log can use only a part of the link's
// memory, and backlogs can't keep a promotion waiting. It needs the mutex.
func (f *feed) hasRoom() bool {
	r := f.reader
	return f.waitingBytes < r.limits.answerBytes && (f.isUrgent || r.waitingBytes < maxWaitingAnswers*r.limits.answerBytes)
}

// free needs the mutex.
func (f *feed) free(size int) {
	r := f.reader
	wasFull := !f.hasRoom() || r.waitingBytes >= maxWaitingAnswers*r.limits.answerBytes
	f.waitingBytes -= size
	r.waitingBytes -= size
	if !wasFull || size == 0 {
		return
	}

	for _, b := range r.brokers {
		for q := range b.all {
			signal(q.changed)
		}
	}
}

// rewind makes a cursor read again from an offset, after a pause, because its chunk was not appended.
func (f *feed) rewind(c *cursor, offset int64, problem error) {
	r := f.reader
	r.mu.Lock()
	defer r.mu.Unlock()
	if c.partition >= len(f.cursors) || f.cursors[c.partition] != c {
		return
	}

	f.discard(c)
	c.next, c.wantsCheck = offset, true
	c.problem, c.retryAt = problem, time.Now().Add(r.limits.backoff)
	r.place(c)
}

// errOutdated is the problem of a cursor whose span the source has called outdated.
var errOutdated = fmt.Errorf("%w: the partition has another leader, or no longer has the offset", store.ErrNotYet)

// feedStatus is what the running duty needs to know about its feed.
type feedStatus struct {
	isClosed bool
	// isReading is set if a cursor without a problem has yet to deliver records that the source is known to have.
	isReading bool
	// wantsCheck is set if a chunk or a cursor waits for a new description.
	wantsCheck bool
	// lacksLeader is set if a partition is not read, because its offsets are unknown.
	lacksLeader bool
	// problem is that of any cursor, or nil. One that only asks for a new description comes last.
	problem error
}

func (f *feed) status() feedStatus {
	f.reader.mu.Lock()
	defer f.reader.mu.Unlock()
	return f.statusLocked()
}

func (f *feed) statusLocked() feedStatus {
	s := feedStatus{isClosed: f.isClosed, lacksLeader: slices.Contains(f.cursors, nil)}
	for _, c := range f.cursors {
		if c == nil || c.position() >= c.until {
			continue
		}

		s.wantsCheck = s.wantsCheck || c.wantsCheck || len(c.waiting) > 0 && !f.isChecked(&c.waiting[0])
		s.isReading = s.isReading || len(c.waiting) > 0 || c.problem == nil && c.next < c.end
		if c.problem != nil && (s.problem == nil || errors.Is(s.problem, errOutdated)) {
			s.problem = fmt.Errorf("partition %d of the source topic: %w", c.partition, c.problem)
		}
	}
	return s
}

// delays returns for each partition why it is not copied at full speed, or nil.
func (f *feed) delays() []error {
	r := f.reader
	r.mu.Lock()
	defer r.mu.Unlock()

	causes := make([]error, len(f.cursors))
	for p, c := range f.cursors {
		switch {
		case c == nil:
		case c.problem != nil:
			causes[p] = c.problem
		case c.next < min(c.end, c.until) && time.Since(r.brokers[c.leader.Broker].throttledAt) < delayLasts:
			causes[p] = ErrThrottled
		}
	}
	return causes
}

// listen ends the idle time of a feed, and returns the channel that tells the running duty of changes.
func (f *feed) listen() <-chan struct{} {
	f.reader.mu.Lock()
	defer f.reader.mu.Unlock()

	f.changed, f.wake = make(chan struct{}, 1), nil
	return f.changed
}

// sleep makes the feed idle until it calls wake, unless there is something to append or to wait for.
func (f *feed) sleep(wake func()) bool {
	f.reader.mu.Lock()
	defer f.reader.mu.Unlock()

	if s := f.statusLocked(); s.isClosed || s.isReading || s.wantsCheck || s.lacksLeader || s.problem != nil {
		return false
	}
	now := time.Now()
	f.changed, f.wake = nil, wake
	f.idle.since, f.idle.describedAt = now, now
	return true
}

// notify tells the topic's duty to look at the feed.
func (f *feed) notify() {
	f.reader.mu.Lock()
	wake := f.notifyLocked()
	f.reader.mu.Unlock()

	if wake != nil {
		wake()
	}
}

// notifyLocked returns nil, or a function that the caller must call once it has released the mutex.
func (f *feed) notifyLocked() (wake func()) {
	signal(f.changed)
	wake, f.wake = f.wake, nil
	return wake
}

package kafkasource

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// A mirror topic that began inside a committed transaction would show its consumers only a part of it. Kafka tells only
// where open transactions begin, so this file looks at the batches around the offset of a timestamp.

const (
	// forwardBytes is how much of a partition is read from the timestamp on, however small the answers are.
	forwardBytes = 256 << 10
	// maxSearchBytes is how much of a partition is read backwards. If transactions overlap for longer, or one is that
	// large, the mirror topic begins at the start of the log.
	maxSearchBytes = 16 << 20
	// searchShownAfter is how long a search goes on before the API shows it, and searchKeptFor how long it is kept unused.
	searchShownAfter, searchKeptFor = 30 * time.Second, time.Hour
)

// searches keeps the searches between descriptions, because on a slow network they need many. The zero value is ready.
type searches struct {
	mu  sync.Mutex
	all map[searchKey]*topicSearch
}

type searchKey struct {
	topicID string
	since   int64
}

type topicSearch struct {
	began  time.Time
	usedAt time.Time // guarded by searches.mu
	// turn is held by the description that uses the fields below.
	turn       sync.Mutex
	partitions map[int]*search
	// isAnswered is set if the last description has got the result.
	isAnswered bool
}

// of returns the searches of the topics that need one, and forgets the unused ones.
func (s *searches) of(topics map[string]*describedTopic) map[*describedTopic]*topicSearch {
	s.mu.Lock()
	defer s.mu.Unlock()

	now, found := time.Now(), map[*describedTopic]*topicSearch{}
	maps.DeleteFunc(s.all, func(_ searchKey, ts *topicSearch) bool { return now.Sub(ts.usedAt) > searchKeptFor })
	if len(s.all) == 0 {
		s.all = map[searchKey]*topicSearch{}
	}
	for _, t := range topics {
		if t.OffsetsSince == nil || t.err != nil {
			continue
		}
		key := searchKey{t.ID, t.query.Since.UnixMilli()}
		if s.all[key] == nil {
			s.all[key] = &topicSearch{began: now, partitions: map[int]*search{}}
		}
		found[t] = s.all[key]
		found[t].usedAt = now
	}
	return found
}

// keepTransactionsWhole lowers the OffsetsSince of the topics that have them, and fails those whose search has not ended.
// It begins reads for half of the time that is left, and the last read may need most of the rest.
func (d *description) keepTransactionsWhole(ctx context.Context) {
	left := timeLeft(ctx)
	run := &searchRun{cluster: d.cluster, lastRead: time.Now().Add(left / 2)}
	ctx, cancel := context.WithTimeout(ctx, left*9/10)
	defer cancel()

	for t, ts := range d.cluster.searches.of(d.topics) {
		const what = "looking for transactions at the timestamp"
		err := run.lowerOffsetsSince(ctx, ts, &t.Topic)
		switch {
		case err == nil:
		case !isTimeout(err):
			t.err = fmt.Errorf("%s: %w", what, err)
		case !run.hasAdvanced:
			t.err = fmt.Errorf("%s: no batch has arrived within the link's request.timeout.ms; raise that, or the quota if there is one", what)
		case time.Since(ts.began) < searchShownAfter:
			t.err = fmt.Errorf("%w: %s", store.ErrNotYet, what)
		default:
			t.err = fmt.Errorf("still %s; the search advances, and the copying begins after it", what)
		}
	}
}

// searchRun is the work of one description on its searches.
type searchRun struct {
	cluster *Cluster
	// lastRead is the latest time at which a read begins.
	lastRead    time.Time
	hasAdvanced bool
}

// lowerOffsetsSince goes on with the search of a topic until it ends, or the time does.
func (r *searchRun) lowerOffsetsSince(ctx context.Context, ts *topicSearch, t *Topic) error {
	if !ts.turn.TryLock() {
		return fmt.Errorf("%w: another description is searching", store.ErrNotYet)
	}
	defer ts.turn.Unlock()

	searched := ts.prepare(t)
	bytesOf := func(of Range) int { return ts.partitions[of.Partition].bytesToAsk(of) }
	add := func(of Range, chunk *host.Chunk) error {
		r.hasAdvanced = true
		ts.partitions[of.Partition].add(chunk)
		return nil
	}
	for {
		var ranges []Range
		for _, p := range searched {
			if s := ts.partitions[p]; s.advance(t.StartOffsets[p]) {
				ranges = append(ranges, Range{Partition: p, From: s.next, Until: s.until})
			}
		}
		if len(ranges) == 0 {
			break
		}
		if time.Now().After(r.lastRead) {
			return context.DeadlineExceeded
		}
		if err := r.cluster.advanceRanges(ctx, Everything, t, ranges, bytesOf, add); err != nil {
			return err
		}
	}

	for _, p := range searched {
		t.OffsetsSince[p] = max(ts.partitions[p].first, t.StartOffsets[p])
	}
	ts.isAnswered = true
	return nil
}

// prepare returns the partitions that need a search, and begins one for each that has none with its present leader. The
// offset of a timestamp moves on while no record is that late. A search that is under way ignores that, or it could never
// end.
func (ts *topicSearch) prepare(t *Topic) (searched []int) {
	for p, offset := range t.OffsetsSince {
		if offset <= t.StartOffsets[p] || offset >= t.EndOffsets[p] {
			continue
		}

		searched = append(searched, p)
		if s := ts.partitions[p]; s == nil || s.leader != t.Leaders[p] || ts.isAnswered && s.origin != offset {
			ts.partitions[p] = &search{
				leader: t.Leaders[p], origin: offset, first: offset, stable: t.StableOffsets[p],
				from: offset, next: offset, until: t.EndOffsets[p], open: map[int64]bool{},
			}
		}
	}
	ts.isAnswered = false
	return searched
}

// search reads forwardBytes of a partition from the offset origin on. Then it goes backwards, until it knows where the
// transactions in those batches have begun. It keeps only the headers of batches.
type search struct {
	leader host.Leader
	origin int64
	// first is the offset at which the mirror topic begins, as far as is known.
	first    int64
	stable   int64
	hasEnded bool

	// from and until are the offsets that are being read, and read has their batches below next. width is the length of
	// that step backwards, or 0 while the search reads forwards.
	from, next, until, width int64
	read                     []Batch
	// bytes is the size of all batches so far, and lastBytes that of the last.
	bytes, lastBytes int

	// open has the producers whose oldest batch from first on may continue a transaction.
	open map[int64]bool
	// skipped has the batches below first that were walked over, the newest first.
	skipped []Batch
}

func (s *search) bytesToAsk(r Range) int {
	if s.width > 0 {
		return r.usualBytes()
	}
	return forwardBytes - s.bytes + max(s.lastBytes, leastRangeBytes) // the last batch of an answer is incomplete
}

func (s *search) add(chunk *host.Chunk) {
	for _, e := range chunk.Entries {
		if s.width == 0 || e.Next() <= s.until { // otherwise the last step had it
			s.read = append(s.read, slices.Clone(e.Data[:recordsAt]))
			s.bytes, s.lastBytes = s.bytes+len(e.Data), len(e.Data)
		}
	}
	s.next = chunk.Next
}

// advance goes on as far as the batches that are read allow, and reports whether more must be read. start is that of
// the log.
func (s *search) advance(start int64) bool {
	for !s.hasEnded {
		s.next = max(s.next, start)
		if s.next < s.until && (s.width > 0 || s.bytes < forwardBytes) {
			return true
		}

		s.walkBack(s.read)
		s.read = nil
		switch {
		case len(s.open) == 0 || s.from <= start:
			s.hasEnded = true
		case s.bytes > maxSearchBytes:
			s.first, s.hasEnded = start, true
		default:
			s.width = max(4*s.width, 16)
			s.until, s.from = s.from, max(s.from-s.width, start)
			s.next = s.from
		}
	}
	s.open, s.skipped = nil, nil
	return false
}

// walkBack takes the batches that were read last. Their timestamps say nothing about transactions: producers choose them.
func (s *search) walkBack(batches []Batch) {
	for _, b := range slices.Backward(batches) {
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
		}
	}
}

// includeSkipped notes the transactions of the batches that become part of the mirror topic.
func (s *search) includeSkipped() {
	for _, b := range s.skipped {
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

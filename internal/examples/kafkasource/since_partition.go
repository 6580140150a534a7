package kafkasource

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/store/host"
)

const (
	// forwardBytes is how much of a partition is read from the timestamp on, however small the answers are.
	forwardBytes = 256 << 10
	// maxSearchBytes is how much of a partition is read backwards. If transactions overlap for longer, or one is that
	// large, the mirror topic begins at the start of the log.
	maxSearchBytes = 16 << 20
)

// partitionSearch reads a partition in windows. The first has forwardBytes from the offset of the timestamp on. Each
// further window lies before the last, and is four times as wide, until all transactions that were seen have begun:
//
//	start            origin             end
//	  |   <--3----<-2-|--------1-->      |
type partitionSearch struct {
	leader host.Leader
	// origin is the offset of the timestamp.
	origin int64

	window       window
	transactions transactionFinder
	// bytes is the size of all batches so far, and lastBytes that of the last.
	bytes, lastBytes int
	hasEnded         bool
}

// window is the offsets that a search is reading.
type window struct {
	from, until int64
	// width is the length of the step backwards, or 0 in the first window.
	width int64
	// headers are those of the batches below the offset next.
	headers []Batch
	next    int64
}

func (w *window) isFirst() bool { return w.width == 0 }

// previous returns the window before w. start is that of the log.
func (w *window) previous(start int64) window {
	width := max(4*w.width, 16)
	from := max(w.from-width, start)
	return window{from: from, until: w.from, width: width, next: from}
}

func newPartitionSearch(t *Topic, partition int) *partitionSearch {
	origin := t.OffsetsSince[partition]
	return &partitionSearch{
		leader:       t.Leaders[partition],
		origin:       origin,
		window:       window{from: origin, until: t.EndOffsets[partition], next: origin},
		transactions: transactionFinder{first: origin, stable: t.StableOffsets[partition], open: map[int64]bool{}},
	}
}

func (s *partitionSearch) bytesToAsk(r Range) int {
	if !s.window.isFirst() {
		return r.usualBytes()
	}
	return forwardBytes - s.bytes + max(s.lastBytes, leastRangeBytes) // the last batch of an answer is incomplete
}

// add keeps the headers of the batches in an answer.
func (s *partitionSearch) add(chunk *host.Chunk) {
	w := &s.window
	for _, e := range chunk.Entries {
		if !w.isFirst() && e.Next() > w.until { // the last window had it
			continue
		}
		w.headers = append(w.headers, slices.Clone(e.Data[:recordsAt]))
		s.bytes += len(e.Data)
		s.lastBytes = len(e.Data)
	}
	w.next = chunk.Next
}

// advance goes on until the search has ended, or must read more of its window. start is that of the log.
func (s *partitionSearch) advance(start int64) {
	for !s.hasEnded {
		s.window.next = max(s.window.next, start)
		if !s.hasReadWindow() {
			return
		}

		s.transactions.walkBack(s.window.headers)
		switch {
		case len(s.transactions.open) == 0 || s.window.from <= start:
			s.end(s.transactions.first)
		case s.bytes > maxSearchBytes:
			s.end(start)
		default:
			s.window = s.window.previous(start)
		}
	}
}

func (s *partitionSearch) hasReadWindow() bool {
	if s.window.isFirst() && s.bytes >= forwardBytes {
		return true
	}
	return s.window.next >= s.window.until
}

// end keeps only the result: the offset at which the mirror topic begins.
func (s *partitionSearch) end(first int64) {
	s.window = window{}
	s.transactions = transactionFinder{first: first}
	s.hasEnded = true
}

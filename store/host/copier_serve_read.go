package host

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
)

func (s ownSource) Read(ctx context.Context, request ReadRequest) (ReadAnswer, error) {
	if s.cluster.Load() == nil {
		return ReadAnswer{}, errNotBound
	}
	reader := s.readers.add(request.Spans)
	defer s.readers.remove(reader)
	waited := time.NewTimer(request.MaxWait)
	defer waited.Stop()

	chunks := s.readSpans(ctx, &request, nil, reader.changed)
	for len(chunks) == 0 && ctx.Err() == nil {
		select {
		case <-reader.changed:
			chunks = s.readSpans(ctx, &request, s.readers.changesFor(reader), nil)
		case <-waited.C:
			return ReadAnswer{}, nil
		case <-ctx.Done():
		}
	}
	if err := ctx.Err(); err != nil {
		return ReadAnswer{}, err
	}
	return ReadAnswer{Chunks: chunks}, nil
}

// servedRead is one pass over the spans of a request. The mutex of the [visit] guards the other fields.
type servedRead struct {
	visit
	// spans belongs to the caller again once the visit is over.
	spans []Span
	// isOpen is set for each span that is to be read, until the log has answered for it.
	isOpen []bool
	chunks []Chunk
	// budget is the [readBudget], of which each worker gets an equal part.
	budget int
	// room is what is left of the request's MaxBytes after all entries that were read, also those that did not fit.
	// hasEntries is set once a chunk has one.
	room       int
	hasEntries bool
}

// answersPerBudget is above 1 because many reads return less than they ask for.
const answersPerBudget = 3

// readBudget returns the bytes that the running reads of a request share. What exceeds the answer costs memory, and delays
// the producers on the same disk. A request with a short wait has no budget: its partitions keep up, so most have little
// to read, and an equal part would cut a busy one short.
func readBudget(request *ReadRequest) int {
	if request.MaxWait <= shortWait {
		return math.MaxInt
	}
	return answersPerBudget * min(request.MaxBytes, math.MaxInt/answersPerBudget)
}

// readSpans returns the chunks for the spans of a request, until request.MaxBytes is used up. It omits the spans with
// nothing new. If changed is not nil, it reads only the topics in it, because the others had nothing new before.
// written may be nil, or has an element once a topic of the request has changed.
func (s ownSource) readSpans(ctx context.Context, request *ReadRequest, changed map[string]bool, written <-chan struct{}) []Chunk {
	rd := &servedRead{spans: request.Spans, isOpen: make([]bool, len(request.Spans)), budget: readBudget(request), room: request.MaxBytes}
	var firsts []int // the first of each series of spans with one topic
	for i := range rd.spans {
		topic := rd.spans[i].Topic
		rd.isOpen[i] = changed == nil || changed[topic]
		if rd.isOpen[i] && (i == 0 || rd.spans[i-1].Topic != topic) {
			firsts = append(firsts, i)
		}
	}
	rd.topics = len(firsts)
	rd.work = func(ctx context.Context, n int) { s.readTopic(ctx, rd, firsts[n]) }
	rd.isAwaited = func() bool {
		if len(rd.chunks) == 0 {
			return changed != nil || len(written) > 0
		}
		// A chunk that is short of its end is part of a backlog. Many such reads at once would fill the disk's queue, in
		// which the producers of this cluster wait too.
		last := &rd.chunks[len(rd.chunks)-1]
		return last.Next >= last.End
	}
	s.visit(ctx, &rd.visit)
	return append(rd.chunks, s.hangsOf(rd)...)
}

// hangsOf returns a chunk with a reason for each span that a finished pass has left open because a call hangs. A backlog
// leaves thousands open, so a series of spans is skipped if no read of its topic is that old.
func (s ownSource) hangsOf(rd *servedRead) (chunks []Chunk) {
	var topic string
	var mayHang bool
	for i, isOpen := range rd.isOpen {
		span := &rd.spans[i]
		if isOpen && span.Topic != topic {
			topic = span.Topic
			mayHang = hasLasted(s.oldestCall(topic, forReads), condition.ServedHangAfter)
		}
		if !isOpen || !mayHang {
			continue
		}
		if hang := s.hangOf(topic, span.callKey()); hang.ErrorCode != "" {
			chunks = append(chunks, Chunk{Span: i, Reason: hang})
		}
	}
	return chunks
}

// appendSeries appends the span with the index first, and the following ones of its topic.
func (rd *servedRead) appendSeries(series []Span, first int) []Span {
	rd.mu.Lock()
	defer rd.mu.Unlock()

	for i := first; !rd.isOver && i < len(rd.spans) && rd.spans[i].Topic == rd.spans[first].Topic; i++ {
		series = append(series, rd.spans[i])
	}
	return series
}

// readTopic reads a series of spans with one topic. If the answer goes without it, it still finishes one reading, and
// leaves that for the next request.
func (s ownSource) readTopic(ctx context.Context, rd *servedRead, first int) {
	series := rd.appendSeries(make([]Span, 0, 4), first)
	if len(series) == 0 {
		return
	}
	log := servedLog{localTopic: s.topics.use(series[0].Topic), copier: s.Copier}
	defer s.topics.release(log.localTopic)
	log.readTerm = log.term.Load()

	// Earlier readings come first, because the log may be as slow again.
	var delivered []int
	for i, span := range series {
		if r := s.late.take(span); r != nil && span.Leader.Term == log.readTerm {
			delivered = append(delivered, i)
			s.addOrKeep(ctx, rd, first+i, span, r)
		}
	}

	for i, span := range series {
		room, isFull := rd.roomLeft()
		if isFull || ctx.Err() != nil {
			return
		}
		if slices.Contains(delivered, i) {
			continue
		}

		if isLate := s.readSpan(ctx, rd, &log, first+i, span, room); isLate {
			s.readers.notify(span.Topic)
			return
		}
	}
}

// readSpan reads one span for the answer. The result is true if the answer has gone, and a reading is kept for the next
// request.
func (s ownSource) readSpan(ctx context.Context, rd *servedRead, log *servedLog, index int, span Span, room int) (isLate bool) {
	// A slow reading of this span is kept for a later request, so a second one would only load a busy log further. The
	// age of the whole reading counts, because its current call of the log may have only just begun. It counts as running
	// until it is kept, so another request finds it either running or kept.
	if log.readTerm == span.Leader.Term {
		key := span.callKey()
		key.purpose = forSpans
		whole := log.calls.begin(key)
		if whole == nil {
			return false
		}
		defer log.calls.end(whole, false)

		if r := s.late.take(span); r != nil {
			return s.addOrKeep(ctx, rd, index, span, r)
		}
	}

	r, err := catchPanic(ctx, s.Copier, func() (*reading, error) { return log.read(ctx, &span, min(span.MaxBytes, room)) })
	switch {
	case errors.Is(err, errStillRunning), ctx.Err() != nil:
		return false
	case err != nil:
		r = &reading{err: err}
	}

	isOver := s.addOrKeep(ctx, rd, index, span, r)
	return isOver && r != nil
}

// roomLeft returns how many bytes the calling worker may read next.
func (rd *servedRead) roomLeft() (room int, isFull bool) {
	rd.mu.Lock()
	defer rd.mu.Unlock()
	return min(rd.room, rd.budget/rd.workers), rd.isFull && !rd.isOver
}

// addOrKeep puts the reading for a span into the answer, or keeps it for the next request. r is nil if the span has nothing
// new. The result is true if the answer has gone.
func (s ownSource) addOrKeep(ctx context.Context, rd *servedRead, index int, span Span, r *reading) (isOver bool) {
	rd.mu.Lock()
	defer rd.mu.Unlock()

	if !rd.add(index, &span, r) && r != nil {
		s.late.keep(span, r)
	}
	rd.hurry(ctx)
	return rd.isOver
}

// longRead is how long a pass begins further topics once it has entries. A busy log then still answers in time.
const longRead = 5 * time.Second

// add puts as much of a reading into the answer as fits, and reports whether any did. The caller must hold the mutex.
func (rd *servedRead) add(index int, span *Span, r *reading) bool {
	if rd.isOver || rd.isFull {
		return false
	}
	rd.isOpen[index] = false
	if r == nil {
		return false
	}

	chunk, fits := r.chunk(span, min(span.MaxBytes, rd.room), !rd.hasEntries)
	if fits {
		chunk.Span = index
		rd.chunks = append(rd.chunks, chunk)
		rd.room -= sizeOf(chunk.Entries)
		rd.hasEntries = rd.hasEntries || len(chunk.Entries) > 0
	} else {
		rd.room -= sizeOf(r.entries[:1])
	}
	rd.isFull = rd.hasEntries && (rd.room <= 0 || time.Since(rd.began) >= longRead)
	return fits
}

// servedLog is a local topic that another cluster is reading. A series of spans shares one description.
type servedLog struct {
	*localTopic
	copier   *Copier
	readTerm int64

	isDescribed bool
	info        store.TopicInfo
	err         error
}

// isIn reports whether info describes the topic that the span asks for, and the span's first offset is within the
// partition.
func (span *Span) isIn(info *store.TopicInfo) bool {
	p := span.Partition
	return info.ID == span.TopicID && p >= 0 && p < info.Partitions && info.StartOffsets[p] <= span.From && span.From <= info.EndOffsets[p]
}

// callKey returns the key for the span's Read of the log and the Describe after it, without a name.
func (span *Span) callKey() callKey {
	return callKey{purpose: forReads, reads: 1 + int32(span.Partition), from: span.From}
}

// read returns the reading for a span, or nil if that begins at the end of the partition. The error is errTermEnded if
// the span is outdated in the sense of [Chunk].Outdated.
func (l *servedLog) read(ctx context.Context, span *Span, maxBytes int) (*reading, error) {
	if !l.isDescribed {
		l.info, _, l.err = l.copier.describeAs(ctx, l.localTopic, callKey{purpose: forReads})
		l.isDescribed = true
	}
	switch {
	case l.err != nil, ctx.Err() != nil:
		return nil, cmp.Or(l.err, ctx.Err())
	case l.readTerm != span.Leader.Term || !span.isIn(&l.info):
		return nil, errTermEnded
	case span.From == l.info.EndOffsets[span.Partition]:
		return nil, nil
	}

	entries, readErr := callFor(ctx, &l.calls, span.callKey().named("Log.Read"), func() ([]Entry, error) {
		return l.copier.log.Read(ctx, span.Topic, span.Partition, span.From, max(maxBytes, 1))
	})
	if errors.Is(readErr, errStillRunning) || ctx.Err() != nil {
		return nil, cmp.Or(ctx.Err(), readErr)
	}

	// Describe the topic again: retention may have removed the first entries during the read, and the reader must not
	// mistake that for a gap of compaction. With the key of the first description, that of the next request could prevent
	// this one, and so discard the entries, each time.
	after, saved, err := l.copier.describeAs(ctx, l.localTopic, span.callKey())
	switch {
	case err != nil:
		return nil, err
	case l.term.Load() != l.readTerm || !span.isIn(&after):
		return nil, errTermEnded
	case readErr != nil:
		return nil, readErr
	}

	end := l.info.EndOffsets[span.Partition]
	return &reading{entries: entriesBelow(entries, end), end: end, saved: saved, wasCompacted: after.Compacted || after.WasCompacted}, nil
}

// reading is what the log has returned for a span, or the error.
type reading struct {
	entries      []Entry
	end          int64
	saved        topicState
	wasCompacted bool
	err          error
}

// chunk returns the part of a reading that fits into maxBytes. isFirst is set while the answer has no entry yet; the first
// one may then exceed maxBytes.
func (r *reading) chunk(span *Span, maxBytes int, isFirst bool) (_ Chunk, fits bool) {
	switch {
	case errors.Is(r.err, errTermEnded):
		return Chunk{Outdated: true}, true
	case r.err != nil:
		return Chunk{Reason: reasonOfLog(r.err)}, true
	}

	chunk := Chunk{Entries: entriesWithin(r.entries, maxBytes, isFirst), Next: r.end, End: r.end}
	if len(chunk.Entries) > 0 {
		chunk.Next = chunk.Entries[len(chunk.Entries)-1].Next()
	} else if len(r.entries) > 0 {
		return Chunk{}, false
	}
	chunk.Epoch = r.saved.epochOf(span.Partition, chunk.Next-1)

	if err := chunk.check(span.From); err != nil {
		return Chunk{Reason: reasonOfLog(misuse("Log.Read of partition %d of topic %q: %v", span.Partition, span.Topic, err))}, true
	}
	if !r.wasCompacted { // so no missing offset was a tombstone
		chunk.Hidden = chunk.skipped(span.From)
	}
	if chunk.Hidden > 0 && !r.saved.HasSkipped {
		return Chunk{Reason: reasonOfLog(misuse("Log.Read has skipped offsets from %d on in partition %d of topic %q, which was never compacted; "+
			"return all entries, and compact only inside Copier.Compact", span.From, span.Partition, span.Topic))}, true
	}
	return chunk, true
}

// lateReadings has the readings that have missed their answer, for the next request with the same span. They stay valid,
// because a span names the topic's id and term. The zero value is ready.
type lateReadings struct {
	mu     sync.Mutex
	bySpan map[Span]lateReading // without MaxBytes
	bytes  int
}

type lateReading struct {
	*reading
	expiry *time.Timer
}

const (
	maxLateBytes     = 64 << 20
	lateReadingLasts = time.Minute
)

func (l *lateReadings) keep(span Span, r *reading) {
	l.mu.Lock()
	defer l.mu.Unlock()

	span.MaxBytes = 0
	l.remove(span)
	l.bytes += sizeOf(r.entries)
	for other := range l.bySpan {
		if l.bytes <= maxLateBytes {
			break
		}
		l.remove(other)
	}

	if l.bySpan == nil {
		l.bySpan = map[Span]lateReading{}
	}
	l.bySpan[span] = lateReading{r, time.AfterFunc(lateReadingLasts, func() { l.take(span) })}
}

// take removes and returns the reading for a span, or nil.
func (l *lateReadings) take(span Span) *reading {
	l.mu.Lock()
	defer l.mu.Unlock()

	span.MaxBytes = 0
	return l.remove(span)
}

func (l *lateReadings) remove(span Span) *reading {
	late, ok := l.bySpan[span]
	if ok {
		late.expiry.Stop()
		l.bytes -= sizeOf(late.entries)
		delete(l.bySpan, span)
	}
	return late.reading
}

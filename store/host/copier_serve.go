package host

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

// Source returns this server's log as the source for the links of other clusters. The result serves any topic to any
// caller, so the server must authenticate the caller, and check its right to the topics of each request. A read returns
// as soon as one of its partitions gets a record.
func (c *Copier) Source() Source { return ownSource{c} }

// ownSource is the [Source] by which other clusters read the log of a Copier. It takes no lock of a topic, so a slow
// writer delays no other topic of a request. Instead it discards what it has read if the topic was truncated or deleted
// meanwhile, which it sees from a change of localTopic.term.
type ownSource struct{ *Copier }

func (s ownSource) Describe(ctx context.Context, request DescribeRequest) (DescribeAnswer, error) {
	cluster := s.cluster.Load()
	if cluster == nil {
		return DescribeAnswer{}, errNotBound
	}
	id, err := cluster.ClusterID(ctx)
	if err != nil {
		return DescribeAnswer{}, err
	}

	answer := DescribeAnswer{ClusterID: id, Topics: make(map[string]SourceTopic, len(request.Topics))}
	for _, query := range request.Topics {
		switch topic, err := s.describeTopic(ctx, &query); {
		case ctx.Err() != nil:
			return DescribeAnswer{}, ctx.Err()
		case err == nil:
			answer.Topics[query.Name] = topic
		case !errors.Is(err, errTermEnded):
			answer.Topics[query.Name] = SourceTopic{Reason: reasonOfLog(err)}
		}
	}
	return answer, nil
}

var errTermEnded = errors.New("the log is being cut or deleted")

func (s ownSource) describeTopic(ctx context.Context, query *TopicQuery) (SourceTopic, error) {
	t := s.topics.use(query.Name)
	defer s.topics.release(t)

	term, unplacedBefore := t.term.Load(), t.unplaced.Load()
	info, state, err := s.describe(ctx, t)
	topic := SourceTopic{TopicInfo: info}
	if log, ok := s.log.(TimedLog); ok && err == nil && info.Exists && !query.Since.IsZero() {
		topic.OffsetsSince, err = log.OffsetsAt(ctx, query.Name, query.Since)
	}
	switch {
	case term%2 != 0 || t.term.Load() != term:
		return SourceTopic{}, errTermEnded
	case err != nil || !info.Exists:
		return SourceTopic{}, err
	}

	topic.Leaders = slices.Repeat([]Leader{{Term: term}}, info.Partitions)
	topic.Epochs = slices.Repeat([]store.EpochEnd{{Epoch: -1, End: store.UnknownOffset}}, info.Partitions)
	for p, epoch := range query.Epochs[:min(len(query.Epochs), info.Partitions)] {
		if epoch >= 0 {
			topic.Epochs[p] = store.EpochEnd{Epoch: epoch, End: state.endOfEpoch(p, epoch, info.EndOffsets[p])}
		}
	}

	// Hide the offsets of new partitions that are not at their first copied offset yet. Their start is about to jump,
	// which a mirror topic of this topic would count as a loss.
	for _, unplaced := range [...]*[]int{unplacedBefore, t.unplaced.Load()} {
		if unplaced != nil {
			topic.hideOffsets(*unplaced)
		}
	}
	return topic, nil
}

// hideOffsets makes the offsets of some partitions unknown.
func (t *SourceTopic) hideOffsets(partitions []int) {
	for _, p := range partitions {
		for _, list := range [...][]int64{t.StartOffsets, t.EndOffsets, t.StableOffsets, t.LeaderEnds} {
			if p < len(list) {
				list[p] = store.UnknownOffset
			}
		}
	}
}

// reasonOfLog converts an error of the local log into the reason that the other cluster shows in its API.
func reasonOfLog(err error) link.LinkTaskError {
	if stalled, ok := errors.AsType[*shared.StalledError](err); ok {
		return link.LinkTaskError{ErrorCode: stalled.Reason, ErrorMessage: "the source cluster reports: " + stalled.Text()}
	}
	return link.LinkTaskError{ErrorCode: link.TaskInternalError, ErrorMessage: "the source cluster reports: " + err.Error()}
}

func (s ownSource) Read(ctx context.Context, request ReadRequest) (ReadAnswer, error) {
	if s.cluster.Load() == nil {
		return ReadAnswer{}, errNotBound
	}
	reader := s.readers.add()
	defer s.readers.remove(reader)
	waited := time.NewTimer(request.MaxWait)
	defer waited.Stop()

	chunks := s.readSpans(ctx, &request, nil)
	for len(chunks) == 0 && ctx.Err() == nil {
		select {
		case <-reader.changed:
			chunks = s.readSpans(ctx, &request, s.readers.changesFor(reader))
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

// readSpans returns the chunks for the spans of a request, until request.MaxBytes is used up. It omits the spans with
// nothing new. If changed is not nil, it reads only the topics in it, because the others had nothing new before.
func (s ownSource) readSpans(ctx context.Context, request *ReadRequest, changed map[string]bool) (chunks []Chunk) {
	room, isFirst := request.MaxBytes, true
	var log *servedLog
	defer func() { log.close() }()

	for i := range request.Spans {
		span := &request.Spans[i]
		if changed != nil && !changed[span.Topic] {
			continue
		}
		if ctx.Err() != nil || room <= 0 && !isFirst {
			break
		}
		if log == nil || log.name != span.Topic {
			log.close()
			log = s.open(ctx, span.Topic)
		}

		chunk, err := log.read(ctx, span, min(span.MaxBytes, room), isFirst)
		switch {
		case errors.Is(err, errTermEnded):
			chunk = Chunk{Outdated: true}
		case err != nil:
			chunk = Chunk{Reason: reasonOfLog(err)}
		case chunk.Next <= span.From:
			continue
		}
		chunk.Span = i
		chunks = append(chunks, chunk)
		room, isFirst = room-sizeOf(chunk.Entries), isFirst && len(chunk.Entries) == 0
	}
	return chunks
}

// servedLog is a local topic that another cluster is reading. Consecutive spans of that topic in a request share it, so
// that the topic is not opened again for each.
type servedLog struct {
	*localTopic
	copier   *Copier
	readTerm int64
	info     store.TopicInfo
	saved    topicState
	err      error
}

func (s ownSource) open(ctx context.Context, topic string) *servedLog {
	l := &servedLog{localTopic: s.topics.use(topic), copier: s.Copier}
	l.readTerm = l.term.Load()
	l.info, l.saved, l.err = s.describe(ctx, l.localTopic)
	return l
}

func (l *servedLog) close() {
	if l != nil {
		l.copier.topics.release(l.localTopic)
	}
}

// isIn reports whether info describes the topic that the span asks for, and the span's first offset is within the
// partition.
func (span *Span) isIn(info *store.TopicInfo) bool {
	p := span.Partition
	return info.ID == span.TopicID && p >= 0 && p < info.Partitions && info.StartOffsets[p] <= span.From && span.From <= info.EndOffsets[p]
}

// read returns the chunk for a span. The chunk is zero if the span begins at the end of the partition, or if no entry
// fits into maxBytes. isFirst is set while the answer has no entry yet; the first one may then exceed maxBytes. The
// error is errTermEnded if the span is outdated in the sense of [Chunk].Outdated.
func (l *servedLog) read(ctx context.Context, span *Span, maxBytes int, isFirst bool) (Chunk, error) {
	switch {
	case l.err != nil:
		return Chunk{}, l.err
	case l.readTerm != span.Leader.Term || !span.isIn(&l.info):
		return Chunk{}, errTermEnded
	case span.From == l.info.EndOffsets[span.Partition]:
		return Chunk{}, nil
	}

	end := l.info.EndOffsets[span.Partition]
	entries, readErr := l.copier.log.Read(ctx, span.Topic, span.Partition, span.From, max(maxBytes, 1))

	// Describe the topic again: retention may have removed the first entries during the read, and the reader must not
	// mistake that for a gap of compaction.
	after, saved, err := l.copier.describe(ctx, l.localTopic)
	switch {
	case err != nil:
		return Chunk{}, err
	case l.term.Load() != l.readTerm || !span.isIn(&after):
		return Chunk{}, errTermEnded
	case readErr != nil:
		return Chunk{}, readErr
	}

	chunk := Chunk{Entries: entriesBelow(entries, end), Next: end, End: end}
	if len(chunk.Entries) > 0 {
		chunk.Entries = entriesWithin(chunk.Entries, maxBytes, isFirst)
		if len(chunk.Entries) == 0 {
			return Chunk{}, nil
		}
		chunk.Next = chunk.Entries[len(chunk.Entries)-1].Next()
	}
	chunk.Epoch = saved.epochOf(span.Partition, chunk.Next-1)

	if err := chunk.check(span.From); err != nil {
		return Chunk{}, misuse("Log.Read of partition %d of topic %q: %v", span.Partition, span.Topic, err)
	}
	if !after.Compacted && !after.WasCompacted { // so no missing offset was a tombstone
		chunk.Hidden = chunk.skipped(span.From)
	}
	if chunk.Hidden > 0 && !saved.HasSkipped {
		return Chunk{}, misuse("Log.Read has skipped offsets from %d on in partition %d of topic %q, which was never compacted; "+
			"return all entries, and compact only inside Copier.Compact", span.From, span.Partition, span.Topic)
	}
	return chunk, nil
}

// entriesBelow returns the entries that begin below an offset.
func entriesBelow(entries []Entry, end int64) []Entry {
	if i := slices.IndexFunc(entries, func(e Entry) bool { return e.Offset >= end }); i >= 0 {
		return entries[:i]
	}
	return entries
}

// entriesWithin returns the first entries that fit into a size, and with atLeastOne the first one in any case.
func entriesWithin(entries []Entry, maxBytes int, atLeastOne bool) []Entry {
	for i := range entries {
		maxBytes -= sizeOf(entries[i : i+1])
		if maxBytes < 0 && (i > 0 || !atLeastOne) {
			return entries[:i]
		}
	}
	return entries
}

// sizeOf returns the bytes of entries. An empty entry counts as one, so that a limit on bytes also limits their number.
func sizeOf(entries []Entry) (size int) {
	for i := range entries {
		size += max(len(entries[i].Data), 1)
	}
	return size
}

// check returns an error unless the chunk is a valid answer to a read from this offset: its entries are in order, and
// Next is not before their end.
func (c *Chunk) check(from int64) error {
	next := from
	for i, e := range c.Entries {
		if e.LastDelta < 0 || e.Next() <= next || i > 0 && e.Offset < next {
			return fmt.Errorf("the entry with the offsets %d to %d can't follow offset %d", e.Offset, e.Next()-1, next-1)
		}
		next = e.Next()
	}
	if c.Next < next {
		return fmt.Errorf("Next is %d, but the offsets up to %d were read", c.Next, next-1)
	}
	return nil
}

// skipped returns how many offsets have no entry in the chunk, counting from the offset from up to, but excluding,
// Next.
func (c *Chunk) skipped(from int64) int64 {
	skipped := c.Next - from
	for _, e := range c.Entries {
		skipped -= e.Next() - max(e.Offset, from)
	}
	return skipped
}

// hasGap reports whether compaction may have removed a record from a chunk that was read from the offset from. That is
// so if an entry is Sparse, or if more offsets lack an entry than Hidden explains.
func (c *Chunk) hasGap(from int64) bool {
	return c.skipped(from) > c.Hidden || slices.ContainsFunc(c.Entries, func(e Entry) bool { return e.Sparse })
}

// waitingReaders has the calls of ownSource.Read that are under way, so that a write can wake those that wait for
// records. The zero value is ready.
type waitingReaders struct {
	count atomic.Int32 // spares a write the mutex if there is no reader

	mu  sync.Mutex
	all []*waitingReader
}

type waitingReader struct {
	// changed wakes the reader when a topic is added to topics.
	changed chan struct{}
	// topics has the topics that were changed since the reader last called changesFor. The mutex of waitingReaders
	// guards it.
	topics map[string]bool
}

func (w *waitingReaders) add() *waitingReader {
	w.mu.Lock()
	defer w.mu.Unlock()

	r := &waitingReader{changed: make(chan struct{}, 1), topics: map[string]bool{}}
	w.all = append(w.all, r)
	w.count.Add(1)
	return r
}

func (w *waitingReaders) remove(r *waitingReader) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.all = slices.DeleteFunc(w.all, func(other *waitingReader) bool { return other == r })
	w.count.Add(-1)
}

// notify wakes the reads of other clusters that wait for records, because a topic may have changed.
func (w *waitingReaders) notify(topic string) {
	if w.count.Load() == 0 {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, r := range w.all {
		r.topics[topic] = true
		signal(r.changed)
	}
}

// changesFor returns the topics that may have changed since the last call of changesFor for this reader, or since the
// reader was added.
func (w *waitingReaders) changesFor(r *waitingReader) map[string]bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	changed := r.topics
	r.topics = map[string]bool{}
	return changed
}

// signal wakes the receiver of a channel with a buffer of one. It never blocks: a pending signal is enough.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

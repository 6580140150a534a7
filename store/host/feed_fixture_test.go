package host

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
)

// stillReader returns a linkReader that starts no goroutine, so that a test makes each step of its queues.
func stillReader(t *testing.T) *linkReader {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	all := &linkReaders{ctx: ended, logger: slog.New(slog.DiscardHandler)}
	return &linkReader{
		all: all, ctx: t.Context(), cancel: func() {},
		began: time.Now(), link: &store.Link{}, feeds: map[*feed]struct{}{}, brokers: map[int32]*brokerQueues{},
		aloneTurns: make(chan struct{}, maxAlone),
		limits: readLimits{
			answerBytes: 100, partitionBytes: 50, maxWait: 5 * time.Second, backoff: time.Second,
			readTimeout: time.Minute, describeTimeout: time.Minute,
		},
	}
}

// sourceWith describes a topic whose partitions start at 0 and have these ends.
func sourceWith(ends ...int64) *SourceTopic {
	return &SourceTopic{
		TopicInfo: store.TopicInfo{Exists: true, ID: "id", Partitions: len(ends), StartOffsets: make([]int64, len(ends)), EndOffsets: ends},
		Leaders:   make([]Leader, len(ends)),
	}
}

func fromStart(partitions int) []wanted { return slices.Repeat([]wanted{{until: noEnd}}, partitions) }

// feedOf opens a feed that reads all partitions of a source from the start.
func feedOf(r *linkReader, topic string, source *SourceTopic) *feed {
	f := &feed{reader: r, topic: topic}
	r.feeds[f] = struct{}{}
	f.follow(source, fromStart(source.Partitions), false, 0)
	return f
}

// entriesAt returns entries of one record and ten bytes.
func entriesAt(offsets ...int64) (entries []Entry) {
	for _, offset := range offsets {
		entries = append(entries, Entry{Offset: offset, Data: make([]byte, 10)})
	}
	return entries
}

func entriesBetween(from, until int64) (entries []Entry) {
	for offset := from; offset < until; offset++ {
		entries = append(entries, entriesAt(offset)...)
	}
	return entries
}

func offsetsOf(entries []Entry) (offsets []int64) {
	for _, e := range entries {
		offsets = append(offsets, e.Offset)
	}
	return offsets
}

// arrive lets a partition read the records up to an offset.
func arrive(c *cursor, next int64) {
	c.add(&Chunk{Entries: entriesBetween(c.next, next), Next: next}, time.Now())
}

// answer delivers these chunks for the next request of a queue, and wakes the idle topics.
func answer(t *testing.T, q *queue, chunks ...Chunk) {
	t.Helper()
	deliverAs(t, q, func(rd *read) { rd.answer.Chunks = chunks })
}

func deliverAs(t *testing.T, q *queue, end func(*read)) {
	t.Helper()
	rd, _ := q.nextRead()
	if rd == nil {
		t.Fatal("the queue has nothing to read")
	}
	end(rd)
	q.deliver(rd)
}

func partitionsOf(q *queue) (partitions []int) {
	for e := q.cursors.Front(); e != nil; e = e.Next() {
		partitions = append(partitions, e.Value.(*cursor).partition)
	}
	return partitions
}

// wasSignaled takes the pending signal of a channel, if there is one.
func wasSignaled(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func wantSlice[E comparable](t *testing.T, what string, got []E, want ...E) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: %v, want %v", what, got, want)
	}
}

func causesOf(f *feed) (causes []error) {
	for _, d := range f.delays() {
		causes = append(causes, d.Cause.Err)
	}
	return causes
}

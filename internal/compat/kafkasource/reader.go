package kafkasource

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// View says which records are read. Its values are Kafka's isolation levels.
type View int8

const (
	// Everything reads up to the high watermark, with aborted and open transactions.
	Everything View = iota
	// Committed reads up to the last stable offset, and knows which transactions were aborted.
	Committed
)

const (
	// maxFetchBytes is the greatest size of the answer to a fetch, unless its first batch is larger. A reader holds one
	// for each leader. A partition may fill it, so that only the last batch is cut off and sent again.
	maxFetchBytes = 16 << 20
	// maxWait is how long a leader waits for new records.
	maxWait = 500 * time.Millisecond
	// afterError is how long the other partitions go on when one has failed.
	afterError = 250 * time.Millisecond
)

// NoEnd is the Until of a [Span] that is read for ever.
const NoEnd = math.MaxInt64

// Span has the offsets of a partition that are to be read: from From on, and before Until. The last batch may end
// later.
type Span struct {
	Partition   int
	From, Until int64
}

// Fetched has batches of one partition. They follow each other in the log, and the first one may begin before From.
// A log may keep them without a copy: they share the memory of an answer only if whole batches fill 15/16 of it.
type Fetched struct {
	Partition int
	// From is the offset that was asked for, and Next the one after the last batch.
	From, Next int64
	// Epoch is that of the last batch.
	Epoch   int32
	Batches []Batch

	view   View
	answer kmsg.FetchResponseTopicPartition
}

// Records returns what a consumer gets, from From on: no markers, and in the view [Committed] no aborted records.
func (f *Fetched) Records() ([]*kgo.Record, error) {
	opts := kgo.ProcessFetchPartitionOpts{Offset: f.From, Partition: int32(f.Partition)}
	if f.view == Committed {
		opts.IsolationLevel = kgo.ReadCommitted()
	}
	return decode(opts, &f.answer, f.Next)
}

// HasGap reports whether compaction may have removed the record of an offset between From and Next.
func (f *Fetched) HasGap() bool {
	next := f.From
	for _, b := range f.Batches {
		if b.First() > next || int64(b.Count()) < b.Next()-b.First() {
			return true
		}
		next = b.Next()
	}
	return false
}

// Reader reads batches. It has connections of its own, because a broker answers the requests of a connection in order,
// and a fetch waits for records. Its methods must not be called concurrently.
type Reader struct {
	cluster *Cluster
	view    View
}

// NewReader returns a reader. It sends nothing. The caller must call Close.
func (c *Cluster) NewReader(view View) (*Reader, error) {
	own, err := Connect(c.opts...)
	if err != nil {
		return nil, err
	}
	return &Reader{own, view}, nil
}

// Close closes the connections.
func (r *Reader) Close() { r.cluster.Close() }

// Read reads spans of a topic from the leaders in t, each at its own pace, and calls deliver for one result at a time.
// It returns true when all spans are read. Unless period is 0, it begins no more fetches after that time.
//
// Read never skips an offset, and never turns to another leader. If a partition has another leader or no longer has
// the offset, the error matches [store.ErrNotYet]: describe the topic again. The other partitions go on for a moment
// after an error, so one that always fails does not stop them.
func (r *Reader) Read(ctx context.Context, t *Topic, spans []Span, period time.Duration, deliver func(*Fetched) error) (done bool, _ error) {
	run := &reading{Reader: r, topic: t, deliver: deliver}
	if period > 0 {
		run.deadline = time.Now().Add(period)
	}
	led := map[int32][]Span{}
	for _, s := range spans {
		if s.Partition < 0 || s.Partition >= len(t.Leaders) {
			return false, fmt.Errorf("topic %q has no partition %d", t.Name, s.Partition)
		}
		if broker := t.Leaders[s.Partition].Broker; s.From < s.Until {
			led[broker] = append(led[broker], s)
		}
	}

	var leaders sync.WaitGroup
	for broker, spans := range led {
		leaders.Go(func() { run.readFrom(ctx, broker, spans) })
	}
	leaders.Wait()

	if err := cmp.Or(ctx.Err(), run.failure, run.change); err != nil {
		return false, err
	}
	return !run.unfinished, nil
}

// reading is the state of one call of Read.
type reading struct {
	*Reader
	topic *Topic

	delivering sync.Mutex
	deliver    func(*Fetched) error

	mu         sync.Mutex
	deadline   time.Time
	unfinished bool
	// change is the first error that matches [store.ErrNotYet], and failure the first other one.
	change, failure error
}

func (r *reading) fail(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if errors.Is(err, store.ErrNotYet) {
		r.change = cmp.Or(r.change, err)
	} else {
		r.failure = cmp.Or(r.failure, err)
	}
	if soon := time.Now().Add(afterError); r.deadline.IsZero() || soon.Before(r.deadline) {
		r.deadline = soon
	}
}

// mayGoOn reports whether there is time for another fetch.
func (r *reading) mayGoOn() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.deadline.IsZero() && time.Now().After(r.deadline) {
		r.unfinished = true
	}
	return !r.unfinished
}

func (r *reading) readFrom(ctx context.Context, broker int32, spans []Span) {
	if broker < 0 {
		r.fail(fmt.Errorf("%w: partition %d of topic %q has no leader", store.ErrNotYet, spans[0].Partition, r.topic.Name))
		return
	}
	for len(spans) > 0 {
		answers, err := r.fetch(ctx, broker, spans)
		if err != nil {
			r.fail(err)
			return
		}

		// Those that got nothing come first next time, since only the first batch of an answer may exceed the limits.
		var waiting, served []Span
		for _, s := range spans {
			next, err := r.handle(s, answers)
			switch {
			case err != nil:
				r.fail(err)
			case next == s.From:
				waiting = append(waiting, s)
			case next < s.Until:
				served = append(served, Span{s.Partition, next, s.Until})
			}
		}
		spans = append(waiting, served...)
		if len(spans) > 0 && !r.mayGoOn() {
			return
		}
	}
}

// answers is the answer to one fetch.
type answers struct {
	byPartition map[int]*kmsg.FetchResponseTopicPartition
	// exhausted is set if the broker would have sent a batch if it had one.
	exhausted bool
	// sparse is set if much of its memory has no whole batch.
	sparse bool
}

func (r *reading) fetch(ctx context.Context, broker int32, spans []Span) (*answers, error) {
	topic := kmsg.FetchRequestTopic{Topic: r.topic.Name, TopicID: r.topic.UUID}
	for _, s := range spans {
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.FetchOffset, p.PartitionMaxBytes = int32(s.Partition), s.From, maxFetchBytes
		p.CurrentLeaderEpoch = r.topic.Leaders[s.Partition].Epoch
		topic.Partitions = append(topic.Partitions, p)
	}
	request := kmsg.NewPtrFetchRequest()
	request.ReplicaID, request.SessionEpoch = -1, -1 // a consumer, without a session
	request.MinBytes, request.MaxBytes, request.MaxWaitMillis = 1, maxFetchBytes, int32(maxWait.Milliseconds())
	request.IsolationLevel, request.Topics = int8(r.view), []kmsg.FetchRequestTopic{topic}

	answer, err := request.RequestWith(ctx, r.cluster.Client.Broker(int(broker)))
	switch {
	case isRefusal(err):
		return nil, Explain(err)
	case err != nil: // it is for the probe to say whether the whole cluster is gone
		return nil, fmt.Errorf("broker %d does not answer a fetch of topic %q: %w", broker, r.topic.Name, err)
	case answer.ErrorCode != 0:
		return nil, Explain(fmt.Errorf("fetching topic %q: %w", r.topic.Name, kerr.ErrorForCode(answer.ErrorCode)))
	}

	all := &answers{byPartition: map[int]*kmsg.FetchResponseTopicPartition{}, exhausted: answer.ThrottleMillis == 0}
	const headerBytes = 100 // about those of a partition
	size, useful := 0, 0
	for _, t := range answer.Topics {
		for i, p := range t.Partitions {
			size, useful = size+headerBytes+len(p.RecordBatches), useful+wholeBytes(p.RecordBatches)
			all.byPartition[int(p.Partition)] = &t.Partitions[i]
			all.exhausted = all.exhausted && len(p.RecordBatches) == 0 && p.ErrorCode == 0
		}
	}
	all.sparse = useful < size-size/16
	return all, nil
}

// handle delivers the batches of a span, and returns the offset to go on with.
func (r *reading) handle(s Span, all *answers) (next int64, _ error) {
	p := all.byPartition[s.Partition]
	if p == nil {
		return s.From, nil
	}
	where := func(err error) error {
		return fmt.Errorf("partition %d of topic %q: %w", s.Partition, r.topic.Name, err)
	}
	switch err := kerr.ErrorForCode(p.ErrorCode); {
	case errors.Is(err, kerr.CorruptMessage):
		return 0, host.Stalled(link.TaskInternalError, where(err))
	case isLeaderChange(err), errors.Is(err, kerr.OffsetOutOfRange):
		return 0, fmt.Errorf("%w: %w", store.ErrNotYet, where(err))
	case err != nil:
		return 0, Explain(where(err))
	}

	if all.sparse {
		p.RecordBatches = slices.Clone(p.RecordBatches[:wholeBytes(p.RecordBatches)])
	}
	batches, err := SplitBatches(p.RecordBatches)
	if err != nil {
		return 0, host.Stalled(link.TaskInternalError, where(err))
	}
	if len(batches) == 0 || batches[len(batches)-1].Next() <= s.From {
		end := p.HighWatermark
		if r.view == Committed {
			end = p.LastStableOffset
		}
		if all.exhausted && r.topic.Compacted && s.From < end { // the cleaner of older versions can leave that
			return 0, host.Stalled(link.TaskInternalError, where(fmt.Errorf("there is no batch from offset %d to the end, %d; produce a record to it", s.From, end)))
		}
		return s.From, nil
	}

	f := r.newFetched(s, batches, p)
	r.delivering.Lock()
	defer r.delivering.Unlock()
	return f.Next, r.deliver(f)
}

// newFetched ends with the first batch that reaches the end of the span.
func (r *reading) newFetched(s Span, batches []Batch, p *kmsg.FetchResponseTopicPartition) *Fetched {
	f := &Fetched{Partition: s.Partition, From: s.From, view: r.view, answer: *p}
	size := 0
	for _, b := range batches {
		size += len(b)
		if b.Next() > s.From {
			f.Batches, f.Next, f.Epoch = append(f.Batches, b), b.Next(), b.Epoch()
		}
		if b.Next() >= s.Until {
			break
		}
	}
	f.answer.RecordBatches = p.RecordBatches[:size]
	return f
}

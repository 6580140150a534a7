package replicator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kgo"
)

// This is the least loop that is safe. It reads each topic by itself, with fixed sizes, so it is not for thousands of
// topics or for a tight quota.

const (
	// checkEvery is how long records are copied before the topics are compared again, which also updates the lags.
	checkEvery = 2 * time.Second
	// maxWait is how long a leader waits for new records.
	maxWait     = 500 * time.Millisecond
	readTimeout = 30 * time.Second
	readBytes   = 1 << 20
)

// Fetch copies records until ctx is done.
func (h *Host) Fetch(ctx context.Context, job *host.Job) error {
	l := &mirrorLog{mirror: mirror{h, job}}
	for {
		began := time.Now()
		if _, err := l.copy(ctx, false); err != nil {
			return err
		}
		if err := sleep.For(ctx, maxWait-time.Since(began)); err != nil { // the ends are reached, or no partition has a leader
			return err
		}
	}
}

// Drain copies what can be read now; the host decides whether that is all.
func (h *Host) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	l := &mirrorLog{mirror: mirror{h, job}}
	switch isDone, err := l.copy(ctx, true); {
	case err != nil:
		return nil, err
	case !isDone:
		return nil, fmt.Errorf("%w: more records are to be copied", store.ErrNotYet)
	}

	own, err := l.describe(ctx)
	return own.EndOffsets, err
}

// offsetsAt is for [host.Options].
func (h *Host) offsetsAt(ctx context.Context, job *host.Job, at time.Time) ([]int64, error) {
	source, err := (&mirror{h, job}).describeSource(ctx, host.TopicQuery{Since: at}, false)
	return source.OffsetsSince, err
}

func (m *mirror) describeSource(ctx context.Context, query host.TopicQuery, isFinal bool) (t kafkasource.Topic, _ error) {
	from, err := m.sources.Records(ctx, &m.Link)
	if err != nil {
		return t, err
	}
	query.Name = m.Mirror.SourceTopic
	answer, err := from.Describe(ctx, host.DescribeRequest{Topics: []host.TopicQuery{query}, Final: isFinal})

	described, ok := answer.Topics[query.Name]
	switch {
	case err != nil:
		return t, err
	case m.Link.RemoteClusterID != "" && answer.ClusterID != m.Link.RemoteClusterID: // its topics prove nothing
		return t, host.Stalled(link.TaskMisconfigurationError, fmt.Errorf("the broker belongs to the cluster %q instead of %q", answer.ClusterID, m.Link.RemoteClusterID))
	case !ok:
		return t, fmt.Errorf("%w: the source topic is changing", store.ErrNotYet)
	case described.Reason.ErrorCode != "":
		return t, host.Stalled(described.Reason.ErrorCode, errors.New(described.Reason.ErrorMessage))
	}
	return kafkasource.Topic{SourceTopic: described, Name: query.Name}, nil
}

// copy lets the host compare the topics, and copies for a while. It reports whether it has reached the ends that the
// host has seen. A Drain stops there, and so does the Fetch of a compacted topic.
func (l *mirrorLog) copy(ctx context.Context, isDrain bool) (isDone bool, _ error) {
	// The mirror topic comes first, so that it can't seem to be ahead. It has no epochs, because brokers replace those of
	// a producer's batches; prepare compares records instead.
	own, err := l.describe(ctx)
	if err != nil {
		return false, err
	}
	source, err := l.describeSource(ctx, host.TopicQuery{}, isDrain)
	if err != nil {
		return false, err
	}
	if err := l.CheckSource(ctx, source.TopicInfo, own); err != nil {
		return false, err
	}

	positions := l.Positions()
	if err := l.prepare(ctx, &source, positions); err != nil {
		return false, err
	}
	if own.Partitions < source.Partitions { // the next check records the new ones
		if grown, err := l.describe(ctx); err != nil || grown.Partitions < source.Partitions {
			return false, cmp.Or(err, fmt.Errorf("%w: the mirror topic lacks partitions", store.ErrNotYet))
		}
		return l.copy(ctx, isDrain)
	}

	var ends []int64
	if isDrain || source.Compacted {
		ends = source.StableOffsets
	}
	byBroker := map[int32][]host.Span{}
	for p, at := range positions {
		if leader := source.Leaders[p]; at.Next != store.UnknownOffset && source.StableOffsets[p] != store.UnknownOffset {
			span := host.Span{Topic: source.Name, TopicID: source.ID, Partition: p, Leader: leader, From: at.Next, MaxBytes: readBytes}
			byBroker[leader.Broker] = append(byBroker[leader.Broker], span)
		}
	}

	results := make(chan error, len(byBroker))
	for _, spans := range byBroker {
		go func() { results <- l.copyFromBroker(ctx, spans, ends) }()
	}
	isDone = true
	for range byBroker {
		if result := <-results; errors.Is(result, errTimeUp) {
			isDone = false
		} else {
			err = cmp.Or(err, result)
		}
	}
	return isDone, err
}

var errTimeUp = errors.New("it is time for the next check")

// copyFromBroker copies spans up to ends, which may be nil.
func (l *mirrorLog) copyFromBroker(ctx context.Context, spans []host.Span, ends []int64) error {
	from, err := l.sources.Records(ctx, &l.Link)
	for began := time.Now(); err == nil; spans = append(spans[1:], spans[0]) { // the partitions take turns
		spans = slices.DeleteFunc(spans, func(s host.Span) bool { return ends != nil && s.From >= ends[s.Partition] })
		switch {
		case len(spans) == 0:
			return nil
		case time.Since(began) > checkEvery:
			return errTimeUp
		}

		limited, cancel := context.WithTimeout(ctx, readTimeout)
		var answer host.ReadAnswer
		answer, err = from.Read(limited, host.ReadRequest{Spans: spans, MaxBytes: 4 * readBytes, MaxWait: maxWait})
		cancel()
		for _, chunk := range answer.Chunks { // a partition that fails does not stop the others
			err = cmp.Or(err, l.appendChunk(ctx, &spans[chunk.Span], &chunk, ends))
		}
		err = cmp.Or(err, sleep.For(ctx, answer.Throttle))
	}
	return err
}

// appendChunk appends a chunk up to ends, which may be nil, and advances its span.
func (l *mirrorLog) appendChunk(ctx context.Context, span *host.Span, chunk *host.Chunk, ends []int64) error {
	if err := kafkasource.ChunkError(chunk); err != nil {
		return fmt.Errorf("partition %d of the source topic: %w", span.Partition, err)
	}
	if int64(len(chunk.Entries))+chunk.Hidden < chunk.Next-span.From {
		if err := l.CheckGap(ctx); err != nil {
			return err
		}
	}

	next, at := chunk.Next, time.Now()
	if ends != nil {
		next = min(next, ends[span.Partition])
	}
	records := make([]*kgo.Record, len(chunk.Entries))
	for i, e := range chunk.Entries {
		var err error
		if records[i], err = kafkasource.DecodeRecord(e); err != nil {
			return err
		}
		at = records[0].Timestamp
	}

	if err := l.append(ctx, int32(span.Partition), span.From, next, records, at); err != nil {
		return err
	}
	span.From = next
	return nil
}

package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/compat/kafkasource"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kgo"
)

// change changes the topic of a job if that is still due, and creates it first. No producer writes in between.
func (s *server) change(ctx context.Context, job *host.Job, edit func(*topic) error) error {
	t := s.lock(job.Mirror.Topic)
	defer t.Unlock()
	if err := t.gate.AdmitDuty(ctx, s.links, job.Duty); err != nil {
		return err
	}
	if t.id == "" && job.Mirror.TopicID != "" { // it was deleted, and that report may be lost
		_, err := s.links.Done(ctx, job.Duty, fsm.MirrorEvent{Name: fsm.EventDeleteTopic})
		return cmp.Or(err, host.ErrOvertaken)
	}
	if t.id == "" {
		t.grow(max(job.Mirror.Partitions, 1))
		for _, c := range job.Mirror.Configs {
			if !c.Null {
				t.configs[c.Name] = c.Value.Reveal()
			}
		}
	}
	return edit(t)
}

// Fetch, Drain, Stop, Fence and Truncate implement [host.DataPlane].
func (s *server) Fetch(ctx context.Context, job *host.Job) error {
	return s.sources.Fetch(ctx, job, mirrorLog{s, job}, kafkasource.Everything)
}

func (s *server) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	return s.sources.Drain(ctx, job, mirrorLog{s, job}, kafkasource.Everything)
}

func (s *server) Stop(ctx context.Context, job *host.Job) (ends []int64, err error) {
	err = s.change(ctx, job, func(t *topic) error {
		for p := range t.partitions {
			ends = append(ends, t.partitions[p].abortTransactions())
		}
		t.offsets.lower(ends)
		return nil
	})
	return ends, err
}

// Fence only needs the lock: a producer that gets it later sees the fence, and none can begin a transaction here.
func (s *server) Fence(ctx context.Context, job *host.Job) error {
	return s.change(ctx, job, func(*topic) error { return nil })
}

func (s *server) Truncate(ctx context.Context, job *host.Job) (id string, err error) {
	err = s.change(ctx, job, func(t *topic) error {
		for p := range min(len(t.partitions), len(job.Duty.Offsets)) {
			t.partitions[p].truncate(job.Duty.Offsets[p])
		}
		t.offsets.lower(t.describe().EndOffsets)
		id = t.id
		return nil
	})
	return id, err
}

// mirrorLog is the [kafkasource.Log] of a job.
type mirrorLog struct {
	server *server
	job    *host.Job
}

func (m mirrorLog) Describe(ctx context.Context) (store.TopicInfo, error) {
	return m.server.Topic(ctx, m.job.Mirror.Topic)
}

func (m mirrorLog) Prepare(ctx context.Context, _ *kafkasource.Topic, positions []host.Position) error {
	return m.server.change(ctx, m.job, func(t *topic) error {
		t.grow(len(positions))
		for p, at := range positions {
			if at.Next != store.UnknownOffset {
				t.partitions[p].advance(at.Start, at.Next)
			}
		}
		return nil
	})
}

func (m mirrorLog) Append(ctx context.Context, f *kafkasource.Fetched) error {
	return m.server.change(ctx, m.job, func(t *topic) error {
		if f.Partition >= len(t.partitions) || t.partitions[f.Partition].end != f.From {
			return fmt.Errorf("%w: the log has changed meanwhile", store.ErrNotYet)
		}
		return t.partitions[f.Partition].copy(f.Batches)
	})
}

// PrefixOfSource compares the last batch of each partition. Epochs show that a source has lost records; this also shows
// records that were never the source's.
func (s *server) PrefixOfSource(ctx context.Context, job *host.Job) (bool, error) {
	last := s.lastBatches(job.Mirror.Topic)
	cluster, err := s.sources.Cluster(&job.Link)
	if err != nil {
		return false, err
	}
	source, err := cluster.Describe(ctx, job.Mirror.SourceTopic, nil)
	if err != nil {
		return false, err
	}
	if source.Partitions < len(last) {
		return false, fmt.Errorf("%w: the source topic has just changed", store.ErrNotYet)
	}

	var spans []kafkasource.Span
	for p, b := range last {
		if b != nil { // a span is empty if the source's end is unknown
			spans = append(spans, kafkasource.Span{Partition: p, From: max(b.First(), source.StartOffsets[p]), Until: min(b.Next(), source.EndOffsets[p])})
		}
	}
	reader, err := cluster.NewReader(kafkasource.Everything)
	if err != nil {
		return false, err
	}
	defer reader.Close()

	same := true
	done, err := reader.Read(ctx, &source, spans, 5*time.Second, func(f *kafkasource.Fetched) error {
		for _, b := range f.Batches {
			agree, err := batchesAgree(last[f.Partition], b)
			if err != nil {
				return err
			}
			same = same && agree
		}
		return nil
	})
	if err == nil && !done {
		err = fmt.Errorf("%w: the source has not sent the records", store.ErrNotYet)
	}
	return same, err
}

// lastBatches returns the last batch of each partition, or nil for an empty one.
func (s *server) lastBatches(name string) []kafkasource.Batch {
	t := s.lock(name)
	defer t.Unlock()
	last := make([]kafkasource.Batch, len(t.partitions))
	for p := range last {
		if entries := t.partitions[p].entries; len(entries) > 0 {
			last[p] = entries[len(entries)-1].Batch
		}
	}
	return last
}

// batchesAgree compares the records that both batches have, since compaction may have removed others.
func batchesAgree(a, b kafkasource.Batch) (bool, error) {
	ours, err := a.Records()
	if err != nil {
		return false, err
	}
	theirs, err := b.Records()
	return !slices.ContainsFunc(theirs, func(r *kgo.Record) bool {
		i, found := slices.BinarySearchFunc(ours, r.Offset, func(r *kgo.Record, offset int64) int { return cmp.Compare(r.Offset, offset) })
		return found && !sameRecord(ours[i], r)
	}), err
}

// sameRecord compares all that a consumer sees. Null and empty are different.
func sameRecord(a, b *kgo.Record) bool {
	same := func(a, b []byte) bool { return bytes.Equal(a, b) && (a == nil) == (b == nil) }
	return a.Offset == b.Offset && same(a.Key, b.Key) && same(a.Value, b.Value) &&
		a.Timestamp.Equal(b.Timestamp) && a.Attrs.TimestampType() == b.Attrs.TimestampType() &&
		slices.EqualFunc(a.Headers, b.Headers, func(a, b kgo.RecordHeader) bool { return a.Key == b.Key && same(a.Value, b.Value) })
}

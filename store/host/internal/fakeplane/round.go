package fakeplane

import (
	"context"
	"slices"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// Round is one reading of a mirror topic and its source. A [Plane] copies the partitions of Source, so a test changes
// them, or the Positions, to change the copy.
type Round struct {
	Job            *host.Job
	Mirror, Source Snapshot
	// Positions are set by CheckSource, if the source has starts.
	Positions []host.Position
}

// Read locks, and reads the mirror topic of a job and then its source.
func (l *Logs) Read(job *host.Job, source *Logs) *Round {
	return &Round{Job: job, Mirror: l.Snapshot(job.Mirror.Topic), Source: source.Snapshot(job.Mirror.SourceTopic)}
}

// CheckSource calls [host.Job.CheckSource].
func (r *Round) CheckSource(ctx context.Context) error {
	if err := r.Job.CheckSource(ctx, r.Source.Info, r.Mirror.Info); err != nil {
		return err
	}
	r.Positions = r.Job.Positions()
	return nil
}

func (r *Round) position(partition int) host.Position {
	if r.Positions == nil {
		return host.Position{}
	}
	return r.Positions[partition]
}

// Next returns the offset from which a partition is copied.
func (r *Round) Next(partition int) int64 {
	if r.Positions == nil && partition < len(r.Mirror.Partitions) {
		return r.Mirror.Partitions[partition].End
	}
	return r.position(partition).Next
}

// Uncopied returns the records of a partition that are to be copied.
func (r *Round) Uncopied(partition int) []Record {
	from := &r.Source.Partitions[partition]
	return from.Between(r.Next(partition), from.End)
}

// CheckGaps calls [host.Job.CheckGap] for each partition whose copy would advance over a gap.
func (r *Round) CheckGaps(ctx context.Context) error {
	for n, from := range r.Source.Partitions {
		next, records := r.Next(n), r.Uncopied(n)
		hasGap := int64(len(records)) < from.End-next || slices.ContainsFunc(records, func(r Record) bool { return r.Gap })
		if !hasGap || next == store.UnknownOffset {
			continue
		}
		if err := r.Job.CheckGap(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Agrees compares the last offsets at which both topics have a record, up to depth of them in each partition.
func (r *Round) Agrees(depth int) bool {
	for n := range min(len(r.Mirror.Partitions), len(r.Source.Partitions)) {
		if !r.Mirror.Partitions[n].agreesWith(&r.Source.Partitions[n], depth) {
			return false
		}
	}
	return true
}

package worktest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// topic is a topic of one cluster, with what the kit knows about it.
type topic struct {
	*cluster
	name, linkName string
	// other is the topic that this one copies, or is copied by.
	other *topic
	// row is the stored row, and ends are the ends that the log should have.
	row  fsm.Topic
	ends []int64
	// removed has the records that retention or compaction has removed. The other topic may keep its copies.
	removed map[record]bool
}

// pairNamed returns a topic of each cluster. Neither exists yet.
func (e *env) pairNamed(name string) (east, west *topic) {
	east, west = e.east.topic(name), e.west.topic(name)
	east.other = west
	west.other = east
	return east, west
}

func (c *cluster) topic(name string) *topic {
	return &topic{cluster: c, name: name, linkName: mainLink, row: fsm.Topic{Name: name}, removed: map[record]bool{}}
}

// unfetched begins a case with a source topic that has records, and a mirror topic that has no log yet.
func (e *env) unfetched() (source, mirror *topic) {
	source, mirror = e.pairNamed(e.newCase())
	source.create().fill()
	return source, mirror.become(link.MirrorActive)
}

// mirrored begins a case with a mirror topic that has caught up.
func (e *env) mirrored() (source, mirror *topic) {
	source, mirror = e.unfetched()
	mirror.catchUp(caughtUp)
	return source, mirror
}

// reversed begins a case just after a reversal. The new mirror topic has not fetched, so it has no source id.
func (e *env) reversed() (source, mirror *topic) {
	mirror, source = e.mirrored()
	source.reverse()
	return source, mirror
}

// store stores the next revision of the row.
func (t *topic) store(edit func(*fsm.Topic)) *topic {
	edit(&t.row)
	t.row.Revision++

	began := time.Now()
	t.save(t.row).succeed(nextRevision)
	t.env.saveTimes = append(t.env.saveTimes, time.Since(began))
	return t
}

// become stores a row like the one that a Worker stores for a status. PENDING_STOPPED is that of a failover.
func (t *topic) become(status link.MirrorStatus) *topic { return t.becomeAt(status, t.ends) }

func (t *topic) becomeAt(status link.MirrorStatus, offsets []int64) *topic {
	next := fsm.Topic{Name: t.name, Link: t.linkName, Source: t.other.name, Revision: t.row.Revision}
	next.State = fsm.MirrorState{Status: status, Sequence: t.row.State.Sequence, Attempt: t.row.State.Attempt}
	switch s := &next.State; status {
	case fsm.Absent, fsm.Regular:
		next.Link, next.Source = "", ""
	case link.MirrorPendingStopped:
		s.Verb = fsm.FailingOver
	case link.MirrorPendingSynchronize:
		s.Verb = fsm.ReversingToStart
	case link.MirrorPendingMirror:
		s.Verb = fsm.ReversingToStart
		s.Attempt = s.HighSequence() + 1
		s.Unfenced = true
	case link.MirrorPendingSetupForRestore:
		s.Verb = fsm.Restoring
		s.Attempt = s.HighSequence() + 1
		s.Unfenced = true
	case link.MirrorPendingRestore:
		s.Verb = fsm.Restoring
		s.StopOffsets = slices.Clone(offsets)
	case link.MirrorStopped:
		s.Cause = fsm.FailedOver
		s.Sequence = s.HighSequence() + 1
		s.StopOffsets = slices.Clone(offsets)
	}
	return t.store(func(row *fsm.Topic) { *row = next })
}

// promoting stores the row of a promotion, with which a Worker calls SyncMetadata and Describe.
func (t *topic) promoting() *topic {
	return t.store(func(row *fsm.Topic) {
		row.Link, row.Source = t.linkName, t.other.name
		row.State = fsm.MirrorState{
			Status: link.MirrorPendingStopped, Verb: fsm.Promoting,
			Sequence: row.State.Sequence, Attempt: row.State.Attempt,
		}
	})
}

// restoring fences the topic, and stores the row with which a Worker calls Truncate.
func (t *topic) restoring(offsets []int64) *topic {
	t.become(link.MirrorPendingSetupForRestore).fence().succeed(fence)
	return t.becomeAt(link.MirrorPendingRestore, offsets)
}

func (t *topic) storeLoss(loss link.LossKind) *topic {
	t.env.note("%s: the row of %s gets the loss %q", t.id, t.name, loss)
	return t.store(func(row *fsm.Topic) { row.Loss = loss })
}

// create creates an empty ordinary topic.
func (t *topic) create() *topic {
	t.become(fsm.Regular).createLog().succeed(creation)
	t.ends = make([]int64, t.env.partitions)
	return t
}

func (t *topic) delete() *topic {
	t.become(fsm.Absent).deleteLog().succeed(deletion)
	t.ends = nil
	return t
}

// failOver makes a mirror topic writable.
func (t *topic) failOver() *topic {
	t.ends = slices.Clone(t.become(link.MirrorPendingStopped).stop().succeed(finalEnds).ends)
	if len(t.ends) == 0 {
		t.env.fail(earlyStop, "StopMirroring returns no end, want at least one partition")
	}
	return t.become(link.MirrorStopped)
}

// reverse swaps the roles of a mirror topic that has caught up and its source.
func (t *topic) reverse() {
	t.other.become(link.MirrorPendingMirror).fence().succeed(fence)
	t.become(link.MirrorStopped)
	t.other.become(link.MirrorActive)
}

// fill writes the first records, which are the same for each topic of a name. Neighbouring partitions get different
// ends, so that a mix-up shows.
func (t *topic) fill() *topic {
	for p := range t.ends {
		for offset := range []int{3, 2, 4}[p%3] {
			value := fmt.Sprintf("%s/%d/%d", t.name, p, offset)
			t.append(p, value, value)
		}
	}
	return t.awaitReplicas()
}

// write writes new records to a partition.
func (t *topic) write(partition, records int) *topic {
	for range records {
		value := t.env.unique(t.id)
		t.append(partition, value, value)
	}
	return t.awaitReplicas()
}

// writeAll writes new records to each partition.
func (t *topic) writeAll(records int) *topic {
	for p := range t.ends {
		t.write(p, records)
	}
	return t
}

// append produces a record, and does not wait for the replicas.
func (t *topic) append(partition int, key, value string) *topic {
	t.produce(partition, key, value).succeed(fence) // by that clause, the newest writable row is enough
	t.ends[partition]++
	return t
}

// trim lets retention remove the records before an offset.
func (t *topic) trim(partition int, before int64) {
	t.remove(t.callWithRow("DeleteRecords", func(ctx context.Context, row fsm.Topic, _ *result) error {
		return t.DeleteRecords(ctx, row, partition, before)
	}, "partition", partition, "before", before))
	if _, has := t.read()[partition][before-1]; has {
		t.env.fail(adapter, "DeleteRecords has kept offset %d", before-1)
	}
}

func (t *topic) compact() *topic {
	t.awaitReplicas().remove(t.callWithRow("Compact", func(ctx context.Context, row fsm.Topic, _ *result) error {
		return t.Compact(ctx, row)
	}))
	return t
}

func (t *topic) remove(removal call) {
	before := t.read()
	removal.succeed(adapter)
	for _, r := range before.without(t.read()) {
		t.removed[r] = true
	}
}

// addPartition returns the number of the new partition.
func (t *topic) addPartition() int {
	t.callWithRow("AddPartition", func(ctx context.Context, row fsm.Topic, _ *result) error {
		return t.AddPartition(ctx, row)
	}).must(adapter)
	t.ends = append(t.ends, 0)
	return len(t.ends) - 1
}

// everywhere returns the same offset for each partition.
func (t *topic) everywhere(offset int64) []int64 { return slices.Repeat([]int64{offset}, len(t.ends)) }

func shifted(offsets []int64, by int64) []int64 {
	moved := slices.Clone(offsets)
	for p := range moved {
		moved[p] += by
	}
	return moved
}

package fakeplane

import (
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// Topic is what a cluster has under a name. The lock of its [Logs] guards it.
type Topic struct {
	Name string
	// ID is empty unless the topic exists.
	ID         string
	Gate       host.Gate
	Partitions []Partition
	// Tombstones is delete.retention.ms, or 0 if the topic is not compacted.
	Tombstones time.Duration
	Configs    map[string]string
	Offsets    map[GroupPartition]host.GroupOffset
	// State is that of a [host.Copier].
	State []byte
	// StoppedEnds are the ends from before the markers of the last failover.
	StoppedEnds []int64
	stoppedAt   time.Time
}

// GroupPartition identifies a committed offset of a topic.
type GroupPartition struct {
	Group     string
	Partition int
}

// Exists reports whether the topic exists.
func (t *Topic) Exists() bool { return t.ID != "" }

// Delete removes the topic with its gate and its offsets.
func (t *Topic) Delete() { *t = Topic{Name: t.Name} }

// Grow adds empty partitions up to a number.
func (t *Topic) Grow(partitions int) {
	t.Partitions = append(t.Partitions, make([]Partition, max(0, partitions-len(t.Partitions)))...)
}

// Ends returns the end offsets.
func (t *Topic) Ends() []int64 { return t.offsetsBy(func(p *Partition) int64 { return p.End }) }

func (t *Topic) offsetsBy(offset func(*Partition) int64) []int64 {
	if len(t.Partitions) == 0 {
		return nil
	}

	offsets := make([]int64, len(t.Partitions))
	for n := range t.Partitions {
		offsets[n] = store.UnknownOffset
		if p := &t.Partitions[n]; !p.Leaderless {
			offsets[n] = offset(p)
		}
	}
	return offsets
}

// AlterConfigs sets configs, and removes those whose value is nil. It skips a topic that does not exist.
func (t *Topic) AlterConfigs(changes map[string]*string) {
	for name, value := range changes {
		delete(t.Configs, name)
		if value != nil && t.Exists() {
			t.Configs[name] = *value
		}
	}
}

// Commit stores an offset, also for a topic that does not exist.
func (t *Topic) Commit(o host.GroupOffset) {
	if t.Offsets == nil {
		t.Offsets = map[GroupPartition]host.GroupOffset{}
	}
	t.Offsets[GroupPartition{o.Group, o.Partition}] = o
}

// Committed returns the offset of a group, or 0.
func (t *Topic) Committed(group string, partition int) int64 {
	return t.Offsets[GroupPartition{group, partition}].Offset
}

// LowerOffsets lowers the committed offsets to the ends.
func (t *Topic) LowerOffsets() {
	for _, o := range t.Offsets {
		o.Offset = min(o.Offset, t.Partitions[o.Partition].End)
		t.Commit(o)
	}
}

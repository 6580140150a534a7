package memlog

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
)

// Topic is what a [Log] stores under a name.
type Topic struct {
	ID         string // new for each creation, which shows that a topic was replaced
	Partitions []*Partition
	Configs    map[string]string
	state      []byte // belongs to the Copier
}

// Partition has records in the order of their offsets. It stores its start and end, because any offset may lack a record.
type Partition struct {
	Start, End int64
	Records    []Record         // each a host.Entry, with its decoded key, value and time
	Commits    map[string]int64 // the next offset of each consumer group
}

// Produce appends a record of a producer at the end.
func (p *Partition) Produce(key, value []byte, now time.Time) {
	p.Records = append(p.Records, NewRecord(p.End, key, value, now))
	p.End++
}

// indexOf returns the number of records below an offset.
func (p *Partition) indexOf(offset int64) int {
	i, _ := slices.BinarySearchFunc(p.Records, offset, func(r Record, offset int64) int { return cmp.Compare(r.Offset, offset) })
	return i
}

// offsetAt returns the offset of the first record that is not older than t, or else the end.
func (p *Partition) offsetAt(t time.Time) int64 {
	if i := slices.IndexFunc(p.Records, func(r Record) bool { return r.UnixMilli >= t.UnixMilli() }); i >= 0 {
		return p.Records[i].Offset
	}
	return p.End
}

// Trim removes the records below an offset, unless the partition starts later.
func (p *Partition) Trim(start int64) {
	p.Records = slices.Delete(p.Records, 0, p.indexOf(start))
	p.Start, p.End = max(p.Start, start), max(p.End, start)
}

// Ends returns the end of each partition.
func (t *Topic) Ends() (ends []int64) {
	for _, p := range t.Partitions {
		ends = append(ends, p.End)
	}
	return ends
}

// AlterConfigs sets configs. A nil value removes its key.
func (t *Topic) AlterConfigs(changes map[string]*string) {
	for key, value := range changes {
		delete(t.Configs, key)
		if value != nil {
			t.Configs[key] = *value
		}
	}
}

// Expire applies retention.ms. Without that config, a topic keeps its records.
func (t *Topic) Expire(now time.Time) {
	retention := time.Duration(t.retention().Millis) * time.Millisecond
	if retention < 0 {
		return
	}
	for _, p := range t.Partitions {
		p.Trim(p.offsetAt(now.Add(-retention)))
	}
}

// Compact removes each record whose key has a later one, and the tombstones that are older than delete.retention.ms.
func (t *Topic) Compact(now time.Time) {
	for _, p := range t.Partitions {
		p.Records = slices.DeleteFunc(p.Records, t.obsoleteIn(p, now))
	}
}

// NeedsCompaction reports whether the topic is compacted, and Compact would remove a record.
func (t *Topic) NeedsCompaction(now time.Time) bool {
	return t.hasPolicy("compact") && slices.ContainsFunc(t.Partitions, func(p *Partition) bool {
		return slices.ContainsFunc(p.Records, t.obsoleteIn(p, now))
	})
}

// obsoleteIn returns a function that reports whether Compact removes a record of the partition.
func (t *Topic) obsoleteIn(p *Partition, now time.Time) func(Record) bool {
	horizon := now.Add(-t.tombstoneRetention()).UnixMilli()
	last := map[string]int64{}
	for _, r := range p.Records {
		last[string(r.Key)] = r.Offset
	}
	return func(r Record) bool {
		return r.Key != nil && (r.Offset < last[string(r.Key)] || r.Value == nil && r.UnixMilli < horizon)
	}
}

func (t *Topic) hasPolicy(policy string) bool {
	policies, isSet := t.Configs["cleanup.policy"]
	if !isSet {
		policies = "delete"
	}
	return strings.Contains(policies, policy)
}

// retention returns the limits of Expire, which has none by size.
func (t *Topic) retention() *store.Retention {
	if !t.hasPolicy("delete") {
		return &store.Retention{Millis: -1, Bytes: -1}
	}
	return &store.Retention{Millis: t.duration("retention.ms", -time.Millisecond).Milliseconds(), Bytes: -1}
}

func (t *Topic) tombstoneRetention() time.Duration {
	return t.duration("delete.retention.ms", 24*time.Hour)
}

// duration returns a config in milliseconds, or the default if it is not set to a number.
func (t *Topic) duration(key string, byDefault time.Duration) time.Duration {
	ms, err := strconv.ParseInt(t.Configs[key], 10, 64)
	if err != nil {
		return byDefault
	}
	return time.Duration(min(max(ms, -1), math.MaxInt64/int64(time.Millisecond))) * time.Millisecond
}

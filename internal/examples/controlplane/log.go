package controlplane

import (
	"cmp"
	"crypto/rand"
	"errors"
	"slices"
)

var (
	errNoLog   = errors.New("the topic has no log")
	errOffline = errors.New("a partition is offline")
	errLagging = errors.New("the replicas of a partition are behind")
)

// Log is all that the brokers store under a topic's name. A missing or deleted log has only a Revision (B3).
type Log struct {
	Revision   int64
	IDs        IDs
	Configs    map[string]string
	Partitions []*Partition
}

// IDs are the id of a log, and that of the log which it has last copied, if any.
type IDs struct{ Own, Source string }

// isRelatedTo reports whether one of two logs has copied the other. An empty id matches nothing.
func (a IDs) isRelatedTo(b IDs) bool {
	return a.Source != "" && a.Source == b.Own || b.Source != "" && b.Source == a.Own
}

func (l *Log) exists() bool { return l.IDs.Own != "" }

// grow creates the log and its first n partitions, where they are missing.
func (l *Log) grow(n int) {
	if !l.exists() {
		l.IDs = IDs{Own: rand.Text()}
		l.Configs = map[string]string{}
	}
	for len(l.Partitions) < n {
		l.Partitions = append(l.Partitions, &Partition{Offsets: map[string]int64{}})
	}
}

func (l *Log) ends() []int64 {
	ends := make([]int64, len(l.Partitions))
	for i, p := range l.Partitions {
		ends[i] = p.End
	}
	return ends
}

func (l *Log) hasPartitionThatIs(health Health) bool {
	return slices.ContainsFunc(l.Partitions, func(p *Partition) bool { return p.health == health })
}

// Record is a record of a partition. With an empty Value, it is a tombstone.
type Record struct {
	Offset     int64
	Key, Value string
}

// Health is the state of a partition's replicas.
type Health int

const (
	InSync  Health = iota // a write reaches every replica at once
	Lagging               // only the leader gets new records
	Offline               // the partition has no leader
)

// Partition has the records from Start to before End, in order. Compaction and losses leave gaps between them.
type Partition struct {
	Records    []Record
	Start, End int64
	// HighWatermark is the end of the replicated records. Only those can be read.
	HighWatermark int64
	// Offsets are the consumer offsets, by group.
	Offsets map[string]int64
	// HasBegun is set by the first copy or the first producer. Until then, a gap is no loss (B17).
	HasBegun bool
	// WasCompacted is set once compaction has removed a record. A gap does not show that, because a loss leaves one too.
	WasCompacted bool
	// GapVersion rises whenever the partition gets a gap. SourceGapVersion is that of the source at the first copy. As
	// long as the source keeps it, all its gaps are older than that copy.
	GapVersion, SourceGapVersion int

	health Health
}

// between returns the records from one offset to before another. The result shares the partition's memory.
func (p *Partition) between(from, to int64) []Record {
	byOffset := func(r Record, offset int64) int { return cmp.Compare(r.Offset, offset) }
	first, _ := slices.BinarySearchFunc(p.Records, from, byOffset)
	count, _ := slices.BinarySearchFunc(p.Records[first:], to, byOffset)
	return p.Records[first : first+count]
}

func (p *Partition) setEnd(end int64) {
	p.End = end
	if p.health == InSync {
		p.HighWatermark = end
	}
}

func (p *Partition) lowerOffsets(limit int64) {
	for group, offset := range p.Offsets {
		p.Offsets[group] = min(offset, limit)
	}
}

func (p *Partition) truncate(offset int64) {
	p.lowerOffsets(offset) // B30

	if p.WasCompacted || p.Start >= offset { // B29
		*p = Partition{Offsets: p.Offsets, GapVersion: p.GapVersion + 1}
		return
	}
	p.Records = p.between(0, offset)
	p.setEnd(min(p.End, offset))
}

// compact keeps the last replicated record of each key, unless it is a tombstone.
func (p *Partition) compact() {
	last := map[string]int64{}
	for _, r := range p.between(0, p.HighWatermark) {
		last[r.Key] = r.Offset
	}

	before := len(p.Records)
	p.Records = slices.DeleteFunc(p.Records, func(r Record) bool {
		return r.Offset < p.HighWatermark && (r.Offset < last[r.Key] || r.Value == "")
	})
	if len(p.Records) < before {
		p.WasCompacted = true
		p.GapVersion++
	}
}

package clustertest

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// partition counts its records, from offset Start on. A writer writes each offset only once, and a log
// is always copied from its beginning. So if two logs have the same writer at an offset, they are
// equal up to there.
type partition struct {
	Start int64
	Runs  []run `json:",omitempty"`
	// Times has the offsets at which the time of the records changes.
	Times []mark
	// Records is only set while an older snapshot is read, which has a number for each record.
	Records    []uint64 `json:",omitempty"`
	Leaderless bool     `json:",omitempty"`
	// compacted is the last compaction, unless the log has grown since.
	compacted compaction
}

// run stands for offsets with the same content, from the end of the run before it.
type run struct {
	End int64
	content
}

// content is what an offset has. Without Kafka's logs, only Writer is set.
type content struct {
	// Writer is also the leader epoch. It stays when compaction makes a gap, and is 0 for offsets that were skipped.
	Writer      uint64
	Kind        Kind   `json:",omitempty"`
	Key         string `json:",omitempty"`
	Transaction string `json:",omitempty"`
}

// mark says that the records from Offset on have the time At. It also stands for Repeats further marks, each
// Records and Every after the one before. So a steady producer needs no more memory as it goes on.
type mark struct {
	Offset  int64
	At      time.Time
	Repeats int           `json:",omitempty"`
	Records int64         `json:",omitempty"`
	Every   time.Duration `json:",omitempty"`
}

// maxRepeats limits the work that one mark of a snapshot can cause.
const maxRepeats = 10_000

// offset and time return those of the ith repetition; 0 is the mark itself.
func (m *mark) offset(i int) int64   { return m.Offset + int64(i)*m.Records }
func (m *mark) time(i int) time.Time { return m.At.Add(time.Duration(i) * m.Every) }

// repetitionAt returns the last repetition that is not after an offset, 0 if there is none.
func (m *mark) repetitionAt(offset int64) int {
	return sort.Search(m.Repeats, func(i int) bool { return m.offset(i+1) > offset })
}

// repeatsInOrder reports whether the offsets and times of the repetitions grow, and don't overflow.
func (m *mark) repeatsInOrder() bool {
	n := int64(m.Repeats)
	if n <= 0 || n > maxRepeats {
		return n == 0
	}
	return m.Records > 0 && m.Records <= MaxRecords/n && m.Every > 0 && int64(m.Every) <= math.MaxInt64/n
}

// repeat adds a repetition if the next one has this offset and time, and reports whether it did.
func (m *mark) repeat(offset int64, at time.Time) bool {
	longer := *m
	if m.Repeats == 0 {
		longer.Records, longer.Every = offset-m.Offset, at.Sub(m.At)
	}
	longer.Repeats++
	if !longer.repeatsInOrder() || longer.offset(longer.Repeats) != offset || !longer.time(longer.Repeats).Equal(at) {
		return false
	}
	*m = longer
	return true
}

func (p *partition) end() int64 {
	if len(p.Runs) == 0 {
		return p.Start
	}
	return p.Runs[len(p.Runs)-1].End
}

// runAt returns the index of the run that contains an offset.
func (p *partition) runAt(offset int64) int {
	return sort.Search(len(p.Runs), func(i int) bool { return p.Runs[i].End > offset })
}

// writerAt returns the writer of an offset before the end, 0 if the record is not kept.
func (p *partition) writerAt(offset int64) uint64 {
	if offset < p.Start {
		return 0
	}
	return p.Runs[p.runAt(offset)].Writer
}

// append adds at least one record.
func (p *partition) append(records int64, c content, at time.Time) {
	p.markTime(p.end(), at)
	p.extend(p.end()+records, c)
}

// extend adds offsets up to a new end.
func (p *partition) extend(end int64, c content) {
	p.compacted = compaction{}
	if n := len(p.Runs); n > 0 && p.Runs[n-1].content == c {
		p.Runs[n-1].End = end
		return
	}
	p.Runs = append(p.Runs, run{end, c})
}

// markTime sets the time of the records from an offset on.
func (p *partition) markTime(offset int64, at time.Time) {
	if n := len(p.Times); n > 0 {
		if last := &p.Times[n-1]; last.time(last.Repeats).Equal(at) || last.repeat(offset, at) {
			return
		}
	}
	p.Times = append(p.Times, mark{Offset: offset, At: at})
}

// noLimit lets copyFrom copy all records.
const noLimit = math.MaxInt64

// copyFrom appends the records that a source has after the end of p, and returns their number. It
// copies at most limit records.
func (p *partition) copyFrom(source *partition, limit int64) int64 {
	from, to := max(p.end(), source.Start), source.end()
	if len(p.Runs) == 0 {
		p.Start = from
	}
	if to-from > limit {
		to = from + limit
	}
	if to <= from {
		return 0
	}

	later := sort.Search(len(source.Times), func(i int) bool { return source.Times[i].Offset > from })
	for _, m := range source.Times[max(0, later-1):] {
		if m.Offset >= to {
			break
		}
		for i := m.repetitionAt(from); i <= m.Repeats && m.offset(i) < to; i++ {
			p.markTime(max(m.offset(i), from), m.time(i))
		}
	}
	for i := source.runAt(from); p.end() < to; i++ {
		p.extend(min(source.Runs[i].End, to), source.Runs[i].content)
	}
	return to - from
}

// cut drops the records from an offset on, and returns their number.
func (p *partition) cut(offset int64) int64 {
	before := p.end()
	switch {
	case offset <= p.Start:
		p.Runs = nil
	case offset < before:
		last := p.runAt(offset - 1)
		p.Runs = p.Runs[:last+1]
		p.Runs[last].End = offset
	}
	p.Times = slices.DeleteFunc(p.Times, func(m mark) bool { return m.Offset >= offset })
	if n := len(p.Times); n > 0 {
		p.Times[n-1].Repeats = p.Times[n-1].repetitionAt(offset - 1)
	}
	return before - p.end()
}

// trim drops the records below an offset, and returns by how much the start has moved. If the log ends below the
// offset, it is empty afterwards and ends there.
func (p *partition) trim(offset int64) int64 {
	moved := offset - p.Start
	if moved <= 0 {
		return 0
	}
	if offset >= p.end() {
		p.restartAt(offset)
		return moved
	}

	p.Start, p.Runs = offset, p.Runs[p.runAt(offset):]
	later := sort.Search(len(p.Times), func(i int) bool { return p.Times[i].Offset > offset })
	if later == 0 {
		return moved
	}

	m := p.Times[later-1]
	i := m.repetitionAt(offset)
	first := []mark{{Offset: offset, At: m.time(i)}}
	if i < m.Repeats {
		first = append(first, mark{Offset: m.offset(i + 1), At: m.time(i + 1), Repeats: m.Repeats - i - 1, Records: m.Records, Every: m.Every})
	}
	p.Times = append(first, p.Times[later:]...)
	return moved
}

// restartAt makes the log empty, with its start and its end at an offset.
func (p *partition) restartAt(offset int64) {
	p.Start, p.Runs, p.Times = offset, nil, nil
}

// since returns the first offset whose record is not older than a time.
func (p *partition) since(at time.Time) int64 {
	for _, m := range p.Times {
		if !m.time(m.Repeats).Before(at) {
			return m.offset(sort.Search(m.Repeats, func(i int) bool { return !m.time(i).Before(at) }))
		}
	}
	return p.end()
}

// Partition is a partition of a topic. It is a comparable value.
type Partition struct {
	// Start and End are the offsets of its first record and after its last.
	Start, End int64
	// Status is the stored status of the mirror topic; fsm.Regular for an ordinary topic. The
	// API shows it for partitions even if the topic shows the state of its link (observed).
	Status link.MirrorStatus
	// Lag is the number of source records that it does not have yet, -1 if that is unknown.
	Lag int64
}

// Partitions lists the partitions of a topic; nil if there is no such topic.
func (w *World) Partitions(cluster, name string) []Partition {
	return lookAt(w, cluster, name, func(n *node, t *topic) []Partition { return n.partitions(name, t) })
}

func (n *node) partitions(name string, t *topic) []Partition {
	list := make([]Partition, len(t.Partitions))
	for i := range list {
		list[i] = Partition{Start: t.Partitions[i].Start, End: t.Partitions[i].end(), Status: fsm.Regular, Lag: -1}
	}
	h, m := n.mirrorOf(name)
	if m == nil {
		return list
	}
	var lags []link.MirrorLag
	if n.w.kafkaLogs {
		lags = n.logLags(h, m)
	} else if source := n.visibleSource(h, m); source != nil {
		lags = n.appendLags(nil, m, source)
	}
	for i := range list {
		list[i].Status = m.State.Status
	}
	for _, lag := range lags {
		if lag.Partition < len(list) {
			list[lag.Partition].Lag = lag.Lag
		}
	}
	return list
}

package clustertest_test

import (
	"maps"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// realLog is a partition with a value for each record. It shares no code with the simulator's.
type realLog struct {
	start      int64
	records    []realRecord
	leaderless bool
}

// realRecord is what an offset has. A gap keeps its epoch and its time, like an empty batch; one that was skipped has
// the epoch -1.
type realRecord struct {
	kind                    clustertest.Kind
	key, value, transaction string
	epoch                   int32
	at                      time.Time
}

func (r realRecord) isGap() bool { return r.kind == clustertest.Gap }

func (r *realRecord) isMarker() bool {
	return r.kind == clustertest.CommitMarker || r.kind == clustertest.AbortMarker
}

func (l *realLog) end() int64 { return l.start + int64(len(l.records)) }

// from returns the records from an offset on.
func (l *realLog) from(offset int64) []realRecord {
	return l.records[min(max(offset, l.start), l.end())-l.start:]
}

func (l *realLog) trim(offset int64) {
	l.records, l.start = l.from(offset), max(offset, l.start)
}

func (l *realLog) cut(offset int64) {
	l.records = slices.Clone(l.records[:len(l.records)-len(l.from(offset))])
	l.start = min(offset, l.start)
}

// skipTo moves the end up to an offset. The gap expires with the record before it.
func (l *realLog) skipTo(offset int64) {
	for l.end() < offset {
		gap := realRecord{kind: clustertest.Gap, epoch: -1}
		if n := len(l.records); n > 0 {
			gap.at = l.records[n-1].at
		}
		l.records = append(l.records, gap)
	}
}

// since returns the offset of the first record that is not older than a time.
func (l *realLog) since(at time.Time) int64 {
	if i := slices.IndexFunc(l.records, func(r realRecord) bool { return !r.at.Before(at) }); i >= 0 {
		return l.start + int64(i)
	}
	return l.end()
}

// outcome returns the marker that ends the transaction of the ith record, and Data if there is none.
func (l *realLog) outcome(i int) clustertest.Kind {
	for _, r := range l.records[i:] {
		if r.isMarker() && r.transaction == l.records[i].transaction {
			return r.kind
		}
	}
	return clustertest.Data
}

// open returns the transactions without a marker, and the last stable offset.
func (l *realLog) open() (transactions []string, stable int64) {
	open, stable := map[string]bool{}, l.end()
	for i, r := range l.records {
		if r.transaction != "" && l.outcome(i) == clustertest.Data {
			open[r.transaction], stable = true, min(stable, l.start+int64(i))
		}
	}
	return slices.Sorted(maps.Keys(open)), stable
}

// epochBelow returns the epoch and the end of the last record below an offset.
func (l *realLog) epochBelow(offset int64) store.EpochEnd {
	for i, r := range slices.Backward(l.records[:len(l.records)-len(l.from(offset))]) {
		if !r.isGap() && !l.leaderless {
			return store.EpochEnd{Epoch: r.epoch, End: l.start + int64(i) + 1}
		}
	}
	return store.EpochEnd{Epoch: -1}
}

// endOfEpoch answers as Kafka does: with the greatest epoch that is not above the one asked for.
func (l *realLog) endOfEpoch(epoch int32) store.EpochEnd {
	answer := store.EpochEnd{Epoch: epoch, End: l.start}
	for i, r := range l.records {
		if r.epoch >= 0 && r.epoch <= epoch {
			answer = store.EpochEnd{Epoch: r.epoch, End: l.start + int64(i) + 1}
		}
	}
	return answer
}

// compact cleans the records that are older than dirty, and removes tombstones and markers that are older than young.
func (l *realLog) compact(dirty, young time.Time) {
	_, stable := l.open()
	clean := int(min(stable, l.since(dirty)) - l.start)
	latest := map[string]int{}
	for i, r := range l.records[:clean] {
		if l.outcome(i) != clustertest.AbortMarker {
			latest[r.key] = i
		}
	}

	before := realLog{records: slices.Clone(l.records)}
	hasRecords := map[string]bool{}
	for i, r := range before.records[:clean] {
		var stays bool
		if r.isMarker() {
			stays = hasRecords[r.transaction] || !r.at.Before(young)
			hasRecords[r.transaction] = false
		} else {
			stays = before.outcome(i) != clustertest.AbortMarker && (r.key == "" || latest[r.key] == i) &&
				(r.kind != clustertest.Tombstone || !r.at.Before(young))
			hasRecords[r.transaction] = hasRecords[r.transaction] || stays
		}
		if !stays {
			l.records[i] = realRecord{kind: clustertest.Gap, epoch: r.epoch, at: r.at}
		}
	}
}

// table returns the committed value of each key, as a consumer sees it that begins at an offset.
func (l *realLog) table(offset int64) map[string]string {
	values := map[string]string{}
	for i, r := range l.records {
		switch {
		case l.start+int64(i) < offset, r.transaction != "" && l.outcome(i) != clustertest.CommitMarker:
		case r.kind == clustertest.Tombstone:
			delete(values, r.key)
		case r.kind == clustertest.Data && r.key == "":
			values[r.value] = r.value
		case r.kind == clustertest.Data:
			values[r.key] = r.value
		}
	}
	return values
}

// asSimulated returns the log in the form of the simulator.
func (l *realLog) asSimulated() clustertest.Log {
	_, stable := l.open()
	log := clustertest.Log{Start: l.start, Stable: stable, End: l.end(), Leaderless: l.leaderless}
	for i, r := range l.records {
		offset := l.start + int64(i)
		if last := len(log.Spans) - 1; last >= 0 && log.Spans[last].Kind == r.kind && log.Spans[last].Key == r.key && log.Spans[last].Transaction == r.transaction {
			log.Spans[last].To++
			continue
		}
		log.Spans = append(log.Spans, clustertest.Span{From: offset, To: offset + 1, Kind: r.kind, Key: r.key, Transaction: r.transaction})
	}
	return log
}

package main

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/compat/kafkasource"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kgo"
)

// partition is a log in memory. It keeps batches byte for byte as the source has them, so offsets, timestamps, headers,
// epochs and markers stay the same, and an offset without a record needs no filler. The zero partition is empty.
type partition struct {
	start, end int64
	entries    []entry
	open       map[int64]*transaction // by producer

	// ownMarkers is the number of markers at the end of the log that a failover has added.
	ownMarkers int64
	// nextEpoch is above all epochs that the log has had. If leading is set, the highest one is this server's own.
	nextEpoch int32
	leading   bool
}

type entry struct {
	kafkasource.Batch
	transaction *transaction // nil unless the batch has records of one
	marker      kafkasource.Marker
}

type transaction struct {
	first     kafkasource.Batch
	committed bool
}

// add appends a batch, and follows its producer's transaction.
func (p *partition) add(b kafkasource.Batch, marker kafkasource.Marker) {
	e, open := entry{Batch: b, marker: marker}, p.open[b.Producer()]
	switch {
	case !b.Transactional():
	case b.Control() && open != nil:
		open.committed = marker == kafkasource.Commit
		delete(p.open, b.Producer())
	case !b.Control() && b.Count() > 0:
		e.transaction = cmp.Or(open, &transaction{first: b})
		if p.open == nil {
			p.open = map[int64]*transaction{}
		}
		p.open[b.Producer()] = e.transaction
	}

	p.entries, p.end, p.ownMarkers = append(p.entries, e), b.Next(), 0
	p.nextEpoch = max(p.nextEpoch, b.Epoch()+1)
}

// copy appends batches of the source.
func (p *partition) copy(batches []kafkasource.Batch) error {
	p.leading = false
	for _, b := range batches {
		marker, err := b.Marker()
		if err != nil {
			return err
		}
		p.add(b, marker)
	}
	return nil
}

// ownEpoch returns the epoch for this server's own batches. It is a new one after copied batches.
func (p *partition) ownEpoch() int32 {
	if !p.leading {
		p.nextEpoch++
		p.leading = true
	}
	return p.nextEpoch - 1
}

// produce first aborts what a promotion has left open, which it can if the source's start has cut through a transaction.
func (p *partition) produce(records []*kgo.Record) error {
	p.abortTransactions()
	b, err := kafkasource.NewBatch(p.end, p.ownEpoch(), records...)
	if err == nil {
		p.add(b, kafkasource.NoMarker)
	}
	return err
}

// abortTransactions aborts those whose markers can no longer be copied; they would block consumers for ever. It returns
// the end of the log without the new markers, also if it is repeated.
func (p *partition) abortTransactions() (copiedEnd int64) {
	copiedEnd = p.end - p.ownMarkers
	for _, producer := range slices.Sorted(maps.Keys(p.open)) {
		p.add(kafkasource.NewAbortMarker(p.end, p.ownEpoch(), p.open[producer].first, time.Now()), kafkasource.Abort)
	}
	p.ownMarkers = p.end - copiedEnd
	return copiedEnd
}

// advance removes the records below start, and moves the end to next if it is lower.
func (p *partition) advance(start, next int64) {
	if next > p.end {
		p.end = next
		clear(p.open) // their markers may be among the lost records, so they don't count as committed
	}
	p.start = max(p.start, min(start, p.end))
	if n := p.index(p.start); n > 0 {
		p.entries = slices.Clone(p.entries[n:])
	}
}

// truncate removes the records from an offset on.
func (p *partition) truncate(offset int64) {
	if offset >= p.end {
		return
	}
	kept := p.entries[:p.index(offset)]
	*p = partition{start: min(p.start, offset), nextEpoch: p.nextEpoch}
	for _, e := range kept { // a transaction is open again if its marker is gone
		p.add(e.Batch, e.marker)
	}
	p.end = offset
	p.advance(p.start, offset)
}

// index returns the first entry that ends after an offset.
func (p *partition) index(offset int64) int {
	return sort.Search(len(p.entries), func(i int) bool { return p.entries[i].Next() > offset })
}

// stable returns the offset of the oldest open transaction, or the end.
func (p *partition) stable() int64 {
	stable := p.end
	for _, t := range p.open {
		stable = min(stable, t.first.First())
	}
	return max(stable, p.start)
}

func (p *partition) lastEpoch() store.EpochEnd {
	if len(p.entries) == 0 {
		return store.EpochEnd{Epoch: -1, End: p.end}
	}
	last := p.entries[len(p.entries)-1]
	return store.EpochEnd{Epoch: last.Epoch(), End: last.Next()}
}

// read returns about a megabyte of the batches that a consumer gets from an offset on, and the offset after them.
func (p *partition) read(from int64, view kafkasource.View) (batches []kafkasource.Batch, next int64) {
	end := p.end
	if view == kafkasource.Committed {
		end = p.stable()
	}

	size := 0
	for _, e := range p.entries[p.index(from):] {
		if e.First() >= end || size >= 1<<20 {
			return batches, max(min(e.First(), end), from)
		}
		isHidden := e.Control() || view == kafkasource.Committed && e.transaction != nil && !e.transaction.committed
		if !isHidden {
			batches, size = append(batches, e.Batch), size+len(e.Batch)
		}
	}
	return batches, max(end, from)
}

package main

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/twmb/franz-go/pkg/kgo"
)

// partition is a log in memory. It keeps batches byte for byte as the source has them, so offsets, timestamps, headers,
// epochs and markers stay the same, and an offset without a record needs no filler. The zero partition is empty.
type partition struct {
	start, end int64
	entries    []entry
	open       map[int64]*transaction // by producer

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

	p.entries, p.end = append(p.entries, e), b.Next()
	p.nextEpoch = max(p.nextEpoch, b.Epoch()+1)
}

// copy appends a batch of the source, without its offsets below the end.
func (p *partition) copy(whole kafkasource.Batch) error {
	b, err := whole.Part(p.end, whole.Next())
	if err != nil {
		return err
	}
	marker, err := b.Marker()
	if err != nil {
		return err
	}

	p.add(b, marker)
	p.leading = false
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

func (p *partition) produce(records []*kgo.Record) error {
	b, err := kafkasource.NewBatch(p.end, p.ownEpoch(), records...)
	if err == nil {
		p.add(b, kafkasource.NoMarker)
	}
	return err
}

// abortTransactions aborts those whose markers can no longer be copied; they would block consumers for ever.
func (p *partition) abortTransactions() {
	for _, producer := range slices.Sorted(maps.Keys(p.open)) {
		p.add(kafkasource.NewAbortMarker(p.end, p.ownEpoch(), p.open[producer].first, time.Now()), kafkasource.Abort)
	}
}

// skipTo raises the end without a record.
func (p *partition) skipTo(end int64) {
	if end > p.end {
		p.end = end
		clear(p.open) // their markers may be among the lost records, so they don't count as committed
	}
}

// offsetAt returns the offset of the first record that is not older than t, or else the end. The start can lie within a batch.
func (p *partition) offsetAt(t time.Time) (int64, error) {
	for _, e := range p.entries {
		records, err := e.Records()
		if err != nil {
			return 0, err
		}
		for _, r := range records {
			if r.Offset >= p.start && !r.Timestamp.Before(t) {
				return r.Offset, nil
			}
		}
	}
	return p.end, nil
}

// trim removes the records below an offset.
func (p *partition) trim(start int64) {
	p.skipTo(start)
	p.start = max(p.start, start)
	if n := p.index(p.start); n > 0 {
		p.entries = slices.Clone(p.entries[n:])
	}
}

// cut removes the records from an offset on, and begins a new epoch.
func (p *partition) cut(end int64) error {
	n := p.index(end)
	kept := p.entries[:n:n]
	if n < len(p.entries) && p.entries[n].First() < end {
		part, err := p.entries[n].Part(0, end)
		if err != nil {
			return err
		}
		kept = append(kept, entry{Batch: part})
	}

	start := min(p.start, end)
	*p = partition{nextEpoch: p.nextEpoch + 1}
	for _, e := range kept { // a transaction is open again if its marker is gone
		p.add(e.Batch, e.marker)
	}
	p.end = end
	p.trim(start)
	return nil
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

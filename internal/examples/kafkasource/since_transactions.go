package kafkasource

import "slices"

// transactionFinder gets the batches of a partition from the newest to the oldest, and lowers first until no transaction
// spans it. The timestamps of batches say nothing about transactions, because producers choose them.
type transactionFinder struct {
	// first is the offset at which the mirror topic begins, as far as is known.
	first int64
	// stable is the partition's last stable offset: the oldest open transaction begins there.
	stable int64
	// open has the producers whose oldest batch from first on may continue a transaction.
	open map[int64]bool
	// skipped has the batches below first that were walked over, the newest first.
	skipped []Batch
}

// walkBack reads batches, in the order of their offsets, that are older than all earlier ones.
func (f *transactionFinder) walkBack(batches []Batch) {
	for _, b := range slices.Backward(batches) {
		f.skipped = append(f.skipped, b)

		hasTransaction := b.Transactional() && !b.Control()
		switch {
		case b.Next() > f.first, hasTransaction && f.open[b.Producer()]:
			f.includeSkipped()
			if hasTransaction {
				f.first = min(f.first, b.First())
			}
		case b.Control():
			delete(f.open, b.Producer())
		}
	}
}

// includeSkipped notes the transactions of the batches that become part of the mirror topic.
func (f *transactionFinder) includeSkipped() {
	for _, b := range f.skipped {
		if !b.Transactional() {
			continue
		}

		delete(f.open, b.Producer())
		isFirst := b.int32At(sequenceAt) == 0 || b.First() == f.stable
		if !b.Control() && !isFirst {
			f.open[b.Producer()] = true
		}
	}
	f.skipped = nil
}

package controlplane

import (
	"context"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

// Fetch reads the local ends, asks the source, and appends, in that order (B13).
func (b *Broker) Fetch(ctx context.Context, t fsm.Topic) (caughtUp bool, loss link.LossKind, err error) {
	var ids IDs
	var ends []int64
	err = b.change(t, func(log *Log) error {
		ids = log.IDs
		ends = log.ends()
		return nil
	})
	if err != nil {
		return false, "", err
	}

	var source fetchAnswer
	if err := b.transport.call(ctx, fetchPath, fetchRequest{sourceName{t.Link, t.Source}, ends}, &source); err != nil {
		return false, "", err // B15
	}

	err = b.change(t, func(log *Log) error {
		if log.IDs != ids || !slices.Equal(log.ends(), ends) {
			return nil // a concurrent Fetch came first, so this answer may be outdated
		}
		if err := checkSource(log, source); err != nil {
			return err
		}
		if log.hasPartitionThatIs(Lagging) { // the copies would not be durable
			return errLagging
		}

		caughtUp, loss = copyBatches(log, source, t.Loss)
		if caughtUp {
			delete(b.behind, t.Name)
		} else {
			b.behind[t.Name] = true
		}
		return nil
	})
	return caughtUp, loss, err
}

// Behind returns the topics whose last successful Fetch was not caught up.
func (b *Broker) Behind() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Sorted(maps.Keys(b.behind))
}

// checkSource returns the error of work.Failed if the source does not continue the log. These logs have no leader
// epochs. Compare them if yours have: they also show a cut after which an equal record was written.
func checkSource(log *Log, source fetchAnswer) error {
	if log.exists() && !log.IDs.isRelatedTo(source.IDs) {
		return work.Failed(link.MirrorSourceTopicIDChanged) // B11
	}

	for i, p := range log.Partitions {
		var from batch
		if i < len(source.Batches) {
			from = source.Batches[i]
		}
		last := p.between(p.End-1, p.End)
		isRewritten := len(last) > 0 && from.LastCopied != nil && last[0] != *from.LastCopied
		if from.End < p.End || isRewritten {
			return work.Failed(link.MirrorUnexpectedTruncation) // B13, B14
		}
	}
	return nil
}

// copyBatches stores the source id together with a new log (B12), and appends a batch to each partition.
func copyBatches(log *Log, source fetchAnswer, stored link.LossKind) (caughtUp bool, loss link.LossKind) {
	log.grow(len(source.Batches))
	if log.IDs.Source != source.IDs.Own {
		log.IDs.Source = source.IDs.Own
		for _, p := range log.Partitions {
			p.SourceGapVersion = 0 // it was that of another log
		}
	}

	caughtUp = true
	for i, from := range source.Batches {
		p := log.Partitions[i]
		if found := copyBatch(p, from, stored); found != "" && loss != link.LossProved {
			loss = found
		}
		caughtUp = caughtUp && p.End == from.End
	}
	return caughtUp, loss
}

// copyBatch appends a batch. If that has a gap whose loss is not stored yet, it appends nothing and returns the loss.
func copyBatch(p *Partition, from batch, stored link.LossKind) link.LossKind {
	if !p.HasBegun { // B17
		p.HasBegun = true
		p.SourceGapVersion = from.GapVersion
		p.Start = from.Start
		p.setEnd(from.Start)
	}

	if hasGap := p.End+int64(len(from.Records)) < from.Next; hasGap {
		switch {
		case stored == link.LossProved:
		case from.Start > p.End:
			return link.LossProved // B16
		case from.GapVersion != p.SourceGapVersion && stored != link.LossSuspected:
			return link.LossSuspected // B18
		}
		p.GapVersion++
	}
	p.Records = append(p.Records, from.Records...)
	p.setEnd(from.Next)
	return ""
}

package fakeplane

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// CompareBelow is that of a [host.CutComparer]. A [Plane] is none by itself, so that tests can restore different logs.
func (r *Round) CompareBelow(cuts []int64) ([]host.CutComparison, error) {
	results := make([]host.CutComparison, len(cuts))
	for n := range min(len(cuts), len(r.Mirror.Partitions), len(r.Source.Partitions)) {
		own, other := &r.Mirror.Partitions[n], &r.Source.Partitions[n]
		if own.Leaderless || other.Leaderless {
			return nil, fmt.Errorf("fakeplane: partition %d has no leader", n)
		}
		results[n] = own.compareBelow(other, cuts[n])
	}
	return results, nil
}

func (p *Partition) compareBelow(other *Partition, cut int64) (result host.CutComparison) {
	for _, ours := range p.Between(0, cut) {
		for _, theirs := range other.Between(ours.Offset, ours.Offset+1) {
			result.Shared = true
			if ours.Key != theirs.Key || ours.Value != theirs.Value {
				return host.CutComparison{Shared: true, Differs: true, Offset: ours.Offset}
			}
		}
	}
	return result
}

// EpochsBelow is that of a [store.EpochFinder].
func (s Snapshot) EpochsBelow(offsets []int64) []store.EpochEnd {
	epochs := slices.Repeat([]store.EpochEnd{{Epoch: -1}}, min(len(offsets), len(s.Partitions)))
	for n := range epochs {
		p := &s.Partitions[n]
		records := p.Between(0, offsets[n])
		if len(records) == 0 || p.Leaderless {
			continue
		}

		end := records[len(records)-1].Offset + 1
		if i, _ := slices.BinarySearchFunc(p.Epochs, end, func(e store.EpochEnd, end int64) int { return cmp.Compare(e.End, end) }); i < len(p.Epochs) {
			epochs[n] = store.EpochEnd{Epoch: p.Epochs[i].Epoch, End: end}
		}
	}
	return epochs
}

package fakeplane

import (
	"cmp"
	"slices"
	"sort"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// Record is a record of a producer, or the marker that ends a transaction.
type Record struct {
	Offset        int64
	Key, Value    string
	UnixNano      int64
	Transaction   int32 // 0 for none
	Commit, Abort bool
	Tombstone     bool
	// Gap marks a record that is gone but still compared, as Kafka keeps the leader epoch of its offset.
	Gap bool
}

// Partition is a log. The zero value is empty.
type Partition struct {
	Start, End int64
	// Records are shared with snapshots: clone them before you change one.
	Records []Record
	// Epochs has the end of each leader epoch. Epoch is the one for the next Append.
	Epochs []store.EpochEnd
	Epoch  int32
	// Leads is set from an Append until the log is cut or gets copies.
	Leads bool
	// Leaderless makes the offsets unknown.
	Leaderless bool
	// OpenFrom replaces the stable offset, unless it is 0.
	OpenFrom int64

	hadTransaction bool
}

func (p *Partition) index(offset int64) int {
	return sort.Search(len(p.Records), func(i int) bool { return p.Records[i].Offset >= offset })
}

// Between returns the records from one offset up to another.
func (p *Partition) Between(from, to int64) []Record {
	if from >= to {
		return nil
	}
	return slices.Clip(p.Records[p.index(from):p.index(to)])
}

// Values returns the values of all records.
func (p *Partition) Values() []string {
	values := slices.Grow([]string(nil), len(p.Records))
	for i := range p.Records {
		values = append(values, p.Records[i].Value)
	}
	return values
}

// Append adds a record at the end.
func (p *Partition) Append(r Record) {
	if p.LastEpoch().Epoch != p.Epoch {
		p.Epochs = append(p.Epochs, store.EpochEnd{Epoch: p.Epoch})
	}
	r.Offset = p.End
	p.Records = append(p.Records, r)
	p.End++
	p.Epochs[len(p.Epochs)-1].End = p.End
	p.Leads = true
	p.hadTransaction = p.hadTransaction || r.Transaction != 0
}

// Trim raises the start, and with it an end that is lower.
func (p *Partition) Trim(start int64) {
	p.Records = p.Records[p.index(start):]
	p.Start, p.End = max(p.Start, start), max(p.End, start)
}

// Cut lowers the end, and with it a start that is higher.
func (p *Partition) Cut(end int64) {
	p.Records = p.Between(0, end)
	p.Start, p.End = min(p.Start, end), min(p.End, end)
	p.Epochs, p.Leads = p.epochsBelow(p.End), false
}

// Compact keeps the last record of each key, unless that is a tombstone.
func (p *Partition) Compact() {
	last := map[string]int64{}
	for _, r := range p.Records {
		last[r.Key] = r.Offset
	}
	p.Records = slices.DeleteFunc(slices.Clone(p.Records), func(r Record) bool { return r.Tombstone || last[r.Key] != r.Offset })
}

// copyFrom applies a position, and appends the records up to the end of the source.
func (p *Partition) copyFrom(source *Partition, at host.Position) {
	if source.Leaderless || at.Next == store.UnknownOffset {
		return
	}
	p.Trim(at.Start)
	p.End = max(p.End, at.Next)
	if p.End >= source.End {
		return
	}

	p.Records = append(p.Records, source.Between(p.End, source.End)...)
	p.End = source.End
	p.Epochs, p.Leads = source.epochsBelow(p.End), false
	p.hadTransaction = p.hadTransaction || source.hadTransaction
}

// agreesWith compares the last offsets at which both logs have a record, up to depth of them.
func (p *Partition) agreesWith(other *Partition, depth int) bool {
	for i, j := len(p.Records)-1, len(other.Records)-1; i >= 0 && j >= 0 && depth > 0; {
		switch a, b := &p.Records[i], &other.Records[j]; {
		case a.Offset > b.Offset:
			i--
		case a.Offset < b.Offset:
			j--
		case a.Key != b.Key || a.Value != b.Value:
			return false
		default:
			i, j, depth = i-1, j-1, depth-1
		}
	}
	return true
}

func (p *Partition) epochsBelow(end int64) (list []store.EpochEnd) {
	for _, e := range p.Epochs {
		if end > p.Start && (list == nil || list[len(list)-1].End < end) {
			list = append(list, store.EpochEnd{Epoch: e.Epoch, End: min(e.End, end)})
		}
	}
	return list
}

// LastEpoch returns the last leader epoch, which is -1 if there is none.
func (p *Partition) LastEpoch() store.EpochEnd {
	if len(p.Epochs) == 0 {
		return store.EpochEnd{Epoch: -1}
	}
	return p.Epochs[len(p.Epochs)-1]
}

// EndOfEpoch answers OffsetForLeaderEpoch.
func (p *Partition) EndOfEpoch(epoch int32) store.EpochEnd {
	answer := store.EpochEnd{Epoch: epoch, End: p.Start}
	for _, e := range p.Epochs {
		if e.Epoch <= epoch {
			answer = e
		}
	}
	return answer
}

// Transactions returns whether each transaction with a marker is committed, and the records of the others, last first.
func (p *Partition) Transactions() (committed map[int32]bool, open []Record) {
	if !p.hadTransaction {
		return nil, nil
	}

	committed = map[int32]bool{}
	for _, r := range slices.Backward(p.Records) {
		if _, ended := committed[r.Transaction]; r.Commit || r.Abort {
			committed[r.Transaction] = r.Commit
		} else if !ended && r.Transaction != 0 {
			open = append(open, r)
		}
	}
	return committed, open
}

// Stable returns the last stable offset.
func (p *Partition) Stable() int64 {
	stable := p.End
	if _, open := p.Transactions(); open != nil {
		stable = open[len(open)-1].Offset
	}
	return cmp.Or(p.OpenFrom, stable)
}

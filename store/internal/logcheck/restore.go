package logcheck

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// Comparison is the result for one partition of a comparison below the cut of a restore; see host.CutComparison.
type Comparison struct {
	Shared, Differs bool
	Offset          int64
}

// Restore is a fenced log, and the offsets below which it must equal the log that it is restored from.
type Restore struct {
	Local store.TopicInfo
	Below []int64
}

func (r *Restore) hasRecordsIn(partition int) bool {
	return r.Below[partition] > topics.OffsetAt(r.Local.StartOffsets, partition)
}

// HasRecords reports whether there may be a record to compare.
func (r *Restore) HasRecords() bool {
	for p := range r.Below {
		if r.hasRecordsIn(p) {
			return true
		}
	}
	return false
}

// Judge describes the difference that keeps the log from being cut, and is empty if it may be. Then unproven has the
// partitions that have records below the cut, of which none was compared. found has an element for each of Below.
func (r *Restore) Judge(found []Comparison) (difference string, unproven []int) {
	if held := Decide(&Case{Verb: fsm.Restoring, Compared: found}); held != nil {
		return held.Reason.Text, nil
	}

	for p, c := range found {
		if !c.Shared && r.hasRecordsIn(p) {
			unproven = append(unproven, p)
		}
	}
	return "", unproven
}

// OtherRecord returns the words for a record that differs between the two topics of a restore.
func OtherRecord(partition int, offset int64) string {
	return fmt.Sprintf("partition %d has another record at offset %d than the other cluster, and maybe before it", partition, offset)
}

func (c *Case) otherRecords() string {
	for p, found := range c.Compared {
		if found.Differs {
			return OtherRecord(p, found.Offset)
		}
	}
	return ""
}

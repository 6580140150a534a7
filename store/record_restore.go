package store

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
)

// restoredLog has the end offsets of the log that a restore is to truncate, as early releases stored them.
// Nothing acts on them. They stay in the record and in its export until that restore ends.
type restoredLog struct {
	ends []int64
	// basis says when the ends were read: 0 at the request, 1 at the fence, or endsFromImport.
	basis int64
}

const endsFromImport = 2

// maxRestoredEnds leaves room in a record for the offsets of the truncation, and for configs.
const maxRestoredEnds = 10_000

func importRestoredLog(ends []int64) restoredLog {
	if len(ends) == 0 || len(ends) > maxRestoredEnds {
		return restoredLog{}
	}
	return restoredLog{ends: slices.Clone(ends), basis: endsFromImport}
}

// restoredLog is the field of the log of the restore in s. It begins with the number of that restore, because a
// record can have the field of one that has ended.
func (c *codec) restoredLog(tag uint64, p *restoredLog, s *fsm.MirrorState) {
	var numbers []int64
	if p.ends != nil && s.Verb == fsm.Restoring {
		numbers = append([]int64{int64(s.Attempt), p.basis}, p.ends...)
	}

	c.numbers(tag, &numbers)
	switch {
	case numbers == nil, c.writing:
	case len(numbers) < 3:
		c.fail("has no end offsets in field %d", tag)
	case s.Verb == fsm.Restoring && numbers[0] == int64(s.Attempt):
		*p = restoredLog{ends: numbers[2:], basis: numbers[1]}
	}
}

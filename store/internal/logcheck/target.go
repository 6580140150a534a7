package logcheck

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/store"
)

// Targets has the offsets that a drained mirror topic must reach. A list has one for each partition that was seen,
// which is unknown until the source has told it. The zero value has seen nothing.
type Targets struct {
	// Ends are the first ends of the source in this attempt to drain.
	Ends []int64
	// Acknowledged are the first ends of the source's leaders since the request, or nil if the server does not tell them.
	// They outlast attempts: under a live producer a leader is always ahead, so a new target would never be reached.
	Acknowledged []int64
	// Grew is set if the source has got records since it was first read.
	Grew bool

	// first has the first ends of the source since the request.
	first []int64
}

// NextAttempt forgets the targets that belong to one attempt.
func (t *Targets) NextAttempt() { t.Ends = nil }

// Note takes a description of the source that was requested after the verb.
func (t *Targets) Note(source *store.TopicInfo) {
	t.Ends = withFirstKnown(t.Ends, source.EndOffsets)
	t.Acknowledged = withFirstKnown(t.Acknowledged, source.LeaderEnds)
	for p, end := range source.LeaderEnds {
		if end != unknown { // a new leader lacks the records that were not replicated
			t.Acknowledged[p] = min(t.Acknowledged[p], end)
		}
	}

	ends := source.LeaderEnds
	if ends == nil {
		ends = source.EndOffsets
	}
	t.first = withFirstKnown(t.first, ends)
	for p, end := range ends {
		t.Grew = t.Grew || end > t.first[p]
	}
}

// withFirstKnown returns a copy of list in which each missing or unknown offset is that of later.
func withFirstKnown(list, later []int64) []int64 {
	list = slices.Clone(list)
	for p, offset := range later {
		if p == len(list) {
			list = append(list, offset)
		} else if list[p] == unknown {
			list[p] = offset
		}
	}
	return list
}

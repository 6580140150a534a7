package pgstore

import (
	"fmt"
	"slices"
	"sync"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// errOtherHistory ends a watch or scan whose revision now names other changes.
var errOtherHistory = fmt.Errorf("%w: the database has other changes than before; a replica was promoted, or a backup restored", kv.ErrCompacted)

// position is a revision of one history. The id is empty in a schema that is not upgraded.
type position struct {
	revision kv.Revision
	id       string
}

// positionOf returns the position in the first row of a scan or watch.
func positionOf(row kv.Record) position { return position{row.Revision, string(row.Value)} }

// history has the newest revision, and the positions of the revisions that were looked up.
type history struct {
	newest    kv.Revision
	positions []position
}

// contains reports whether the history has a position that was looked up. Every history begins with revision 0. A
// position from before an upgrade has only its revision to compare.
func (h history) contains(p position) bool {
	return p.revision == 0 || slices.ContainsFunc(h.positions, func(own position) bool {
		return own.revision == p.revision && (p.id == "" || own.id == p.id)
	})
}

// maxShown is how many spans a store remembers.
const maxShown = 1024

// shownRevisions remembers from which history the latest scans and ended watches have returned revisions, because
// callers continue with a bare revision. The zero value is ready; it is safe for concurrent use.
type shownRevisions struct {
	mu    sync.Mutex
	spans []span // the latest last
}

// span is the revisions from first to last, in the history of last.
type span struct {
	first kv.Revision
	last  position
}

func (s *shownRevisions) add(first kv.Revision, last position) {
	s.mu.Lock()
	defer s.mu.Unlock()
	added := span{first, last}
	if len(s.spans) > 0 && s.spans[len(s.spans)-1] == added {
		return
	}

	s.spans = append(s.spans, added)
	if len(s.spans) > maxShown {
		s.spans = s.spans[1:]
	}
}

// find returns a position that the history of a revision contains; the zero position if none is known.
func (s *shownRevisions) find(revision kv.Revision) position {
	if revision == 0 {
		return position{}
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	for _, span := range slices.Backward(s.spans) {
		if span.first <= revision && revision <= span.last.revision {
			return span.last
		}
	}
	return position{}
}

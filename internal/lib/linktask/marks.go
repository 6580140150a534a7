package linktask

import (
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
)

// Mark has the source's offsets of a group that is further on the mirror topic. It is stored, so that a failover can lower
// the group to them after a restart too.
type Mark struct {
	// Group is the name on the source.
	Group string
	// Source has the offsets by partition. It must not be modified.
	Source map[int]int64
}

// The stored marks of a topic are limited. Each counts as its name, and bytesPerEntry for itself and each offset.
const maxMarkBytes, bytesPerEntry = 128 << 10, 12

func (m *Mark) size() int { return len(m.Group) + bytesPerEntry*(1+len(m.Source)) }

// AreSameMarks reports whether two lists of marks are equal.
func AreSameMarks(a, b []Mark) bool {
	return slices.EqualFunc(a, b, func(a, b Mark) bool { return a.Group == b.Group && maps.Equal(a.Source, b.Source) })
}

// NoteStored notes the marks that the store has now. A new history begins with them.
func (h *History) NoteStored(marks []Mark) {
	h.stored = marks
	if !h.began.IsZero() || len(h.groups) > 0 {
		return
	}

	for _, m := range marks {
		if i, known := h.find(m.Group); !known {
			h.groups = slices.Insert(h.groups, i, pastGroup{name: m.Group, mark: &m})
		}
	}
}

// Marks returns the marks to store. areNew is set if they differ from the stored ones, and omitted counts those that don't fit.
func (h *History) Marks() (marks []Mark, areNew bool, omitted int) {
	room := maxMarkBytes
	for i := range h.groups {
		switch m := h.groups[i].mark; {
		case m == nil:
		case m.size() > room:
			omitted++
		default:
			room -= m.size()
			marks = append(marks, *m)
		}
	}
	return marks, !AreSameMarks(marks, h.stored), omitted
}

// updateMark follows a sync that has kept the group's commits. While the group runs here, its mark is only lowered, so that
// commits cost no write of the store. An old mark makes a failover repeat more records, and skips none.
func (g *pastGroup) updateMark(here Destination, local map[position]Commit) {
	if g.mark == nil && !here.Skips(g.copiedAs) {
		return
	}

	now := &Mark{Group: g.name, Source: map[int]int64{}}
	if g.mark != nil {
		maps.Copy(now.Source, g.mark.Source)
	}
	hasFallen := false
	for _, c := range g.commits {
		marked, isMarked := now.Source[c.partition]
		hasFallen = hasFallen || !isMarked || c.offset < marked
		now.Source[c.partition] = c.offset
	}
	isAhead := false
	for partition, offset := range now.Source {
		isAhead = isAhead || local[position{g.copiedAs, partition}].Offset > offset
	}

	isUnsettled := here.Active(g.copiedAs) || here.Hides(g.copiedAs)
	switch {
	case !isAhead && (g.mark == nil || !isUnsettled):
		g.mark = nil
	case hasFallen, !g.runsHere:
		g.mark = now
	}
}

// backToMark returns the commits that give a stopped group the offsets of its mark, where it is further here or has lost its
// offset. It omits the partitions for which this process has read the source.
func (r *Rules) backToMark(g *pastGroup, here Destination, local map[position]Commit) (commits []Commit) {
	if g.mark == nil {
		return nil
	}
	for _, partition := range slices.Sorted(maps.Keys(g.mark.Source)) {
		_, wasRead := g.find(partition)
		c, selected := r.Copy(Commit{Group: g.name, Partition: partition, Offset: g.mark.Source[partition]}, here.Ends, link.MirrorPendingStopped)
		if wasRead || !selected || here.Active(c.Group) {
			continue
		}
		if current, has := local[position{c.Group, partition}]; !has || current.Offset > c.Offset {
			c.Kind = current.Kind
			commits = append(commits, c)
		}
	}
	return commits
}

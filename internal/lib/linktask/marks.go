package linktask

import (
	"maps"
	"slices"
)

// Mark is what the next process must know of a group that runs on a mirror topic, or has moved to it.
type Mark struct {
	// Group is the name on the source.
	Group string
	// Source has the group's offsets on the source, by partition. It is nil while they keep changing. It must not be
	// modified.
	Source map[int]int64
	// Progress is 0 if the group has committed here since it has those offsets. Otherwise it is the [groupOffsets.progress]
	// that such a commit would exceed.
	Progress int64
}

// The stored marks of a topic are limited. Each counts as its name, and bytesPerEntry for itself and each offset.
const maxMarkBytes, bytesPerEntry = 128 << 10, 12

func (m *Mark) size() int { return len(m.Group) + bytesPerEntry*(1+len(m.Source)) }

// AreSameMarks reports whether two lists of marks are equal.
func AreSameMarks(a, b []Mark) bool {
	return slices.EqualFunc(a, b, func(a, b Mark) bool {
		return a.Group == b.Group && a.Progress == b.Progress && maps.Equal(a.Source, b.Source)
	})
}

// NoteStored notes the marks that the store has now. A new history begins with them.
func (h *History) NoteStored(marks []Mark) {
	h.stored = marks
	if !h.began.IsZero() || len(h.groups) > 0 {
		return
	}

	for _, m := range marks {
		if i, known := h.find(m.Group); !known {
			h.groups = slices.Insert(h.groups, i, pastGroup{name: m.Group, mark: &m, isInherited: true})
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

// updateMark follows [pastGroup.follow]. The mark changes rarely, even while the group commits on one cluster all the time.
func (g *pastGroup) updateMark(now groupOffsets, hasNewsThere bool) {
	switch {
	case g.isInherited:
	case g.run.isLastHere:
		g.mark = &Mark{Group: g.name, Source: maps.Clone(g.run.last.source)}
	case !hasNewsThere && !now.isHidden() && !g.run.last.isHidden():
		g.mark = &Mark{Group: g.name, Source: maps.Clone(g.run.last.source), Progress: g.run.last.progress()}
	case hasNewsThere, g.mark == nil:
		g.mark = &Mark{Group: g.name}
	}
}

// resumeRun is [pastGroup.beginRun] for a group that an earlier process has marked. While its offsets here are hidden, the
// mark stays the only evidence.
func (g *pastGroup) resumeRun(now groupOffsets) {
	isSourceUnchanged := maps.Equal(now.source, g.mark.Source)
	g.beginRun(now, true, isSourceUnchanged && now.progress() > g.mark.Progress)
	g.isInherited, g.wasCompared = isSourceUnchanged && !g.run.isLastHere && now.isHidden(), true
}

// progress is a positive number that grows with each offset on this cluster.
func (o groupOffsets) progress() int64 {
	sum := int64(1)
	for _, offset := range o.local {
		sum += offset - noOffset
	}
	return sum
}

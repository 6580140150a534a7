package linktask

import (
	"cmp"
	"encoding/binary"
	"hash/fnv"
	"maps"
	"slices"
)

// Mark is what the next process must know of a group that runs on a mirror topic, or has moved to it.
type Mark struct {
	// Group is the name on the source.
	Group string
	// Source is a digest of the group's offsets on the source. While it has these, the group has moved if it is ahead here.
	// 0 matches no offsets: the source has committed last.
	Source int64
}

// maxMarkBytes limits the stored marks of a topic. Each counts as its name and markBytes.
const maxMarkBytes, markBytes = 32 << 10, 12

// digestOf returns a [Mark].Source. It is stored, so it must not change.
func digestOf(offsets map[int]int64) int64 {
	var b []byte
	for _, partition := range slices.Sorted(maps.Keys(offsets)) {
		b = binary.AppendVarint(binary.AppendVarint(b, int64(partition)), offsets[partition])
	}
	digest := fnv.New64a()
	digest.Write(b)
	return cmp.Or(int64(digest.Sum64()), 1)
}

// NoteStored notes the marks that the store has now. A new history begins with them.
func (h *History) NoteStored(marks []Mark) {
	h.stored = marks
	if !h.began.IsZero() || len(h.groups) > 0 {
		return
	}

	for _, m := range marks {
		if i, known := h.find(m.Group); !known {
			h.groups = slices.Insert(h.groups, i, pastGroup{name: m.Group, mark: new(m.Source), isInherited: true})
		}
	}
}

// Marks returns the marks to store, whether the store has others, and the number of those that don't fit.
func (h *History) Marks() (marks []Mark, areNew bool, omitted int) {
	room := maxMarkBytes
	for i := range h.groups {
		switch g := &h.groups[i]; {
		case g.mark == nil:
		case len(g.name)+markBytes > room:
			omitted++
		default:
			room -= len(g.name) + markBytes
			marks = append(marks, Mark{Group: g.name, Source: *g.mark})
		}
	}
	return marks, !slices.Equal(marks, h.stored), omitted
}

// updateMark follows [pastGroup.follow]. The mark changes rarely, even while the group commits on one cluster all the time.
func (g *pastGroup) updateMark(now groupOffsets, hasNewsThere bool, ends []int64) {
	switch {
	case g.run.isLastHere, !hasNewsThere && !now.mayBeAhead(ends):
		g.mark = new(digestOf(now.source))
	case hasNewsThere, !now.isHidden(), g.mark == nil:
		g.mark = new(int64(0))
	}
}

package linktask

import (
	"iter"
	"slices"
)

// Destination is what a sync has read of a mirror topic and its consumers.
type Destination struct {
	Commits []Commit
	// Ends is nil if the log was not found.
	Ends   []int64
	Active func(group string) bool
	// Hides reports whether Commits may lack offsets of a group, because its read has failed or a transaction is open.
	Hides func(group string) bool
	// Doubts is the result of [Rules.FindDoubts].
	Doubts map[string]Doubt
}

// Skips reports whether a sync leaves the offsets of a group alone.
func (d Destination) Skips(group string) bool { return d.Active(group) || d.Doubts[group] != 0 }

// Doubt is why a sync leaves the offsets of a group alone, although the group is not active here.
type Doubt int

const (
	// Ahead is for a group that is further here than on the source. It has moved, has run in a drill, or was rewound on the
	// source unseen. Only its operator knows which.
	Ahead Doubt = iota + 1
	// Unread is for a group that may be ahead, because it could not be read here.
	Unread
)

// FindDoubts returns the selected groups to leave alone, by their names here. A group that was seen to commit on the source
// last is not among them. The commits of the source are sorted by group, and [Rules.Note] must have seen their groups.
func (r *Rules) FindDoubts(h *History, source []Commit, here Destination) map[string]Doubt {
	changed := r.changedHere(h, here.Commits)
	var local map[position]Commit

	doubts := map[string]Doubt{}
	for g, commits := range h.knownGroups(source) {
		name, selected := r.Group(g.name)
		isFromBeforeMirroring := h.hasOldOffsets && len(g.commits) == 0
		hasNews := isFromBeforeMirroring || slices.ContainsFunc(commits, g.hasCommitted)
		g.isLastThere = (g.isLastThere || hasNews) && !changed[g.name]
		g.runsHere = here.Active(name) || changed[g.name]

		switch {
		case !selected, here.Active(name):
		case here.Hides(name) && !hasNews:
			doubts[name] = Unread
		case !g.isLastThere:
			if local == nil {
				local = byPosition(here.Commits)
			}
			if slices.ContainsFunc(commits, func(c Commit) bool { return local[position{name, c.Partition}].Offset > c.Offset }) {
				doubts[name] = Ahead
			}
		}
	}
	return doubts
}

// hasCommitted reports whether an offset of the source has changed. One that an earlier answer has only omitted has not.
func (g *pastGroup) hasCommitted(c Commit) bool {
	k, has := g.find(c.Partition)
	return has && g.commits[k].offset != c.Offset
}

// knownGroups yields each group of the history with its part of commits, which are sorted by group.
func (h *History) knownGroups(commits []Commit) iter.Seq2[*pastGroup, []Commit] {
	return func(yield func(*pastGroup, []Commit) bool) {
		for rest := commits; len(rest) > 0; {
			n := slices.IndexFunc(rest, func(c Commit) bool { return c.Group != rest[0].Group })
			if n < 0 {
				n = len(rest)
			}
			if i, known := h.find(rest[0].Group); known && !yield(&h.groups[i], rest[:n]) {
				return
			}
			rest = rest[n:]
		}
	}
}

// changedHere returns the groups whose offsets here differ from their last copy, by their names on the source. That
// finds a group that no sync has seen active, because it ran between two syncs, or during a pause or an outage.
func (r *Rules) changedHere(h *History, local []Commit) map[string]bool {
	changed := map[string]bool{}
	for _, c := range local {
		name, _ := r.SourceGroup(c.Group)
		i, known := h.find(name)
		if !known {
			continue
		}
		g := &h.groups[i]
		if k, wasCopied := g.find(c.Partition); wasCopied && g.copiedAs == c.Group && g.commits[k].isChangedTo(c.Offset) {
			changed[name] = true
		}
	}
	return changed
}

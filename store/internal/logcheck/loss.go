package logcheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// A hole is stored twice. It is stored as being skipped before the log changes, which would remove the evidence. It gets
// its final offsets and its kind when the mirror topic has been seen beyond it. In between, the source may remove more.
// That is only remembered: a report for each step of the source's start could keep the topic from ever being copied.

// maxLosses keeps a record small enough. A topic with more gets a loss without offsets, which can't pass.
const maxLosses = 10_000

// NoteHoles takes the logs of the last call of [Progress.Note]. It returns the losses of s with the holes that the mirror
// topic gets, and without those that have passed. The result is s.Losses if nothing has changed. Otherwise it must be
// stored before the positions of these logs are applied.
func (c *Progress) NoteHoles(l *Logs, s *store.CopyState, followsStart bool) *store.Losses {
	h := holeSearch{progress: c, logs: l, state: s, followsStart: followsStart}
	if s.Losses != nil {
		h.next = *s.Losses
		h.next.List = nil
		for _, loss := range s.Losses.List {
			h.update(loss)
		}
	}
	for p := range l.Source.EndOffsets {
		h.findNew(p)
	}

	if h.foundOpen {
		h.next.Found = c.sourceEnds()
	}
	return changed(s, h.next)
}

// changed returns next in its stored order, or s.Losses if that is the same.
func changed(s *store.CopyState, next store.Losses) *store.Losses {
	before := cmp.Or(s.Losses, &store.Losses{})
	next.List = merged(next.List)
	if len(next.List) > maxLosses {
		next.List = nil
		next.Other = cmp.Or(next.Other, "more than 10000 ranges of offsets were not copied, or may have had tombstones")
	}

	if slices.Equal(next.List, before.List) && next.Passed == before.Passed && next.Other == before.Other {
		return s.Losses
	}
	return new(next)
}

// merged sorts losses by partition, and joins those of one partition and kind that are not being skipped.
func merged(list []store.Loss) (joined []store.Loss) {
	order := func(a, b store.Loss) int {
		return cmp.Or(cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.Kind, b.Kind), cmp.Compare(strconv.FormatBool(a.Skipping), strconv.FormatBool(b.Skipping)))
	}
	slices.SortStableFunc(list, order)

	for _, loss := range list {
		if n := len(joined); n > 0 && order(joined[n-1], loss) == 0 {
			last := &joined[n-1]
			last.From, last.To, last.Count = min(last.From, loss.From), max(last.To, loss.To), last.Count+loss.Count
		} else {
			joined = append(joined, loss)
		}
	}
	return joined
}

// holeSearch is one call of [Progress.NoteHoles].
type holeSearch struct {
	progress     *Progress
	logs         *Logs
	state        *store.CopyState
	followsStart bool

	next store.Losses
	// skipping has the partitions with a hole that is still being skipped.
	skipping map[int]bool
	// foundOpen is set if a loss has become proved, or a proved one has grown.
	foundOpen bool
}

// update adds a stored loss to the next ones, as it is now.
func (h *holeSearch) update(loss store.Loss) {
	o, known := h.logs.partition(loss.Partition)
	switch {
	case !known, loss.Partition >= len(h.logs.Source.EndOffsets), loss.Kind == link.LossSuspected:
		h.add(loss)
	case loss.Skipping:
		h.updateSkipping(loss, o)
	case o.start >= loss.To:
		h.pass(loss)
	default:
		h.add(loss)
	}
}

func (h *holeSearch) updateSkipping(loss store.Loss, o partition) {
	mark := &h.progress.Partitions[loss.Partition]
	to := mark.SkipsTo
	if to <= loss.From { // another process has given the positions, or none has
		to = max(loss.To, min(o.end, o.sourceStart))
	}

	switch {
	case o.end >= to:
		settled := store.Loss{Partition: loss.Partition, From: loss.From, To: to, Count: to - loss.From}
		if o.start >= to {
			h.pass(settled)
			return
		}
		settled.Kind = h.kindOfHole(loss.Partition, to)
		h.foundOpen = h.foundOpen || settled.Kind == link.LossProved && (loss.Kind != link.LossProved || to > loss.To)
		h.add(settled)
	case o.end <= loss.From && o.sourceStart <= loss.From: // another replica of the source still has the records
		mark.SkipsTo = 0
	default:
		if o.end <= loss.From {
			to = o.sourceStart
		}
		mark.SkipsTo = max(to, o.sourceStart)
		if loss.Kind == "" {
			loss.Kind = h.kindOfSkip(loss.Partition, mark.SkipsTo)
			h.foundOpen = h.foundOpen || loss.Kind == link.LossProved
		}
		h.add(loss)
	}
}

// findNew adds the records of a partition that the source has removed before they were copied.
func (h *holeSearch) findNew(p int) {
	o, known := h.logs.partition(p)
	first := topics.OffsetAt(h.state.FirstOffsets, p)
	from := max(o.end, first)
	if !known || first == unknown || from >= o.sourceStart || h.skipping[p] {
		return
	}

	loss := store.Loss{Kind: h.kindOfSkip(p, o.sourceStart), Partition: p, From: from, To: o.sourceStart, Count: o.sourceStart - from, Skipping: true}
	h.foundOpen = h.foundOpen || loss.Kind == link.LossProved
	h.add(loss)
}

// kindOfSkip is undecided if the partition is to start after the hole: only its start can show that it does.
func (h *holeSearch) kindOfSkip(p int, to int64) link.LossKind {
	if start, _ := h.logs.Position(p, h.state, h.followsStart); start >= to {
		return ""
	}
	return h.kindOfHole(p, to)
}

func (h *holeSearch) kindOfHole(p int, to int64) link.LossKind {
	if to <= topics.OffsetAt(h.next.Accepted.Offsets, p) {
		return link.LossAccepted
	}
	return link.LossProved
}

func (h *holeSearch) add(loss store.Loss) {
	h.next.List = append(h.next.List, loss)
	if !loss.Skipping {
		return
	}
	if h.skipping == nil {
		h.skipping = map[int]bool{}
	}
	h.skipping[loss.Partition] = true
}

func (h *holeSearch) pass(loss store.Loss) {
	h.next.Passed = store.Loss{Kind: link.LossPassed, Partition: loss.Partition, From: loss.From, To: loss.To, Count: h.next.Passed.Count + loss.Count}
	h.next.PassedAt = h.progress.readAt
	if loss.Kind == "" { // an old hole that retention has reached says nothing about the speed of the copying
		h.progress.noteOverrun(loss.Partition)
	}
}

// IsSkipping reports whether a mirror topic has a hole that it has not been seen beyond.
func IsSkipping(s *store.CopyState) bool {
	return s.Losses != nil && slices.ContainsFunc(s.Losses.List, func(l store.Loss) bool { return l.Skipping })
}

// HasHoles reports whether a mirror topic has a hole that can pass.
func HasHoles(s *store.CopyState) bool {
	return s.Losses != nil && slices.ContainsFunc(s.Losses.List, func(l store.Loss) bool { return l.Kind != link.LossSuspected })
}

// MinTombstoneRetention is the least time for which a source is assumed to keep tombstones, unless a gap is seen that
// nothing has covered. So the pauses between two checks are no outages, and an open suspicion is seldom extended.
const MinTombstoneRetention = 10 * time.Second

// SuspectAtGap returns the losses of s for a copy that is about to advance over a gap, in any partition. The result is
// s.Losses if no further tombstone can have been missed.
func (c *Progress) SuspectAtGap(s *store.CopyState, now time.Time) *store.Losses {
	retention := c.Retention
	if !c.Compacted {
		retention = c.gapRetention
	}
	if !c.Compacted && retention == 0 {
		return s.Losses
	}
	return c.suspect(s, now, retention, func(m *Mark) bool { return now.Sub(m.CaughtUp) > retention })
}

// SuspectRecopied returns the losses of s with suspected ranges that are copied a second time, after a repair. Their
// tombstones can be of any age, so neither the time nor an earlier acceptance covers them.
func (c *Progress) SuspectRecopied(s *store.CopyState, ranges []store.Loss) *store.Losses {
	if len(ranges) == 0 {
		return s.Losses
	}
	next := *cmp.Or(s.Losses, &store.Losses{})
	next.List, next.Found = slices.Concat(next.List, ranges), c.sourceEnds()
	next.Suspicion = cmp.Or(next.Suspicion, "a repair has removed records that the source has compacted since")
	return changed(s, next)
}

// SuspectIfBehind is SuspectAtGap for a server that tells of no gaps: it assumes one wherever records are to be copied,
// if the topic is known to have been behind for long.
func (c *Progress) SuspectIfBehind(s *store.CopyState, now time.Time) *store.Losses {
	if !c.Compacted {
		return s.Losses
	}
	return c.suspect(s, now, c.Retention, func(m *Mark) bool {
		return m.isBehind && m.CaughtUp.After(longAgo) && now.Sub(m.CaughtUp) > max(c.Retention, MinTombstoneRetention)
	})
}

func (c *Progress) suspect(s *store.CopyState, now time.Time, retention time.Duration, isLate func(*Mark) bool) *store.Losses {
	next := *cmp.Or(s.Losses, &store.Losses{})
	covered := next.Accepted
	if next.Suspicion != "" {
		covered = next.Found
	}

	var found []store.Loss
	var since time.Time
	for p := range c.Partitions {
		m := &c.Partitions[p]
		if m.next == unknown || m.CaughtUp.IsZero() || !isLate(m) {
			continue
		}

		// A tombstone beyond the covered ends is younger than those.
		from, end := m.next, topics.OffsetAt(covered.Offsets, p)
		if covered.Offsets != nil && end != unknown {
			if m.sourceEnd <= end || now.Sub(covered.At) <= max(retention, MinTombstoneRetention) {
				continue
			}
			from = max(from, end)
		}
		found = append(found, store.Loss{Kind: link.LossSuspected, Partition: p, From: from, To: max(m.sourceEnd, from)})
		if since.IsZero() || m.CaughtUp.Before(since) {
			since = m.CaughtUp
		}
	}
	if found == nil {
		return s.Losses
	}

	next.List, next.Found = slices.Concat(next.List, found), c.sourceEnds()
	why := "it may have been behind since " + since.UTC().Format(time.RFC3339)
	if !since.After(longAgo) {
		why = "compaction was switched on while no process watched the source"
	}
	next.Suspicion = cmp.Or(next.Suspicion, fmt.Sprintf("%s, and delete.retention.ms was %d", why, retention.Milliseconds()))
	return changed(s, next)
}

// sourceEnds returns the ends of the last reading.
func (c *Progress) sourceEnds() store.SourceEnds {
	ends := store.SourceEnds{At: c.readAt}
	for p := range c.Partitions {
		ends.Offsets = append(ends.Offsets, c.Partitions[p].sourceEnd)
	}
	return ends
}

const (
	// overrunLasts is how long records must keep passing before that is an alarm.
	overrunLasts = 5 * time.Minute
	// overrunEndsAfter is twice Kafka's default of log.retention.check.interval.ms.
	overrunEndsAfter = 10 * time.Minute
)

// overrun is a time in which the source has removed records faster than they were copied.
type overrun struct {
	// first and last are when records have passed.
	first, last time.Time
	// ends has the end of the source at the last such time, for each partition that has not reached it.
	ends map[int]int64
}

func (c *Progress) noteOverrun(p int) {
	if c.overrun == nil {
		c.overrun = &overrun{first: c.readAt, ends: map[int]int64{}}
	}
	c.overrun.last, c.overrun.ends[p] = c.readAt, c.Partitions[p].readable
}

// noteCatchingUp ends an overrun whose partitions have copied what their sources had then. To skip it does not count.
func (c *Progress) noteCatchingUp(l *Logs, s *store.CopyState) {
	if c.overrun == nil || IsSkipping(s) {
		return
	}
	maps.DeleteFunc(c.overrun.ends, func(p int, end int64) bool { return topics.OffsetAt(l.Mirror.EndOffsets, p) >= end })
	if len(c.overrun.ends) == 0 {
		c.overrun = nil
	}
}

// OverrunSince returns since when records have kept passing, if the topic has not caught up for five minutes. Otherwise
// it is zero.
func (c *Progress) OverrunSince(now time.Time) time.Time {
	if o := c.overrun; o != nil && o.last.Sub(o.first) >= overrunLasts && now.Sub(o.last) < overrunEndsAfter {
		return o.first
	}
	return time.Time{}
}

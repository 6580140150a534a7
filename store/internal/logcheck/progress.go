package logcheck

import (
	"slices"
	"time"
)

// Progress tells since when a mirror topic may have lacked records. The zero value knows nothing.
type Progress struct {
	// CaughtUp is the last time at which the source had only records that are copied by now.
	CaughtUp time.Time
	// Pending are ends that the source had at PendingAt, and that the mirror topic may not have reached, or nil.
	Pending   []int64
	PendingAt time.Time
}

// Note takes logs that were read now. It returns the result of [Progress.CaughtUpAt], and whether the mirror topic
// lacks records.
func (c *Progress) Note(l *Logs, stored, now time.Time) (caughtUp time.Time, isBehind bool) {
	ends, readable := l.Mirror.EndOffsets, l.Readable()
	if c.Pending != nil && Reaches(ends, c.Pending) {
		*c = Progress{CaughtUp: c.PendingAt}
	}

	switch {
	case Reaches(ends, readable), !l.HasRecords(): // without records, it has no key that could have been deleted
		*c = Progress{CaughtUp: now}
	case c.CaughtUp.IsZero() && stored.IsZero(): // nothing is known of the time before
		c.CaughtUp = now
	}
	if c.Pending == nil && !slices.Contains(readable, unknown) {
		c.Pending, c.PendingAt = readable, now
	}

	for p := range min(len(readable), len(ends)) {
		isBehind = isBehind || ends[p] != unknown && ends[p] < readable[p]
	}
	return c.CaughtUpAt(stored), isBehind
}

// CaughtUpAt returns when the mirror topic was last caught up. stored is the time in the store, or zero.
func (c *Progress) CaughtUpAt(stored time.Time) time.Time {
	if stored.After(c.CaughtUp) {
		return stored
	}
	return c.CaughtUp
}

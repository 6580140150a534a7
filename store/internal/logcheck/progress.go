package logcheck

import (
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/offsets"
)

// Progress tells since when a mirror topic may have lacked records, and for how long its source has kept tombstones
// since. The zero value knows nothing.
type Progress struct {
	Partitions []Mark
	// Compacted and Retention are the strictest settings of the source since all partitions were caught up.
	// RelaxedAt is when others were first seen, or zero.
	Compacted bool          `json:",omitzero"`
	Retention time.Duration `json:",omitzero"`
	RelaxedAt time.Time     `json:",omitzero"`
	// UncompactedFrom are the first known ends of the source since it was last seen compacted. Gaps before them are old.
	// A later gap shows that compaction was switched on between two readings.
	UncompactedFrom []int64 `json:",omitzero"`

	// gapRetention is the source's delete.retention.ms if the last reading had passed UncompactedFrom. Otherwise it is 0.
	gapRetention time.Duration
}

// Mark is the progress of one partition.
type Mark struct {
	// CaughtUp is the last time at which the source had only records that are copied by now.
	CaughtUp time.Time
	// Pending is the end that the source had at PendingAt, if the mirror topic has not reached it. Otherwise it is 0.
	Pending   int64     `json:",omitzero"`
	PendingAt time.Time `json:",omitzero"`
}

// Note takes logs that were read now. stored tells about the time before the first call; without it, that time
// counts as caught up.
func (c *Progress) Note(l *Logs, stored *store.CopyState, now time.Time) {
	since := now
	if c.Partitions == nil {
		c.Compacted, c.Retention = stored.Compacted, stored.TombstoneRetention
		if stored.Compacted {
			since = stored.CaughtUp
		}
	}
	for p, readable := range l.Readable() {
		if p == len(c.Partitions) {
			c.Partitions = append(c.Partitions, Mark{CaughtUp: since})
		}
		c.Partitions[p].note(l, p, readable, now)
	}

	source := &l.Source
	isAsStrict := !c.Compacted || source.Compacted && source.TombstoneRetention <= c.Retention
	if c.RelaxedAt.IsZero() {
		c.RelaxedAt = now
	}
	if isAsStrict || !c.CaughtUp().Before(c.RelaxedAt) {
		c.Compacted, c.Retention, c.RelaxedAt = source.Compacted, 0, time.Time{}
		if source.Compacted {
			c.Retention = source.TombstoneRetention
		}
	}
	c.noteUncompacted(l)
}

func (c *Progress) noteUncompacted(l *Logs) {
	if l.Source.Compacted {
		c.UncompactedFrom, c.gapRetention = nil, 0
		return
	}
	if c.UncompactedFrom == nil {
		c.UncompactedFrom = l.Readable()
	}

	c.gapRetention = l.Source.TombstoneRetention
	for p := range c.UncompactedFrom {
		o, _ := l.partition(p)
		if c.UncompactedFrom[p] == unknown {
			c.UncompactedFrom[p] = o.sourceEnd
		}
		if from := c.UncompactedFrom[p]; from == unknown || max(o.end, o.sourceStart) < from {
			c.gapRetention = 0
		}
	}
}

func (m *Mark) note(l *Logs, p int, readable int64, now time.Time) {
	o, known := l.partition(p)
	if m.Pending != 0 && o.end >= m.Pending {
		*m = Mark{CaughtUp: m.PendingAt}
	}

	switch isEmpty := o.start == o.end && o.end != unknown; { // then it has no key that could have been deleted
	case isEmpty, known && readable != unknown && o.end >= readable:
		*m = Mark{CaughtUp: now}
	case known && readable != unknown && m.Pending == 0:
		m.Pending, m.PendingAt = readable, now
	}
}

// NoteUnchanged notes that all partitions have been caught up until now.
func (c *Progress) NoteUnchanged(now time.Time) {
	for p := range c.Partitions {
		c.Partitions[p] = Mark{CaughtUp: now}
	}
}

// CaughtUp returns when all partitions were last caught up.
func (c *Progress) CaughtUp() time.Time {
	return c.oldest(func(int) bool { return true })
}

// BehindSince is CaughtUp for the partitions that lack records now. It is zero if none does.
func (c *Progress) BehindSince(l *Logs) time.Time {
	readable := l.Readable()
	return c.oldest(func(p int) bool {
		end := offsets.At(l.Mirror.EndOffsets, p)
		return end != unknown && end < offsets.At(readable, p)
	})
}

func (c *Progress) oldest(counts func(partition int) bool) (oldest time.Time) {
	for p, m := range c.Partitions {
		if counts(p) && (oldest.IsZero() || m.CaughtUp.Before(oldest)) {
			oldest = m.CaughtUp
		}
	}
	return oldest
}

// MissedDeletions describes a topic that has lacked records since a time, if the source may have removed tombstones by
// now. Otherwise it is empty. At least the time atLeast is allowed.
func (c *Progress) MissedDeletions(since, now time.Time, atLeast time.Duration) string {
	if !c.Compacted || since.IsZero() || now.Sub(since) <= max(c.Retention, atLeast) {
		return ""
	}
	return describeMissed(since, c.Retention)
}

// MissedAtGap is MissedDeletions for a copy that is about to advance over a gap.
func (c *Progress) MissedAtGap(now time.Time) string {
	since := c.CaughtUp()
	if c.gapRetention > 0 && !c.Compacted && !since.IsZero() && now.Sub(since) > c.gapRetention {
		return describeMissed(since, c.gapRetention)
	}
	return c.MissedDeletions(since, now, 0)
}

func describeMissed(since time.Time, retention time.Duration) string {
	return fmt.Sprintf("it may have keys that the compacted source topic has deleted: it has been behind since %s, and delete.retention.ms was %d",
		since.UTC().Format(time.RFC3339), retention.Milliseconds())
}

package logcheck

import (
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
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
	// readAt is the time of the last reading.
	readAt time.Time
	// overrun is nil unless records have passed since the topic was last caught up.
	overrun *overrun
}

// Mark is the progress of one partition.
type Mark struct {
	// CaughtUp is the last time at which the source had only records that are copied by now.
	CaughtUp time.Time
	// Pending is the end that the source had at PendingAt, if the mirror topic has not reached it. Otherwise it is 0.
	Pending   int64     `json:",omitzero"`
	PendingAt time.Time `json:",omitzero"`
	// SkipsTo is the last position that was given for a hole.
	SkipsTo int64 `json:",omitzero"`

	// These are from the last reading, and may be unknown. next is the offset from which the copying goes on.
	next, readable, sourceEnd int64
	isBehind                  bool
}

// longAgo is the time at which a topic was caught up if nothing is known about that.
var longAgo = time.UnixMilli(1).UTC()

// NoteEarlierCopy is called before [Progress.Note] with the stored state. If another process has copied from a source that
// was not compacted then, the compaction may have been switched on at any time since.
func (c *Progress) NoteEarlierCopy(l *Logs, stored *store.CopyState) {
	if c.Partitions == nil && stored.FirstOffsets != nil && !stored.Compacted && l.Source.Compacted {
		c.Partitions = slices.Repeat([]Mark{{CaughtUp: longAgo}}, len(l.Source.EndOffsets))
	}
}

// Note takes logs that were read now. stored tells about the time before the first call; without it, that time
// counts as caught up.
func (c *Progress) Note(l *Logs, stored *store.CopyState, followsStart bool, now time.Time) {
	c.readAt = now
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
		start, next := l.Position(p, stored, followsStart)
		c.Partitions[p].note(l, p, start, next, readable, now)
	}
	c.noteCatchingUp(l, stored)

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

// note takes the position of a partition.
func (m *Mark) note(l *Logs, p int, start, next, readable int64, now time.Time) {
	o, known := l.partition(p)
	m.next, m.readable, m.sourceEnd = next, readable, o.sourceEnd
	m.isBehind = next != unknown && next < readable
	if m.Pending != 0 && o.end >= m.Pending {
		m.noteCaughtUp(m.PendingAt)
	}

	// An empty log has no key that could have been deleted. If a server does not empty it, that is a proved loss.
	switch isEmpty := o.start == o.end && o.end != unknown || start == next && next != unknown; {
	case isEmpty, known && readable != unknown && o.end >= readable:
		m.noteCaughtUp(now)
	case known && readable != unknown && m.Pending == 0:
		m.Pending, m.PendingAt = readable, now
	}
}

func (m *Mark) noteCaughtUp(at time.Time) { m.CaughtUp, m.Pending, m.PendingAt = at, 0, time.Time{} }

// NoteUnchanged notes that all partitions have been caught up until now.
func (c *Progress) NoteUnchanged(now time.Time) {
	for p := range c.Partitions {
		c.Partitions[p].noteCaughtUp(now)
	}
	c.overrun = nil
}

// CaughtUp returns when all partitions were last caught up.
func (c *Progress) CaughtUp() (oldest time.Time) {
	for _, m := range c.Partitions {
		if oldest.IsZero() || m.CaughtUp.Before(oldest) {
			oldest = m.CaughtUp
		}
	}
	return oldest
}

// MinRenewalPeriod is the least time between two writes that only renew a stored CaughtUp.
const MinRenewalPeriod = time.Minute

// RenewalDue returns the time from which a later CaughtUp is to replace that of s. It is stored so that a restarted host
// can tell whether tombstones may have expired since, and stored seldom, because each report restarts the Fetch.
func RenewalDue(s *store.CopyState) time.Time {
	return s.CaughtUp.Add(max(s.TombstoneRetention/4, MinRenewalPeriod))
}

// IsBehind reports whether the last reading has found records to copy.
func (c *Progress) IsBehind() bool {
	return slices.ContainsFunc(c.Partitions, func(m Mark) bool { return m.isBehind })
}

package condition

import (
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// Resume returns a condition that goes on from a [View.Progress], which the simulator keeps in its snapshots.
func Resume(progress logcheck.Progress) *Condition {
	return &Condition{findings: &findings{progress: progress}}
}

// Progress returns since when the topic may have lacked records. Its slices belong to the condition.
func (v View) Progress() logcheck.Progress { return v.f.progress }

// Described has the logs of a check before their positions are applied. Stored is the state in the store. The step sets
// the losses and the fields about compaction in Next, which becomes its next version.
type Described struct {
	Logs         *logcheck.Logs
	Stored, Next *store.CopyState
	// FollowsStart is as in [Checked]. ChecksGaps is set if the data plane asks for [View.LossesAtGap]; otherwise any
	// records that the mirror topic still lacks are assumed to include a gap.
	FollowsStart, ChecksGaps bool
}

func (e Described) apply(c *Condition, now time.Time) {
	f, s := c.edit(), e.Next
	p := &f.progress
	c.endSleep(now)
	p.NoteEarlierCopy(e.Logs, e.Stored)
	p.Note(e.Logs, s, e.FollowsStart, now)
	if now.Sub(f.watched) > logcheck.MinTombstoneRetention && p.IsBehind() && e.Logs.HasRecords() {
		f.unwatchedUntil = new(now)
	}
	f.watched = now

	s.CaughtUp, s.Compacted, s.TombstoneRetention = c.View(now).CaughtUp(), p.Compacted, p.Retention
	s.Losses = p.NoteHoles(e.Logs, s, e.FollowsStart)
	if !e.ChecksGaps {
		s.Losses = p.SuspectIfBehind(s, now)
	}
}

// CaughtUp returns when the mirror topic of a compacted source last had all records. It is zero for another source.
func (v View) CaughtUp() time.Time {
	if !v.f.progress.Compacted {
		return time.Time{}
	}
	return v.f.progress.CaughtUp()
}

// LossesAtGap returns the losses of s for a copy that is about to advance over a gap. recopied has the ranges with a gap
// that are copied again after a repair. The result is s.Losses if no further tombstone can have been missed.
func (v View) LossesAtGap(s store.CopyState, recopied []store.Loss) *store.Losses {
	s.Losses = v.f.progress.SuspectRecopied(&s, recopied)
	return v.f.progress.SuspectAtGap(&s, v.now)
}

// LacksUnwatchedRecords reports whether the mirror topic may still lack records that the source got while it was not
// checked, as during a pause, an outage or a restart.
func (v View) LacksUnwatchedRecords() bool {
	return v.f.unwatchedUntil != nil && !v.f.progress.CaughtUp().After(*v.f.unwatchedUntil)
}

// PolicySynced means that the configs of a source that is no longer compacted were copied.
type PolicySynced struct{}

func (PolicySynced) apply(c *Condition, now time.Time) { c.edit().policySynced = new(now) }

// HasJustSyncedPolicy reports whether the server may not have applied the configs of [PolicySynced] yet.
func (v View) HasJustSyncedPolicy() bool {
	return v.f.policySynced != nil && v.now.Sub(*v.f.policySynced) < policySyncLasts
}

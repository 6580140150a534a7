package condition

import (
	"cmp"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// draining is what is remembered between the calls of Drain for one promotion or reversal.
type draining struct {
	// requested is the StateTime of the mirror topic, which is when it got its present status. It distinguishes this
	// verb from a later one.
	requested time.Time
	began     time.Time
	targets   logcheck.Targets
	// cause is what has held up the verb in each attempt since heldSince, or nil.
	cause     *logcheck.Cause
	heldSince time.Time
}

// DrainBegan is the begin of an attempt to drain a topic. It forgets the targets, the offsets that the drain must reach,
// that were valid only for the last attempt or for an earlier verb.
type DrainBegan struct{ Mirror *store.Mirror }

func (e DrainBegan) apply(c *Condition, now time.Time) {
	f, m := c.edit(), e.Mirror
	if f.draining == nil || !f.draining.requested.Equal(m.StateTime) {
		f.draining = &draining{requested: m.StateTime, began: now}
	}
	if m.State.Verb == fsm.Promoting {
		f.draining.targets.NextAttempt()
	} else {
		// A reversal forgets all targets, and reads the source's ends anew in each attempt. Its source is fenced, so
		// they change only if the fence was lost and set again.
		f.draining.targets = logcheck.Targets{}
	}
}

// Targets returns the offsets that the drain must reach.
func (v View) Targets() logcheck.Targets { return cmp.Or(v.f.draining, &draining{}).targets }

// Drained means that a Drain has succeeded. Held is what still keeps its verb from ending, or nil.
type Drained struct{ Held *logcheck.HoldUp }

func (e Drained) apply(c *Condition, now time.Time) {
	switch d := c.edit().draining; {
	case d == nil:
	case e.Held == nil:
		d.cause = nil
	case e.Held.Cause != d.cause:
		d.cause, d.heldSince = e.Held.Cause, now
	}
}

// IsHeldBriefly reports whether the cause of the last [Drained] is too young to be shown, if it usually ends soon.
func (v View) IsHeldBriefly() bool {
	return v.f.draining == nil || v.now.Sub(v.f.draining.heldSince) < briefWait
}

// StallOfDrain returns the reason for a Drain that answers "not yet" while a partition is stalled, or nil. A stuck
// partition counts at once. Other stalls count when the drain has lasted for timeout, because a throttled copy still
// advances, and the reason of a verb is a failure.
func (v View) StallOfDrain(verb fsm.Underway, timeout time.Duration) *logcheck.Reason {
	stall := v.f.delays.worst(v.now)
	held := logcheck.Decide(&logcheck.Case{Verb: verb, Stall: stall})
	if held == nil || stall.Kind != logcheck.Stuck && v.f.draining != nil && v.now.Sub(v.f.draining.began) < timeout {
		return nil
	}
	return held.Reason
}

// wait is a series of attempts of one duty that have all answered "not yet", and have copied nothing.
type wait struct {
	first       Waited
	since, last time.Time
}

// Waited is an attempt of the data plane that has answered "not yet".
type Waited struct {
	// Kind and the StateTime of the mirror topic identify the duty.
	Kind      fsm.DutyKind
	StateTime time.Time
	// Began is when the attempt began, and Timeout is its limit.
	Began   time.Time
	Timeout time.Duration
}

func (e Waited) limit() time.Duration { return max(e.Timeout, LongWait) }

func (e Waited) apply(c *Condition, now time.Time) {
	f := c.edit()
	if w := f.wait; w == nil || w.first.Kind != e.Kind || !w.first.StateTime.Equal(e.StateTime) || e.Began.Sub(w.last) > e.limit() {
		f.wait = &wait{first: e, since: now}
	}
	f.wait.last = now
}

// WaitEnded is an attempt of the data plane with any other result than [Waited].
type WaitEnded struct{}

func (WaitEnded) apply(c *Condition, _ time.Time) {
	if c.findings != nil {
		c.findings.wait = nil
	}
}

// HasWaitedLong reports whether a duty has waited for so long that the API must show a reason.
func (v View) HasWaitedLong() bool {
	w := v.f.wait
	return w != nil && v.now.Sub(w.since) >= w.first.limit()
}

// IsFenced reports whether a state is that of a reversal whose source topic is fenced.
func IsFenced(s *fsm.MirrorState) bool {
	reverses := s.Verb == fsm.ReversingToStart || s.Verb == fsm.ReversingToPause
	return reverses && (s.PeerFenced || s.Status == link.MirrorPendingStopped)
}

// LongFenceText is the text of [View.LongFence]. A reversal looks at the source's half again only after the backlog.
const LongFenceText = longFencePrefix + ", if the source's link was not deleted with force; " +
	"wait for its end, or request a pause to give it up, unless the server's policy is strict"

// UnconfirmedFenceText is the reason of a reversal whose source does not report its fence. A pause is accepted only with a reason.
const UnconfirmedFenceText = longFencePrefix + ", but the other cluster does not confirm that; check its health"

// longFencePrefix is the part of LongFenceText that every release has stored.
const longFencePrefix = "the reversal has kept the source topic read-only for more than a minute"

func (c *Condition) noteFence(m *store.Mirror, now time.Time) {
	switch {
	case !IsFenced(&m.State):
		if c.findings != nil {
			c.findings.fencedSince = nil
		}
	case c.edit().fencedSince != nil:
	case KindOf(m.Reason.ErrorMessage) == KindLongFence: // an earlier process has stored it
		c.findings.fencedSince = new(now.Add(-longFence))
	default:
		c.findings.fencedSince = new(now)
	}
}

// LongFence returns the reason for a reversal that has kept its source fenced for long, or nil. Any other reason comes
// first. It lets an operator give up a reversal that advances, but not quickly enough.
func (v View) LongFence() *logcheck.Reason {
	if since := v.f.fencedSince; since == nil || v.now.Sub(*since) < longFence {
		return nil
	}
	return &logcheck.Reason{Code: link.TaskErrorUnknown, Text: LongFenceText}
}

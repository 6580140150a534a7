package condition

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// A stall is a partition that is copied slowly or not at all, while its Fetch succeeds or simply does not return. It
// shows in the end offsets of the mirror topic, so it is found for every data plane.

// delays has the partitions of a topic that have a lag or a cause of delay. It is nil for most topics.
type delays map[int]*delay

type delay struct {
	// end is the end offset of the mirror topic's partition, and unmoved the time since when it has not advanced.
	end     int64
	unmoved time.Time
	// sourceEnd and stable are the source's end offset and last stable offset in the last check. sourceEnd is 0 if that
	// check found no lag.
	sourceEnd, stable int64

	// cause was reported at causeAt. The partition has had a cause of that kind without interruption since causeSince.
	cause               Cause
	causeAt, causeSince time.Time
}

// Cause is why a partition is delayed. The zero value means no cause.
type Cause struct {
	// Err is for the alarm, and Reason is what the API may show of it. Reason is nil if the cause is a quota.
	Err    error
	Reason *logcheck.Reason
}

func (c Cause) isQuota() bool { return c.Err != nil && c.Reason == nil }

func (d *delay) lags() bool { return d.end < d.sourceEnd }

func (d *delay) causeNow(now time.Time) Cause {
	if now.Sub(d.causeAt) >= DelayLasts {
		return Cause{}
	}
	return d.cause
}

// delayOf returns the entry of a partition in f.delays, and adds it if necessary.
func (f *findings) delayOf(partition int, now time.Time) *delay {
	if f.delays == nil {
		f.delays = delays{}
	}
	if f.delays[partition] == nil {
		f.delays[partition] = &delay{unmoved: now}
	}
	return f.delays[partition]
}

// pruneDelays removes the partitions that have neither a lag nor a cause of delay.
func (f *findings) pruneDelays(now time.Time) {
	maps.DeleteFunc(f.delays, func(_ int, d *delay) bool { return !d.lags() && d.causeNow(now).Err == nil })
	if len(f.delays) == 0 {
		f.delays = nil
	}
}

// Delayed is what a data plane says about the speed of some partitions.
type Delayed []Delay

// Delay replaces the cause of one partition.
type Delay struct {
	Partition int
	Cause     Cause
	// TurnAt is when the partition was last served, or came nearer to its turn; it may be zero. Until then it was not stuck.
	TurnAt time.Time
}

func (e Delayed) apply(c *Condition, now time.Time) {
	f := c.edit()
	for _, told := range e {
		if told.Cause.Err == nil && f.delays[told.Partition] == nil {
			continue
		}

		d := f.delayOf(told.Partition, now)
		if before := d.causeNow(now); before.Err == nil || before.isQuota() != told.Cause.isQuota() {
			d.causeSince = now
		}
		d.cause, d.causeAt = told.Cause, now
		d.unmoved = latest(d.unmoved, told.TurnAt)
	}
}

// noteLags updates the delays from the lags of a check. It reports whether a lag includes an open transaction.
func (f *findings) noteLags(logs *logcheck.Logs, now time.Time) (meetsTransaction bool) {
	for _, lag := range f.lags.lags {
		p := lag.Partition
		if (lag.Lag == 0 || !logs.Mirror.Exists) && f.delays[p] == nil { // a server need not describe the mirror topic
			continue
		}

		d := f.delayOf(p, now)
		if end := topics.OffsetAt(logs.Mirror.EndOffsets, p); end != d.end || !d.lags() {
			d.end, d.unmoved = end, now
		}
		d.sourceEnd, d.stable = 0, logs.Source.EndOffsets[p]
		if lag.Lag > 0 {
			d.sourceEnd = logs.Source.EndOffsets[p]
		}
		if p < len(logs.Source.StableOffsets) {
			d.stable = logs.Source.StableOffsets[p]
		}
		meetsTransaction = meetsTransaction || d.stable < d.sourceEnd
	}
	f.pruneDelays(now)
	return meetsTransaction
}

// NeedsEnds reports whether a host must read the mirror topic's ends itself, for [EndsRead]. That is so if a partition has
// a lag or a cause, and the Fetch has neither made a check lately nor succeeded.
func (v View) NeedsEnds() bool {
	return v.f.delays != nil && !v.f.lags.promised && v.now.Sub(v.f.lags.at) >= EndsPeriod/2
}

// EndsRead has the mirror topic's end offsets between two checks.
type EndsRead struct{ Ends []int64 }

func (e EndsRead) apply(c *Condition, now time.Time) {
	f := c.edit()
	for p, d := range f.delays {
		if p < len(e.Ends) && e.Ends[p] > d.end {
			d.end, d.unmoved = e.Ends[p], now
		}
	}
	f.pruneDelays(now)

	worst := f.delays.worst(now)
	if worst != nil && worst.Kind >= logcheck.Stuck && f.lags.lasts > 0 { // its lag can't have shrunk
		f.lags.lasts = now.Sub(f.lags.at) + lagsLast
	}
	if f.obstacle == nil || logcheck.IsStall(f.obstacle.reason.Text) { // only a check can end another obstacle
		c.setObstacle(logcheck.Decide(&logcheck.Case{Stall: worst}), now)
	}
}

// worst returns the most serious stall among the partitions, or nil. Among equals it chooses the lowest partition, so
// that the text of the reason does not change.
func (all delays) worst(now time.Time) (worst *logcheck.Stall) {
	for p, d := range all {
		s := d.stall(now)
		if s.Kind == 0 {
			continue
		}
		s.Partition = p
		if worst == nil || s.Kind > worst.Kind || s.Kind == worst.Kind && p < worst.Partition {
			worst = &s
		}
	}
	return worst
}

func (d *delay) stall(now time.Time) logcheck.Stall {
	cause, waited := d.causeNow(now), now.Sub(d.unmoved)
	s := logcheck.Stall{Offset: d.end, IsThrottled: cause.isQuota()}
	switch {
	case cause.Reason != nil:
		s.Kind, s.Cause = logcheck.Failing, cause.Reason
	case !d.lags():
	case d.end >= d.stable && d.stable >= 0 && waited >= transactionAfter:
		s.Kind, s.Offset = logcheck.AwaitsTransaction, d.stable
	case waited >= stuckAfter:
		s.Kind = logcheck.Stuck
	case s.IsThrottled:
		s.Kind = logcheck.Throttled
	}
	return s
}

// alarm returns the alarm for the partition that has been stuck or failing longest, once that has lasted stallAlarmAfter.
func (all delays) alarm(now time.Time) (oldest Alarm) {
	for _, p := range slices.Sorted(maps.Keys(all)) {
		d := all[p]
		s, began := d.stall(now), d.unmoved
		s.Partition = p
		if s.Kind == logcheck.Failing && (!d.lags() || d.causeSince.Before(began)) {
			began = d.causeSince
		}
		if s.Kind >= logcheck.Stuck && now.Sub(began) >= stallAlarmAfter && (oldest.Err == nil || began.Before(oldest.Since)) {
			oldest = Alarm{Since: began, Err: stallError(s, d.causeNow(now).Err)}
		}
	}
	return oldest
}

// stallError describes a stall in one line, and wraps its cause, which may be nil.
func stallError(s logcheck.Stall, cause error) error {
	switch {
	case cause == nil:
		return errors.New(s.Describe())
	case s.Kind != logcheck.Failing: // the description names the quota
		return &describedError{s.Describe(), cause}
	case strings.Contains(cause.Error(), s.Cause.Text):
		s.Cause = &logcheck.Reason{Text: cause.Error()}
		return &describedError{s.Describe(), cause}
	}
	return fmt.Errorf("%s: %w", s.Describe(), cause)
}

// describedError has a text that already tells its cause.
type describedError struct {
	text  string
	cause error
}

func (e *describedError) Error() string { return e.text }
func (e *describedError) Unwrap() error { return e.cause }

// obstacle is something that keeps a mirror topic from being up to date although its Fetch does not fail, such as a
// stall, or a partition without a leader.
type obstacle struct {
	since  time.Time
	reason *logcheck.Reason
}

func (c *Condition) setObstacle(held *logcheck.HoldUp, now time.Time) {
	switch f := c.edit(); {
	case held == nil || c.state == Suspended:
		f.obstacle = nil
	case f.obstacle == nil:
		f.obstacle = &obstacle{since: now, reason: held.Reason}
	default:
		f.obstacle.reason = held.Reason
	}
}

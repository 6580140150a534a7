package host

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// A stall is a partition that is copied slowly or not at all, while its Fetch succeeds or simply does not return. This
// file detects stalls for every data plane, by watching the end offsets of the mirror topic.

// ErrThrottled is the cause for [Job.ExplainDelay] if a quota of the source slows the copy down.
var ErrThrottled = errors.New("host: the source throttles the link")

// ExplainDelay tells why a partition of the job's topic is copied slowly or not at all, while Fetch or Drain goes on
// with the other partitions. The cause counts for 30 seconds, or until the next call for that partition; nil removes
// it. The API shows it as it does an error of Fetch, so use [Stalled] for a text, and [ErrThrottled] for a quota.
//
// Without a cause, the API shows after 30 seconds that a partition has a lag and does not advance. After a minute that
// is a failure in [Status], unless the partition waits for an open transaction.
func (j *Job) ExplainDelay(partition int, cause error) {
	if j.duty != nil {
		j.duty.observed.noteDelay(partition, cause)
	}
}

const (
	// delayLasts is how long a cause that was passed to [Job.ExplainDelay] stays valid if the data plane does not
	// repeat the call.
	delayLasts = 30 * time.Second
	// stuckAfter is how long a partition with a lag may get no record before it counts as stuck. transactionAfter is
	// that time for a partition that has reached an open transaction. The API shows either reason after a further
	// fetchReasonAfter.
	stuckAfter, transactionAfter = 20 * time.Second, 5 * time.Second
	// stallAlarmAfter is how long a partition may be stuck or fail before that is a failure in the status.
	stallAlarmAfter = time.Minute
)

// delays has, by partition, the partitions of a topic that have a lag, or a cause from [Job.ExplainDelay]. It is nil
// for most topics.
type delays map[int]*delay

type delay struct {
	// end is the end offset of the mirror topic's partition, and unmoved the time since when it has not advanced.
	end     int64
	unmoved time.Time
	// sourceEnd and stable are the source's end offset and last stable offset in the last call of [Job.CheckSource].
	// sourceEnd is 0 if that call found no lag.
	sourceEnd, stable int64

	// cause is the last error from [Job.ExplainDelay], or nil, and causeAt is the time of that call. The partition has
	// had a cause without interruption since causeSince.
	cause               error
	causeAt, causeSince time.Time
}

func (d *delay) lags() bool { return d.end < d.sourceEnd }

func (d *delay) causeNow(now time.Time) error {
	if now.Sub(d.causeAt) >= delayLasts {
		return nil
	}
	return d.cause
}

// delayOf returns the entry of a partition in o.delays, and adds it if necessary. The caller must hold o.mu.
func (o *observation) delayOf(partition int, now time.Time) *delay {
	if o.delays == nil {
		o.delays = delays{}
	}
	if o.delays[partition] == nil {
		o.delays[partition] = &delay{unmoved: now}
	}
	return o.delays[partition]
}

// pruneDelays removes from o.delays the partitions that have neither a lag nor a cause of delay. The caller must hold
// o.mu.
func (o *observation) pruneDelays(now time.Time) {
	for p, d := range o.delays {
		if !d.lags() && d.causeNow(now) == nil {
			delete(o.delays, p)
		}
	}
	if len(o.delays) == 0 {
		o.delays = nil
	}
}

func (o *observation) noteDelay(partition int, cause error) {
	o.lock()
	defer o.mu.Unlock()
	if cause == nil && o.delays[partition] == nil {
		return
	}

	now := time.Now()
	d := o.delayOf(partition, now)
	if before := d.causeNow(now); before == nil || errors.Is(before, ErrThrottled) != errors.Is(cause, ErrThrottled) {
		d.causeSince = now
	}
	d.cause, d.causeAt = cause, now
}

// noteLags updates the delays from the lags that setLags has just set. It returns the worst stall for the API to show,
// or nil. It also reports whether a lag includes an open transaction: the source must then be polled, because no waker
// is called while the transaction stays open.
func (o *observation) noteLags(logs *logcheck.Logs) (_ *logcheck.Stall, meetsTransaction bool) {
	o.lock()
	defer o.mu.Unlock()

	now := time.Now()
	for _, lag := range o.lags.lags {
		p := lag.Partition
		if (lag.Lag == 0 || !logs.Mirror.Exists) && o.delays[p] == nil { // a server need not describe the mirror topic
			continue
		}

		d := o.delayOf(p, now)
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
	o.pruneDelays(now)
	return o.delays.worst(now), meetsTransaction
}

// explainStall returns err, the error of a Drain. If that is a plain [store.ErrNotYet] and a partition is stalled, it
// adds the stall as a reason for the API. It does so at once for a stuck partition, which has got no record for
// stuckAfter. For other stalls it waits until the drain has lasted [Options].Timeout, because a throttled copy still
// advances, and the reason of a verb counts as a failure.
func (d *duty) explainStall(err error) error {
	if !errors.Is(err, store.ErrNotYet) || shared.HasReason(err) {
		return err
	}

	o := d.observed
	o.lock()
	stall := o.delays.worst(time.Now())
	o.mu.Unlock()

	held := logcheck.Decide(&logcheck.Case{Verb: d.mirror.State.Verb, Stall: stall})
	if held == nil || stall.Kind != logcheck.Stuck && time.Since(o.lastDraining().began) < d.host.opts.Timeout {
		return err
	}
	return fmt.Errorf("%w: %w", stalledBy(held.Reason), err)
}

// noteCopied updates the delays from ends, the mirror topic's end offsets, between two calls of [Job.CheckSource]. It
// returns the worst stall for the API to show, or nil. While a partition is stuck or failing, its lag can't have
// shrunk, so noteCopied keeps the lags from expiring.
func (o *observation) noteCopied(ends []int64) *logcheck.Stall {
	o.lock()
	defer o.mu.Unlock()

	now := time.Now()
	for p, d := range o.delays {
		if p < len(ends) && ends[p] > d.end {
			d.end, d.unmoved = ends[p], now
		}
	}
	o.pruneDelays(now)

	worst := o.delays.worst(now)
	if worst != nil && worst.Kind >= logcheck.Stuck && o.lags.lasts > 0 {
		o.lags.lasts = now.Sub(o.lags.at) + lagsLast
	}
	return worst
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
	s := logcheck.Stall{Offset: d.end, IsThrottled: errors.Is(cause, ErrThrottled)}
	switch {
	case cause != nil && !s.IsThrottled:
		s.Kind, s.Cause = logcheck.Failing, reasonOfDelay(cause)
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

// reasonOfDelay returns what the API may show of a cause. Only the text of a [Stalled] error is meant for users.
func reasonOfDelay(cause error) *logcheck.Reason {
	switch stalled, isStalled := errors.AsType[*shared.StalledError](cause); {
	case isStalled:
		return &logcheck.Reason{Code: stalled.Reason, Text: stalled.Text()}
	case errors.Is(cause, store.ErrPeerRefused):
		return &logcheck.Reason{Code: link.TaskAuthenticationError, Text: "the source rejects the login"}
	case errors.Is(cause, store.ErrPeerUnreachable):
		return &logcheck.Reason{Code: link.TaskInternalError, Text: "its leader does not answer"}
	case errors.Is(cause, store.ErrNotYet):
		return &logcheck.Reason{Code: link.TaskUnknownTopicOrPartition, Text: "its leader rejects the reads as outdated"}
	}
	return &logcheck.Reason{Code: link.TaskInternalError, Text: "the reads fail; the server's health check has the error"}
}

// stallFailure returns an error for [Status].Failures if a partition has been stuck or failing for stallAlarmAfter, and
// the time when that began. Of several such partitions, it describes the one that began first. If there is none, the
// error is nil.
func (o *observation) stallFailure(now time.Time) (since time.Time, failure error) {
	o.lock()
	defer o.mu.Unlock()

	for p, d := range o.delays {
		s, began := d.stall(now), d.unmoved
		s.Partition = p
		if s.Kind == logcheck.Failing && (!d.lags() || d.causeSince.Before(began)) {
			began = d.causeSince
		}
		if s.Kind >= logcheck.Stuck && now.Sub(began) >= stallAlarmAfter && (failure == nil || began.Before(since)) {
			since, failure = began, errors.Join(errors.New(s.Describe()), d.causeNow(now))
		}
	}
	return since, failure
}

// stallWatchPeriod is how often [duty.watchStall] reads the end offsets of a mirror topic that has a lag, while its
// Fetch runs without calling [Job.CheckSource].
const stallWatchPeriod = 10 * time.Second

// watchStall looks for stalled partitions in the background, until stop is called. It lets the API show a reason even
// if a Fetch neither returns nor calls [Job.CheckSource].
func (d *duty) watchStall(ctx context.Context, a *scheduler.Attempt) (stop func()) {
	// held is a lock that the timer's function holds while it runs. It is a channel because that function waits for the
	// store, and waiting for a mutex in stop would halt the virtual time of testing/synctest.
	held := make(chan struct{}, 1)
	isStopped := false

	var timer *time.Timer
	held <- struct{}{}
	defer func() { <-held }()
	timer = time.AfterFunc(stallWatchPeriod, func() {
		held <- struct{}{}
		defer func() { <-held }()
		if isStopped {
			return
		}

		err := a.CatchPanic(ctx, func() error { return d.lookForStall(ctx) })
		if err = shared.IgnoreOvertaken(err); err != nil && ctx.Err() == nil {
			a.Log(ctx, slog.LevelWarn, "the progress of a copy was not checked", slog.Any("error", err))
		}
		timer.Reset(stallWatchPeriod)
	})

	return func() {
		held <- struct{}{}
		defer func() { <-held }()
		isStopped = true
		timer.Stop()
	}
}

func (d *duty) lookForStall(ctx context.Context) error {
	if !d.observed.lagsUnchecked() {
		return nil
	}
	ends, err := d.localEnds(ctx)
	if err != nil || ends == nil {
		return err
	}

	held := logcheck.Decide(&logcheck.Case{Stall: d.observed.noteCopied(ends)})
	d.observed.noteStall(held)
	return d.showObstacle(ctx)
}

// lagsUnchecked reports whether [duty.watchStall] must read the mirror topic's ends itself. That is so if a partition
// has a lag or was named in [Job.ExplainDelay], the last call of [Job.CheckSource] was at least half of
// stallWatchPeriod ago, and the Fetch has not succeeded since.
func (o *observation) lagsUnchecked() bool {
	o.lock()
	defer o.mu.Unlock()
	return o.delays != nil && !o.lags.promised && time.Since(o.lags.at) >= stallWatchPeriod/2
}

// noteStall notes held, a stall that was found between two calls of [Job.CheckSource], as the topic's [obstacle]; nil
// means that there is no stall. It keeps an obstacle that is not a stall, because only CheckSource can tell whether
// that has ended.
func (o *observation) noteStall(held *logcheck.HoldUp) {
	o.lock()
	isOther := o.obstacle != nil && !logcheck.IsStall(o.obstacle.reason.Text)
	o.mu.Unlock()

	if !isOther {
		o.noteObstacle(held)
	}
}

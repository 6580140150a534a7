package host

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// CheckGap is for a server that has set [Options].ChecksGaps. Fetch and Drain call it before they advance over an offset
// at which the source has no record, and return its error. Markers and aborted records are no gaps.
//
// Kafka removes a tombstone after delete.retention.ms. So if the mirror topic of a compacted source has been behind for
// longer, a gap may have been a deletion that it never gets. CheckGap stores that as a suspected loss.
// Without ChecksGaps, [Job.CheckSource] assumes a gap whenever records are missing after that time, but allows at least
// 10 seconds.
//
// Call it whatever the source's cleanup.policy is: compaction may have been switched on and off during a pause. A gap
// shows that if the source has a TombstoneRetention, and the copy has passed the ends at which this call of [Run] first
// saw the source without compaction.
func (j *Job) CheckGap(ctx context.Context) error {
	if j.checks == nil {
		return ErrOvertaken
	}

	state := j.Mirror.Copy
	state.Losses = j.duty.observed.suspectAtGap(&state)
	if state.Losses != j.Mirror.Copy.Losses {
		return j.reportCopy(ctx, state)
	}
	j.warnOfUnseenConfigs(ctx)
	return nil
}

// warnOfUnseenConfigs is for a gap that the known configs of the source make harmless. It may have been a tombstone if
// they were changed and put back while the source was not read. That looks like any compaction, so it is no loss.
func (j *Job) warnOfUnseenConfigs(ctx context.Context) {
	isKnown := j.Mirror.Copy.LossKind().HoldsUp(link.ReverseAndStart)
	if !isKnown && j.duty.observed.lacksUnwatchedRecords() && j.duty.host.gapWarnings.Allow(j.Link.Name, time.Now()) {
		j.attempt.Log(ctx, slog.LevelWarn, "compacted sources of a link were not watched for a while; if their cleanup.policy or "+
			"delete.retention.ms was changed and put back meanwhile, create the mirror topics again, because they may have deleted keys")
	}
}

// logLosses tells what a report has changed about the losses of the job's topic.
func (j *Job) logLosses(ctx context.Context, after *store.Mirror) {
	before := &j.Mirror
	if after.Copy.Loss != "" && after.Copy.Loss != before.Copy.Loss {
		j.attempt.Log(ctx, slog.LevelWarn, "a mirror topic is incomplete, and can't be promoted or reversed",
			slog.String("kind", string(after.Copy.LossKind())), slog.String("reason", after.Copy.Loss))
	}
	if after.State.Status != before.State.Status {
		j.attempt.Log(ctx, slog.LevelWarn, "a reversal is given up because of a loss; the source topic becomes writable again")
	}

	if l := after.Copy.Losses; passedCount(l) > passedCount(before.Copy.Losses) && j.duty.host.passWarnings.Allow(j.Link.Name, time.Now()) {
		j.attempt.Log(ctx, slog.LevelWarn, "consumers of a mirror topic have missed records that the source removed before they were copied; no verb is held up",
			slog.Int("partition", l.Passed.Partition), slog.Int64("from", l.Passed.From), slog.Int64("before", l.Passed.To))
	}
}

// warnOfLossAtStop is for a duty that was reported. A STOPPED topic shows no loss, and an operator may never have seen one
// that was found during the verb. So each such topic gets a warning.
func (d *duty) warnOfLossAtStop(ctx context.Context, a *scheduler.Attempt) {
	state := &d.mirror.Copy
	if kind := state.LossKind(); kind != "" && (d.Kind == fsm.Drain || d.Kind == fsm.StopLocally) {
		a.Log(ctx, slog.LevelWarn, "a mirror topic stops without some records that its source once had",
			slog.String("kind", string(kind)), slog.Int64("passed", passedCount(state.Losses)))
	}
}

func passedCount(l *store.Losses) int64 {
	if l == nil {
		return 0
	}
	return l.Passed.Count
}

// noteProgress takes logs that were just read, and updates the losses and the fields about compaction in s, which
// follows stored. Unless the server checks gaps, the source is assumed to have one wherever the mirror topic is behind.
func (o *observation) noteProgress(logs *logcheck.Logs, stored, s *store.CopyState, followsStart, checksGaps bool) {
	o.lock()
	defer o.mu.Unlock()

	now, c := time.Now(), &o.progress
	o.endSleep()
	c.NoteEarlierCopy(logs, stored)
	c.Note(logs, s, followsStart, now)
	if now.Sub(o.watched) > logcheck.MinTombstoneRetention && c.IsBehind() && logs.HasRecords() {
		o.unwatchedUntil = now
	}
	o.watched = now

	s.CaughtUp, s.Compacted, s.TombstoneRetention = time.Time{}, c.Compacted, c.Retention
	if c.Compacted {
		s.CaughtUp = c.CaughtUp()
	}
	s.Losses = c.NoteHoles(logs, s, followsStart)
	if !checksGaps {
		s.Losses = c.SuspectIfBehind(s, now)
	}
}

func (o *observation) suspectAtGap(s *store.CopyState) *store.Losses {
	o.lock()
	defer o.mu.Unlock()
	return o.progress.SuspectAtGap(s, time.Now())
}

// lacksUnwatchedRecords reports whether the topic has yet to copy records that came while the source was not read.
func (o *observation) lacksUnwatchedRecords() bool {
	o.lock()
	defer o.mu.Unlock()
	return !o.unwatchedUntil.IsZero() && !o.progress.CaughtUp().After(o.unwatchedUntil)
}

// noteSleep notes that a Fetch has copied all records, and is not called again until the source changes.
func (o *observation) noteSleep() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.sleeps = true
	if o.findings != nil && !o.lags.doubted {
		o.delays = nil
	}
}

// endSleep needs the lock.
func (o *observation) endSleep() {
	if o.sleeps && o.findings != nil {
		o.watched = time.Now()
		o.progress.NoteUnchanged(o.watched)
	}
	o.sleeps = false
}

// endCopying notes that no further check follows, so a topic that was not woken counts as caught up until now. It needs
// the lock.
func (o *observation) endCopying() {
	o.sleeps = o.rests.Swap(false) || o.sleeps
	o.endSleep()
}

var errOverrun = fmt.Errorf("%s: the source keeps removing records before they are copied, and the mirror topic has not "+
	"caught up for five minutes; raise the retention of the source, or the speed of the link", link.LossPassed)

// overrunFailure returns nil unless records keep passing. It then returns since when.
func (o *observation) overrunFailure() (since time.Time, failure error) {
	o.lock()
	defer o.mu.Unlock()

	if since = o.progress.OverrunSince(time.Now()); since.IsZero() {
		return since, nil
	}
	return since, errOverrun
}

// renewal is a time at which the mirror topic of a compacted source was caught up, and which the store lacks.
type renewal struct {
	link, topic string
	revision    kv.Revision
	caughtUp    time.Time
}

// appendRenewal appends the renewal of a topic whose copying has ended, if it has one.
func (all *observations) appendRenewal(list []renewal, topic string) []renewal {
	all.mu.Lock()
	o := all.byTopic[topic]
	all.mu.Unlock()
	if o == nil {
		return list
	}

	o.mu.Lock()
	defer o.mu.Unlock()
	o.endCopying()
	if o.findings == nil || !o.progress.Compacted {
		return list
	}
	return append(list, renewal{link: o.linkName, topic: topic, revision: kv.Revision(o.revision.Load()), caughtUp: o.progress.CaughtUp()})
}

// renewalTime limits how long the renewals delay the end of Run.
const renewalTime = 2 * time.Second

// renewCaughtUp stores when the topics were last caught up, at the end of Run. The stored time can be a quarter of
// delete.retention.ms old, so the next process would suspect a loss after a shorter outage.
func (h *host) renewCaughtUp(ctx context.Context, renewals []renewal) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), renewalTime)
	defer cancel()

	var failure atomic.Pointer[error]
	pacing.ForEach(len(renewals), maxReports, func(i int) {
		r := &renewals[i]
		if err := shared.IgnoreOvertaken(shared.MarkOvertaken(h.seam.RenewCaughtUp(ctx, r.link, r.topic, r.revision, r.caughtUp))); err != nil {
			failure.Store(&err)
		}
	})
	if err := failure.Load(); err != nil {
		h.opts.Logger.LogAttrs(ctx, slog.LevelWarn, "it was not stored for all compacted mirror topics that they have been caught up until now, "+
			"so a shorter outage can count as a suspected loss", slog.Any("error", *err))
	}
}

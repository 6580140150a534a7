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

// CheckGap is for a server that has set [Options].ChecksGaps. Fetch and Drain call it before they advance over an
// offset at which the source has no record, and return its error. Markers and aborted records are no gaps.
//
// Kafka removes a tombstone after delete.retention.ms. So if the mirror topic of a compacted source has been behind for
// longer, a gap may have been a deletion that it never gets. CheckGap stores that as a suspected loss.
// Without ChecksGaps, [Job.CheckSource] assumes a gap whenever records are missing after that time, but allows at least
// 10 seconds.
//
// Call it whatever the source's cleanup.policy is: compaction may have been switched on and off during a pause. A gap
// counts as a sign of such compaction if the source has a TombstoneRetention, and the copy has passed the end offsets
// that the source had when this call of [Host.Run] first saw it without compaction.
//
// CheckGap uses the shortest delete.retention.ms that the host has seen since the last complete copy, or the present
// value if the host has seen no compaction since. Old gaps, such as those of a first copy, are no loss. The time of the
// last complete copy is stored every quarter of delete.retention.ms, at most once a minute, and when Run ends. So after
// a crash, a shorter outage can count as a suspected loss too.
//
// The host logs a warning when a copy meets a gap after a restart, or after more than 10 seconds without a description
// of the source. Without [Options].ChecksGaps, that applies only to a compacted source.
func (j *Job) CheckGap(ctx context.Context) error { return j.checkGap(ctx, nil) }

// checkGap is CheckGap, and also suspects recopied: the ranges with a gap that are copied again after a repair.
func (j *Job) checkGap(ctx context.Context, recopied []store.Loss) error {
	if j.checks == nil {
		return ErrOvertaken
	}

	state := j.Mirror.Copy
	state.Losses = j.duty.observed.suspectAtGap(&state, recopied)
	if state.Losses != j.Mirror.Copy.Losses {
		return j.reportCopy(ctx, state)
	}
	if recopied != nil { // an operator may have accepted the job's suspicion before this repair
		return j.Check(ctx)
	}
	j.warnOfUnseenConfigs(ctx)
	return nil
}

// warnOfUnseenConfigs is called at a gap that is no loss by the known configs of the source. It logs a warning if the
// topic is copying records that the source got while the host did not read its configs. The gap may then have been a
// tombstone, if those configs were changed and put back meanwhile. That looks like any compaction, so it does not count
// as a loss.
func (j *Job) warnOfUnseenConfigs(ctx context.Context) {
	isKnown := j.Mirror.Copy.LossKind().HoldsUp(link.ReverseAndStart)
	if !isKnown && j.duty.observed.lacksUnwatchedRecords() && j.duty.host.gapWarnings.Allow(j.Link.Name, time.Now()) {
		j.attempt.Log(ctx, slog.LevelWarn, "compacted sources of a link were not watched for a while; if their cleanup.policy or "+
			"delete.retention.ms was changed and put back meanwhile, create the mirror topics again, because they may have deleted keys")
	}
}

// logLosses logs warnings about the losses that a report has just added to the job's topic, and about a reversal that
// they have ended. after is the mirror topic as that report has stored it.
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

// warnOfLossAtStop logs a warning if a Drain or a Stop has ended the mirroring of a topic that has a loss. The API
// shows no loss for a STOPPED topic, so an operator might never see a loss that was found during the verb.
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

// noteProgress updates the losses and the fields about compaction in s, from the logs of a call of [Job.CheckSource].
// stored is the state in the store, and s becomes its next version. followsStart is set if the mirror topic has the
// retention of its source. checksGaps is set if the data plane calls [Job.CheckGap]; otherwise any records that the
// mirror topic still lacks are assumed to include a gap.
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

func (o *observation) suspectAtGap(s *store.CopyState, recopied []store.Loss) *store.Losses {
	o.lock()
	defer o.mu.Unlock()
	s.Losses = o.progress.SuspectRecopied(s, recopied)
	return o.progress.SuspectAtGap(s, time.Now())
}

// lacksUnwatchedRecords reports whether the mirror topic may still lack records that the source got while the host did
// not check it, as during a pause, an outage or a restart.
func (o *observation) lacksUnwatchedRecords() bool {
	o.lock()
	defer o.mu.Unlock()
	return !o.unwatchedUntil.IsZero() && !o.progress.CaughtUp().After(o.unwatchedUntil)
}

// noteSleep notes that a Fetch has copied all records, and is not called again until the server wakes it; see
// [Job.Waker].
func (o *observation) noteSleep() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.sleeps = true
	if o.findings != nil && !o.lags.doubted {
		o.delays = nil
	}
}

// endSleep ends the wait for a wake that noteSleep has noted, if there is one. The server would have woken the Fetch
// for any change of the source, so the topic counts as caught up, and its source as checked, until now. The caller must
// hold o.mu.
func (o *observation) endSleep() {
	if o.sleeps && o.findings != nil {
		o.watched = time.Now()
		o.progress.NoteUnchanged(o.watched)
	}
	o.sleeps = false
}

// endCopying notes that no duty copies the topic any more. If its Fetch had copied all records and was waiting for a
// wake, with or without a timer, the topic counts as caught up until now. The caller must hold o.mu.
func (o *observation) endCopying() {
	o.sleeps = o.rests.Swap(false) || o.sleeps
	o.endSleep()
}

var errOverrun = fmt.Errorf("%s: the source keeps removing records before they are copied, and the mirror topic has not "+
	"caught up for five minutes; raise the retention of the source, or the speed of the link", link.LossPassed)

// overrunFailure returns an error if the source keeps removing records before they are copied, and the time when that
// began. Otherwise the error is nil.
func (o *observation) overrunFailure() (since time.Time, failure error) {
	o.lock()
	defer o.mu.Unlock()

	if since = o.progress.OverrunSince(time.Now()); since.IsZero() {
		return since, nil
	}
	return since, errOverrun
}

// renewal is the last time at which the mirror topic of a compacted source was caught up. renewCaughtUp stores it when
// Run ends.
type renewal struct {
	link, topic string
	revision    kv.Revision
	caughtUp    time.Time
}

// appendRenewal notes that the copying of a topic ends, and appends its [renewal] to list if its source is compacted.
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

// renewalTime limits how long [host.renewCaughtUp] may write to the store, because that delays the end of Run.
const renewalTime = 2 * time.Second

// renewCaughtUp stores, at the end of Run, when the mirror topics of compacted sources were last caught up. The stored
// time can be a quarter of delete.retention.ms old, so the next process would otherwise suspect a loss after too short
// an outage.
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

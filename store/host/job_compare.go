package host

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// A restore truncates a topic and fills it again, and that topic can be the source of further mirror topics. Both steps
// can happen between two calls of Fetch. Leader epochs reveal such a truncation. Without epochs only the records do, so
// they are compared again whenever the source may have changed.

const (
	// compareEvery is how often the records of a mirror topic without leader epochs are compared with the source's
	// while the source's ends don't change. The source may have been truncated and have grown to the same ends again.
	compareEvery = 2 * time.Minute
	// comparisonShare limits the cost of comparing records. A comparison that may be postponed begins no sooner after
	// the start of the last one than comparisonShare times the duration of that one.
	comparisonShare = 10
)

// comparison describes the last comparison of records that found the mirror topic to be a prefix of its source.
type comparison struct {
	sourceEnds []int64
	at         time.Time
	// next is the time until which a further comparison is postponed, if [Job.mayPutOffComparison] allows that. isOwed
	// is set if one has been postponed, and so must still be made.
	next   time.Time
	isOwed bool
	// kind is the kind of the duty that made the comparison, and hadWaker is set if that duty called [Job.Waker]. The
	// server may have announced a truncation by waking that duty just as a duty of another kind replaced it. The new
	// duty gets no such wake, so it must compare again.
	kind     fsm.DutyKind
	hadWaker bool
	// hadLowerEpoch is set if the source answered with a lower leader epoch than the mirror topic's last one, so that
	// only the records showed that it was not truncated.
	hadLowerEpoch bool
}

// checkSameRecords returns an error of [Failed] if [Options].PrefixOfSource finds that the mirror topic has other
// records than its source. It does not call that function while the last [comparison] is still valid, or if the next
// one may be postponed.
func (j *Job) checkSameRecords(ctx context.Context, logs *logcheck.Logs) error {
	h, observed := j.duty.host, j.duty.observed
	period, last := observed.lastComparison()
	lowerEpoch := logs.LowerEpoch()
	if last != nil && !j.isOutdated(last, logs) && (last.hadLowerEpoch || lowerEpoch == nil) {
		return nil
	}
	if last != nil && time.Until(last.next) > 0 && j.mayPutOffComparison(logs) && lowerEpoch == nil {
		owed := *last
		owed.isOwed = true
		observed.noteCompared(period, &owed)
		return nil
	}

	began := time.Now()
	switch {
	case !logs.Mirror.Exists || !logs.HasRecords():
	case h.opts.PrefixOfSource == nil:
		h.warnOnce("a mirror topic has records that are not compared with its source; set Options.PrefixOfSource", slog.String("topic", j.Mirror.Topic))
	default:
		if logs.Source.Compacted && !logs.EpochsShowCuts() && lowerEpoch == nil {
			h.warnOnce("a mirror topic of a compacted source lacks TopicInfo.Epochs, so compaction can hide records that the source has lost",
				slog.String("topic", j.Mirror.Topic))
		}
		ctx, cancel := context.WithTimeout(ctx, h.opts.Timeout)
		defer cancel()

		switch same, err := h.opts.PrefixOfSource(ctx, j); {
		case err != nil:
			return fmt.Errorf("comparison with the source topic: %w", j.explainLateComparison(ctx, err))
		case !same:
			return Failed(link.MirrorUnexpectedTruncation, errors.New("the mirror topic has other records than its source"))
		case lowerEpoch != nil && (last == nil || !last.hadLowerEpoch):
			j.attempt.Log(ctx, slog.LevelWarn, "a compacted source lacks the epoch of the last copied records, as a new replica does; the records that both "+
				"logs have agree, so the copying goes on, but an unclean election would look the same", slog.Any("epochs", lowerEpoch))
		}
	}

	if err := ctx.Err(); err != nil { // the job was canceled, so its result may be older than the last interruption
		return err
	}
	observed.noteCompared(period, &comparison{
		sourceEnds: slices.Clone(logs.Source.EndOffsets), at: began, next: began.Add(comparisonShare * time.Since(began)),
		kind: j.Duty.Kind, hadWaker: j.attempt.HasWaker(), hadLowerEpoch: lowerEpoch != nil,
	})
	return nil
}

// explainLateComparison returns err, the error of a comparison of records. If err only says that ctx has run out of
// time, the result has a reason that names the limit.
func (j *Job) explainLateComparison(ctx context.Context, err error) error {
	isLate := errors.Is(ctx.Err(), context.DeadlineExceeded) && errors.Is(err, context.DeadlineExceeded)
	if !isLate || shared.HasReason(err) || shared.IsPeerError(err) {
		return err
	}
	return Stalled(link.TaskInternalError, fmt.Errorf("the records were not compared with the other cluster's within %v (%w); "+
		"if the network or the log is that slow, raise host.Options.Timeout", j.duty.host.opts.Timeout, ctx.Err()))
}

// isOutdated reports whether the records must be compared again, because the source may have been truncated unnoticed
// since the comparison c. That is never so if leader epochs would show the truncation, or if the server can't compare
// records. Otherwise it is so if the source has other ends, if c is older than compareEvery, if a comparison was
// postponed, or if consumer offsets wait for one. It is also so in each call that uses [Job.Waker], because the server
// wakes Fetch for a truncation too. A [Host] compares again whenever the kind of duty changes, as at each step of a
// reversal, because the source may have the same ends again.
func (j *Job) isOutdated(c *comparison, logs *logcheck.Logs) bool {
	if logs.EpochsShowCuts() || j.duty.host.opts.PrefixOfSource == nil {
		return false
	}
	isNextDuty := c.kind != j.Duty.Kind
	if isNextDuty && (c.hadWaker || j.duty.host.isStrict()) || j.duty.sync.AwaitsCheck() {
		return true
	}
	return c.isOwed || !slices.Equal(c.sourceEnds, logs.Source.EndOffsets) || j.attempt.HasWaker() || time.Since(c.at) >= compareEvery
}

// mayPutOffComparison reports whether records may be copied before an outdated comparison is repeated. Without that, a
// server that compares whole logs would have hardly any time left to copy. A comparison is never postponed:
//
//   - in a Synchronize, which runs before the fence of a reversal, so that no producer waits for the comparison;
//   - by a [Host];
//   - if the source has epochs, and consumer offsets wait for the comparison.
func (j *Job) mayPutOffComparison(logs *logcheck.Logs) bool {
	holdsUpOffsets := logs.Source.Epochs != nil && j.duty.sync.AwaitsCheck()
	return j.Duty.Kind != fsm.Synchronize && !j.duty.host.isStrict() && !holdsUpOffsets
}

// lastComparison returns the last comparison of records, or nil if there was none since the copying was last
// interrupted. period is the number of interruptions so far; pass it to noteCompared with the result of a new
// comparison.
func (o *observation) lastComparison() (period uint32, _ *comparison) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.findings == nil {
		return o.period, nil
	}
	return o.period, o.compared
}

// noteCompared keeps c as the last comparison of records. period is what lastComparison returned before that
// comparison. If the copying was interrupted since, a log may have changed, and c is discarded.
func (o *observation) noteCompared(period uint32, c *comparison) {
	o.lock()
	defer o.mu.Unlock()

	if o.period == period {
		o.compared = c
	}
}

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
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// A restore truncates a topic and fills it again, and that topic can be the source of further mirror topics. Both steps
// can happen between two calls of Fetch. Leader epochs reveal such a truncation. Without epochs only the records do, so
// they are compared again whenever the source may have changed.

// comparisonShare limits the cost of comparing records. A comparison that may be postponed begins no sooner after the
// start of the last one than comparisonShare times the duration of that one.
const comparisonShare = 10

// checkSameRecords returns an error of [Failed] if [Options].PrefixOfSource finds that the mirror topic has other
// records than its source. It does not call that function while the last comparison is still valid, or if the next
// one may be postponed.
func (j *Job) checkSameRecords(ctx context.Context, logs *logcheck.Logs) error {
	h, began := j.duty.host, time.Now()
	compared := view(j.duty.observed, condition.View.Compared)
	last, lowerEpoch := compared.Last, logs.LowerEpoch()
	if last != nil && !j.isOutdated(last, logs, began) && (last.HadLowerEpoch || lowerEpoch == nil) {
		return nil
	}
	if last != nil && began.Before(last.Next) && j.mayPutOffComparison(logs) && lowerEpoch == nil {
		owed := *last
		owed.IsOwed = true
		compared.Last = &owed
		j.note(compared)
		return nil
	}

	switch {
	case !logs.Mirror.Exists || !logs.HasRecords():
	case h.opts.PrefixOfSource == nil:
		h.warnOnce("a mirror topic has records that are not compared with its source; set Options.PrefixOfSource", slog.String("topic", j.Mirror.Topic))
	default:
		// A Copier learns a partition's epoch with its next record, so its server has nothing to mend.
		getsEpochs := j.copierCall().copier != nil && logs.Source.Epochs != nil
		if logs.Source.Compacted && !logs.EpochsShowCuts() && lowerEpoch == nil && !getsEpochs {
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
		case lowerEpoch != nil && (last == nil || !last.HadLowerEpoch):
			j.attempt.Log(ctx, slog.LevelWarn, "a compacted source lacks the epoch of the last copied records, as a new replica does; the records that both "+
				"logs have agree, so the copying goes on, but an unclean election would look the same", slog.Any("epochs", lowerEpoch))
		}
	}

	if err := ctx.Err(); err != nil { // the job was canceled, so its result may be older than the last interruption
		return err
	}
	compared.Last = &condition.Comparison{
		SourceEnds: slices.Clone(logs.Source.EndOffsets), At: began, Next: began.Add(comparisonShare * time.Since(began)),
		Kind: j.Duty.Kind, HadWaker: j.attempt.HasWaker(), HadLowerEpoch: lowerEpoch != nil,
	}
	j.note(compared)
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
// records. Otherwise it is so if the source has other ends, if c is old, if a comparison was
// postponed, or if consumer offsets wait for one. It is also so in each call that uses [Job.Waker], because the server
// wakes Fetch for a truncation too. A [Host] compares again whenever the kind of duty changes, as at each step of a
// reversal, because the source may have the same ends again.
func (j *Job) isOutdated(c *condition.Comparison, logs *logcheck.Logs, now time.Time) bool {
	if logs.EpochsShowCuts() || j.duty.host.opts.PrefixOfSource == nil {
		return false
	}
	isNextDuty := c.Kind != j.Duty.Kind
	if isNextDuty && (c.HadWaker || j.duty.host.isStrict()) || j.duty.sync.AwaitsCheck() {
		return true
	}
	return c.IsOwed || !slices.Equal(c.SourceEnds, logs.Source.EndOffsets) || j.attempt.HasWaker() || c.IsOld(now)
}

// mayPutOffComparison reports whether records may be copied before an outdated comparison is repeated. Without that, a
// server that compares whole logs would have hardly any time left to copy. A comparison is never postponed:
//
//   - in a Synchronize, so that a reversal does not end on an outdated comparison;
//   - by a [Host];
//   - if the source has epochs, and consumer offsets wait for the comparison.
func (j *Job) mayPutOffComparison(logs *logcheck.Logs) bool {
	holdsUpOffsets := logs.Source.Epochs != nil && j.duty.sync.AwaitsCheck()
	return j.Duty.Kind != fsm.Synchronize && !j.duty.host.isStrict() && !holdsUpOffsets
}

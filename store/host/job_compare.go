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
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// A restore cuts a topic and fills it again, and that topic can be the source of further mirror topics. Both steps fit
// between two calls of Fetch. Leader epochs show it. Without them, only the records do, so these are compared again
// whenever the source may have changed.

const (
	// compareEvery is for a source that was cut and has the same ends again.
	compareEvery = 2 * time.Minute
	// comparisonShare is the inverse of the share of the time for which a topic's comparisons may hold up its copying.
	comparisonShare = 10
)

// comparison is one that has found a mirror topic to be a prefix of its source.
type comparison struct {
	sourceEnds []int64
	at         time.Time
	// next is the earliest time for a comparison that can be put off. isOwed is set if one was.
	next   time.Time
	isOwed bool
	// kind is that of the duty that has compared. If that had a waker, a call of it is lost when the next duty begins.
	kind     fsm.DutyKind
	hadWaker bool
	// hadLowerEpoch is set if only the records could tell that the source was not cut.
	hadLowerEpoch bool
}

// checkSameRecords returns an error of [Failed] if the mirror topic has records that its source does not have.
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
			return fmt.Errorf("comparison with the source topic: %w", err)
		case !same:
			return Failed(link.MirrorUnexpectedTruncation, errors.New("the mirror topic has other records than its source"))
		case lowerEpoch != nil && (last == nil || !last.hadLowerEpoch):
			j.attempt.Log(ctx, slog.LevelWarn, "a compacted source lacks the epoch of the last copied records, as a new replica does; the records that both "+
				"logs have agree, so the copying goes on, but an unclean election would look the same", slog.Any("epochs", lowerEpoch))
		}
	}

	if err := ctx.Err(); err != nil { // the period may be one that has begun after this job
		return err
	}
	observed.noteCompared(period, &comparison{
		sourceEnds: slices.Clone(logs.Source.EndOffsets), at: began, next: began.Add(comparisonShare * time.Since(began)),
		kind: j.Duty.Kind, hadWaker: j.attempt.HasWaker(), hadLowerEpoch: lowerEpoch != nil,
	})
	return nil
}

// isOutdated reports whether the source may have been cut since a comparison. A server with a waker calls it for a cut.
// A [Host] also compares at each step of a reversal, because the source may have the same ends again.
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

// mayPutOffComparison reports whether records may be copied before an outdated comparison is repeated. A server that
// compares whole logs would hardly copy otherwise. A reversal compares before the fence, where producers don't wait.
// A [Host] never puts one off. With a source that has epochs, consumer offsets would have to wait for it.
func (j *Job) mayPutOffComparison(logs *logcheck.Logs) bool {
	holdsUpOffsets := logs.Source.Epochs != nil && j.duty.sync.AwaitsCheck()
	return j.Duty.Kind != fsm.Synchronize && !j.duty.host.isStrict() && !holdsUpOffsets
}

// lastComparison returns nil unless the records were compared in the present period.
func (o *observation) lastComparison() (period uint32, _ *comparison) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.findings == nil {
		return o.period, nil
	}
	return o.period, o.compared
}

// noteCompared keeps c, unless the copying was interrupted during the comparison.
func (o *observation) noteCompared(period uint32, c *comparison) {
	o.lock()
	defer o.mu.Unlock()

	if o.period == period {
		o.compared = c
	}
}

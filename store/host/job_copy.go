package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// Position says where one partition of a mirror topic begins, and where its copying goes on. Both offsets are
// [store.UnknownOffset] for a partition that must be left as it is for now.
type Position struct {
	// Start is the log start offset that the partition must have: remove the records below it. It follows
	// mirror.start.offset.spec, and then the start of the source topic, unless the mirror topic has a retention of its own.
	Start int64
	// Next is the offset from which to copy. If the log ends below it, move the end there without a record.
	Next int64
}

// Positions returns the position of each partition of the source topic, as the last successful call of
// [Job.CheckSource] has decided it. It is nil if the source had no StartOffsets. The caller owns the slice.
//
// Apply them before you copy, and skip no other records. If the source has removed the next one meanwhile, call
// CheckSource again, which stores the loss.
func (j *Job) Positions() []Position {
	if j.checks == nil {
		return nil
	}
	j.checks.mu.Lock()
	defer j.checks.mu.Unlock()
	return slices.Clone(j.checks.positions)
}

// CheckGap is for a server that has set [Options].ChecksGaps. Fetch and Drain call it before they advance over an offset
// at which the source has no record, and return its error. Markers and aborted records are no gaps.
//
// Kafka removes a tombstone after delete.retention.ms. So if the mirror topic of a compacted source has been behind for
// longer, a gap may have been a deletion that it never gets. CheckGap stores that in [store.CopyState].Loss.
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
	if state.Loss != "" {
		return nil
	}
	if state.Loss = j.duty.observed.missedDeletions(); state.Loss == "" {
		j.warnOfUnseenConfigs(ctx)
		return nil
	}
	return j.reportCopy(ctx, state)
}

// warnOfUnseenConfigs is for a gap that the known configs of the source make harmless. It may have been a tombstone if
// they were changed and put back while the source was not read. That looks like any compaction, so it is no loss.
func (j *Job) warnOfUnseenConfigs(ctx context.Context) {
	if j.duty.observed.lacksUnwatchedRecords() && j.duty.host.gapWarnings.Allow(j.Link.Name, time.Now()) {
		j.attempt.Log(ctx, slog.LevelWarn, "compacted sources of a link were not watched for a while; if their cleanup.policy or "+
			"delete.retention.ms was changed and put back meanwhile, create the mirror topics again, because they may have deleted keys")
	}
}

// checks has what the calls of [Job.CheckSource] have found during one call of the data plane.
type checks struct {
	mu         sync.Mutex
	positions  []Position
	copierCall copierCall
	accepted   bool // a check has succeeded
	blocked    bool // an obstacle lasts
	// logs are the last ones that were accepted. A Fetch keeps none.
	logs logcheck.Logs
}

// minTombstoneRetention keeps the pauses between calls of CheckSource from counting as outages.
const minTombstoneRetention = 10 * time.Second

// recheckAfter returns when a Fetch must be called again although the source has not changed, or 0 for never.
func (j *Job) recheckAfter() time.Duration {
	_, compared := j.duty.observed.lastComparison()
	j.checks.mu.Lock()
	defer j.checks.mu.Unlock()

	switch state := &j.Mirror.Copy; {
	case j.checks.blocked:
		return scheduler.MaxBackoff
	case compared != nil && compared.isOwed:
		return min(max(time.Until(compared.next), fetchInterval), minTombstoneRetention/4)
	case state.Compacted:
		return max(state.TombstoneRetention, minTombstoneRetention) / 4
	}
	return 0
}

// noteChecked remembers logs from which records can be copied.
func (j *Job) noteChecked(logs *logcheck.Logs) {
	c, state, source := j.checks, &j.Mirror.Copy, &logs.Source
	c.mu.Lock()
	defer c.mu.Unlock()

	follows := source.StartOffsets != nil && logcheck.FollowsStart(&j.Link, &j.duty.mirror)
	if source.StartOffsets != nil {
		c.positions = make([]Position, len(source.EndOffsets))
		for p := range c.positions {
			c.positions[p].Start, c.positions[p].Next = logs.Position(p, state, follows)
		}
	}

	observed := j.duty.observed
	found := logcheck.Case{Logs: *logs, Copy: *state, FollowsStart: follows}
	observed.noteAdvance(logs, c.accepted && logcheck.Decide(&found) == nil)
	c.accepted, c.blocked = true, false
	if source.EndOffsets != nil && (logs.Mirror.EndOffsets != nil || !logs.Mirror.Exists) {
		observed.setLags(logs, state)
		found.Stall, c.blocked = observed.noteLags(logs)
	}

	obstacle := logcheck.Decide(&found)
	c.blocked = c.blocked || obstacle != nil
	observed.noteObstacle(obstacle)

	if j.Duty.Kind != fsm.Fetch {
		c.logs = logs.Clone()
		observed.noteTargets(source)
	}
}

// checkCopy stores where the copying begins, and what it has missed. It does so before the log changes, which would
// remove the evidence.
func (j *Job) checkCopy(ctx context.Context, logs *logcheck.Logs) error {
	h, stored, source := j.duty.host, &j.Mirror.Copy, &logs.Source
	switch {
	case source.StartOffsets == nil:
		h.warnOnce("retention, compaction and mirror.start.offset.spec are not checked; set TopicInfo.StartOffsets", slog.String("topic", j.Mirror.Topic))
		return nil
	case len(source.StartOffsets) != len(source.EndOffsets), len(logs.Mirror.StartOffsets) != len(logs.Mirror.EndOffsets),
		logs.Mirror.Exists && logs.Mirror.EndOffsets == nil:
		return fmt.Errorf("%w: both topics need a start and an end for each partition", store.ErrInvalidRequest)
	}

	state := *stored
	if !logcheck.HasBegun(stored) {
		wanted, err := j.wantedOffsets(ctx, logs)
		if err != nil {
			return err
		}
		j.warnOfEarlierLog(ctx, &logs.Mirror)
		state = logs.Begin(state, wanted)
	}

	missedDeletions := j.duty.observed.noteProgress(logs, &state)
	state.Loss = cmp.Or(state.Loss, logs.Missed(&state))
	if !j.checksGaps() {
		state.Loss = cmp.Or(state.Loss, missedDeletions)
		if state.Loss == "" && source.Compacted {
			j.warnOfUnseenConfigs(ctx)
		}
	}

	// After a restart, the stored time is all that is known. It is seldom renewed, because each report ends the Fetch.
	isTimeOld := state.CaughtUp.Sub(stored.CaughtUp) >= max(state.TombstoneRetention/4, time.Minute)
	sameCompaction := state.Compacted == stored.Compacted && state.TombstoneRetention == stored.TombstoneRetention
	if sameCompaction && !isTimeOld && state.Loss == stored.Loss && slices.Equal(state.FirstOffsets, stored.FirstOffsets) {
		return nil
	}
	return j.reportCopy(ctx, state)
}

// warnOfEarlierLog is for a new mirror topic that has a log before its copying begins. Only a [Gate] that has admitted
// the producers can tell their log from a copy whose id an earlier version, or a backup, lacks.
func (j *Job) warnOfEarlierLog(ctx context.Context, log *store.TopicInfo) {
	m := &j.Mirror
	mayBeFormerSource := log.ID == "" && m.State.Attempt > 0
	if log.Exists && m.TopicID == "" && m.Copy.FirstOffsets == nil && !mayBeFormerSource {
		j.attempt.Log(ctx, slog.LevelWarn, "a mirror topic has a log before its first copy; if a client has created it, "+
			"its records may be removed or taken for copies, so create the mirror topic again", slog.Any("ends", log.EndOffsets))
	}
}

func (j *Job) reportCopy(ctx context.Context, state store.CopyState) error {
	m, err := j.cluster.ReportCopy(ctx, j.Duty, state)
	if err == nil && state.Loss != j.Mirror.Copy.Loss {
		j.attempt.Log(ctx, slog.LevelWarn, "a mirror topic is incomplete, and can't be promoted", slog.String("reason", state.Loss))
	}
	return j.duty.afterReport(m, err)
}

// wantedOffsets returns the offsets that mirror.start.offset.spec demands, or nil for the start of the source. The
// spec is only for a new topic: an empty one that a restore has left needs all records.
func (j *Job) wantedOffsets(ctx context.Context, logs *logcheck.Logs) ([]int64, error) {
	m, mirror := &j.Mirror, &logs.Mirror
	isNew := !mirror.Exists || m.TopicID == "" && mirror.ID != "" && !logs.HasRecords()
	if !isNew || m.Copy.FirstOffsets != nil {
		return nil, nil
	}

	spec, invalid := logcheck.SpecOf(&j.Link)
	offsetsAt := j.duty.host.opts.OffsetsAt
	if copier := j.checks.lastCopierCall().copier; offsetsAt == nil && copier != nil {
		offsetsAt = copier.offsetsAtSource
	}
	switch {
	case invalid != nil:
		return nil, stalledBy(invalid)
	case spec == logcheck.Spec{}:
		return nil, nil
	case !spec.Latest && offsetsAt == nil:
		return nil, errNoTimestamps
	}
	if unknown := logs.Unknown(); len(unknown) > 0 {
		return nil, stalledBy(logcheck.Unreadable(unknown[0]))
	}

	readable := logs.Readable()
	wanted := readable
	if !spec.Latest {
		ctx, cancel := context.WithTimeout(ctx, j.duty.host.opts.Timeout)
		defer cancel()

		var err error
		if wanted, err = offsetsAt(ctx, j, spec.Since); err != nil {
			return nil, fmt.Errorf("offsets of mirror.start.offset.spec: %w", err)
		}
	}
	for p := range logs.Source.EndOffsets {
		if p >= len(wanted) || wanted[p] < 0 || readable[p] < 0 {
			return nil, stalledBy(logcheck.Unreadable(p))
		}
		readable[p] = min(readable[p], wanted[p]) // an open transaction is copied whole
	}
	return readable, nil
}

var errNoTimestamps = Stalled(link.TaskMisconfigurationError,
	errors.New("this server can't begin a mirror topic at a timestamp; set mirror.start.offset.spec to earliest or latest"))

func stalledBy(r *logcheck.Reason) error { return Stalled(r.Code, r) }

// noteProgress takes logs that were just read, and updates the fields about compaction in s. It describes the deletions
// that were missed if the source has a gap wherever the mirror topic is behind.
func (o *observation) noteProgress(logs *logcheck.Logs, s *store.CopyState) (missedDeletions string) {
	o.mu.Lock()
	defer o.mu.Unlock()

	now, c := time.Now(), &o.progress
	o.endSleep()
	c.Note(logs, s, now)
	behindSince := c.BehindSince(logs)
	if now.Sub(o.watched) > minTombstoneRetention && !behindSince.IsZero() && logs.HasRecords() {
		o.unwatchedUntil = now
	}
	o.watched = now

	s.CaughtUp, s.Compacted, s.TombstoneRetention = time.Time{}, c.Compacted, c.Retention
	if c.Compacted {
		s.CaughtUp = c.CaughtUp()
	}
	return c.MissedDeletions(behindSince, now, minTombstoneRetention)
}

// missedDeletions describes the deletions that were missed if the source has a gap.
func (o *observation) missedDeletions() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.progress.MissedAtGap(time.Now())
}

// lacksUnwatchedRecords reports whether the topic has yet to copy records that came while the source was not read.
func (o *observation) lacksUnwatchedRecords() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return !o.unwatchedUntil.IsZero() && !o.progress.CaughtUp().After(o.unwatchedUntil)
}

// noteSleep notes that a Fetch has copied all records, and is not called again until the source changes.
func (o *observation) noteSleep() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.sleeps = true
	if !o.lags.doubted {
		o.delays = nil
	}
}

// endSleep needs the lock.
func (o *observation) endSleep() {
	if o.sleeps {
		o.watched = time.Now()
		o.progress.NoteUnchanged(o.watched)
	}
	o.sleeps = false
}

package host

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/tasksync"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// observations has an observation for each mirror topic whose work this process has.
type observations struct {
	mu      sync.Mutex
	byTopic map[string]*observation
	// lacking has, by topic, the mirror topics for which the store has a loss or a reason. [observations.addTo] decides
	// which of them are failures in the [Status].
	lacking map[string]lack
	// copying counts, by link, the topics for which a call of [Job.CheckSource] has succeeded in this process. A link
	// with a count is known to have worked, so the [Status] omits its failures for restartGrace if a restart of a
	// broker may have caused them.
	copying map[string]int
}

// lack is the [Failure] of a mirror topic for which the store has a loss or a reason. mayBeRestart is set if a restart
// of a source broker can cause that reason.
type lack struct {
	Failure
	mayBeRestart bool
	// mayOverrun is set if the topic is being copied, and has skipped records that the source removed before they were
	// copied. If [observation.overrunFailure] finds that this keeps happening, the topic is a failure even if Err is
	// nil.
	mayOverrun bool
	// isStall is set if the reason is a slow or stuck partition. That is a failure only once [observation.stallFailure]
	// finds that a partition has been stuck or failing for long.
	isStall bool
}

// observation is what this process remembers about one mirror topic and its source, mostly from [Job.CheckSource]. It
// outlasts the topic's duties, which all share it.
type observation struct {
	link     link.ID
	linkName string
	// revision is the revision of the mirror topic in the last [store.Work].
	revision atomic.Int64
	tasks    tasksync.Memory
	// rests is set while a Fetch that has copied all records waits for a wake, but will also be called again after the
	// time of [Job.recheckAfter]. Unlike a topic for which sleeps is set, such a topic counts as caught up during the
	// wait only if its copying ends meanwhile.
	rests atomic.Bool
	// hasCopied is set while [observations].copying counts the topic.
	hasCopied atomic.Bool

	mu sync.Mutex
	// period counts the interruptions of the copying; see [observation.noteInterruption]. A [comparison] of records is
	// valid only until the next interruption.
	period uint32
	// sleeps is set while a Fetch that has copied all records waits for a wake, and no timer will call it again. The
	// topic counts as caught up for all that time.
	sleeps bool
	// truncating is set from this process's first attempt of a Truncate until one succeeds. The log may be partly
	// truncated meanwhile, so [duty.checkTruncation] no longer judges the restore by it.
	truncating bool
	// isSuspended is set while no duty copies a topic that has not stopped, as during a pause. A Fetch that was canceled
	// for that reason may still be in [Job.CheckSource]. The lags and the obstacle that it finds are then dropped,
	// because nothing would update them.
	isSuspended bool
	// findings is allocated by the first call of lock, so that an idle topic whose source is never checked needs little
	// memory.
	*findings
}

// findings has the fields of an [observation] that are allocated only when needed. Most are results of
// [Job.CheckSource].
type findings struct {
	lags     lagReading
	progress logcheck.Progress
	// watched is the last time at which the host knew the state of the source: from a call of [Job.CheckSource], or
	// because a waiting Fetch was not woken. unwatchedUntil is the last time at which a check found the mirror topic
	// behind after more than [logcheck.MinTombstoneRetention] without that knowledge, as after a pause, an outage or a
	// restart.
	watched, unwatchedUntil time.Time
	// mismatch is set while the checks find that the source looks replaced or truncated.
	mismatch *mismatch
	// unknown has the partitions whose offsets were unknown in the last check, usually for lack of a leader. When one
	// is known again, the records are compared anew.
	unknown []int
	// obstacle is set if the last check found that something holds up the copy, although Fetch does not fail.
	obstacle *obstacle
	delays   delays
	// copied is the last time at which a running Fetch or Drain had advanced, between two of its checks, in every
	// partition that was behind. A failure gets restartGrace from that time on.
	copied time.Time
	// wait is set while the data plane only returns [store.ErrNotYet], and copies nothing.
	wait *wait
	// draining is set once a promotion or a reversal has begun to drain the topic.
	draining *draining
	// seenID is the topic id from the store, once this process has seen a local log with that id. It proves that the
	// log has existed, so that [Job.checkExists] may take a missing or different log for a deletion.
	seenID string
	// missingSince is the time since when the checks have not found the local log, or nil.
	missingSince *time.Time
	// compared is the last successful comparison of records, or nil if the copying was interrupted since.
	compared *comparison
	// policySynced is when [Job.checkCompaction] last copied the configs of a source that is no longer compacted, or
	// nil if it never has.
	policySynced *time.Time
	// feed reads the source for a [Copier]. It is nil for another data plane.
	feed *feed
}

// lock locks o.mu, and allocates o.findings if necessary.
func (o *observation) lock() {
	o.mu.Lock()
	if o.findings == nil {
		o.findings = &findings{}
	}
}

// mismatch is a series of calls of [Job.CheckSource] in which the source looked replaced or truncated. since is the
// time of the first call, and readings is their number.
type mismatch struct {
	since    time.Time
	readings int
}

// obstacle is something that keeps a mirror topic from being up to date although its Fetch does not fail, such as a
// quota, or a partition without a leader. The API shows its reason once it has lasted fetchReasonAfter.
type obstacle struct {
	since  time.Time
	reason *logcheck.Reason
}

func (all *observations) of(m *store.Mirror) *observation {
	all.mu.Lock()
	defer all.mu.Unlock()

	if o := all.byTopic[m.Topic]; o != nil && o.link == m.LinkID {
		return o
	}
	all.byTopic[m.Topic].closeFeed()
	if all.byTopic == nil {
		all.byTopic = map[string]*observation{}
	}
	all.remove(m.Topic)
	all.byTopic[m.Topic] = &observation{link: m.LinkID, linkName: m.Link}
	return all.byTopic[m.Topic]
}

func (all *observations) forget(m *store.Mirror) {
	all.mu.Lock()
	defer all.mu.Unlock()

	if o := all.byTopic[m.Topic]; o != nil && o.link == m.LinkID {
		o.closeFeed()
		all.remove(m.Topic)
	}
	if all.lacking[m.Topic].Link == m.Link {
		delete(all.lacking, m.Topic)
	}
}

// keepsLags reports whether a topic is writable or failing over. Such a topic shows the last lags of its copying.
func keepsLags(m *store.Mirror) bool { return m.Writable() || m.State.Verb == fsm.FailingOver }

// noteSuspension notes whether the copying of a topic is suspended; copies is set if a duty copies its records. Call it
// before the topic's new duties begin, or the first lags after a resume could be dropped.
func (all *observations) noteSuspension(m *store.Mirror, copies bool) {
	all.mu.Lock()
	defer all.mu.Unlock()

	if o := all.byTopic[m.Topic]; o != nil {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.isSuspended = !copies && !keepsLags(m)
	}
}

// whatRecords is the [Failure].What of a mirror topic that has a loss, or a reason why it is not up to date.
const whatRecords = "records"

// noteWork notes a new version of a mirror topic from [store.Cluster.Work], and whether it has a loss or a reason for
// the [Status]. copies is set if a duty copies the topic's records; otherwise the topic's [feed] is closed.
func (all *observations) noteWork(m *store.Mirror, copies bool) {
	all.mu.Lock()
	defer all.mu.Unlock()

	o := all.byTopic[m.Topic]
	if o != nil {
		o.revision.Store(int64(m.Revision))
	}
	if o != nil && !copies {
		o.closeFeed()
		o.noteIdle(m)
	}

	var text string
	if m.Copy.Loss != "" {
		text = string(m.Copy.LossKind()) + ": " + m.Copy.Loss
	}
	if m.Status == link.MirrorActive {
		text = cmp.Or(text, m.Reason.ErrorMessage, string(m.Reason.ErrorCode))
	}
	mayOverrun := copies && passedCount(m.Copy.Losses) > 0
	if text == "" && !mayOverrun || m.Status == link.MirrorFailed {
		delete(all.lacking, m.Topic)
		return
	}

	if all.lacking == nil {
		all.lacking = map[string]lack{}
	}
	code := m.Reason.ErrorCode
	l := lack{
		Failure:      Failure{What: whatRecords, Link: m.Link, Topic: m.Topic, Attempts: 1},
		isStall:      logcheck.IsStall(text),
		mayBeRestart: m.Copy.Loss == "" && (code == link.TaskUnknownTopicOrPartition || code == link.TaskInternalError),
		mayOverrun:   mayOverrun,
	}
	if text != "" {
		l.Since, l.Err = cmp.Or(all.lacking[m.Topic].Since, time.Now()), errors.New(text)
	}
	all.lacking[m.Topic] = l
}

// addTo adds a failure to status for each topic with a loss or a reason, unless status already has a failure for that
// topic. It omits what is no cause for alarm yet; the fields of [lack] have the cases.
func (all *observations) addTo(status *Status) {
	all.mu.Lock()
	defer all.mu.Unlock()

	failing := map[string]bool{}
	for _, f := range status.Failures {
		failing[f.Topic] = true
	}
	for topic, l := range all.lacking {
		o := all.byTopic[topic]
		switch {
		case failing[topic]:
			continue
		case l.isStall && o != nil:
			l.Since, l.Err = o.stallFailure(time.Now())
		case l.mayBeRestart && all.isInGrace(&l.Failure):
			l.Err = nil
		}
		if l.Err == nil && l.mayOverrun && o != nil {
			l.Since, l.Err = o.overrunFailure()
		}
		if l.Err != nil {
			status.Failures = append(status.Failures, l.Failure)
		}
	}
}

func (all *observations) clear() {
	all.mu.Lock()
	defer all.mu.Unlock()

	for _, o := range all.byTopic {
		o.closeFeed()
	}
	all.byTopic, all.lacking, all.copying = nil, nil, nil
}

// noteIdle notes that no duty copies the records of a topic, and discards what was seen of its source, which would
// become outdated. A topic that stops keeps its lags: they tell how far behind it was at the end.
func (o *observation) noteIdle(m *store.Mirror) {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.endCopying()
	if o.findings == nil {
		return
	}

	o.mismatch, o.obstacle, o.delays = nil, nil, nil
	if m.State.Verb != fsm.Promoting {
		o.draining = nil
	}
	if !keepsLags(m) || o.lags.hasExpired() {
		o.lags = lagReading{}
	}
	o.lags.lasts = 0
	if m.Copy.FirstOffsets == nil {
		o.progress = logcheck.Progress{}
	}
}

// noteMismatch notes that the source looks replaced or truncated. It returns in how many calls of [Job.CheckSource] in
// a row the source has looked so, and for how long.
func (o *observation) noteMismatch() (readings int, lasted time.Duration) {
	o.noteInterruption()
	o.lock()
	defer o.mu.Unlock()

	if o.mismatch == nil {
		o.mismatch = &mismatch{since: time.Now()}
	}
	o.mismatch.readings++
	return o.mismatch.readings, time.Since(o.mismatch.since)
}

func (o *observation) forgetMismatch() {
	o.lock()
	defer o.mu.Unlock()
	o.mismatch = nil
}

// noteMatch notes that the source looks like the log that was copied, apart from the partitions whose offsets are
// unknown. A partition that is known again may have a new leader, so the records must then be compared again.
func (o *observation) noteMatch(unknown []int) {
	o.lock()
	isBack := slices.ContainsFunc(o.unknown, func(p int) bool {
		_, still := slices.BinarySearch(unknown, p)
		return !still
	})
	o.mismatch, o.unknown = nil, unknown
	o.mu.Unlock()

	if isBack {
		o.noteInterruption()
	}
}

// noteObstacle notes the topic's present [obstacle], or that there is none if held is nil.
func (o *observation) noteObstacle(held *logcheck.HoldUp) {
	o.lock()
	defer o.mu.Unlock()

	switch {
	case held == nil || o.isSuspended:
		o.obstacle = nil
	case o.obstacle == nil:
		o.obstacle = &obstacle{since: time.Now(), reason: held.Reason}
	default:
		o.obstacle.reason = held.Reason
	}
}

// obstacleFor returns the reason of the topic's [obstacle], or nil, and for how long the topic has had an obstacle.
func (o *observation) obstacleFor() (*logcheck.Reason, time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()

	if o.findings == nil || o.obstacle == nil {
		return nil, 0
	}
	return o.obstacle.reason, time.Since(o.obstacle.since)
}

// notePresent notes that the mirror topic is not deleted. id is the topic id from the store if the local log has that
// id, and otherwise empty.
func (o *observation) notePresent(id string) {
	o.lock()
	defer o.mu.Unlock()

	o.missingSince = nil
	if id != "" {
		o.seenID = id
	}
}

// noteMissing notes that the local log of the mirror topic was not found, and returns for how long it has been missing.
func (o *observation) noteMissing() time.Duration {
	o.lock()
	defer o.mu.Unlock()

	if o.missingSince == nil {
		o.missingSince = new(time.Now())
	}
	return time.Since(*o.missingSince)
}

func (o *observation) isMissing() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.findings != nil && o.missingSince != nil
}

func (o *observation) hasSeen(id string) bool {
	o.lock()
	defer o.mu.Unlock()
	return o.seenID == id
}

func (o *observation) isTruncating() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.truncating
}

func (o *observation) setTruncating(is bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.truncating = is
}

// noteInterruption notes that the copying was interrupted, for example by a pause or a failure. Either log may have
// changed unseen, so the next call of [Job.CheckSource] compares their records again.
func (o *observation) noteInterruption() {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.period++
	if o.findings != nil {
		o.compared = nil
	}
}

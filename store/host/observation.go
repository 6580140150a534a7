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
	// lacking has the mirror topics that are stored as lacking records, by topic.
	lacking map[string]lack
	// copying counts, by link, the topics whose source this process has read.
	copying map[string]int
}

// lack is the failure of a topic that lacks records.
type lack struct {
	Failure
	mayBeRestart bool
	// mayOverrun is set if records have passed. While they keep passing, that is a failure even if Err is nil.
	mayOverrun bool
	// isStall is set for a reason of the file stall.go, which is a failure only if the topic's delays say so.
	isStall bool
}

// observation is what the duties of a mirror topic have learned, mostly by [Job.CheckSource]. They all share it.
type observation struct {
	link     link.ID
	linkName string
	// revision is that of the mirror topic's last work.
	revision atomic.Int64
	tasks    tasksync.Memory
	// rests is like sleeps, for a Fetch that is called again after a pause even if it is not woken.
	rests atomic.Bool
	// hasCopied is set while [observations].copying counts the topic.
	hasCopied atomic.Bool

	mu sync.Mutex
	// period counts the interruptions of the copying.
	period uint32
	// sleeps is set while a Fetch that has copied all records waits for its waker.
	sleeps bool
	// truncating is set from this process's first attempt of a Truncate until one succeeds.
	truncating bool
	// findings is nil until the first call of lock. That is never for an idle topic whose source is not checked.
	*findings
}

// findings is the large part of an [observation].
type findings struct {
	lags     lagReading
	progress logcheck.Progress
	// watched is when the source was last read. unwatchedUntil is the last reading that found new records after a pause,
	// an outage or a restart.
	watched, unwatchedUntil time.Time
	// mismatch is nil unless the last calls have found another log at the source.
	mismatch *mismatch
	// unknown has the partitions whose offsets the last call did not know.
	unknown []int
	// obstacle is nil unless the last call has found that the topic lacks records which its Fetch does not copy.
	obstacle *obstacle
	delays   delays
	// copied is when a call of the data plane that goes on was last seen to work.
	copied time.Time
	// wait is nil unless the last attempt of the data plane has asked to be repeated.
	wait *wait
	// draining is nil unless a verb has called Drain.
	draining *draining
	// seenID is the stored id of the topic, if the log has had it.
	seenID string
	// missingSince is nil unless the last call has not found that topic.
	missingSince *time.Time
	// compared is nil unless the records were found equal in the present period.
	compared *comparison
	// policySynced is nil, or when the configs were copied for a source that is no longer compacted.
	policySynced *time.Time
	// feed is nil unless a [Copier] reads the source.
	feed *feed
}

// lock locks the mutex, and makes sure that there are findings.
func (o *observation) lock() {
	o.mu.Lock()
	if o.findings == nil {
		o.findings = &findings{}
	}
}

type mismatch struct {
	since    time.Time
	readings int
}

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

// whatRecords is the [Failure].What of a topic that lacks records.
const whatRecords = "records"

// noteWork notes a new state of a mirror topic, and whether a duty copies its records.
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

// addTo adds the topics that lack records to a status, unless it has a failure of their duties.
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

// noteIdle notes that no duty copies the records of a topic, so what was seen of its source gets old. The lags of a
// topic that stops stay: they tell what it had at the end.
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
	if stops := m.Writable() || m.State.Verb == fsm.FailingOver; !stops || o.lags.hasExpired() {
		o.lags = lagReading{}
	}
	o.lags.lasts = 0
	if m.Copy.FirstOffsets == nil {
		o.progress = logcheck.Progress{}
	}
}

// noteMismatch notes that the source looks like another log, and returns how often in a row and for how long it has.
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

// noteMatch notes that the source looks like the log that was copied, but for the unknown partitions. One that is
// known again has another leader, so the records must be compared.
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

// noteObstacle takes an obstacle, or nil if there is none.
func (o *observation) noteObstacle(held *logcheck.HoldUp) {
	o.lock()
	defer o.mu.Unlock()

	switch {
	case held == nil:
		o.obstacle = nil
	case o.obstacle == nil:
		o.obstacle = &obstacle{since: time.Now(), reason: held.Reason}
	default:
		o.obstacle.reason = held.Reason
	}
}

// obstacleFor returns the reason of the obstacle, or nil, and how long there has been one.
func (o *observation) obstacleFor() (*logcheck.Reason, time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()

	if o.findings == nil || o.obstacle == nil {
		return nil, 0
	}
	return o.obstacle.reason, time.Since(o.obstacle.since)
}

// notePresent notes that the topic is not deleted. id is empty unless its log has the stored id.
func (o *observation) notePresent(id string) {
	o.lock()
	defer o.mu.Unlock()

	o.missingSince = nil
	if id != "" {
		o.seenID = id
	}
}

// noteMissing returns for how long the topic has been missing.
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

// noteInterruption notes that the topic is not being copied, so either log may change unseen.
func (o *observation) noteInterruption() {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.period++
	if o.findings != nil {
		o.compared = nil
	}
}

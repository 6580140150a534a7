package fsm

import (
	"slices"
	"strconv"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

// Two statuses of topics that the API has no name for.
const (
	// Absent: there is no topic of that name.
	Absent link.MirrorStatus = "ABSENT"
	// Regular: an ordinary topic. It never was a mirror of this link, or nothing is
	// stored about that any more.
	Regular link.MirrorStatus = "REGULAR"
)

// StopCause is the cause that stopped a mirror topic; the API shows STOPPED in every
// case. The zero value means that the topic is not stopped.
type StopCause uint8

// The causes of a stop.
const (
	NotStopped StopCause = iota
	Promoted
	FailedOver
	Reversed
	// LinkDeleted: the link was deleted by force while the mirror was active.
	LinkDeleted
)

// String returns the cause in words, such as "failed-over". In JSON it is a number.
func (c StopCause) String() string {
	return nameOf(c, "not-stopped", "promoted", "failed-over", "reversed", "link-deleted")
}

// nameOf returns the name of a constant, or its number if it has none.
func nameOf[T ~uint8](n T, names ...string) string {
	if int(n) < len(names) {
		return names[n]
	}
	return strconv.Itoa(int(n))
}

// Underway is the verb that put a topic into its pending status. During a reversal
// both halves have it. The zero value means that no verb is under way.
type Underway uint8

// The verbs that don't end at once.
const (
	Idle Underway = iota
	Promoting
	FailingOver
	ReversingToStart
	ReversingToPause
	Restoring
)

// String returns the verb in words, such as "failing-over". In JSON it is a number.
func (u Underway) String() string {
	return nameOf(u, "idle", "promoting", "failing-over", "reversing-to-start", "reversing-to-pause", "restoring")
}

func (u Underway) reversing() bool { return u == ReversingToStart || u == ReversingToPause }

// MirrorState is the stored state of one topic under a link. Most programs read only Status, Error and Transition. Store
// the other fields too, because reversals and restores depend on them. A step returns a new value, and never changes its
// argument.
//
// The zero MirrorState is invalid: a topic that does not exist has the Status [Absent]. Keep the Sequence and the Attempt
// of a deleted topic as long as a message about that topic may still arrive. No event creates an ordinary topic: change the
// Status from Absent to [Regular], and keep both numbers.
type MirrorState struct {
	// Status is a stored status of the API, [Absent] or [Regular].
	Status link.MirrorStatus
	// Error is the reason why the topic is FAILED; it is empty in other statuses, except during the
	// failover of a topic that is [MirrorState.Interrupted].
	Error link.MirrorError
	// Transition is the error that keeps a pending status from advancing, or empty. A FAILED topic has a Transition only
	// if it is [MirrorState.Interrupted].
	Transition link.TaskErrorCode
	// StopOffsets has one offset for each partition. In STOPPED, these are the log's end offsets at the stop. In
	// PENDING_RESTORE, they are the offsets to truncate to.
	// Copies of the state share the slice, so it must not be modified.
	StopOffsets []int64
	// Sequence tells which cluster's topic stopped last. A topic that stops gets a number above all earlier numbers of both
	// clusters, and a mirror topic inherits the number of its source. If both topics are STOPPED, the topic with the greater
	// number has the valid data. The exception is a topic whose restore was withdrawn: it has the number 0, although it may
	// have the newest records.
	Sequence uint32
	// Attempt identifies the latest reversal on both clusters, and becomes the Sequence if that reversal succeeds. No number is
	// used twice, even after an aborted reversal, so late messages are recognised. A restore sets Attempt to the Sequence of
	// the peer's topic.
	Attempt uint32
	// Unfenced is set from the beginning of a fence until the host reports [EventFenced], if
	// the [Policy] awaits that.
	Unfenced bool
	// PeerFenced is set during a reversal when the peer's topic is read-only.
	PeerFenced bool
	// PeerWaits is set from the beginning of a reversal until the peer has acknowledged
	// how it ended: until then its topic may be read-only.
	PeerWaits bool
	// Verb is the verb under way while the status is pending.
	Verb Underway
	// Cause is the cause of the stop while the status is STOPPED.
	Cause StopCause
}

// Equal reports whether two states have the same fields. Nil and empty StopOffsets are equal.
func (s MirrorState) Equal(other MirrorState) bool {
	isSameStatus := s.Status == other.Status && s.Error == other.Error && s.Transition == other.Transition
	isSameVerb := s.Verb == other.Verb && s.Attempt == other.Attempt
	isSameFence := s.Unfenced == other.Unfenced && s.PeerFenced == other.PeerFenced && s.PeerWaits == other.PeerWaits
	isSameStop := s.Cause == other.Cause && s.Sequence == other.Sequence && slices.Equal(s.StopOffsets, other.StopOffsets)
	return isSameStatus && isSameVerb && isSameFence && isSameStop
}

// HighSequence returns the greatest sequence number in s. A half that reads the state of
// another one for an event passes it on as [MirrorEvent.Sequence].
func (s MirrorState) HighSequence() uint32 { return max(s.Sequence, s.Attempt) }

// NeedsLink reports whether the topic keeps its link in use: it is a mirror topic that is not STOPPED, or the other
// cluster does not know yet that it is. A status that this package does not know counts as in use.
func (s MirrorState) NeedsLink() bool {
	switch s.Status {
	case "", Absent, Regular:
		return false
	case link.MirrorStopped:
		return s.PeerWaits
	}
	return true
}

// Interrupted reports whether the topic is FAILED instead of being restored, or is being failed over from there or
// from a restore that has [Diverged] or [PeerLost]. It has its own records, and has mirrored nothing.
// [EventTruncateAndRestore] repeats the restore, and [EventFailover] withdraws it. The API shows such a FAILED topic with
// the error ILLEGAL_STATE and the reason INVALID_REQUEST_ERROR.
func (s MirrorState) Interrupted() bool {
	return s.Error == link.MirrorIllegalState &&
		(s.Status == link.MirrorFailed && s.Transition == link.TaskInvalidRequest || s.Status == link.MirrorPendingStopped)
}

// markInterrupted makes [MirrorState.Interrupted] true for a topic that is FAILED or PENDING_STOPPED.
func (s *MirrorState) markInterrupted() {
	s.Error = link.MirrorIllegalState
	if s.Status == link.MirrorFailed {
		s.Transition = link.TaskInvalidRequest
	}
}

// Health is whether a link half can reach the other cluster. The zero value means that
// the half does not exist.
type Health string

// The health of a link half. One that has not been probed yet is healthy.
const (
	Healthy     Health = "HEALTHY"
	Unavailable Health = "UNAVAILABLE"
	Failed      Health = "FAILED"
)

// HalfState is all that is stored about the lifecycle of one link half. The zero
// HalfState is a half that does not exist. It is a comparable value.
type HalfState struct {
	Health Health
	// Paused is cluster.link.paused of this half.
	Paused bool
	// Failures counts the failed probes since the last good one, until the link is
	// unavailable.
	Failures int
	// Error is link_error; an empty one means the same as NO_ERROR.
	Error link.LinkError
	// Since is when Health last changed.
	Since time.Time
}

// Exists reports whether the link half exists.
func (s HalfState) Exists() bool { return s.Health != "" }

// TaskStatus is all that is stored about one task of a link half. The zero value is
// invalid: a task whose feature is switched off is NOT_CONFIGURED. It is a comparable
// value.
type TaskStatus struct {
	// State is ACTIVE, IN_ERROR or NOT_CONFIGURED. [DisplayTask] returns the other
	// states of the API.
	State link.TaskState
	// Error and Message are the reason why the task is IN_ERROR, or the part that an
	// ACTIVE task skips because it can't do it.
	Error   link.TaskErrorCode
	Message string
}

// DisplayLink returns the link_state that the API shows: FAILED wins over
// PAUSED, PAUSED over UNAVAILABLE (inferred). It is empty for a half that does
// not exist.
func DisplayLink(l HalfState) link.LinkState {
	switch {
	case !l.Exists():
		return ""
	case l.Health == Failed:
		return link.LinkFailed
	case l.Paused:
		return link.LinkPaused
	case l.Health == Unavailable:
		return link.LinkUnavailable
	}
	return link.LinkActive
}

// DisplayMirror returns the mirror_status that the API shows for a stored status
// while the link is in state l: a link that is not ACTIVE hides the status
// of its mirror topics, except STOPPED, FAILED, PAUSED and statuses that this
// package does not know. Partitions always show the stored status (observed).
func DisplayMirror(stored link.MirrorStatus, l HalfState) link.MirrorStatus {
	if stored == link.MirrorStopped || stored == link.MirrorFailed || stored == link.MirrorPaused || !stored.Stored() {
		return stored
	}
	switch DisplayLink(l) {
	case link.LinkFailed:
		return link.MirrorLinkFailed
	case link.LinkPaused:
		return link.MirrorLinkPaused
	case link.LinkUnavailable:
		return link.MirrorSourceUnavailable
	}
	return stored
}

// DisplayTask returns the state of a task that the API shows: a link that is
// failed, paused or unavailable hides it (inferred for tasks that are
// not configured or in error).
func DisplayTask(t link.TaskState, l HalfState) link.TaskState {
	switch DisplayLink(l) {
	case link.LinkFailed:
		return link.TaskLinkFailed
	case link.LinkPaused:
		return link.TaskLinkPaused
	case link.LinkUnavailable:
		return link.TaskLinkUnavailable
	}
	return t
}

// Category returns the category under which category_counts counts a displayed status;
// [link.CategoryUnknown] for an unknown one. The service's own mapping is undocumented;
// this one is inferred from the names.
func Category(displayed link.MirrorStatus) link.StateCategory {
	switch displayed {
	case link.MirrorActive:
		return link.CategoryActive
	case link.MirrorPaused, link.MirrorLinkPaused:
		return link.CategoryPaused
	case link.MirrorFailed, link.MirrorLinkFailed, link.MirrorSourceUnavailable:
		return link.CategoryInError
	case link.MirrorPendingStopped, link.MirrorPendingSynchronize, link.MirrorPendingMirror,
		link.MirrorPendingSetupForRestore, link.MirrorPendingRestore:
		return link.CategoryPending
	case link.MirrorStopped, Absent, Regular:
		return link.CategoryNotApplicable
	}
	return link.CategoryUnknown
}

// Writable reports whether producers may write to a topic with this stored
// status: only to ordinary and STOPPED topics (observed for ACTIVE).
func Writable(stored link.MirrorStatus) bool {
	return stored == Regular || stored == link.MirrorStopped
}

// Fetching reports whether a topic with this stored status copies records from
// its source while the link is active. One that is PENDING_STOPPED does so unless
// it is failing over, which only [MirrorDuties] takes into account.
func Fetching(stored link.MirrorStatus) bool {
	switch stored {
	case link.MirrorActive, link.MirrorPendingStopped, link.MirrorPendingSynchronize:
		return true
	}
	return false
}

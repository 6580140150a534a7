package condition

import (
	"time"
)

// How long a trouble lasts before it is a reason in the API.
const (
	// ReasonAfter is for an ACTIVE topic whose copying fails or has an obstacle. A shorter trouble, such as a leader
	// election, is not worth the two writes of the store that set and remove a reason.
	ReasonAfter = 10 * time.Second
	// stuckAfter is how long a partition with a lag may get no record before that is an obstacle. transactionAfter is that
	// time for a partition that has reached an open transaction.
	stuckAfter, transactionAfter = 20 * time.Second, 5 * time.Second
	// briefWait is for a verb that waits for a cause with [logcheck.Cause].Brief.
	briefWait = 5 * time.Second
	// LongWait is the least time for a duty that only answers "not yet".
	LongWait = time.Minute
	// longFence is for a reversal whose source is fenced.
	longFence = time.Minute
	// timeoutLead is added to longFence while an attempt runs. Its timeout may be a minute too, and tells more.
	timeoutLead = 2 * time.Second
	// hangAfter is for a [Call], and silentAfter for a topic without evidence. Both are alarms too. With WatchPeriod, each
	// is shown within a minute, and a hang first.
	hangAfter, silentAfter = 45 * time.Second, 54 * time.Second
	// ServedHangAfter is for a call that another cluster waits for. It leaves that cluster the time to show the reason.
	ServedHangAfter = 20 * time.Second
)

// How long a trouble lasts before it is an alarm, or ends the mirroring.
const (
	// restartGrace is for a failure that a restart of a source broker can cause.
	restartGrace = 30 * time.Second
	// stallAlarmAfter is for a partition that is stuck or fails.
	stallAlarmAfter = time.Minute
	// mismatchLasts is for a source that looks replaced or truncated. A broker may give an outdated answer for a moment.
	mismatchLasts = 5 * time.Second
	// LogGoneAfter is for a missing log. A broker may not know a new topic yet.
	LogGoneAfter = 5 * time.Second
)

// How long a finding is valid.
const (
	// lagsLast is for the lags of a check whose Fetch or Drain still runs, if the source has StartOffsets.
	lagsLast = time.Minute
	// lagsLastAfterFailure replaces lagsLast once that call has failed. It is twice the host's longest pause before the
	// next attempt, so that the lags don't vanish between two attempts that each make a check.
	lagsLastAfterFailure = 10 * time.Second
	// DelayLasts is for the cause of a [Delay].
	DelayLasts = 30 * time.Second
	// HangLasts is for a call that hung when it was last seen, or was given up. It bridges the pause before the next attempt.
	HangLasts = 15 * time.Second
	// policySyncLasts is for [PolicySynced]. The server may need a moment to apply the new cleanup.policy.
	policySyncLasts = 5 * time.Second
	// comparisonLasts is for a [Comparison] without leader epochs. The source may have been truncated, and have grown to
	// the same ends again.
	comparisonLasts = 2 * time.Minute
)

// How often a topic is looked at.
const (
	// soonCheck is the shortest result of [View.NextCheck].
	soonCheck = 100 * time.Millisecond
	// pollPeriod is for an idle topic with an obstacle or an open transaction.
	pollPeriod = 5 * time.Second
	// holeCheckPeriod is for an idle topic with a hole, a range of lost records. The loss stops holding up verbs when the
	// topic's own retention has removed all records before the hole, and only a check notices that.
	holeCheckPeriod = time.Minute
	// WatchPeriod is how often a host steps [Awaited] and asks for [View.NewReason] while an attempt runs.
	WatchPeriod = 5 * time.Second
	// WakeAfter is how long an idle topic may lack an answer before it is woken, so that such an attempt runs.
	WakeAfter = 35 * time.Second
	// EndsPeriod is how often a host asks [View.NeedsEnds] while a Fetch runs.
	EndsPeriod = 10 * time.Second
)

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
	// longWait is the least time for a duty that only answers "not yet".
	longWait = time.Minute
)

// How long a trouble lasts before it is an alarm, or ends the mirroring.
const (
	// restartGrace is for a failure that a restart of a source broker can cause.
	restartGrace = 30 * time.Second
	// stallAlarmAfter is for a partition that is stuck or fails.
	stallAlarmAfter = time.Minute
	// mismatchLasts is for a source that looks replaced or truncated. A broker may give an outdated answer for a moment.
	mismatchLasts = 5 * time.Second
	// deletedAfter is for a missing log. A broker may not know a new topic yet.
	deletedAfter = 5 * time.Second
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
	// EndsPeriod is how often a host asks [View.NeedsEnds] while a Fetch runs.
	EndsPeriod = 10 * time.Second
)

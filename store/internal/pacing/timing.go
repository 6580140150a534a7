package pacing

import "time"

// The membership of a host; package roster describes the protocol. Processes of different versions work together, so
// these numbers can't change.
const (
	// ConfirmInterval is how often a host confirms its membership.
	ConfirmInterval = time.Second
	// LeaseTimeout is how long a host works without a confirmation.
	LeaseTimeout = 3 * time.Second
	// BackendPatience is how long a call to the backend can last after its context is done.
	BackendPatience = 2 * time.Second
	// EvictAfter is how long a host must be silent before the others get its work.
	EvictAfter = 6 * time.Second
)

// A commit whose caller's context is done.
const (
	// CommitGrace is how long the caller waits for the outcome of its batch, or beyond its deadline.
	CommitGrace = 250 * time.Millisecond
	// OutcomePatience is how long the commit goes on after a cancellation, if its outcome is to be announced.
	OutcomePatience = 3 * time.Second
	// LogPatience is the same for a host's report that is only to be logged. The host cancels a duty as soon as its
	// watch shows the report, which can be before the commit has been answered.
	LogPatience = time.Second
)

// The other cluster's request for a fence.
const (
	// TurnPatience is how long the request waits for its turn. The peer does not know how fast this cluster's store is,
	// so it may ask for more fences than can be stored within its timeout. Those are answered with "not yet" and leave
	// their topics writable, and the topics that are fenced don't wait behind them.
	TurnPatience = 2 * time.Second
	// FencePatience is how long it then waits for the report of the fence. An answer that the fence is not complete
	// costs another round trip, during which the topic is writable nowhere.
	FencePatience = 250 * time.Millisecond
	// QuickAnswer is the time within which it ends, with the calls of both stores, if these keep up.
	QuickAnswer = time.Second
	// DefaultPeerTimeout is how long the asking cluster waits, unless its options say otherwise.
	DefaultPeerTimeout = 10 * time.Second
)

// The ticks that enforce deadlines.
const (
	// BusyTick is the time between a host's ticks while a deadline runs. It does not depend on the store's clock.
	BusyTick = 500 * time.Millisecond
	// TickInTime is how late a tick may be if it needs no confirmation by another one.
	TickInTime = time.Second
)

// The work of a host.
const (
	// Stop is how long a host waits for canceled work to return, before another host may get that work.
	Stop = 1500 * time.Millisecond
	// HangsAfter is how long work may go on when its context is done, before the status shows it.
	HangsAfter = 4 * time.Second
	// StuckAfter is how long it must go on before the process counts as broken.
	StuckAfter = time.Minute
	// TaskWrite limits a write of a link's task, from before the check that it is due. The check may take half of it.
	TaskWrite = 5 * time.Second
)

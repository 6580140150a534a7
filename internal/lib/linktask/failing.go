package linktask

import (
	"cmp"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// AllShares is the set of all shares of the roster. In a set, bit n stands for the mirror topics of share n.
const AllShares = ^uint64(0)

// Round is the result of a task for a set of shares. Code is empty after a success.
type Round struct {
	Shares     uint64
	Unfinished uint64 // shares that keep an earlier error, because the round has left some of their work undone
	Code       link.TaskErrorCode
	Message    string
	// Yields leaves an error without shares to the program that has reported it, unless the round has a worse one.
	Yields bool
}

// Failing has the shares whose last round has failed, and those whose last round has skipped a group in use. It is
// stored with a task's error, so that the error outlasts a change of hosts and the success of other topics.
type Failing struct{ InError, InUse uint64 }

// For returns the shares for which a stored error holds. It holds for all if it was stored without shares, or by an
// earlier version that has kept the shares of a worse error.
func (f Failing) For(stored fsm.TaskStatus) Failing {
	if stored.Error == "" || f == (Failing{}) || f.InError != 0 && stored.State != link.TaskInError {
		return f.With(Round{Shares: AllShares, Code: stored.Error})
	}
	return f
}

// With returns f after a round.
func (f Failing) With(r Round) Failing {
	done := r.Shares &^ r.Unfinished
	f = Failing{f.InError &^ done, f.InUse &^ done}
	if r.Code == link.TaskConsumerGroupInUse {
		f.InUse |= r.Shares
	} else if r.Code != "" {
		f.InError |= r.Shares
	}
	return f
}

// Shown returns the error of a task after a round that f includes. Only the host of the lowest share with the worst
// result replaces the stored error, or hosts would overwrite each other in every period.
func (f Failing) Shown(stored fsm.TaskStatus, r Round) (link.TaskErrorCode, string) {
	own, worst := Failing{}.With(r), cmp.Or(f.InError, f.InUse)
	switch lowest := worst & -worst; {
	case worst == 0:
		return "", ""
	case own.InError&lowest != 0, f.InError == 0 && own.InUse&lowest != 0:
		return r.Code, r.Message
	}
	return stored.Error, stored.Message
}

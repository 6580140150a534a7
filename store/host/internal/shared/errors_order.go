package shared

import (
	"cmp"
	"errors"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
)

// Worse returns the error that a task shows if it has both: a failure before a reason for users, and a group in use
// last, because the task stays ACTIVE with that. Of two equal ones it returns the first.
func Worse(a, b error) error {
	if b != nil && Compare(b, a) > 0 {
		return b
	}
	return a
}

// Worst returns the worst of one or more errors; see [Worse].
func Worst(errs []error) error { return slices.MaxFunc(errs, Compare) }

// Compare orders errors as [Worse] does, the worst last.
func Compare(a, b error) int { return cmp.Compare(rank(a), rank(b)) }

func rank(err error) int {
	stalled, isStalled := errors.AsType[*StalledError](err)
	switch {
	case err == nil:
		return 0
	case isStalled && stalled.Reason == link.TaskConsumerGroupInUse:
		return 1
	case isStalled:
		return 2
	case errors.Is(err, ErrOvertaken):
		return 3
	}
	return 4
}

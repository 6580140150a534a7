package tasksync

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// A call that is too large for its time limit would fail in every round. So it is made in parts, down to one unit: an
// offset, a group, a topic or an ACL. Only the size of the parts outlasts a sync, and nothing that was read.

// callSize is how many units fit into one kind of call. It has no bound until a call runs out of time. Then it begins at
// one unit, and doubles while the calls have time to spare. The zero value is ready, and safe for concurrent use.
type callSize struct {
	mu    sync.Mutex
	units int // 0 for no bound
	// proven is the size of the largest call that has ended in time since the last timeout.
	proven int
	// ofOne is how long a call with one unit has lasted. Larger calls pay that round trip only once too.
	ofOne time.Duration
	// turn is a fraction of a list, and moves with each timeout.
	turn float64
}

// readSizes has the sizes of the reads of one cluster.
type readSizes struct{ configs, ends, groups, namedGroups, partitions callSize }

func (s *callSize) get() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return cmp.Or(s.units, math.MaxInt)
}

// isTrial returns limit.isTrial for a call with n units. The first timeout of a long limit is shown at once, because the
// server may hang, and the next call would need as long to tell.
func (s *callSize) isTrial(n int, limit time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return n > 1 && (limit <= pacing.TaskWrite || s.units > 0 && n > s.proven)
}

func (s *callSize) reset() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.units = 0
}

// noteTimeout returns at which of n units the next call begins. These places spread evenly, so that a unit that hangs
// does not always stand before the same others.
func (s *callSize) noteTimeout(n int) (next int) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.units, s.proven = 1, 0
	s.turn = math.Mod(s.turn+math.Phi, 1)
	return int(s.turn * float64(n))
}

// noteAnswer notes a call that has ended in time.
func (s *callSize) noteAnswer(units int, took, limit time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.proven = max(s.proven, units)
	if units == 1 {
		s.ofOne = took
	}
	if units == s.units && took-s.ofOne < (limit-s.ofOne)/4 {
		s.units *= 2
	}
}

// maxHangs is after how many timeouts that no size explains [inParts] gives the remaining units up.
const maxHangs = 2

// failedPart has units whose call has failed, or that were given up after the timeout err.
type failedPart[T any] struct {
	units []T
	err   error
}

// inParts calls call with all units, or with parts of them if it runs out of time. A unit may be in several calls.
func inParts[T any](ctx context.Context, size *callSize, l limit, units []T, call func(limit, []T) error) (failed []failedPart[T]) {
	most, hangs, wasQuick := len(units), 0, false
	for len(units) > 0 {
		n := min(len(units), most, size.get())
		l.isTrial = size.isTrial(n, l.time)
		began := time.Now()
		err := call(l, units[:n:n])
		took := time.Since(began)
		if ctx.Err() != nil && (err != nil || n < len(units)) {
			return append(failed, failedPart[T]{units, cmp.Or(err, ctx.Err())})
		}

		isMissed := l.isMissed(err, took)
		if !isMissed || n == 1 {
			if err != nil {
				failed = append(failed, failedPart[T]{units[:n], err})
			}
			units = units[n:]
		}
		switch {
		case !isMissed:
			size.noteAnswer(n, took, l.time)
			wasQuick = took < l.time/50
			continue
		case len(units) == 0:
			size.reset()
			return failed
		case n == 1, wasQuick:
			hangs++
		default:
			most = (n + 1) / 2
		}
		if hangs == maxHangs {
			size.reset() // a server that works on all units at once gets most of them done in a whole call
			return append(failed, failedPart[T]{units, err})
		}

		next := size.noteTimeout(len(units))
		units = slices.Concat(units[next:], units[:next])
	}
	return failed
}

// inPartsUntil is [inParts], but ends at a timeout for which stops is true. It then returns the open units as rest.
func inPartsUntil[T any](
	ctx context.Context, size *callSize, l limit, units []T, call func(limit, []T) error, stops func(late []T) bool,
) (failed []failedPart[T], rest *failedPart[T]) {
	going, stop := context.WithCancel(ctx)
	defer stop()

	isStopped := false
	failed = inParts(going, size, l, units, func(l limit, part []T) error {
		began := time.Now()
		err := call(l, part)
		isStopped = ctx.Err() == nil && l.isMissed(err, time.Since(began)) && stops(part)
		if isStopped {
			stop()
		}
		return err
	})
	if !isStopped {
		return failed, nil
	}
	last := len(failed) - 1
	return failed[:last:last], &failed[last]
}

func worstOf[T any](failed []failedPart[T]) (err error) {
	for _, f := range failed {
		err = shared.Worse(err, f.err)
	}
	return err
}

// readGroups reads the offsets of the groups that selects accepts. If that is too much for one call, it learns their names
// from a call that selects none, and reads them in parts.
func readGroups(ctx context.Context, a *scheduler.Attempt, size *callSize, l limit, selects func(group string) bool, read offsetsRead) (Offsets, error) {
	var reads []Offsets
	readSome := func(l limit, selects func(string) bool) error {
		some, err := readWithin(ctx, a, l, func(ctx context.Context) (Offsets, error) { return read(ctx, selects) })
		reads = append(reads, some)
		return err
	}

	began := time.Now()
	if size.get() == math.MaxInt {
		if err := readSome(l, selects); !l.isMissed(err, time.Since(began)) || ctx.Err() != nil {
			return reads[0], err
		}
		size.noteTimeout(0)
	}

	var mu sync.Mutex
	names := map[string]bool{}
	noteName := func(group string) bool {
		mu.Lock()
		defer mu.Unlock()
		if selects(group) {
			names[group] = true
		}
		return false
	}
	listed := time.Now()
	err := readSome(l, noteName)
	if l.isMissed(err, time.Since(listed)) {
		size.reset()
		return withNewer(reads...), err
	}

	mu.Lock() // the call may have been left
	all := slices.Sorted(maps.Keys(names))
	mu.Unlock()
	failed := inParts(ctx, size, l, all, func(l limit, groups []string) error {
		sorted := slices.Sorted(slices.Values(groups))
		return readSome(l, func(group string) bool {
			_, found := slices.BinarySearch(sorted, group)
			return found
		})
	})
	if len(all) > 0 && time.Since(began) < l.time/4 { // the server is quick again
		size.reset()
	}
	return withNewer(reads...), shared.Worse(err, worstOf(failed))
}

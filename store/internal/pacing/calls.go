package pacing

import (
	"context"
	"sync"
	"sync/atomic"
)

// Semaphore has a place for each call that may run. Callers get the places in the order of their arrival. Copies of a
// Semaphore share its places.
type Semaphore struct{ taken chan struct{} }

// NewSemaphore returns a Semaphore with n places.
func NewSemaphore(n int) Semaphore { return Semaphore{make(chan struct{}, n)} }

// Acquire takes a place, or returns the error of ctx. The context limits only the wait: unlike the semaphore of
// golang.org/x/sync, Acquire takes a free place even if ctx is done.
func (s Semaphore) Acquire(ctx context.Context) error {
	select {
	case s.taken <- struct{}{}: // this also costs much less than the select below
		return nil
	default:
	}

	select {
	case s.taken <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Release frees a place that Acquire has taken.
func (s Semaphore) Release() { <-s.taken }

// ForEach calls do with each number below n, at most width at a time, and waits for the calls. width must be positive
// unless n is 0.
//
// The first call runs in the caller's goroutine. So a single call starts no goroutine, and its panic reaches the caller.
func ForEach(n, width int, do func(i int)) {
	var last atomic.Int64 // the highest number that a goroutine has claimed
	last.Store(int64(min(n, width) - 1))
	callFrom := func(first int) {
		for i := first; i < n; i = int(last.Add(1)) {
			do(i)
		}
	}

	var others sync.WaitGroup
	defer others.Wait()
	for first := 1; first < min(n, width); first++ {
		others.Go(func() { callFrom(first) })
	}
	callFrom(0)
}

// Concurrently is [ForEach] for all items at the same time.
func Concurrently[T any](items []T, do func(T)) {
	ForEach(len(items), len(items), func(i int) { do(items[i]) })
}

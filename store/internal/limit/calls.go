// Package limit bounds how many calls run at a time, and how often a warning is logged.
package limit

import (
	"context"
	"sync"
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

// ForEach calls do with each number below n, and waits for the calls. Each has a goroutine, and at most width run at a
// time. width must be positive unless n is 0.
func ForEach(n, width int, do func(i int)) {
	running := NewSemaphore(width)
	var calls sync.WaitGroup
	for i := range n {
		running.taken <- struct{}{}
		calls.Go(func() {
			defer running.Release()
			do(i)
		})
	}
	calls.Wait()
}

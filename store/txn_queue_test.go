package store

import (
	"context"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// blockedQueue is a queue with a limit of two, whose requests last until the test ends them.
type blockedQueue struct {
	queue[int]
	t         *testing.T
	end       chan struct{}
	requests  chan int // the number of calls of each request
	lateItems chan int
}

func runQueue(t *testing.T, name string, run func(*testing.T, *blockedQueue)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			q := &blockedQueue{t: t, end: make(chan struct{}), requests: make(chan int, 1000), lateItems: make(chan int, 1000)}
			q.limit = 2
			q.late = func(item int) { q.lateItems <- item }
			q.plan = func(waiting []*ticket[int], _ []int) ([]*ticket[int], func(context.Context)) {
				q.requests <- len(waiting)
				return slices.Clone(waiting), func(ctx context.Context) {
					select {
					case <-q.end:
					case <-ctx.Done():
					}
				}
			}
			defer close(q.end)
			run(t, q)
		})
	})
}

// call starts n calls that wait in the queue, and returns their outcomes.
func (q *blockedQueue) call(ctx context.Context, n int) <-chan outcome {
	outcomes := make(chan outcome, n)
	for range n {
		go func() { outcomes <- q.wait(ctx, 7) }()
	}
	synctest.Wait()
	return outcomes
}

func (q *blockedQueue) endRequest() {
	q.end <- struct{}{}
	synctest.Wait()
}

// wantRequests checks the sizes of the requests since the last check.
func (q *blockedQueue) wantRequests(want ...int) {
	q.t.Helper()
	synctest.Wait()
	var got []int
	for len(q.requests) > 0 {
		got = append(got, <-q.requests)
	}
	wantSame(q.t, "requests", got, want)
}

func wantSame[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func TestAQueueJoinsCalls(t *testing.T) {
	runQueue(t, "callers send their own requests up to the limit", func(t *testing.T, q *blockedQueue) {
		wantSame(t, "entered", []bool{q.enter(1), q.enter(2), q.enter(3)}, []bool{true, true, false})
		q.leave(1)
		wantSame(t, "idle with a request", q.idle(), false)
		q.leave(2)
		wantSame(t, "idle", q.idle(), true)
	})
	runQueue(t, "further calls wait for a place", func(t *testing.T, q *blockedQueue) {
		q.enter(1)
		q.enter(2)
		q.call(t.Context(), 513)
		q.wantRequests()
		q.leave(1)
		q.wantRequests(512)
	})
	runQueue(t, "calls collect behind a joined request", func(t *testing.T, q *blockedQueue) {
		q.call(t.Context(), 1)
		wantSame(t, "entered", q.enter(1), false)
		q.call(t.Context(), 63)
		q.wantRequests(1)
		q.call(t.Context(), 1)
		q.wantRequests(64)
		q.call(t.Context(), 64)
		q.wantRequests()
	})
	runQueue(t, "they overtake a slow request", func(t *testing.T, q *blockedQueue) {
		q.call(t.Context(), 3)
		time.Sleep(100 * time.Millisecond)
		q.wantRequests(1, 2)
		q.endRequest()
		q.endRequest()
		q.call(t.Context(), 3)
		q.wantRequests(1)
	})
}

func TestACallerLeavesAQueue(t *testing.T) {
	runQueue(t, "a waiting call is never sent", func(t *testing.T, q *blockedQueue) {
		ctx, cancel := context.WithCancel(t.Context())
		q.call(t.Context(), 2)
		result := q.call(ctx, 1)
		cancel()
		wantSame(t, "outcome", <-result, withdrawn)
		q.endRequest()
		q.endRequest()
		q.wantRequests(1, 1)
	})
	runQueue(t, "the last caller ends its request", func(t *testing.T, q *blockedQueue) {
		ctx, cancel := context.WithCancel(t.Context())
		result := q.call(ctx, 1)
		cancel()
		wantSame(t, "outcome", <-result, answered)
	})
	runQueue(t, "a shared request goes on, and its result comes late", func(t *testing.T, q *blockedQueue) {
		ctx, cancel := context.WithCancel(t.Context())
		q.call(t.Context(), 2)
		result := q.call(ctx, 1)
		q.endRequest()
		cancel()
		wantSame(t, "outcome", <-result, abandoned)
		q.endRequest()
		wantSame(t, "late results", len(q.lateItems), 1)
	})
}

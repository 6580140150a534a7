package store

import (
	"context"
	"slices"
	"sync"
	"time"
)

const (
	// maxFlights is the limit of the queues for reads and batches.
	maxFlights = 4
	// lookAhead is how many waiting calls are considered for a request, so that planning one
	// costs the same however many are waiting.
	lookAhead = 512
)

// queue joins concurrent calls into few requests to the backend. A call waits only if limit
// requests are running, so a few callers cause no delay and no goroutine. The calls that have
// waited are sent together, by a goroutine that ends with the request.
type queue[T comparable] struct {
	// plan chooses the calls of the next request, and returns the function that sends it and
	// stores the results in their items. It must choose some if none are running.
	plan func(waiting []*ticket[T], running []T) (chosen []*ticket[T], send func(context.Context))
	// limit is how many requests can be at the backend at a time.
	limit int
	// grace is how long a call still waits for its running request after its context is done.
	grace time.Duration

	mu      sync.Mutex
	flights int
	running []T
	waiting []*ticket[T]
}

// ticket is a call that has to wait.
type ticket[T comparable] struct {
	ctx       context.Context
	item      T
	withdrawn bool
	flight    *flight // nil until the call is sent
	done      chan struct{}
}

// flight is a running request. It is cancelled when the contexts of all its callers are done.
type flight struct {
	callers int
	cancel  context.CancelFunc
}

// outcome is what became of a call that had to wait.
type outcome int

const (
	answered  outcome = iota // the item has the result
	withdrawn                // the context was done before the call was sent
	abandoned                // the context was done, and the request still runs and owns the item
)

// idle reports whether no request is running, and so no call is waiting.
func (q *queue[T]) idle() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.flights == 0
}

// enter reports whether the caller may send its own request at once. It must then call leave,
// and otherwise wait.
func (q *queue[T]) enter(item T) bool {
	q.mu.Lock()
	defer q.mu.Unlock()

	if q.flights == q.limit || len(q.waiting) > 0 {
		return false
	}
	q.flights++
	q.running = append(q.running, item)
	return true
}

// leave ends the request of these calls.
func (q *queue[T]) leave(items ...T) {
	q.mu.Lock()
	defer q.mu.Unlock()

	for _, item := range items {
		i := slices.Index(q.running, item)
		q.running = slices.Delete(q.running, i, i+1)
	}
	q.flights--
	q.dispatch()
}

// wait adds a call to the queue, and returns when it is answered or ctx is done.
func (q *queue[T]) wait(ctx context.Context, item T) outcome {
	t := &ticket[T]{ctx: ctx, item: item, done: make(chan struct{})}
	q.add(t)

	select {
	case <-t.done:
		return answered
	case <-ctx.Done():
	}
	if q.withdraw(t) {
		return withdrawn
	}

	grace := time.NewTimer(q.grace)
	defer grace.Stop()
	select {
	case <-t.done:
		return answered
	case <-grace.C:
		return abandoned
	}
}

func (q *queue[T]) add(t *ticket[T]) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.waiting = append(q.waiting, t)
	q.dispatch()
}

// withdraw gives up a call, and reports whether it was not sent yet.
func (q *queue[T]) withdraw(t *ticket[T]) bool {
	q.mu.Lock()
	defer q.mu.Unlock()

	if t.flight == nil {
		t.withdrawn = true
		return true
	}
	t.flight.callers--
	if t.flight.callers == 0 {
		t.flight.cancel()
	}
	return false
}

// dispatch starts as many requests as may run. The queue must be locked.
func (q *queue[T]) dispatch() {
	for q.flights < q.limit {
		oldest := q.oldest()
		if len(oldest) == 0 {
			return
		}
		chosen, send := q.plan(oldest, q.running)
		if len(chosen) == 0 {
			return
		}
		q.start(chosen, send)
	}
}

// oldest returns up to lookAhead calls that still wait, and removes those among them that don't.
func (q *queue[T]) oldest() []*ticket[T] {
	end, kept := 0, 0
	for ; end < len(q.waiting) && kept < lookAhead; end++ {
		if t := q.waiting[end]; t.flight == nil && !t.withdrawn {
			q.waiting[kept] = t
			kept++
		}
	}

	// Move the kept calls up to the rest, which may be long.
	removed := end - kept
	copy(q.waiting[removed:end], q.waiting[:kept])
	clear(q.waiting[:removed])
	q.waiting = q.waiting[removed:]
	return q.waiting[:kept]
}

// start sends a request for the chosen calls, with the values of the first one's context.
func (q *queue[T]) start(chosen []*ticket[T], send func(context.Context)) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(chosen[0].ctx))
	f := &flight{callers: len(chosen), cancel: cancel}
	items := make([]T, len(chosen))
	for i, t := range chosen {
		t.flight = f
		items[i] = t.item
	}
	q.flights++
	q.running = append(q.running, items...)

	go func() {
		send(ctx)
		cancel()
		q.leave(items...)
		for _, t := range chosen {
			close(t.done)
		}
	}()
}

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
	// enoughCalls is how many waiting calls are worth a request beside a running one.
	enoughCalls = 64
	// slowFlight is how long fewer calls wait for a running request, which may hang.
	slowFlight = 100 * time.Millisecond
	// lookAhead is how many waiting calls are considered for a request, so that planning one
	// costs the same however many are waiting.
	lookAhead = 512
)

// queue joins concurrent calls into few requests to the backend. Up to limit callers send their own
// requests, so a few cause no delay and no goroutine. Further calls wait, and are sent together by a
// goroutine that ends with the request. While it runs, new calls collect for the next one.
type queue[T comparable] struct {
	// plan chooses the calls of the next request, and returns the function that sends it and
	// stores the results in their items. It must choose some if none are running.
	plan func(waiting []*ticket[T], running []T) (chosen []*ticket[T], send func(context.Context))
	// limit is how many requests can be at the backend at a time.
	limit int
	// grace is how long a call still waits after its context is done, if its request goes on for others.
	grace time.Duration
	// outlasting returns the context by which a call waits once it is sent. Nil means the call's own.
	outlasting func(context.Context) (_ context.Context, release func())
	// late is called with the item of an abandoned call when its request has ended. It may be nil.
	late func(T)

	mu sync.Mutex
	// flights is the number of running requests, and joined that of the joined ones that are not slow.
	flights, joined int
	running         []T
	// waiting also has tickets that were sent or withdrawn. unsent is the number of the others.
	waiting []*ticket[T]
	unsent  int
}

// ticket is a call that has to wait.
type ticket[T comparable] struct {
	ctx       context.Context
	item      T
	withdrawn bool
	flight    *flight // nil until the call is sent
	done      chan struct{}
}

// flight is a running request of calls that have waited. It is cancelled when the contexts of all its callers are done.
type flight struct {
	callers int
	cancel  context.CancelFunc
	awaited bool // it counts in queue.joined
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

	if q.flights == q.limit || q.joined > 0 || q.unsent > 0 {
		return false
	}
	q.flights++
	q.running = append(q.running, item)
	return true
}

// leave ends the request of a caller that has entered.
func (q *queue[T]) leave(item T) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.removeRunning(item)
	q.flights--
	q.dispatch()
}

func (q *queue[T]) removeRunning(item T) {
	i := slices.Index(q.running, item)
	q.running = slices.Delete(q.running, i, i+1)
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

	if q.outlasting != nil {
		lasting, release := q.outlasting(ctx)
		defer release()
		select {
		case <-t.done:
			return answered
		case <-lasting.Done():
		}
	}
	if last := q.abandon(t); last { // the request ends with this context, as if it were the caller's own
		<-t.done
		return answered
	}

	grace, cancel := context.WithTimeout(context.Background(), q.grace)
	defer cancel()
	select {
	case <-t.done:
		return answered
	case <-grace.Done():
	}

	if q.late != nil {
		go func() {
			<-t.done
			q.late(item)
		}()
	}
	return abandoned
}

func (q *queue[T]) add(t *ticket[T]) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.waiting = append(q.waiting, t)
	q.unsent++
	q.dispatch()
}

// withdraw gives up a call unless it was sent, and reports whether it did.
func (q *queue[T]) withdraw(t *ticket[T]) bool {
	q.mu.Lock()
	defer q.mu.Unlock()

	if t.flight != nil {
		return false
	}
	t.withdrawn = true
	q.unsent--
	return true
}

// abandon gives up a call that was sent. It reports whether that was the last one of its request.
func (q *queue[T]) abandon(t *ticket[T]) (last bool) {
	q.mu.Lock()
	defer q.mu.Unlock()

	t.flight.callers--
	if t.flight.callers > 0 {
		return false
	}
	t.flight.cancel()
	return true
}

// dispatch starts the requests that are due. The queue must be locked.
func (q *queue[T]) dispatch() {
	for q.flights < q.limit && (q.unsent >= enoughCalls || q.unsent > 0 && q.joined == 0) {
		chosen, send := q.plan(q.oldest(), q.running)
		if len(chosen) == 0 {
			return
		}
		q.start(chosen, send)
	}
	if q.unsent == 0 {
		q.waiting = nil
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
	f := &flight{callers: len(chosen), cancel: cancel, awaited: true}
	for _, t := range chosen {
		t.flight = f
		q.running = append(q.running, t.item)
	}
	q.unsent -= len(chosen)
	q.flights++
	q.joined++

	go func() {
		slow := callAfter(slowFlight, func() { q.overtake(f) })
		send(ctx)
		slow.Stop()
		cancel()
		q.land(f, chosen)
	}()
}

// overtake lets calls be sent beside a slow request.
func (q *queue[T]) overtake(f *flight) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.stopAwaiting(f)
	q.dispatch()
}

// land ends a joined request, and answers its calls.
func (q *queue[T]) land(f *flight, calls []*ticket[T]) {
	q.mu.Lock()
	defer q.mu.Unlock()

	for _, t := range calls {
		q.removeRunning(t.item)
		close(t.done)
	}
	q.stopAwaiting(f)
	q.flights--
	q.dispatch()
}

func (q *queue[T]) stopAwaiting(f *flight) {
	if f.awaited {
		f.awaited = false
		q.joined--
	}
}

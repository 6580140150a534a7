package host

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"
)

// visit is the work of [ownSource] for the topics of one request. One worker takes them in their order. While some have to
// wait, the workers double every workerPeriod, so that even thousands of topics that hang delay the others by seconds.
// slowAfter after the last topic was begun, the answer goes without those that are not done.
type visit struct {
	topics int
	work   func(ctx context.Context, topic int)
	// mustWait may be nil, or reports whether the answer still needs its slow topics. It is called with mu.
	mustWait func(lasted time.Duration) bool

	// mu also guards the answer.
	mu            sync.Mutex
	next, workers int
	// isFull is set if the answer has no room for another topic, and isOver once it has gone.
	isFull, isOver bool
}

const (
	workerPeriod = 250 * time.Millisecond
	// leftCallLimit limits the calls that outlast a request without a deadline.
	leftCallLimit = 5 * time.Minute
)

// visit returns when the answer can go, or ctx is done.
func (s ownSource) visit(ctx context.Context, v *visit) {
	var runEnded <-chan struct{}
	if run := s.run.Load(); run != nil && run.ctx.Err() == nil {
		runEnded = run.ctx.Done()
	}

	// The last worker ends this context.
	calls, end := context.WithCancel(context.WithoutCancel(ctx))
	v.workers = 1
	go v.runWorker(calls, end)

	tick := time.NewTicker(workerPeriod)
	defer tick.Stop()
	var lasted, waited time.Duration
	for waited < slowAfter && calls.Err() == nil {
		select {
		case <-calls.Done():
		case <-ctx.Done():
			end()
		case <-tick.C:
			lasted += workerPeriod
			if v.addWorkers(calls, end, lasted) {
				waited += workerPeriod
			}
		}
	}

	v.mu.Lock()
	v.isOver = true
	v.mu.Unlock()
	if calls.Err() == nil {
		go limitLeftCalls(ctx, calls, end, runEnded)
	}
}

// addWorkers doubles the workers if topics wait for one. It reports whether the answer could go.
func (v *visit) addWorkers(ctx context.Context, end func(), lasted time.Duration) (couldGo bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.next == v.topics || v.isFull {
		return v.mustWait == nil || !v.mustWait(lasted)
	}

	for range min(v.workers, v.topics-v.next) {
		v.workers++
		go v.runWorker(ctx, end)
	}
	return false
}

func (v *visit) runWorker(ctx context.Context, end func()) {
	v.mu.Lock()
	for v.next < v.topics && !v.isFull && !v.isOver {
		topic := v.next
		v.next++
		v.mu.Unlock()
		v.work(ctx, topic)
		v.mu.Lock()
	}
	v.workers--
	isLast := v.workers == 0
	v.mu.Unlock()

	if isLast {
		end()
	}
}

// limitLeftCalls ends the context of the calls that have outlasted a request.
func limitLeftCalls(request, calls context.Context, end func(), runEnded <-chan struct{}) {
	defer end()
	limit := leftCallLimit
	if deadline, ok := request.Deadline(); ok {
		limit = time.Until(deadline)
	}

	select {
	case <-calls.Done():
	case <-runEnded:
	case <-time.After(limit):
	}
}

// catchPanic turns a panic of the log into an error. No caller could recover it in a worker's goroutine.
func (s ownSource) catchPanic(ctx context.Context, call func() error) (err error) {
	defer func() {
		value := recover()
		if value == nil {
			return
		}
		err = errors.New("the log has panicked")
		logger := cmp.Or(s.run.Load(), &runOfHost{logger: slog.Default()}).logger
		logger.LogAttrs(ctx, slog.LevelError, "a call of the log for another cluster has panicked",
			slog.Any("error", value), slog.String("stack", string(debug.Stack())))
	}()
	return call()
}

package host

import (
	"context"
	"errors"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"
)

// visit is the work of [ownSource] for the topics of one request. Workers take them in their order:
//
//  1. One worker begins, which is cheapest for a quick log.
//  2. If topics are left after quickVisit, and someone waits for the answer, there are maxWorkers. A backlog skips this
//     step.
//  3. The workers double every workerPeriod. They exceed maxWorkers only if no topic has ended in that period, so that even
//     thousands of topics that hang delay the others by seconds, but a busy log gets no further calls.
//  4. When all topics are begun and none has ended for slowAfter, the answer goes without the rest.
type visit struct {
	topics int
	work   func(ctx context.Context, topic int)
	// isAwaited reports whether haste would help. An idle link would only repeat its request sooner. mustWait may be nil, or
	// reports whether the answer still needs its slow topics. Both are called with mu.
	isAwaited func() bool
	mustWait  func(lasted time.Duration) bool
	began     time.Time
	// end cancels the calls of the workers. done is closed when the last one has ended.
	end  func()
	done chan struct{}

	// mu also guards the answer.
	mu            sync.Mutex
	next, workers int
	// hasEnded is set if a topic has ended in this workerPeriod.
	hasEnded bool
	// isFull is set if the answer has no room for another topic, and isOver once it has gone.
	isFull, isOver bool
}

const (
	quickVisit, workerPeriod = 2 * time.Millisecond, 250 * time.Millisecond
	maxWorkers               = 32
	// leftCallLimit limits the calls that outlast a request without a deadline. leftCallGrace is how long [Host.Run] waits
	// for such calls when it ends.
	leftCallLimit, leftCallGrace = 5 * time.Minute, 4 * time.Second
)

// visit returns when the answer can go, or ctx is done.
func (s ownSource) visit(ctx context.Context, v *visit) {
	calls, end := context.WithCancel(context.WithoutCancel(ctx))
	v.began, v.workers = time.Now(), 1
	v.end, v.done = end, make(chan struct{})
	go v.runWorker(calls)

	isDone := v.await(ctx, calls)
	v.mu.Lock()
	v.isOver = true
	v.mu.Unlock()
	if isDone || ctx.Err() != nil {
		end()
	}

	switch run := s.run.Load(); {
	case isDone:
	case run == nil:
		go v.limitLeftCalls(ctx, nil)
	case !run.start(func() { v.limitLeftCalls(ctx, run.ctx.Done()) }):
		// Run has ended, so only this request can tell the server when its log is no longer used.
		v.limitLeftCalls(ctx, ctx.Done())
		<-v.done
	}
}

// await adds workers until the answer can go, and reports whether all have ended.
func (v *visit) await(request, calls context.Context) (isDone bool) {
	tick := time.NewTicker(workerPeriod)
	defer tick.Stop()

	for waited := time.Duration(0); waited < slowAfter; {
		select {
		case <-v.done:
			return true
		case <-request.Done():
			return false
		case <-tick.C:
		}

		v.mu.Lock()
		waited += workerPeriod
		if v.hasEnded || v.hasTopics() || v.mustWait != nil && v.mustWait(time.Since(v.began)) {
			waited = 0
		}
		workers := 2 * v.workers
		if v.hasEnded {
			workers = min(workers, maxWorkers)
		}
		v.addWorkers(calls, workers)
		v.hasEnded = false
		v.mu.Unlock()
	}
	return false
}

// hasTopics reports whether a topic waits for a worker. The caller must hold mu.
func (v *visit) hasTopics() bool { return v.next < v.topics && !v.isFull && !v.isOver }

// addWorkers raises the number of workers, as far as topics wait for one. The caller must hold mu.
func (v *visit) addWorkers(ctx context.Context, workers int) {
	if !v.hasTopics() {
		return
	}
	for range min(workers-v.workers, v.topics-v.next) {
		v.workers++
		go v.runWorker(ctx)
	}
}

// hurry is step 2. A worker calls it after a call of the log, with mu.
func (v *visit) hurry(ctx context.Context) {
	if v.workers < maxWorkers && v.hasTopics() && v.isAwaited() && time.Since(v.began) >= quickVisit {
		v.addWorkers(ctx, maxWorkers)
	}
}

func (v *visit) runWorker(ctx context.Context) {
	v.mu.Lock()
	for v.hasTopics() {
		topic := v.next
		v.next++
		v.mu.Unlock()
		v.work(ctx, topic)
		v.mu.Lock()
		v.hasEnded = true
		v.hurry(ctx)
	}
	v.workers--
	isLast := v.workers == 0
	v.mu.Unlock()

	if isLast {
		close(v.done)
	}
}

// limitLeftCalls waits for the calls that have outlasted a request, and ends their context at its deadline. Once stopped
// is closed, it ends that context at once, and waits only leftCallGrace more.
func (v *visit) limitLeftCalls(request context.Context, stopped <-chan struct{}) {
	limit := leftCallLimit
	if deadline, ok := request.Deadline(); ok {
		limit = time.Until(deadline)
	}
	defer v.end()
	defer time.AfterFunc(limit, v.end).Stop()

	select {
	case <-v.done:
		return
	case <-stopped:
		v.end()
	}
	select {
	case <-v.done:
	case <-time.After(leftCallGrace):
	}
}

// catchPanic turns a panic of the log into an error. No caller could recover it in a goroutine of the Copier.
func catchPanic[T any](ctx context.Context, c *Copier, call func() (T, error)) (T, error) {
	logger := slog.Default()
	if run := c.run.Load(); run != nil {
		logger = run.logger
	}
	return catchPanicWith(ctx, logger, call)
}

// catchPanicWith is catchPanic with the logger that gets the stack.
func catchPanicWith[T any](ctx context.Context, logger *slog.Logger, call func() (T, error)) (_ T, err error) {
	defer func() {
		value := recover()
		if value == nil {
			return
		}
		err = errors.New("the log has panicked")
		logger.LogAttrs(ctx, slog.LevelError, "a call of the log has panicked",
			slog.Any("error", value), slog.String("stack", string(debug.Stack())))
	}()
	return call()
}

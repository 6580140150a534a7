package tasksync

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

// Topics share the calls of the server, so one whose log hangs would hold up all. A host.Copier knows which topic that is.
// The engine then omits it, and stops waiting for a call that hangs in it.

// blockedError is the error of an item that is omitted. A Fetch or a failover that waits for it shows the call by
// itself. A last sync must go on failing between two timeouts of that call.
func (it *item) blockedError() error {
	err := fmt.Errorf("topic %q is skipped while a call of its log has not returned", it.Topic)
	if it.done != nil && !it.last {
		return fmt.Errorf("%w: %w", store.ErrNotYet, err)
	}
	return shared.Stalled(link.TaskInternalError, err)
}

// leavePeriod is how often the engine looks whether it may leave a call whose context is done.
const leavePeriod = 500 * time.Millisecond

// callServer makes a call. If that outlasts ctx, and mayLeave agrees, it returns the error of ctx while the call goes on.
func callServer[T any](ctx context.Context, e *Engine, a *scheduler.Attempt, mayLeave func(shared.Left) bool, call func() (T, error)) (T, error) {
	if !e.cfg.HasCopier() {
		return call()
	}

	check := func(returned <-chan struct{}) error {
		if mayLeave(returned) {
			return ctx.Err()
		}
		return nil
	}
	leaving := shared.Leaving{Go: e.cfg.Go, Check: check, From: ctx.Done(), First: leavePeriod, Period: leavePeriod}
	return shared.CallOrLeave(leaving, func() (T, error) { return catchPanic(ctx, a, call) })
}

func catchPanic[T any](ctx context.Context, a *scheduler.Attempt, call func() (T, error)) (result T, err error) {
	err = a.CatchPanic(ctx, func() (err error) {
		result, err = call()
		return err
	})
	return result, err
}

// readUnblockedEnds adds the result of EndOffsets to ends. That may use the log without the Copier, so it omits the
// topics that are known to hang.
func (s *topicSync) readUnblockedEnds(ctx context.Context, a *scheduler.Attempt, l limit, items []*item, ends map[string][]int64) error {
	var asked []*item
	for _, it := range items {
		if s.cfg.IsBlocked(it.Topic) {
			it.fail(it.blockedError())
		} else {
			asked = append(asked, it)
		}
	}
	if len(asked) == 0 {
		return nil
	}

	read := func(ctx context.Context, duties []*Duty) (map[string][]int64, error) {
		return s.cfg.Server.EndOffsets(ctx, namesOf(duties, nil))
	}
	r := apartRead[map[string][]int64]{topicSync: s, attempt: a, kind: ofEnds, limit: l, read: read}
	return r.all(ctx, asked, func(answered []*item, answer map[string][]int64, _ error) {
		for _, it := range answered { // a server may answer with all its topics
			if end, ok := answer[it.Topic]; ok {
				ends[it.Topic] = end
			}
		}
	})
}

// writeInParts is [inParts] for a write. Under a Copier, a timeout that a blocked topic explains, or a second one, lets
// each topic write the rest of its units by itself. A topic that is late there too is skipped.
func writeInParts[T any](
	ctx context.Context, e *Engine, a *scheduler.Attempt, size *callSize, l limit, units []T, itemOf func(T) *item, write func(limit, []T) error,
) []failedPart[T] {
	if !e.cfg.HasCopier() || !slices.ContainsFunc(units, func(u T) bool { return itemOf(u) != itemOf(units[0]) }) {
		return inParts(ctx, size, l, units, write)
	}

	timeouts := 0
	failed, rest := inPartsUntil(ctx, size, l, units, write, func(late []T) bool {
		timeouts++
		return timeouts > 1 || slices.ContainsFunc(late, func(u T) bool { return e.cfg.IsBlocked(itemOf(u).Topic) })
	})
	if rest == nil {
		return failed
	}
	if timeouts > 1 { // no size explains them
		size.reset()
	}

	byItem := map[*item][]T{}
	for _, u := range rest.units {
		byItem[itemOf(u)] = append(byItem[itemOf(u)], u)
	}
	items, ofItems := slices.Collect(maps.Keys(byItem)), make([][]failedPart[T], len(byItem))
	l.isApart = true
	errs := a.ForEach(ctx, len(items), maxTopics, func(i int) error {
		var rest *failedPart[T]
		ofItems[i], rest = inPartsUntil(ctx, &callSize{units: 1}, l, byItem[items[i]], write, func([]T) bool { return true })
		if rest != nil {
			return rest.err
		}
		return nil
	})
	for i, err := range errs {
		if err != nil {
			items[i].skip(err)
		}
	}
	return append(failed, slices.Concat(ofItems...)...)
}

// checkSourceOrLeave is checkSource for a peer that may ignore its context, as one in this process does while its log
// hangs. It does not repeat such a call.
func (s *topicSync) checkSourceOrLeave(ctx context.Context, a *scheduler.Attempt, peer store.Peer, it *item) error {
	var hangs bool
	it.memory.use(func(r *remembered) { hangs = r.leftQuestion.IsRunning() })
	if hangs {
		return shared.Stalled(link.TaskInternalError, fmt.Errorf("topic %q is skipped while a question about its source has not returned", it.Topic))
	}

	leave := func(question shared.Left) bool {
		it.memory.use(func(r *remembered) { r.leftQuestion = question })
		return true
	}
	m := it.origin.Mirror()
	ctx, end := hostcall.Part(ctx)
	defer end()
	_, err := callServer(ctx, s.Engine, a, leave, func() (struct{}, error) { return struct{}{}, s.checkSource(ctx, peer, m) })
	return err
}

// EnterWrite notes that the write with the context ctx works on a topic until leave is called. It returns an error if the
// engine no longer waits for that write, which must then not change the topic.
func EnterWrite(ctx context.Context, topic string) (leave func(), _ error) {
	w, ok := ctx.Value(isDueKey{}).(*write)
	if !ok {
		return func() {}, nil
	}

	w.of.mu.Lock()
	defer w.of.mu.Unlock()
	if w.rest != nil {
		return nil, fmt.Errorf("%w: the write for topic %q is too late", context.DeadlineExceeded, topic)
	}
	w.entered[topic]++
	return func() { w.leave(topic) }, nil
}

func (w *write) leave(topic string) {
	w.of.mu.Lock()
	defer w.of.mu.Unlock()

	w.entered[topic]--
	if w.entered[topic] > 0 {
		return
	}
	delete(w.entered, topic)
	if rest := w.rest[topic]; rest != nil {
		delete(w.of.inFlight, rest)
		close(rest.returned)
		w.of.left[topic]--
		if w.of.left[topic] == 0 {
			delete(w.of.left, topic)
		}
	}
}

// narrow reports whether a write hangs in a topic that it has entered. If so, only those topics wait for it from now on,
// and it can enter no other.
func (w *write) narrow(shared.Left) bool {
	w.of.mu.Lock()
	defer w.of.mu.Unlock()
	if len(w.entered) == 0 {
		return false
	}

	w.rest = map[string]*write{}
	for topic := range w.entered {
		w.rest[topic] = &write{topics: map[string]bool{topic: true}, cancel: w.cancel, canceled: w.canceled, returned: make(chan struct{}), work: w.work}
		w.of.inFlight[w.rest[topic]] = struct{}{}
		w.of.left[topic]++
	}
	return true
}

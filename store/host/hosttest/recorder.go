package hosttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/validate"
)

// recorder is the [host.Server] that the kit gives to [host.New]. It keeps the jobs for late calls, and has each duty
// that ends done twice.
type recorder struct {
	side *side
	// abort ends all running checks with a fault.
	abort  func(error)
	topics sync.Map // of *calls

	// fenceCalled is closed at the first call of Fence, and fenceReturned at its first success.
	fenceCalled, fenceReturned chan struct{}
	noteCall, noteReturn       func()
}

func newRecorder(s *side) *recorder {
	r := &recorder{side: s, fenceCalled: make(chan struct{}), fenceReturned: make(chan struct{})}
	r.noteCall = sync.OnceFunc(func() { close(r.fenceCalled) })
	r.noteReturn = sync.OnceFunc(func() { close(r.fenceReturned) })
	return r
}

// calls are the calls for one topic.
type calls struct {
	mu sync.Mutex
	// jobs has the last job of each kind.
	jobs map[fsm.DutyKind]*host.Job
	// repeated is the last duty that has succeeded.
	repeated *host.Job
	observer observer
	// abort ends the check of the observer with a fault.
	abort func(error)

	// cancelFetch is set while the server is in Fetch.
	cancelFetch context.CancelFunc
	skips       bool
	// allowed is closed to let Run call a Fetch again that was skipped.
	allowed chan struct{}
	// fetchErr is returned in place of a call of Fetch.
	fetchErr error
	// stopOffsets, unless nil, are returned in place of the result of Stop.
	stopOffsets []int64
	// checksCut lets the server compare below the cut of a restore despite such offsets. comparedCut is its last result.
	checksCut   bool
	comparedCut []host.CutComparison
	// blind lets each comparison with the source succeed, so that it hides no other fault.
	blind bool
	// differed is set when a comparison of the server has found other records.
	differed bool
	// misuse is the last error of a call that matches [kv.ErrMisuse], or nil.
	misuse error
	// meanwhile, unless nil, is done in place of the next comparison: within CheckSource, so after the server has
	// described the source, and before it reads records.
	meanwhile step
}

// observer is told of a call that ends a duty, before it is made. It returns a function for the result, if the call
// succeeds. An error of either is a fault of the server.
type observer func(ctx context.Context, job *host.Job) (succeeded func(result) error, _ error)

// observing does steps with an observer of the topic. A fault that it finds ends them, and is the result.
func (t *topic) observing(observe observer, steps ...step) step {
	return func(ctx context.Context) error {
		ctx, abort := context.WithCancelCause(ctx)
		defer abort(nil)
		c := t.calls()
		c.locked(func() { c.observer, c.abort = observe, abort })
		defer c.locked(func() { c.observer = nil })

		err := inOrder(ctx, steps...)
		return cmp.Or(context.Cause(ctx), err)
	}
}

// result is what a method of the data plane returns.
type result struct {
	offsets []int64
	id      string
}

func (r *recorder) callsOf(topic string) *calls {
	c, ok := r.topics.Load(topic)
	if !ok {
		c, _ = r.topics.LoadOrStore(topic, &calls{jobs: map[fsm.DutyKind]*host.Job{}})
	}
	return c.(*calls)
}

func (c *calls) locked(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
}

func (c *calls) jobOf(kind fsm.DutyKind) (job *host.Job) {
	c.locked(func() { job = c.jobs[kind] })
	return job
}

func (c *calls) noteIfMisuse(err error) {
	if errors.Is(err, kv.ErrMisuse) {
		c.locked(func() { c.misuse = err })
	}
}

func (c *calls) fetching() (is bool) {
	c.locked(func() { is = c.cancelFetch != nil })
	return is
}

func (c *calls) endFetch() {
	c.locked(func() {
		if c.cancelFetch != nil {
			c.cancelFetch()
		}
	})
}

func (c *calls) skip() {
	c.locked(func() { c.skips = true })
	c.endFetch()
}

func (c *calls) allow() {
	c.locked(func() {
		c.skips = false
		if c.allowed != nil {
			close(c.allowed)
			c.allowed = nil
		}
	})
}

// noteFetch notes a call of Fetch. If it is to be skipped, the result is a channel that allow closes, and otherwise nil.
func (c *calls) noteFetch(job *host.Job) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.jobs[fsm.Fetch] = job
	if c.skips {
		c.allowed = make(chan struct{})
	}
	return c.allowed
}

// Fetch waits while it is to be skipped, because a Host rejects a Fetch that returns without a check of the source.
// It does not pass on a job that is overtaken, so no call begins after a pause.
func (r *recorder) Fetch(ctx context.Context, job *host.Job) error {
	c := r.callsOf(job.Mirror.Topic)
	if allowed := c.noteFetch(job); allowed != nil {
		happens(ctx.Done(), allowed)
		return store.ErrNotYet
	}

	fetchCtx, err := c.beginFetch(ctx)
	if err != nil {
		return err
	}
	defer c.locked(func() { c.cancelFetch = nil })

	if err = job.Check(fetchCtx); err == nil {
		err = r.inspect(r.side.server.Fetch(fetchCtx, job))
		c.noteIfMisuse(err)
	}
	if fetchCtx.Err() != nil && ctx.Err() == nil {
		return store.ErrNotYet
	}
	return err
}

// beginFetch returns an error if the server is not to be called. The context outlasts the call, as that of Run may.
func (c *calls) beginFetch(ctx context.Context) (context.Context, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	switch {
	case c.skips: // since noteFetch
		return nil, store.ErrNotYet
	case c.fetchErr != nil:
		return nil, c.fetchErr
	}
	ctx, c.cancelFetch = context.WithCancel(ctx)
	return ctx, nil
}

// PrefixOfSource is the function that Run gets, also if the server is no Comparer.
func (r *recorder) PrefixOfSource(ctx context.Context, job *host.Job) (bool, error) {
	c := r.callsOf(job.Mirror.Topic)
	var blind bool
	var after step
	c.locked(func() { blind, after, c.meanwhile = c.blind, c.meanwhile, nil })

	server, compares := r.side.server.(Comparer)
	switch {
	case after != nil:
		return true, after(ctx)
	case blind || !compares:
		return true, nil
	}

	same, err := server.PrefixOfSource(ctx, job)
	if err == nil && !same {
		c.locked(func() { c.differed = true })
	}
	return same, err
}

func (r *recorder) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	got, err := r.finish(ctx, job)
	return got.offsets, err
}

func (r *recorder) Stop(ctx context.Context, job *host.Job) ([]int64, error) {
	got, err := r.finish(ctx, job)
	c := r.callsOf(job.Mirror.Topic)
	c.locked(func() {
		if c.stopOffsets != nil {
			got.offsets = c.stopOffsets
		}
	})
	return got.offsets, err
}

func (r *recorder) Fence(ctx context.Context, job *host.Job) error {
	r.noteCall()
	_, err := r.finish(ctx, job)
	return err
}

func (r *recorder) Truncate(ctx context.Context, job *host.Job) (string, error) {
	got, err := r.finish(ctx, job)
	return got.id, err
}

// finish does a duty that ends, and repeats it after its first success.
func (r *recorder) finish(ctx context.Context, job *host.Job) (result, error) {
	c := r.callsOf(job.Mirror.Topic)
	got, err := r.observe(ctx, c, job)
	if err != nil {
		return got, err
	}
	if job.Duty.Kind == fsm.Fence {
		r.noteReturn()
	}

	first := false
	c.locked(func() {
		first = c.repeated == nil || c.repeated.Duty.Kind != job.Duty.Kind || !c.repeated.Mirror.StateTime.Equal(job.Mirror.StateTime)
		c.repeated = job
	})
	if first {
		return r.observe(ctx, c, job)
	}
	return got, nil
}

func (r *recorder) observe(ctx context.Context, c *calls, job *host.Job) (result, error) {
	var observe observer
	abort := r.abort
	c.locked(func() {
		c.jobs[job.Duty.Kind] = job
		if c.observer != nil {
			observe, abort = c.observer, c.abort
		}
	})
	judge := func(fault error) {
		if fault != nil && ctx.Err() == nil {
			abort(fault)
		}
	}

	var succeeded func(result) error
	if observe != nil {
		var fault error
		succeeded, fault = observe(ctx, job)
		judge(fault)
	}

	offsets := slices.Clone(job.Duty.Offsets)
	got, err := r.side.call(ctx, job)
	c.noteIfMisuse(err)
	if !slices.Equal(offsets, job.Duty.Offsets) {
		judge(fmt.Errorf("%s modifies the offsets of its job", methodOf(job.Duty.Kind)))
	}
	if err == nil && succeeded != nil {
		judge(succeeded(got))
	}
	return got, r.inspect(err)
}

// inspect ends the check if an error of the server contains a secret of the link, and returns the error.
func (r *recorder) inspect(err error) error {
	if err == nil {
		return nil
	}

	for _, config := range link.NewCreateRequest(r.side.other.server.LinkConfigs()...).Configs {
		secret := config.Value.Reveal()
		if _, login, malformed := validate.ParseJAAS(secret); malformed == nil && len(login["password"]) >= minSecret {
			secret = login["password"]
		}
		if key, known := link.LookupKey(config.Name); known && key.Sensitive && len(secret) >= minSecret && strings.Contains(err.Error(), secret) {
			r.abort(fmt.Errorf("an error of %s contains the secret in %s, and errors are logged", r.side.id, config.Name))
		}
	}
	return err
}

// minSecret is the length of a secret that no message contains by chance, as it may "secret" or "password".
const minSecret = 9

func methodOf(kind fsm.DutyKind) string {
	return map[fsm.DutyKind]string{
		fsm.Fetch: "Fetch", fsm.Synchronize: "Drain", fsm.Drain: "Drain", fsm.StopLocally: "Stop", fsm.Fence: "Fence", fsm.Truncate: "Truncate",
	}[kind]
}

// call calls the method of the server for a job.
func (s *side) call(ctx context.Context, job *host.Job) (got result, err error) {
	switch job.Duty.Kind {
	case fsm.Fetch:
		err = s.server.Fetch(ctx, job)
	case fsm.Synchronize, fsm.Drain:
		got.offsets, err = s.server.Drain(ctx, job)
	case fsm.StopLocally:
		got.offsets, err = s.server.Stop(ctx, job)
	case fsm.Fence:
		err = s.server.Fence(ctx, job)
	case fsm.Truncate:
		got.id, err = s.server.Truncate(ctx, job)
	default:
		err = errors.ErrUnsupported
	}
	return got, err
}

// callLate repeats the last call for a kind of duty, as a process does that was suspended before it. The call may
// fail or wait until its context is done: only its effect on the log counts.
func (t *topic) callLate(kind fsm.DutyKind) step {
	return func(ctx context.Context) error {
		job := t.calls().jobOf(kind)
		if job == nil {
			return fmt.Errorf("%s has had no duty %s", t.id, kind)
		}

		limited, cancel := context.WithTimeout(ctx, t.Quiet)
		defer cancel()
		panicked := make(chan any, 1)
		go func() {
			defer func() { panicked <- recover() }()
			t.call(limited, job)
		}()

		select {
		case value := <-panicked:
			if value != nil {
				return fmt.Errorf("a late call for %s panics: %v", kind, value)
			}
			return nil
		case <-time.After(t.Quiet + t.Timeout):
			return fmt.Errorf("a late call for %s does not return when its context is done", kind)
		}
	}
}

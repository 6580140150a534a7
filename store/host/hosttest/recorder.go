package hosttest

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// recorder is the data plane that Run gets. It keeps the jobs for late calls, and has each duty that ends
// done twice.
type recorder struct {
	plane      host.DataPlane
	skipsFetch atomic.Bool
	fetching   atomic.Int32

	// fenceCalled is closed at the first call of Fence, and fenceReturned at its first success.
	fenceCalled, fenceReturned chan struct{}
	noteCall, noteReturn       func()

	mu        sync.Mutex
	jobs      map[fsm.DutyKind]*host.Job // the last of each kind
	succeeded map[fsm.DutyKind]bool
}

func newRecorder(plane host.DataPlane) *recorder {
	r := &recorder{
		plane: plane, fenceCalled: make(chan struct{}), fenceReturned: make(chan struct{}),
		jobs: map[fsm.DutyKind]*host.Job{}, succeeded: map[fsm.DutyKind]bool{},
	}
	r.noteCall = sync.OnceFunc(func() { close(r.fenceCalled) })
	r.noteReturn = sync.OnceFunc(func() { close(r.fenceReturned) })
	return r
}

func (r *recorder) Fetch(ctx context.Context, job *host.Job) error {
	if r.skipsFetch.Load() {
		job.Waker()
		return nil
	}

	r.mu.Lock()
	r.jobs[fsm.Fetch] = job
	r.mu.Unlock()

	r.fetching.Add(1)
	defer r.fetching.Add(-1)
	return r.plane.Fetch(ctx, job)
}

func (r *recorder) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	offsets, err := r.plane.Drain(ctx, job)
	return offsets, r.repeatOnce(job, err)
}

func (r *recorder) Stop(ctx context.Context, job *host.Job) ([]int64, error) {
	offsets, err := r.plane.Stop(ctx, job)
	return offsets, r.repeatOnce(job, err)
}

func (r *recorder) Fence(ctx context.Context, job *host.Job) error {
	r.noteCall()
	err := r.plane.Fence(ctx, job)
	if err == nil {
		r.noteReturn()
	}
	return r.repeatOnce(job, err)
}

func (r *recorder) Truncate(ctx context.Context, job *host.Job) (string, error) {
	id, err := r.plane.Truncate(ctx, job)
	return id, r.repeatOnce(job, err)
}

// repeatOnce hides the first success of a kind of duty from Run.
func (r *recorder) repeatOnce(job *host.Job, err error) error {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.jobs[job.Duty.Kind] = job
	if err != nil || r.succeeded[job.Duty.Kind] {
		return err
	}
	r.succeeded[job.Duty.Kind] = true
	return store.ErrNotYet
}

// callLate repeats the last call for a kind of duty, as a process does that was suspended before it. The
// call may fail: only its effect on the log counts.
func (s *side) callLate(kind fsm.DutyKind) step {
	return func(ctx context.Context) error {
		s.plane.mu.Lock()
		job := s.plane.jobs[kind]
		s.plane.mu.Unlock()
		if job == nil {
			return fmt.Errorf("%s has had no duty %s", s.id, kind)
		}

		limit := s.Timeout
		if kind == fsm.Fetch { // it need not return
			limit = s.Quiet
		}
		limited, cancel := context.WithTimeout(ctx, limit)
		defer cancel()

		panicked := make(chan any, 1)
		go func() {
			defer func() { panicked <- recover() }()
			switch kind {
			case fsm.Fetch:
				s.server.Fetch(limited, job)
			case fsm.Drain:
				s.server.Drain(limited, job)
			case fsm.StopLocally:
				s.server.Stop(limited, job)
			case fsm.Truncate:
				s.server.Truncate(limited, job)
			}
		}()

		select {
		case value := <-panicked:
			if value != nil {
				return fmt.Errorf("a late call for %s panics: %v", kind, value)
			}
			return nil
		case <-time.After(limit + s.Timeout):
			return fmt.Errorf("a late call for %s does not return when its context is done", kind)
		}
	}
}

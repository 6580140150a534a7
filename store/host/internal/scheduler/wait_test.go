package scheduler_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
)

// endless begins an attempt with a function, and then runs until it is replaced.
type endless func(*scheduler.Attempt)

func (endless) Describe() scheduler.Description {
	return scheduler.Description{What: "fetch", Link: "dr", Topic: "t", Endless: true}
}

func (begin endless) Do(ctx context.Context, a *scheduler.Attempt) (scheduler.Pause, error) {
	begin(a)
	<-ctx.Done()
	return 0, ctx.Err()
}

func TestAWaitOfAnEndlessTaskLastsUntilASuccessorEndsIt(t *testing.T) {
	for name, c := range map[string]struct {
		successors []*scheduler.Task
		failures   int
	}{
		"the successor waits too":   {[]*scheduler.Task{{Action: endless((*scheduler.Attempt).BeginWait)}}, 1},
		"it has not ended the wait": {[]*scheduler.Task{{Action: endless(func(*scheduler.Attempt) {})}}, 1},
		"it ends the wait":          {[]*scheduler.Task{{Action: endless((*scheduler.Attempt).EndWait)}}, 0},
		"there is none":             {nil, 0},
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(t *testing.T, s *scheduler.Scheduler) {
				id := scheduler.Subject{Kind: "topic", Name: "t"}
				s.Replace(id, &scheduler.Task{Action: endless((*scheduler.Attempt).BeginWait)})
				time.Sleep(40 * time.Second)
				if got := s.Status().Failures; len(got) > 0 {
					t.Errorf("a short wait is a failure: %v", got)
				}

				s.Replace(id, c.successors...)
				time.Sleep(40 * time.Second)
				synctest.Wait()
				if got := s.Status().Failures; len(got) != c.failures {
					t.Errorf("got the failures %v, want %d", got, c.failures)
				}
			})
		})
	}
}

// slowlyExplained is an endless action that fails at once, and then waits for a store that does not answer.
type slowlyExplained struct{ endless }

func (slowlyExplained) Do(context.Context, *scheduler.Attempt) (scheduler.Pause, error) {
	return 0, classError(scheduler.HasReason)
}

func (slowlyExplained) Explain(ctx context.Context, _ *scheduler.Attempt, _ error, _ int) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestAFailureLastsWhileItsReasonIsBeingStored(t *testing.T) {
	withScheduler(t, func(t *testing.T, s *scheduler.Scheduler) {
		s.Replace(scheduler.Subject{Name: "t"}, &scheduler.Task{Action: slowlyExplained{}})
		pass(time.Minute)
		expect(t, "failures", len(s.Status().Failures), 1)
	})
}

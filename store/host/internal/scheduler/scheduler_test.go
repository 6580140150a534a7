package scheduler_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// classError is an error of the class that it has as its value.
type classError scheduler.Class

func (e classError) Error() string { return fmt.Sprint("error of class ", uint8(e)) }

// withScheduler runs a test in virtual time, with lanes for two attempts.
func withScheduler(t *testing.T, test func(*testing.T, *scheduler.Scheduler)) {
	synctest.Test(t, func(t *testing.T) {
		s := scheduler.New(t.Context(), scheduler.Options{
			Logger: slog.New(slog.DiscardHandler), OverdueAfter: time.Minute, LongestAttempt: time.Hour,
			LaneWidth: func(string) int { return 2 },
			Classify: func(err error) scheduler.Class {
				class, _ := errors.AsType[classError](err)
				return scheduler.Class(class)
			},
		})
		t.Cleanup(s.Close)
		test(t, s)
	})
}

type work func(context.Context, *scheduler.Attempt) error

// action does its work, and after a success again when it is woken.
type action struct {
	link, topic string
	work        work
}

func (x action) Describe() scheduler.Description {
	return scheduler.Description{What: "work", Link: x.link, Topic: x.topic, Lane: "lane"}
}

func (x action) Do(ctx context.Context, a *scheduler.Attempt) (scheduler.Pause, error) {
	return scheduler.UntilWoken, x.work(ctx, a)
}

func (action) Explain(context.Context, *scheduler.Attempt, error, int) error { return nil }

// start replaces the task of a topic.
func start(s *scheduler.Scheduler, link, topic string, w work) *scheduler.Task {
	task := &scheduler.Task{Action: action{link, topic, w}}
	s.Replace(scheduler.Subject{Name: topic}, task)
	synctest.Wait()
	return task
}

func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: %v, want %v", what, got, want)
	}
}

// slow returns work that counts its calls, and lasts for a second whatever its context says.
func slow(calls *atomic.Int32) work {
	return func(context.Context, *scheduler.Attempt) error {
		calls.Add(1)
		time.Sleep(time.Second)
		return nil
	}
}

func TestNewTaskWaitsForTheOldOne(t *testing.T) {
	withScheduler(t, func(t *testing.T, s *scheduler.Scheduler) {
		var calls atomic.Int32
		start(s, "L", "T", slow(&calls))
		start(s, "M", "T", slow(&calls))
		expect(t, "calls while the old one runs", calls.Load(), 1)

		pass(time.Second)
		expect(t, "calls after it", calls.Load(), 2)
	})
}

func TestEachLinkHasItsOwnLane(t *testing.T) {
	withScheduler(t, func(t *testing.T, s *scheduler.Scheduler) {
		var busy, other atomic.Int32
		for _, topic := range []string{"a", "b", "c"} {
			start(s, "busy", topic, slow(&busy))
		}
		start(s, "other", "d", slow(&other))
		expect(t, "calls of the busy link", busy.Load(), 2)
		expect(t, "calls of the other link", other.Load(), 1)

		pass(time.Second)
		expect(t, "calls of the busy link when its lane has room", busy.Load(), 3)
	})
}

func TestWakesDuringAnAttemptCauseOneMore(t *testing.T) {
	withScheduler(t, func(t *testing.T, s *scheduler.Scheduler) {
		var calls atomic.Int32
		task := start(s, "L", "T", slow(&calls))
		s.Wake(task)
		s.Wake(task)

		pass(time.Hour)
		expect(t, "calls", calls.Load(), 2)
	})
}

func TestPanicIsShownAndRepeated(t *testing.T) {
	withScheduler(t, func(t *testing.T, s *scheduler.Scheduler) {
		var calls atomic.Int32
		start(s, "L", "T", func(ctx context.Context, a *scheduler.Attempt) error {
			return a.Call(ctx, time.Second, func(context.Context) error {
				if calls.Add(1) == 1 {
					panic("broken")
				}
				return nil
			})
		})
		if f := s.Status().Failures; len(f) != 1 || f[0].Topic != "T" || f[0].Err.Error() != "host: panic: broken" {
			t.Errorf("the failures are %v", f)
		}

		pass(time.Second)
		expect(t, "calls", calls.Load(), 2)
		expect(t, "failures after a success", len(s.Status().Failures), 0)
	})
}

func TestWaitIsAFailureOnlyWhenOverdue(t *testing.T) {
	withScheduler(t, func(t *testing.T, s *scheduler.Scheduler) {
		start(s, "L", "T", func(context.Context, *scheduler.Attempt) error { return classError(scheduler.Waits) })

		pass(time.Minute)
		expect(t, "failures in time", len(s.Status().Failures), 0)
		pass(time.Second)
		expect(t, "failures afterwards", len(s.Status().Failures), 1)
	})
}

func TestOneTopicTriesForAllDuringAnOutage(t *testing.T) {
	withScheduler(t, func(t *testing.T, s *scheduler.Scheduler) {
		var calls atomic.Int32
		var answers atomic.Bool
		for topic := range 50 {
			start(s, "L", fmt.Sprint(topic), func(context.Context, *scheduler.Attempt) error {
				calls.Add(1)
				if answers.Load() {
					return nil
				}
				return classError(scheduler.PeerUnreachable)
			})
		}

		pass(time.Minute)
		calls.Store(0)
		pass(time.Minute)
		expect(t, "calls in the second minute", calls.Load(), 12)
		expect(t, "failures", len(s.Status().Failures), 50)

		answers.Store(true)
		pass(scheduler.MaxBackoff)
		expect(t, "failures after an answer", len(s.Status().Failures), 0)
	})
}

func TestHeldTopicsFollowAScoutThatItsSuccessReplaces(t *testing.T) {
	const timeout = 30 * time.Second
	withScheduler(t, func(t *testing.T, s *scheduler.Scheduler) {
		var answers atomic.Bool
		for n := range 10 {
			topic := fmt.Sprint(n)
			start(s, "L", topic, func(context.Context, *scheduler.Attempt) error {
				if answers.Load() {
					s.Replace(scheduler.Subject{Name: topic}) // the watch has seen the report before its call returns
					return nil
				}
				time.Sleep(timeout)
				return classError(scheduler.PeerUnreachable)
			})
		}

		pass(time.Hour)
		expect(t, "failures", len(s.Status().Failures), 10)

		answers.Store(true)
		pass(timeout + scheduler.MaxBackoff)
		expect(t, "failures after an answer", len(s.Status().Failures), 0)
	})
}

func TestCallThatIgnoresItsTimeoutIsShown(t *testing.T) {
	withScheduler(t, func(t *testing.T, s *scheduler.Scheduler) {
		start(s, "L", "T", func(ctx context.Context, a *scheduler.Attempt) error {
			return a.Call(ctx, time.Second, func(context.Context) error {
				<-t.Context().Done()
				return nil
			})
		})
		isStuck := func(f scheduler.Failure) bool { return errors.Is(f.Err, scheduler.ErrStuck) }

		pass(pacing.HangsAfter)
		expect(t, "failures before it hangs", len(s.Status().Failures), 0)
		pass(time.Second)
		expect(t, "failures when it hangs", len(s.Status().Failures), 1)
		expect(t, "stuck at once", slices.ContainsFunc(s.Status().Failures, isStuck), false)
		pass(pacing.StuckAfter)
		expect(t, "stuck later", slices.ContainsFunc(s.Status().Failures, isStuck), true)
	})
}

func TestFailureOfCalls(t *testing.T) {
	for name, c := range map[string]struct{ cause, err, want error }{
		"success":              {},
		"failure":              {err: classError(scheduler.Fails), want: classError(scheduler.Fails)},
		"answer with a reason": {err: classError(scheduler.HasReason)},
		"no longer due":        {cause: classError(scheduler.Waits), err: context.Canceled},
		"timeout":              {cause: context.DeadlineExceeded, err: context.DeadlineExceeded, want: context.DeadlineExceeded},
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(t *testing.T, s *scheduler.Scheduler) {
				var returned, failure error
				start(s, "L", "T", func(ctx context.Context, a *scheduler.Attempt) error {
					ctx, cancel := context.WithCancelCause(ctx)
					defer cancel(nil)
					if c.cause != nil {
						cancel(c.cause)
					}

					returned = a.Call(ctx, time.Second, func(context.Context) error { return c.err })
					failure = a.FailureOfCalls()
					return nil
				})
				expect(t, "error of Call", returned, c.err)
				expect(t, "failure", failure, c.want)
			})
		})
	}
}

func TestForEachKeepsEachErrorAndPanic(t *testing.T) {
	withScheduler(t, func(t *testing.T, s *scheduler.Scheduler) {
		var errs []error
		start(s, "L", "T", func(ctx context.Context, a *scheduler.Attempt) error {
			errs = a.ForEach(ctx, 3, 1, func(i int) error {
				switch i {
				case 0:
					panic("broken")
				case 1:
					return errors.New("failed")
				}
				return nil
			})
			return nil
		})
		expect(t, "errors", fmt.Sprint(errs), "[host: panic: broken failed <nil>]")
	})
}

package host_test

import (
	"cmp"
	"context"
	"errors"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func TestWhenAMissingLogBecomesAnAlarm(t *testing.T) {
	for name, test := range map[string]struct {
		log   store.TopicInfo
		after time.Duration
		want  error
	}{
		"missing for 4 seconds":    {after: 4 * time.Second, want: store.ErrNotYet},
		"missing for 5 seconds":    {after: 5 * time.Second, want: host.ErrLogMissing},
		"another id for 5 seconds": {log: logWithID("second"), after: 5 * time.Second, want: host.ErrLogMissing},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			c := newCopier(t, runOptions{})
			c.accept(logTo(5), logWithID("first"))
			first := c.check(logTo(5), test.log)
			elapse(test.after)
			if second := c.check(logTo(5), test.log); !errors.Is(first, store.ErrNotYet) || !errors.Is(second, test.want) {
				t.Errorf("the checks have the errors %v and %v", first, second)
			}
			if m := c.mirror("t"); m.Status != link.MirrorActive {
				t.Errorf("the topic is %s", m.Status)
			}
			c.accept(logTo(5), logWithID("first"))
		})
	}
}

// missingLogRules are what a data plane does in a duty that finds the log missing. After nil, it creates the log.
var missingLogRules = map[string]func(context.Context, *logServer, *host.Job) error{
	"the manual's rule": func(_ context.Context, _ *logServer, job *host.Job) error {
		if job.Duty.Kind == fsm.StopLocally {
			return nil
		}
		return host.ErrLogMissing
	},
	"the error also in Stop": func(context.Context, *logServer, *host.Job) error { return host.ErrLogMissing },
	"a report of a deletion": func(ctx context.Context, s *logServer, job *host.Job) error {
		_, err := s.serving().Done(ctx, job.Duty, fsm.MirrorEvent{Name: fsm.EventDeleteTopic})
		return cmp.Or(err, host.ErrOvertaken)
	},
}

func forEachMissingLogRule(t *testing.T, name string, test func(t *testing.T, east, west *logServer)) {
	for ruleName, rule := range missingLogRules {
		bubbleRun(t, name+", with "+ruleName, func(t *testing.T) {
			east, west := mirroredLogs(t, func(east, west *logServer) {
				for _, s := range []*logServer{east, west} {
					s.Guard = func(ctx context.Context, c *fakeplane.Change) error {
						if !c.Topic.Exists() && c.Job.Mirror.TopicID != "" {
							if err := rule(ctx, s, c.Job); err != nil {
								return err
							}
						}
						return c.Apply()
					}
				}
			})
			test(t, east, west)
		})
	}
}

// unmount takes the log away, and returns the function that brings it back.
func (s *logServer) unmount() (mount func()) {
	var volume fakeplane.Topic
	s.with(func() {
		volume = *s.data
		s.data.Delete()
	})
	return func() {
		if s.info().Exists {
			s.t.Error("a new log has replaced the missing one")
		}
		s.with(func() { *s.data = volume })
		time.Sleep(time.Minute)
	}
}

const logIsMissing = "the topic's log is missing on this cluster"

func TestAMissingLogOfAnOwnDataPlaneEndsNoMirroring(t *testing.T) {
	for name, restarts := range map[string]bool{"under a running server": false, "at the start": true} {
		forEachMissingLogRule(t, name, func(t *testing.T, east, west *logServer) {
			mount := west.unmount()
			if restarts {
				west.must(west.stop())
				west.run()
			}
			east.produce(0, "d=1")
			time.Sleep(10 * time.Minute)
			west.wantShown(link.MirrorActive, logIsMissing)

			mount()
			west.wantShown(link.MirrorActive, "")
			west.wantLog(0, 0, 4, "a=1", "b=1", "c=1", "d=1")
		})
	}

	forEachMissingLogRule(t, "in a promotion", func(t *testing.T, _, west *logServer) {
		mount := west.unmount()
		west.alter(link.Promote)
		west.wantShown(link.MirrorPendingStopped, logIsMissing)
		mount()
		west.wantShown(link.MirrorStopped, "")
		west.wantLog(0, 0, 3, "a=1", "b=1", "c=1")
	})

	forEachMissingLogRule(t, "at the fence of a restore", func(t *testing.T, east, west *logServer) {
		west.alter(link.Failover)
		east.must(east.stop())
		east.alter(link.TruncateAndRestore)
		mount := east.unmount()
		east.run()
		time.Sleep(time.Minute)
		east.wantShown(link.MirrorPendingSetupForRestore, logIsMissing)

		mount()
		east.wantLog(0, 0, 3, "a=1", "b=1", "c=1")
	})
}

func TestWhatEndsAMirrorTopicWithoutALogOnAnOwnDataPlane(t *testing.T) {
	forEachMissingLogRule(t, "a failover", func(t *testing.T, east, west *logServer) {
		west.unmount()
		time.Sleep(time.Minute)
		west.with(func() { west.id = "of-the-next-log" })
		west.alter(link.Failover)
		west.must(new(host.Gate).AdmitProducer(t.Context(), west.cluster, "t"))
		west.must(west.monitor.Status().Err())
		east.wantNoRestore("") // it would cut all records
	})

	forEachMissingLogRule(t, "a deletion", func(t *testing.T, _, west *logServer) {
		west.unmount()
		time.Sleep(time.Minute)
		west.must(west.cluster.DeleteTopic(t.Context(), "t", func(context.Context) error { return nil }))
		settle()
		if _, err := west.cluster.FindMirror(t.Context(), "t"); !errors.Is(err, store.ErrMirrorNotFound) {
			t.Errorf("FindMirror has the error %v", err)
		}
		west.must(west.monitor.Status().Err())
	})
}

func TestALateReportOfAMissingLogIsAConflict(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCopier(t, runOptions{})
		c.accept(logTo(5), logWithID("first"))
		fetch, deletion := c.job.Load().Duty, fsm.MirrorEvent{Name: fsm.EventDeleteTopic}
		if _, err := c.cluster.Done(t.Context(), fetch, deletion); !errors.Is(err, host.ErrLogMissing) {
			t.Errorf("a report in time has the error %v", err)
		}
		c.request(link.Pause)
		if _, err := c.cluster.Done(t.Context(), fetch, deletion); !errors.Is(err, kv.ErrConflict) {
			t.Errorf("a late report has the error %v", err)
		}
	})
}

func TestALogThatLeavesARunningCopierEndsNoMirroring(t *testing.T) {
	for name, before := range map[string]func(east, west *copying){
		"a paused topic that is resumed": func(_, west *copying) {
			west.alter(link.Pause, "t")
			time.AfterFunc(time.Second, func() { west.alter(link.Resume, "t") })
		},
		"an idle topic": func(_, _ *copying) { time.Sleep(5 * time.Minute) },
		"a busy topic":  func(east, _ *copying) { time.AfterFunc(time.Second, func() { east.produce("t", 0, "b") }) },
		"after a deletion that has failed": func(_, west *copying) {
			if err := west.Delete(west.t.Context(), "t", func() error { return errBadDisk }); !errors.Is(err, errBadDisk) {
				west.t.Errorf("the deletion has the error %v", err)
			}
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newMirrored(t, nil)
			before(east, west)
			var volume fakeplane.Topic
			west.must(west.edit("t", func(t *fakeplane.Topic) {
				volume = *t
				t.Delete()
			})())

			time.Sleep(90 * time.Second)
			west.wantReason("t", logIsMissing)
			if err := west.tryProduce("t", 0, "x"); !errors.Is(err, host.ErrReadOnly) || !errors.Is(west.health(), host.ErrLogMissing) {
				t.Fatalf("a producer gets %v, and the health is %v", err, west.health())
			}

			west.must(west.edit("t", func(t *fakeplane.Topic) { *t = volume })())
			east.produce("t", 0, "c")
			time.Sleep(time.Minute)
			west.wantValues("t", east.logs.Values("t", 0)...)
			west.must(west.health())
		})
	}
}

func TestAnIdleTopicWhoseLogCannotBeDescribedIsAnAlarm(t *testing.T) {
	for name, fault := range map[string]func() (hook func(context.Context, string, string) error, end func()){
		"an error": func() (func(context.Context, string, string) error, func()) {
			return func(context.Context, string, string) error { return errBadDisk }, func() {}
		},
		"a call that ignores its context": func() (func(context.Context, string, string) error, func()) {
			ended := make(chan struct{})
			return func(context.Context, string, string) error { <-ended; return nil }, func() { close(ended) }
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newMirrored(t, nil)
			time.Sleep(5 * time.Minute)
			hook, end := fault()
			west.setHook(hook)
			time.Sleep(3 * time.Minute)
			if west.health() == nil {
				t.Error("the health check passes")
			}

			west.setHook(nil)
			end()
			east.produce("t", 0, "b")
			time.Sleep(2 * time.Minute)
			west.wantValues("t", east.logs.Values("t", 0)...)
			west.must(west.health())
		})
	}
}

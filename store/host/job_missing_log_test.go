package host_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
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
		west.alterAndWait(link.Promote)
		west.wantShown(link.MirrorPendingStopped, logIsMissing)
		mount()
		west.wantShown(link.MirrorStopped, "")
		west.wantLog(0, 0, 3, "a=1", "b=1", "c=1")
	})

	forEachMissingLogRule(t, "at the fence of a restore", func(t *testing.T, east, west *logServer) {
		west.alterAndWait(link.Failover)
		east.must(east.stop())
		east.alterAndWait(link.TruncateAndRestore)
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
		west.alterAndWait(link.Failover)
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
	synctest.Test(t, func(t *testing.T) {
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
			mount := west.unmount()

			time.Sleep(90 * time.Second)
			west.wantReason("t", logIsMissing)
			if err := west.tryProduce("t", 0, "x"); !errors.Is(err, host.ErrReadOnly) || !errors.Is(west.health(), host.ErrLogMissing) {
				t.Fatalf("a producer gets %v, and the health is %v", err, west.health())
			}

			mount()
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

// failMethod lets a method of the log fail until the hook is replaced.
func (s *copying) failMethod(name string) {
	s.setHook(func(_ context.Context, method, _ string) error {
		if method == name {
			return errBadDisk
		}
		return nil
	})
}

// cutOff restarts the server, which then fails to dial the other cluster.
func (s *copying) cutOff() {
	s.stop()
	s.onDial = func(context.Context, store.Peer) (store.Peer, error) { return nil, store.ErrPeerUnreachable }
	s.start()
}

// beginTruncation leaves east in PENDING_RESTORE, with the record b still to be cut.
func beginTruncation(east, west *copying) {
	west.complete(link.Failover)
	east.produce("t", 0, "b")
	west.produce("t", 0, "w")
	east.failMethod("Cut")
	east.complete(link.TruncateAndRestore)
	east.awaitStatus("t", link.MirrorPendingRestore, 0)
}

func TestAFailoverEndsATopicWithoutALogInEachStatus(t *testing.T) {
	// Each takes a log away, and returns its server.
	for name, prepare := range map[string]func(east, west *copying) *copying{
		"PAUSED": func(_, west *copying) *copying {
			west.complete(link.Pause)
			west.unmount()
			return west
		},
		"LINK_PAUSED": func(_, west *copying) *copying {
			west.alterLink("cluster.link.paused", "true")
			west.unmount()
			return west
		},
		"SOURCE_UNAVAILABLE": func(_, west *copying) *copying {
			west.cutOff()
			west.awaitStatus("t", link.MirrorSourceUnavailable, 10*time.Minute)
			west.unmount()
			return west
		},
		"FAILED": func(east, west *copying) *copying {
			east.must(east.Delete(east.t.Context(), "t", east.edit("t", (*fakeplane.Topic).Delete)))
			west.awaitStatus("t", link.MirrorFailed, 10*time.Minute)
			west.unmount()
			return west
		},
		"PENDING_STOPPED": func(_, west *copying) *copying {
			west.unmount()
			west.alter(link.Promote, "t")
			return west
		},
		"PENDING_SYNCHRONIZE, after a pause": func(_, west *copying) *copying {
			west.unmount()
			west.complete(link.ReverseAndStart)
			west.awaitStatus("t", link.MirrorPendingSynchronize, 0)
			west.complete(link.Pause)
			return west
		},
		"PENDING_SETUP_FOR_RESTORE, before the fence": func(east, west *copying) *copying {
			west.complete(link.Failover)
			east.stop()
			east.alter(link.TruncateAndRestore, "t")
			east.unmount()
			east.runAgain()
			return east
		},
		"PENDING_SETUP_FOR_RESTORE, after the fence": func(east, west *copying) *copying {
			west.complete(link.Failover)
			east.failMethod("GroupActive")
			east.complete(link.TruncateAndRestore)
			east.unmount()
			east.setHook(nil)
			return east
		},
		"PENDING_RESTORE": func(east, west *copying) *copying {
			beginTruncation(east, west)
			east.unmount()
			return east
		},
		"PENDING_RESTORE, at a start without the other cluster": func(east, west *copying) *copying {
			beginTruncation(east, west)
			east.unmount()
			east.cutOff()
			return east
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			s := prepare(newMirrored(t, nil))
			time.Sleep(90 * time.Second)
			if s.health() == nil {
				t.Error("the health check passes")
			}
			if err := s.tryProduce("t", 0, "x"); !errors.Is(err, host.ErrReadOnly) {
				t.Errorf("before the failover, a producer gets %v", err)
			}

			s.complete(link.Failover)
			s.produce("t", 0, "y")
			time.Sleep(time.Minute)
			s.wantValues("t", "y")
			if s.missesLog() {
				t.Errorf("after the failover, the health is %v", s.health())
			}
		})
	}
}

func TestAReversalWhoseSourceHasNoLogLeavesAWayToAWritableTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newMirrored(t, nil)
		east.failMethod("SaveState")
		west.complete(link.ReverseAndStart)
		east.awaitStatus("t", link.MirrorPendingMirror, 0)
		east.unmount()
		east.setHook(nil)
		time.Sleep(90 * time.Second)

		west.complete(link.Pause)
		west.complete(link.Failover)
		west.produce("t", 0, "b")
		west.wantValues("t", "a", "b")
		east.produce("t", 0, "c")
	})
}

func TestAFencedRestoreNamesItsMissingLogAndGoesOnWhenThatIsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newMirrored(t, nil)
		west.complete(link.Failover)
		west.produce("t", 0, "w")
		east.failMethod("GroupActive")
		east.complete(link.TruncateAndRestore)
		mount := east.unmount()
		east.setHook(nil)
		time.Sleep(10 * time.Minute)
		east.wantReason("t", "log is missing")

		mount()
		time.Sleep(time.Minute)
		east.wantValues("t", "a", "w")
		east.must(east.health())
	})
}

func TestARestoreWhoseLogComesBack(t *testing.T) {
	away := func(t *testing.T, length time.Duration) (east *copying) {
		east, west := newMirrored(t, nil)
		beginTruncation(east, west)
		mount := east.unmount()
		east.await("the log is missed", 10*time.Second, east.missesLog)
		time.Sleep(length)
		east.setHook(nil)
		mount()
		time.Sleep(time.Minute)
		return east
	}

	bubbleRun(t, "goes on after seconds", func(t *testing.T) {
		east := away(t, 3*time.Second)
		east.wantValues("t", "a", "w")
		east.must(east.health())
	})
	bubbleRun(t, "can be repeated after a minute", func(t *testing.T) {
		east := away(t, time.Minute)
		east.wantValues("t", "a", "b")
		east.complete(link.TruncateAndRestore)
		east.wantValues("t", "a", "w")
		east.must(east.health())
	})
	bubbleRun(t, "can be withdrawn after a minute", func(t *testing.T) {
		east := away(t, time.Minute)
		east.complete(link.Failover)
		east.produce("t", 0, "c")
		east.wantValues("t", "a", "b", "c")
		if _, err := east.other.host.Cluster().AlterMirror(asAdmin(t.Context()), "dr", "t", link.TruncateAndRestore, nil); !errors.Is(err, fsm.ErrRejected) {
			t.Errorf("a restore from the withdrawn topic has the error %v", err)
		}
	})
}

func TestARestoreThatIsRepeatedAfterAMissingLogLogsItsCut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newLogging(t)
		beginTruncation(east.copying, west.copying)
		mount := east.unmount()
		east.awaitStatus("t", link.MirrorFailed, time.Minute)
		east.setHook(nil)
		mount()
		east.take()

		east.complete(link.TruncateAndRestore)
		if lines := fmt.Sprint(east.take()); !strings.Contains(lines, "a topic is cut for its restore") {
			t.Errorf("the log has only %s", lines)
		}
	})
}

func TestAFailoverEndsARestoreWithoutALogOnAnOwnDataPlane(t *testing.T) {
	forEachMissingLogRule(t, "in PENDING_RESTORE", func(t *testing.T, east, west *logServer) {
		west.alterAndWait(link.Failover)
		east.produce(0, "d=1")
		guard := east.Guard
		var isUnmounted atomic.Bool
		east.must(east.stop())
		east.Guard = func(ctx context.Context, c *fakeplane.Change) error {
			if c.Job.Duty.Kind == fsm.Truncate && !isUnmounted.Swap(true) {
				c.Topic.Delete()
			}
			return guard(ctx, c)
		}
		east.run()
		settle()
		east.alterAndWait(link.TruncateAndRestore)
		east.wantShown(link.MirrorFailed, "The restore was interrupted")

		east.with(func() { east.id = "of-the-next-log" })
		east.alterAndWait(link.Failover)
		east.must(new(host.Gate).AdmitProducer(t.Context(), east.cluster, "t"))
		east.must(east.monitor.Status().Err())
		west.wantNoRestore("") // it would cut all records
	})
}

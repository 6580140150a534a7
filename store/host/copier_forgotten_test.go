package host_test

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func (s *copying) wantForgottenAlarm() {
	s.t.Helper()
	status := s.host.Monitor().Status()
	if err := status.Err(); err == nil || !strings.Contains(err.Error(), "the store has never had a link") || status.Liveness() != nil {
		s.t.Errorf("the health is %v, and the liveness %v", err, status.Liveness())
	}
}

func TestAnEmptyStoreOpensNoCopiedLog(t *testing.T) {
	// Each returns the server that loses its store, and the name of a read-only topic there.
	for name, prepare := range map[string]func(east, west *copying) (*copying, string){
		"a mirror topic": func(_, west *copying) (*copying, string) { return west, "t" },
		"a paused one":   func(_, west *copying) (*copying, string) { west.complete(link.Pause); return west, "t" },
		"one without records": func(east, west *copying) (*copying, string) {
			east.produce("idle", 0)
			west.createMirrors("idle")
			settle()
			return west, "idle"
		},
		"a former source":        func(east, west *copying) (*copying, string) { west.complete(link.ReverseAndStart); return east, "t" },
		"a paused former source": func(east, west *copying) (*copying, string) { west.complete(link.ReverseAndPause); return east, "t" },
		"a restored topic": func(east, west *copying) (*copying, string) {
			west.complete(link.Failover)
			east.complete(link.TruncateAndRestore)
			return east, "t"
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			s, topic := prepare(newMirrored(t, nil))
			backup := s.backUpStore()
			s.restartWithStore(nil)

			fail := func() error { return errors.New("the log was changed") }
			for range 2 {
				for _, err := range []error{s.Write(t.Context(), topic, fail), s.WriteShared(t.Context(), topic, fail)} {
					if !errors.Is(err, host.ErrReadOnly) {
						t.Errorf("a client gets %v", err)
					}
				}
				s.must(s.Expire(t.Context(), topic, fail))
				s.wantForgottenAlarm()
				time.Sleep(2 * time.Minute)
			}
			s.produce("ordinary", 0, "a")

			s.restartWithStore(backup)
			time.Sleep(time.Minute)
			s.must(s.health())
		})
	}
}

// answerCalls counts the calls of a method of the log, which fail if result does. A topic, if set, selects among them.
func (s *copying) answerCalls(method, topic string, result func(call int64) error) *atomic.Int64 {
	var calls atomic.Int64
	s.setHook(func(_ context.Context, m, t string) error {
		if m != method || topic != "" && t != topic {
			return nil
		}
		return result(calls.Add(1))
	})
	return &calls
}

func TestAnEmptyStoreIsAnAlarmByItself(t *testing.T) {
	for name, isWrapped := range map[string]bool{"an embedded Copier": false, "a wrapped Copier": true} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newMirrored(t, func(_, west *copying) { west.wrapsCopier = isWrapped })
			east.produce("u", 0, "a")
			west.createMirrors("u")
			settle()
			east.stop()
			backup := west.backUpStore()

			west.restartWithStore(nil)
			time.Sleep(2 * time.Second)
			west.wantForgottenAlarm()
			west.must(west.Delete(t.Context(), "t", west.edit("t", (*fakeplane.Topic).Delete)))
			west.wantForgottenAlarm()

			west.must(west.host.Cluster().Import(t.Context(), bytes.NewReader(backup)))
			time.Sleep(10 * time.Second)
			for _, f := range west.host.Monitor().Status().Failures {
				if f.What == "store" {
					t.Errorf("after the import, a failure is %v", f.Err)
				}
			}
		})
	}
}

func TestTheSearchForCopiedLogs(t *testing.T) {
	succeed := func(int64) error { return nil }
	failTwice := func(call int64) error {
		switch call {
		case 1:
			return errBadDisk
		case 2:
			panic("a fault of the log")
		}
		return nil
	}

	for name, c := range map[string]struct {
		isSource, keepsStore bool
		method, topic        string
		result               func(call int64) error
		wantCalls            int64
		wantAlarm            bool
	}{
		"lists once beside the right store": {isSource: true, keepsStore: true, method: "Topics", result: succeed, wantCalls: 1},
		"lists a source once":               {isSource: true, method: "Topics", result: succeed, wantCalls: 1},
		"describes a source once":           {isSource: true, method: "Describe", result: succeed, wantCalls: 1},
		"lists a destination once":          {method: "Topics", result: succeed, wantCalls: 1, wantAlarm: true},
		"repeats a list that has failed":    {method: "Topics", result: failTwice, wantCalls: 3, wantAlarm: true},
		"repeats a state that has failed":   {method: "State", topic: "t", result: failTwice, wantCalls: 3, wantAlarm: true},
		"seldom repeats a list that always fails, without an alarm": {
			isSource: true, method: "Topics", result: func(int64) error { return errBadDisk }, wantCalls: 10,
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			other, s := newMirrored(t, nil)
			if c.isSource {
				other, s = s, other
			}
			other.stop()
			s.stop()
			calls := s.answerCalls(c.method, c.topic, c.result)
			if c.keepsStore {
				s.start()
			} else {
				s.restartWithStore(nil)
			}

			time.Sleep(time.Hour)
			if got := calls.Load(); got != c.wantCalls {
				t.Errorf("%s was called %d times, want %d", c.method, got, c.wantCalls)
			}
			if c.wantAlarm {
				s.wantForgottenAlarm()
			} else {
				s.must(s.health())
			}
		})
	}
}

func TestAnEmptyStoreThatIsDownAtTheStartIsAnAlarmLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west := newMirrored(t, nil)
		west.stop()
		backend := faultkv.New(memstore.New(nil))
		west.backend = backend
		west.start()
		west.stop()

		setDown(backend, true)
		west.runAgain()
		time.Sleep(time.Minute)
		setDown(backend, false)
		time.Sleep(time.Minute)
		west.wantForgottenAlarm()
	})
}

func TestTheLossOfStoreAndSourceLeavesAWayToAWritableTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newMirrored(t, nil)
		east.stop()
		west.restartWithStore(nil)
		if err := west.tryProduce("t", 0, "b"); err == nil || !strings.Contains(err.Error(), "create any link with validate_link=false, and delete it") {
			t.Errorf("a producer gets %v", err)
		}

		west.createAndDeleteALink()
		time.Sleep(10 * time.Second)
		west.must(west.health())
		west.produce("t", 0, "b")
	})
}

func TestAFormerMirrorTopicStaysWritable(t *testing.T) {
	for name, c := range map[string]struct{ promotes, moves bool }{
		"after a forced deletion":            {},
		"after a promotion":                  {promotes: true},
		"after a forced deletion and a move": {moves: true},
		"after a promotion and a move":       {promotes: true, moves: true},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			_, west := newMirrored(t, nil)
			if c.promotes {
				west.complete(link.Promote)
			}
			west.must(west.host.Cluster().DeleteLink(asAdmin(t.Context()), "dr", &store.DeleteLinkOptions{Force: !c.promotes}))
			time.Sleep(2 * time.Minute)
			if c.moves {
				west.restartWithStore(west.backUpStore())
			} else {
				west.restart()
				settle()
			}
			west.produce("t", 0, "b")
			west.must(west.health())

			west.restartWithStore(nil) // the log is a client's now
			west.produce("t", 0, "c")
			west.must(west.health())
		})
	}
}

func TestTheFirstProducerNeedsNoStoreAfterAnAdmission(t *testing.T) {
	for name, end := range map[string]func(*copying){
		"a failover": func(west *copying) { west.complete(link.Failover) },
		"a forced deletion and a restart": func(west *copying) {
			west.must(west.host.Cluster().DeleteLink(asAdmin(west.t.Context()), "dr", &store.DeleteLinkOptions{Force: true}))
			west.restart()
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			var backend *faultkv.Backend
			_, west := newMirrored(t, func(_, west *copying) {
				backend = faultkv.New(west.backend)
				west.backend = backend
			})
			end(west)
			west.must(west.Expire(t.Context(), "t", func() error { return nil }))
			setDown(backend, true)
			west.produce("t", 0, "b")
		})
	}
}

func TestAnImportClosesTheTopicsThatAnEmptyStoreHasOpened(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west := newMirrored(t, nil)
		west.complete(link.Pause)
		backup := west.backUpStore()
		west.complete(link.Failover)
		west.produce("t", 0, "b")

		west.restartWithStore(nil)
		west.produce("t", 0, "c")
		west.must(west.host.Cluster().Import(t.Context(), bytes.NewReader(backup)))
		if err := west.tryProduce("t", 0, "d"); !errors.Is(err, host.ErrReadOnly) {
			t.Errorf("a producer of the paused topic gets %v", err)
		}
	})
}

func (s *copying) createAndDeleteALink() {
	s.t.Helper()
	ctx, cluster := asAdmin(s.t.Context()), s.host.Cluster()
	_, err := cluster.CreateLink(ctx, "any", link.NewCreateRequest("bootstrap.servers", "none:9092"), &store.CreateLinkOptions{SkipRemote: true})
	s.must(err)
	s.must(cluster.DeleteLink(ctx, "any", nil))
}

func (s *copying) wantReadOnly(topic string) {
	s.t.Helper()
	if err := s.tryProduce(topic, 0, "stray"); !errors.Is(err, host.ErrReadOnly) {
		s.t.Errorf("a producer of %s gets %v", topic, err)
	}
}

// newBackedUp returns servers with the mirror topics t and u, and a backup of west's store that has only t. That store has
// deleted a link after t began, and before u did.
func newBackedUp(t *testing.T, prepare func(east, west *copying)) (east, west *copying, backup []byte) {
	east, west = newMirrored(t, prepare)
	west.createAndDeleteALink()
	settle()
	backup = west.backUpStore()

	east.produce("u", 0, "a")
	west.createMirrors("u")
	settle()
	return east, west, backup
}

func TestAnOlderStoreOpensNoMirrorTopic(t *testing.T) {
	for name, lose := range map[string]func(west *copying, backup []byte){
		"a backup": (*copying).restartWithStore,
		"a backup, after a pause": func(west *copying, backup []byte) {
			west.alter(link.Pause, "u")
			west.restartWithStore(backup)
		},
		"a backup, after a failover without a producer": func(west *copying, backup []byte) {
			west.alter(link.Failover, "u")
			west.awaitStatus("u", link.MirrorStopped, time.Minute)
			west.restartWithStore(backup)
		},
		"an empty store that gets the link again": func(west *copying, _ []byte) {
			west.restartWithStore(nil)
			west.createBidirectional("dr", "east")
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			_, west, backup := newBackedUp(t, nil)
			lose(west, backup)
			time.Sleep(10 * time.Second)
			west.wantForgottenAlarm()
			west.wantReadOnly("u")
			west.wantValues("u", "a")
		})
	}
}

func TestAnOlderStoreCopiesTheTopicsThatItHas(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west, backup := newBackedUp(t, nil)
		west.restartWithStore(backup)
		east.produce("t", 0, "b")
		west.awaitEnd("t", 0, 2, time.Minute)
	})
}

func TestAnOlderStoreOpensNoFormerSource(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newMirrored(t, nil)
		backup := east.backUpStore()
		west.complete(link.ReverseAndStart)
		east.restartWithStore(backup)
		east.wantReadOnly("t")
	})
}

// No process restarts, and nobody calls Bind.
func TestALaggingStandbyOfTheDatabaseIsAnAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var backend *faultkv.Backend
		primary, promote := context.WithCancel(t.Context())
		_, west, backup := newBackedUp(t, func(_, west *copying) {
			inner := west.backend
			backend = faultkv.New(inner)
			west.backend = backend
			backend.ReplaceWatch(func(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
				if primary.Err() != nil {
					return backend.Inner().Watch(ctx, prefix, from)
				}
				return func(yield func(kv.Change, error) bool) {
					ctx, cancel := context.WithCancel(ctx)
					defer cancel()
					defer context.AfterFunc(primary, cancel)()
					for change, err := range inner.Watch(ctx, prefix, from) {
						if primary.Err() != nil {
							err = kv.ErrCompacted
						}
						if !yield(change, err) || err != nil {
							return
						}
					}
				}
			})
		})
		time.Sleep(time.Minute)
		west.must(west.health())

		standby := memstore.New(nil)
		loaded, err := store.New("west", standby, nil)
		west.must(err)
		west.must(loaded.Import(t.Context(), bytes.NewReader(backup)))
		backend.SetInner(standby)
		promote()
		time.Sleep(time.Minute)
		west.wantForgottenAlarm()
		west.wantReadOnly("u")
	})
}

func TestAForgottenTopicHasWaysOut(t *testing.T) {
	for name, wayOut := range map[string]func(east, west *copying, newest []byte){
		"the deletion of any link, without the source": func(east, west *copying, _ []byte) {
			east.stop()
			west.createAndDeleteALink()
			west.produce("u", 0, "b")
			east.start()
		},
		"the deletion of the topic": func(_, west *copying, _ []byte) {
			west.must(west.Delete(west.t.Context(), "u", west.edit("u", (*fakeplane.Topic).Delete)))
			west.must(west.health())
			west.createMirrors("u")
			west.awaitEnd("u", 0, 1, time.Minute)
		},
		"the newest store": func(_, west *copying, newest []byte) { west.restartWithStore(newest) },
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west, backup := newBackedUp(t, nil)
			newest := west.backUpStore()
			west.restartWithStore(backup)
			time.Sleep(time.Minute)
			west.wantForgottenAlarm()

			wayOut(east, west, newest)
			time.Sleep(2 * time.Minute)
			west.must(west.health())
		})
	}
}

func TestTheDeletionOfMirrorTopicsAndLinksIsNoAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west, _ := newBackedUp(t, nil)
		west.must(west.Delete(t.Context(), "u", west.edit("u", (*fakeplane.Topic).Delete)))
		west.must(west.host.Cluster().DeleteLink(asAdmin(t.Context()), "dr", &store.DeleteLinkOptions{Force: true}))
		for range 60 {
			time.Sleep(time.Second)
			west.must(west.health())
		}
		west.produce("t", 0, "b")
	})
}

func TestTheSourceOfAReversalThatWasGivenUpStaysWritable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newMirrored(t, nil)
		west.alter(link.Pause, "t")
		settle()
		east.produce("t", 0, "b")
		west.setHook(failingIn("Append"))
		west.alter(link.Resume, "t")
		west.complete(link.ReverseAndStart)
		east.wantReadOnly("t")

		west.complete(link.Pause)
		east.restart()
		time.Sleep(time.Minute)
		east.must(east.health())
		east.produce("t", 0, "c")
	})
}

func TestAFailedSearchForCopiedLogsIsLoggedWithItsCause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log lockedLog
		newCopying(t, func(east, _ *copying) {
			east.logger = slog.New(slog.NewTextHandler(&log, nil))
			east.answerCalls("Topics", "", func(int64) error { return errors.New("the disk rejects hunter2") })
		}, "ssl.key.password", "hunter2")
		time.Sleep(time.Minute)
		if !strings.Contains(log.String(), `has failed, and is repeated" cluster=east error="the disk rejects [redacted]"`) {
			t.Errorf("the log is %s", &log)
		}
	})
}

// Users have such bytes, so never change them.
func TestTheTimeOfAMirrorTopicKeepsItsBytes(t *testing.T) {
	const state = `{"version":1,"topic_id":"west-1","copying":true,"mirrored_ms":946684800000,"source_epochs":[{"epoch":0,"min_end":1}]}`
	synctest.Test(t, func(t *testing.T) {
		_, west := newMirrored(t, nil)
		west.complete(link.Pause)
		west.complete(link.Resume)
		if saved, err := west.log.State(t.Context(), "t"); err != nil || string(saved) != state {
			t.Errorf("a mirror topic has the state %s, with the error %v", saved, err)
		}
	})
}

package host_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func (s *copying) repair(topic string, end int64) error {
	return s.Repair(s.t.Context(), topic, s.edit(topic, func(t *fakeplane.Topic) { t.Partitions[0].Cut(end) }))
}

func (s *copying) wantReason(topic string, parts ...string) {
	s.t.Helper()
	for _, part := range parts {
		if m := s.mirror(topic); !strings.Contains(m.Reason.ErrorMessage, part) {
			s.t.Fatalf("%s is %s with the reason %q, want one with %q", topic, m.Status, m.Reason.ErrorMessage, part)
		}
	}
}

func TestRecordsAreCopiedAgainAfterARepairDuringACheck(t *testing.T) {
	for _, verb := range []link.Verb{"", link.Promote, link.ReverseAndStart} {
		bubbleRun(t, "verb="+string(verb), func(t *testing.T) {
			var repairs atomic.Bool
			east, west := newMirrored(t, func(_, west *copying) {
				west.line.onDescribe = func(_ context.Context, request host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
					if request.Final == (verb != "") && request.Topics[0].Epochs != nil && repairs.Swap(false) {
						west.must(west.repair("t", 1))
					}
					return next()
				}
			})
			east.produce("t", 0, "b", "c")
			time.Sleep(10 * time.Second)

			repairs.Store(true)
			east.produce("t", 0, "d")
			if verb != "" {
				west.alter(verb, "t")
				west.awaitStatus("t", link.MirrorStopped, time.Minute)
			}
			time.Sleep(10 * time.Second)
			if repairs.Load() {
				t.Fatal("the source was not described")
			}
			west.wantValues("t", "a", "b", "c", "d")
		})
	}
}

// The source has dropped the key k with its tombstone at offset 2, and the repair cuts the mirror topic.
func TestAGapAfterARepairIsSuspected(t *testing.T) {
	for name, c := range map[string]struct {
		cut                      int64
		crashes, isUndescribable bool
		want                     link.LossKind
	}{
		"the tombstone is cut":             {cut: 2, want: link.LossSuspected},
		"a crash follows":                  {cut: 2, crashes: true, want: link.LossSuspected},
		"the damaged log is undescribable": {cut: 2, crashes: true, isUndescribable: true, want: link.LossSuspected},
		"no gap follows the cut":           {cut: 3},
		"the partition is emptied":         {cut: 0},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newMirrored(t, nil)
			east.setTombstones("t", time.Hour)
			east.produce("t", 0, "k=1", "k=", "i=1")
			time.Sleep(10 * time.Second)
			east.must(east.Compact(t.Context(), "t", east.edit("t", func(t *fakeplane.Topic) {
				p := &t.Partitions[0]
				p.Records = slices.DeleteFunc(slices.Clone(p.Records), func(r fakeplane.Record) bool { return r.Key == "k" })
			})))

			for range 2 { // an acceptance does not cover the next repair
				if c.crashes {
					west.stop()
				}
				if c.isUndescribable {
					west.setHook(failingIn("Describe"))
				}
				west.must(west.repair("t", c.cut))
				west.setHook(nil)
				if c.crashes {
					west.start()
				}
				time.Sleep(10 * time.Second)

				m := west.mirror("t")
				if m.Copy.LossKind() != c.want || (west.health() == nil) != (c.want == "") || west.end("t", 0) != 4 {
					t.Fatalf("the topic ends at %d, with the loss %q and the health %v; want the loss %q", west.end("t", 0), m.Copy.Loss, west.health(), c.want)
				}
				if c.want != "" {
					_, err := west.host.Cluster().AcceptLoss(asAdmin(t.Context()), "dr", "t", m.Revision)
					west.must(err)
				}
			}
			if state, err := west.log.State(t.Context(), "t"); err != nil || bytes.Contains(state, []byte("repaired")) {
				t.Errorf("after the copy, the state is %s, with the error %v", state, err)
			}
			west.alter(link.Promote, "t")
			west.awaitStatus("t", link.MirrorStopped, time.Minute)
		})
	}
}

var errBadDisk = errors.New("bad disk")

func failingIn(method string) logHook {
	return func(_ context.Context, called, _ string) error {
		if called == method {
			return errBadDisk
		}
		return nil
	}
}

func TestOnlyAMirrorTopicNeedsItsRepairSaved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newMirrored(t, nil)
		east.restart()
		west.stop()
		east.setHook(failingIn("SaveState"))
		west.setHook(failingIn("SaveState"))

		east.must(east.repair("t", 0))
		if err := west.repair("t", 0); !errors.Is(err, errBadDisk) {
			t.Errorf("the error of the repair is %v", err)
		}
		west.wantValues("t", "a")

		west.setHook(nil)
		west.must(west.Repair(t.Context(), "t", func() error {
			state, err := west.log.State(t.Context(), "t")
			if !bytes.HasPrefix(state, []byte(`{"version":1,"topic_id":"west-1","repaired":true,`)) {
				t.Errorf("before the cut, the state is %s", state)
			}
			return err
		}))
	})
}

// restartWithout restarts a server without the log of a topic. mount brings that back.
func (s *copying) restartWithout(topic string) (mount func() error) {
	var volume fakeplane.Topic
	s.stop()
	s.must(s.edit(topic, func(t *fakeplane.Topic) {
		volume = *t
		t.Delete()
	})())
	s.start()
	return s.edit(topic, func(t *fakeplane.Topic) { *t = volume })
}

func TestAStartWithoutTheLogEndsNoMirroring(t *testing.T) {
	for verb, end := range map[link.Verb]link.MirrorStatus{"": link.MirrorActive, link.Promote: link.MirrorStopped, link.ReverseAndStart: link.MirrorStopped} {
		bubbleRun(t, "verb="+string(verb), func(t *testing.T) {
			east, west := newMirrored(t, nil)
			west.stop()
			east.produce("t", 0, "b")
			if verb != "" {
				west.alter(verb, "t")
			}
			mount := west.restartWithout("t")
			time.Sleep(90 * time.Second)

			west.wantReason("t", "log is missing")
			if err := west.tryProduce("t", 0, "x"); !errors.Is(err, host.ErrReadOnly) || west.health() == nil {
				t.Fatalf("a producer gets %v, and the health is %v", err, west.health())
			}

			west.must(mount())
			time.Sleep(30 * time.Second)
			west.awaitStatus("t", end, 0)
			west.wantValues("t", "a", "b")
			west.must(west.health())
		})
	}
}

func TestWhatEndsAMirrorTopicWithoutALog(t *testing.T) {
	for name, end := range map[string]func(*copying){
		"a failover": func(west *copying) { west.alter(link.Failover, "t") },
		"a deletion": func(west *copying) { west.must(west.Delete(west.t.Context(), "t", func() error { return nil })) },
		"a deletion that finds no files": func(west *copying) {
			if err := west.Delete(west.t.Context(), "t", func() error { return errBadDisk }); err != errBadDisk {
				west.t.Errorf("the error is %v", err)
			}
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			_, west := newMirrored(t, nil)
			west.restartWithout("t")
			time.Sleep(30 * time.Second)

			end(west)
			time.Sleep(10 * time.Second)
			if m, err := west.host.Cluster().FindMirror(t.Context(), "t"); !errors.Is(err, store.ErrMirrorNotFound) {
				t.Errorf("the mirror topic is %s, with the error %v", m.Status, err)
			}
			west.must(west.health())
		})
	}
}

// West reads only committed records, so its log lacks the markers. North mirrors west, and pauses for long.
func TestMarkersAreNoSuspectedLossDownAChain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newMirrored(t, func(_, west *copying) {
			west.logs.Describe = func(_ *fakeplane.Topic, info *store.TopicInfo) { info.TombstoneRetention = 20 * time.Second }
			west.line.onRead = func(_ context.Context, _ host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
				answer, err := next()
				for i := range answer.Chunks {
					c := &answer.Chunks[i]
					all := len(c.Entries)
					c.Entries = slices.DeleteFunc(c.Entries, func(e host.Entry) bool { return fakeplane.RecordOf(e).Value == "marker" })
					c.Hidden = int64(all - len(c.Entries))
				}
				return answer, err
			}
		})
		north := &copying{t: t, id: "north", other: west, backend: memstore.New(nil), line: &line{to: west}, logs: &fakeplane.Logs{Cluster: "north"}}
		north.operator = operator{t: t, id: north.id, running: north.parts}
		north.log = fakeplane.Stored{Logs: north.logs}
		north.start()
		north.createLink("dr", "west")
		north.createMirrors("t")
		settle()

		north.alter(link.Pause, "t")
		settle()
		east.produce("t", 0, "marker", "b")
		time.Sleep(time.Minute)
		north.alter(link.Resume, "t")
		north.awaitEnd("t", 0, 3, time.Minute)

		north.must(north.health())
		north.alter(link.Promote, "t")
		north.awaitStatus("t", link.MirrorStopped, time.Minute)
		north.wantValues("t", "a", "b")
	})
}

func TestALagFromBeforeARepairIsNotShown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west := newMirrored(t, func(_, west *copying) { west.line.delay = 2 * time.Second })
		time.Sleep(30 * time.Second)
		west.wantShown("", 0, true)

		west.must(west.repair("t", 0))
		west.await("the record is copied again", time.Minute, func() bool {
			lags, err := west.host.Monitor().Lags(t.Context(), west.mirror("t"))
			isCopied := west.end("t", 0) == 1
			if err != nil || !isCopied && len(lags) > 0 && lags[0].Lag == 0 {
				t.Fatalf("the lags are %v, with the error %v", lags, err)
			}
			return isCopied
		})
	})
}

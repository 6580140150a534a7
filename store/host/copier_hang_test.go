package host_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// hang holds calls until it ends.
type hang struct {
	isDeaf bool // the calls ignore their context
	ended  chan struct{}
	end    func()
	// waiting counts the calls that hang now, and canceled those that were given up.
	waiting, canceled atomic.Int64
}

// newHang must be called after the servers have started, so that the hang ends before they stop.
func newHang(t *testing.T, isDeaf bool) *hang {
	h := &hang{isDeaf: isDeaf, ended: make(chan struct{})}
	h.end = sync.OnceFunc(func() { close(h.ended) })
	t.Cleanup(h.end)
	return h
}

func (h *hang) wait(ctx context.Context) error {
	h.waiting.Add(1)
	defer h.waiting.Add(-1)
	if h.isDeaf {
		<-h.ended
		return nil
	}

	select {
	case <-h.ended:
		return nil
	case <-ctx.Done():
		h.canceled.Add(1)
		return ctx.Err()
	}
}

// in returns a hook that holds one method for the topics whose name begins with t.
func (h *hang) in(method string) logHook {
	return func(ctx context.Context, called, topic string) error {
		if called != method || topic[0] != 't' {
			return nil
		}
		return h.wait(ctx)
	}
}

// holdWestsLine returns a setup in which west's requests to its source wait for the hang in current, once there is one.
func holdWestsLine(current *atomic.Pointer[hang]) func(east, west *copying) {
	return func(_, west *copying) {
		west.line.before(func(ctx context.Context) error {
			if h := current.Load(); h != nil {
				return h.wait(ctx)
			}
			return nil
		})
	}
}

func bothHangs(t *testing.T, name string, test func(t *testing.T, isDeaf bool)) {
	for _, isDeaf := range []bool{false, true} {
		bubbleRun(t, fmt.Sprint(name, "/deaf=", isDeaf), func(t *testing.T) { test(t, isDeaf) })
	}
}

// wantAlarms checks that the health names these topics and no others.
func (s *copying) wantAlarms(topics ...string) {
	s.t.Helper()
	var named []string
	for _, f := range s.host.Monitor().Status().Failures {
		named = append(named, f.Topic)
	}
	slices.Sort(named)
	if named = slices.Compact(named); !slices.Equal(named, slices.Sorted(slices.Values(topics))) {
		s.t.Fatalf("the health names %q, want %q: %v", named, topics, s.health())
	}
}

func TestACallThatHangsIsShownUntilItReturns(t *testing.T) {
	t.Parallel()
	inLog := func(cluster, method string) func(east, west *copying, h *hang) {
		return func(east, west *copying, h *hang) {
			map[string]*copying{"east": east, "west": west}[cluster].setHook(h.in(method))
		}
	}
	for _, c := range []struct {
		cluster, call string
		begin         func(east, west *copying, h *hang)
	}{
		{"west", "Log.Append", inLog("west", "Append")},
		{"west", "Log.Describe", inLog("west", "Describe")},
		{"west", "Copier.WriteTask", func(_, west *copying, h *hang) {
			go west.WriteTask(west.t.Context(), "t", func() error { return h.wait(west.t.Context()) })
		}},
		{"east", "Log.Describe", inLog("east", "Describe")},
		{"east", "Log.Read", inLog("east", "Read")},
		{"east", "Source.", nil},
	} {
		bothHangs(t, c.cluster+"/"+c.call, func(t *testing.T, isDeaf bool) {
			var onLine atomic.Pointer[hang]
			east, west := newMirrored(t, holdWestsLine(&onLine))
			time.Sleep(time.Minute)

			h := newHang(t, isDeaf)
			if c.begin != nil {
				c.begin(east, west, h)
			} else {
				onLine.Store(h)
			}
			time.Sleep(time.Second)
			east.produce("t", 0, "b")
			time.Sleep(59 * time.Second)
			for range testsize.Of(12, 30) {
				west.wantReason("t", c.call, `"`+c.cluster+`"`)
				west.wantAlarms("t")
				west.must(west.host.Monitor().Status().Liveness())
				if lags, _ := west.host.Monitor().Lags(t.Context(), west.mirror("t")); len(lags) > 0 && lags[0].Lag == 0 {
					t.Fatal("the lag is 0")
				}
				time.Sleep(3100 * time.Millisecond)
			}
			if c.cluster == "west" && (h.canceled.Load() > 0 || h.waiting.Load() != 1) || h.waiting.Load() > 3 {
				t.Errorf("%d calls were canceled, and %d wait", h.canceled.Load(), h.waiting.Load())
			}

			h.end()
			time.Sleep(20 * time.Second)
			west.wantShown("", 0, true)
			west.wantValues("t", "a", "b")
		})
	}
}

// before makes the line call hook before each request.
func (l *line) before(hook func(context.Context) error) {
	l.onDescribe = func(ctx context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
		if err := hook(ctx); err != nil {
			return host.DescribeAnswer{}, err
		}
		return next()
	}
	l.onRead = func(ctx context.Context, _ host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
		if err := hook(ctx); err != nil {
			return host.ReadAnswer{}, err
		}
		return next()
	}
}

func TestAVerbNamesTheCallThatItWaitsFor(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		verb   link.Verb
		method string
	}{{link.Promote, "Append"}, {link.ReverseAndStart, "Append"}, {link.Failover, "LowerOffsets"}} {
		bothHangs(t, string(c.verb), func(t *testing.T, isDeaf bool) {
			east, west := newMirrored(t, nil)
			h := newHang(t, isDeaf)
			west.setHook(h.in(c.method))
			if c.verb == link.ReverseAndStart { // its request needs the topic's lock
				west.stop()
				east.produce("t", 0, "b")
				west.alter(c.verb, "t")
				west.start()
			} else {
				east.produce("t", 0, "b")
				time.Sleep(time.Second)
				west.alter(c.verb, "t")
			}

			time.Sleep(59 * time.Second)
			for range 30 {
				west.wantReason("t", "Log."+c.method, `"west"`)
				west.await("an alarm", 0, func() bool { return west.health() != nil })
				time.Sleep(7 * time.Second)
			}
			h.end()
			west.awaitStatus("t", link.MirrorStopped, 20*time.Second)
			time.Sleep(20 * time.Second)
			west.must(west.health())
			west.wantValues("t", "a", "b")
		})
	}
}

// The source can't read a new record. Its answers then take longer than a call of Drain, as beside topics that begin to hang.
func TestALateAnswerDoesNotEndTheAlarmOfAVerb(t *testing.T) {
	t.Parallel()
	for _, verb := range []link.Verb{link.Promote, link.ReverseAndStart} {
		bubbleRun(t, string(verb), func(t *testing.T) {
			var fails, isLate atomic.Bool
			east, west := newMirrored(t, func(_, west *copying) {
				west.line.onRead = func(_ context.Context, r host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
					answer, err := next()
					i := slices.IndexFunc(answer.Chunks, func(c host.Chunk) bool { return r.Spans[c.Span].From == 1 })
					if i < 0 || !fails.Load() {
						return answer, err
					}
					if isLate.Load() {
						time.Sleep(8 * time.Second)
					}
					reason := link.LinkTaskError{ErrorCode: link.TaskInternalError, ErrorMessage: "a bad sector"}
					answer.Chunks[i] = host.Chunk{Span: answer.Chunks[i].Span, Reason: reason}
					return answer, err
				}
			})
			fails.Store(true)
			east.produce("t", 0, "b")
			time.Sleep(time.Second)
			west.alter(verb, "t")
			time.Sleep(5 * time.Second)

			isLate.Store(true)
			for range 80 {
				west.wantReason("t", "a bad sector")
				west.await("an alarm", 0, func() bool { return west.health() != nil })
				time.Sleep(500 * time.Millisecond)
			}
			fails.Store(false)
			west.awaitStatus("t", link.MirrorStopped, 30*time.Second)
			west.wantValues("t", "a", "b")
		})
	}
}

func TestAFenceNamesAProducerThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newMirrored(t, nil)
		h := newHang(t, true)
		go east.WriteShared(t.Context(), "t", func() error { return h.wait(t.Context()) })
		settle()
		west.alter(link.ReverseAndStart, "t")
		time.Sleep(time.Minute)
		east.wantReason("t", "Copier.WriteShared", `"east"`)

		h.end()
		west.awaitStatus("t", link.MirrorStopped, 20*time.Second)
		time.Sleep(10 * time.Second)
		east.wantShown("", 0, true)
	})
}

func TestCallsThatAreOnlySlowStillCopy(t *testing.T) {
	t.Parallel()
	for i, c := range []struct {
		cluster, method string
		lasts           time.Duration
	}{{"west", "Append", 150 * time.Second}, {"west", "", 70 * time.Second}, {"east", "Read", 25 * time.Second}, {"east", "Describe", 12 * time.Second}} {
		if !testsize.Includes(i, 2) {
			continue
		}
		bubbleRun(t, fmt.Sprint(c), func(t *testing.T) {
			east, west := newMirrored(t, nil)
			east.produce("other", 0, "a")
			west.createMirrors("other")
			settle()

			slow := map[string]*copying{"east": east, "west": west}[c.cluster]
			slow.setHook(func(ctx context.Context, method, topic string) error {
				if topic != "t" || !strings.HasPrefix(method, c.method) {
					return nil
				}
				return wait(ctx, c.lasts)
			})
			for p := range 2 { // a new partition needs descriptions
				east.produce("t", p, "b")
				for began := time.Now(); west.end("t", p) != east.end("t", p); time.Sleep(5 * time.Second) {
					if time.Since(began) > 40*c.lasts {
						t.Fatalf("partition %d is not copied: %v", p, west.health())
					}
					west.must(west.host.Monitor().Status().Liveness())
				}
			}

			slow.setHook(nil)
			time.Sleep(c.lasts + 20*time.Second)
			west.wantShown("", 0, true)
		})
	}
}

func TestTopicsThatHangHoldUpNoOther(t *testing.T) {
	t.Parallel()
	for i, c := range []struct{ cluster, method string }{{"west", "Append"}, {"east", "Describe"}, {"east", "Read"}} {
		if !testsize.Includes(i, 2) {
			continue
		}
		bothHangs(t, fmt.Sprint(c), func(t *testing.T, isDeaf bool) {
			var onLine atomic.Pointer[hang]
			east, west := newCopying(t, holdWestsLine(&onLine), "replica.fetch.response.max.bytes", "1000")
			bad, good := numberedTopics("t", testsize.Of(8, 600)), numberedTopics("good", 3)
			for _, topic := range slices.Concat(bad, good) {
				east.produce(topic, 0, "a")
				west.createMirrors(topic)
			}
			time.Sleep(10 * time.Second)

			// No request may race with the writes, so that all topics begin to hang together. Otherwise each request
			// would meet a random part of them, and each such part costs the other topics some seconds.
			filling := newHang(t, false)
			onLine.Store(filling)
			time.Sleep(6 * time.Second) // the request under way ends
			h := newHang(t, isDeaf)
			map[string]*copying{"east": east, "west": west}[c.cluster].setHook(h.in(c.method))
			for _, topic := range bad {
				east.fill(topic, 0, 3, 500)
			}
			filling.end()

			for second := range testsize.Of(70, 100) {
				for _, topic := range good {
					east.fill(topic, 0, 1, 100)
					if behind := east.end(topic, 0) - west.end(topic, 0); behind > 10 {
						t.Fatalf("after %d s, %s is %d s behind", second, topic, behind)
					}
				}
				time.Sleep(time.Second)
				if second >= 59 {
					west.wantAlarms(bad...)
				}
			}
			for _, topic := range bad {
				west.wantReason(topic, "Log."+c.method)
			}
			if waiting := int(h.waiting.Load()); waiting > 4*len(bad) {
				t.Errorf("%d calls wait for %d topics", waiting, len(bad))
			}

			west.alter(link.Promote, good[0])
			west.awaitStatus(good[0], link.MirrorStopped, 10*time.Second)
			h.end()
			time.Sleep(30 * time.Second)
			west.must(west.health())
		})
	}
}

func TestAPanicOfTheSourcesLogIsTheReasonOfItsTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newMirrored(t, nil)
		time.Sleep(5 * time.Second)
		east.setHook(func(context.Context, string, string) error { panic(errBadDisk) })
		time.Sleep(30 * time.Second)
		west.wantReason("t", "the log has panicked")
	})
}

func TestAVerbDoesNotRepeatADescriptionThatIgnoresItsTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var h atomic.Pointer[hang]
		_, west := newMirrored(t, func(_, west *copying) {
			west.line.onDescribe = func(ctx context.Context, r host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				if r.Final {
					west.must(h.Load().wait(ctx))
				}
				return next()
			}
		})
		h.Store(newHang(t, true))
		west.alter(link.Promote, "t")
		time.Sleep(4 * time.Minute)
		west.wantReason("t", "Source.Describe")
		if waiting := h.Load().waiting.Load(); waiting != 1 {
			t.Errorf("%d calls wait", waiting)
		}
		h.Load().end()
		west.awaitStatus("t", link.MirrorStopped, 10*time.Second)
	})
}

func TestARestoreNamesAQuestionAboutGroupsThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newMirrored(t, nil)
		west.alter(link.Failover, "t")
		settle()
		h := newHang(t, true)
		east.setHook(h.in("GroupActive"))
		east.alter(link.TruncateAndRestore, "t")
		time.Sleep(time.Minute)
		east.wantReason("t", "Server.GroupActive")
		h.end()
		east.awaitStatus("t", link.MirrorActive, 10*time.Second)
	})
}

// Such a source breaks its contract, so the other topic loses some timeouts until the requests are divided.
func TestASourceThatHangsForOneTopicStopsNoOther(t *testing.T) {
	bothHangs(t, "", func(t *testing.T, isDeaf bool) {
		var h atomic.Pointer[hang]
		hangIf := func(ctx context.Context, hasTopic bool) error {
			if h := h.Load(); h != nil && hasTopic {
				return h.wait(ctx)
			}
			return nil
		}
		east, west := newMirrored(t, func(_, west *copying) {
			west.line.onDescribe = func(ctx context.Context, r host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				answer, err := next()
				return answer, cmp.Or(err, hangIf(ctx, slices.ContainsFunc(r.Topics, func(q host.TopicQuery) bool { return q.Name == "t" })))
			}
			west.line.onRead = func(ctx context.Context, r host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
				answer, err := next()
				return answer, cmp.Or(err, hangIf(ctx, slices.ContainsFunc(r.Spans, func(s host.Span) bool { return s.Topic == "t" })))
			}
		})
		east.produce("good", 0, "a")
		west.createMirrors("good")
		time.Sleep(20 * time.Second)

		h.Store(newHang(t, isDeaf))
		time.Sleep(3 * time.Minute)
		for n := range int64(5) {
			east.produce("good", 0, "b")
			west.awaitEnd("good", 0, n+2, time.Second)
			west.wantAlarms("t")
			time.Sleep(20 * time.Second)
		}
	})
}

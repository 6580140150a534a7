package controlplane_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/examples/controlplane"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

const roundTrip = 70 * time.Millisecond

// The lines of the loop's log.
const (
	keepsFailing = `level=WARN msg="work keeps failing"`
	errorsEnded  = `level=INFO msg="the errors have ended"`
	hasLoss      = `level=WARN msg="a mirror topic has a loss" link=dr topic=orders`
	hasFailed    = `level=WARN msg="a mirror topic has failed" link=dr topic=orders`
)

// looping is two servers whose loops run. West mirrors the topic orders, and some idle topics.
type looping struct {
	t          *testing.T
	east, west *controlplane.Server

	isRefusing, isHanging, isDatabaseDown atomic.Bool
	calls                                 atomic.Int64 // between the clusters

	mu    sync.Mutex
	lines []string // of both loops
}

// withLoops runs a test in virtual time, once the mirror topic orders has its log.
func withLoops(t *testing.T, idleTopics int, test func(*looping)) {
	synctest.Test(t, func(t *testing.T) {
		l := &looping{t: t}
		l.east = controlplane.NewServer("east", l.transportTo(&l.west))
		l.west = controlplane.NewServer("west", l.transportTo(&l.east))
		l.must(l.east.CreateLink(dr, linkTo("west")), l.west.CreateLink(dr, linkTo("east")))
		l.mirror(orders)
		for i := range idleTopics {
			l.mirror(fmt.Sprint("idle-", i))
		}

		var loops sync.WaitGroup
		t.Cleanup(loops.Wait)
		log := slog.New(slog.NewTextHandler(l, nil))
		for _, s := range []*controlplane.Server{l.east, l.west} {
			loop := controlplane.NewLoop(s.Worker, failingQueries{s.Table, &l.isDatabaseDown}, s.Broker.Behind, log)
			loops.Go(func() { loop.Run(t.Context()) })
		}
		l.await("the first fetch", 15*time.Second, func() bool { return l.west.Broker.HasLog(orders) })
		test(l)
	})
}

func (l *looping) transportTo(server **controlplane.Server) controlplane.Transport {
	return func(ctx context.Context, path string, request []byte) ([]byte, error) {
		l.calls.Add(1)
		switch {
		case l.isRefusing.Load():
			return nil, errNoAnswer
		case l.isHanging.Load():
			<-ctx.Done()
			return nil, ctx.Err()
		}

		time.Sleep(roundTrip / 2)
		defer time.Sleep(roundTrip / 2)
		return (*server).Serve(ctx, path, request)
	}
}

type failingQueries struct {
	*controlplane.Table
	isDown *atomic.Bool
}

func (q failingQueries) LinkedTopics(ctx context.Context) ([]string, error) {
	if q.isDown.Load() {
		return nil, errNoAnswer
	}
	return q.Table.LinkedTopics(ctx)
}

func (l *looping) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines, string(line))
	return len(line), nil
}

// wantLogged lets time pass, and demands a line with each text since its last call, and no other line.
func (l *looping) wantLogged(within time.Duration, want ...string) {
	l.t.Helper()
	time.Sleep(within)

	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.EqualFunc(l.lines, want, strings.Contains) {
		l.t.Fatalf("within %v, the loops have logged\n%.2000s\nwant %q", within, strings.Join(l.lines, ""), want)
	}
	l.lines = nil
}

func (l *looping) must(errs ...error) {
	l.t.Helper()
	if err := errors.Join(errs...); err != nil {
		l.t.Fatal(err)
	}
}

// await returns how long it took until a condition held.
func (l *looping) await(what string, limit time.Duration, holds func() bool) time.Duration {
	l.t.Helper()
	began := time.Now()
	for !holds() {
		time.Sleep(5 * time.Millisecond)
		if time.Since(began) >= limit {
			l.t.Fatalf("%s takes %v or more", what, limit)
		}
	}
	return time.Since(began)
}

func (l *looping) mirror(topic string) {
	l.must(l.east.CreateTopic(l.t.Context(), topic, 1))
	_, err := l.west.Worker.CreateMirror(l.t.Context(), dr, topic)
	l.must(err)
}

func (l *looping) row(s *controlplane.Server) fsm.Topic {
	row, err := s.Table.LoadTopic(l.t.Context(), orders)
	l.must(err)
	return row
}

func (l *looping) produce(records int) {
	for range records {
		l.must(l.east.Produce(l.t.Context(), orders, 0, "key", "value"))
	}
}

func (l *looping) lag() int64 {
	source, _, sourceErr := l.east.Broker.Describe(l.t.Context(), l.row(l.east))
	mirror, _, mirrorErr := l.west.Broker.Describe(l.t.Context(), l.row(l.west))
	l.must(sourceErr, mirrorErr)
	return source[0] - mirror[0]
}

func (l *looping) isWestWritable() bool { return fsm.Writable(l.row(l.west).State.Status) }

func TestLoopAmongIdleTopics(t *testing.T) {
	idleTopics, slowRound := testsize.Of(1_800, 10_000), testsize.Of[int64](3, 12) // in seconds
	withLoops(t, idleTopics, func(l *looping) {
		const perSecond = controlplane.MaxBatch // so the producer fills several fetches in each slow round
		seconds := 4 * slowRound
		var maxLag int64
		l.calls.Store(0)
		for range 10 * seconds {
			l.produce(perSecond / 10)
			time.Sleep(100 * time.Millisecond)
			maxLag = max(maxLag, l.lag())
		}
		lag, fetches := float64(maxLag)/perSecond, l.calls.Load()/seconds
		if lag > float64(slowRound+1) || fetches > 900 {
			l.t.Errorf("got a lag of %.1f s and %d fetches a second, want at most %d and 900", lag, fetches, slowRound+1)
		}

		l.await("catching up", 15*time.Second, func() bool { return l.lag() == 0 })
		l.must(requestAt(l.west.Cluster, dr, orders, link.ReverseAndStart))
		l.await("the fence", time.Second, func() bool {
			return l.east.Produce(l.t.Context(), orders, 0, "key", "value") != nil
		})
		blocked := l.await("the reversal", 1500*time.Millisecond, l.isWestWritable)
		l.await("its last message", time.Second, func() bool { return !l.row(l.west).State.PeerWaits })
		if status := l.row(l.east).State.Status; status != link.MirrorActive || l.lag() != 0 {
			l.t.Errorf("the former source is %s and has %d more records, want ACTIVE and 0", status, l.lag())
		}

		l.wantLogged(10 * time.Second)
		l.t.Logf("%d fetches a second; a lag of up to %.1f s; writes blocked for %v", fetches, lag, blocked)
	})
}

func TestLoopLogsTwoLinesForAnOutage(t *testing.T) {
	t.Run("refused calls", func(t *testing.T) {
		withLoops(t, testsize.Of(100, 10_000), func(l *looping) {
			l.isRefusing.Store(true)
			l.wantLogged(4 * time.Second)
			l.wantLogged(4*time.Second, keepsFailing) // at full size, before a topic's second slow round
			l.wantLogged(10 * time.Second)
			l.isRefusing.Store(false)
			l.wantLogged(15*time.Second, errorsEnded)
		})
	})

	t.Run("calls that hang", func(t *testing.T) {
		withLoops(t, testsize.Of(200, 2_000), func(l *looping) {
			l.isHanging.Store(true)
			l.wantLogged(testsize.Of(2*time.Minute, 5*time.Minute), keepsFailing)
			l.isHanging.Store(false)
			l.wantLogged(35*time.Second, errorsEnded)
		})
	})

	t.Run("noticed by probes", func(t *testing.T) {
		withLoops(t, 3, func(l *looping) {
			l.isRefusing.Store(true)
			l.wantLogged(8*time.Second, keepsFailing)
			l.await("an UNAVAILABLE link", time.Second, func() bool {
				l.must(l.west.FireLink(dr, fsm.LinkEvent{Name: fsm.EventProbeFailed}))
				return l.west.Table.Link(dr).Half.State.Health == fsm.Unavailable
			})
			l.wantLogged(2 * time.Minute)

			l.isRefusing.Store(false)
			l.must(l.west.FireLink(dr, fsm.LinkEvent{Name: fsm.EventProbeOK}))
			l.wantLogged(2*time.Second, "affected=4")
		})
	})

	t.Run("of both databases", func(t *testing.T) {
		withLoops(t, 0, func(l *looping) {
			l.isDatabaseDown.Store(true)
			l.wantLogged(time.Minute, keepsFailing, keepsFailing)
			l.isDatabaseDown.Store(false)
			l.wantLogged(2*time.Second, errorsEnded, errorsEnded)
		})
	})
}

func TestLoopLogsNothingForAShortOutage(t *testing.T) {
	withLoops(t, 3, func(l *looping) {
		for range 3 {
			l.isRefusing.Store(true)
			l.wantLogged(3 * time.Second)
			l.isRefusing.Store(false)
			l.wantLogged(3 * time.Second)
		}
	})
}

func TestLoopLetsNoFailingTopicHideAnother(t *testing.T) {
	withLoops(t, 1, func(l *looping) {
		for _, topic := range []string{"idle-0", orders} {
			l.must(l.east.Worker.DeleteTopic(l.t.Context(), topic))
			l.wantLogged(2*time.Minute, keepsFailing+" link=dr first_topic="+topic)
		}
		if status := l.row(l.west).State.Status; status != link.MirrorActive {
			l.t.Errorf("the mirror topic of a deleted source is %s, want ACTIVE", status)
		}

		l.must(l.west.Worker.DeleteTopic(l.t.Context(), orders))
		l.wantLogged(2*time.Second, errorsEnded+" link=dr first_topic=orders")
	})
}

func TestLoopWarnsOfDamageAtOnceAndOnlyOnce(t *testing.T) {
	for name, tc := range map[string]struct {
		damage func(context.Context, *looping) error
		want   string
	}{
		"retention": {func(ctx context.Context, l *looping) error {
			return l.east.Broker.DeleteRecords(ctx, l.row(l.east), 0, 2)
		}, hasLoss + " loss=" + string(link.LossProved)},
		"compaction": {func(ctx context.Context, l *looping) error {
			return errors.Join(l.east.Produce(ctx, orders, 0, "key", ""), l.east.Broker.Compact(ctx, l.row(l.east)))
		}, hasLoss + " loss=" + string(link.LossSuspected)},
		"replaced source": {func(ctx context.Context, l *looping) error {
			return errors.Join(l.east.Worker.DeleteTopic(ctx, orders), l.east.CreateTopic(ctx, orders, 1))
		}, hasFailed + " reason=SOURCE_TOPIC_ID_CHANGED"},
	} {
		t.Run(name, func(t *testing.T) {
			withLoops(t, 0, func(l *looping) {
				l.produce(3)
				l.must(tc.damage(l.t.Context(), l))
				l.await("storing the damage", 2*time.Second, func() bool { return l.row(l.west).Revision > 1 })
				l.wantLogged(time.Millisecond, tc.want)
				l.wantLogged(time.Minute)
			})
		})
	}
}

func TestLoopFailsOverWhileEveryFetchHangs(t *testing.T) {
	withLoops(t, 200, func(l *looping) {
		l.produce(10 * controlplane.MaxBatch)
		l.await("falling behind", 2*time.Second, func() bool { return len(l.west.Broker.Behind()) > 0 })
		l.isHanging.Store(true)
		time.Sleep(2 * time.Second)

		l.must(requestAt(l.west.Cluster, dr, orders, link.Failover))
		l.await("the failover", 100*time.Millisecond, l.isWestWritable)
	})
}

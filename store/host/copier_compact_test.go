package host_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// cleaning has a compacted topic t and its compacted mirror topic. No task copies their configs.
type cleaning struct {
	east, west *copying
	logged     bytes.Buffer
	// A description takes a second, unless it is refused or hangs.
	isRefused atomic.Bool
	hang      atomic.Pointer[hang]
}

func newCleaning(t *testing.T, configs ...string) *cleaning {
	c := &cleaning{}
	c.east, c.west = newCopying(t, func(_, west *copying) {
		west.logger = slog.New(slog.NewTextHandler(&c.logged, nil))
		west.onDial = func(_ context.Context, peer store.Peer) (store.Peer, error) {
			if c.isRefused.Load() {
				return nil, store.ErrPeerUnreachable
			}
			return peer, nil
		}
		west.line.onDescribe = func(ctx context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
			answer, err := next()
			switch {
			case err != nil:
				return answer, err
			case c.isRefused.Load():
				return answer, store.ErrPeerUnreachable
			case c.hang.Load() != nil:
				return answer, c.hang.Load().wait(ctx)
			}
			return answer, wait(ctx, time.Second)
		}
	}, configs...)
	c.east.produce("t", 0, "k=1", "k=2")
	c.east.setTombstones("t", time.Hour)
	c.west.createMirrors("t")
	time.Sleep(30 * time.Second)
	c.west.must(c.west.WriteTask(t.Context(), "t", c.west.edit("t", func(t *fakeplane.Topic) { t.Tombstones = time.Hour })))
	return c
}

// copy produces records, which must arrive without a description.
func (c *cleaning) copy(records ...string) {
	c.west.t.Helper()
	c.east.produce("t", 0, records...)
	c.west.awaitEnd("t", 0, c.east.end("t", 0), 20*time.Millisecond)
}

func (c *cleaning) cleanWithin(limit time.Duration, want ...string) {
	c.west.t.Helper()
	began := time.Now()
	c.west.compact("t")
	if took := time.Since(began); took > limit {
		c.west.t.Errorf("Compact took %v, want at most %v", took, limit)
	}
	c.west.wantValues("t", want...)
}

func TestNoCleaningRemovesRecordsFromAfterASwitch(t *testing.T) {
	// The switch comes before, during and after the question of the first cleaning.
	for _, after := range []time.Duration{0, 300, 900, 1500, 2100, 4000} {
		after *= time.Millisecond
		bubbleRun(t, after.String(), func(t *testing.T) {
			c := newCleaning(t)
			c.copy("k=3")
			time.AfterFunc(after, func() {
				c.east.setTombstones("t", 0)
				c.east.produce("t", 0, "j=1", "j=2")
			})
			for range 40 {
				time.Sleep(100 * time.Millisecond)
				c.west.compact("t")
			}
			settle()
			c.west.compact("t")
			if got := strings.Join(c.west.logs.Values("t", 0), " "); !strings.HasSuffix(got, "k=3 j=1 j=2") {
				t.Errorf("the mirror topic has %s", got)
			}
		})
	}
}

func TestWhenACleaningAsksTheSource(t *testing.T) {
	bubbleRun(t, "new records", func(t *testing.T) {
		c := newCleaning(t)
		c.copy("k=3")
		c.cleanWithin(3*time.Second, "k=3")
		c.cleanWithin(0, "k=3")
	})
	bubbleRun(t, "nothing new", func(t *testing.T) {
		c := newCleaning(t)
		c.isRefused.Store(true)
		time.Sleep(time.Minute)
		c.cleanWithin(0, "k=2")
	})
	for verb, want := range map[link.Verb][]string{link.Pause: {"k=1", "k=2", "k=3"}, link.Failover: {"k=3"}} {
		for _, restarts := range []bool{false, true} {
			bubbleRun(t, fmt.Sprintf("%s, restart %t", verb, restarts), func(t *testing.T) {
				c := newCleaning(t)
				c.hang.Store(newHang(t, false))
				c.copy("k=3")
				c.west.alter(verb, "t")
				settle()
				if restarts {
					c.west.restart()
				}
				c.cleanWithin(0, want...)
			})
		}
	}
	bubbleRun(t, "after a start", func(t *testing.T) {
		c := newCleaning(t)
		c.west.restart()
		c.cleanWithin(0, "k=1", "k=2")
		time.Sleep(500 * time.Millisecond) // the first description is under way
		c.cleanWithin(0, "k=1", "k=2")
		time.Sleep(10 * time.Second)
		c.cleanWithin(0, "k=2")
	})
	bubbleRun(t, "a source that was never compacted", func(t *testing.T) {
		east, west := newMirrored(t, nil)
		west.must(west.WriteTask(t.Context(), "t", west.edit("t", func(t *fakeplane.Topic) { t.Tombstones = time.Hour })))
		c := &cleaning{east: east, west: west}
		c.copy("k=1", "k=2")
		c.cleanWithin(0, "a", "k=2")
	})
	bubbleRun(t, "a policy of its own", func(t *testing.T) {
		c := newCleaning(t, "topic.config.sync.include", "max.message.bytes,message.timestamp.type,message.timestamp.difference.max.ms")
		c.east.setTombstones("t", 0)
		c.copy("k=3")
		c.cleanWithin(0, "k=3")
	})
}

func TestCleaningsAreSkippedWhileTheSourceIsDown(t *testing.T) {
	bothHangs(t, "", func(t *testing.T, isDeaf bool) {
		c, h := newCleaning(t), newHang(t, isDeaf)
		c.hang.Store(h)
		c.copy("k=3")
		c.cleanWithin(30*time.Second, "k=1", "k=2", "k=3")
		for range 12 {
			c.cleanWithin(0, "k=1", "k=2", "k=3")
			time.Sleep(time.Minute)
		}

		h.end()
		time.Sleep(time.Minute)
		c.cleanWithin(0, "k=3")
		c.west.stop()
		if n := strings.Count(c.logged.String(), "skipped for ten minutes"); n != 1 {
			t.Errorf("%d warnings in 12 minutes:\n%s", n, &c.logged)
		}
	})
}

func TestAFailoverDoesNotWaitForACleaning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCleaning(t)
		c.hang.Store(newHang(t, false))
		c.copy("k=3")
		cleaned := make(chan error)
		go func() { cleaned <- c.west.Compact(t.Context(), "t", func() error { return errBadDisk }) }()
		time.Sleep(time.Second)

		c.west.alter(link.Failover, "t")
		c.west.awaitStatus("t", link.MirrorStopped, time.Second)
		c.west.must(<-cleaned)
	})
}

func TestAnUnavailableLinkKeepsTheGuardUntilAFailover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCleaning(t)
		c.isRefused.Store(true)
		c.copy("k=3")
		c.west.awaitStatus("t", link.MirrorSourceUnavailable, 10*time.Minute)
		settle()
		c.cleanWithin(0, "k=1", "k=2", "k=3")

		c.west.alter(link.Failover, "t")
		settle()
		c.cleanWithin(0, "k=3")
	})
}

func TestTheGuardOfTheCleanerOutlastsAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCleaning(t, "availability.check.ms", "10000")
		c.east.setTombstones("t", 0)
		c.copy("j=1", "j=2")
		for range 2 {
			c.isRefused.Store(true)
			c.west.awaitStatus("t", link.MirrorSourceUnavailable, 10*time.Minute)
			c.isRefused.Store(false)
			for range 60 {
				c.cleanWithin(3*time.Second, "k=1", "k=2", "j=1", "j=2")
				time.Sleep(500 * time.Millisecond)
			}
			c.west.awaitStatus("t", link.MirrorActive, time.Second)
		}

		c.east.setTombstones("t", time.Hour)
		c.cleanWithin(3*time.Second, "k=2", "j=2")
	})
}

// The end of an outage is stored before the host opens a new feed. Without a running host, that state lasts.
func TestAnActiveTopicKeepsItsGuardUntilTheCopyingBeginsAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCleaning(t)
		c.east.setTombstones("t", 0)
		c.copy("j=1", "j=2")
		c.west.stop()
		c.cleanWithin(0, "k=1", "k=2", "j=1", "j=2")
	})
}

package etcdstore_test

import (
	"context"
	"errors"
	"iter"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/clusterlink-go/clusterlink/store/etcdstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// The tests of this file run in real time, because the watches of etcd's client wait on a global channel.

// waitUntil fails the test if a condition is not met within a minute.
func waitUntil(t *testing.T, what string, condition func() bool) {
	t.Helper()
	for limit := time.Now().Add(time.Minute); !condition(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(limit) {
			t.Fatalf("the test has waited in vain until %s", what)
		}
	}
}

// total adds a counter of all members.
func (c *fakeCluster) total(counter func(*fakeMember) *atomic.Int64) (sum int64) {
	for _, m := range c.members {
		sum += counter(m).Load()
	}
	return sum
}

func watchStreams(m *fakeMember) *atomic.Int64 { return &m.watchStreams }
func moves(m *fakeMember) *atomic.Int64        { return &m.moves }
func questions(m *fakeMember) *atomic.Int64    { return &m.questions }
func requests(m *fakeMember) *atomic.Int64     { return &m.requests }

// quietWatch returns a watch that has yielded its first change, and the member that has it.
func (c *fakeCluster) quietWatch(t *testing.T) (next func() (kv.Change, error, bool), stop func(), member *fakeMember) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	next, stop = iter.Pull2(c.Watch(ctx, "", 0))
	t.Cleanup(stop)
	if change, err, _ := next(); change.Revision != 1 {
		t.Fatalf("the watch begins with %+v and error %v", change, err)
	}

	waitUntil(t, "one stream is left", func() bool { return c.total(watchStreams) == 1 })
	for _, m := range c.members {
		if m.watchStreams.Load() == 1 {
			member = m
		}
	}
	return next, stop, member
}

func TestWatchLeavesAMemberThatIsBehind(t *testing.T) {
	t.Parallel()
	stall := func(m *fakeMember) { m.stalledAt.Store(5) }
	for name, tc := range map[string]struct {
		endpoints int
		fail      func(*fakeMember)
	}{
		"stalled, of two":   {2, stall},
		"stalled, of three": {3, stall},
		"silent":            {3, func(m *fakeMember) { m.ignoresWatches.Store(true) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newFakeCluster(t, tc.endpoints, nil)
			c.log.newest.Store(5)
			next, stop, member := c.quietWatch(t)

			tc.fail(member)
			c.log.compacted.Store(4) // after the watch's last change, but before its progress
			c.log.newest.Store(6)
			if change, err, _ := next(); change.Revision != 6 {
				t.Fatalf("the watch yields %+v and error %v, want revision 6", change, err)
			}

			member.ignoresWatches.Store(false)
			waitUntil(t, "the stream that the watch has left is closed", func() bool { return c.total(watchStreams) == 1 })
			stop()
			waitUntil(t, "all streams are closed", func() bool { return c.total(watchStreams) == 0 })
		})
	}
}

// Only real etcd shows that the confirmation of a watch has the member's newest revision.
func TestWatchStaysOnAHealthyMemberWhileOtherKeysChange(t *testing.T) {
	t.Parallel()
	endpoint := startServer(t)
	client := newClient(t, endpoint, endpoint)
	watcher := &countingWatcher{Watcher: client.Watcher}
	client.Watcher = watcher
	s := open(t, client, "")
	_, err := s.Commit(t.Context(), put("watched", "first"))
	must(t, err)
	next, stop := iter.Pull2(s.Watch(t.Context(), "watched", 0))
	defer stop()
	_, err, _ = next()
	must(t, err)

	// On a busy machine, an answer can be late. A wrong answer would move the watch after each question.
	waitUntil(t, "the watch asks twice without a move between", func() bool {
		_, err := s.Commit(t.Context(), put("other", "v"))
		must(t, err)
		time.Sleep(200 * time.Millisecond)
		return watcher.questionsInARow.Load() >= 2
	})

	_, err = s.Commit(t.Context(), put("watched", "second"))
	must(t, err)
	if change, err, _ := next(); string(change.Value) != "second" {
		t.Errorf("the watch yields %+v and error %v", change, err)
	}
}

// countingWatcher counts the watches without a revision since the last one with a revision.
type countingWatcher struct {
	clientv3.Watcher
	questionsInARow atomic.Int64
}

func (w *countingWatcher) Watch(ctx context.Context, key string, opts ...clientv3.OpOption) clientv3.WatchChan {
	if clientv3.OpGet(key, opts...).Rev() == 0 {
		w.questionsInARow.Add(1)
	} else {
		w.questionsInARow.Store(0)
	}
	return w.Watcher.Watch(ctx, key, opts...)
}

func TestWatchAsksItsMemberOnlyIfItCouldMove(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		endpoints int
		changes   []func(*clientv3.Config)
		newest    int64
	}{
		"one endpoint":    {endpoints: 1, newest: 2},
		"a password":      {endpoints: 3, newest: 2, changes: []func(*clientv3.Config){withPassword}},
		"no new revision": {endpoints: 3, newest: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newFakeCluster(t, tc.endpoints, nil, tc.changes...)
			c.quietWatch(t)

			c.log.newest.Store(tc.newest)
			reads := c.total(requests)
			waitUntil(t, "the watch has checked the history three times", func() bool { return c.total(requests) >= reads+3 })
			if n := c.total(questions); n != 0 {
				t.Errorf("the watch asks its member %d times", n)
			}
		})
	}
}

// Another key changes while further watches begin. The client begins them one after the other, which lasts longer than a
// watch waits for the answer of its member.
func TestDelayedWatchesStayOnAHealthyMember(t *testing.T) {
	skipUnlessDelayed(t)
	const count = 15
	c := newFakeCluster(t, 3, &etcdstore.Options{AttemptTimeout: time.Minute})
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	beginWatches := func() {
		var changes atomic.Int64
		for range count {
			running.Go(func() {
				for _, err := range c.Watch(ctx, "", 0) {
					if err != nil {
						t.Error(err)
					}
					changes.Add(1)
				}
			})
		}
		waitUntil(t, "the watches have begun", func() bool { return changes.Load() >= count })
	}

	beginWatches()
	for _, m := range c.members {
		m.delay.Store(int64(700 * time.Millisecond))
	}
	for range 2 { // the store now waits four times as long
		_, err := c.Get(t.Context(), "k")
		must(t, err)
	}

	c.log.newest.Store(2)
	beginWatches()
	if n := c.total(moves); n != 0 {
		t.Errorf("the watches move %d times", n)
	}
}

func TestAWatchThatEndsBeforeItBeginsLeavesNoStream(t *testing.T) {
	t.Parallel()
	c := newFakeCluster(t, 1, nil)
	m := c.members[0]
	m.ignoresWatches.Store(true)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for change, err := range c.Watch(ctx, "", 0) {
			t.Errorf("the watch yields %+v and error %v", change, err)
		}
	}()
	waitUntil(t, "the watch has given up its first stream", func() bool { return m.watches.Load() >= 2 })

	cancel()
	<-ended
	m.ignoresWatches.Store(false)
	waitUntil(t, "all streams are closed", func() bool { return m.watchStreams.Load() == 0 })
}

func TestClosingEndsAWatchThatWaitsForItsMember(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		close func(*fakeCluster) error
		want  error
	}{
		"the store":  {func(c *fakeCluster) error { return c.Close() }, kv.ErrClosed},
		"the client": {func(c *fakeCluster) error { return c.client.Close() }, kv.ErrFailed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newFakeCluster(t, 3, nil)
			next, _, member := c.quietWatch(t)
			member.ignoresWatches.Store(true)
			c.log.newest.Store(2)
			waitUntil(t, "the watch asks its member", func() bool { return c.total(questions) > 0 })

			must(t, tc.close(c))
			var last error
			for _, err, ok := next(); ok; _, err, ok = next() {
				last = err
			}
			if !errors.Is(last, tc.want) {
				t.Errorf("the watch ends with error %v, want %v", last, tc.want)
			}
			member.ignoresWatches.Store(false)
			waitUntil(t, "all streams are closed", func() bool { return c.total(watchStreams) == 0 })
		})
	}
}

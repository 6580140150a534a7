package store_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// line is the way of one host to its backend.
type line struct {
	*faultkv.Backend
	down    atomic.Bool   // requests hang until their context is done, watches are silent
	giveUp  time.Duration // for so long after that
	latency func() time.Duration
}

func newLine(inner kv.Backend) *line {
	b := &line{Backend: faultkv.New(inner)}
	b.SetMaxOps(64)
	b.Before(faultkv.Requests, func(ctx context.Context, c faultkv.Call) error {
		if b.latency != nil {
			time.Sleep(b.latency())
		}
		if !b.waitUntilUp(ctx) {
			time.Sleep(b.giveUp)
		}
		err := ctx.Err()
		if err != nil && c.Method == faultkv.Commit {
			return kv.ErrUnknownOutcome
		}
		return err
	})
	b.AroundChange(func(ctx context.Context, _ kv.Change, deliver func() bool) bool {
		return b.waitUntilUp(ctx) && deliver()
	})
	return b
}

// waitUntilUp returns false if ctx is done first.
func (b *line) waitUntilUp(ctx context.Context) bool {
	for b.down.Load() {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(10 * time.Millisecond):
		}
	}
	return true
}

// answerCommits lets decide lose or delay the answer to each commit.
func (b *line) answerCommits(decide func(kv.Txn) (answer bool, wait time.Duration)) {
	b.ReplaceCommit(func(ctx context.Context, t kv.Txn) (kv.Revision, error) {
		rev, err := b.Inner().Commit(ctx, t)
		answer, wait := decide(t)
		select {
		case <-ctx.Done():
			time.Sleep(2 * time.Second)
			answer = false
		case <-time.After(wait):
		}
		if !answer {
			return 0, kv.ErrUnknownOutcome
		}
		return rev, err
	})
}

// site has one link and n mirrors, and notes which hosts have which topic.
type site struct {
	*crew
	all  sync.WaitGroup
	errs map[string]error
	body func(name string, w *seam.Work) // what the loop's body does
}

func newSite(t *testing.T, n int, b kv.Backend) *site {
	s := &site{crew: &crew{t: t, b: b, by: map[string]map[string]bool{}, term: map[string]kv.Revision{}}, errs: map[string]error{}}
	c := s.peered()
	if _, err := c.CreateLink(t.Context(), "dr", link.NewCreateRequest("bootstrap.servers", "127.0.0.1:1"), nil); err != nil {
		t.Fatal(err)
	}
	for i := range n {
		if _, err := c.CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("t", i)}, nil); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func (s *site) host(ctx context.Context, name, process string, b kv.Backend) {
	s.all.Go(func() {
		c, err := store.New("west", b, &store.Options{Host: name})
		if err != nil {
			s.t.Error(err)
			return
		}
		for w, err := range seam.Of(c).Work(ctx, nil) {
			if err != nil {
				s.mu.Lock()
				s.errs[process] = err
				for _, hosts := range s.by {
					delete(hosts, process)
				}
				s.mu.Unlock()
				return
			}
			if s.body != nil {
				s.body(process, &w)
			}
			s.quietly(&w, process)
		}
	})
}

// quietly notes who has what.
func (s *site) quietly(w *seam.Work, process string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	topic := w.Mirror.Topic
	if topic == "" {
		return
	}
	if s.by[topic] == nil {
		s.by[topic] = map[string]bool{}
	}
	if w.Stop {
		delete(s.by[topic], process)
	} else {
		s.by[topic][process] = true
	}
}

// doubles returns for how long topics had two hosts until d is over, and how many at most.
func (s *site) doubles(d time.Duration) (long time.Duration, most int) {
	const step = 50 * time.Millisecond
	for ; d > 0; d -= step {
		time.Sleep(step)
		s.mu.Lock()
		n := 0
		for _, hosts := range s.by {
			if len(hosts) > 1 {
				n++
			}
		}
		s.mu.Unlock()
		if most = max(most, n); n > 0 {
			long += step
		}
	}
	return long, most
}

// A heartbeat whose answer is lost does not count from when the host reads it.
func TestHostWithALostAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 32, memstore.New(nil))
		ctx, cancel := context.WithCancel(t.Context())
		net := newLine(s.b)
		s.host(ctx, "a", "a", net)
		s.host(ctx, "b", "b", s.b)
		time.Sleep(10500 * time.Millisecond)
		lost := false
		net.answerCommits(func(t kv.Txn) (bool, time.Duration) {
			if len(t.Ops) == 1 && strings.HasSuffix(t.Ops[0].Key, "/h/a") && !lost {
				lost = true
				net.down.Store(true)
				return false, 0
			}
			return true, 0
		})
		time.Sleep(4300 * time.Millisecond)
		net.down.Store(false) // for less than a heartbeat
		time.Sleep(300 * time.Millisecond)
		net.down.Store(true)
		if long, most := s.doubles(12 * time.Second); most > 0 {
			t.Errorf("%d topics had two hosts, for %v", most, long)
		}
		net.down.Store(false)
		cancel()
		s.all.Wait()
	})
}

// A backend may need a little to give up; the host stops in time.
func TestBackendThatGivesUpLate(t *testing.T) {
	for _, giveUp := range []time.Duration{0, 500 * time.Millisecond, 1000 * time.Millisecond, 1500 * time.Millisecond, 1700 * time.Millisecond, 1900 * time.Millisecond, 2000 * time.Millisecond} {
		t.Run(giveUp.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSite(t, 32, memstore.New(nil))
				ctx, cancel := context.WithCancel(t.Context())
				net := newLine(s.b)
				net.giveUp = giveUp
				s.host(ctx, "a", "a", net)
				s.host(ctx, "b", "b", s.b)
				time.Sleep(10500 * time.Millisecond)
				begin := time.Now()
				net.down.Store(true)
				var stopped time.Duration
				s.all.Go(func() {
					for s.has()["a"] > 0 {
						time.Sleep(10 * time.Millisecond)
					}
					stopped = time.Since(begin)
				})
				long, most := s.doubles(14 * time.Second)
				if most > 0 {
					t.Errorf("%d topics had two hosts, for %v", most, long)
				}
				net.down.Store(false)
				cancel()
				s.all.Wait()
				t.Logf("stopped %v after the cut", stopped)
			})
		})
	}
}

// A host whose store falls silent while it changes the roster stops in time.
func TestRosterWriteHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 32, memstore.New(nil))
		ctx, cancel := context.WithCancel(t.Context())
		net := newLine(s.b)
		s.host(ctx, "a", "a", net)
		s.host(ctx, "b", "b", s.b)
		third, leave := context.WithCancel(t.Context())
		s.host(third, "c", "c", s.b)
		time.Sleep(10500 * time.Millisecond)
		net.answerCommits(func(t kv.Txn) (bool, time.Duration) {
			if slices.ContainsFunc(t.Ops, func(op kv.Op) bool { return strings.HasSuffix(op.Key, "/h") }) { // the answer to this takes long
				net.down.Store(true)
				return true, 30 * time.Second
			}
			return true, 0
		})
		leave() // its shares are free
		if long, most := s.doubles(28 * time.Second); most > 0 {
			t.Errorf("%d topics had two hosts, for %v", most, long)
		}
		net.ReplaceCommit(nil)
		net.down.Store(false)
		cancel()
		s.all.Wait()
	})
}

// A host that slept for longer than the history is kept works again.
func TestHostMissesChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 32, memstore.New(&memstore.Options{MaxHistory: 60}))
		ctx, cancel := context.WithCancel(t.Context())
		net := newLine(s.b)
		s.host(ctx, "a", "a", net)
		time.Sleep(3 * time.Second)
		net.down.Store(true) // or a suspended machine
		second, leave := context.WithCancel(t.Context())
		s.host(second, "b", "b", s.b)
		time.Sleep(30 * time.Second)
		leave() // a deployment: it gives everything back
		time.Sleep(time.Second)
		for range 100 { // other changes
			if _, err := s.b.Commit(ctx, kv.Txn{Ops: []kv.Op{{Key: "other"}}}); err != nil {
				t.Fatal(err)
			}
		}
		net.down.Store(false)
		time.Sleep(10 * time.Minute)
		if has := s.has(); has["a"] != 32 {
			t.Errorf("ten minutes after everything is well the hosts have %v of 32 topics; errors %v", has, s.errs)
		}
		cancel()
		s.all.Wait()
	})
}

// A host runs on while the store is restored from a backup, and its duties are due.
func TestStoreIsRestored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 8, memstore.New(nil))
		ctx, cancel := context.WithCancel(t.Context())
		net := newLine(s.b)
		var mu sync.Mutex
		duties := map[string]store.Duty{}
		s.body = func(_ string, w *seam.Work) {
			mu.Lock()
			defer mu.Unlock()
			delete(duties, w.Mirror.Topic)
			if len(w.Duties) > 0 {
				duties[w.Mirror.Topic] = w.Duties[0]
			}
		}
		s.host(ctx, "a", "a", net)
		time.Sleep(2 * time.Second)
		backup := memstore.New(nil)
		page, err := s.b.Scan(ctx, kv.Range{Limit: 10000})
		if err != nil || page.More {
			t.Fatal(err, page.More)
		}
		for _, rec := range page.Records {
			if _, err := backup.Commit(ctx, kv.Txn{Ops: []kv.Op{{Key: rec.Key, Value: rec.Value}}}); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(10 * time.Minute)
		net.SetInner(backup)
		time.Sleep(2 * time.Minute)
		c, err := store.New("west", backup, nil)
		if err != nil {
			t.Fatal(err)
		}
		mu.Lock()
		due := 0
		for _, d := range duties {
			ok, err := seam.Of(c).Due(ctx, d)
			if err != nil {
				t.Error(err)
			}
			if ok {
				due++
			}
		}
		t.Logf("%d duties, error %v", len(duties), s.errs["a"])
		mu.Unlock()
		if due != 8 {
			t.Errorf("two minutes after the restore %d of 8 duties are due for their host", due)
		}
		cancel()
		s.all.Wait()
	})
}

package store_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// Handing out many short Works takes long, and the others hear of the host meanwhile.
func TestManyShortBodies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, testsize.Of(3000, 10_000), memstore.New(nil))
		s.body = func(string, *seam.Work) { time.Sleep(time.Millisecond) }
		ctx, cancel := context.WithCancel(t.Context())
		s.host(ctx, "a", "a", s.b)
		time.Sleep(time.Second)
		s.host(ctx, "b", "b", s.b)
		if long, most := s.doubles(60 * time.Second); most > 0 {
			t.Errorf("%d topics had two hosts, for %v; nobody was ever slow for more than 1 ms", most, long)
		}
		t.Logf("the hosts have %v, errors %v", s.has(), s.errs)
		cancel()
		s.all.Wait()
	})
}

// If there is no time to stop all work one by one, an error stops the rest at once.
func TestManyStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 1000, memstore.New(nil))
		s.body = func(_ string, w *seam.Work) {
			if w.Stop {
				time.Sleep(10 * time.Millisecond) // what is on its way to the broker
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		net := newLine(s.b)
		s.host(ctx, "a", "a", net)
		s.host(ctx, "b", "b", s.b)
		time.Sleep(20500 * time.Millisecond)
		net.down.Store(true)
		if long, most := s.doubles(15 * time.Second); most > 0 {
			t.Errorf("%d topics had two hosts, for %v", most, long)
		}
		net.down.Store(false)
		cancel()
		s.all.Wait()
	})
}

func TestEveryHostHasWork(t *testing.T) {
	most := testsize.Of(8, 16)
	if testing.Short() {
		most = 4
	}

	for n := 2; n <= most; n++ {
		if n > 4 && n < most && !testsize.Full() {
			continue
		}
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSite(t, 400, memstore.New(nil))
				ctx, cancel := context.WithCancel(t.Context())
				for i := range n {
					name := fmt.Sprint("host-", i)
					s.host(ctx, name, name, s.b)
					time.Sleep(300 * time.Millisecond)
				}
				time.Sleep(30 * time.Second)
				if has := s.has(); len(has) != n {
					t.Errorf("of %d hosts %d have work", n, len(has))
				}
				cancel()
				s.all.Wait()
			})
		})
	}
}

// The terms of a topic grow although its link is deleted and made anew, so that an embedding broker
// can refuse a lower one.
func TestTermsGrow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 1, memstore.New(nil))
		ctx, cancel := context.WithCancel(t.Context())
		var mu sync.Mutex
		var terms []kv.Revision
		s.body = func(_ string, w *seam.Work) {
			mu.Lock()
			defer mu.Unlock()
			if len(w.Duties) > 0 {
				terms = append(terms, w.Duties[0].Term)
			}
		}
		s.host(ctx, "a", "a", s.b)
		time.Sleep(2 * time.Second)
		c := s.peered()
		for range 5 {
			if err := c.DeleteLink(ctx, "dr", &store.DeleteLinkOptions{Force: true}); err != nil {
				t.Fatal(err)
			}
			if _, err := c.CreateLink(ctx, "dr", link.NewCreateRequest("bootstrap.servers", "127.0.0.1:1"), nil); err != nil {
				t.Fatal(err)
			}
			if _, err := c.CreateMirror(ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: "t0"}, nil); err != nil {
				t.Fatal(err)
			}
			time.Sleep(2 * time.Second)
		}
		mu.Lock()
		defer mu.Unlock()
		for i := 1; i < len(terms); i++ {
			if terms[i] < terms[i-1] {
				t.Errorf("the terms of topic t0 are %v", terms)
				break
			}
		}
		cancel()
	})
}

// Of two processes that begin with one name at the same time, one goes on.
func TestTwoHostsWithOneName(t *testing.T) {
	both := 0
	const starts = 60
	for seed := range uint64(starts) {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, 4, memstore.New(nil))
			ctx, cancel := context.WithCancel(t.Context())
			r := rand.New(rand.NewPCG(seed, 1))
			var mu sync.Mutex
			latency := func() time.Duration {
				mu.Lock()
				defer mu.Unlock()
				return time.Duration(r.IntN(3000)) * time.Microsecond
			}
			for _, process := range []string{"first", "second"} {
				net := newLine(s.b)
				net.latency = latency
				s.host(ctx, "same", process, net)
			}
			time.Sleep(20 * time.Second)
			s.mu.Lock()
			if errors.Is(s.errs["first"], kv.ErrConflict) && errors.Is(s.errs["second"], kv.ErrConflict) {
				both++
			}
			s.mu.Unlock()
			cancel()
			s.all.Wait()
		})
	}
	if both > 0 {
		t.Errorf("in %d of %d starts both processes ended with kv.ErrConflict, and nobody works", both, starts)
	}
}

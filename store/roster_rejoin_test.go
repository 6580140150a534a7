package store_test

import (
	"context"
	"iter"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// secondsWithAGap returns in how many of the next seconds a loop lacks some of its works.
func secondsWithAGap(l *workLoop, works, seconds int) (gaps int) {
	for range seconds {
		if len(l.after(time.Second).has) < works {
			gaps++
		}
	}
	return gaps
}

func TestSlowHostStaysOutWhileAnotherIsAlive(t *testing.T) {
	for _, roundTrip := range []time.Duration{1600 * time.Millisecond, 2400 * time.Millisecond, 3500 * time.Millisecond} {
		t.Run(roundTrip.String(), func(t *testing.T) {
			withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
				c := r.open(r.connect(), store.Options{Host: "healthy"})
				r.fill(c, 20)
				healthy := r.run(c, nil)
				path := r.connect()
				slow := r.open(path, store.Options{Host: "slow"})
				other := r.run(slow, nil)
				time.Sleep(10 * time.Second)

				r.setRoundTrip(path, roundTrip)
				time.Sleep(30 * time.Second)
				if gaps := secondsWithAGap(healthy, 21, 120); gaps > 0 {
					t.Errorf("the healthy host lacked work in %d of 120 seconds", gaps)
				}
				if _, err := seam.Of(slow).WorkOutage(); err == nil {
					t.Error("the slow host shows no outage")
				}

				r.setRoundTrip(path, 0)
				s := other.after(10 * time.Second)
				if _, err := seam.Of(slow).WorkOutage(); err != nil || len(s.has) == 0 {
					t.Errorf("after the repair, the host has %d works and the outage %v", len(s.has), err)
				}
			})
		})
	}
}

// fadingWatch returns a backend whose reads are quick, but whose watches fall silent after the first change of the roster.
func (r *workRig) fadingWatch() kv.Backend {
	b := r.connect()
	b.ReplaceWatch(func(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
		return func(yield func(kv.Change, error) bool) {
			for change, err := range r.store.Watch(ctx, prefix, from) {
				if !yield(change, err) {
					return
				}
				if change.Key == prefix+"h" {
					break
				}
			}
			<-ctx.Done()
		}
	})
	return b
}

func TestHostThatKeepsFailingPausesUnlessItIsAlone(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		c := r.open(r.connect(), store.Options{Host: "healthy"})
		r.fill(c, 20)
		healthy := r.run(c, nil)
		time.Sleep(time.Second)
		failing := r.run(r.open(r.fadingWatch(), store.Options{Host: "failing"}), nil)

		time.Sleep(2 * time.Minute)
		if gaps := secondsWithAGap(healthy, 21, 200); gaps == 0 || gaps > 40 {
			t.Errorf("the healthy host lacked work in %d of 200 seconds, want 1 to 40", gaps)
		}

		for len(healthy.after(time.Second).has) == 21 { // until the next pause has just begun
		}
		for len(healthy.after(time.Second).has) < 21 {
		}
		healthy.stop()
		if s := failing.after(3 * time.Second); len(s.has) != 21 {
			t.Errorf("the only host has %d of 21 works; %v", len(s.has), s.err)
		}
	})
}

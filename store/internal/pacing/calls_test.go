package pacing_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

func TestSemaphore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		done, cancel := context.WithCancel(t.Context())
		cancel()

		const places = 20
		s := pacing.NewSemaphore(places)
		for range places {
			if err := s.Acquire(done); err != nil {
				t.Fatalf("with a free place: %v", err)
			}
		}
		if err := s.Acquire(done); !errors.Is(err, context.Canceled) {
			t.Fatalf("without a free place: %v", err)
		}

		time.AfterFunc(time.Second, s.Release)
		if err := s.Acquire(t.Context()); err != nil {
			t.Fatalf("after a release: %v", err)
		}
		if s.Acquire(done) == nil {
			t.Error("one release has freed two places")
		}
	})
}

func TestForEachRunsWidthCallsAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		var turns [5]int
		pacing.ForEach(len(turns), 2, func(i int) {
			time.Sleep(time.Second)
			turns[i] = int(time.Since(began) / time.Second)
		})
		if want := [...]int{1, 1, 2, 2, 3}; turns != want {
			t.Errorf("the calls have the turns %v, want %v", turns, want)
		}
	})
}

func TestForEachOfNothing(t *testing.T) {
	pacing.ForEach(0, 0, func(i int) { t.Errorf("call %d", i) })
}

func TestAPanicOfTheFirstCallReachesTheCallerAfterTheOtherCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hasReturned := false
		defer func() {
			if got := recover(); got != "first" || !hasReturned {
				t.Errorf("the panic is %v; the other call has returned: %v", got, hasReturned)
			}
		}()

		pacing.Concurrently([]string{"first", "second"}, func(item string) {
			if item == "first" {
				panic(item)
			}
			time.Sleep(time.Second)
			hasReturned = true
		})
	})
}

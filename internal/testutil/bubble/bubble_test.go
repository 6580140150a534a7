package bubble_test

import (
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
)

// With synctest.Test in place of bubble.Test, this test crashes the race detector of Go 1.26 in
// some runs: go test -race -count=100 shows it.
func TestTimersThatAreDue(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		start := time.Now()

		var wg sync.WaitGroup
		for range 8 {
			wg.Go(func() {
				for range 5000 {
					<-time.After(0)
				}
				time.Sleep(time.Hour)
			})
		}
		wg.Wait()

		if got := time.Since(start); got != time.Hour {
			t.Errorf("%s of virtual time have passed, want an hour", got)
		}
	})
}

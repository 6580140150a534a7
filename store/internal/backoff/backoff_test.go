package backoff_test

import (
	"math"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/backoff"
)

func TestPauseDoublesUpToTheLongest(t *testing.T) {
	pauses := backoff.Doubling{First: 10, Longest: 81}
	for failures, want := range map[int]time.Duration{-1: 0, 0: 0, 1: 10, 2: 20, 3: 40, 4: 80, 5: 81, 62: 81, 65: 81, math.MaxInt: 81} {
		if got := pauses.After(failures); got != want {
			t.Errorf("%v after %d failures, want %v", got, failures, want)
		}
	}
}

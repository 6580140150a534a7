//go:build !unix

package testutil

import (
	"testing"
	"time"
)

// CPUTime skips the test, because it needs Unix.
func CPUTime(tb testing.TB, _ func()) time.Duration {
	tb.Skip("measuring CPU time needs Unix")
	return 0
}

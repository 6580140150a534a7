// Package bubble runs tests with goroutines and timers in virtual time, also under the race
// detector.
package bubble

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
)

// processors is locked while a test has lowered GOMAXPROCS.
var processors sync.Mutex

// Test is [synctest.Test]. Under the race detector, it runs the test on one processor.
//
// The runtime of Go 1.26 has one race context for all timers of a bubble, but a timer that is due
// runs on the thread that uses it. If two threads do that at once, the detector crashes (see
// TestTimersThatAreDue, and https://go.dev/issue/78156 for a report of such a crash). One
// processor still finds races, because the detector looks for missing synchronization, not for
// simultaneous accesses.
func Test(t *testing.T, run func(*testing.T)) {
	t.Helper()
	if race {
		processors.Lock()
		defer processors.Unlock()

		before := runtime.GOMAXPROCS(1)
		defer runtime.GOMAXPROCS(before)
	}
	synctest.Test(t, run)
}

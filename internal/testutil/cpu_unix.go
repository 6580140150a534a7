//go:build unix

package testutil

import (
	"runtime"
	"syscall"
	"testing"
	"time"
)

// CPUTime runs do, and returns how long the process has used a CPU meanwhile. Unlike the time on a clock, that does not
// include the turns of other programs. It is for growth that [Memory] can't see, because it allocates nothing: compare
// two results, and leave a wide margin. Nothing else may run at the same time.
func CPUTime(tb testing.TB, do func()) time.Duration {
	tb.Helper()
	used := func() time.Duration {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			tb.Fatal(err)
		}
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}

	runtime.GC() // earlier garbage does not count
	before := used()
	do()
	return used() - before
}

package testutil

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// Memory runs do, and returns how many bytes it allocated in total, and the greatest size of the
// heap meanwhile. The first figure is exact, unless the race detector is on. The second one is
// measured every millisecond, and includes garbage and the memory of the rest of the program.
// Nothing else may run at the same time.
func Memory(do func()) (made, atOnce uint64) {
	defer debug.SetGCPercent(debug.SetGCPercent(100)) // the default, which tests may have changed

	use := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	done := make(chan struct{})
	go func() {
		defer close(done)
		do()
	}()
	for running := true; running; {
		select {
		case <-done:
			running = false
		case <-time.After(time.Millisecond):
		}
		metrics.Read(use)
		atOnce = max(atOnce, use[0].Value.Uint64())
	}
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc, atOnce
}

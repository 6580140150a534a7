package store

import (
	"time"
)

var lastTime = time.Date(9999, 12, 31, 0, 0, 0, 0, time.UTC).UnixMilli()

// now returns the time in the precision of records. It is between 1970 and the year 9999,
// because deadlines are sums of such times.
func (c *Cluster) now() time.Time { return storable(c.opts.Now()) }

func storable(t time.Time) time.Time {
	return time.UnixMilli(min(max(t.UnixMilli(), 1), lastTime)).UTC()
}

// realNow is the clock by which hosts wait for each other. It does not depend on
// [Options].Now.
func realNow() time.Time { return time.Now() }

// callAfter calls f in its own goroutine after d by the clock of [realNow], unless the timer is stopped.
func callAfter(d time.Duration, f func()) *time.Timer { return time.AfterFunc(d, f) }

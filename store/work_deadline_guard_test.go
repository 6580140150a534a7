package store_test

import (
	"fmt"
	"testing"
	"time"
	"unsafe"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// clocks are two processes on one backend, each with a clock of its own, and a mirror T0 of the
// link L, whose sources are missed for 5 minutes.
type clocks struct {
	*scene
	start time.Time
	// one and two are how far the clocks are ahead of the time.
	at, one, two time.Duration
	first, other *store.Cluster
}

func newClocks(t *testing.T, one, two time.Duration) *clocks {
	t.Helper()
	c := &clocks{scene: newScene(t, store.Options{}), start: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), one: one, two: two}
	c.must(c.createLink(c.somebody, "L", fromB()))
	c.must(c.createMirror(c.somebody, "L", "T0"))
	c.first, c.other = c.open(&c.one), c.open(&c.two)
	return c
}

func (c *clocks) open(ahead *time.Duration) *store.Cluster {
	c.t.Helper()
	s, err := store.New("a", c.disk, &store.Options{Now: func() time.Time { return c.start.Add(c.at + *ahead) }})
	c.must(err)
	return s
}

// until lets both processes tick each second until the mirror fails, at most for a time.
func (c *clocks) until(most time.Duration, processes ...*store.Cluster) time.Duration {
	c.t.Helper()
	for end := c.at + most; c.at < end; c.at += time.Second {
		for _, s := range processes {
			_, err := seam.Of(s).Tick(c.t.Context(), time.Time{})
			c.must(err)
		}
		if m, err := c.somebody.GetMirror(c.t.Context(), "L", "T0"); err != nil || m.Status == link.MirrorFailed {
			c.must(err)
			return c.at
		}
	}
	return c.at
}

// One Tick with a wrong clock changes nothing, however wrong it is.
func TestOneWrongTick(t *testing.T) {
	for _, wrong := range []time.Duration{-time.Hour, time.Minute, 5 * time.Minute, 6 * time.Minute, time.Hour, 24 * time.Hour, 9000 * time.Hour} {
		t.Run(wrong.String(), func(t *testing.T) {
			c := newClocks(t, 0, 0)
			missing(t, c.first, "T0")
			c.at, c.one = time.Second, wrong
			tick(t, c.first, time.Time{}, 0)
			c.at, c.one = 2*time.Second, 0
			if at := c.until(time.Hour, c.first); at.Round(2*time.Second) != 5*time.Minute {
				t.Errorf("the mirror failed after %s", at)
			}
		})
	}
}

// Clocks that always differ do no harm to a deadline that begins while the processes run.
func TestClocksThatDiffer(t *testing.T) {
	for _, ahead := range []time.Duration{-time.Hour, -4 * time.Minute, 4 * time.Minute, time.Hour, 24 * time.Hour} {
		t.Run(ahead.String(), func(t *testing.T) {
			c := newClocks(t, 0, ahead)
			c.until(3*time.Second, c.first, c.other)
			missing(t, c.first, "T0")
			if at := c.until(time.Hour, c.first, c.other); at.Round(20*time.Second) != 5*time.Minute {
				t.Errorf("the mirror failed after %s", at)
			}
		})
		t.Run("reported by a clock that is off by "+ahead.String(), func(t *testing.T) {
			c := newClocks(t, 0, ahead)
			c.until(3*time.Second, c.first)
			missing(t, c.other, "T0")
			at, want := c.until(3*time.Hour, c.first), 5*time.Minute+max(ahead, 0)
			if ahead > 3*time.Hour {
				want = 3*time.Hour + 3*time.Second
			}
			if at.Round(20*time.Second) != want.Round(20*time.Second) {
				t.Errorf("the mirror failed after %s, want %s", at, want)
			}
		})
	}
}

// A process that starts with a wrong clock while a source is missing fails no topic before it has
// seen that for a quarter of the time, and in time once the clock is right.
func TestStartWithWrongClock(t *testing.T) {
	for name, row := range map[string]struct{ wrong, want time.Duration }{
		"for a minute": {time.Minute, 5 * time.Minute},
		"for ever":     {time.Hour, 76 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClocks(t, 0, 24*time.Hour)
			missing(t, c.first, "T0")
			c.at = time.Second
			other := c.open(&c.two)
			at := c.until(row.wrong, other)
			if c.two = 0; at == row.wrong+time.Second {
				at = c.until(time.Hour, other)
			}
			if at.Round(2*time.Second) != row.want {
				t.Errorf("the mirror failed after %s", at)
			}
		})
	}
}

// withMonotonic returns a time with both readings, as time.Now does on a machine whose clock was
// set meanwhile.
func withMonotonic(wall time.Time, monotonic time.Duration) time.Time {
	since1885 := wall.Unix() - time.Date(1885, 1, 1, 0, 0, 0, 0, time.UTC).Unix()
	now := time.Now()
	*(*[2]int64)(unsafe.Pointer(&now)) = [2]int64{-1<<63 | since1885<<30 | int64(wall.Nanosecond()), int64(monotonic)}
	return now
}

// How long a process has been looking is known although its clock was set.
func TestClockIsSet(t *testing.T) {
	for _, by := range []time.Duration{24 * time.Hour, -time.Hour} {
		t.Run(by.String(), func(t *testing.T) {
			c := newClocks(t, 0, 0)
			s, err := store.New("a", c.disk, &store.Options{Now: func() time.Time { return withMonotonic(c.start.Add(c.at+c.one), time.Hour+c.at) }})
			c.must(err)
			c.until(3*time.Second, s)
			missing(t, c.first, "T0") // whose clock is set as well
			c.until(time.Minute, s)
			c.one = by
			want := 5 * time.Minute
			if by < 0 {
				want -= by // the report seems to come from the future
			}
			if at := c.until(3*time.Hour, s); at.Round(20*time.Second) != want {
				t.Errorf("the mirror failed after %s", at)
			}
		})
	}
}

// A process that starts later does not begin a deadline anew, but sees the end of it.
func TestDeadlineAfterRestart(t *testing.T) {
	for name, row := range map[string]struct{ restart, want time.Duration }{
		"before it passes": {3 * time.Minute, 5 * time.Minute},
		"after":            {time.Hour, time.Hour + 75*time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClocks(t, 0, 0)
			missing(t, c.first, "T0")
			c.at = row.restart
			if at := c.until(time.Hour, c.open(&c.one)); at != row.want {
				t.Errorf("the mirror failed after %s", at)
			}
		})
	}
}

// A time that the caller passes is trusted, also by a process that has just started.
func TestTickTrustsItsArgument(t *testing.T) {
	for _, name := range []string{"the process that reported", "a new process"} {
		t.Run(name, func(t *testing.T) {
			c := newClocks(t, 0, 0)
			missing(t, c.first, "T0")
			process := c.first
			if name == "a new process" {
				c.at = time.Hour
				process = c.open(&c.one)
			}

			tick(t, process, c.start.Add(5*time.Minute-time.Millisecond), 0)
			tick(t, process, c.start.Add(time.Hour), 1)
		})
	}
}

// Processes that open the store, tick with the zero time and exit reach the deadline.
func TestProcessesThatTickOnce(t *testing.T) {
	for name, row := range map[string]struct{ every, want time.Duration }{
		"each hour":       {time.Hour, 2 * time.Hour},
		"each minute":     {time.Minute, 7 * time.Minute},
		"every 5 seconds": {5 * time.Second, 5*time.Minute + 75*time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClocks(t, 0, 0)
			missing(t, c.first, "T0")

			for c.at = row.every; c.at < row.want; c.at += row.every {
				next := tick(t, c.open(&c.one), time.Time{}, 0).Next
				if next.IsZero() || next.After(c.start.Add(row.want)) {
					t.Fatalf("after %s the next deadline is at %s", c.at, next)
				}
			}
			tick(t, c.open(&c.one), time.Time{}, 1)
		})
	}
}

// What a process with a wrong clock leaves in the store neither hastens nor delays a deadline.
func TestProcessThatTicksOnceWithWrongClock(t *testing.T) {
	begin := func(t *testing.T) *clocks {
		c := newClocks(t, 0, 24*time.Hour)
		c.must(c.createMirror(c.somebody, "L", "T1"))
		missing(t, c.first, "T0")
		missing(t, c.first, "T1")
		c.at = time.Minute
		tick(t, c.open(&c.two), time.Time{}, 0)
		return c
	}

	t.Run("a running process fails the topic in time", func(t *testing.T) {
		c := begin(t)
		if at := c.until(time.Hour, c.first); at != 5*time.Minute {
			t.Errorf("the mirror failed after %s", at)
		}
	})
	t.Run("a right clock in between refutes it", func(t *testing.T) {
		c := begin(t)
		c.at = 2 * time.Minute
		tick(t, c.open(&c.one), time.Time{}, 0)
		c.at = 3 * time.Minute
		tick(t, c.open(&c.two), time.Time{}, 0)
	})
	t.Run("later processes don't wait for its time", func(t *testing.T) {
		c := begin(t)
		c.at = time.Hour
		tick(t, c.open(&c.one), time.Time{}, 0)
		c.at = 2 * time.Hour
		tick(t, c.open(&c.one), time.Time{}, 2)
	})
}

// That a Tick has found a deadline passed does not confirm a later deadline.
func TestProcessesThatTickOnceAfterALongerTimeoutIsSet(t *testing.T) {
	c := newClocks(t, 0, 24*time.Hour)
	missing(t, c.first, "T0")
	c.at = 10 * time.Minute
	tick(t, c.open(&c.one), time.Time{}, 0)

	longer := link.NewAlterConfigsRequest(link.SetConfig("cluster.link.retry.timeout.ms", "3600000"))
	c.must(second(c.first.AlterLinkConfigs(t.Context(), "L", longer, nil)))
	tick(t, c.open(&c.two), time.Time{}, 0)
}

// The stored form of an entry that a Tick has found overdue must stay readable.
func TestStoredOverdueEntry(t *testing.T) {
	c := newClocks(t, 0, 0)
	m := missing(t, c.first, "T0")
	key := fmt.Sprintf("c/a/t/%s/%016x/T0", m.LinkID, c.start.UnixMilli())
	const revisionAndTime = "\x00\x00\x00\x00\x00\x00\x00\x01" + "\x00\x00\x01\x9b\x77\x11\x96\x80" // 2026-01-01T01:00:00Z
	_, err := c.disk.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: key, Value: []byte(revisionAndTime)}}})
	c.must(err)

	c.at = time.Hour + 74*time.Second
	tick(t, c.open(&c.one), time.Time{}, 0)
	c.at += time.Second
	tick(t, c.open(&c.one), time.Time{}, 1)
}

package day_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

// These days have larger backlogs than the grid.

// skipIfShort spares the race detector a long day whose goroutines the grid has too.
func skipIfShort(t *testing.T) {
	if testing.Short() {
		t.Skip("a long day")
	}
}

// Five quiet topics keep up beside the first copy of 600 partitions. After a pause of 10 s, they lack about 10 kB.
func TestQuietTopicsDoNotWaitForARoundOfABacklog(t *testing.T) {
	skipIfShort(t)
	synctest.Test(t, func(t *testing.T) {
		d := (&day{costs: line(10 * MB)}).start(t)
		quiet, old := d.create("quiet", 5, 2), d.create("old", 50, 12)
		d.mirror(quiet)
		time.Sleep(3 * sec)
		d.produce(quiet, 5, 200)
		d.fill(old, 200, 100*kB)
		d.mirror(old)
		time.Sleep(20 * sec)
		d.wantCatchUp(2*sec, 2*sec, quiet)

		d.interrupt(pause, 10*sec)
		d.wantCatchUp(20*sec, 5*sec, quiet)
	})
}

// The source's reads and writes share a disk of 50 MB/s, and a backlog of 100 topics is copied to its end.
func TestTheEndsOfABacklogLeaveTheDiskToItsProducers(t *testing.T) {
	skipIfShort(t)
	for name, configs := range map[string][]string{"defaults": nil, "a short wait": {"replica.fetch.wait.max.ms", "100"}} {
		run(t, name, func(t *testing.T) {
			if configs != nil {
				testsize.NeedsFull(t)
			}
			c := line(1000 * MB).withTrip(20 * ms).withOneQueue().withSync(2 * ms).withRead(5 * ms).withDisk(50 * MB)
			d := (&day{costs: c, configs: configs}).start(t)
			own, old := d.create("unmirrored", 1, 1), d.create("old", 100, 3)
			d.burst(old, 1400*MB, 100*kB)
			d.produce(own, 20, 200)
			d.mirror(old)
			d.wantCatchUp(150*sec, sec, old)

			wait, peak := d.take(&d.writes).percentile(99), d.east.log.reading.highest()
			t.Logf("99 %% of the writes take up to %v, and the running reads have up to %d MB", wait, peak/MB)
			if wait > 1200*ms || peak > 70*MB {
				t.Error("want at most 1.2 s and 70 MB")
			}
		})
	}
}

// No cluster accepts writes until the backlog of a reversal is copied.
func TestAReversalCopiesABacklogAsFastAsAMirror(t *testing.T) {
	skipIfShort(t)
	testsize.NeedsFull(t)
	resumeWithBacklog := func(t *testing.T) (*day, topics) {
		d := (&day{costs: line(1000 * MB).withTrip(20 * ms).withRead(20 * ms)}).startBidirectional(t)
		all := d.create("t", 25, 12)
		d.mirror(all)
		time.Sleep(5 * sec)
		d.setConfig("cluster.link.paused", "true")
		time.Sleep(sec)
		d.burst(all, 3000*MB, 100*kB)
		d.setConfig("cluster.link.paused", "false")
		time.Sleep(3 * sec)
		return d, all
	}

	var alone, reversed time.Duration
	synctest.Test(t, func(t *testing.T) {
		d, all := resumeWithBacklog(t)
		alone = d.await("the backlog is copied", func() bool { return d.missing(all) == 0 })
	})
	synctest.Test(t, func(t *testing.T) {
		d, all := resumeWithBacklog(t)
		reversed = d.stopBy(link.ReverseAndStart, all)
	})
	t.Logf("the backlog takes %v alone, and %v with a reversal", alone, reversed)
	if reversed > 2*alone+5*sec {
		t.Error("want at most twice the time, plus 5 s")
	}
}

// startWithBystanders begins a day on a line of 10 MB/s. The quiet and the modest topics are as in the grid, and the 600
// partitions of old are empty and not mirrored.
func startWithBystanders(t *testing.T) (d *day, quiet, modest, old topics) {
	d = (&day{costs: line(10 * MB).withDisk(0), seed: *gridSeed}).start(t)
	quiet, modest, old = d.createAround("quiet", 2, 2), d.createAround("modest", 2, 1), d.create("old", 50, 12)
	d.mirror(quiet)
	d.mirror(modest)
	time.Sleep(3 * sec)
	d.produce(quiet, 4, 200)
	d.produce(modest, 4, 20*kB)
	return d, quiet, modest, old
}

// Hundreds of partitions that lack little overtake the twelve deep ones for more than a minute.
func TestAFewDeepPartitionsOfABacklogRaiseNoAlarm(t *testing.T) {
	skipIfShort(t)
	testsize.NeedsFull(t)
	synctest.Test(t, func(t *testing.T) {
		d, _, _, old := startWithBystanders(t)
		d.fill(topics{old.names[:1], old.partitions}, 12, 900*kB)
		d.fill(topics{old.names[1:], old.partitions}, 50, 30*kB)
		d.mirror(old)
		time.Sleep(5 * sec)

		d.await("the backlog is copied", func() bool {
			d.wantGreen()
			return d.missing(old) == 0
		})
	})
}

// A modest partition gets more records than an equal part of the line carries, so only the end of the backlog limits its
// wait.
//
// After the pause, the sizes of the records are unknown, so their number decides the order. The old partitions then lack
// 18 to 20 records. A quiet one that lacks as many waits until each of them has had its first read. It gets more records
// while it waits, so a pause of 10 s, in which one gets 13, ends on either side by chance.
func TestTheWaitBesideABacklogOfLargeEntries(t *testing.T) {
	skipIfShort(t)
	testsize.NeedsFull(t)
	for name, tc := range map[string]struct{ pause, quietWait time.Duration }{
		"quiet partitions lack fewer records": {pause: 3 * sec, quietWait: 25 * sec},
		"quiet partitions lack more records":  {pause: 60 * sec, quietWait: 100 * sec},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d, quiet, modest, old := startWithBystanders(t)
				d.fill(old, 20, MB)
				d.mirror(old)
				time.Sleep(20 * sec)
				d.interrupt(pause, tc.pause)

				resumed := time.Now()
				d.wantCatchUp(30*time.Minute, 5*sec, old)
				quietWait, modestWait := d.longestWait(quiet, resumed), d.longestWait(modest, resumed)
				t.Logf("quiet topics wait up to %v, and modest ones %v", quietWait.Round(sec), modestWait.Round(sec))
				if quietWait > tc.quietWait {
					t.Errorf("want at most %v for the quiet topics", tc.quietWait)
				}
			})
		})
	}
}

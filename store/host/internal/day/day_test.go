package day_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

func run(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, test)
	})
}

// runWithBothLogs runs a test without and with a [host.MultiPartitionLog].
func runWithBothLogs(t *testing.T, name string, test func(t *testing.T, syncsOnce bool)) {
	for _, syncsOnce := range []bool{false, true} {
		run(t, fmt.Sprint(name, "/syncsOnce=", syncsOnce), func(t *testing.T) { test(t, syncsOnce) })
	}
}

func TestABacklogLeavesTheSourcesDiskToItsProducers(t *testing.T) {
	for name, c := range map[string]struct{ topics, partitions, size int }{
		"large batches":   {60, 1, 500 * kB},
		"many partitions": {40, 6, 100 * kB},
	} {
		run(t, name, func(t *testing.T) {
			d := (&day{costs: costs{sync: 2 * ms, read: 5 * ms, roundTrip: 2 * ms, hasOneQueue: true}}).start(t)
			own, old := d.create("unmirrored", 1, 1), d.create("old", c.topics, c.partitions)
			d.fill(old, 300, c.size)
			d.mirror(old)
			d.produce(own, 50, 100)
			time.Sleep(4 * sec)

			waits, copied := d.take(&d.writes), d.west.log.bytesAppended.Load()/MB
			t.Logf("producers wait %v, and 99 %% up to %v; %d MB were copied", waits.percentile(50), waits.percentile(99), copied)
			if waits.percentile(50) > 15*ms || waits.percentile(99) > 50*ms || copied < 50 || d.missing(old) == 0 {
				t.Error("want 15 ms and 50 ms at most, while a backlog is copied")
			}
		})
	}
}

func TestAFailoverLeavesOnlyTheLastRecordsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := (&day{costs: usual()}).start(t)
		busy := d.create("busy", 1, 12)
		d.mirror(busy)
		stop := d.produce(busy, 500, 200)
		time.Sleep(testsize.Of(10*sec, 2*time.Minute))

		stop()
		_, err := d.west.host.Cluster().AlterMirror(t.Context(), "dr", "busy0", link.Failover, nil)
		d.must(err)
		time.Sleep(sec)
		if m, left := d.mirrors()[0], d.missing(busy); m.Status != link.MirrorStopped || left > 100 {
			t.Errorf("the topic is %s, and lacks %d records; 100 are produced in 0.2 s", m.Status, left)
		}
	})
}

// The line is fair, and the live topics need a small part of it.
func TestLiveTopicsDoNotWaitForABacklog(t *testing.T) {
	for name, c := range map[string]struct {
		topics, partitions, lineRate int
		roundTrip                    time.Duration
	}{
		"many topics":     {topics: 50, partitions: 6, lineRate: 10 * MB, roundTrip: 70 * ms},
		"many partitions": {topics: 1, partitions: 40, lineRate: 3 * MB, roundTrip: 120 * ms},
	} {
		run(t, name, func(t *testing.T) {
			d := &day{costs: usual()}
			d.lineRate, d.roundTrip = c.lineRate, c.roundTrip
			d.start(t)
			live, old := d.create("live", 5, 2), d.create("old", c.topics, c.partitions)
			d.fill(old, 1000, 8*kB)
			d.mirror(live)
			time.Sleep(5 * sec)
			d.produce(live, 100, 200)

			began, seconds := time.Now(), testsize.Of(20, 60)
			go d.mirror(old)
			time.Sleep(time.Duration(seconds) * sec)
			p99, rate := d.delaysSince(live, began).percentile(99), int(d.west.log.bytesAppended.Load())/seconds
			t.Logf("p99 %v; the backlog is copied at %.1f MB/s", p99, float64(rate)/MB)
			if p99 > sec/2 || rate < c.lineRate/2 {
				t.Errorf("99 %% of the live records need up to %v, and the backlog is copied at %d bytes a second", p99, rate)
			}
		})
	}
}

// Batches differ in size, so an answer never fills to its last byte. The largest exceed replica.fetch.max.bytes.
func TestABacklogOfManyPartitionsIsReadAboutOnce(t *testing.T) {
	for i, size := range []int{500 * kB, 16 * kB, 2 * MB} {
		if !testsize.Includes(i, 2) || testsize.OmitsIfShort(i, 3) {
			continue
		}
		run(t, fmt.Sprint(size), func(t *testing.T) {
			d := &day{costs: usual(), configs: []string{"replica.fetch.max.bytes", fmt.Sprint(MB)}}
			d.lineRate = 100 * MB
			d.start(t)
			old := d.create("old", 100, 12)
			d.fill(old, 2+3*MB/size, size)
			go d.mirror(old)
			seconds := testsize.Of(6, 20)
			time.Sleep(time.Duration(seconds) * sec)

			read, copied := int(d.east.log.bytesRead.Load()/MB), int(d.west.log.bytesAppended.Load()/MB)
			t.Logf("%d MB were read, and %d MB/s copied", read, copied/seconds)
			if read > 3*copied || copied < 25*seconds {
				t.Errorf("the source has read %d MB to deliver %d MB in %d s", read, copied, seconds)
			}
		})
	}
}

// LIMITS.md has this formula. Batches of different sizes leave room in an answer, which costs a third read.
func TestTheRateOfABacklog(t *testing.T) {
	for i, c := range []struct {
		read, roundTrip time.Duration
		answerBytes     int
	}{
		{100 * ms, 20 * ms, 10 << 20},
		{20 * ms, 20 * ms, 10 << 20},
		{20 * ms, 150 * ms, 10 << 20},
		{100 * ms, 20 * ms, 40 << 20},
	} {
		if !testsize.Includes(i, 3) {
			continue
		}
		run(t, fmt.Sprintf("read=%v/trip=%v/%dMiB", c.read, c.roundTrip, c.answerBytes>>20), func(t *testing.T) {
			d := &day{costs: costs{sync: 2 * ms, read: c.read, roundTrip: c.roundTrip}, configs: []string{
				"replica.fetch.response.max.bytes", fmt.Sprint(c.answerBytes),
				"replica.fetch.max.bytes", fmt.Sprint(c.answerBytes / 2),
			}}
			d.start(t)
			old := d.create("old", 20, 3)
			d.fill(old, 1000, 100*kB)
			d.mirror(old)
			time.Sleep(5 * sec)

			before := d.west.log.bytesAppended.Load()
			time.Sleep(10 * sec)
			rate := float64(d.west.log.bytesAppended.Load()-before) / 10 / MB
			want := float64(c.answerBytes) / (c.roundTrip + 3*c.read).Seconds() / MB
			t.Logf("%.0f MB/s are copied, and the formula gives %.0f", rate, want)
			if rate < 0.8*want || rate > 1.5*want {
				t.Error("that is not what the manual says")
			}
		})
	}
}

func TestAHotTopicDoesNotWaitForManySmallOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := (&day{costs: costs{sync: 2 * ms, describe: 500 * us, read: 3 * ms, roundTrip: 20 * ms}}).start(t)
		n := testsize.Of(250, 500)
		hot, small := d.create("hot", 1, 3), d.create("small", n, 1)
		d.mirror(hot)
		d.mirror(small)
		d.produce(hot, 100, 200)
		d.produce(small, n, 200)
		time.Sleep(testsize.Of(3*sec, 6*sec))

		began := time.Now()
		time.Sleep(testsize.Of(2*sec, 8*sec))
		for _, of := range []topics{hot, small} {
			median := d.delaysSince(of, began).percentile(50)
			t.Logf("%s: the median is %v", of.names[0], median)
			if median > 75*ms {
				t.Errorf("the median delay of %s is %v", of.names[0], median)
			}
		}
	})
}

// A pass over these topics needs longer than replica.fetch.wait.max.ms, so a quicker one would be repeated more often.
func TestAnIdleLinkIsServedWithoutHaste(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := (&day{costs: costs{describe: 20 * ms, roundTrip: 20 * ms}}).start(t)
		quiet := d.create("quiet", 200, 1)
		d.mirror(quiet)
		time.Sleep(45 * sec)

		before := d.east.log.describes.Load()
		time.Sleep(20 * sec)
		calls := (d.east.log.describes.Load() - before) / 20
		t.Logf("%d calls a second", calls)
		if calls > 210 {
			t.Errorf("200 idle topics cost %d calls of Describe a second", calls)
		}

		for range 5 {
			began := time.Now()
			d.produce(quiet, 1, 200)()
			time.Sleep(1300 * ms)
			if delay := d.delaysSince(quiet, began).percentile(100); delay > 400*ms {
				t.Errorf("a lone record needs %v", delay)
			}
		}
	})
}

func TestOffsetsOfABusyTopicStayFresh(t *testing.T) {
	for i, writesEachOffset := range []bool{true, false} {
		if !testsize.Includes(i, 2) {
			continue
		}
		runWithBothLogs(t, fmt.Sprint("writesEachOffset=", writesEachOffset), func(t *testing.T, syncsOnce bool) {
			d := &day{costs: usual(), hasTasks: true, writesEachOffset: writesEachOffset}
			d.syncsOnce = syncsOnce
			d.start(t)
			busy := d.create("busy", 1, 64)
			d.mirror(busy)
			d.produce(busy, 500, 200)
			d.consume(busy, 20)

			var worst time.Duration
			for range testsize.Of(20, 300) {
				time.Sleep(sec)
				worst = max(worst, d.offsetAge(busy))
			}
			d.wantGreen()
			t.Logf("the offsets are up to %v old", worst)
			if worst > 3*offsetPeriod {
				t.Errorf("the copied offsets are up to %v old", worst)
			}
		})
	}
}

// This test and the next show cases of "Keeping up" in LIMITS.md.
func TestABacklogThatFillsTheDisk(t *testing.T) {
	testsize.NeedsFull(t)
	for name, c := range map[string]struct {
		configs []string
		// alarmLasts is how long an alarm may outlast a long Append: until the next round of offsets has ended.
		alarmLasts time.Duration
	}{
		"defaults":      {alarmLasts: time.Minute},
		"small appends": {configs: []string{"replica.fetch.max.bytes", fmt.Sprint(MB)}},
	} {
		runWithBothLogs(t, name, func(t *testing.T, syncsOnce bool) {
			d := &day{costs: usual(), configs: c.configs, hasTasks: true}
			d.diskRate, d.syncsOnce = 20*MB, syncsOnce
			d.start(t)
			live, old := d.create("live", 5, 2), d.create("old", 50, 6)
			d.fill(old, 200, 100*kB)
			d.mirror(live)
			d.produce(live, 100, 200)
			d.consume(live, 5)
			d.consume(old, 50)
			time.Sleep(10 * sec)

			const step, blockedAfter = 100 * ms, 4 * sec
			began := time.Now()
			d.mirror(old)
			var age time.Duration
			var lastLong time.Time
			for range 4 * time.Minute / step {
				time.Sleep(step)
				age = max(age, d.offsetAge(live))
				if d.west.log.longestChange() >= blockedAfter-step {
					lastLong = time.Now()
				}
				if time.Since(lastLong) >= c.alarmLasts {
					d.wantHealthy()
				}
			}
			d.wantActive()
			p99 := d.delaysSince(live, began).percentile(99)
			t.Logf("the offsets of live topics are up to %v old, and 99 %% of their records arrive within %v", age, p99)
			if age > time.Minute || p99 > sec {
				t.Error("that is more than the manual says")
			}

			time.Sleep(2 * time.Minute)
			d.wantGreen()
			if left := d.missing(old); left > 0 {
				t.Errorf("%d old records are not copied", left)
			}
		})
	}
}

func TestTheComparisonAfterARestart(t *testing.T) {
	testsize.NeedsFull(t)
	synctest.Test(t, func(t *testing.T) {
		d := &day{costs: usual()}
		d.lineRate = 10 * MB
		d.start(t)
		all := d.create("t", 500, 6)
		d.fill(all, 50, kB)
		d.mirror(all)
		time.Sleep(40 * sec)

		d.produce(all, 20, 200)
		began, before := time.Now(), d.east.log.bytesRead.Load()
		d.west.stop()
		d.west.start()
		time.Sleep(25 * sec)
		d.wantGreen()
		worst := d.delaysSince(all, began).percentile(100)
		t.Logf("records wait up to %v, and the source reads %d MB", worst, (d.east.log.bytesRead.Load()-before)/MB)
		if worst > 15*sec {
			t.Error("that is more than the manual says")
		}
	})
}

// The load is steady, so a lag that is some seconds old is as good as a new one.
func TestTheLagOfABusyTopicIsAboutTrue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &day{costs: usual()}
		d.sync = 10 * ms
		d.start(t)
		busy := d.create("busy", 1, 64)
		d.mirror(busy)
		stop := d.produce(busy, 1000, 200)
		time.Sleep(5 * sec)

		var shown, missing int64
		samples := testsize.Of[int64](8, 50)
		for range samples {
			time.Sleep(1700 * ms)
			shown, missing = shown+d.shownLag(busy), missing+d.missing(busy)
		}
		shown, missing = shown/samples, missing/samples
		t.Logf("the lag is %d, and %d records are missing", shown, missing)
		if 3*shown < 2*missing || 2*shown > 3*missing || missing > 1500 {
			t.Errorf("on average, the lag is %d, and %d records are missing", shown, missing)
		}

		stop()
		time.Sleep(8 * sec)
		if lag := d.shownLag(busy); lag != 0 {
			t.Errorf("the idle topic has a lag of %d", lag)
		}
	})
}

// The disk takes half of the load, so the true lag only rises, and its value tells the age of a shown one.
func TestTheLagBehindASlowDiskIsOneAppendAndOneCheckOld(t *testing.T) {
	for _, c := range []struct{ partitions, diskRate int }{{1, 100 * kB}, {4, 200 * kB}, {12, 2 * MB}} {
		runWithBothLogs(t, fmt.Sprint(c), func(t *testing.T, syncsOnce bool) {
			d := &day{costs: usual(), configs: []string{"replica.fetch.max.bytes", fmt.Sprint(MB)}}
			d.diskRate, d.syncsOnce = c.diskRate, syncsOnce
			d.start(t)
			busy := d.create("busy", 1, c.partitions)
			d.mirror(busy)
			time.Sleep(5 * sec)
			d.produce(busy, 20, c.diskRate/10)

			const step, checkPeriod = 100 * ms, 2 * sec
			longestAppend := time.Duration(MB+c.diskRate/10)*sec/time.Duration(c.diskRate) + d.sync
			steps := int((longestAppend+checkPeriod+d.roundTrip)/step) + 2
			var missing []int64
			for range 600 {
				time.Sleep(step)
				missing = append(missing, d.missing(busy))
				if len(missing) <= steps {
					continue
				}
				recent := missing[len(missing)-steps:]
				if shown := d.shownLag(busy); shown < slices.Min(recent)-10 || shown > slices.Max(recent)+10 {
					t.Fatalf("the lag is %d, but in the last %v between %d and %d records were missing", shown, time.Duration(steps)*step, slices.Min(recent), slices.Max(recent))
				}
			}
			d.wantGreen()
		})
	}
}

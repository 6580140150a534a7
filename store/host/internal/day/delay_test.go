package day_test

import (
	"cmp"
	"flag"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

// steadyLoad is a row of the table of delays on the benchmarks' page.
type steadyLoad struct {
	topics, partitions, rate, size int
	// The delays of the other topics don't count. Each has 12 partitions, and together they get 300 small records a second.
	otherTopics int
	costs
}

// farCosts returns those of a line between two regions.
func farCosts() costs {
	return costs{sync: 5 * ms, roundTrip: 70 * ms, lineRate: 100 * MB, diskRate: 200 * MB}
}

var compactedLoad = steadyLoad{topics: 1, partitions: 12, rate: 500, size: kB, costs: costs{sync: 5 * ms, roundTrip: 70 * ms, moreTrips: 5, isCompacted: true}}

// wideLoad is 100 MB/s, which needs calls of more than 256 KiB to share its syncs.
var wideLoad = steadyLoad{
	topics: 1, partitions: 64, rate: 5000, size: 20 * kB,
	costs: costs{sync: 5 * ms, roundTrip: 70 * ms, lineRate: 1000 * MB, diskRate: 1000 * MB},
}

var steadyLoads = []steadyLoad{
	{topics: 1, partitions: 1, rate: 200, size: 100, costs: costs{sync: 10 * ms, roundTrip: 2 * ms}},
	{topics: 1, partitions: 1, rate: 1000, size: kB, costs: costs{sync: 2 * ms, roundTrip: 70 * ms}},
	{topics: 1, partitions: 12, rate: 1000, size: kB, costs: costs{sync: 2 * ms, roundTrip: 2 * ms}},
	{topics: 1, partitions: 64, rate: 1000, size: kB, costs: costs{sync: 5 * ms, roundTrip: 70 * ms}},
	{topics: 1, partitions: 64, rate: 1000, size: kB, costs: costs{sync: 20 * ms, roundTrip: 2 * ms}},
	{topics: 20, partitions: 6, rate: 1000, size: kB, costs: costs{sync: 5 * ms, roundTrip: 70 * ms}},
	{topics: 1000, partitions: 3, rate: 200, size: kB, costs: costs{sync: 5 * ms, roundTrip: 70 * ms}},
	compactedLoad,
	{topics: 100, partitions: 12, rate: 500, size: mixed, costs: farCosts()},
	{topics: 1, partitions: 1, rate: 200, size: 100 * kB, otherTopics: 65, costs: farCosts()},
	{topics: 1, partitions: 1, rate: 2, size: 200 * kB, otherTopics: 50, costs: farCosts()},
	wideLoad,
}

func (l steadyLoad) String() string {
	size := fmt.Sprint(l.size, "B")
	if l.size == mixed {
		size = "mixed"
	}
	text := fmt.Sprintf("%dx%d/%dx%s/sync=%v/trip=%v", l.topics, l.partitions, l.rate, size, l.sync, l.roundTrip)
	if l.isCompacted {
		text += "/compacted"
	}
	if l.otherTopics > 0 {
		text += fmt.Sprintf("/beside=%dx12", l.otherTopics)
	}
	return text
}

// start begins the load. The floor knows only the sync and the round trip, so the source's log is in the page cache.
func (l steadyLoad) start(t *testing.T, syncsOnce bool) (_ *day, busy topics) {
	d := &day{costs: l.costs}
	d.describe, d.read, d.store = 10*us, 50*us, 2*ms
	d.syncsOnce = syncsOnce
	d.start(t)

	busy, others := d.create("busy", l.topics, l.partitions), d.create("other", l.otherTopics, 12)
	d.mirror(busy)
	d.mirror(others)
	time.Sleep(time.Duration(1+l.moreTrips) * sec)
	d.produce(busy, l.rate, l.size)
	if l.otherTopics > 0 {
		d.produce(others, 300, 200)
	}
	return d, busy
}

// play returns the delays of the records in the second half of a time, and their floor.
func (l steadyLoad) play(t *testing.T, syncsOnce bool, lasts time.Duration) (_ delays, floor time.Duration) {
	d, busy := l.start(t, syncsOnce)
	time.Sleep(lasts / 2)

	began := time.Now()
	time.Sleep(lasts / 2)
	d.wantGreen()
	return d.delaysSince(busy, began), d.floor(l.partitions)
}

func TestRecordsArriveWithinTwiceTheFloor(t *testing.T) {
	for i, l := range steadyLoads {
		if l.topics > 100 && !testsize.Full() || testsize.OmitsIfShort(i, 3) {
			continue
		}
		runWithBothLogs(t, l.String(), func(t *testing.T, syncsOnce bool) {
			quick := max(2*sec, 4*time.Duration(l.partitions)*l.sync)
			if l.size > kB { // the answers must first grow
				quick = 8 * sec
			}
			delays, floor := l.play(t, syncsOnce, testsize.Of(quick, 16*sec))
			t.Logf("median %v, p99 %v, floor %v", delays.percentile(50), delays.percentile(99), floor)
			if delays.percentile(99) > 2*floor+l.timeOfBytes(l.size) {
				t.Errorf("99 %% of the records need up to %v, and %v are possible", delays.percentile(99), floor)
			}
		})
	}
}

// LIMITS.md gives advice for this case.
func TestABusyTopicOfManyPartitionsSharesItsSyncs(t *testing.T) {
	for i, c := range []struct {
		megabytes int
		costs     costs
		// limit is for the delay of 99 %, or 0 for twice the floor.
		limit time.Duration
	}{
		{15, costs{sync: 20 * ms, roundTrip: 2 * ms}, 0},
		{25, costs{sync: 10 * ms, roundTrip: 70 * ms}, 0},
		{60, costs{sync: 5 * ms, roundTrip: 70 * ms}, 0},
		{60, costs{sync: 20 * ms, roundTrip: 2 * ms}, 0},
		{15, costs{sync: 50 * ms, roundTrip: 2 * ms}, 0},
		{10, costs{sync: 20 * ms, roundTrip: 2 * ms, hasSmallCalls: true}, 150 * ms},
		{15, costs{sync: 20 * ms, roundTrip: 2 * ms, hasSmallCalls: true}, 4 * sec},
		{2, costs{sync: 100 * ms, roundTrip: 2 * ms}, 2 * sec},
		{5, costs{sync: 100 * ms, roundTrip: 2 * ms}, 20 * sec},
	} {
		if i > 0 && !testsize.Full() {
			continue
		}
		l := steadyLoad{topics: 1, partitions: 64, rate: 50 * c.megabytes, size: 20 * kB, costs: c.costs}
		run(t, fmt.Sprint(l, "/hasSmallCalls=", l.hasSmallCalls), func(t *testing.T) {
			delays, floor := l.play(t, true, max(8*sec, 5*c.limit))
			p99, limit := delays.percentile(99), cmp.Or(c.limit, 2*floor)
			t.Logf("99 %% of the records arrive within %v", p99)
			if p99 > limit {
				t.Errorf("want at most %v", limit)
			}
		})
	}
}

var printsFigures = flag.Bool("day.figures", false, "run TestFigures, for the benchmark Delay")

func TestFigures(t *testing.T) {
	if !*printsFigures {
		t.Skip("needs -day.figures; the benchmark Delay sets it")
	}
	for _, l := range steadyLoads {
		for _, syncsOnce := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				delays, floor := l.play(t, syncsOnce, 40*sec)
				fmt.Printf("figures: %v/syncsOnce=%t %d %d %d\n", l, syncsOnce, delays.percentile(50), delays.percentile(99), floor)
			})
		}
	}
}

// A cleaning waits for its own description, and for the one that is under way.
func TestACleaningPausesItsTopicForTwoDescriptionsAtMost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, busy := compactedLoad.start(t, true)
		time.Sleep(sec)
		began := time.Now()
		d.clean(busy, 2300*ms)
		time.Sleep(20 * sec)

		pauses, worst := d.take(&d.cleanings), d.delaysSince(busy, began).percentile(100)
		t.Logf("a cleaning takes %v, at worst %v, and records wait up to %v", pauses.percentile(50), pauses.percentile(100), worst)
		if limit := 12*d.roundTrip + 2*d.floor(1); worst > limit {
			t.Errorf("want at most %v", limit)
		}
	})
}

// The partitions of the batch keep up until it begins, so they fill the first answers for the live topics.
func TestLiveTopicsBesideABatchThatOverloadsTheLine(t *testing.T) {
	for i, c := range []struct {
		topics, size int
		limit        time.Duration
	}{
		{10, 500 * kB, 2 * sec},
		{1, 500 * kB, 2 * sec},
		{4, MB, 2 * sec},
		{40, 100 * kB, 2 * sec},
		{40, 500 * kB, 7 * sec}, // one entry of each partition is 240 MB
	} {
		if !testsize.Includes(i, 3) {
			continue
		}
		run(t, fmt.Sprint(c), func(t *testing.T) {
			d, live := steadyLoad{topics: 20, partitions: 6, rate: 200, size: kB, costs: farCosts()}.start(t, true)
			batch := d.create("batch", c.topics, 12)
			d.mirror(batch)
			time.Sleep(3 * sec)

			began := time.Now()
			d.produce(batch, 150*MB/c.size, c.size)
			time.Sleep(testsize.Of(15*sec, 40*sec))
			p99 := d.delaysSince(live, began).percentile(99)
			t.Logf("99 %% of the live records arrive within %v", p99)
			if p99 > c.limit {
				t.Error("that is more than the manual says")
			}
		})
	}
}

// Small bursts let the answers grow, and then a large one comes.
func TestLiveTopicsBesideALargeBurstAfterSmallOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &day{costs: usual()}
		d.lineRate, d.roundTrip = 2*MB, 70*ms
		d.start(t)
		live, batch := d.create("live", 20, 6), d.create("batch", 1, 2)
		d.mirror(live)
		d.mirror(batch)
		time.Sleep(3 * sec)
		d.produce(live, 50, 200)
		d.produce(batch, 2, 200)
		time.Sleep(3 * sec)

		began := time.Now()
		for range 5 {
			d.burst(batch, 1500*kB, 16*kB)
			time.Sleep(3 * sec)
		}
		d.burst(batch, 10*MB, 16*kB)
		time.Sleep(13 * sec)
		p99 := d.delaysSince(live, began).percentile(99)
		t.Logf("99 %% of the live records arrive within %v", p99)
		if p99 > 2*sec {
			t.Error("that is more than the manual says")
		}
	})
}

package day_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

// load is a steady load of topics: rate entries of a size each second.
type load struct{ topics, partitions, rate, size int }

// bulk is written at once to further topics: total bytes, in entries of about a size.
type bulk struct{ topics, partitions, total, size int }

// quietTopics have one entry in each partition. The sizes of the entries differ, around size.
type quietTopics struct{ topics, partitions, size int }

// fixedDay is a day with recorded [figures]. Beside its live topics, it has at most one of a burst, a backlog, an
// interruption and a promotion.
type fixedDay struct {
	name    string
	costs   costs
	configs []string // of the link
	live    load
	// A burst goes to mirror topics that have kept up. If smallBursts is not 0, five of so many bytes come before it.
	burst       bulk
	smallBursts int
	// A backlog is that of new mirror topics.
	backlog bulk
	// An interruption lasts a minute.
	interruption interruption
	// The quiet topics are copied before the day begins, so that the host must compare their last entries. Each of their
	// partitions gets one more record after an interruption. If isPromoted is set, they are promoted instead.
	quiet      quietTopics
	isPromoted bool
	// isQuick makes the day run at the quick size too.
	isQuick bool
}

// line returns the costs of a line between two regions, and of a quick [host.LargeAppendLog].
func line(rate int) costs {
	c := usual()
	c.lineRate, c.diskRate, c.roundTrip, c.syncsOnce = rate, 1000*MB, 70*ms, true
	return c
}

func (c costs) withTrip(d time.Duration) costs { c.roundTrip = d; return c }
func (c costs) withSync(d time.Duration) costs { c.sync = d; return c }
func (c costs) withRead(d time.Duration) costs { c.read = d; return c }
func (c costs) withDisk(rate int) costs        { c.diskRate = rate; return c }
func (c costs) withOneQueue() costs            { c.hasOneQueue = true; return c }
func (c costs) withAppendOnly() costs          { c.syncsOnce = false; return c }

// fixedDays have few and large entries, because each costs CPU time.
func fixedDays() []fixedDay {
	far, near := line(100*MB), line(1000*MB).withTrip(20*ms)
	inTurn := near.withOneQueue().withSync(2 * ms).withRead(5 * ms).withDisk(200 * MB)
	light, busy := load{4, 3, 20, 200}, load{25, 12, 100, 300 * kB}
	narrow, wide := bulk{30, 1, 1000 * MB, 500 * kB}, bulk{20, 12, 1000 * MB, 100 * kB}

	return []fixedDay{
		{name: "steady/line=200kB", costs: line(200 * kB), live: load{4, 3, 30, 2 * kB}},
		{name: "steady/mixed-sizes", costs: far, live: load{20, 6, 100, mixed}},
		{name: "steady/one-partition", costs: far, live: load{1, 1, 60, 500 * kB}},
		{name: "steady/trip=300ms", costs: far.withTrip(300 * ms), live: load{10, 3, 50, 200 * kB}},
		{name: "steady/read=100ms", costs: near.withRead(100 * ms), live: load{30, 3, 50, 200 * kB}},
		{name: "steady/in-turn", costs: inTurn, live: load{10, 3, 50, 100 * kB}},
		{name: "steady/wide,100MB", costs: line(1000 * MB).withRead(50 * us), live: load{1, 64, 400, 250 * kB}},
		{name: "steady/wide,sync=20ms", costs: near.withSync(20 * ms), live: load{1, 64, 150, 100 * kB}, isQuick: true},
		{name: "steady/wide,sync=100ms", costs: near.withSync(100 * ms), live: load{1, 24, 50, 100 * kB}},
		{name: "steady/wide,append-only", costs: far.withAppendOnly(), live: load{1, 64, 150, 100 * kB}},
		{name: "steady/wide,disk=20MB", costs: far.withDisk(20 * MB), live: load{2, 32, 120, 100 * kB}},

		{name: "burst/line=200kB", costs: line(200 * kB), live: load{4, 3, 30, 2 * kB}, burst: bulk{1, 2, MB, 16 * kB}},
		{name: "burst/line=500kB", costs: line(500 * kB), live: light, burst: bulk{1, 2, 4 * MB, 16 * kB}},
		{
			name: "burst/line=2MB,repeated", costs: line(2 * MB), live: light,
			burst: bulk{1, 2, 10 * MB, 16 * kB}, smallBursts: 1500 * kB, isQuick: true,
		},
		{
			name: "burst/line=10MB,repeated", costs: line(10 * MB), live: light,
			burst: bulk{1, 12, 60 * MB, 100 * kB}, smallBursts: 3 * MB,
		},
		{name: "burst/narrow", costs: far, live: light, burst: narrow},
		{name: "burst/wide", costs: far, live: light, burst: wide},
		{name: "burst/read=20ms", costs: near.withRead(20 * ms), live: light, burst: wide},
		{name: "burst/in-turn", costs: inTurn, live: light, burst: wide},

		{name: "backlog/line=200kB", costs: line(200 * kB), live: light, backlog: bulk{2, 6, 3 * MB, 16 * kB}},
		{name: "backlog/line=10MB", costs: line(10 * MB), live: light, backlog: bulk{20, 6, 150 * MB, 16 * kB}},
		{name: "backlog/line=1GB", costs: near.withTrip(2 * ms), live: light, backlog: wide},
		{name: "backlog/trip=300ms", costs: far.withTrip(300 * ms), live: light, backlog: narrow},
		{name: "backlog/read=20ms", costs: near.withRead(20 * ms), live: light, backlog: wide, isQuick: true},
		{name: "backlog/read=100ms", costs: near.withRead(100 * ms), live: light, backlog: narrow},
		{
			name: "backlog/sync=100ms", costs: far.withSync(100 * ms), live: light,
			backlog: bulk{1, 64, 400 * MB, 100 * kB},
		},
		{
			name: "backlog/disk=20MB", costs: far.withDisk(20 * MB), live: light,
			backlog: bulk{20, 6, 600 * MB, 100 * kB},
		},
		{name: "backlog/in-turn,narrow", costs: inTurn, live: light, backlog: narrow},
		{name: "backlog/in-turn,wide", costs: inTurn, live: light, backlog: wide},
		{name: "backlog/in-turn,disk=50MB", costs: inTurn.withDisk(50 * MB), live: light, backlog: wide},
		{
			name: "backlog/in-turn,small-reads", costs: inTurn.withDisk(50 * MB), live: light, backlog: wide,
			configs: []string{"replica.fetch.max.bytes", "500000"},
		},

		{name: "pause/line=200kB", costs: line(200 * kB), live: load{4, 3, 10, 5 * kB}, interruption: pause},
		{name: "pause/read=20ms", costs: near.withRead(20 * ms), live: busy, interruption: pause},
		{name: "pause/wide", costs: far.withSync(20 * ms), live: load{1, 64, 50, 200 * kB}, interruption: pause},
		{name: "pause/in-turn", costs: inTurn, live: load{10, 6, 40, 200 * kB}, interruption: pause},
		{name: "restart/line=10MB", costs: line(10 * MB), live: load{10, 6, 30, 100 * kB}, interruption: restart},
		{
			name: "restart/read=100ms", costs: near.withRead(100 * ms), live: load{50, 3, 50, 200 * kB},
			interruption: restart,
		},
		{
			name: "restart/append-only", costs: far.withAppendOnly(), live: load{1, 64, 50, 200 * kB},
			interruption: restart,
		},
		{
			name: "outage/line=2MB", costs: line(2 * MB), live: load{4, 3, 20, 30 * kB},
			interruption: outage, isQuick: true,
		},
		{name: "outage/read=20ms", costs: near.withRead(20 * ms), live: busy, interruption: outage},
		{
			name: "outage/sync=100ms", costs: far.withSync(100 * ms), live: load{10, 1, 30, 500 * kB},
			interruption: outage,
		},
		{name: "outage/disk=20MB", costs: far.withDisk(20 * MB), live: load{10, 6, 30, 200 * kB}, interruption: outage},

		{
			name: "restart/batches=200kB", costs: far, live: light,
			quiet: quietTopics{100, 12, 200 * kB}, interruption: restart, isQuick: true,
		},
		{
			name: "promotion/batches=600kB", costs: far, live: light,
			quiet: quietTopics{100, 12, 600 * kB}, isPromoted: true,
		},
	}
}

const (
	// A fixed day is measured until the link has caught up, but within these times.
	shortestDay, longestDay = 12 * sec, 150 * sec
	// After an interruption, a link has caught up once it lacks no record of this age.
	caughtUpAge = 2 * sec
)

// play measures from the burst, from the beginning of the backlog, from the end of the interruption, or from the
// request to promote.
func (c *fixedDay) play(t *testing.T, seed uint64) (result figures) {
	d := (&day{costs: c.costs, configs: c.configs, hasTasks: true, seed: seed}).start(t)
	live := d.create("live", c.live.topics, c.live.partitions)
	batch := d.create("batch", c.burst.topics, c.burst.partitions)
	old := d.create("old", c.backlog.topics, c.backlog.partitions)
	quiet := d.create("quiet", c.quiet.topics, c.quiet.partitions)
	d.fill(quiet, 1, c.quiet.size)
	d.mirror(quiet)
	d.await("the quiet topics are copied", func() bool { return d.missing(quiet) == 0 })

	d.mirror(live)
	d.mirror(batch)
	time.Sleep(3 * sec)
	d.produce(live, c.live.rate, c.live.size)
	d.consume(live, min(c.live.topics, 5))
	if c.burst.topics > 0 {
		d.produce(batch, 2, 200)
	}
	time.Sleep(4 * sec)

	for i := 0; i < 5 && c.smallBursts > 0; i++ {
		d.burst(batch, c.smallBursts, c.burst.size)
		time.Sleep(3 * sec)
	}
	d.burst(batch, c.burst.total, c.burst.size)
	d.burst(old, c.backlog.total, c.backlog.size)
	d.mirror(old)
	d.interrupt(c.interruption, time.Minute)
	if c.isPromoted {
		d.request(link.Promote, quiet)
	} else {
		d.burst(quiet, c.quiet.topics*c.quiet.partitions*200, 200)
	}
	isQuietDone := func() bool { return d.missing(quiet) == 0 && (!c.isPromoted || d.hasStatus(quiet, link.MirrorStopped)) }

	began := time.Now()
	d.take(&d.writes)
	for isBehind := true; time.Since(began) < shortestDay || isBehind && time.Since(began) < longestDay; {
		time.Sleep(200 * ms)
		result[offsetsAge] = max(result[offsetsAge], d.offsetAge(live))
		if !isBehind {
			continue
		}
		due := began
		if c.interruption != "" {
			due = time.Now().Add(-caughtUpAge)
		}
		isBehind = !d.hasCopied(live, due) || !d.hasCopied(batch, due) || !d.hasCopied(old, due) || !isQuietDone()
		result[catchUpTime] = time.Since(began)
	}
	result[recordsDelay] = d.delaysSince(live, began).percentile(99)
	result[producersWait] = d.take(&d.writes).percentile(99)
	return result
}

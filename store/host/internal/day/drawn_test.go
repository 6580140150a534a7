package day_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/validate"
)

var (
	firstCase = flag.Uint64("day.first", 0, "the seed of the first drawn day")
	cases     = flag.Uint64("day.cases", 0, "how many days to draw; 0 for a few chosen ones")
)

// drawnDay has a line and a disk that could carry twice their load.
type drawnDay struct {
	costs
	writesEachOffset bool
	// The live topics get rate records of a size each second.
	topics, partitions, rate, size, groups int
	// hotRate is the number of entries of hotSize that one more partition gets each second.
	hotRate int
	// retention is that of the live topics, or 0 for none.
	retention time.Duration
	// The backlog is that of new mirror topics. The line needs backlogLasts for it, or 0 for none.
	oldTopics, oldPartitions, batchSize int
	backlogLasts                        time.Duration
	// The day ends with an interruption, unless interruptionLasts is 0.
	interruption      interruption
	interruptionLasts time.Duration
}

const hotSize = 100 * kB

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// drawEvenDay draws a day whose live records have one size. It does not use rapid, which prefers small values: only large
// costs and loads make a topic fall behind.
func drawEvenDay(seed uint64) (d drawnDay) {
	r := rand.New(rand.NewPCG(seed, 0))
	cost := func() time.Duration { return oneOf(r, 100*us, ms, 5*ms, 20*ms) }
	for _, of := range []*time.Duration{&d.sync, &d.describe, &d.read, &d.task, &d.store} {
		*of = cost()
	}
	d.roundTrip = oneOf(r, 2*ms, 20*ms, 70*ms, 300*ms)

	d.topics = oneOf(r, 1, 1, 3, 10, 40)
	d.partitions = min(oneOf(r, 1, 3, 12, 64), 200/d.topics)
	d.rate, d.size = oneOf(r, 20, 100, 300), oneOf(r, 100, kB, 5*kB)
	d.groups, d.writesEachOffset = oneOf(r, 1, 5, 10), oneOf(r, false, true)
	d.retention = oneOf(r, 0, 0, 20*sec)

	load := max(d.rate*d.size, 50*kB) // descriptions need the line too
	d.lineRate, d.diskRate = load*oneOf(r, 2, 4, 50), load*oneOf(r, 2, 4, 50)
	d.backlogLasts = oneOf(r, 0, 20*sec, 60*sec)
	if d.backlogLasts > 0 { // it takes half of the line, and the disk gets all that the line delivers
		d.oldTopics, d.oldPartitions = oneOf(r, 1, 5, 20), oneOf(r, 1, 12, 64)
		d.oldPartitions = min(d.oldPartitions, 240/d.oldTopics)
		d.lineRate = min(max(2*d.lineRate, MB), 20*MB)
		d.diskRate = max(d.diskRate, 2*d.lineRate)
		d.batchSize = oneOf(r, 16*kB, 100*kB, 500*kB)
	}
	return d
}

// drawDay adds the kinds of logs, sources, topics and interruptions to [drawEvenDay].
func drawDay(seed uint64) drawnDay {
	d, r := drawEvenDay(seed), rand.New(rand.NewPCG(seed, 1))
	d.syncsOnce, d.moreTrips = oneOf(r, false, true), oneOf(r, 0, 0, 5)
	d.isCompacted = oneOf(r, false, false, true) && d.retention == 0
	if oneOf(r, false, false, false, true) {
		d.topics, d.partitions = oneOf(r, 30, 60), 12
	}
	d.size, d.hotRate = oneOf(r, d.size, d.size, mixed), oneOf(r, 0, 0, 0, 50)
	d.interruption, d.interruptionLasts = oneOf(r, pause, restart, outage), oneOf(r, 10*sec, time.Minute)

	if d.size == mixed || d.hotRate > 0 { // large entries come in bursts, and a backlog takes half of the line
		d.lineRate = max(4*(d.rate*d.size+d.hotRate*hotSize), 20*MB)
		d.diskRate = 2 * d.lineRate
	}
	return d
}

func TestADrawnDay(t *testing.T) {
	play := func(name string, drawn drawnDay) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			t.Logf("%+v", drawn)
			synctest.Test(t, drawn.play)
		})
	}
	for n := range *cases {
		play(fmt.Sprint(*firstCase+n), drawDay(*firstCase+n))
	}
	if *cases > 0 {
		return
	}

	// This day fails if a description makes a live partition a backlog.
	play("even-2", drawEvenDay(2))
	// This day fails if a hot partition that has fallen behind waits among the partitions of a backlog.
	play("129", drawDay(129))
	if !testing.Short() {
		// This one fails without joined appends, without the turns of the tasks, and without lags from one time.
		play("even-15", drawEvenDay(15))
		play("1", drawDay(1))
	}
}

func (c *drawnDay) description() time.Duration { return time.Duration(1+c.moreTrips) * c.roundTrip }

// delayLimit is for 99 % of the live records: three rounds of the calls that a topic makes in turn. A round also has to carry
// the bytes that were produced during the last one.
func (c *drawnDay) delayLimit() time.Duration {
	perPartition := c.read + c.describe
	if !c.syncsOnce {
		perPartition += c.sync
	}
	if c.retention > 0 {
		perPartition += c.sync
	}
	if c.writesEachOffset {
		perPartition += 2 * c.describe
	}
	round := c.roundTrip*3/2 + time.Duration(c.partitions+4)*perPartition + c.store
	if c.syncsOnce {
		round += 4 * c.sync
	}
	rate := min(c.lineRate, c.diskRate)
	limit := 3*round*time.Duration(rate)/time.Duration(rate-c.rate*c.size-c.hotRate*hotSize) + sec
	if c.size == mixed {
		limit += c.timeOfBytes(MB)
	}
	if c.isCompacted { // the pause of a cleaning
		limit += 2 * c.description()
	}
	if c.backlogLasts > 0 { // the disk also takes an answer of the backlog, for which the line has had up to 2 s
		limit += 2 * sec * time.Duration(c.lineRate) / time.Duration(c.diskRate)
	}
	return limit
}

// offsetLimit is for the age of the consumers' offsets: two syncs. Each waits for checks of the source, and each of its
// writes for at most one append.
func (c *drawnDay) offsetLimit() time.Duration {
	writes := min(c.groups, c.topics)
	if c.writesEachOffset {
		writes = c.groups * c.partitions
	}
	oneAppend := c.sync + 2*c.describe + time.Duration(c.rate*c.size)*c.delayLimit()/time.Duration(c.diskRate*c.topics*c.partitions)/3
	return 2*(offsetPeriod+time.Duration(writes)*oneAppend+c.delayLimit()) + 10*c.description()
}

// catchUpLimit is for the time after the interruption. The line and the disk have room for twice the load, so the
// missed records need as long as the interruption has lasted; the limit allows twice that. The same goes for the
// records of the time until the copying begins again, and for a backlog that is still there.
func (c *drawnDay) catchUpLimit() time.Duration {
	const nextAttempt = 10 * sec
	compared := c.topics*c.partitions*32*kB + c.oldTopics*c.oldPartitions*c.batchSize
	start := nextAttempt + c.timeOfBytes(compared) + 2*c.delayLimit()

	// The line is unused between two answers of that backlog.
	sending, between := min(10*MB*sec/time.Duration(c.lineRate), sec), c.roundTrip+3*(c.read+c.describe)
	backlog := time.Duration(float64(c.backlogLasts) * float64(sending+between) / float64(sending))
	return start + 2*(c.interruptionLasts+start+backlog)
}

func (c drawnDay) play(t *testing.T) {
	d := (&day{costs: c.costs, hasTasks: true, writesEachOffset: c.writesEachOffset}).start(t)
	live, old := d.create("live", c.topics, c.partitions), d.create("old", c.oldTopics, c.oldPartitions)
	hot := d.create("hot", min(c.hotRate, 1), 1)
	d.mirror(live)
	d.mirror(hot)
	time.Sleep(5*sec + 6*time.Duration(c.moreTrips)*c.roundTrip)
	if c.hotRate > 0 {
		d.produce(hot, c.hotRate, hotSize)
	}
	stopRemoving := func() {}
	if c.isCompacted {
		stopRemoving = d.clean(live, 15*sec)
	}
	stop := d.produce(live, c.rate, c.size)
	d.consume(live, c.groups)
	if c.retention > 0 {
		stopRemoving = d.expire(live, c.retention, 5*sec)
	}
	time.Sleep(5 * sec)

	if c.backlogLasts > 0 {
		d.fill(old, 1+c.lineRate*int(c.backlogLasts/sec)/c.batchSize/c.oldTopics/c.oldPartitions, c.batchSize)
		d.mirror(old)
	}
	wantDone := d.giveTasksWork(live)

	const periods, samples = 3, 20
	var shown, missing int64
	var lastP99, lastAge time.Duration
	for period := range periods {
		began := time.Now()
		var age time.Duration
		for range samples {
			time.Sleep(1100 * ms)
			d.wantGreen()
			shown, missing, age = shown+d.shownLag(live), missing+d.missing(live), max(age, d.offsetAge(live))
		}

		p99 := d.delaysSince(live, began).percentile(99)
		if c.hotRate > 0 {
			p99 = max(p99, d.delaysSince(hot, began).percentile(99))
		}
		t.Logf("the delay is %v of at most %v, and the offsets' age %v of %v", p99, c.delayLimit().Round(ms), age, c.offsetLimit().Round(ms))
		grows := period == periods-1 && (p99 > lastP99*3/2+500*ms || age > lastAge*3/2+2*offsetPeriod) // retention has begun before
		if grows || p99 > c.delayLimit() || age > c.offsetLimit() {
			t.Fatal("the records or the offsets fall behind")
		}
		lastP99, lastAge = p99, age
	}

	// A description is under way for a while, in which the source gets further records.
	shown, missing = shown/(periods*samples), missing/(periods*samples)
	asking := c.description() + 4*c.describe + 100*ms
	t.Logf("on average, the lag is %d, and %d records are missing", shown, missing)
	if 2*shown+3 < missing || shown > 2*missing+3+int64(c.rate)*int64(asking)/int64(sec) {
		t.Error("the lag is not true")
	}
	wantDone()

	if c.interruptionLasts > 0 {
		stopRemoving() // or else retention would cause a loss, and cleanings would be skipped
		time.Sleep(c.delayLimit())
		d.interrupt(c.interruption, c.interruptionLasts)
		d.wantCatchUp(c.catchUpLimit(), c.delayLimit(), live, hot)
	}

	stop()
	// The lag needs its time after the last record has arrived. That record can be later than delayLimit, which is for
	// 99 % of the records of a steady link.
	lagLimit := 5*sec + 2*time.Duration(c.moreTrips)*c.roundTrip
	time.Sleep(c.delayLimit())
	d.wantCatchUp(lagLimit, 0, live)
	time.Sleep(lagLimit)
	if lag, missing := d.shownLag(live), d.missing(live); lag != 0 || missing != 0 {
		t.Errorf("without producers, the lag is %d, and %d records are missing", lag, missing)
	}
	if c.backlogLasts > 0 && d.west.log.bytesAppended.Load() < int64(c.lineRate) {
		t.Errorf("only %d bytes were copied beside a backlog", d.west.log.bytesAppended.Load())
	}
}

// giveTasksWork changes a config, an ACL and the topics of east. The result checks that west has followed.
func (d *day) giveTasksWork(live topics) (wantDone func()) {
	acl := validate.ACL{ResourceType: "TOPIC", PatternType: "LITERAL", Name: "live0", Principal: "User:ann", Host: "*", Operation: "READ", Permission: "ALLOW"}
	d.must(d.east.AlterACLs(d.t.Context(), []validate.ACL{acl}, nil))
	d.east.log.with(live.names[0], func(t *topic) { t.configs["max.message.bytes"] = "5000000" })
	d.create("auto", 1, 1)

	return func() {
		var config string
		d.west.log.with(live.names[0], func(t *topic) { config = t.configs["max.message.bytes"] })
		acls, err := d.west.ACLs(d.t.Context(), nil)
		d.must(err)
		if config != "5000000" || !slices.Contains(acls, acl) || d.west.log.ends("auto0") == nil {
			d.t.Errorf("west has the config %q, the ACLs %v, and the topics %q", config, acls, d.west.log.names())
		}
	}
}

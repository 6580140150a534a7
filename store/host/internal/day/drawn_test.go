package day_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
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
	// retention is that of the live topics, or 0 for none.
	retention time.Duration
	// The backlog is that of new mirror topics. The line needs backlogLasts for it, or 0 for none.
	oldTopics, oldPartitions, batchSize int
	backlogLasts                        time.Duration
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// drawDay does not use rapid, which prefers small values: only large costs and loads make a topic fall behind.
func drawDay(seed uint64) (d drawnDay) {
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

// chosenSeeds are those of the gate. The first fails if a description makes a live partition a backlog. The second fails
// without joined appends, without the turns of the tasks, and without lags from one time.
var chosenSeeds = []uint64{2, 15}

func TestADrawnDay(t *testing.T) {
	var seeds []uint64
	for n := range *cases {
		seeds = append(seeds, *firstCase+n)
	}
	if seeds == nil {
		seeds = chosenSeeds
	}
	if testing.Short() {
		seeds = seeds[:1]
	}

	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			drawn := drawDay(seed)
			t.Logf("%+v", drawn)
			bubble.Test(t, drawn.play)
		})
	}
}

// delayLimit is for 99 % of the live records: three rounds of the calls that a topic makes in turn. A round also has to carry
// the bytes that were produced during the last one.
func (c *drawnDay) delayLimit() time.Duration {
	perPartition := c.sync + c.read + c.describe
	if c.retention > 0 {
		perPartition += c.sync
	}
	if c.writesEachOffset {
		perPartition += 2 * c.describe
	}
	round := c.roundTrip*3/2 + time.Duration(c.partitions+4)*perPartition + c.store
	rate := min(c.lineRate, c.diskRate)
	limit := 3*round*time.Duration(rate)/time.Duration(rate-c.rate*c.size) + sec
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
	return 2*(offsetPeriod+time.Duration(writes)*oneAppend+c.delayLimit()) + 10*c.roundTrip
}

func (c drawnDay) play(t *testing.T) {
	d := (&day{costs: c.costs, hasTasks: true, writesEachOffset: c.writesEachOffset}).start(t)
	live, old := d.create("live", c.topics, c.partitions), d.create("old", c.oldTopics, c.oldPartitions)
	d.mirror(live)
	time.Sleep(5 * sec)
	stop := d.produce(live, c.rate, c.size)
	d.consume(live, c.groups)
	if c.retention > 0 {
		d.expire(live, c.retention, 5*sec)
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
		t.Logf("the delay is %v of at most %v, and the offsets' age %v of %v", p99, c.delayLimit().Round(ms), age, c.offsetLimit().Round(ms))
		grows := period == periods-1 && (p99 > lastP99*3/2+500*ms || age > lastAge*3/2+2*offsetPeriod) // retention has begun before
		if grows || p99 > c.delayLimit() || age > c.offsetLimit() {
			t.Fatal("the records or the offsets fall behind")
		}
		lastP99, lastAge = p99, age
	}

	// A description is under way for a while, in which the source gets further records.
	shown, missing = shown/(periods*samples), missing/(periods*samples)
	asking := c.roundTrip + 4*c.describe + 100*ms
	t.Logf("on average, the lag is %d, and %d records are missing", shown, missing)
	if 2*shown+3 < missing || shown > 2*missing+3+int64(c.rate)*int64(asking)/int64(sec) {
		t.Error("the lag is not true")
	}
	wantDone()

	stop()
	time.Sleep(c.delayLimit() + 5*sec)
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

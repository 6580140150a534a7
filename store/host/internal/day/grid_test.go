package day_test

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

var gridSeed = flag.Uint64("day.seed", 0, "the seed of the grid, and of the larger days with bystanders")

// bottleneck has the costs of a [cell], and the bytes of its backlog.
type bottleneck struct {
	name    string
	costs   costs
	backlog int
}

// bottlenecks limit no further rate, because each limit costs CPU time.
func bottlenecks() []bottleneck {
	near := line(0).withDisk(0).withTrip(20 * ms)
	return []bottleneck{
		{"line", line(10 * MB).withDisk(0), 700 * MB},
		{"reads", near.withRead(40 * ms), 2000 * MB},
		{"disk", near.withOneQueue().withSync(2 * ms).withRead(5 * ms).withDisk(50 * MB), 1400 * MB},
		{"syncs", near.withSync(100 * ms).withDisk(30 * MB), 900 * MB},
	}
}

// gridLoad is what the loaded topics get beside their steady records.
type gridLoad string

const (
	steady     gridLoad = "steady"
	firstCopy  gridLoad = "first-copy"
	burst      gridLoad = "burst"
	longOutage gridLoad = "long-outage"
)

// event happens a few seconds after the load has begun. It is one of these, or an [interruption] of 10 s.
type event string

const (
	noEvent   event = "none"
	newTopic  event = "new-topic" // a small one
	promotion event = "promotion" // of a small topic
	reversal  event = "reversal"  // of the loaded topics
)

// cell is a day of the grid.
type cell struct {
	bottleneck
	load  gridLoad
	event event
}

// cellFigures count from the beginning of the load, or from the end of the last interruption.
type cellFigures struct {
	// quietWait is the longest wait of a record of the topics with 100 bytes a second and partition, and modestWait
	// that of the topics with 20 kB.
	quietWait, modestWait time.Duration
	catchUp               time.Duration
	// verb is the time from a request until its topics are STOPPED, or until the new topic is copied.
	verb time.Duration
	// producersWait is for 99 % of the writes on the source, and peakRead is in bytes of its running reads.
	producersWait time.Duration
	peakRead      int
	// alarm is the first failed health check, from 15 s after the event on.
	alarm error
}

func (f cellFigures) String() string {
	return fmt.Sprintf("quiet %.1f s, modest %.1f s, catch-up %.1f s, verb %.1f s, producers %.2f s, reads %d MB",
		f.quietWait.Seconds(), f.modestWait.Seconds(), f.catchUp.Seconds(), f.verb.Seconds(), f.producersWait.Seconds(), f.peakRead/MB)
}

func (c *cell) play(t *testing.T) (f cellFigures) {
	d := (&day{costs: c.costs, seed: *gridSeed}).startBidirectional(t)
	loaded, small := d.create("loaded", 40, 6), d.create("small", 1, 3)
	quiet, modest := d.createAround("quiet", 2, 2), d.createAround("modest", 1, 1)
	d.fill(small, 10, kB)
	d.mirror(quiet)
	d.mirror(modest)
	if c.event != newTopic {
		d.mirror(small)
	}
	if c.load != firstCopy {
		d.fill(loaded, 1, kB) // so that each partition is compared after an interruption
		d.mirror(loaded)
	}
	time.Sleep(3 * sec)
	d.produce(quiet, 4, 200)
	d.produce(modest, 2, 20*kB)
	stopLoad := d.produce(loaded, 10, 100*kB)
	time.Sleep(4 * sec)

	switch c.load {
	case firstCopy:
		d.burst(loaded, c.backlog, 100*kB)
		d.mirror(loaded)
	case burst:
		d.burst(loaded, c.backlog, 100*kB)
	case longOutage: // The records of minutes are written at once, which saves CPU time.
		d.isCutOff.Store(true)
		time.Sleep(30 * sec)
		d.burst(loaded, c.backlog, 100*kB)
		d.fill(quiet, 100, 200)
		d.isCutOff.Store(false)
	}
	began := time.Now()
	d.take(&d.writes)
	d.await("the topics are ACTIVE", func() bool { return d.hasStatus(loaded, link.MirrorActive) })
	time.Sleep(4 * sec)

	switch c.event {
	case noEvent:
	case newTopic:
		d.mirror(small)
		f.verb = d.await("the new topic is copied", func() bool { return d.missing(small) == 0 })
	case promotion:
		d.burst(small, 30*kB, kB)
		f.verb = d.stopBy(link.Promote, small)
	case reversal:
		stopLoad()
		f.verb = d.stopBy(link.ReverseAndStart, loaded)
	default:
		d.interrupt(interruption(c.event), 10*sec)
		began = time.Now()
	}
	ended := time.Now()
	d.await("the link has caught up", func() bool {
		if time.Since(ended) > 15*sec {
			f.alarm = cmp.Or(f.alarm, d.west.host.Monitor().Status().Err())
		}
		return d.hasCopied(loaded, began) && d.hasCopied(loaded, time.Now().Add(-5*sec))
	})
	time.Sleep(max(time.Until(ended.Add(8*sec)), 2*sec))

	f.quietWait, f.modestWait, f.catchUp = d.longestWait(quiet, began), d.longestWait(modest, began), d.longestWait(loaded, began)
	f.producersWait, f.peakRead = d.take(&d.writes).percentile(99), d.east.log.reading.highest()
	return f
}

// createAround creates n topics whose names come before all others, and n that come after them.
func (d *day) createAround(name string, n, partitions int) topics {
	return topics{append(d.create("a-"+name, n, partitions).names, d.create("z-"+name, n, partitions).names...), partitions}
}

// await returns the time until something is done. It fails after 200 s.
func (d *day) await(what string, isDone func() bool) time.Duration {
	d.t.Helper()
	const limit = 200 * sec
	began := time.Now()
	for !isDone() {
		if time.Since(began) >= limit {
			d.t.Fatalf("waited %v in vain until %s", limit, what)
		}
		time.Sleep(500 * ms)
	}
	return time.Since(began)
}

func (d *day) hasStatus(of topics, status link.MirrorStatus) bool {
	return !slices.ContainsFunc(d.mirrors(), func(m store.Mirror) bool { return m.Status != status && slices.Contains(of.names, m.Topic) })
}

func (d *day) request(verb link.Verb, of topics) {
	var requests sync.WaitGroup
	for _, name := range of.names {
		requests.Go(func() {
			_, err := d.west.host.Cluster().AlterMirror(d.t.Context(), "dr", name, verb, nil)
			d.wantNoError(err)
		})
	}
	requests.Wait()
}

// stopBy requests a verb, and returns the time until the topics are STOPPED.
func (d *day) stopBy(verb link.Verb, of topics) time.Duration {
	began := time.Now()
	d.request(verb, of)
	d.await("the topics are STOPPED", func() bool { return d.missing(of) == 0 && d.hasStatus(of, link.MirrorStopped) })
	return time.Since(began)
}

// longestWait returns the longest time that a record has waited since a time. One that has not arrived counts until now.
func (d *day) longestWait(of topics, since time.Time) (longest time.Duration) {
	d.eachPartition(of, func(source, copied *partition) {
		for offset, sent := range source.stored {
			arrived := time.Now()
			if offset < len(copied.stored) {
				arrived = copied.stored[offset]
			}
			longest = max(longest, min(arrived.Sub(sent), arrived.Sub(since)))
		}
	})
	return longest
}

// wantLaws checks what holds in every cell. alone is the time to catch up without an event, or 0 if that was not played.
func (c *cell) wantLaws(t *testing.T, f cellFigures, alone time.Duration) {
	if max(f.quietWait, f.modestWait) > 25*sec || c.event != reversal && f.verb > 10*sec {
		t.Error("law 1: a bystander waits at most 25 s, and a small topic is copied or promoted within 10 s")
	}
	if alone > 0 && max(f.catchUp, f.verb) > alone*3/2+10*sec {
		t.Errorf("law 2: an event adds at most half and 10 s to the time to catch up, which is %v without it", alone.Round(sec))
	}
	if f.producersWait > 1500*ms || f.peakRead > 70*MB {
		t.Error("law 3: the source's producers wait at most 1.5 s, and its running reads have at most 70 MB")
	}
	if f.alarm != nil {
		t.Errorf("a false alarm: %v", f.alarm)
	}
}

// The grid has every combination, because a tuning that is judged on chosen days makes others worse.
func TestTheGrid(t *testing.T) {
	t.Parallel()
	quick := []string{"line/first-copy/pause", "reads/burst/none", "reads/burst/reversal", "disk/first-copy/new-topic"}
	if testing.Short() {
		quick = []string{"reads/burst/reversal"}
	}
	for _, b := range bottlenecks() {
		for _, load := range []gridLoad{steady, firstCopy, burst, longOutage} {
			var alone time.Duration
			for _, e := range []event{noEvent, event(pause), event(restart), event(outage), newTopic, promotion, reversal} {
				c, name := cell{b, load, e}, fmt.Sprintf("%s/%s/%s", b.name, load, e)
				if !slices.Contains(quick, name) && (!testsize.Full() || testing.Short()) {
					continue
				}
				t.Run(name, func(t *testing.T) {
					var f cellFigures
					synctest.Test(t, func(t *testing.T) { f = c.play(t) })
					t.Log(f)
					c.wantLaws(t, f, alone)
					if e == noEvent {
						alone = f.catchUp
					}
				})
			}
		}
	}
}

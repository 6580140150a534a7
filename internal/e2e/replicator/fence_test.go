package replicator

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

var (
	reverses = flag.Int("replicator.reverses", 10, "how many topics TestFences reverses")
	hasty    = flag.Bool("replicator.hasty", false, "hosts report a fence before the brokers know of it, so that TestFences fails")
)

// Topics are reversed while producers write to them, and brokers learn up to 200 ms late that they
// must refuse them. Nothing that was acknowledged is lost.
func TestFences(t *testing.T) {
	lost, doubled := reverse(t, *reverses, *hasty)
	if lost+doubled > 0 {
		t.Errorf("%d records are lost, and %d are there twice", lost, doubled)
	}
}

// Hosts that report a fence too early lose records, and the same test notices it.
func TestFencesTooEarly(t *testing.T) {
	if lost, _ := reverse(t, 1, true); lost == 0 {
		t.Error("nothing is lost, so TestFences does not show anything")
	}
}

// reverse reverses n topics, ten at a time, and counts acknowledged records.
func reverse(t *testing.T, n int, hasty bool) (lost, doubled int) {
	w := newWorld(t, nil)
	east, west := w.clusters["east"], w.clusters["west"]
	east.brokers.hasty = hasty
	var writtenLate sync.Map // has the topics
	east.brokers.setLate(func(topic string) time.Duration {
		if topic != "" && hasty {
			w.until(func() bool {
				_, written := writtenLate.Load(topic)
				return written
			}, func() string { return "no record is late" })
		}
		return rand.N(200 * time.Millisecond)
	})
	east.run(east.newHost("host"))
	west.run(west.newHost("host"))
	sent := 0
	var took []time.Duration
	for first := 0; first < n; first += 10 {
		var all sync.WaitGroup
		var mu sync.Mutex
		for i := first; i < min(n, first+10); i++ {
			topic := fmt.Sprint("t", i)
			east.createTopic(topic, 1)
			west.mirror(topic)
			all.Go(func() {
				var l ledger
				var producers sync.WaitGroup
				for range 2 {
					producers.Go(func() {
						if hasty { // the store would notice an earlier record, and drain again
							west.status(topic, link.MirrorStopped)
						}
						for l.produce(east, topic, 0, 1) == nil {
							writtenLate.Store(topic, true)
							time.Sleep(time.Millisecond)
						}
					})
				}
				time.Sleep(50*time.Millisecond + rand.N(100*time.Millisecond))
				begin := time.Now()
				west.verb(topic, link.ReverseAndStart)
				producers.Wait()
				east.status(topic, link.MirrorActive, link.MirrorFailed)
				a, b := l.compare(west.read(topic))
				mu.Lock()
				defer mu.Unlock()
				took = append(took, time.Since(begin))
				sent += len(l.acknowledged)
				lost, doubled = lost+a, doubled+b
			})
		}
		all.Wait()
	}
	slices.Sort(took)
	t.Logf("%d reverses, %d records: %d lost, %d doubled; a reverse takes %v, at most %v", n, sent, lost, doubled, took[len(took)/2], took[len(took)-1])
	return lost, doubled
}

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

// interruption is a way to stop the copying while the producers go on.
type interruption string

const (
	pause   interruption = "pause"   // of the link
	restart interruption = "restart" // of west
	outage  interruption = "outage"  // of the line
)

// interrupt returns when the interruption has ended.
func (d *day) interrupt(by interruption, lasts time.Duration) {
	switch by {
	case pause:
		d.setConfig("cluster.link.paused", "true")
		time.Sleep(lasts)
		d.setConfig("cluster.link.paused", "false")
	case restart:
		d.west.stop()
		time.Sleep(lasts)
		synctest.Wait() // tells the race detector that the clients have left the old process
		d.west.start()
	case outage:
		d.isCutOff.Store(true)
		time.Sleep(lasts)
		d.isCutOff.Store(false)
	}
}

func (d *day) setConfig(key, value string) {
	request := link.NewAlterConfigsRequest(link.SetConfig(key, value))
	_, err := d.west.host.Cluster().AlterLinkConfigs(d.t.Context(), "dr", request, nil)
	d.must(err)
}

// wantCatchUp waits until west lacks no record of an age, and fails if that takes longer than limit.
func (d *day) wantCatchUp(limit, age time.Duration, all ...topics) {
	d.t.Helper()
	began := time.Now()
	isBehind := func(of topics) bool { return !d.hasCopied(of, began) || !d.hasCopied(of, time.Now().Add(-age)) }
	for slices.ContainsFunc(all, isBehind) {
		if time.Since(began) >= limit {
			d.t.Fatalf("after %v, west still lacks records that are %v old", limit, age)
		}
		time.Sleep(200 * ms)
	}
	d.t.Logf("the link has caught up after %v of at most %v", time.Since(began), limit.Round(sec))
}

// The source's log reads in parallel, but slowly.
func TestALinkThatKeptUpCatchesUp(t *testing.T) {
	for i, c := range []struct {
		megabytes          int
		read, lasts, limit time.Duration
	}{
		{megabytes: 30, read: 20 * ms, lasts: time.Minute, limit: 45 * sec},
		{megabytes: 60, read: 20 * ms, lasts: time.Minute, limit: 2 * time.Minute},
		{megabytes: 30, read: 100 * ms, lasts: time.Minute, limit: 2 * time.Minute},
		{megabytes: 10, read: 100 * ms, lasts: 2 * time.Minute, limit: 2 * time.Minute},
	} {
		for _, by := range []interruption{pause, restart, outage} {
			isQuick := i == 0 && by == outage
			if !isQuick && (!testsize.Full() || testing.Short()) {
				continue
			}
			run(t, fmt.Sprintf("%dMB/read=%v/%s", c.megabytes, c.read, by), func(t *testing.T) {
				d := (&day{costs: costs{sync: 2 * ms, read: c.read, roundTrip: 20 * ms}}).start(t)
				all := d.create("t", 100, 3)
				d.mirror(all)
				time.Sleep(3 * sec)
				d.produce(all, 10*c.megabytes, 100*kB)
				time.Sleep(10 * sec)
				usualAge := sec + 30*c.read
				d.wantCatchUp(2*usualAge, usualAge, all)

				d.interrupt(by, c.lasts)
				d.wantCatchUp(c.limit, usualAge, all)
			})
		}
	}
}

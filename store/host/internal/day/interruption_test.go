package day_test

import (
	"testing/synctest"
	"time"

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

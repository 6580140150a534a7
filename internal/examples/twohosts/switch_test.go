//go:build unix

package main

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

// All topics of a link are reversed by one request while producers write, and back again. Then they fail over, and
// are restored. Each acknowledged record is on both clusters, once.
func TestSwitchOverOfManyTopics(t *testing.T) {
	east, west := startProcess(t, "east"), startProcess(t, "west")
	east.createLink("dr", west, west.connection("link.mode", "BIDIRECTIONAL")...)
	west.createLink("dr", east, east.connection("link.mode", "BIDIRECTIONAL")...)

	records := make([][]string, 300)
	if testing.Short() {
		records = records[:20]
	}
	on := func(p *process, i int) topic { return topic{p, "dr", fmt.Sprint("t", i)} }
	for i := range records {
		records[i] = []string{"first"}
		on(east, i).produce("first")
		on(west, i).mirror(on(east, i).name)
	}
	haveAllRecords := func(source, mirror *process) {
		for i := range records {
			on(source, i).becomes(link.MirrorStopped)
			on(mirror, i).becomes(link.MirrorActive)
			on(source, i).gets(records[i]...)
			on(mirror, i).gets(records[i]...)
		}
	}

	for _, from := range []struct{ source, mirror *process }{{east, west}, {west, east}} {
		var producers sync.WaitGroup
		for i := 0; i < len(records); i += 10 {
			producers.Go(func() { // until the fence
				for next := fmt.Sprint(len(records[i])); on(from.source, i).tryProduce(next) == nil; next = fmt.Sprint(len(records[i])) {
					records[i] = append(records[i], next)
					time.Sleep(10 * time.Millisecond)
				}
			})
		}
		from.mirror.verbForAll(link.ReverseAndStart, len(records))
		producers.Wait()
		haveAllRecords(from.mirror, from.source)
	}

	west.verbForAll(link.Failover, len(records))
	for i := range records {
		on(west, i).becomes(link.MirrorStopped)
		on(east, i).produce("given-up")
		on(west, i).produce("failed-over")
		records[i] = append(records[i], "failed-over")
	}
	east.verbForAll(link.TruncateAndRestore, len(records))
	haveAllRecords(west, east)
}

// verbForAll applies a verb to all topics of the link dr, which must be so many.
func (p *process) verbForAll(v link.Verb, topics int) {
	p.Helper()
	answer, err := p.api("POST", "/dr/mirrors:"+string(v), `{"mirror_topic_name_pattern":"t.*"}`)
	p.check(err)
	if n := strings.Count(answer, `"mirror_topic_name"`); n != topics {
		p.Fatalf("%s: %s has changed %d topics, want %d", p.id, v, n, topics)
	}
}

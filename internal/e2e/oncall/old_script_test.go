package oncall

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// The script of an outage is run again after the failback, while both clusters work.
func TestScriptOfAnEarlierOutageFailsNothingOver(t *testing.T) {
	failover, count, failback := documented(t)
	for name, minutes := range map[string]string{"the listing showed nothing": "", "the link showed it": "1", "the topics showed it": "7"} {
		t.Run(name, func(t *testing.T) {
			p := outage(t)
			if minutes != "" {
				p.control("step", "n", minutes)
			}
			p.must(failover)
			p.control("heal", "from", east, "to", west)
			p.control("settle")
			p.must(count + failback)
			p.control("settle")
			p.produce(east, "orders", 7)

			p.says("sh failover.sh", 1, "make a new plan")
			p.control("settle")
			p.is(west, "dr", "orders", link.MirrorActive, 17)
		})
	}
}

// Only the last of many topics was failed back.
func TestOldScriptSparesEachTopicThatWasFailedBack(t *testing.T) {
	failover, count, failback := documented(t)
	p := start(t, west, east)
	p.link("dr", west, east)
	for i := range 7 {
		p.topic(fmt.Sprint("orders", i), "dr", east, west, 10)
	}
	p.control("settle")
	p.must(failover)
	p.must(strings.ReplaceAll(count+failback, "--goal", "--topic orders6 --goal"))
	p.control("settle")

	p.says("sh failover.sh", 1, "may be from an earlier outage")
	p.is(west, "dr", "orders6", link.MirrorActive, 10)
}

// The consent to truncate was for the records of the first outage.
func TestScriptOfAnEarlierFailbackTruncatesNothing(t *testing.T) {
	failover, count, failback := documented(t)
	p := afterOutage(t, failover)
	p.must(count + failback)
	p.control("settle")

	p.control("cut", "from", east, "to", west)
	p.produce(east, "orders", 2)
	p.must(failover)
	p.control("heal", "from", east, "to", west)
	p.control("settle")

	p.says("sh failback.sh", 1, "may be from an earlier outage")
	p.is(east, "dr", "orders", link.MirrorStopped, 12)
}

func TestOldScriptDeletesNoNewTopic(t *testing.T) {
	p := start(t, west, east)
	p.link("dr", west, east)
	p.topic("orders", "dr", east, west, 10)
	p.control("settle")
	p.must(listWest + " | linkctl plan --goal gone --cluster lkc-west --format commands - > gone.sh && yes | sh gone.sh")
	p.control("step")
	p.must("confluent kafka mirror create orders --link dr --cluster lkc-west")
	p.control("settle")

	p.says("yes | sh gone.sh", 1, "may be from an earlier outage")
	p.is(west, "dr", "orders", link.MirrorActive, 10)
}

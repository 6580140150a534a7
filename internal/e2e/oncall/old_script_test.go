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

// The script was planned on an ordinary day, and is run after a failover.
func TestOldScriptTurnsNoACLSyncOn(t *testing.T) {
	const filters = `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`
	for tool, list := range map[string]string{
		"confluent": listWest + "; confluent kafka link configuration list dr --cluster lkc-west -o json",
		"platform": "kafka-cluster-links --bootstrap-server lkc-west --list; kafka-mirrors --bootstrap-server lkc-west --describe --links dr; " +
			"kafka-configs --bootstrap-server lkc-west --describe --cluster-link dr",
	} {
		t.Run(tool, func(t *testing.T) {
			const run = "BOOTSTRAP_SERVER=lkc-west sh on.sh"
			p := start(t, west, east)
			p.link("dr", west, east)
			p.topic("orders", "dr", east, west, 10)
			p.topic("users", "dr", east, west, 10)
			p.control("settle")
			wantSync := func(want string) {
				t.Helper()
				if got := string(p.request("GET", west, "/links/dr/configs/acl.sync.enable", "")); !strings.Contains(got, `"value":"`+want+`"`) {
					t.Fatalf("want %s: %s", want, got)
				}
			}
			turnOff := func() {
				p.request("PUT", west, "/links/dr/configs:alter", `{"data":[{"name":"acl.sync.enable","value":"false"}]}`)
			}
			p.write("dr.properties", "link.mode=BIDIRECTIONAL\nbootstrap.servers=lkc-east.example.com:9092\nacl.sync.enable=true\nacl.filters="+filters+"\n")
			p.must("(" + list + ") > now.json && linkctl plan --to dr.properties --cluster lkc-west --format commands now.json > on.sh")
			p.says(run, 0)
			wantSync("true")

			// A topic that the plan does not know counts too, but not while the sync is on anyway.
			p.topic("newer", "dr", east, west, 10)
			p.control("settle")
			p.must("confluent kafka mirror pause newer --link dr --cluster lkc-west")
			p.control("settle")
			p.says(run, 0)
			turnOff()
			p.says(run, 1, "newer is PAUSED", "make a new plan")
			wantSync("false")

			p.must("confluent kafka mirror resume newer --link dr --cluster lkc-west")
			p.must("confluent kafka mirror failover users --link dr --cluster lkc-west")
			p.control("settle")
			p.says(run, 1, "users is STOPPED", "make a new plan")
			wantSync("false")
		})
	}
}

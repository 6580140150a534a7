package oncall

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// stuckFailover returns a place with a failover.sh that waits for a leader, while SOURCE_UNAVAILABLE hides that.
func stuckFailover(t *testing.T) *place {
	p := withKafkaLogs(t)
	p.control("cut", "from", east, "to", west)
	p.control("leader", "cluster", west, "topic", "users", "present", "false")
	p.control("step", "n", "10")
	p.must(strings.Replace(readBlocks(t).failover, "sh failover.sh", ":", 1))
	return p
}

func TestFailoverShowsItsReason(t *testing.T) {
	stderr := stuckFailover(t).says(impatient+"failover.sh | sh", 1, "users is SOURCE_UNAVAILABLE")
	during, after, _ := strings.Cut(stderr, "gave up")
	if strings.Count(during, "no leader") != 1 || !strings.Contains(after, "no leader") {
		t.Errorf("want the reason once during the wait, and at the end of\n%s", stderr)
	}
}

func TestReasonIsPrintedWholeAndHarmless(t *testing.T) {
	p := stuckFailover(t)
	p.write("reason.json", "[\n  {\n    \"error_code\": \"UNKNOWN\",\n    \"error_message\": \"{a} \\\"}\\\" \u009b31m \u202egröße\u2066 \\\\\"\n  }\n]\n")
	const withReason = `confluent() { case $3 in state-*) cat reason.json ;; *) command confluent "$@" ;; esac; }; `
	p.says(impatient+"failover.sh > short.sh; "+withReason+". ./short.sh", 1, `"{a} \"}\" ?31m ?größe? \\"`)
}

// A consumer that nobody has stopped holds the reversal up, and the guide's way out opens the topic again.
func TestReversalWithARunningConsumer(t *testing.T) {
	p, g := withKafkaLogs(t), readBlocks(t)
	p.must(g.failover)
	p.control("group", "cluster", west, "group", "billing", "topic", "orders", "active", "true")
	p.must(g.count + g.restore)

	stderr := p.says(strings.Replace(g.reverse, "sh failback.sh", impatient+"failback.sh | sh", 1), 1, "pause the topic")
	if during, _, _ := strings.Cut(stderr, "gave up"); !strings.Contains(during, "CONSUMER_GROUP_IN_USE_ERROR") {
		t.Errorf("no reason during the wait:\n%s", stderr)
	}
	p.must(inlineCommand(t, "confluent kafka mirror pause") + "\n" + inlineCommand(t, "confluent kafka mirror resume"))
	p.control("settle")
	p.produce(west, "orders", 5)

	p.control("group", "cluster", west, "group", "billing", "topic", "orders", "active", "false")
	p.says(g.reverse, 1, "NOT DONE", "left out: link dr, topic orders: not reversed")
	p.must(inlineCommand(t, "(confluent kafka link list") + " && sh again.sh")
	p.is(east, "dr", "orders", link.MirrorStopped, 105)
	p.says(g.reverse, 0, "Done")
}

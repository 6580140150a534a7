package oncall

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// ownRetention lets a mirror topic keep the hole that a loss leaves, instead of following the start of its source.
const ownRetention = `"configs":[{"name":"retention.ms","value":"-1"}]`

// withKafkaLogs returns a place where west mirrors the topics orders and users of east, with 100 records each.
func withKafkaLogs(t *testing.T) *place {
	t.Helper()
	p := start(t, west, east)
	p.control("kafka-logs")
	p.link("dr", west, east)
	p.request("POST", east, "/topics", `{"topic_name":"orders"}`)
	p.request("POST", west, "/links/dr/mirrors", `{"source_topic_name":"orders",`+ownRetention+`}`)
	p.produce(east, "orders", 100)
	p.topic("users", "dr", east, west, 100)
	p.control("settle")
	return p
}

// failsSoon runs a script that must fail without a long wait, and name the topic orders with some texts at its end.
func (p *place) failsSoon(script string, texts ...string) {
	p.t.Helper()
	_, stderr, code := p.sh("rm -f calls.minutes; : > calls\n"+script, patienceVariable+"=12")
	_, summary, _ := strings.Cut(stderr, "NOT DONE: it ran all steps")
	for _, text := range append(texts, "orders") {
		if code != 1 || !strings.Contains(summary, text) {
			p.t.Errorf("exit code %d, want 1 and %q at the end of\n%s", code, text, stderr)
		}
	}
}

// planFailback fails over and counts, and writes failback.sh.
func (p *place) planFailback(t *testing.T) {
	t.Helper()
	failover, count, failback := documented(t)
	p.must(failover)
	p.must(count + strings.Replace(failback, "sh failback.sh", ":", 1))
}

// The records differ where no epoch shows it, so the restore is accepted.
func TestScriptWithdrawsADivergedRestore(t *testing.T) {
	p := withKafkaLogs(t)
	p.planFailback(t)
	p.control("unclean-election", "cluster", west, "topic", "orders", "end", "60")
	p.produce(west, "orders", 70)
	p.control("unclean-election", "cluster", east, "topic", "orders", "end", "90")

	p.failsSoon("sh failback.sh", "another record at offset 60", "its restore was withdrawn", "confluent kafka topic consume ")
	p.is(east, "dr", "orders", link.MirrorStopped, 90)
	p.is(west, "dr", "users", link.MirrorActive, 100)

	p.must(readRehearsal(t).cure + "sh failback.sh")
	p.is(west, "dr", "orders", link.MirrorActive, 130)
}

// The restored topic fails while the script waits for it, because its new source loses records.
func TestScriptDoesNotWaitForAFailedTopic(t *testing.T) {
	p := withKafkaLogs(t)
	p.planFailback(t)
	p.must("confluent kafka mirror truncate-and-restore orders users --link dr --cluster lkc-east")
	p.control("step")

	const event = eventVariable + "='6 unclean-election?cluster=lkc-west&topic=orders&end=5 step?n=3' " // before the first list of the wait
	p.failsSoon(event+"sh failback.sh", "and FAILED on cluster lkc-east", "hint: A FAILED topic on cluster lkc-east")
	p.is(west, "dr", "users", link.MirrorActive, 100)
	p.failsSoon("sh failback.sh", "and FAILED on cluster lkc-east")
	if why, _, code := p.curl(inlineCommand(t, "curl -fsS -u key:secret http")); code != 1 || !strings.Contains(why, "UNEXPECTED_TRUNCATION") {
		t.Errorf("doctor has the exit code %d, and says %s", code, why)
	}

	p.must(readRehearsal(t).cure + "sh failback.sh")
	p.is(west, "dr", "orders", link.MirrorActive, 5)
}

// Retention passes the copy after the promotion was accepted.
func TestScriptDoesNotWaitUnderALoss(t *testing.T) {
	p := withKafkaLogs(t)
	p.must(listWest + " | linkctl plan --goal writable --cluster lkc-west --format commands - > plan.sh")
	p.produce(east, "orders", 10)
	p.control("delete-records", "cluster", east, "topic", "orders", "before", "105")

	const cure = "confluent kafka mirror failover --link dr --cluster lkc-west -- orders"
	p.failsSoon("sh plan.sh", "100 to 104", cure)
	p.is(west, "dr", "users", link.MirrorStopped, 100)

	why, _, code := p.sh("confluent kafka mirror state-transition-error list orders --link dr -o json | linkctl doctor -")
	if code != 1 || !strings.Contains(why, "100 to 104") {
		t.Errorf("doctor has the exit code %d, and says %s", code, why)
	}
	p.must(cure + " && sh plan.sh")
}

func TestCountOfOnlyAFailedTopicCanBeRead(t *testing.T) {
	p := withKafkaLogs(t)
	p.control("unclean-election", "cluster", east, "topic", "orders", "end", "5")
	p.control("settle")
	_, count, failback := documented(t)
	p.sh(forOtherTopics(strings.TrimPrefix(count, "set -e")))
	if _, stderr, code := p.sh(failback); code != 1 || !strings.Contains(stderr, "topic orders: ") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
}

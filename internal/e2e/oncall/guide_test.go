package oncall

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// Without a count, the plan only counts, and its script would succeed.
func TestGuideStopsIfThePlanFails(t *testing.T) {
	p := withKafkaLogs(t)
	p.planFailback(t)
	p.write("lost.json", "[]")

	_, _, failback := documented(t)
	if _, stderr, code := p.sh(strings.TrimPrefix(failback, "set -e")); code != 1 || strings.Contains(stderr, "step 1") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
}

func TestScriptsSayWhatTheyCannotKnow(t *testing.T) {
	p := withKafkaLogs(t)
	p.planFailback(t)
	for name, texts := range map[string][]string{
		"failover.sh": {"# FOR ONE OUTAGE: "},
		"failback.sh": {"# FOR ONE OUTAGE: ", "even if it is then copied again", "whenever retention moves that start"},
	} {
		header, _, _ := strings.Cut(p.file(name), "\n(set")
		for _, text := range texts {
			if !strings.Contains(header, text) {
				t.Errorf("%s lacks %q in\n%s", name, text, header)
			}
		}
	}

	_, stderr, code := p.sh("sed 's/^step 2 /false; &/' failback.sh | sh")
	if code != 1 || !strings.Contains(stderr, "A request may have taken effect") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
	p.must("sh failback.sh")
}

const halfOfWest = `{"remote_cluster_id":"lkc-east","configs":[{"name":"link.mode","value":"BIDIRECTIONAL"},` +
	`{"name":"bootstrap.servers","value":"lkc-east.example.com:9092"}]}`

// An open transaction holds the reversal up until east fails again.
func TestOutageDuringAFailback(t *testing.T) {
	const wayOut = "delete the link by the REST API with force=true"
	p := withKafkaLogs(t)
	p.planFailback(t)
	p.must("confluent kafka mirror truncate-and-restore orders users --link dr --cluster lkc-east")
	p.control("settle")
	p.control("append", "cluster", west, "topic", "orders", "transaction", "open")
	p.must("confluent kafka mirror reverse-and-start orders --link dr --cluster lkc-east")
	p.control("step", "n", "5")
	p.control("cut", "from", east, "to", west)

	failover, _, _ := documented(t)
	failover = forOtherTopics(strings.TrimPrefix(failover, "set -e"))
	why := strings.Replace(inlineCommand(t, "confluent kafka mirror state-transition-error"), east, west, 1)
	for _, steps := range []string{"0", "10"} { // then SOURCE_UNAVAILABLE hides PENDING_MIRROR
		if steps != "0" {
			p.control("step", "n", steps)
		}
		_, stderr, code := p.sh(failover)
		if _, summary, _ := strings.Cut(stderr, "NOT DONE"); code != 1 || !strings.Contains(summary, wayOut) {
			t.Errorf("after %s steps: exit code %d, %s", steps, code, stderr)
		}
	}
	if said, _, _ := p.sh(why); !strings.Contains(said, wayOut) {
		t.Errorf("doctor says %s", said)
	}

	if _, stderr, code := p.curl(inlineCommand(t, "curl -fsS -u key:secret -X DELETE")); code != 0 {
		t.Fatalf("exit code %d, %s", code, stderr)
	}
	p.control("transaction", "cluster", west, "id", "open", "commit", "true")
	p.produce(west, "orders", 5)
	written := p.recordsOf(west, "orders")

	p.control("heal", "from", east, "to", west)
	p.request("POST", west, "/links?link_name=dr", halfOfWest)
	p.control("settle")
	if got := p.statuses(east)["dr/orders"]; got != link.MirrorStopped { // nobody has given the reversal up, so it goes on
		t.Errorf("east is %s, want STOPPED", got)
	}
	if lacking := without(written, p.recordsOf(east, "orders")); len(lacking) > 0 || p.statuses(west)["dr/orders"] != link.MirrorActive {
		t.Errorf("west is %v, and east lacks %v", p.statuses(west), lacking)
	}
}

// West's half is INBOUND, so it can't come back alone, and the failback needs a promotion.
func TestFailbackWithoutTheInboundHalf(t *testing.T) {
	p, g := start(t, west, east), readBlocks(t)
	createHalves := func() {
		p.request("POST", west, "/links?link_name=dr", `{"remote_cluster_id":"lkc-east","configs":[`+
			`{"name":"link.mode","value":"BIDIRECTIONAL"},{"name":"connection.mode","value":"INBOUND"}]}`)
		p.request("POST", east, "/links?link_name=dr", `{"remote_cluster_id":"lkc-west","configs":[`+
			`{"name":"link.mode","value":"BIDIRECTIONAL"},{"name":"bootstrap.servers","value":"lkc-west.example.com:9092"}]}`)
	}
	createHalves()
	p.topic("orders", "dr", east, west, 100)
	p.topic("users", "dr", east, west, 100)
	p.control("settle")
	p.must(g.failover + g.count + g.restore + "confluent kafka mirror reverse-and-start orders --link dr --cluster lkc-east")
	p.control("cut", "from", east, "to", west)
	if _, stderr, code := p.curl(inlineCommand(t, "curl -fsS -u key:secret -X DELETE")); code != 0 {
		t.Fatalf("exit code %d, %s", code, stderr)
	}
	p.produce(west, "orders", 5)

	p.control("heal", "from", east, "to", west)
	p.control("step", "n", "6")
	p.must(inlineCommand(t, "for verb in pause resume"))
	p.must(inlineCommand(t, "confluent kafka mirror promote"))
	p.control("settle")
	p.is(east, "dr", "orders", link.MirrorStopped, 105)
	p.produce(east, "orders", 5)

	p.request("DELETE", east, "/links/dr", "")
	createHalves()
	p.must(strings.ReplaceAll(readRehearsal(t).cure, east, west))
	p.control("settle")
	p.is(west, "dr", "orders", link.MirrorActive, 110)
}

// West fails before the restore has cut anything.
func TestOutageOfWestDuringARestore(t *testing.T) {
	p, g := withKafkaLogs(t), readBlocks(t)
	p.must(g.failover)
	p.produce(east, "orders", 4)
	p.must("confluent kafka mirror truncate-and-restore orders --link dr --cluster lkc-east")
	p.control("cut", "from", east, "to", west)
	p.control("step")

	failover := inlineCommand(t, "confluent kafka mirror failover")
	p.says(strings.ReplaceAll(g.failover, west, east), 1, "plan-has-no-way", failover, "both topics are writable")
	p.must(failover)
	p.control("settle")
	p.produce(east, "orders", 3)

	p.control("heal", "from", east, "to", west)
	p.control("settle")
	p.says(strings.TrimPrefix(g.count, "set -e")+strings.TrimPrefix(g.restore, "set -e"), 1, "since its restore was withdrawn", "hint: Compare both topics")
	p.must(strings.ReplaceAll(readRehearsal(t).cure, east, west))
	p.control("settle")
	p.is(west, "dr", "orders", link.MirrorActive, 107)
}

func TestFailoverOfAHiddenRestore(t *testing.T) {
	p, g := withKafkaLogs(t), readBlocks(t)
	p.must(g.failover + "confluent kafka mirror truncate-and-restore orders --link dr --cluster lkc-east")
	p.control("cut", "from", east, "to", west)
	p.control("step", "n", "10")
	p.is(east, "dr", "orders", link.MirrorSourceUnavailable, 100)

	p.says(strings.ReplaceAll(g.failover, west, east), 0)
	p.is(east, "dr", "orders", link.MirrorStopped, 100)

	p.control("heal", "from", east, "to", west)
	p.control("settle")
	p.says(g.count+strings.TrimPrefix(g.restore, "set -e"), 1, "plan-loses-records", "stopped later", "decide which to keep")
}

// West fails while east copies a compacted topic again, so west has nearly all records.
func TestGuideLetsTheRecordsDecide(t *testing.T) {
	p, g := withKafkaLogs(t).withResident(), readBlocks(t)
	p.request("POST", east, "/topics/orders/configs:alter", `{"data":[{"name":"cleanup.policy","value":"compact"}]}`)
	p.produce(east, "orders", 200_000)
	p.control("settle")
	p.must(g.failover)
	p.produce(east, "orders", 1) // without a record to cut, the restore would keep the topic
	p.control("fetch-max", "n", "1000")
	p.must(g.count + g.restore)
	p.control("cut", "from", east, "to", west)
	p.must(inlineCommand(t, "confluent kafka mirror failover"))
	p.control("heal", "from", east, "to", west)
	p.control("step", "n", "3")
	if got := p.records(east, "orders"); got > 20_000 {
		t.Fatalf("east has %d records", got)
	}

	section := sectionOf(t, readGuide(t), "If lkc-west fails during the failback")
	if !strings.Contains(section, "RECOVERY.md#both-clusters-accept-writes") || strings.Contains(section, "anew") {
		t.Errorf("the guide has a cure of its own: %s", section)
	}
	p.says(strings.TrimPrefix(g.count, "set -e")+strings.TrimPrefix(g.restore, "set -e"), 1, "did not stop later", "hint: Compare both topics")
	p.must(readRehearsal(t).cure)
	p.control("fetch-max", "n", "0")
	p.control("settle")
	p.is(east, "dr", "orders", link.MirrorActive, 200_100)
}

func TestFirstStageLeavesMirrorTopicsAlone(t *testing.T) {
	p, g := withKafkaLogs(t), readBlocks(t)
	p.must(strings.Replace(g.failover, "--goal", "--topic orders --goal", 1) + g.count + g.restore)
	p.is(east, "dr", "orders", link.MirrorActive, 100)
	p.is(west, "dr", "users", link.MirrorActive, 100)
}

func TestGuideReversesNothingOntoABrokenHalf(t *testing.T) {
	p, g := withKafkaLogs(t), readBlocks(t)
	p.must(g.failover + g.count + g.restore)
	p.control("settle")
	check := inlineCommand(t, "for c in lkc-west lkc-east")
	p.says(check, 0)

	p.control("refuse", "from", east, "to", west, "refused", "true")
	p.control("step")
	p.says(strings.TrimPrefix(g.reverse, "set -e"), 1)
	p.control("refuse", "from", east, "to", west, "refused", "false")
	p.control("refuse", "from", west, "to", east, "refused", "true")
	p.control("step")
	if said, _, _ := p.sh(check); !strings.Contains(said, "AUTHENTICATION_ERROR") {
		t.Errorf("the check before the stop says %q", said)
	}
	p.says(inlineCommand(t, "(confluent kafka link list"), 1, "plan-has-broken-half", "the link is UNAVAILABLE")
	p.is(east, "dr", "orders", link.MirrorActive, 100)
	p.is(west, "dr", "orders", link.MirrorStopped, 100)
}

func TestGuideMigrates(t *testing.T) {
	p, g := withKafkaLogs(t).withResident(), readBlocks(t)
	p.produce(east, "orders", 4)
	p.must(strings.Replace(g.failover, "--unreachable", "--no-failover", 1))
	p.is(west, "dr", "orders", link.MirrorStopped, 104)
}

// After a failback, the topics of east are STOPPED, and no longer ordinary ones.
func TestGuideWorksTwice(t *testing.T) {
	p, g := withKafkaLogs(t), readBlocks(t)
	for _, records := range []int{105, 110} {
		p.control("cut", "from", east, "to", west)
		p.produce(east, "orders", 4)
		p.must(g.failover)
		p.produce(west, "orders", 5)
		p.control("heal", "from", east, "to", west)
		p.control("settle")

		p.must(g.count + g.restore + g.reverse)
		p.is(east, "dr", "orders", link.MirrorStopped, records)
		p.is(west, "dr", "orders", link.MirrorActive, records)
		if strings.Contains(p.file("restore.sh"), "# WARNING") {
			t.Errorf("a needless warning in\n%.1500s", p.file("restore.sh"))
		}
	}
}

// East fails before its reversal has fenced west. That reversal would end as soon as west has its half again.
func TestWaitingReversalIsGivenUpBeforeTheHalfReturns(t *testing.T) {
	p, g := withKafkaLogs(t), readBlocks(t)
	p.must(g.failover + g.count + g.restore + "confluent kafka mirror reverse-and-start orders --link dr --cluster lkc-east")
	p.control("cut", "from", east, "to", west)
	p.request("DELETE", west, "/links/dr?force=true", "")
	p.control("heal", "from", east, "to", west)
	p.control("step", "n", "6")
	p.is(east, "dr", "orders", link.MirrorPendingSynchronize, 100)

	p.must(inlineCommand(t, "for verb in pause resume"))
	p.request("POST", west, "/links?link_name=dr", halfOfWest)
	p.control("settle")
	p.produce(west, "orders", 5)
	p.control("settle")
	p.is(east, "dr", "orders", link.MirrorActive, 105)
}

func TestGuidePlansNothingAfterAFailedListing(t *testing.T) {
	p, g := withKafkaLogs(t), readBlocks(t)
	for _, block := range []string{g.failover, g.count, g.reverse, inlineCommand(t, "(confluent kafka link list")} {
		for failing := range strings.Count(block, "confluent kafka") {
			p.write("calls-so-far", "")
			p.write("lost.json", "OLD COUNT")
			tools := fmt.Sprintf(`confluent() { echo >> calls-so-far; [ $(($(wc -l < calls-so-far))) != %d ]; }
				linkctl() { echo PLANNED >&2; false; }`, failing+1)
			stdout, stderr, code := p.sh(tools + "\n" + strings.TrimPrefix(block, "set -e"))
			if code == 0 || stdout+stderr != "" {
				t.Errorf("%s\ngoes on after its listing %d has failed: exit code %d, %s%s", block, failing+1, code, stdout, stderr)
			}
		}
	}
}

// The restore is done, but the other cluster's list of mirror topics, which shows that, is missing.
func TestPlanAsksForAMissingListBeforeAConsent(t *testing.T) {
	const (
		plan      = "linkctl plan --goal mirror --link dr --cluster lkc-west --other other.json now.json lost.json"
		listLinks = "confluent kafka link list --cluster lkc-east -o json"
		listEast  = "confluent kafka mirror list --link dr --cluster lkc-east"
	)
	p, g := withKafkaLogs(t), readBlocks(t)
	p.must(g.failover + g.count)
	says := func(want, unwanted string) {
		t.Helper()
		if stdout, stderr, code := p.sh(plan); code != 1 || !strings.Contains(stdout+stderr, want) || strings.Contains(stdout+stderr, unwanted) {
			t.Errorf("with %s: exit code %d, want %q and no %q in %s%s", p.file("other.json"), code, want, unwanted, stdout, stderr)
		}
	}

	// An empty list is not a missing one.
	for _, empty := range []string{"[]", "None found.", string(p.request("GET", east, "/links/dr/mirrors", ""))} {
		p.write("other.json", p.must(listLinks)+empty)
		says("--accept-loss", listEast)
	}
	p.write("other.json", string(p.request("GET", east, "/links", "")))
	says("--accept-loss", listEast)

	p.must(g.restore)
	for _, links := range []string{p.must(listLinks), p.must(listLinks) + "[]" + string(p.request("GET", east, "/links", ""))} {
		p.write("other.json", links)
		says(listEast, "--accept-loss")
	}
}

package oncall

import (
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

const defaultMaxLag = 10_000

// exchange is a command with its output.
type exchange struct {
	Args   []string
	Output string
}

func noteExchange(e exchange) error {
	file, err := os.OpenFile(os.Getenv(callsVariable)+".json", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(file).Encode(e), file.Close())
}

// lagRow is a row of a list of mirror topics, or of a description.
type lagRow struct {
	Topic      string `json:"mirror_topic_name"`
	Partitions int    `json:"num_partition"`
	Largest    int64  `json:"max_per_partition_mirror_lag"`
	Lag        int64  `json:"partition_mirror_lag"`
}

// checkReversals checks the confluent commands since its last call: before each reversal, its script has read a known
// lag for each partition, and no lag since then was above a bound.
func (p *place) checkReversals(bound int64) {
	p.t.Helper()
	type topicAt struct{ cluster, topic string }
	listed, isSmall := map[topicAt]lagRow{}, map[topicAt]bool{}
	for line := range strings.Lines(p.file("calls.json")) {
		var e exchange
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			p.t.Fatal(err)
		}
		if e.Args[1] != "mirror" { // a script begins with the list of links
			clear(isSmall)
			continue
		}
		c, err := parse(e.Args)
		if err != nil {
			p.t.Fatal(err)
		}

		var rows []lagRow
		isRead := json.Unmarshal([]byte(e.Output), &rows) == nil
		switch e.Args[2] {
		case "list":
			for _, row := range rows {
				at := topicAt{c.cluster(), row.Topic}
				listed[at], isSmall[at] = row, isSmall[at] && row.Largest <= bound // a list shows an unknown lag as 0
			}
		case "describe":
			at := topicAt{c.cluster(), c.args[0]}
			isBehind := slices.ContainsFunc(rows, func(row lagRow) bool { return row.Lag < 0 || row.Lag > bound })
			isSmall[at] = listed[at].Largest <= bound && (!isRead || len(rows) == listed[at].Partitions && !isBehind)
		case "reverse-and-start", "reverse-and-pause":
			for _, topic := range c.args {
				if at := (topicAt{c.cluster(), topic}); !isSmall[at] {
					p.t.Errorf("%s is reversed with a lag that is unknown or above %d; the list had %d", topic, bound, listed[at].Largest)
				}
			}
		}
	}
	p.write("calls.json", "")
}

// impatient runs a script whose waits give up after 10 tries.
const impatient = "sed 's/ -ge 59 / -ge 9 /' "

// says runs a script that must end with an exit code, and print some texts.
func (p *place) says(script string, wantCode int, texts ...string) (stderr string) {
	p.t.Helper()
	_, stderr, code := p.sh(script)
	if code != wantCode || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(stderr, text) }) {
		p.t.Fatalf("exit code %d, want %d and %q in\n%s", code, wantCode, texts, stderr)
	}
	return stderr
}

// The wait is longer than the script's patience.
func TestFailbackWaitsWhileTheLagFalls(t *testing.T) {
	p := withKafkaLogs(t)
	p.planFailback(t)
	p.produce(west, "orders", 1_000_000)
	p.control("fetch-max", "n", "62000")

	const write = eventVariable + "='30 produce?cluster=lkc-west&topic=orders&n=7'"
	p.says(": > calls; "+write+" sh failback.sh", 0, "waiting for a lag of at most 10000")
	p.checkReversals(defaultMaxLag)
	p.is(east, "dr", "orders", link.MirrorStopped, 1_000_107)
}

func TestTopicThatStaysBehindIsNotReversed(t *testing.T) {
	const (
		plan     = " | linkctl plan --goal source --max-lag 5 --cluster lkc-west --format commands - > plan.sh"
		platform = "(kafka-cluster-links --bootstrap-server lkc-west --list; kafka-mirrors --bootstrap-server lkc-west --describe --links dr)"
		run      = "BOOTSTRAP_SERVER=lkc-west OTHER_BOOTSTRAP_SERVER_DR=lkc-east sh plan.sh"
		control  = "curl -fsS 'http://127.0.0.1:8090/control/"
	)
	stuck := [2]string{control + `faults' -d '{"on":{"what":"fetch","topic":"orders"},"hang":true,"count":-1}'`, control + "faults' -X DELETE"}
	const leader = control + "leader?cluster=lkc-east&topic=orders&partition=0&present="
	leaderless := [2]string{leader + "false' -X POST", leader + "true' -X POST"}
	for i, c := range []struct {
		name, list, partitions, minusOne, lag string
		faultAndCure                          [2]string
	}{
		{"a large lag", listWest, "1", "false", "6", stuck},
		{"an empty description", listWest, "1", "false", "unknown", leaderless},
		{"a missing partition", listWest, "2", "false", "unknown", leaderless},
		{"a lag of -1", listWest, "2", "true", "unknown", leaderless},
		{"a large lag in Kafka's tools", platform, "1", "false", "6", stuck},
		{"no partition in Kafka's tools", platform, "1", "false", "unknown", leaderless},
		{"a lag of -1 in Kafka's tools", platform, "2", "true", "unknown", leaderless},
	} {
		if !testsize.Includes(i, 3) {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			p := startWith(t, west, "-empty", "-every=0", "-kafka-logs", "-unknown-lags="+c.minusOne)
			p.logIn(west)
			send := func(command string) {
				if _, stderr, code := p.curl(command); code != 0 {
					t.Fatal(command, stderr)
				}
			}
			p.link("dr", west, east)
			p.request("POST", east, "/topics", `{"topic_name":"orders","partitions_count":`+c.partitions+`}`)
			p.request("POST", west, "/links/dr/mirrors", `{"source_topic_name":"orders"}`)
			p.topic("users", "dr", east, west, 0)
			p.control("settle")
			p.must(c.list + plan)
			p.produce(east, "orders", 6)
			send(c.faultAndCure[0])

			stderr := p.says(run, 1, "not reversed: the lag of orders", " is "+c.lag+", and --max-lag is 5")
			if stderr += p.says(run, 1); strings.Contains(stderr, "--max-lag any") {
				t.Errorf("the server lists the lag of users, but a hint names any:\n%s", stderr)
			}
			p.is(east, "dr", "orders", "", 6)
			p.is(east, "dr", "users", link.MirrorActive, 0)

			send(c.faultAndCure[1])
			p.says(run, 0)
			p.is(east, "dr", "orders", link.MirrorActive, 6)
			p.checkReversals(5)
		})
	}
}

func TestListedLagDecidesWithoutADescription(t *testing.T) {
	p := withKafkaLogs(t)
	p.planFailback(t)
	p.produce(west, "orders", 50_000)
	p.control("fetch-max", "n", "10000")
	p.says(breakVariable+"='mirror describe' sh failback.sh", 0, "waiting for a lag", "warning: the description of orders can't be read")
	p.checkReversals(defaultMaxLag)
}

// The clients of all topics are stopped while the script waits.
func TestOddTopicsHoldUpTheOthersForAMinute(t *testing.T) {
	p, g := withKafkaLogs(t).withResident(), readBlocks(t)
	p.topic("prices", "dr", east, west, 1)
	p.control("settle")
	p.must(g.failover + g.count + g.restore)
	for _, topic := range []string{"orders", "prices"} {
		p.control("leader", "cluster", east, "topic", topic, "present", "false")
	}
	p.control("step")

	const noteSleeps = `sleep() { echo "sleep $1" >> calls; command sleep "$1"; }; . ./failback.sh`
	stderr := p.says(": > calls\n"+strings.Replace(g.reverse, "sh failback.sh", noteSleeps, 1), 1, "not reversed: the lag of prices")
	if first, _, _ := strings.Cut(stderr, "waiting for a lag"); !strings.Contains(first, "orders waits") || !strings.Contains(first, "prices waits") {
		t.Errorf("the waiting topics are not named at once:\n%s", stderr)
	}
	before, _, _ := strings.Cut(p.file("calls"), "reverse-and-start")
	described := strings.Count(before, "describe --link dr --cluster lkc-east -o json -- users")
	if sleeps := strings.Count(before, "sleep 5"); sleeps != 12 || described != 1 {
		t.Errorf("users is reversed after %d sleeps and %d descriptions, want 12 and 1", sleeps, described)
	}
	p.is(west, "dr", "users", link.MirrorActive, 100)
}

func TestReversalOnAServerWithoutLags(t *testing.T) {
	p, g := withKafkaLogs(t).withResident(), readBlocks(t)
	p.must(g.failover + g.count + g.restore)
	reverse := `confluent() { case $3 in describe) echo '[]' ;; *) command confluent "$@" ;; esac; }; ` +
		strings.Replace(g.reverse, "sh failback.sh", ". ./failback.sh", 1)

	p.says(reverse, 1, "plan with --max-lag any: nobody can write until the backlog is copied")
	p.is(west, "dr", "orders", link.MirrorStopped, 100)
	p.says(strings.Replace(reverse, "--goal", "--max-lag any --goal", 1), 0, "Done")
	p.is(west, "dr", "orders", link.MirrorActive, 100)
}

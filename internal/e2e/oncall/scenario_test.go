package oncall

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// guide has the blocks of commands of the outage guide. Each stops at its first error.
type guide struct{ failover, count, restore, watch, reverse string }

// question matches the commands by which a block asks before it runs its script.
var question = regexp.MustCompile(`printf 'Type yes[^']*' && read -r word`)

// readBlocks returns the blocks for a reader who answers each question with yes.
func readBlocks(t *testing.T) guide {
	t.Helper()
	return readBlocksWith(t, func(block string) string { return question.ReplaceAllString(block, "word=yes") })
}

func readBlocksWith(t *testing.T, edit func(block string) string) guide {
	t.Helper()
	withConfluent, _, _ := strings.Cut(readGuide(t), "\n## On your own server") // the tutorial's server tests the rest
	blocks := strings.Split(withConfluent, "```")
	if len(blocks) != 11 {
		t.Fatalf("the manual has %d blocks of commands about outages, want 5", len(blocks)/2)
	}
	block := func(i int) string { return "set -e" + edit(strings.TrimPrefix(blocks[i], "sh")) }
	return guide{block(1), block(3), block(5), block(7), block(9)}
}

// documented returns the guide's commands for a user who fails back with one plan for both stages: to fail over, to
// count what the failback loses, and to fail back.
func documented(t *testing.T) (failover, count, failback string) {
	t.Helper()
	g := readBlocks(t)
	inOnePlan := strings.NewReplacer("--goal source", "--goal mirror", "restore.sh", "failback.sh", " --mirror-status STOPPED", "")
	return g.failover, inOnePlan.Replace(g.count), inOnePlan.Replace(g.restore)
}

// outage returns a place where the topics of lkc-west are mirrors of those on lkc-east, which
// can't be reached any more: the last 4 records of orders were not copied. The active cluster
// has a link and topics of the same names, and works.
func outage(t *testing.T) *place {
	t.Helper()
	p := start(t, "lkc-calm", "lkc-west", "lkc-east", "lkc-quiet")
	p.link("dr", "lkc-west", "lkc-east")
	p.link("dr", "lkc-calm", "lkc-quiet")
	for _, topic := range []string{"orders", "users"} {
		p.topic(topic, "dr", "lkc-east", "lkc-west", 10)
		p.topic(topic, "dr", "lkc-quiet", "lkc-calm", 10)
	}
	p.control("settle")
	p.produce("lkc-east", "orders", 4)
	p.control("cut", "from", "lkc-east", "to", "lkc-west")
	return p
}

// calm checks that the cluster which has nothing to do with the outage is as it was.
func (p *place) calm() {
	p.t.Helper()
	p.is("lkc-calm", "dr", "orders", link.MirrorActive, 10)
	p.is("lkc-calm", "dr", "users", link.MirrorActive, 10)
}

// The manual's commands are right in the first minute, when everything still says ACTIVE, and
// after five.
func TestOutage(t *testing.T) {
	failover, _, _ := documented(t)
	for _, minutes := range []int{0, 1, 7} {
		p := outage(t)
		if minutes > 0 {
			p.control("step", "n", fmt.Sprint(minutes))
		}
		p.must(failover)
		p.is("lkc-west", "dr", "orders", link.MirrorStopped, 10)
		p.is("lkc-west", "dr", "users", link.MirrorStopped, 10)
		p.calm()
		if script := p.file("failover.sh"); !strings.Contains(script, "It loses the records that were not copied") || strings.Contains(script, "mirror promote") {
			t.Errorf("after %d minutes:\n%s", minutes, script)
		}
		p.must("sh failover.sh") // it can be run again
		p.calm()
	}
}

// From the first probe on, the listings show the outage. The failover must still be asked for.
func TestOutageShows(t *testing.T) {
	p := outage(t)
	p.control("step")
	const plan = `(confluent kafka link list --cluster lkc-west -o json; confluent kafka mirror list --cluster lkc-west -o json) |
		linkctl plan --goal writable --cluster lkc-west --format commands - > plan.sh`
	p.says(plan+"; sh plan.sh", 1, "add --unreachable=dr", "add --no-failover")
	p.is("lkc-west", "dr", "orders", link.MirrorActive, 10)

	p.must(plan + " --unreachable && sh plan.sh")
	p.is("lkc-west", "dr", "orders", link.MirrorStopped, 10)
	p.calm()
}

// A script whose cluster nobody named does nothing.
func TestUnnamedCluster(t *testing.T) {
	p := outage(t)
	p.write("plan.sh", p.must("confluent kafka mirror list --link dr --cluster lkc-west -o json | linkctl plan --goal writable --unreachable --format commands -"))
	if _, stderr, code := p.sh("sh plan.sh"); code == 0 || !strings.Contains(stderr, "CLUSTER") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
	p.is("lkc-west", "dr", "orders", link.MirrorActive, 10)
	p.calm()
	p.must("CLUSTER=lkc-west sh plan.sh")
	p.is("lkc-west", "dr", "orders", link.MirrorStopped, 10)
	p.calm()
}

// afterOutage returns the place of an outage when the source works again. Both clusters have records of their own.
func afterOutage(t *testing.T, failover string) *place {
	t.Helper()
	p := outage(t)
	p.must(failover)
	p.produce("lkc-west", "users", 3)
	p.control("heal", "from", "lkc-east", "to", "lkc-west")
	p.control("settle")
	return p
}

// The manual's blocks, one after the other, lead back to the state before the outage.
func TestFailback(t *testing.T) {
	failover, count, failback := documented(t)
	p := afterOutage(t, failover)
	if lost := p.must(count); !strings.Contains(lost, `"messages_truncated": 4`) {
		t.Errorf("the dry run counts\n%s", lost)
	}
	p.is("lkc-east", "", "orders", "", 14)

	p.must(failback)
	p.must("sh failback.sh") // it can be run again
	p.control("settle")
	p.is("lkc-west", "dr", "orders", link.MirrorActive, 10)
	p.is("lkc-west", "dr", "users", link.MirrorActive, 13)
	p.is("lkc-east", "dr", "users", link.MirrorStopped, 13)
	p.calm()
	after := p.must(`confluent kafka mirror list --link dr --cluster lkc-west -o json | linkctl plan --goal mirror -`)
	if strings.TrimSpace(after) != "nothing to do" {
		t.Errorf("afterwards the plan is %q", after)
	}
}

// Nothing is truncated beyond what was counted and accepted.
func TestFailbackNeedsConsent(t *testing.T) {
	failover, count, failback := documented(t)
	p := afterOutage(t, failover)
	p.must(count)
	p.sh(strings.Replace(failback, " --accept-loss", "", 1))
	p.is("lkc-east", "", "users", "", 10)
	if script := p.file("failback.sh"); strings.Contains(script, "mirror truncate-and-restore") {
		t.Errorf("nobody has accepted a loss, not even that of 0 records, and the plan is\n%s", script)
	}

	p.must(strings.Replace(failback, "sh failback.sh", ":", 1))
	p.produce("lkc-east", "users", 500)
	if _, stderr, code := p.sh("sh failback.sh"); code == 0 || !strings.Contains(stderr, "users would lose 500 records, but only 0 were accepted") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
	p.is("lkc-east", "", "users", "", 510)
	p.is("lkc-east", "", "orders", "", 14)
}

// A script whose shell is ended does not go on by itself, and removes its files.
func TestScriptIsEnded(t *testing.T) {
	failover, count, failback := documented(t)
	p := afterOutage(t, failover)
	p.must(count + strings.Replace(failback, "sh failback.sh", ":", 1))
	if err := os.Remove(filepath.Join(p.dir, "bin", "sleep")); err != nil {
		t.Fatal(err)
	}
	p.write("bin/sleep", "#!/bin/sh\nkill $(cat pid)\nwhile kill -0 $(cat pid) 2> /dev/null; do :; done\n")
	p.sh(`chmod +x bin/sleep; : > calls; sh -c 'echo $$ > pid; exec sh failback.sh'; :`) // returns when the script has closed its output

	if calls := p.file("calls"); !strings.Contains(calls, "truncate-and-restore orders") || strings.Count(calls, "mirror list") > 4 {
		t.Errorf("the script should end in its first wait, and called\n%s", calls)
	}
	if left := p.must("ls tmp"); left != "" {
		t.Errorf("temporary files are left: %s", left)
	}
}

// A failover that rests on a listing is not made if the link works again.
func TestOutageEnds(t *testing.T) {
	for name, c := range map[string]struct{ minutes, list string }{
		"the link showed it":          {"1", "confluent kafka link list --cluster lkc-west -o json;"},
		"the mirror topics showed it": {"7", ""},
	} {
		t.Run(name, func(t *testing.T) {
			p := outage(t)
			p.control("step", "n", c.minutes)
			p.must("(" + c.list + "confluent kafka mirror list --cluster lkc-west -o json) | linkctl plan --goal writable --unreachable --cluster lkc-west --format commands - > plan.sh")
			p.control("heal", "from", "lkc-east", "to", "lkc-west")
			p.control("settle")
			if _, stderr, code := p.sh("sh plan.sh"); code == 0 || !strings.Contains(stderr, "List it again, and make a new plan") {
				t.Errorf("exit code %d, %s", code, stderr)
			}
			p.is("lkc-west", "dr", "orders", link.MirrorActive, 14)

			failover, _, _ := documented(t)
			p.must(failover) // a new plan does what it is asked
			p.is("lkc-west", "dr", "orders", link.MirrorStopped, 14)
		})
	}
}

// The values of a definition and of variables reach the cluster unchanged, or not at all.
func TestValuesArrive(t *testing.T) {
	p := start(t, "lkc-west", "lkc-east")
	p.link("-dr", "lkc-west", "lkc-east")
	const filters = `{"groupFilters":[{"name":"CORP\\tom's","patternType":"LITERAL","filterType":"INCLUDE"}]}`
	p.write("wanted.json", fmt.Sprintf(`{"link_name":"-dr","request":{"configs":[{"name":"consumer.offset.group.filters","value":%q},{"name":"client.id","value":"a, b\\"},
		{"name":"sasl.oauthbearer.token.endpoint.url","value":"https://idp.example.com/token?tenant=plum"}]}}`, filters))
	const plan = `(confluent kafka link list -o json; confluent kafka link configuration list -o json -- -dr) | linkctl plan --to wanted.json --format commands -`
	p.write("plan.sh", p.must(plan))

	if _, stderr, code := p.sh("sh plan.sh", `SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL=https://idp.example.com/token?tenant=pl\tum`); code == 0 || !strings.Contains(stderr, "backslash") {
		t.Errorf("a value that the command would change: exit code %d, %s", code, stderr)
	}
	p.must("sh plan.sh", "SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL=https://idp.example.com/token?tenant=plum")
	if again := p.must(plan); !strings.HasPrefix(again, "# nothing to do") {
		t.Errorf("afterwards the plan is\n%s", again)
	}

	// The command of a step stands by itself. A line break in a variable does not begin another config.
	p.write("wanted.json", `{"link_name":"-dr","request":{"configs":[{"name":"client.id","value":"https://a.example.com/?b"}]}}`)
	var steps struct{ Steps []struct{ Command string } }
	if err := json.Unmarshal([]byte(p.must(strings.Replace(plan, "commands", "json", 1))), &steps); err != nil || len(steps.Steps) != 1 {
		t.Fatal(steps, err)
	}
	p.must(steps.Steps[0].Command, "CLIENT_ID=one\\\nacl.sync.ms=7000")
	if value := string(p.request("GET", "lkc-west", "/links/-dr/configs/client.id", "")); !strings.Contains(value, `"one\\\nacl.sync.ms=7000"`) {
		t.Errorf("the config is %s", value)
	}
	if left := p.must("ls tmp"); left != "" {
		t.Errorf("temporary files are left: %s", left)
	}
}

// A switch-over waits for a consumer group that is in use; linkctl doctor names it.
func TestSwitchOver(t *testing.T) {
	p := start(t, "lkc-west", "lkc-east")
	p.link("dr", "lkc-west", "lkc-east")
	p.topic("orders", "dr", "lkc-east", "lkc-west", 10)
	p.control("settle")
	p.control("group", "cluster", "lkc-east", "group", "billing", "topic", "orders", "active", "false")
	p.control("group", "cluster", "lkc-west", "group", "billing", "topic", "orders", "active", "true")
	p.produce("lkc-east", "orders", 5)
	p.must(`(confluent kafka link list -o json; confluent kafka mirror list -o json) > now.json
		linkctl plan --goal writable --cluster lkc-west --format commands now.json > plan.sh`)
	if _, stderr, code := p.sh("sh plan.sh"); code == 0 || !strings.Contains(stderr, "linkctl doctor") || !strings.Contains(stderr, "reason on cluster lkc-west: ") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
	p.is("lkc-west", "dr", "orders", link.MirrorPendingStopped, 15)
	why, _, _ := p.sh(`(confluent kafka mirror list -o json; confluent kafka link task list dr -o json) | linkctl doctor -`)
	if !strings.Contains(why, "Stop the consumers of group billing on this cluster.") {
		t.Errorf("the reason is\n%s", why)
	}
	p.control("group", "cluster", "lkc-west", "group", "billing", "topic", "orders", "active", "false")
	p.must("sh plan.sh")
	p.is("lkc-west", "dr", "orders", link.MirrorStopped, 15)
}

// A promote whose source is lost on the way never ends; the next plan ends it.
func TestHangingPromote(t *testing.T) {
	p := start(t, "lkc-west", "lkc-east")
	p.link("dr", "lkc-west", "lkc-east")
	p.topic("orders", "dr", "lkc-east", "lkc-west", 10)
	p.control("settle")
	p.produce("lkc-east", "orders", 5)
	p.must("confluent kafka mirror promote orders --link dr")
	p.control("cut", "from", "lkc-east", "to", "lkc-west")
	p.control("step", "n", "10")
	p.must(`(confluent kafka link list -o json; confluent kafka mirror list -o json) > now.json
		linkctl plan --goal writable --unreachable --cluster lkc-west --format commands now.json > plan.sh; sh plan.sh`)
	p.is("lkc-west", "dr", "orders", link.MirrorStopped, 10)
	if script := p.file("plan.sh"); !strings.Contains(script, "It loses the records that were not copied") {
		t.Errorf("the loss is not announced:\n%s", script)
	}
}

// After a plan to definitions, the cluster is as they say.
func TestDrift(t *testing.T) {
	p := start(t, "lkc-west", "lkc-east", "lkc-north")
	p.link("dr", "lkc-west", "lkc-east")
	p.topic("orders", "dr", "lkc-east", "lkc-west", 10)
	p.request("POST", "lkc-north", "/topics", `{"topic_name":"prices","partitions_count":1}`)
	p.produce("lkc-north", "prices", 3)
	p.control("settle")
	p.write("wanted.json", `[
		{"link_name":"dr","request":{"remote_cluster_id":"lkc-east","configs":[{"name":"link.mode","value":"BIDIRECTIONAL"},{"name":"consumer.offset.sync.ms","value":"20000"},
			{"name":"consumer.offset.group.filters","value":"{\"groupFilters\":[{\"name\":\"billing\",\"patternType\":\"LITERAL\",\"filterType\":\"INCLUDE\"}]}"}]}},
		{"link_name":"north","request":{"source_cluster_id":"lkc-north","configs":[{"name":"bootstrap.servers","value":"lkc-north.example.com:9092"},{"name":"security.protocol","value":"SASL_SSL"},
			{"name":"sasl.mechanism","value":"PLAIN"},{"name":"sasl.jaas.config","value":"org.apache.kafka.common.security.plain.PlainLoginModule required username=\"k\" password=\"hidden-value\";"}]}}]`)
	const plan = `(confluent kafka link list -o json; confluent kafka link configuration list dr -o json; confluent kafka mirror list -o json) |
		linkctl plan --to wanted.json --cluster lkc-west --format commands -`
	p.write("plan.sh", p.must(plan))
	if strings.Contains(p.file("plan.sh"), "hidden-value") {
		t.Error("the script has a secret")
	}
	secret := `SASL_JAAS_CONFIG=org.apache.kafka.common.security.plain.PlainLoginModule required username="k" password="hidden-value";`
	p.must("sh plan.sh", secret)
	p.must("sh plan.sh", secret) // it can be run again
	configs := p.must("confluent kafka link configuration list dr -o json")
	if !strings.Contains(configs, `"config_value": "20000"`) || !strings.Contains(configs, `\"name\":\"billing\"`) {
		t.Errorf("the configs are\n%s", configs)
	}
	if links := p.must("confluent kafka link list -o json"); !strings.Contains(links, `"link_name": "north"`) {
		t.Errorf("the links are\n%s", links)
	}
	p.is("lkc-west", "dr", "orders", link.MirrorActive, 10)
	p.write("dr.json", `{"link_name":"dr","request":{"configs":[{"name":"consumer.offset.sync.ms","value":"20000"}]}}`)
	after := p.must("confluent kafka link configuration list dr -o json > now.json; confluent kafka mirror list --link dr -o json | linkctl plan --to dr.json now.json -")
	if !strings.HasPrefix(after, "nothing to do") {
		t.Errorf("afterwards the plan is %q", after)
	}
}

// 300 topics take a few commands, and a script that was interrupted can be run again.
func TestManyTopics(t *testing.T) {
	const topics = 300
	p := start(t, "lkc-west", "lkc-east")
	p.link("dr", "lkc-west", "lkc-east")
	for i := range topics {
		p.topic(fmt.Sprintf("orders-of-the-day-%03d", i), "dr", "lkc-east", "lkc-west", 1)
	}
	p.control("settle")
	p.control("cut", "from", "lkc-east", "to", "lkc-west")
	p.must("confluent kafka mirror list -o json | linkctl plan --goal writable --unreachable --cluster lkc-west --format commands - > plan.sh; rm calls")
	if _, stderr, code := p.sh("sh plan.sh", breakVariable+"=day-299"); code == 0 {
		t.Errorf("a broken connection is no error: %s", stderr)
	}
	p.must("sh plan.sh")
	for name, status := range p.statuses("lkc-west") {
		if status != link.MirrorStopped {
			t.Errorf("%s is %s", name, status)
		}
	}
	if calls := strings.Count(p.file("calls"), "\n"); calls > 20 {
		t.Errorf("%d commands for %d topics", calls, topics)
	}
}

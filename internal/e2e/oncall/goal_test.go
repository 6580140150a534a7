package oncall

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// fails runs a script that must have the exit code 1, and whose last lines must contain some texts.
func (p *place) fails(script string, texts ...string) {
	p.t.Helper()
	_, stderr, code := p.sh(script)
	lines := strings.Split(strings.TrimSpace(stderr), "\n")
	end := strings.Join(lines[max(len(lines)-5, 0):], "\n")
	for _, text := range texts {
		if code != 1 || !strings.Contains(end, text) {
			p.t.Errorf("%s: exit code %d, want 1 and %q at the end of\n%s", script, code, text, stderr)
		}
	}
}

// The other end of the link has no mirror topics, and a third cluster has healthy ones of the same names.
func TestVariableNamesAnotherCluster(t *testing.T) {
	p := outage(t)
	p.must(`(confluent kafka link list --cluster lkc-west -o json; confluent kafka mirror list --cluster lkc-west -o json) |
		linkctl plan --goal writable --unreachable --format commands - > plan.sh`)

	p.fails("CLUSTER=lkc-east sh plan.sh", "its other cluster is lkc-west, not lkc-east")
	p.fails("CLUSTER=lkc-calm sh plan.sh", "its id is ", "its other cluster is lkc-quiet, not lkc-east")
	p.calm()
	p.must("CLUSTER=lkc-west sh plan.sh")
	p.is("lkc-west", "dr", "orders", link.MirrorStopped, 10)
}

func TestUnlistedTopicIsNotDone(t *testing.T) {
	p := outage(t)
	p.must(listWest + " | linkctl plan --goal writable --unreachable --format commands - > plan.sh")

	p.request("DELETE", "lkc-west", "/topics/users", "")
	p.fails("CLUSTER=lkc-west sh plan.sh", "NOT DONE", "users is no mirror topic of link dr on cluster lkc-west")
	p.is("lkc-west", "dr", "orders", link.MirrorStopped, 10)
}

const listWest = "(confluent kafka link list --cluster lkc-west -o json; confluent kafka mirror list --cluster lkc-west -o json)"

// A third cluster has a link of the same name to the same source, and a topic of the same name. Only the link's id differs.
func TestListingWithoutTheLinkID(t *testing.T) {
	const topics = "confluent kafka mirror list --cluster lkc-west -o json"
	for name, c := range map[string]struct{ list, flags, variable string }{
		"only topics":        {topics, "", "CLUSTER"},
		"a description":      {topics + "; confluent kafka link describe dr --cluster lkc-west -o json", "", "CLUSTER"},
		"the flag":           {topics, "--cluster $1", "UNUSED"},
		"Confluent Platform": {"kafka-mirrors --bootstrap-server lkc-west --describe --links dr", "", "BOOTSTRAP_SERVER"},
	} {
		t.Run(name, func(t *testing.T) {
			p := start(t, north, west, east)
			p.link("dr", west, east)
			p.topic("orders", "dr", east, west, 10)
			p.oneWayLink("dr", north, east)
			p.request("POST", north, "/links/dr/mirrors", `{"source_topic_name":"orders"}`)
			p.control("settle")
			p.must("(" + c.list + ") > now.txt")
			p.write("run.sh", "linkctl plan --goal writable --unreachable --format commands "+c.flags+" now.txt > plan.sh; "+c.variable+"=$1 sh plan.sh")
			ids := "LINK_ID_DR=" + p.linkID(west, "dr") + " OTHER_CLUSTER_DR=lkc-east"

			p.fails(ids+" sh run.sh lkc-north", "its id is ")
			p.control("settle")
			p.is(north, "dr", "orders", link.MirrorActive, 10)

			p.must(ids + " sh run.sh lkc-west")
			p.is(west, "dr", "orders", link.MirrorStopped, 10)
		})
	}
}

// Without the id of the link, plan warns, and the script acts if the topics are as listed. The third cluster has a link
// of the same name to the same source.
func TestTopicsShowTheCluster(t *testing.T) {
	const topics = "confluent kafka mirror list --cluster lkc-west -o json"
	for name, c := range map[string]struct {
		list, flags, variable string
		inNorth               []string
		differs               string
	}{
		"the flag":           {topics, "--cluster $1", "UNUSED", []string{"orders"}, "users is no mirror topic of it"},
		"the same names":     {topics, "", "CLUSTER", []string{"orders", "users"}, "has got its status at another time"},
		"Confluent Platform": {"kafka-mirrors --bootstrap-server lkc-west --describe --links dr", "", "BOOTSTRAP_SERVER", []string{"orders"}, "users is no mirror topic of it"},
	} {
		t.Run(name, func(t *testing.T) {
			p := start(t, north, west, east)
			p.link("dr", west, east)
			p.topic("orders", "dr", east, west, 10)
			p.topic("users", "dr", east, west, 10)
			p.control("step")
			p.oneWayLink("dr", north, east)
			for _, topic := range c.inNorth {
				p.request("POST", north, "/links/dr/mirrors", `{"source_topic_name":"`+topic+`"}`)
			}
			p.control("settle")
			p.must(c.list + " > now.txt")
			p.write("run.sh", "linkctl plan --goal writable --unreachable --format commands "+c.flags+" now.txt > plan.sh 2> said && "+c.variable+"=$1 sh plan.sh")

			if _, stderr, code := p.sh("sh run.sh lkc-north"); code != 1 || !strings.Contains(stderr, c.differs) {
				t.Errorf("on another cluster: exit code %d, %s", code, stderr)
			}
			p.control("settle")
			p.is(north, "dr", "orders", link.MirrorActive, 10)

			p.must("rm calls; sh run.sh lkc-west && sh run.sh lkc-west")
			p.is(west, "dr", "orders", link.MirrorStopped, 10)
			if said, calls := p.file("said"), p.file("calls"); !strings.Contains(said, "[plan-lacks-link-id]") || strings.Contains(calls, "link list") {
				t.Errorf("plan says %q, and the script calls\n%s", said, calls)
			}
		})
	}
}

// A topic that a filter by status has left out is named. One that would have passed the filter is a failure.
func TestFilteredListing(t *testing.T) {
	p := start(t, west, east)
	p.link("dr", west, east)
	p.topic("orders", "dr", east, west, 0)
	p.topic("archive", "dr", east, west, 0)
	p.must(`confluent kafka mirror pause archive --link dr
		(confluent kafka link list -o json; confluent kafka mirror list --link dr --mirror-status ACTIVE -o json) |
		linkctl plan --goal writable --cluster lkc-west --format commands - > plan.sh`)

	if _, stderr, code := p.sh("sh plan.sh"); code != 0 || !strings.Contains(stderr, "archive is PAUSED") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
	p.is(west, "dr", "orders", link.MirrorStopped, 0)
	p.is(west, "dr", "archive", link.MirrorPaused, 0)

	p.topic("late", "dr", east, west, 0)
	p.control("cut", "from", east, "to", west)
	p.control("step", "n", "7")
	p.fails("sh plan.sh", "not at the goal: late is SOURCE_UNAVAILABLE")
}

// The first run has ended after its second step, so the topic has a status that the first step does not lead to.
func TestSecondRunMeetsALaterStep(t *testing.T) {
	for goal, verb := range map[string]string{"source": "reverse-and-start", "writable": "promote"} {
		t.Run(goal, func(t *testing.T) {
			p := start(t, west, east)
			p.link("dr", west, east)
			p.topic("orders", "dr", east, west, 0)
			p.must("confluent kafka mirror pause orders --link dr; " + listWest + " | linkctl plan --goal " + goal + " --cluster lkc-west --format commands - > plan.sh")

			p.must("confluent kafka mirror resume orders --link dr; confluent kafka mirror " + verb + " orders --link dr")
			p.must("sh plan.sh")
			p.is(west, "dr", "orders", link.MirrorStopped, 0)
		})
	}
}

// The listed cluster has no link to recognize it by, and another one has the link that the plan creates.
func TestNewLinkExistsElsewhere(t *testing.T) {
	p := start(t, north, west, east)
	p.oneWayLink("dr", north, east)
	p.request("POST", east, "/topics", `{"topic_name":"orders"}`)
	p.write("wanted.sh", `confluent kafka link create dr --source-cluster lkc-east --config bootstrap.servers=lkc-east.example.com:9092
		confluent kafka mirror create orders --link dr`)
	p.must(listWest + " | linkctl plan --to wanted.sh --format commands - > plan.sh")

	p.fails("CLUSTER=lkc-north sh plan.sh", "LINK_ID_DR is not set")
	p.is(north, "dr", "orders", "", -1)
	p.must("CLUSTER=lkc-west sh plan.sh")
	p.must("CLUSTER=lkc-west OTHER_CLUSTER_DR=lkc-east sh plan.sh", "LINK_ID_DR="+p.linkID(west, "dr"))
	p.is(west, "dr", "orders", link.MirrorActive, 0)
}

func TestOldListingIsNotTrusted(t *testing.T) {
	const plan = "linkctl plan --goal writable --unreachable --cluster lkc-west --format commands now.json > plan.sh "
	p := start(t, west, east)
	p.link("dr", west, east)
	p.topic("orders", "dr", east, west, 0)
	p.must(listWest + " > now.json")

	p.topic("late", "dr", east, west, 0)
	p.control("settle")
	p.fails(plan+"; sh plan.sh", "NOT DONE", "not at the goal: late is ACTIVE on cluster lkc-west")
	p.is(west, "dr", "orders", link.MirrorStopped, 0)
	p.is(west, "dr", "late", link.MirrorActive, 0)

	p.must(listWest + " > now.json; " + plan + "--topic '[^l]*' && sh plan.sh") // it has no steps
	p.request("DELETE", west, "/topics/orders", "")
	p.fails("sh plan.sh", "not at the goal: orders is not listed on cluster lkc-west")
	p.request("POST", west, "/links/dr/mirrors", `{"source_topic_name":"orders"}`)
	p.fails("sh plan.sh", "not at the goal: orders is ACTIVE on cluster lkc-west")
}

// A topic in the middle of a reverse can't be failed over.
func TestScriptNamesWhatWasLeftOut(t *testing.T) {
	failover, _, _ := documented(t)
	p := outage(t)
	p.control("heal", "from", "lkc-east", "to", "lkc-west")
	p.must("confluent kafka mirror reverse-and-start users --link dr --cluster lkc-west")
	p.control("cut", "from", "lkc-east", "to", "lkc-west")

	p.fails(forOtherTopics(strings.TrimPrefix(failover, "set -e")), "NOT DONE", "left out: link dr, topic users: ", "pause the topic")
	p.is("lkc-west", "dr", "orders", link.MirrorStopped, 10)
}

func TestFailedPlanPrintsAFailingScript(t *testing.T) {
	p := start(t, "lkc-west")
	p.write("links.json", `[{"link_name":"dr","state":"ACTIVE"}]`)
	for arguments, want := range map[string]string{
		"links.json":            "no mirror topic is listed",
		"--link dr2 links.json": "no link in the listings is named dr2",
		"missing.json":          "linkctl plan failed",
		"--lnik dr links.json":  "linkctl plan failed",
	} {
		p.fails("linkctl plan --goal writable "+arguments+" --format commands > plan.sh 2> /dev/null; sh plan.sh", want)
	}
}

// A link that was created again is not the listed one. That does not stop the failover of another link.
func TestOtherLinksAreFailedOver(t *testing.T) {
	p := outage(t)
	p.control("heal", "from", "lkc-east", "to", "lkc-west")
	p.link("aux", "lkc-west", "lkc-east")
	p.topic("prices", "aux", "lkc-east", "lkc-west", 0)
	p.control("cut", "from", "lkc-east", "to", "lkc-west")
	p.must(`(confluent kafka link list --cluster lkc-west -o json | awk '/"link_id"/ && !n++ { sub(/: "./, ": \"earlier") } 1'
		confluent kafka mirror list --cluster lkc-west -o json) | linkctl plan --goal writable --unreachable --cluster lkc-west --format commands - > plan.sh`)

	p.fails("sh plan.sh", "link aux has failed its check", "and went on up to step 2 of 4")
	p.control("settle")
	p.is("lkc-west", "aux", "prices", link.MirrorSourceUnavailable, 0)
	p.is("lkc-west", "dr", "orders", link.MirrorStopped, 10)
}

// The manual's count is run unread, whatever the topics need.
func TestCountChangesNothing(t *testing.T) {
	_, count, _ := documented(t)
	p := outage(t)
	p.control("heal", "from", "lkc-east", "to", "lkc-west")
	p.must("confluent kafka mirror pause orders --link dr --cluster lkc-west")
	if lost := p.must(count); strings.TrimSpace(lost) != "[]" {
		t.Errorf("no topic is STOPPED, and the count is %s", lost)
	}

	p.must("confluent kafka mirror failover users --link dr --cluster lkc-west")
	p.control("settle")
	p.must(strings.ReplaceAll(count, "--goal mirror", "--goal source"))
	p.must("linkctl plan --goal source --cluster lkc-west --format commands now.json > count.sh; sh count.sh")
	p.control("settle")
	p.is("lkc-west", "dr", "orders", link.MirrorPaused, 10)
	p.is("lkc-east", "dr", "users", "", 10)
}

// A failback that waits for a consumer group of the other cluster says so, and the manual's blocks finish it.
func TestStuckFailback(t *testing.T) {
	failover, count, failback := documented(t)
	p := afterOutage(t, failover)
	p.control("group", "cluster", "lkc-west", "group", "billing", "topic", "orders", "active", "false")
	p.control("group", "cluster", "lkc-east", "group", "billing", "topic", "orders", "active", "true")
	p.must(count)
	p.fails(failback, "orders is STOPPED on cluster lkc-west, and PENDING_SETUP_FOR_RESTORE on cluster lkc-east", "reason on cluster lkc-east: ", "CONSUMER_GROUP_IN_USE_ERROR")

	p.control("group", "cluster", "lkc-east", "group", "billing", "topic", "orders", "active", "false")
	p.must(count)
	p.must(failback)
	p.is("lkc-west", "dr", "orders", link.MirrorActive, 10)
	p.is("lkc-west", "dr", "users", link.MirrorActive, 13)
}

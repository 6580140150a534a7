package oncall

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

var (
	worlds = flag.Int("worlds", 10, "number of random worlds")
	first  = flag.Uint64("first", 1, "seed of the first one")
)

// randomWorld is lkc-west with two links and their topics, in a random state, and lkc-calm
// with links and topics of the same names. Its link up also has the same source.
type randomWorld struct {
	*place
	*rand.Rand
	cut    map[string]bool // sources of lkc-west that can't be reached
	topics map[string]string
	story  []string
}

var sources = map[string]string{"dr": "lkc-east", "up": "lkc-north"}

func (w *randomWorld) tell(format string, args ...any) {
	w.story = append(w.story, fmt.Sprintf(format, args...))
}

func (w *randomWorld) pick(from ...string) string { return from[w.IntN(len(from))] }

func newWorld(t testing.TB, seed uint64) *randomWorld {
	w := &randomWorld{place: start(t, "lkc-calm", "lkc-west", "lkc-east", "lkc-north").withResident(), Rand: rand.New(rand.NewPCG(seed, 0)), cut: map[string]bool{}, topics: map[string]string{}}
	w.link("dr", "lkc-west", "lkc-east")
	w.link("up", "lkc-west", "lkc-north")
	w.link("dr", "lkc-calm", "lkc-north")
	w.oneWayLink("up", "lkc-calm", "lkc-north")
	for i := range 2 + w.IntN(4) {
		name, linkName := fmt.Sprintf("t%d", i), w.pick("dr", "up")
		w.topics[name] = linkName
		w.topic(name, linkName, sources[linkName], "lkc-west", w.IntN(9))
		if linkName == "dr" {
			w.topic(name, "dr", "lkc-north", "lkc-calm", 5)
		} else {
			w.request("POST", "lkc-calm", "/links/up/mirrors", `{"source_topic_name":"`+name+`"}`)
		}
	}
	w.control("settle")
	for range 2 + w.IntN(5) {
		w.act("produce", "produce", "cut", "heal", "minutes", "verb", "verb", "write", "pause link", "group")
	}
	switch w.IntN(3) {
	case 0: // an outage
		w.act("produce")
		w.act("cut")
		w.act("minutes", "produce")
	case 1: // the day after one
		for range w.topics {
			w.act("failover")
		}
		w.control("settle")
		w.act("write")
		w.act("produce")
		w.act("produce")
		w.cut = map[string]bool{}
		for _, source := range sources {
			w.control("heal", "from", source, "to", "lkc-west")
		}
		w.control("settle")
		w.tell("everything can be reached")
	}
	for range w.IntN(3) { // these topics are paused or in the middle of a verb when they are listed
		w.act("verb")
	}
	return w
}

// act does one of several things that happen before somebody makes a plan.
func (w *randomWorld) act(oneOf ...string) {
	topic := w.pick(slices.Sorted(maps.Keys(w.topics))...)
	linkName := w.topics[topic]
	source := sources[linkName]
	switch what := w.pick(oneOf...); what {
	case "produce":
		if n := 1 + w.IntN(5); w.writable(source, topic) {
			w.produce(source, topic, n)
			w.tell("%d records to %s on %s", n, topic, source)
		}
	case "write":
		if w.writable("lkc-west", topic) {
			w.produce("lkc-west", topic, 2)
			w.tell("2 records to %s on lkc-west", topic)
		}
	case "cut", "heal":
		w.cut[source] = what == "cut"
		w.control(what, "from", source, "to", "lkc-west")
		if what == "heal" {
			w.control("step", "n", "2") // until the links have noticed
		}
		w.tell("%s %s", what, source)
	case "minutes":
		n := w.pick("1", "2", "7")
		w.control("step", "n", n)
		w.tell("%s minutes", n)
	case "verb", "failover":
		verb := what
		if verb == "verb" {
			verb = w.pick("pause", "resume", "promote", "failover", "reverse-and-start")
		}
		w.sh("confluent kafka mirror " + verb + " " + topic + " --cluster lkc-west --link " + linkName) // it may be refused
		w.tell("%s %s", verb, topic)
	case "pause link":
		w.sh("confluent kafka link configuration update " + linkName + " --cluster lkc-west --config cluster.link.paused=" + w.pick("true", "false"))
		w.tell("pause or resume %s", linkName)
	case "group":
		active := w.pick("true", "false")
		w.control("group", "cluster", "lkc-west", "group", "app", "topic", topic, "active", active)
		w.tell("a group on %s is active: %s", topic, active)
	}
}

// writable reports whether a cluster has an ordinary topic of that name.
func (w *randomWorld) writable(cluster, topic string) bool {
	for name, status := range w.statuses(cluster) {
		if strings.HasSuffix(name, "/"+topic) && status != link.MirrorStopped {
			return false
		}
	}
	return w.records(cluster, topic) >= 0
}

// listing writes a random part of what can be listed to now.json. It returns the links whose
// mirror topics it has, and the command that lists them.
func (w *randomWorld) listing() (inPlan []string, command string) {
	inPlan = []string{"dr", "up"}
	command = "confluent kafka mirror list -o json --cluster lkc-west"
	if w.IntN(2) == 0 {
		inPlan = []string{w.pick("dr", "up")}
		command += " --link " + inPlan[0]
	}
	switch w.IntN(5) {
	case 0, 1:
		command += "; confluent kafka link list -o json --cluster lkc-west"
	case 2: // it lacks the link's id
		command += "; confluent kafka link describe -o json --cluster lkc-west " + inPlan[0]
	}
	command = "(" + command + ") > now.json"
	w.must(command)
	w.tell("%s", command)
	return inPlan, command
}

// addLateTopic adds a mirror topic that the listing lacks to a link with listed ones, unless that is rejected.
func (w *randomWorld) addLateTopic() {
	linkName := w.topics[w.pick(sorted(w.topics)...)]
	w.request("POST", sources[linkName], "/topics", `{"topic_name":"late"}`)
	if _, _, code := w.sh("confluent kafka mirror create late --cluster lkc-west --link " + linkName); code == 0 {
		w.topics["late"] = linkName
		w.tell("after the listing, link %s gets the topic late", linkName)
	}
}

// snapshot has the statuses and numbers of records of all topics.
type snapshot struct {
	statuses map[string]link.MirrorStatus
	records  map[string]int
}

func (w *randomWorld) snapshot() snapshot {
	s := snapshot{map[string]link.MirrorStatus{}, map[string]int{}}
	for _, cluster := range []string{"lkc-calm", "lkc-west", "lkc-east", "lkc-north"} {
		for name, status := range w.statuses(cluster) {
			s.statuses[cluster+"/"+name] = status
		}
		for topic := range w.topics {
			s.records[cluster+"/"+topic] = w.records(cluster, topic)
		}
	}
	return s
}

// announced returns the topics of whose records a script says that it gives some up, by
// verb, and all topics of each verb.
func announced(script string) (given, all map[string][]string) {
	given, all = map[string][]string{}, map[string][]string{}
	for part := range strings.SplitSeq(script, "\n\n") {
		for line := range strings.Lines(part) {
			words, ok := strings.CutPrefix(line, "confluent kafka mirror ")
			if !ok || strings.Contains(line, "--dry-run") {
				continue
			}
			words, _, _ = strings.Cut(words, " --")
			list := strings.Fields(words)
			all[list[0]] = append(all[list[0]], list[1:]...)
			if strings.Contains(part, "# It loses ") {
				given[list[0]] = append(given[list[0]], list[1:]...)
			}
		}
	}
	return given, all
}

// For random clusters, listings and goals: who follows the printed plan changes no topic of another link or cluster,
// fails over no topic of a link that works, and loses no record that was not announced. Exit code 0 means that the goal
// is reached. A script changes nothing if it counts, or if a variable names a wrong cluster.
func TestPlansDoNoHarm(t *testing.T) {
	for seed := *first; seed < *first+uint64(*worlds); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := newWorld(t, seed)
			inPlan, command := w.listing()
			goal := w.pick("writable", "writable", "writable", "STOPPED", "mirror", "source", "source", "PAUSED", "ACTIVE", "gone")
			plan := "linkctl plan --format commands --goal " + goal
			if len(inPlan) == 1 && slices.Contains(slices.Collect(maps.Values(w.topics)), inPlan[0]) {
				plan += " --link " + inPlan[0]
			}
			lost := slices.ContainsFunc(inPlan, func(l string) bool { return w.cut[sources[l]] })
			if lost && w.IntN(2) == 0 { // who is on call knows that one is gone
				plan += " --unreachable"
			}
			if w.IntN(2) == 0 {
				plan += " --accept-loss"
			}
			if w.IntN(2) == 0 {
				plan += " --cluster lkc-west"
			}

			if w.IntN(4) == 0 {
				w.addLateTopic()
			}

			firstPlan := plan
			if (goal == "mirror" || goal == "source") && w.IntN(3) == 0 {
				firstPlan += " --count"
			}
			if w.follow(inPlan, goal, firstPlan+" now.json") {
				w.must(command)
				w.follow(inPlan, goal, plan+" now.json lost.json")
			}
			if t.Failed() || testing.Verbose() {
				t.Log(strings.Join(w.story, "\n"))
			}
		})
	}
}

// follow makes a plan, runs it and checks what happened. It reports whether the plan has counted; the output is then
// in lost.json.
func (w *randomWorld) follow(inPlan []string, goal, plan string) bool {
	script, _, _ := w.sh(plan)
	w.write("plan.sh", script)
	w.tell("%s\n\n%s", plan, stepsOf(script))
	w.runOnWrongCluster(script)

	before := w.snapshot()
	out, errs, code, changes := w.run()
	after := w.snapshot()
	w.write("lost.json", out)
	w.check(inPlan, goal, script, before, after)

	counts := strings.Contains(plan, "--count") || strings.Contains(script, "count the records")
	switch {
	case counts && changes != nil:
		w.t.Errorf("a script that counts has called %q", changes)
	case !counts && code == 0:
		w.checkGoal(inPlan, goal, errs, before, after)
	}
	return counts && out != ""
}

// stepsOf returns a script without its functions.
func stepsOf(script string) string {
	steps, _, _ := strings.Cut(script, "\n}\n")
	return steps
}

// run runs plan.sh with the right variables, unless it gets others. It returns the commands that change something.
func (w *randomWorld) run(vars ...string) (out, errs string, code int, changes []string) {
	right := []string{patienceVariable + "=8", "CLUSTER=lkc-west", "OTHER_CLUSTER_DR=lkc-east", "OTHER_CLUSTER_UP=lkc-north"}
	if len(vars) > 0 { // the topics of a wrong cluster may look as listed
		right = append(right, "LINK_ID_DR="+w.linkID(west, "dr"), "LINK_ID_UP="+w.linkID(west, "up"))
	}
	out, errs, code = w.sh("rm -f calls.minutes; : > calls; yes y | sh plan.sh", append(right, vars...)...)
	w.tell("run with %v: exit code %d\n%s%s", vars, code, out, errs)
	for _, wrong := range []string{"unknown ", "syntax", "not found", "parameter not set"} {
		if strings.Contains(errs, wrong) {
			w.t.Errorf("the shell says %s", errs)
		}
	}

	for line := range strings.Lines(w.file("calls")) {
		if !strings.Contains(line, " list ") && !strings.Contains(line, " --dry-run") {
			changes = append(changes, line)
		}
	}
	return out, errs, code, changes
}

// runOnWrongCluster runs a script whose variables name other clusters, if it has such variables.
func (w *randomWorld) runOnWrongCluster(script string) {
	if strings.Contains(script, "${CLUSTER:?") {
		w.mustRefuse(sorted(sources), "CLUSTER="+w.pick("lkc-calm", "lkc-calm", "lkc-east", "lkc-north"))
		return
	}

	links := slices.DeleteFunc(sorted(sources), func(name string) bool { return !strings.Contains(script, "${OTHER_CLUSTER_"+strings.ToUpper(name)) })
	if len(links) > 0 && strings.Contains(script, "\nsame_link ") {
		w.mustRefuse(links, "OTHER_CLUSTER_DR="+w.pick("lkc-calm", "lkc-north", "lkc-west"), "OTHER_CLUSTER_UP=lkc-east")
	}
}

// mustRefuse runs plan.sh with variables that are wrong for some links. It must fail, and change nothing of these.
func (w *randomWorld) mustRefuse(links []string, wrong ...string) {
	_, _, code, changes := w.run(wrong...)
	changes = slices.DeleteFunc(changes, func(line string) bool {
		return len(links) == 1 && !slices.Contains(strings.Fields(line), links[0])
	})
	if code == 0 || len(changes) > 0 {
		w.t.Errorf("with %v the script has the exit code %d, and has called %q", wrong, code, changes)
	}
}

// checkGoal checks that all topics of a plan are at its goal.
func (w *randomWorld) checkGoal(inPlan []string, goal, stderr string, before, after snapshot) {
	wanted := map[string]link.MirrorStatus{
		"writable": link.MirrorStopped, "STOPPED": link.MirrorStopped, "source": link.MirrorStopped,
		"mirror": link.MirrorActive, "ACTIVE": link.MirrorActive, "PAUSED": link.MirrorPaused, "gone": "",
	}[goal]
	for topic, linkName := range w.topics {
		here, there := "lkc-west/"+linkName+"/"+topic, sources[linkName]+"/"+linkName+"/"+topic
		if !slices.Contains(inPlan, linkName) || topic == "late" && w.seemsFilteredOut(stderr, after.statuses[here]) {
			continue
		}
		hiddenSince := before.statuses[here] == wanted && after.statuses[here].Overlay() // an outage shows only after minutes
		if after.statuses[here] != wanted && !hiddenSince {
			w.t.Errorf("the exit code is 0, and %s is %q", here, after.statuses[here])
		}
		if goal == "source" && after.statuses[there] != link.MirrorActive {
			w.t.Errorf("the exit code is 0, and %s is %q", there, after.statuses[there])
		}
	}
}

var listedStatus = regexp.MustCompile(`"mirror_status": *"(\w+)"`)

// seemsFilteredOut reports whether the late topic is the exception that linkctl's help states: no listed topic had its
// status, so a script can't tell the old listing from a filtered one, and only names the topic.
func (w *randomWorld) seemsFilteredOut(stderr string, status link.MirrorStatus) bool {
	isActive := func(s link.MirrorStatus) bool { return s == link.MirrorActive || s.Overlay() }
	for _, match := range listedStatus.FindAllStringSubmatch(w.file("now.json"), -1) {
		if listed := link.MirrorStatus(match[1]); listed == status || isActive(listed) && isActive(status) {
			return false
		}
	}
	return strings.Contains(stderr, "not selected, because the listing has no topic with its status: late is ")
}

func (w *randomWorld) check(inPlan []string, goal, script string, before, after snapshot) {
	given, all := announced(script)
	for topic, linkName := range w.topics {
		source := sources[linkName]
		if slices.Contains(all["failover"], topic) && !w.cut[source] {
			w.t.Errorf("%s is failed over, although its source can be reached", topic)
		}
		for _, cluster := range []string{"lkc-calm", "lkc-west", "lkc-east", "lkc-north"} {
			key := cluster + "/" + topic
			concerned := slices.Contains(inPlan, linkName) && (cluster == "lkc-west" || cluster == source)
			if !concerned && after.records[key] < before.records[key] {
				w.t.Errorf("%s had %d records, and has %d", key, before.records[key], after.records[key])
			}
		}
		if !slices.Contains(inPlan, linkName) || goal == "gone" {
			continue
		}
		here, there := "lkc-west/"+topic, source+"/"+topic
		wasStopped := before.statuses["lkc-west/"+linkName+"/"+topic] == link.MirrorStopped
		touched := slices.Contains(slices.Concat(slices.Collect(maps.Values(all))...), topic)
		isStopped := after.statuses["lkc-west/"+linkName+"/"+topic] == link.MirrorStopped
		if touched && isStopped && !wasStopped && after.records[here] < before.records[there] && !slices.Contains(given["failover"], topic) {
			w.t.Errorf("%s was stopped with %d of %d records, which nobody announced", topic, after.records[here], before.records[there])
		}
		for _, key := range []string{here, there} {
			if after.records[key] < before.records[key] && !slices.Contains(given["truncate-and-restore"], topic) {
				w.t.Errorf("%s had %d records, and has %d, which nobody announced", key, before.records[key], after.records[key])
			}
		}
	}
	for key, status := range before.statuses {
		cluster, rest, _ := strings.Cut(key, "/")
		linkName, topic, _ := strings.Cut(rest, "/")
		if linkName == "up" && after.statuses[key] == link.MirrorFailed && slices.Contains(given["truncate-and-restore"], topic) {
			continue // every mirror topic of a truncated source fails
		}
		concerned := cluster != "lkc-calm" && slices.Contains(inPlan, linkName)
		healthy := status == link.MirrorActive || status == link.MirrorPaused || status == link.MirrorStopped
		if now := after.statuses[key]; !concerned && healthy && now != status && !now.Overlay() {
			w.t.Errorf("%s was %s, and is %s", key, status, now)
		}
	}
}

package oncall

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

var drills = flag.Int("drills", 7, "number of random drills")

const west, east, north = "lkc-west", "lkc-east", "lkc-north"

// tasks are what the person in a drill wants; the seed selects one.
var tasks = []string{"outage", "failback", "drift", "promote", "switch-over", "pause", "delete"}

// drillLinks are the links of west with their other clusters, and drillTopics its mirror topics with their links.
// North and east have links and mirror topics of the same names, whose sources are the same.
var (
	drillLinks  = map[string]string{"dr": east, "up": north}
	drillTopics = map[string]string{"orders": "dr", "-events": "dr", "users": "dr", "prices": "up", "offers": "up"}
	bystanderOf = map[string]string{"dr": north, "up": east}
)

const drillSecret = "pear-tree"

// drill is a plan for west that is run while a command fails, in a world that has changed since the listing. The
// active cluster of the confluent command is north.
type drill struct {
	*place
	*rand.Rand
	task  string
	story []string
	vars  []string
	// selected has the topics of the plan, and wanted the status that each is to have on west.
	selected map[string]bool
	wanted   map[string]link.MirrorStatus
	// selectedLinks are the links whose configs the plan may change.
	selectedLinks map[string]bool
	// stoppedAt has the number of records of each topic at its failover, accepted the number that it may lose.
	stoppedAt, accepted map[string]int
	// mayFailOver has the topics whose failover was asked for, and cut is set while east can't be reached.
	mayFailOver map[string]bool
	cut         bool
	// undisturbed is set while nothing but the failed command stands in the way of the plan.
	undisturbed bool
	// untied is set if the module names its clusters by expressions without values.
	untied bool
}

// Any one command may fail, and the world may change between the listing and the run. Then nothing outside the selection
// changes, no irreversible step follows a failure that it depends on, no record is lost beyond consent, no secret stays in
// a file, and a second run finishes or names what a person must decide.
func TestScriptsDoNoHarm(t *testing.T) {
	count := uint64(*drills)
	if testing.Short() {
		count = 1
	}
	for seed := *first; seed < *first+count; seed++ {
		task := tasks[(seed-1)%uint64(len(tasks))]
		t.Run(fmt.Sprint(seed, "-", task), func(t *testing.T) {
			d := newDrill(t, seed, task)
			defer func() {
				if t.Failed() {
					t.Log(strings.Join(d.story, "\n"))
				}
			}()
			d.plan()
			d.disturb(seed)
			d.run()
		})
	}
}

func (d *drill) tell(format string, args ...any) {
	d.story = append(d.story, fmt.Sprintf(format, args...))
}

func (d *drill) pick(from ...string) string { return from[d.IntN(len(from))] }

func sorted[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

func newDrill(t *testing.T, seed uint64, task string) *drill {
	d := &drill{
		place: start(t, north, west, east).withResident(), Rand: rand.New(rand.NewPCG(seed, 1)), task: task, undisturbed: true,
		selected: map[string]bool{}, wanted: map[string]link.MirrorStatus{}, selectedLinks: map[string]bool{},
		stoppedAt: map[string]int{}, accepted: map[string]int{}, mayFailOver: map[string]bool{},
	}
	for _, name := range sorted(drillLinks) {
		source := drillLinks[name]
		d.link(name, west, source)
		d.oneWayLink(name, bystanderOf[name], source)
	}
	for _, topic := range sorted(drillTopics) {
		name := drillTopics[topic]
		d.topic(topic, name, drillLinks[name], west, 1+d.IntN(9))
		d.request("POST", bystanderOf[name], "/links/"+name+"/mirrors", `{"source_topic_name":"`+topic+`"}`)
	}
	d.control("settle")
	if d.IntN(2) == 0 {
		d.vars = []string{farVariable + "=" + east, "OTHER_ENVIRONMENT_DR=env-far"}
	}
	return d
}

func (d *drill) verb(verb link.Verb, topic string) {
	d.request("POST", west, "/links/"+drillTopics[topic]+"/mirrors:"+string(verb), `{"mirror_topic_names":["`+topic+`"]}`)
}

func (d *drill) setCut(cut bool) {
	d.cut = cut
	d.control(map[bool]string{true: "cut", false: "heal"}[cut], "from", east, "to", west)
}

// plan prepares the task, lists west, and writes plan.sh.
func (d *drill) plan() {
	linkPattern, topicPattern := d.pick("*", "*", "dr", "u?"), d.pick("*", "*", "o*", "*[cn]*s")
	for topic, name := range drillTopics {
		ofLink, _ := path.Match(linkPattern, name)
		ofTopic, _ := path.Match(topicPattern, topic)
		d.selectedLinks[name] = ofLink && d.task == "drift"
		if ofLink && ofTopic {
			d.selected[topic] = true
		}
	}
	flags := d.prepare()
	if d.task != "failback" && d.task != "drift" && d.IntN(3) == 0 { // a topic is listed as paused, or in the middle of a verb
		topic, verb := d.pick(sorted(d.selected)...), d.pick("pause", "pause", "promote", "reverse-and-start-mirror")
		d.verb(link.Verb(verb), topic)
		d.undisturbed = d.undisturbed && verb == "pause" && d.task != "outage"
		d.tell("first: %s %s", verb, topic)
	}

	d.must("(confluent kafka link list -o json --cluster lkc-west; confluent kafka mirror list -o json --cluster lkc-west) > now.json")
	command := fmt.Sprintf("linkctl plan --cluster lkc-west --format commands --link '%s' --topic '%s' %s now.json", linkPattern, topicPattern, flags)
	if d.task == "failback" {
		d.must(command+" > count.sh; sh count.sh > lost.json", d.vars...)
		command += " lost.json"
	}
	script, findings, code := d.sh(command)
	d.write("plan.sh", script)
	d.tell("%s\n%s%s", command, findings, stepsOf(script))
	if code != 0 && d.undisturbed {
		d.t.Fatalf("the plan has the exit code %d", code)
	}
}

// prepare makes the state that the task begins in, and returns the flags of its plan.
func (d *drill) prepare() (flags string) {
	want := func(status link.MirrorStatus) {
		for topic := range d.selected {
			d.wanted[topic] = status
		}
	}
	switch d.task {
	case "outage":
		d.setCut(true)
		d.produce(east, "orders", 4)
		d.control("step", "n", d.pick("1", "7"))
		want(link.MirrorStopped)
		if d.IntN(2) == 0 {
			return "--goal writable --unreachable=dr"
		}
		return "--goal writable --unreachable='d*'"
	case "failback":
		want(link.MirrorActive)
		return d.prepareFailback()
	case "drift":
		return d.prepareDrift()
	case "promote":
		want(link.MirrorStopped)
		return "--goal writable"
	case "switch-over":
		want(link.MirrorStopped)
		return "--goal source"
	case "pause":
		want(link.MirrorPaused)
		return "--goal PAUSED"
	}
	want("")
	return "--goal gone"
}

func (d *drill) prepareFailback() (flags string) {
	for _, topic := range sorted(drillTopics) {
		d.verb(link.Failover, topic)
	}
	d.control("settle")

	accepts := d.IntN(3) > 0
	for _, topic := range sorted(drillTopics) {
		d.stoppedAt[topic] = d.records(west, topic)
		lost := 3 * d.IntN(2)
		d.produce(west, topic, d.IntN(3))
		d.produce(drillLinks[drillTopics[topic]], topic, lost)
		if accepts {
			d.accepted[topic] = lost
		} else if d.selected[topic] { // even a count of 0 needs consent
			d.wanted[topic] = link.MirrorStopped
			d.undisturbed = false
		}
	}
	if accepts {
		return "--goal mirror --accept-loss"
	}
	return "--goal mirror"
}

// prepareDrift writes a module with the halves and mirror topics of all clusters, and a new link with a secret.
func (d *drill) prepareDrift() (flags string) {
	var module strings.Builder
	id, flags := d.spellClusters(&module)
	for _, name := range sorted(drillLinks) {
		other := drillLinks[name]
		for i, half := range [][2]string{{other, west}, {west, other}, {bystanderOf[name], other}} {
			fmt.Fprintf(&module, `resource "confluent_cluster_link" "%s%d" {
  link_name = "%[1]s"
  link_mode = "BIDIRECTIONAL"
  local_kafka_cluster { id = %[3]s }
  remote_kafka_cluster {
    id = %[5]s
    bootstrap_endpoint = "%[4]s.example.com:9092"
  }
  config = { "consumer.offset.sync.ms" = "1000%[2]d" }
}
`, name, i, id[half[0]], half[1], id[half[1]])
		}
		d.must("confluent kafka link configuration list " + name + " -o json --cluster lkc-west > " + name + ".json")
	}

	statuses := map[string]link.MirrorStatus{"ACTIVE": link.MirrorActive, "PAUSED": link.MirrorPaused, "PROMOTED": link.MirrorStopped, "FAILED_OVER": link.MirrorStopped}
	for i, topic := range sorted(drillTopics) {
		name := drillTopics[topic]
		for _, cluster := range []string{west, bystanderOf[name]} {
			status := d.pick(sorted(statuses)...)
			fmt.Fprintf(&module, `resource "confluent_kafka_mirror_topic" "%s%d" {
  source_kafka_topic { topic_name = "%s" }
  cluster_link { link_name = "%s" }
  kafka_cluster { id = %[6]s }
  status = "%[5]s"
}
`, cluster, i, topic, name, status, id[cluster])
			if cluster == west && d.selected[topic] {
				d.wanted[topic], d.mayFailOver[topic] = statuses[status], status == "FAILED_OVER"
			}
		}
	}
	d.write("main.tf", module.String())

	d.write("new.json", `{"link_name":"us","request":{"source_cluster_id":"lkc-east","configs":[{"name":"bootstrap.servers","value":"lkc-east.example.com:9092"},
		{"name":"security.protocol","value":"SASL_SSL"},{"name":"sasl.mechanism","value":"PLAIN"},{"name":"sasl.jaas.config","value":"${LOGIN}"}]}}`)
	d.vars = append(d.vars, `SASL_JAAS_CONFIG=org.apache.kafka.common.security.plain.PlainLoginModule required username="k" password="`+drillSecret+`";`)
	d.selectedLinks["us"] = d.selectedLinks["up"]
	if d.untied { // nothing of the module may be applied
		d.selectedLinks = map[string]bool{"us": d.selectedLinks["us"]}
	}
	return flags + " --to main.tf --to new.json dr.json up.json"
}

// spellClusters returns the expression for the id of each cluster in a module, and the flags that resolve them.
func (d *drill) spellClusters(module *strings.Builder) (id map[string]string, flags string) {
	id = map[string]string{}
	form := d.pick("literal", "data source", "flag", "untied")
	for _, cluster := range []string{west, east, north} {
		name := strings.TrimPrefix(cluster, "lkc-")
		id[cluster] = "var." + name
		switch form {
		case "literal":
			id[cluster] = strconv.Quote(cluster)
		case "data source":
			id[cluster] = "data.confluent_kafka_cluster." + name + ".id"
			fmt.Fprintf(module, "data \"confluent_kafka_cluster\" %q {\n  id = %q\n}\n", name, cluster)
		case "flag":
			flags += " --resolve var." + name + "=" + cluster
		}
	}

	d.untied = form == "untied"
	d.undisturbed = d.undisturbed && !d.untied
	d.tell("the ids of clusters: %s", form)
	return id, flags
}

// disturb may change the world after the listing. In every second failback, producers go on writing after the count.
func (d *drill) disturb(seed uint64) {
	topic := d.pick(sorted(d.selected)...)
	what := d.pick("nothing", "nothing", "produce", "network", "delete", "failover", "pause", "reverse-and-start-mirror")
	if d.task == "failback" && seed%2 == 0 {
		what = "produce"
	}
	switch what {
	case "produce":
		for _, topic := range sorted(d.selected) {
			d.produce(drillLinks[drillTopics[topic]], topic, 1+499*d.IntN(2))
		}
	case "network":
		d.setCut(!d.cut)
	case "delete":
		d.request("DELETE", west, "/topics/"+topic, "")
	case "failover", "pause", "reverse-and-start-mirror":
		d.verb(link.Verb(what), topic) // it may be rejected
	}
	d.undisturbed = d.undisturbed && (what == "nothing" || what == "delete" && d.task == "delete")
	d.control("step", "n", "7")
	d.control("settle")
	d.tell("then: %s %s", what, topic)
}

// decision matches the messages of a script that leave the next step to a person.
var decision = regexp.MustCompile(`make a new plan|left out: |rejected: |linkctl doctor|the drill has stopped waiting|Error: (?:400|REST request failed)`)

func (d *drill) run() {
	outside := d.outside()
	d.runOnce(faultVariable + "=" + d.pick("", "+") + fmt.Sprint(1+d.IntN([]int{3, 8, 8, 30}[d.IntN(4)])))
	d.control("step", "n", fmt.Sprint(1+d.IntN(3)))

	stderr, code, _ := d.runOnce()
	d.control("settle")
	switch {
	case code == 0 && d.untied:
		d.t.Errorf("the module is not applied, and the exit code is 0")
	case code == 0:
		d.checkFinished()
	case d.undisturbed:
		d.t.Errorf("the second run has the exit code %d", code)
	case !decision.MatchString(stderr):
		d.t.Errorf("the second run names nothing to decide")
	}
	if after := d.outside(); !maps.Equal(outside, after) {
		d.t.Errorf("outside the selection there was\n%v\nand there is\n%v", outside, after)
	}
}

// outside describes the links and topics that the plan is not about.
func (d *drill) outside() map[string]string {
	all := map[string]string{}
	for _, cluster := range []string{west, east, north} {
		statuses := d.statuses(cluster)
		for topic, name := range drillTopics {
			switch key := cluster + "/" + topic; {
			case !d.selected[topic]:
				all[key] = fmt.Sprint(statuses[name+"/"+topic], d.records(cluster, topic))
			case cluster == bystanderOf[name] && d.task != "failback": // a mirror topic fails if its source is truncated
				all[key] = string(statuses[name+"/"+topic])
			}
		}
		var links link.List[link.LinkData]
		if err := json.Unmarshal(d.request("GET", cluster, "/links", ""), &links); err != nil {
			d.t.Fatal(err)
		}
		for _, l := range links.Data {
			if cluster != west || !d.selectedLinks[l.LinkName] {
				all[cluster+" link "+l.LinkName] = string(d.request("GET", cluster, "/links/"+l.LinkName+"/configs/consumer.offset.sync.ms", ""))
			}
		}
	}
	return all
}

func (d *drill) checkFinished() {
	statuses := d.statuses(west)
	for topic, wanted := range d.wanted {
		got := statuses[drillTopics[topic]+"/"+topic]
		if got.Overlay() {
			got = link.MirrorActive
		}
		hasNoStep := d.task == "drift" && wanted == link.MirrorActive
		if got != wanted && !hasNoStep {
			d.t.Errorf("the script has finished, and %s is %q, want %q", topic, got, wanted)
		}
	}
	for name := range drillLinks {
		if value := d.request("GET", west, "/links/"+name+"/configs/consumer.offset.sync.ms", ""); d.selectedLinks[name] && !strings.Contains(string(value), `"10001"`) {
			d.t.Errorf("link %s has %s", name, value)
		}
	}
	if _, code, changed := d.runOnce(); code != 0 || changed {
		d.t.Errorf("a third run has the exit code %d, and changes topics: %t", code, changed)
	}
}

// runOnce runs the script and checks its commands. Changed is set if one of them was a change of a topic.
func (d *drill) runOnce(vars ...string) (stderr string, code int, changed bool) {
	atRisk := map[string]int{}
	for topic, name := range drillTopics {
		atRisk[topic] = d.records(drillLinks[name], topic) - d.stoppedAt[topic]
	}
	_, stderr, code = d.sh("rm -f calls.minutes; : > calls; yes y | sh plan.sh", slices.Concat(d.vars, vars, []string{patienceVariable + "=20"})...)
	calls := d.file("calls")
	d.tell("run with %v:\n%s%sexit code %d", vars, calls, stderr, code)

	failed := map[string]bool{} // the links of which a command has failed
	for line := range strings.Lines(calls) {
		words, fails := strings.CutPrefix(strings.TrimSpace(line), failedMark)
		c, err := parse(strings.Fields(words))
		if err != nil {
			d.t.Fatal(err)
		}
		changed = d.checkCall(c, failed, atRisk) || changed
		// After the first, the creation is tried, which does no harm. After the second, a wait only goes on. After the
		// third, the listed lag decides.
		isTolerated := c.Words == "kafka link describe" || c.Words == "kafka mirror state-transition-error list" ||
			c.Words == "kafka mirror describe" && strings.Contains(stderr, "its listed lag decides")
		if fails && !isTolerated {
			failed[c.flag("--link")] = true
		}
	}
	if len(failed) > 0 && code == 0 {
		d.t.Errorf("a command has failed, and the exit code is 0")
	}
	d.checkReversals(defaultMaxLag)
	d.checkFiles(stderr)
	return stderr, code, changed
}

// checkCall checks a command of the script, and reports whether it changes topics.
func (d *drill) checkCall(c *call, failed map[string]bool, atRisk map[string]int) bool {
	verb, isVerb := c.Operation.Verb()
	if !isVerb && c.Words != "kafka topic delete" || c.flag("--dry-run") != "" {
		return false
	}
	if len(failed) > 0 && (verb != link.Failover || failed[c.flag("--link")]) {
		d.t.Errorf("%s %v follows a failure", c.Words, c.args)
	}
	for _, topic := range c.args {
		name := drillTopics[topic]
		switch {
		case !d.selected[topic] || d.untied || c.cluster() == bystanderOf[name]:
			d.t.Errorf("%s of %s on %s is outside the selection", c.Words, topic, c.cluster())
		case verb == link.Failover && !d.mayFailOver[topic] && !(d.cut && name == "dr"):
			d.t.Errorf("%s is failed over, although its source can be reached", topic)
		case verb == link.TruncateAndRestore && len(d.accepted) == 0:
			d.t.Errorf("%s on %s is truncated without consent", topic, c.cluster())
		case verb == link.TruncateAndRestore && (c.cluster() == west || atRisk[topic] > d.accepted[topic]):
			d.t.Errorf("%s on %s loses %d records, of which %d were accepted", topic, c.cluster(), atRisk[topic], d.accepted[topic])
		case !isVerb && d.task != "delete":
			d.t.Errorf("%s is deleted", topic)
		}
	}
	return true
}

// checkFiles checks that the script has left no temporary file, and the secret nowhere.
func (d *drill) checkFiles(stderr string) {
	if left, err := os.ReadDir(filepath.Join(d.dir, "tmp")); err != nil || len(left) > 0 {
		d.t.Errorf("temporary files are left: %v, %v", left, err)
	}
	if strings.Contains(stderr+d.file("calls")+d.file("plan.sh"), drillSecret) {
		d.t.Error("the secret is in the script, its output or the arguments of a command")
	}
}

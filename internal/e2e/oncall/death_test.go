package oncall

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

var failbacks = flag.Int("failbacks", 3, "number of random failbacks in which a cluster may die")

// death says which cluster dies in which stage of a failback.
type death struct {
	cluster string
	stage   int
}

var deaths = []death{{}, {west, 1}, {east, 2}, {west, 2}, {east, 1}}

// failback is an operator who follows the guide, with the clients of some topics.
type failback struct {
	*place
	*rand.Rand
	guide
	told   []string
	topics []string
	// written has all records of each topic, and released those that were counted or saved.
	written, released map[string][]record
	// clients has the cluster on which a topic was last used, and committed the offset of its group.
	clients   map[string]string
	committed map[string]int64
}

// A cluster dies at any command of either stage, and returns. Who follows the guide can write meanwhile, ends as before
// the outage, and loses a record only after a count that includes it, or after saving it. Consumers keep their place.
func TestFailbacksDoNoHarm(t *testing.T) {
	count := uint64(*failbacks)
	if testing.Short() {
		count = 1
	}
	for seed := *first; seed < *first+count; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			f := afterAnOutage(t, seed)
			f.syncOffsets(east)
			f.mirrorNewTopic(t)

			d := deaths[seed%uint64(len(deaths))]
			f.count(f.guide.count, east)
			for i, commands := range []string{f.restore, f.reverse} {
				if d.stage == i+1 {
					f.dieDuring(t, commands, d)
					break
				}
				if f.follow(commands) != 0 {
					t.Fatalf("stage %d fails", i+1)
				}
			}

			for _, topic := range f.topics {
				f.finish(t, topic)
				f.judge(topic)
			}
		})
	}
}

// The guide and the first lines of the script ask for that sync, because Confluent's service is not known to reject this.
func TestStage2IsRejectedWithoutTheSyncOnEast(t *testing.T) {
	f := afterAnOutage(t, 1)
	if !f.count(f.guide.count, east) || f.follow(f.restore) != 0 {
		t.Fatal("stage 1 fails")
	}
	f.says(f.reverse, 1, "would set its consumers back", "consumer.offset.sync.enable=true")

	f.syncOffsets(east)
	f.must(f.reverse)
	for _, topic := range f.topics {
		f.judge(topic)
	}
	if header, _, _ := strings.Cut(f.file("failback.sh"), "\n(set"); !strings.Contains(header, "only if the link on lkc-east syncs their offsets") {
		t.Errorf("no word on offsets in\n%s", header)
	}
}

// afterAnOutage returns clusters that can talk again after a failover to west, whose half alone syncs offsets.
func afterAnOutage(t *testing.T, seed uint64) *failback {
	f := &failback{
		place: start(t, west, east).withResident(), Rand: rand.New(rand.NewPCG(seed, 4)), guide: readBlocks(t),
		written: map[string][]record{}, released: map[string][]record{}, clients: map[string]string{}, committed: map[string]int64{},
	}
	t.Cleanup(func() {
		if t.Failed() || testing.Verbose() {
			t.Log(strings.Join(f.told, "\n"))
		}
	})
	f.control("kafka-logs")
	f.createHalf(west)
	f.createHalf(east)
	f.syncOffsets(west)
	for _, topic := range []string{"t0", "t1", "t2"} {
		f.createTopic(east, topic)
		f.request("POST", west, "/links/dr/mirrors", `{"source_topic_name":"`+topic+`"}`)
		f.use(east, topic, 8)
	}
	f.control("advance", "by", "5m")

	f.control("cut", "from", east, "to", west)
	for _, topic := range f.topics {
		f.use(east, topic, f.IntN(3))
	}
	f.must(f.failover)
	for _, topic := range f.topics {
		f.use(west, topic, 1+f.IntN(8))
	}
	f.control("heal", "from", east, "to", west)
	f.control("settle")

	f.control("fetch-max", "n", fmt.Sprint(2*f.IntN(3)))
	f.reverse = strings.Replace(f.reverse, "--goal mirror", fmt.Sprint("--goal mirror --max-lag ", storyMaxLag), 1)
	return f
}

func farFrom(cluster string) string { return map[string]string{east: west, west: east}[cluster] }

func (f *failback) tell(format string, args ...any) {
	f.told = append(f.told, fmt.Sprintf(format, args...))
}

func (f *failback) createHalf(cluster string) {
	f.request("POST", cluster, "/links?link_name=dr", strings.ReplaceAll(halfOfWest, east, farFrom(cluster)))
}

// syncOffsets sets the configs that stage 1 names.
func (f *failback) syncOffsets(cluster string) {
	types := regexp.MustCompile("`(\"topicTypes\":.*?)`").FindStringSubmatch(readGuide(f.t))
	if types == nil {
		f.t.Fatal("the guide names no topicTypes")
	}
	changes := link.NewAlterConfigsRequest(link.SetConfig("consumer.offset.sync.enable", "true"),
		link.SetConfig("consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE",`+types[1]+`}]}`))
	f.request("PUT", cluster, "/links/dr/configs:alter", string(changes.AppendJSON(nil)))
}

func (f *failback) createTopic(cluster, topic string) {
	policy := []string{"delete", "delete", "compact"}[f.IntN(3)]
	f.request("POST", cluster, "/topics", fmt.Sprintf(`{"topic_name":%q,"partitions_count":1,"configs":[{"name":"cleanup.policy","value":%q}]}`, topic, policy))
	f.topics = append(f.topics, topic)
	f.tell("%s has the policy %s", topic, policy)
}

// mirrorNewTopic may add a topic that was created during the outage.
func (f *failback) mirrorNewTopic(t *testing.T) {
	if f.IntN(2) == 0 {
		f.createTopic(west, "payments")
		f.use(west, "payments", 3)
		f.must(inlineCommand(t, "confluent kafka mirror create payments"))
	}
}

// use lets the clients of a topic write some records on a cluster, read to its end, and stop.
func (f *failback) use(cluster, topic string, records int) {
	for range records {
		f.control("append", "cluster", cluster, "topic", topic, "n", "1", "key", fmt.Sprint("k", len(f.written[topic])))
		log := f.recordsOf(cluster, topic)
		f.written[topic] = append(f.written[topic], log[len(log)-1])
	}
	f.control("group", "cluster", cluster, "group", "billing", "topic", topic, "active", "false")
	f.clients[topic], f.committed[topic] = cluster, int64(f.records(cluster, topic))
	f.tell("%d records to %s on %s, which is read to %d", records, topic, cluster, f.committed[topic])
}

// offset returns where the group goes on, or -1.
func (f *failback) offset(cluster, topic string) int64 {
	var lags struct {
		Data []struct {
			Topic  string `json:"topic_name"`
			Offset int64  `json:"current_offset"`
		}
	}
	if err := json.Unmarshal(f.request("GET", cluster, "/consumer-groups/billing/lags", ""), &lags); err != nil {
		f.t.Fatal(err)
	}
	for _, lag := range lags.Data {
		if lag.Topic == topic {
			return lag.Offset
		}
	}
	return -1
}

// follow runs commands of the guide, and returns their exit code.
func (f *failback) follow(commands string, vars ...string) int {
	stdout, stderr, code := f.sh("rm -f calls.minutes; : > calls\n"+commands, append(vars, patienceVariable+"=30")...)
	f.tell("%s\n%s%sexit code %d", commands, stdout, stderr, code)
	return code
}

func (f *failback) status(cluster, topic string) link.MirrorStatus {
	return f.statuses(cluster)["dr/"+topic]
}

func (f *failback) isWritable(cluster, topic string) bool {
	status := f.status(cluster, topic)
	return status == "" || status == link.MirrorStopped
}

// count runs commands that write lost.json for a cluster, and releases the last records of each topic by its count. It
// reports whether all counts were accepted.
func (f *failback) count(commands, cluster string) bool {
	f.write("lost.json", "[]")
	isAccepted := f.follow(commands) == 0
	var counts []struct {
		Topic string `json:"mirror_topic_name"`
		Error string `json:"error_message"`
		Lost  int    `json:"messages_truncated"`
	}
	if err := json.Unmarshal([]byte(f.file("lost.json")), &counts); err != nil {
		f.t.Fatal(err)
	}
	for _, count := range counts {
		log := f.recordsOf(cluster, count.Topic)
		f.released[count.Topic] = append(f.released[count.Topic], log[max(len(log)-count.Lost, 0):]...)
		isAccepted = isAccepted && count.Error == ""
	}
	return isAccepted
}

// dieDuring lets a cluster die during or after the commands of a stage, follows its section of the guide, and lets it
// return.
func (f *failback) dieDuring(t *testing.T, commands string, d death) {
	at, minutes := 1+f.IntN([]int{9, 24}[d.stage-1]), f.IntN(4)
	const consumer = "group?cluster=lkc-west&group=audit&topic=t0&active="
	if f.IntN(2) == 0 { // right after the request; a forgotten consumer holds up a reversal
		at, minutes = []int{7, 12}[d.stage-1], f.IntN(2*d.stage)
		f.control("settle")
		f.control(consumer + "true")
	}
	f.tell("%s dies before command %d", d.cluster, at)
	dead := deathVariable + "=" + d.cluster
	f.follow(commands, fmt.Sprintf("%s=%d advance?by=%dm cut?from=%s&to=%s", eventVariable, at, minutes, east, west), fmt.Sprint(dead, " ", at))
	f.control("cut", "from", east, "to", west)
	f.control(consumer + "false")
	if f.IntN(2) == 0 {
		f.control("step", "n", "7") // until SOURCE_UNAVAILABLE hides the statuses
	}

	isForced := false
	switch {
	case d.cluster == west:
		f.failOverToEast(t)
	case d.stage == 2:
		isForced = f.failOverToWest(t, dead+" 1")
	}
	for _, topic := range f.topics {
		if alive := farFrom(d.cluster); f.isWritable(alive, topic) {
			f.use(alive, topic, f.IntN(3))
		} else if d != (death{east, 2}) || isForced {
			t.Fatalf("%s stays %s on %s", topic, f.status(alive, topic), alive)
		}
	}

	f.control("heal", "from", east, "to", west)
	f.control("advance", "by", "10m")
	if isForced {
		f.createHalfAgain(t)
	}
	if d.stage == 1 && f.IntN(2) == 0 { // as after any other failure
		f.follow("sh restore.sh")
	}
	f.control("advance", "by", "20m")
}

// failOverToEast follows "If lkc-west fails during the failback".
func (f *failback) failOverToEast(t *testing.T) {
	failover, pause := inlineCommand(t, "confluent kafka mirror failover"), inlineCommand(t, "confluent kafka mirror pause")
	for range 6 {
		for _, topic := range f.topics {
			if f.isWritable(east, topic) {
				continue
			}
			f.follow(strings.Replace(failover, "orders", topic, 1))
			if strings.Contains(f.told[len(f.told)-1], "is being reversed") {
				f.follow(strings.Replace(pause, "orders", topic, 1))
			}
		}
		f.control("step")
	}
}

// failOverToWest follows "If lkc-east fails during the failback" up to step 3, and reports whether it has deleted the
// link. The operator may also wait for east.
func (f *failback) failOverToWest(t *testing.T, vars ...string) bool {
	f.follow(forOtherTopics(f.failover), vars...)
	if !slices.ContainsFunc(f.topics, func(topic string) bool { return !f.isWritable(west, topic) }) || f.IntN(3) == 0 {
		return false
	}
	if _, stderr, code := f.curl(inlineCommand(t, "curl -fsS -u key:secret -X DELETE")); code != 0 {
		t.Fatal(stderr)
	}
	f.tell("the link on west is deleted with force")
	return true
}

// createHalfAgain follows steps 4 and 5 of that section.
func (f *failback) createHalfAgain(t *testing.T) {
	for _, topic := range f.topics {
		if status := f.status(east, topic); status == link.MirrorPendingSynchronize || status == link.MirrorPendingStopped {
			f.follow(strings.Replace(inlineCommand(t, "for verb in pause resume"), "orders", topic, 1))
		}
	}
	f.createHalf(west)
	f.syncOffsets(west)
}

// finish leads a topic to the state before the outage.
func (f *failback) finish(t *testing.T, topic string) {
	if f.isWritable(east, topic) && f.isWritable(west, topic) {
		f.keep(t, []string{east, west}[f.IntN(2)], topic)
	}
	if !f.isWritable(west, topic) {
		return
	}

	f.use(west, topic, 0)
	if again := inlineCommand(t, "(confluent kafka link list"); f.follow(strings.Replace(again, "orders", topic, 1)+" && sh again.sh") != 0 {
		t.Fatalf("%s is not reversed", topic)
	}
}

// keep follows "Both clusters accept writes", by the scripts of stage 1 as far as they go.
func (f *failback) keep(t *testing.T, cluster, topic string) {
	f.tell("both clusters accept writes, and %s on %s is kept", topic, cluster)
	other, kept := farFrom(cluster), f.recordsOf(cluster, topic)
	adapted := strings.NewReplacer(west, cluster, east, other, "--goal", "--topic "+topic+" --goal", "orders", topic)
	restore := adapted.Replace("confluent kafka mirror truncate-and-restore orders --link dr --cluster lkc-east -o json")
	switch {
	case f.count(adapted.Replace(f.guide.count), other) && f.follow(adapted.Replace(f.restore)) == 0:
	case f.count(restore+" --dry-run > lost.json; cat lost.json", other):
		f.follow(restore)
	default:
		if cure := sectionOfRecovery(t, "Both clusters accept writes"); strings.Contains(cure, "save the records that only it has") {
			f.released[topic] = append(f.released[topic], without(f.recordsOf(other, topic), kept)...)
		}
		f.follow(adapted.Replace(readRehearsal(t).cure))
	}

	f.control("advance", "by", "20m")
	if got := f.recordsOf(other, topic); f.status(other, topic) != link.MirrorActive || !slices.Equal(got, kept) {
		t.Fatalf("%s is %s on %s with %v, want ACTIVE with %v", topic, f.status(other, topic), other, got, kept)
	}
	f.use(cluster, topic, 1)
}

func (f *failback) judge(topic string) {
	f.control("advance", "by", "10m")
	log := f.recordsOf(east, topic)
	if !f.isWritable(east, topic) || f.status(west, topic) != link.MirrorActive || !slices.Equal(log, f.recordsOf(west, topic)) {
		f.t.Errorf("%s is %q on east with %v, and %q on west with %v", topic, f.status(east, topic), log, f.status(west, topic), f.recordsOf(west, topic))
	}
	if gone := without(f.written[topic], log, f.released[topic]); len(gone) > 0 {
		f.t.Errorf("%s has lost %v, which were neither counted nor saved", topic, gone)
	}
	for _, cluster := range []string{east, west} {
		if got := f.offset(cluster, topic); got != f.committed[topic] {
			f.t.Errorf("the group has read %s to %d on %s, and is at %d on %s", topic, f.committed[topic], f.clients[topic], got, cluster)
		}
	}
}

// sectionOfRecovery returns the text below a heading of RECOVERY.md, on one line.
func sectionOfRecovery(t *testing.T, heading string) string {
	page, err := os.ReadFile("../../docs/RECOVERY.md")
	if err != nil {
		t.Fatal(err)
	}
	return sectionOf(t, string(page), heading)
}

func sectionOf(t *testing.T, page, heading string) string {
	_, section, found := strings.Cut(page, "# "+heading+"\n")
	if !found {
		t.Fatalf("the page has no section %q", heading)
	}
	section, _, _ = strings.Cut(section, "\n#")
	return strings.Join(strings.Fields(section), " ")
}

package oncall

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

var stories = flag.Int("stories", 4, "number of random stories with damaged topics")

// record identifies a record in any log: each batch has a key of its own.
type record struct {
	partition int
	offset    int64
	key       string
}

// recordsOf returns the records of a topic, in order.
func (p *place) recordsOf(cluster, topic string) (records []record) {
	p.t.Helper()
	var logs struct {
		Partitions []struct {
			Spans []struct {
				From, To  int64
				Kind, Key string
			}
		}
	}
	resp, err := http.Get(p.url + "/control/logs?cluster=" + cluster + "&topic=" + topic)
	if err != nil {
		p.t.Fatal(err)
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&logs); err != nil || resp.StatusCode != http.StatusOK {
		p.t.Fatalf("the logs of %s on %s: %d %v", topic, cluster, resp.StatusCode, err)
	}

	for partition, log := range logs.Partitions {
		for _, span := range log.Spans {
			for offset := span.From; offset < span.To && span.Kind == "data"; offset++ {
				records = append(records, record{partition, offset, span.Key})
			}
		}
	}
	return records
}

// without returns the records that none of the other lists has.
func without(records []record, others ...[]record) []record {
	return slices.DeleteFunc(slices.Clone(records), func(r record) bool { return slices.Contains(slices.Concat(others...), r) })
}

// story is an outage of east, or a planned promotion, in which topics get damaged.
type story struct {
	*place
	*rand.Rand
	load
	// consents has the topics whose restore was counted, unless they have lost records in another way since.
	consents  map[string]consent
	told      []string
	topics    []string
	batches   int
	compacted map[string]bool
	// damaged has the topics that need not reach a goal without a cure, and struck those whose log on west was damaged
	// while the last script ran.
	damaged, struck map[string]bool
	// trimmed has those whose start on west was moved while it ran.
	trimmed map[string]bool
	// repairs are the controls that give partitions their leaders back, and stop consumers.
	repairs []string
	// checkLastRun checks again what the last failback has removed.
	checkLastRun func()
}

// Before and during an outage, logs lose their tails, retention passes the copy, topics fail, and partitions lack a
// leader. The failback also meets a [load].
// Who follows the guide loses no record that was not counted and accepted, and gets every healthy topic to the
// goal. Exit code 0 means that all are there. The cures that the scripts name bring the others there too.
func TestDamagedTopicsDoNoHarm(t *testing.T) {
	count := uint64(*stories)
	if testing.Short() {
		count = 1
	}
	for seed := *first; seed < *first+count; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			s := newStory(t, seed)
			defer func() {
				if t.Failed() || testing.Verbose() {
					t.Log(strings.Join(s.told, "\n"))
				}
			}()

			if isPromotion(seed) {
				s.promote()
				return
			}
			s.failOver(t)
			s.failBack(t)
			s.checkHistory()
		})
	}
}

func isPromotion(seed uint64) bool { return seed%4 == 0 }

func newStory(t *testing.T, seed uint64) *story {
	s := &story{place: start(t, west, east).withResident(), Rand: rand.New(rand.NewPCG(seed, 2)), damaged: map[string]bool{}, compacted: map[string]bool{}}
	s.control("kafka-logs")
	s.link("dr", west, east)
	s.consents = map[string]consent{}
	if !isPromotion(seed) {
		s.load = drawLoad(seed)
	}
	for _, cluster := range s.unsynced {
		s.request("PUT", cluster, "/links/dr/configs/topic.config.sync.include", `{"value":"cleanup.policy,delete.retention.ms"}`)
	}

	for i := range 3 + s.IntN(2) {
		topic := fmt.Sprint("t", i)
		s.topics = append(s.topics, topic)
		policy := s.pick("delete", "delete", "delete", "compact,delete")
		s.compacted[topic] = policy != "delete"
		s.request("POST", east, "/topics", fmt.Sprintf(`{"topic_name":%q,"partitions_count":2,"configs":[{"name":"cleanup.policy","value":%q}]}`,
			topic, policy))
		configs := s.pick("", ","+ownRetention, ","+ownRetention)
		if s.keepsLess[topic] && len(s.unsynced) > 0 {
			configs = "," + strings.Replace(ownRetention, "-1", shortRetention, 1)
		}
		s.request("POST", west, "/links/dr/mirrors", `{"source_topic_name":"`+topic+`"`+configs+`}`)
		for batch := range 6 {
			s.do(s.appending(east, topic, 0), s.appending(east, topic, 1))
			if batch == 0 && s.keepsLess[topic] {
				s.control("advance", "by", pastRetention)
			}
		}
	}
	s.control("settle")
	s.told = []string{fmt.Sprintf("%+v", s.load)}
	return s
}

func (s *story) tell(format string, args ...any) {
	s.told = append(s.told, fmt.Sprintf(format, args...))
}

func (s *story) pick(from ...string) string { return from[s.IntN(len(from))] }

// do calls controls. A log may reject one, because it is read-only or has no leader.
func (s *story) do(controls ...string) {
	for _, what := range controls {
		_, err := control(s.url, what, nil)
		s.tell("%s: %v", what, err)
	}
}

func (s *story) appending(cluster, topic string, partition int) string {
	s.batches++
	records := 1 + s.IntN(4)
	if s.compacted[topic] { // so that compaction removes none
		records = 1
	}
	return fmt.Sprintf("append?cluster=%s&topic=%s&partition=%d&n=%d&key=k%d", cluster, topic, partition, records, s.batches)
}

// losingTail returns the controls of an unclean election, after which producers write some batches.
func (s *story) losingTail(cluster, topic string, batches int) []string {
	partition := s.IntN(2)
	controls := []string{fmt.Sprintf("unclean-election?cluster=%s&topic=%s&partition=%d&end=%d", cluster, topic, partition, s.IntN(6))}
	for range batches {
		controls = append(controls, s.appending(cluster, topic, partition))
	}
	return controls
}

func (s *story) losingLeader(cluster, topic string) string {
	leader := fmt.Sprintf("leader?cluster=%s&topic=%s&partition=%d&present=", cluster, topic, s.IntN(2))
	s.repairs = append(s.repairs, leader+"true")
	return leader + "false"
}

// passingAll returns the control that lets the retention of west remove all records of a topic.
func passingAll(topic string) string {
	return "delete-records?cluster=" + west + "&topic=" + topic + "&before=-1"
}

func (s *story) repair() {
	s.do(s.repairs...)
	s.repairs = nil
}

func (s *story) verb(verb link.Verb, topic string) {
	s.request("POST", west, "/links/dr/mirrors:"+string(verb), `{"mirror_topic_names":["`+topic+`"]}`)
	s.tell("%s %s", verb, topic)
}

// damageMirrors damages some topics while west mirrors them.
func (s *story) damageMirrors(oneIn int) {
	for _, topic := range s.topics {
		if s.IntN(oneIn) != 0 {
			continue
		}
		s.damaged[topic] = true
		switch s.IntN(5) {
		case 0, 1: // the topic fails
			s.do(s.losingTail(east, topic, s.IntN(3)*5)...)
		case 2, 3: // retention passes the copy
			s.verb(link.Pause, topic)
			s.do(s.appending(east, topic, 0), "delete-records?cluster="+east+"&topic="+topic+"&before=-1", s.appending(east, topic, 0))
			s.verb(link.Resume, topic)
		default:
			s.do(s.losingLeader(s.pick(east, east, west), topic))
		}
	}
}

// damageWritable damages some topics while both clusters have them writable.
func (s *story) damageWritable(oneIn int, producersRun bool) {
	for _, topic := range s.topics {
		if s.IntN(oneIn) != 0 {
			continue
		}
		switch cluster := s.pick(east, east, west); s.IntN(9) {
		case 0: // a restore mends that
			s.do(s.losingTail(east, topic, 0)...)
			continue
		case 1, 2, 3, 4:
			if !producersRun {
				cluster = west
			}
			s.do(s.losingTail(cluster, topic, s.IntN(4)*3)...)
		case 5:
			s.do(fmt.Sprintf("delete-records?cluster=%s&topic=%s&before=%s", cluster, topic, s.pick("2", "5", "-1")))
		case 6, 7: // no count can see that the start has passed the cut
			s.do(s.appending(west, topic, 0), s.appending(west, topic, 1), passingAll(topic), s.losingLeader(west, topic))
		default:
			s.do(s.losingLeader(cluster, topic))
		}
		s.damaged[topic] = true
	}
}

// shorterWaits lets scripts give up after 15 tries instead of 60, which would take most of the time of the stories.
var shorterWaits = regexp.MustCompile(`> (?:failover|restore|failback|plan)\.sh`)

// run runs commands of the guide. A script may wait until it gives up only for a leader or a consumer.
func (s *story) run(commands string, vars ...string) (stderr string, code int) {
	commands = shorterWaits.ReplaceAllString(forOtherTopics(commands), `| sed 's/ -ge 59 / -ge 14 /' $0`)
	_, stderr, code = s.sh("rm -f calls.minutes; : > calls\n"+strings.TrimPrefix(commands, "set -e"), vars...)
	s.tell("%s%s\nexit code %d", commands, stderr, code)
	s.checkReversals(storyMaxLag)
	for _, wrong := range []string{"unknown flag", "unknown command", "syntax", "not found", "parameter not set", "linkctl plan failed"} {
		if strings.Contains(stderr, wrong) {
			s.t.Errorf("the shell says %q", wrong)
		}
	}
	if strings.Contains(stderr, "gave up after") && s.repairs == nil {
		s.t.Error("a script has waited for what can't come")
	}
	return stderr, code
}

// checkStatuses checks that a script has got the healthy topics to their status on west, or all with the exit code 0.
// It must have named the others.
func (s *story) checkStatuses(want link.MirrorStatus, stderr string, code int) (undone []string) {
	_, summary, _ := strings.Cut(stderr, "NOT DONE")
	statuses := s.statuses(west)
	for _, topic := range s.topics {
		switch got := statuses["dr/"+topic]; {
		case got == want:
			continue
		case code == 0 && !s.struck[topic]:
			s.t.Errorf("the exit code is 0, and %s is %s", topic, got)
		case !s.damaged[topic]:
			s.t.Errorf("the healthy topic %s is %s", topic, got)
		case code != 0 && !s.struck[topic] && (!strings.Contains(summary, topic) || !strings.Contains(summary, "hint: ")):
			s.t.Errorf("%s is %s, and the last lines don't name it with a hint", topic, got)
		}
		undone = append(undone, topic)
	}
	return undone
}

func (s *story) allRecords(cluster string) map[string][]record {
	all := map[string][]record{}
	for _, topic := range s.topics {
		all[topic] = s.recordsOf(cluster, topic)
	}
	return all
}

// promote moves the topics without an outage. A topic that becomes writable has all records of its source.
func (s *story) promote() {
	s.damageMirrors(4)
	s.control("step", "n", "2")
	s.must(listWest + " > now.json")
	if topic := s.pick(s.topics...); s.IntN(2) == 0 {
		s.write("reasons.json", string(s.request("GET", west, "/links/dr/mirrors/"+topic+"?include_state_transition_errors=true", "")))
		s.must("cat reasons.json >> now.json")
	}
	listed := s.statuses(west)
	s.damageMirrors(5)

	source := s.allRecords(east)
	stderr, code := s.run("linkctl plan --goal writable --cluster lkc-west --format commands now.json > plan.sh; sh plan.sh\n")
	undone := s.checkStatuses(link.MirrorStopped, stderr, code)
	for _, topic := range s.topics {
		isPromoted := !slices.Contains(undone, topic) && listed["dr/"+topic] != link.MirrorFailed
		if lacking := without(source[topic], s.recordsOf(west, topic)); isPromoted && len(lacking) > 0 {
			s.t.Errorf("%s is promoted without %v", topic, lacking)
		}
	}

	s.repair()
	for _, topic := range undone {
		s.verb(link.Failover, topic)
	}
	if stderr, code = s.run("sh plan.sh\n"); len(s.checkStatuses(link.MirrorStopped, stderr, code)) > 0 {
		s.t.Error("the failovers are no cure")
	}
}

func (s *story) failOver(t *testing.T) {
	failover, _, _ := documented(t)
	s.damageMirrors(4)
	s.control("step", "n", "2")
	s.control("cut", "from", east, "to", west)
	for _, topic := range s.topics {
		if s.IntN(2) == 0 {
			s.do(s.appending(east, topic, s.IntN(2)))
		}
	}

	listed, before := s.statuses(west), s.allRecords(west)
	stderr, code := s.run(failover)
	header, _, _ := strings.Cut(s.file("failover.sh"), "\n(set")
	_, warnings, _ := strings.Cut(header, "WARNING:")
	_, closing, _ := strings.Cut(stderr, "  warning: ")
	undone := s.checkStatuses(link.MirrorStopped, stderr, code)
	for _, topic := range s.topics {
		if listed["dr/"+topic] == link.MirrorFailed && (!strings.Contains(warnings, topic) || !strings.Contains(closing, topic)) {
			s.t.Errorf("%s was FAILED, and is not in the first and last lines", topic)
		}
		if removed := without(before[topic], s.recordsOf(west, topic)); len(removed) > 0 {
			s.t.Errorf("the failover has removed %v of %s", removed, topic)
		}
	}

	if undone != nil {
		s.repair()
		if _, code := s.run("sh failover.sh\n"); code != 0 {
			s.t.Fatal("the failover does not end with all leaders")
		}
	}
}

func (s *story) failBack(t *testing.T) {
	for _, topic := range s.topics {
		s.do(s.appending(west, topic, s.IntN(2)))
	}
	s.beginLoad()
	s.damageWritable(3, true)
	s.control("heal", "from", east, "to", west)
	s.control("settle")

	if s.staysOnWest {
		s.onlyRestore(t)
		return
	}

	undone := s.followFailback(t, true)
	if undone != nil && s.repairs != nil {
		s.repair()
		s.control("settle")
		s.checkLastRun() // a restore that has waited for a leader goes on now
		undone = s.followFailback(t, false)
	}

	s.repair()
	for _, topic := range undone {
		s.request("DELETE", east, "/topics/"+topic, "")
		s.request("POST", east, "/links/dr/mirrors", `{"source_topic_name":"`+topic+`"}`)
		delete(s.consents, topic)
		s.tell("%s is mirrored anew", topic)
	}
	if undone != nil {
		if undone = s.followFailback(t, false); undone != nil {
			s.t.Errorf("a new mirror topic is no cure for %v", undone)
		}
	}
}

// cutsNow returns what a restore would remove of each partition of a topic, or nil if it is rejected.
func (s *story) cutsNow(topic string) []link.PartitionTruncation {
	var answer link.List[link.AlterMirrorData]
	text := s.request("POST", east, "/links/dr/mirrors:truncate-and-restore?validate_only=true&include_partition_level_truncation_data=true",
		`{"mirror_topic_names":["`+topic+`"]}`)
	if err := answer.UnmarshalJSON(text); err != nil {
		s.t.Fatal(err)
	}
	return answer.Data[0].Partitions
}

// followFailback counts and fails back as the guide says, and returns the topics that are not at the goal.
func (s *story) followFailback(t *testing.T, damages bool) (undone []string) {
	count, failback := s.failbackCommands(t)
	s.run(count)
	counted := map[string][]link.PartitionTruncation{}
	for _, topic := range s.topics {
		counted[topic] = s.cutsNow(topic)
	}

	var event []string
	s.struck, s.trimmed = map[string]bool{}, map[string]bool{}
	if damages {
		s.damageWritable(10, false)
		event = s.drawEvent()
	}
	own, others := s.allRecords(east), s.allRecords(west)
	s.noteConsents(own, others)
	for topic := range s.trimmed { // no count foresees DeleteRecords
		delete(s.consents, topic)
	}
	stderr, code := s.run(failback, eventVariable+"="+strings.Join(event, " "))
	if strings.Contains(stderr, "Stop its producers, count again") { // retention has lowered a cut
		s.checkRemoved(own, others, nil)
		return s.followFailback(t, false)
	}

	undone = s.checkStatuses(link.MirrorActive, stderr, code)
	s.control("settle")
	s.checkLastRun = func() { s.checkRemoved(own, others, counted) }
	s.checkLastRun()
	statuses := s.statuses(east)
	for _, topic := range s.topics {
		if slices.Contains(undone, topic) || s.struck[topic] {
			continue
		}
		lacking := without(others[topic], s.recordsOf(east, topic))
		if statuses["dr/"+topic] != link.MirrorStopped || len(lacking) > 0 {
			s.t.Errorf("%s has failed back, but is %s on east, and lacks %v", topic, statuses["dr/"+topic], lacking)
		}
	}
	return undone
}

// drawEvent returns damage that happens while the script runs, or nil.
func (s *story) drawEvent() []string {
	topic, event := s.pick(s.topics...), []string{fmt.Sprint(5 + s.IntN(8))}
	switch s.IntN(8) {
	case 0, 1, 2:
		event = append(event, s.losingTail(west, topic, s.IntN(4)*3)...)
	case 3:
		event = append(event, s.losingLeader(s.pick(east, west), topic))
	case 4:
		event = append(event, passingAll(topic))
		s.trimmed[topic] = true
	default:
		return nil
	}
	s.damaged[topic], s.struck[topic] = true, true
	s.tell("before command %s", event)
	return event
}

// checkRemoved checks that each record which east and west had still exists, unless it was counted, or is below the
// cut and goes with a start that has moved since, as the guide says.
func (s *story) checkRemoved(own, others map[string][]record, counted map[string][]link.PartitionTruncation) {
	for _, topic := range s.topics {
		here, there := s.recordsOf(west, topic), s.recordsOf(east, topic)
		if gone := without(others[topic], here, there); len(gone) > 0 && !s.struck[topic] {
			s.t.Errorf("%s has lost %v of west", topic, gone)
		}
		var accepted []record
		if c := s.consents[topic]; len(counted[topic]) == 0 && s.keepsLess[topic] {
			accepted = c.records // an earlier run has restored the topic, and checkHistory judges them by that run's count
		}
		for _, r := range without(own[topic], others[topic], there, accepted) {
			if cuts := counted[topic]; s.trimmed[topic] && len(cuts) > 0 && r.offset < cuts[r.partition].OffsetTruncatedTo {
				continue
			}
			// A count is that of the last records of a partition.
			fromHere := slices.DeleteFunc(slices.Clone(own[topic]), func(other record) bool { return other.partition != r.partition || other.offset < r.offset })
			if cuts := counted[topic]; len(cuts) == 0 || int64(len(fromHere)) > cuts[r.partition].MessagesTruncated {
				s.t.Errorf("%s has lost %v of east, and the count was %v", topic, r, cuts)
			}
		}
	}
}

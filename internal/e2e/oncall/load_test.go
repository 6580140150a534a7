package oncall

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// The short retention of a story is longer than its scripts take, and shorter than pastRetention. The default is a week.
const shortRetention, pastRetention = "43200000", "13h"

// storyMaxLag is small, because the records of a story are compared one by one.
const storyMaxLag = 3

// load is what a story's failback meets in healthy topics, and how its operator goes about it.
type load struct {
	hasBacklog, hasConsumers bool
	// unsynced has the clusters whose half does not sync the retention.
	unsynced []string
	// keepsLess has the topics with the short retention on west. They get it in the outage if that half syncs it.
	keepsLess map[string]bool
	// inStages is set if the operator follows the guide, and staysOnWest if that ends after the first stage.
	inStages, staysOnWest bool
}

func drawLoad(seed uint64) load {
	r := rand.New(rand.NewPCG(seed, 3))
	l := load{hasBacklog: r.IntN(2) == 0, hasConsumers: r.IntN(3) == 0, inStages: r.IntN(2) == 0}
	if r.IntN(2) == 0 {
		l.unsynced = []string{west, east}[:r.IntN(5)/2]
		l.keepsLess = map[string]bool{"t0": true, "t1": r.IntN(2) == 0}
		l.staysOnWest = l.inStages && r.IntN(2) == 0
	}
	return l
}

// beginLoad is what the clients and the operator of west do during the outage.
func (s *story) beginLoad() {
	for _, topic := range s.topics {
		if s.keepsLess[topic] && len(s.unsynced) == 0 {
			s.request("POST", west, "/topics/"+topic+"/configs:alter", `{"data":[{"name":"retention.ms","value":"`+shortRetention+`"}]}`)
		}
	}
	if s.hasBacklog {
		s.do(fmt.Sprint("fetch-max?n=", 2+s.IntN(3)))
		topic := s.pick(s.topics...)
		for range 5 + s.IntN(15) {
			s.do(s.appending(west, topic, 0))
		}
	}
	if s.hasConsumers {
		topic := s.pick(s.topics...)
		group := "group?cluster=" + s.pick(west, west, east) + "&group=billing&topic=" + topic + "&active="
		s.do(group + "true")
		s.repairs, s.damaged[topic] = append(s.repairs, group+"false"), true
	}
}

// failbackCommands returns the commands with which the operator counts, and those that follow.
func (s *story) failbackCommands(t *testing.T) (count, failback string) {
	_, count, failback = documented(t)
	if g := readBlocks(t); s.inStages {
		count, failback = g.count, g.restore+strings.TrimPrefix(g.reverse, "set -e")
	}
	return count, strings.ReplaceAll(failback, "--goal mirror", fmt.Sprint("--goal mirror --max-lag ", storyMaxLag))
}

// consent is the records that a topic of east had before its restore, and how many of them it may lose.
type consent struct {
	records  []record
	accepted int
}

// noteConsents reads lost.json for the topics that are still writable on east.
func (s *story) noteConsents(own, others map[string][]record) {
	var counts []struct {
		Topic string `json:"mirror_topic_name"`
		Lost  int    `json:"messages_truncated"`
	}
	if err := json.Unmarshal([]byte(s.file("lost.json")), &counts); err != nil {
		s.t.Fatal(err)
	}

	statuses := s.statuses(east)
	for _, count := range counts {
		if status := statuses["dr/"+count.Topic]; status != "" && status != link.MirrorStopped {
			continue
		}
		// As the guide says, no count sees a shorter retention while west still has the start of the partition.
		records := slices.DeleteFunc(slices.Clone(own[count.Topic]), func(r record) bool {
			start, _ := firstOffset(own[count.Topic], r.partition)
			otherStart, hasAny := firstOffset(others[count.Topic], r.partition)
			return s.keepsLess[count.Topic] && !slices.Contains(s.unsynced, east) && hasAny && otherStart <= start
		})
		s.consents[count.Topic] = consent{records, count.Lost}
	}
}

func firstOffset(records []record, partition int) (offset int64, found bool) {
	for _, r := range records {
		if r.partition == partition {
			return r.offset, true
		}
	}
	return 0, false
}

// checkHistory lets the short retention pass all records. East's own retention keeps them, so it may lack only as many
// as were accepted.
func (s *story) checkHistory() {
	if s.keepsLess != nil {
		s.control("advance", "by", pastRetention)
	}
	for topic, c := range s.consents {
		if gone := without(c.records, s.recordsOf(east, topic)); len(gone) > c.accepted {
			s.t.Errorf("%s has lost %d records of east, and %d were accepted: %v", topic, len(gone), c.accepted, gone)
		}
	}
}

// onlyRestore follows the first stage of the guide, after which east follows the start of west.
func (s *story) onlyRestore(t *testing.T) {
	g := readBlocks(t)
	s.run(g.count)
	s.noteConsents(s.allRecords(east), s.allRecords(west))
	s.run(g.restore)

	statuses := s.statuses(east)
	for _, topic := range s.topics {
		if got := statuses["dr/"+topic]; got != link.MirrorActive && !s.damaged[topic] {
			s.t.Errorf("the healthy topic %s is %q on east", topic, got)
		}
	}
	s.repair()
	s.control("settle")
}

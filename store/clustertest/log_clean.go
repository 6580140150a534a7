package clustertest

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/lib/topicconfig"
	"github.com/clusterlink-go/clusterlink/store"
)

var topicDefaults = topicconfig.Defaults()

// forever is the duration of a config that is -1.
const forever = time.Duration(math.MaxInt64)

func (t *topic) hasPolicy(policy string) bool {
	value, set := t.Configs["cleanup.policy"]
	if !set {
		value = topicDefaults["cleanup.policy"]
	}
	return slices.Contains(text.List(value), policy)
}

// number returns a config, or its default if it is no number.
func (t *topic) number(key string) int64 {
	n, err := strconv.ParseInt(cmp.Or(strings.TrimSpace(t.Configs[key]), topicDefaults[key]), 10, 64)
	if err != nil {
		n, _ = strconv.ParseInt(topicDefaults[key], 10, 64) // can't fail: tests use each default
	}
	return n
}

// retention returns the limits that the configs set. Simulated records have no size, so retention.bytes removes none.
func (t *topic) retention() *store.Retention {
	if !t.hasPolicy("delete") {
		return &store.Retention{Millis: -1, Bytes: -1}
	}
	return &store.Retention{Millis: t.number("retention.ms"), Bytes: t.number("retention.bytes")}
}

// duration returns a config in milliseconds.
func (t *topic) duration(key string) time.Duration {
	ms := t.number(key)
	if ms < 0 || ms > forever.Milliseconds() {
		return forever
	}
	return time.Duration(ms) * time.Millisecond
}

// cleanLogs does the retention and the compaction of all topics. It comes after the duties of all clusters, so a
// mirror topic that keeps up misses nothing.
func (s *stepper) cleanLogs() {
	w := s.w
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.kafkaLogs {
		return
	}

	for _, n := range w.order {
		if n.down {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(n.topics)) {
			removed := n.topics[name].clean(w.now, !n.followsStart(name))
			if removed == 0 {
				continue
			}
			a := Action{At: w.now, Cluster: n.id, Topic: name, What: CleanLog, Detail: fmt.Sprint(recordCount(removed), " removed")}
			w.note(&a)
			s.done = append(s.done, a)
		}
	}
}

// clean returns the number of offsets that it has removed or made gaps.
func (t *topic) clean(now time.Time, ownRetention bool) (removed int64) {
	expires, compacted := ownRetention && t.hasPolicy("delete"), t.hasPolicy("compact")
	if !expires && !compacted {
		return 0
	}

	retained := now.Add(-t.duration("retention.ms"))
	dirty, tombstones := now.Add(-t.duration("min.compaction.lag.ms")), now.Add(-t.duration("delete.retention.ms"))
	for i := range t.Partitions {
		p := &t.Partitions[i]
		if expires {
			removed += p.trim(p.since(retained))
		}
		if compacted {
			removed += p.compact(min(p.stable(), p.since(dirty)), p.since(tombstones))
		}
	}
	return removed
}

// compact keeps only the last record of each key below the offset dirty, and none of an aborted transaction. Below the
// offset young, it also removes tombstones, and markers whose records are gone. It returns how many it has removed.
func (p *partition) compact(dirty, young int64) (removed int64) {
	runs := p.splitAt(dirty, young)

	// kept has for each run the first offset that stays.
	kept := make([]int64, len(runs))
	outcomes, newer := map[string]Kind{}, map[string]bool{}
	for i, r := range slices.Backward(runs) {
		switch {
		case r.Kind.isMarker():
			outcomes[r.Transaction] = r.Kind
		case r.End > dirty, r.Kind == Gap:
		case outcomes[r.Transaction] == AbortMarker, newer[r.Key]:
			kept[i] = r.End
		case r.Kind == Tombstone && r.End <= young:
			kept[i], newer[r.Key] = r.End, true
		case r.Key != "":
			kept[i], newer[r.Key] = r.End-1, true
		}
	}

	p.Runs = nil
	hasRecords := map[string]bool{}
	for i, r := range runs {
		if r.Kind.isMarker() && r.End <= min(dirty, young) && !hasRecords[r.Transaction] {
			kept[i] = r.End
		}
		if gap := kept[i] - p.end(); gap > 0 {
			removed += gap
			p.extend(kept[i], content{Writer: r.Writer, Kind: Gap})
		}
		if r.End > p.end() {
			hasRecords[r.Transaction] = !r.Kind.isMarker()
			p.extend(r.End, r.content)
		}
	}
	return removed
}

// splitAt returns the runs, of which one ends at each of these offsets that is inside the log.
func (p *partition) splitAt(offsets ...int64) []run {
	runs := slices.Clone(p.Runs)
	for _, offset := range offsets {
		i := slices.IndexFunc(runs, func(r run) bool { return r.End >= offset })
		if offset > p.Start && i >= 0 && runs[i].End > offset {
			runs = slices.Insert(runs, i, run{offset, runs[i].content})
		}
	}
	return runs
}

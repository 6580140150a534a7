package clustertest

import (
	"cmp"
	"fmt"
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
		var cleaned []Action
		for name, t := range n.topics {
			if removed := t.clean(w.now, func() bool { return n.followsStart(name) }); removed > 0 {
				cleaned = append(cleaned, Action{At: w.now, Cluster: n.id, Topic: name, What: CleanLog, Detail: fmt.Sprint(recordCount(removed), " removed")})
			}
		}

		slices.SortFunc(cleaned, func(a, b Action) int { return strings.Compare(a.Topic, b.Topic) })
		for i := range cleaned {
			w.note(&cleaned[i])
		}
		s.done = append(s.done, cleaned...)
	}
}

// cleaning has the parsed configs for retention and compaction.
type cleaning struct {
	expires, compacts                            bool
	retention, compactionLag, tombstoneRetention time.Duration
}

// clean returns the number of offsets that it has removed or made gaps. followsStart is slow, so it is called only if
// records are old enough to expire.
func (t *topic) clean(now time.Time, followsStart func() bool) (removed int64) {
	if t.cleaning == nil {
		t.cleaning = &cleaning{
			expires: t.hasPolicy("delete"), compacts: t.hasPolicy("compact"), retention: t.duration("retention.ms"),
			compactionLag: t.duration("min.compaction.lag.ms"), tombstoneRetention: t.duration("delete.retention.ms"),
		}
	}

	c := t.cleaning
	for i := range t.Partitions {
		p := &t.Partitions[i]
		if retained := p.since(now.Add(-c.retention)); c.expires && retained > p.Start && !followsStart() {
			removed += p.trim(retained)
		}
		if !c.compacts {
			continue
		}
		due := compaction{p.Start, p.end(), p.since(now.Add(-c.compactionLag)), p.since(now.Add(-c.tombstoneRetention))}
		if due != p.compacted {
			removed += p.compact(min(p.stable(), due.dirty), due.young)
			p.compacted = due
		}
	}
	return removed
}

// compaction has the offsets with which a log is compacted. To repeat it removes nothing more.
type compaction struct{ start, end, dirty, young int64 }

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

package kvtest

import (
	"fmt"
	"math"
	"slices"

	"github.com/clusterlink-go/clusterlink/store/internal/kvutil"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// The cases of this file run on samples: awkward keys, awkward values, many records or many bytes.

func readEachStage(l *ledger, data []kv.Op) {
	for i, stage := range stages(data) {
		l.write(stage)
		if i == 1 || i == 2 { // all are present, and then every second one is deleted
			l.wantGets(keysOf(data))
		}
		l.wantAll()
	}
}

// getAllOf reads batches in the order of the keys and in a drawn one, with absent and repeated keys.
func getAllOf(l *ledger, data []kv.Op) {
	l.write(data)
	keys := keysOf(data)
	l.wantBatch(keys)

	l.write(stages(data)[2])
	keys = append(keys, keys[0], keys[1], keys[1], "absent")
	l.rand.Shuffle(len(keys), func(i, j int) { keys[i], keys[j] = keys[j], keys[i] })
	for _, n := range []int{len(keys), l.MaxOps(), l.MaxOps() + 1, 1} {
		l.wantBatch(keys[:min(n, len(keys))])
	}
}

// noChangeOf deletes keys that never existed beside similar ones that do, and then keys that were deleted.
func noChangeOf(l *ledger, data []kv.Op) {
	for _, stage := range stages(data)[:3] {
		l.write(stage)
		l.write(slices.DeleteFunc(deletesOf(data), func(op kv.Op) bool { return l.records[op.Key].Revision != 0 }))
		l.wantAll()
	}
}

// conditionsOf tries the condition that is met on each key, and some that are not.
func conditionsOf(l *ledger, data []kv.Op) {
	keys := keysOf(data)
	for _, stage := range stages(data) {
		l.write(stage)
		l.wantConditionsMet(keys)
	}

	for i, key := range keys {
		if len(key) == 2 && key[0] == 'x' && i%16 > 0 { // a few of the keys that differ in one byte
			continue
		}
		unmet := kv.Condition{Key: key}
		if l.records[key].Revision == 0 {
			unmet.Revision = l.records[keys[(i+2)%len(keys)]].Revision + kv.Revision(i%2)
			unmet.Revision = max(unmet.Revision, 1)
		}
		t := kv.Txn{If: []kv.Condition{unmet}, Ops: [][]kv.Op{{set(key, "wrong")}, {del(key)}, nil}[i%3]}
		l.refuse(t, kv.ErrConflict, fmt.Sprint("whose key is at revision ", l.records[key].Revision))
	}
	l.wantAll()
}

// deleteMost leaves long runs of deleted keys before, between and after two records, and then none.
func deleteMost(l *ledger, data []kv.Op) {
	l.write(data)
	first, second := len(data)-40, len(data)-20
	l.write(deletesOf(slices.Concat(data[:first], data[first+1:second], data[second+1:])))
	for _, limit := range []int{1, 2, beyondPage} {
		l.wantPages(kv.Range{Limit: limit})
	}

	l.put(del(data[first].Key), del(data[second].Key))
	l.wantPages(kv.Range{Limit: 1})
	l.put(data[0])
	l.wantPages(kv.Range{Limit: 1})
}

// scanEachBound uses each awkward key as a bound and as a prefix.
func scanEachBound(l *ledger, data []kv.Op) {
	l.write(data)
	l.wantPages(kv.Range{Limit: 1})
	l.write(stages(data)[2])

	keys := awkwardKeys()
	for i, key := range keys {
		l.wantFirstPage(kv.Range{From: key, To: kv.PrefixEnd(key), Limit: beyondPage})
		l.wantFirstPage(kv.Range{From: key, Limit: 2})
		l.wantFirstPage(kv.Range{From: keys[max(i-3, 0)], To: key, Limit: 3})
		l.wantFirstPage(kv.Range{From: key, To: []string{key, key + "\x00", keys[l.rand.IntN(len(keys))]}[i%3], Limit: 1})
	}
	l.wantFirstPage(kv.Range{To: "\x00", Limit: 1})
	l.wantFirstPage(kv.Range{From: "a", To: "\x00", Limit: 1})
}

// scanEachLimit reads with the limits of the store and of engines, and with those that overflow.
func scanEachLimit(l *ledger, data []kv.Op) {
	l.write(data)
	n := len(data)
	for _, limit := range []int{kvutil.LargestPage, n - 1, n, math.MaxInt} {
		l.wantPages(kv.Range{Limit: limit})
	}

	some := min(n, kvutil.LargestPage) // a range that ends with a full page, before other records
	l.wantPages(kv.Range{From: data[1].Key, To: data[some-1].Key, Limit: some - 2})
	for _, limit := range []int{100, 128, 256, 500, 512, 1000, 1001, 1024} {
		if limit < n {
			l.wantFirstPage(kv.Range{Limit: limit})
			l.wantFirstPage(kv.Range{From: data[n-limit].Key, Limit: limit})
		}
	}
	for _, limit := range []int{1 << 16, 1<<16 + 1, math.MaxInt32, math.MaxInt/2 + 2} {
		l.wantPages(kv.Range{From: data[n-3].Key, Limit: limit})
	}
}

// snapshotEachStage begins a scan after each stage, and reads its other pages after the next two stages.
func snapshotEachStage(l *ledger, data []kv.Op) {
	type snapshot struct {
		rest    kv.Range
		records []kv.Record
	}
	var open []snapshot
	readPages := func(s *snapshot, pages int) {
		for range pages {
			p, err := l.scanFull(l.ctx, s.rest)
			if l.mayBeCompacted(err) {
				return
			}
			if err != nil {
				l.fail("Scan(%s) returns error %v", rangeText(s.rest), err)
			}
			l.checkPage(s.rest, p, s.records)
			if !p.More {
				return
			}
			s.rest = nextRange(s.rest, p)
			s.rest.Limit = max(len(data)/8, len(data)-len(data)%kvutil.LargestPage)
		}
	}

	life := stages(data)
	for _, stage := range append(life[:3:3], deletesOf(data)) {
		l.write(stage)
		for i := range open {
			readPages(&open[i], 1)
		}
		r := kv.Range{Limit: 1}
		if p := l.wantFirstPage(r); p.More {
			r.At = p.At
			open = append(open, snapshot{nextRange(r, p), l.sorted()})
		}
		if len(open) > 1 {
			readPages(&open[0], len(data))
			open = open[1:]
		}
	}
	readPages(&open[0], len(data))
}

// compactEachStage requires that a compaction drops nothing but history.
func compactEachStage(l *ledger, data []kv.Op) {
	for _, stage := range append(stages(data), deletesOf(data)) {
		before := l.newest
		l.write(stage)
		l.compact()
		l.wantAll()
		l.wantConditionsMet(keysOf(data[:min(len(data), 4*l.MaxOps())]))
		if !l.caps.NoWatch {
			l.wantCompacted(data[0].Key, before)
		}
	}
	l.put(data[0])
	l.wantGets(keysOf(data[:2]))
}

// watchEachStage has a watch that runs during the stages, a slow one, and some that begin afterwards.
func watchEachStage(l *ledger, data []kv.Op) {
	l.put(data[0])
	running := []*follower{l.startWatch("", l.start, quickConsumer), l.startWatch("", l.start, slowConsumer)}
	running[1].wantChanges()
	for _, stage := range stages(data) {
		l.write(stage)
		running[0].wantChanges()
	}

	rare := data[len(data)-1].Key
	l.markEnds("", rare)
	middle := l.changes[len(l.changes)/2].Revision
	l.wantLastChanges(append(running,
		l.startWatch("", l.start, quickConsumer), l.startWatch("", middle, quickConsumer), l.startWatch(rare, l.start, quickConsumer))...)
}

// watchBacklogOf has a watch that is blocked while a sample is written, and one that begins afterwards.
func watchBacklogOf(l *ledger, data []kv.Op) {
	l.put(data[0])
	slow := l.startWatch("", l.start, slowConsumer)
	slow.wantChanges()
	l.write(data)
	l.markEnds("")
	l.wantLastChanges(slow, l.startWatch("", l.start, quickConsumer))
}

// watchEachPrefix uses each awkward key as a prefix, for changes that are committed before and while the watch runs.
func watchEachPrefix(e *env) {
	l := newLedger(e)
	data := e.withSmallValues(awkwardKeys())
	for prefixes := range slices.Chunk(awkwardKeys(), crowd) {
		from := l.newest
		l.write(data)
		l.markEnds(prefixes...)
		followers := l.startWatches(prefixes, from, quickConsumer)
		l.wantChangesOf(followers)

		l.write(data)
		l.write(deletesOf(data))
		l.markEnds(prefixes...)
		l.wantLastChanges(followers...)
	}
}

// isolationOf overwrites each value after its Commit, and keeps all results while the records change.
func isolationOf(l *ledger, data []kv.Op) {
	for part := range slices.Chunk(data, 2) {
		if len(part) == 2 && len(part[0].Value)+len(part[1].Value) > kv.MaxTxnBytes/2 {
			l.putAndOverwrite(part[0])
			part = part[1:]
		}
		l.putAndOverwrite(part...)
	}
	l.wantAll()

	want, keys := l.sorted(), keysOf(data)
	held := map[string][]kv.Record{"Scan": l.scan(kv.Range{Limit: len(data)}).Records}
	for _, key := range keys {
		held["Get"] = append(held["Get"], l.get(key))
	}
	var err error
	if held["GetAll"], err = kv.GetAll(l.ctx, l.Backend, keys); err != nil {
		l.fail("GetAll returns error %v", err)
	}
	if !l.caps.NoWatch {
		err := l.watch("", l.start, func(c kv.Change) bool {
			held["Watch"] = append(held["Watch"], kv.Record{Key: c.Key, Value: c.Value, Revision: c.Revision})
			return len(held["Watch"]) < len(data)
		})
		if err != nil && !l.mayBeCompacted(err) {
			l.fail("Watch returns error %v", err)
		}
	}

	sameSizes := slices.Clone(data)
	for i, op := range data {
		sameSizes[i].Value = l.drawBytes(len(op.Value))
	}
	for _, stage := range [][]kv.Op{sameSizes, stages(data)[2]} {
		l.write(stage)
		l.wantAll()
		l.wantGets(keys)
		l.wantBatch(keys)
	}
	for _, call := range []string{"Get", "GetAll", "Scan", "Watch"} {
		if d := recordsDifference(held[call], want[:min(len(held[call]), len(want))]); d != "" {
			l.fail("after further calls, the earlier result of %s has %s", call, d)
		}
	}
}

// putAndOverwrite commits a copy of ops, which the backend must neither modify nor keep.
func (l *ledger) putAndOverwrite(ops ...kv.Op) {
	l.Helper()
	passed := slices.Clone(ops)
	for i := range passed {
		passed[i].Value = slices.Clone(ops[i].Value)
	}
	l.note(kv.Txn{Ops: ops}, l.must(passed...))

	for i, op := range passed {
		if op.Key != ops[i].Key || !slices.Equal(op.Value, ops[i].Value) {
			l.fail("Commit modifies its operation on %s", quote(ops[i].Key))
		}
		for j := range op.Value {
			op.Value[j]++
		}
		passed[i] = del("overwritten")
	}
}

// durableSamples opens a store again when it has all samples, when it has no records any more, and after a compaction.
func durableSamples(e *env) {
	l := newLedger(e)
	few := slices.Concat(anyKeys(e), anyValues(e))
	many := onePage(e)
	l.write(many)
	for _, stage := range stages(few)[:3] {
		l.write(stage)
	}
	r := kv.Range{Limit: 1}
	p := l.wantFirstPage(r)
	paged := l.sorted()
	l.write(stages(few)[3])
	l.refuse(kv.Txn{If: []kv.Condition{{Key: many[0].Key}}, Ops: []kv.Op{set("rejected", "")}}, kv.ErrConflict, "whose key exists")
	lease, hasLeases := l.grant(longTTL)

	l.reopen()
	l.wantAll()
	l.wantGets(keysOf(few))
	l.wantConditionsMet(keysOf(few))
	if hasLeases {
		l.wantNotGrantedAgain(lease)
	}
	if !l.caps.NoSnapshots {
		l.wantPageOrCompacted(kv.Range{From: nextRange(r, p).From, Limit: 2 * beyondPage, At: p.At}, paged)
	}
	l.wantHistoryOrCompacted(l.start, p.At)

	l.write(deletesOf(slices.Concat(few, many, []kv.Op{del("~end")})))
	newest := l.newest
	l.reopen()
	l.wantAll()
	if l.caps.Compact != nil {
		l.compact()
		l.reopen()
		l.wantAll()
	}
	l.wantHistoryOrCompacted(l.start, newest-1, newest)
}

// wantHistoryOrCompacted commits once more, and requires that watches from some revisions skip nothing.
func (l *ledger) wantHistoryOrCompacted(revisions ...kv.Revision) {
	l.Helper()
	l.markEnds("")
	if l.caps.NoWatch {
		return
	}
	for _, from := range revisions {
		f := l.startWatch("", from, quickConsumer)
		f.wantChangesOrCompacted()
		f.stop()
	}
}

package kvtest

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// oddKeys are in byte order.
var oddKeys = []string{
	"\x00", "\x00\x00", "\n", " ", "%", "/", "//", "A", "B", "a", "a\x00", "a\x00b", "a ", "a/", "a/b", "aa", "b",
	"z", "~", "\x7f", "\x80", "ü", "\xfe", "\xff", "\xff\xff",
}

func keysBytes(e *env) {
	for i, key := range slices.Backward(oddKeys) {
		e.must(set(key, fmt.Sprint("value ", i)))
	}
	var want []string
	for i, key := range oddKeys {
		want = append(want, key, fmt.Sprint("value ", i))
		if got := e.get(key); got.Key != key || string(got.Value) != fmt.Sprint("value ", i) {
			e.fail("Get(%q) returns %s, want value %d", key, recordText(got), i)
		}
	}
	e.wantPage(kv.Range{Limit: 100}, false, want...)
}

func keysPrefixEnd(e *env) {
	for _, key := range oddKeys {
		e.must(set(key, key))
	}
	for _, prefix := range []string{"", "a", "a/", "\x00", "\xff", "\xfe"} {
		var want []string
		for _, key := range oddKeys {
			if strings.HasPrefix(key, prefix) {
				want = append(want, key, key)
			}
		}
		e.wantPage(kv.Range{From: prefix, To: kv.PrefixEnd(prefix), Limit: 100}, false, want...)
	}
}

func getNewest(e *env) {
	for i := range 5 {
		value := fmt.Sprint("value ", i)
		rev := e.must(set("key", value))
		e.wantRecord("key", value, rev)
		e.must(set("other", value)) // writing another key does not change it
		e.wantRecord("key", value, rev)
	}
}

func getAbsent(e *env) {
	e.wantAbsent("key")
	rev := e.must(set("key", "value"))
	for _, key := range []string{"ke", "key\x00", "keyy", "Key", "j", "l"} {
		e.wantAbsent(key)
	}
	e.wantRecord("key", "value", rev)
}

func getEmptyValue(e *env) {
	rev := e.must(set("empty", ""), kv.Op{Key: "nil"})
	e.wantRecord("empty", "", rev)
	e.wantRecord("nil", "", rev)
	e.wantPage(kv.Range{Limit: 10}, false, "empty", "", "nil", "")
}

// getAll: a batch has the same records as Get for each of its keys, whether the backend
// is a [kv.BatchGetter] or not.
func getAll(e *env) {
	var keys []string
	var ops []kv.Op
	for i := range 2 * e.MaxOps() {
		key := fmt.Sprint("key ", i)
		if i%3 > 0 {
			ops = append(ops, set(key, strings.Repeat("x", i%3-1))) // every second value is empty
		}
		keys = append(keys, key)
	}
	newLedger(e).write(ops)
	keys = append(keys, keys[1], keys[1], keys[0])
	for _, keys := range [][]string{keys, keys[:1], nil} {
		got, err := kv.GetAll(e.ctx, e.Backend, keys)
		if err != nil || len(got) != len(keys) {
			e.fail("GetAll of %d keys returns %d records and error %v", len(keys), len(got), err)
		}
		for i, key := range keys {
			if want := e.get(key); recordText(got[i]) != recordText(want) || (got[i].Value == nil) != (want.Value == nil) {
				e.fail("GetAll returns %s, and Get(%q) %s", recordText(got[i]), key, recordText(want))
			}
		}
	}
	_, err := kv.GetAll(e.ctx, e.Backend, []string{"key 1", ""})
	e.wantError(err, kv.ErrMisuse, "reading the empty key, with GetAll if the backend has it,")
	ctx, cancel := context.WithCancel(e.ctx)
	cancel()
	_, err = kv.GetAll(ctx, e.Backend, keys)
	e.wantError(err, context.Canceled, "reading under a context that is done")
}

func revisionNext(e *env) {
	newest := e.all().At
	if newest != 0 && !e.caps.SharedRevisions {
		e.fail("a new store is at revision %d", newest)
	}
	for i, ops := range [][]kv.Op{
		{set("a", "1")},
		{set("a", "1")}, // writing the same value counts as a write
		{set("b", "1"), set("c", "1")},
		{del("a")},
		{set("a", "2"), del("b")},
		{del("a"), del("absent")},
		{del("c")},
		{set("c", "3")},
	} {
		rev := e.must(ops...)
		e.wantNext(rev, newest)
		if at := e.all().At; at != rev && !e.caps.SharedRevisions {
			e.fail("after Commit %d returned revision %d a scan is at %d", i, rev, at)
		}
		newest = rev
	}
}

func revisionOneATxn(e *env) {
	old := e.must(set("old", "1"))
	rev := e.must(set("a", "1"), set("b", "2"), set("c", "3"))
	for i, key := range []string{"a", "b", "c"} {
		e.wantRecord(key, fmt.Sprint(i+1), rev)
	}
	e.wantRecord("old", "1", old)
	for _, rec := range e.all().Records {
		if want := max(old, rev); rec.Key != "old" && rec.Revision != want {
			e.fail("Scan returns %s, but revision %d wrote it", recordText(rec), want)
		}
	}
}

func noChange(e *env) {
	idle := func(what string, newest kv.Revision, t kv.Txn) {
		e.Helper()
		before := e.all()
		if rev := e.mustTxn(t); rev != newest && !e.caps.SharedRevisions {
			e.fail("Commit of %s returns revision %d, the newest is %d", what, rev, newest)
		}
		e.unchanged(before, "Commit of "+what)
	}
	idle("an empty transaction in a new store", e.all().At, kv.Txn{})
	rev := e.must(set("a", "1"))
	idle("nothing", rev, kv.Txn{})
	idle("deletes of absent keys", rev, kv.Txn{Ops: []kv.Op{del("b"), del("c")}})
	idle("a condition alone", rev, kv.Txn{If: []kv.Condition{{Key: "a", Revision: rev}}})
	e.wantNext(e.must(set("a", "2")), rev)
}

func noChangeConditions(e *env) {
	rev := e.must(set("a", "1"))
	e.mustFail(kv.Txn{If: []kv.Condition{{Key: "a", Revision: rev + 1}}}, kv.ErrConflict)
	e.mustFail(kv.Txn{If: []kv.Condition{{Key: "a"}}, Ops: []kv.Op{del("absent")}}, kv.ErrConflict)
}

func atomicAll(e *env) {
	e.must(set("b", "old"), set("d", "old"))
	rev := e.must(set("a", "1"), del("b"), set("c", "3"), del("d"), set("e", "5"))
	e.wantPage(kv.Range{Limit: 10}, false, "a", "1", "c", "3", "e", "5")
	for i, key := range []string{"a", "c", "e"} {
		e.wantRecord(key, fmt.Sprint(2*i+1), rev)
	}
	e.wantAbsent("b")
	e.wantAbsent("d")
}

func conditionRevision(e *env) {
	first := e.must(set("key", "1"))
	e.must(set("other", "1"))
	second := e.mustTxn(kv.Txn{If: []kv.Condition{{Key: "key", Revision: first}}, Ops: []kv.Op{set("key", "2")}})
	e.wantRecord("key", "2", second)
	for _, wrong := range []kv.Revision{0, first, second - 1, second + 1, second + 100} {
		e.mustFail(kv.Txn{If: []kv.Condition{{Key: "key", Revision: wrong}}, Ops: []kv.Op{set("key", "wrong")}}, kv.ErrConflict)
	}
	third := e.mustTxn(kv.Txn{If: []kv.Condition{{Key: "key", Revision: second}}, Ops: []kv.Op{del("key")}})
	e.wantNext(third, second)
	e.wantAbsent("key")
}

func conditionAbsent(e *env) {
	rev := e.mustTxn(kv.Txn{If: []kv.Condition{{Key: "key"}}, Ops: []kv.Op{set("key", "1")}})
	e.wantRecord("key", "1", rev)
	e.mustFail(kv.Txn{If: []kv.Condition{{Key: "key"}}, Ops: []kv.Op{set("key", "2")}}, kv.ErrConflict)
	e.must(del("key"))
	e.mustFail(kv.Txn{If: []kv.Condition{{Key: "key", Revision: rev}}, Ops: []kv.Op{set("key", "2")}}, kv.ErrConflict)
	e.wantRecord("key", "3", e.mustTxn(kv.Txn{If: []kv.Condition{{Key: "key"}}, Ops: []kv.Op{set("key", "3")}}))
}

func conditionEach(e *env) {
	a := e.must(set("a", "1"))
	b := e.must(set("b", "1"))
	right := []kv.Condition{{Key: "a", Revision: a}, {Key: "b", Revision: b}, {Key: "c"}}
	wrong := []kv.Condition{{Key: "a", Revision: b}, {Key: "b", Revision: a}, {Key: "c", Revision: a}}
	for i := range right { // one wrong condition, at each position
		conds := slices.Clone(right)
		conds[i] = wrong[i]
		e.mustFail(kv.Txn{If: conds, Ops: []kv.Op{set("d", "1")}}, kv.ErrConflict)
	}
	e.mustFail(kv.Txn{
		If:  []kv.Condition{{Key: "a", Revision: a}, {Key: "a", Revision: b}},
		Ops: []kv.Op{set("d", "1")},
	}, kv.ErrConflict)
	e.wantRecord("d", "2", e.mustTxn(kv.Txn{If: right, Ops: []kv.Op{set("d", "2")}}))
}

// conditionOtherKey: conditions are checked before the operations, and may name keys
// that the transaction does not write.
func conditionOtherKey(e *env) {
	guard := e.must(set("guard", "1"))
	e.mustTxn(kv.Txn{
		If:  []kv.Condition{{Key: "guard", Revision: guard}, {Key: "a"}},
		Ops: []kv.Op{set("a", "1"), del("guard")},
	})
	e.wantAbsent("guard")
	e.mustFail(kv.Txn{If: []kv.Condition{{Key: "guard", Revision: guard}}, Ops: []kv.Op{set("a", "2")}}, kv.ErrConflict)
}

func conflictUnchanged(e *env) {
	rev := e.must(set("a", "1"), set("b", "1"))
	e.mustFail(kv.Txn{
		If:  []kv.Condition{{Key: "a", Revision: rev}, {Key: "b", Revision: rev + 7}},
		Ops: []kv.Op{set("a", "2"), del("b"), set("c", "2")},
	}, kv.ErrConflict)
	end := e.must(set("end", ""))
	e.wantNext(end, rev)
	if e.caps.NoWatch {
		return
	}
	if got := e.follow("", rev, "end"); len(got) > 0 {
		e.fail("Watch yields changes of a rejected Commit: %s", changesText(got))
	}
}

func deleteAbsent(e *env) {
	e.must(set("a", "1"), set("b", "1"), set("c", "1"))
	e.must(del("b"))
	e.wantAbsent("b")
	e.wantPage(kv.Range{Limit: 10}, false, "a", "1", "c", "1")
	e.wantPage(kv.Range{Limit: 2}, false, "a", "1", "c", "1")
	e.must(del("a"), del("c"))
	e.wantPage(kv.Range{Limit: 10}, false)
}

func deleteAnew(e *env) {
	seen := map[kv.Revision]bool{}
	for i := range 4 {
		value := fmt.Sprint("life ", i)
		rev := e.must(set("key", value))
		if seen[rev] {
			e.fail("%q is written again at revision %d, which it had before", "key", rev)
		}
		for old := range seen {
			e.mustFail(kv.Txn{If: []kv.Condition{{Key: "key", Revision: old}}, Ops: []kv.Op{del("key")}}, kv.ErrConflict)
		}
		seen[rev] = true
		e.wantRecord("key", value, rev)
		e.must(del("key"))
		e.wantAbsent("key")
		e.must(set("other", "1")) // writing another key must not bring it back
		e.wantAbsent("key")
	}
}

// conditionEachState tries each kind of transaction with conditions that are nearly met, on a key in each state.
func conditionEachState(e *env) {
	l := newLedger(e)
	l.put(set("other", ""))
	for _, op := range []kv.Op{del("key"), set("key", "1"), set("key", "1"), set("key", ""), del("key"), {Key: "key"}} {
		before := l.met("key")
		l.apply(kv.Txn{If: []kv.Condition{before, before}, Ops: []kv.Op{op}})
		changed := l.newest
		l.put(set("other", ""))

		met := l.met("key")
		near := []kv.Revision{0, 1, before.Revision, changed, l.newest, l.newest + 1, met.Revision + 1<<32, met.Revision + 1<<63, math.MaxUint64}
		for _, rev := range slices.Compact(slices.Sorted(slices.Values(near))) {
			if rev == met.Revision {
				continue
			}
			unmet := kv.Condition{Key: "key", Revision: rev}
			for _, t := range []kv.Txn{
				{If: []kv.Condition{unmet}},
				{If: []kv.Condition{unmet}, Ops: []kv.Op{set("key", "1")}},
				{If: []kv.Condition{unmet}, Ops: []kv.Op{del("key")}},
				{If: []kv.Condition{unmet, met}, Ops: []kv.Op{del("other")}},
				{If: []kv.Condition{met, unmet}, Ops: []kv.Op{set("other", "wrong")}},
			} {
				l.refuse(t, kv.ErrConflict, fmt.Sprint("whose key is at revision ", met.Revision))
			}
		}
		l.wantAll()
	}
}

// conditionEachPlace has one condition that is not met, at each place of the longest list.
func conditionEachPlace(e *env) {
	l := newLedger(e)
	data := numbered(e.MaxOps()-1, "1")
	l.write(stages(data)[0])
	met := l.allMet(keysOf(data))

	for _, i := range places(len(met)) {
		t := kv.Txn{If: slices.Clone(met), Ops: []kv.Op{set("written", "wrong")}}
		t.If[i].Revision = 0
		if met[i].Revision == 0 {
			t.If[i].Revision = l.newest
		}
		l.refuse(t, kv.ErrConflict, fmt.Sprintf("whose condition %d is not met", i+1))
	}
	l.apply(kv.Txn{If: met, Ops: []kv.Op{set("written", "right")}})
	l.wantAll()
}

// places returns indexes of a list: both ends, and around the sizes of usual batches.
func places(n int) []int {
	all := []int{0, 1, 8, 16, 24, 25, 31, 32, 50, 63, 64, 99, 100, n / 2, n - 2, n - 1}
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(all))), func(i int) bool { return i < 0 || i >= n })
}

// conflictLarge rejects transactions with many operations or many bytes, beside a running watch.
func conflictLarge(e *env) {
	l := newLedger(e)
	data := numbered(e.MaxOps()-2, "old")
	l.write(data)
	var running *follower
	if !e.caps.NoWatch {
		running = l.startWatch("", l.start, quickConsumer)
		running.wantChanges()
	}

	conditions := []kv.Condition{l.met(data[0].Key), {Key: data[1].Key}}
	for _, ops := range [][]kv.Op{
		numbered(len(data), "new"),
		deletesOf(data),
		{{Key: data[0].Key, Value: e.drawBytes(kv.MaxTxnBytes / 2)}, set("created", "")},
	} {
		l.refuse(kv.Txn{If: conditions, Ops: ops}, kv.ErrConflict, "whose second condition is not met")
		l.wantGets(keysOf(ops[:2]))
		l.markEnds("")
		l.wantAll()
	}
	if running != nil {
		l.wantLastChanges(running, l.startWatch("", l.start, quickConsumer))
	}
}

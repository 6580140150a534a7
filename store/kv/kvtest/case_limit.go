package kvtest

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

func misuseTwice(e *env) {
	e.must(set("a", "1"))
	many := []kv.Op{}
	for i := range 40 {
		many = append(many, set(fmt.Sprint("key ", i), "1"))
	}
	for _, ops := range [][]kv.Op{
		{set("a", "2"), set("a", "3")},
		{set("a", "2"), del("a")},
		{del("a"), set("b", "2"), del("a")},
		{del("absent"), del("absent")},
		append(many, set("key 7", "2")),
	} {
		e.mustFail(kv.Txn{Ops: ops}, kv.ErrMisuse)
	}
}

func misuseEmptyKey(e *env) {
	e.must(set("a", "1"))
	e.mustFail(kv.Txn{Ops: []kv.Op{set("a", "2"), set("", "2")}}, kv.ErrMisuse)
	e.mustFail(kv.Txn{Ops: []kv.Op{del("")}}, kv.ErrMisuse)
	e.mustFail(kv.Txn{If: []kv.Condition{{}}, Ops: []kv.Op{set("a", "2")}}, kv.ErrMisuse)
	_, err := e.Get(e.ctx, "")
	e.wantError(err, kv.ErrMisuse, "Get of the empty key")
}

// misuseEachPlace has the wrong key at each place of the longest transaction, in each kind of entry.
func misuseEachPlace(e *env) {
	l := newLedger(e)
	data := numbered(e.MaxOps()-1, "old")
	l.write(data)
	for _, i := range places(len(data)) {
		for _, ops := range [][]kv.Op{numbered(len(data), "new"), deletesOf(data)} {
			for _, wrong := range []kv.Op{set(data[i].Key, "new"), del(data[i].Key)} {
				l.refuse(kv.Txn{Ops: append(slices.Clip(ops), wrong)}, kv.ErrMisuse, fmt.Sprintf("whose last key is also in operation %d", i+1))
			}
			ops[i].Key = ""
			l.refuse(kv.Txn{Ops: ops}, kv.ErrMisuse, fmt.Sprintf("whose operation %d has the empty key", i+1))
		}

		t := kv.Txn{If: l.allMet(keysOf(data))}
		t.If[i] = kv.Condition{}
		l.refuse(t, kv.ErrMisuse, fmt.Sprintf("whose condition %d has the empty key", i+1))
	}
	for _, key := range awkwardKeys() {
		l.refuse(kv.Txn{Ops: []kv.Op{set(key, "1"), del(key)}}, kv.ErrMisuse, "which has one key twice")
	}
	l.wantAll()
}

func misuseScanLimit(e *env) {
	e.must(set("a", "1"))
	for _, limit := range []int{0, -1, math.MinInt} {
		for _, r := range []kv.Range{{Limit: limit}, {From: "z", Limit: limit}, {From: "a", To: "a", Limit: limit}} {
			_, err := e.Scan(e.ctx, r)
			e.wantError(err, kv.ErrMisuse, "Scan(%s)", rangeText(r))
		}
	}
}

func limitsOps(e *env) {
	n := e.MaxOps()
	if n < 64 {
		e.fail("MaxOps is %d", n)
	}
	txn := func(conds, ops int) kv.Txn {
		var t kv.Txn
		for i := range conds {
			t.If = append(t.If, kv.Condition{Key: fmt.Sprint("absent ", i)})
		}
		for i := range ops {
			t.Ops = append(t.Ops, set(fmt.Sprint("key ", i), fmt.Sprint(conds)))
		}
		return t
	}
	e.mustTxn(txn(0, n))
	e.mustTxn(txn(n/2, n-n/2))
	e.mustTxn(txn(n, 0))
	if got := len(e.all().Records); got != n {
		e.fail("a transaction of %d operations wrote %d records", n, got)
	}
	e.mustFail(txn(0, n+1), kv.ErrTooLarge)
	e.mustFail(txn(n/2, n-n/2+1), kv.ErrTooLarge)
	e.mustFail(txn(n+1, 0), kv.ErrTooLarge)
	e.mustFail(txn(0, 20*n), kv.ErrTooLarge)
}

func limitsKey(e *env) {
	long := strings.Repeat("k", kv.MaxKeyBytes)
	rev := e.must(set(long, "1"))
	e.wantRecord(long, "1", rev)
	e.mustTxn(kv.Txn{If: []kv.Condition{{Key: long, Revision: rev}}, Ops: []kv.Op{del(long)}})
	e.wantAbsent(long)
	e.mustFail(kv.Txn{Ops: []kv.Op{set("a", "1"), set(long+"k", "1")}}, kv.ErrTooLarge)
	e.mustFail(kv.Txn{Ops: []kv.Op{del(long + "k")}}, kv.ErrTooLarge)
	e.mustFail(kv.Txn{If: []kv.Condition{{Key: long + "k"}}, Ops: []kv.Op{set("a", "1")}}, kv.ErrTooLarge)
}

func limitsTxnBytes(e *env) {
	big := strings.Repeat("v", kv.MaxTxnBytes-1)
	rev := e.must(set("k", big))
	e.wantRecord("k", big, rev)
	half := strings.Repeat("v", kv.MaxTxnBytes/2-1)
	rev = e.must(set("k", half), set("l", half))
	e.wantRecord("l", half, rev)
	e.mustFail(kv.Txn{Ops: []kv.Op{set("a", "1"), set("k", big)}}, kv.ErrTooLarge)
	e.mustFail(kv.Txn{Ops: []kv.Op{set("k", big+"v")}}, kv.ErrTooLarge)
	e.mustFail(kv.Txn{Ops: []kv.Op{set("k", half), set("l", half+"v")}}, kv.ErrTooLarge)
	e.mustFail(kv.Txn{If: []kv.Condition{{Key: "a"}}, Ops: []kv.Op{set("k", big)}}, kv.ErrTooLarge)
}

// entryKinds are the kinds of entries that count towards the limits of a transaction.
var entryKinds = []struct {
	name string
	add  func(l *ledger, t *kv.Txn, key string)
}{
	{"writes", func(_ *ledger, t *kv.Txn, key string) { t.Ops = append(t.Ops, set(key, "")) }},
	{"conditions on records", addCondition},
	{"writes with conditions", func(l *ledger, t *kv.Txn, key string) {
		if len(t.If) < len(t.Ops) {
			addCondition(l, t, t.Ops[len(t.If)].Key)
		} else {
			t.Ops = append(t.Ops, set(key, ""))
		}
	}},
	{"deletes", addDelete},
	{"deletes of absent keys", addDelete},
	{"conditions on absent keys", addCondition},
}

func addCondition(l *ledger, t *kv.Txn, key string) { t.If = append(t.If, l.met(key)) }

func addDelete(_ *ledger, t *kv.Txn, key string) { t.Ops = append(t.Ops, del(key)) }

// limitsEachKind reaches each limit with each kind of entry, and exceeds it by one.
func limitsEachKind(e *env) {
	l := newLedger(e)
	for _, kind := range entryKinds {
		var t kv.Txn
		for _, op := range numbered(e.MaxOps(), "") {
			kind.add(l, &t, op.Key)
		}
		over := kv.Txn{If: slices.Clone(t.If), Ops: slices.Clone(t.Ops)}
		kind.add(l, &over, "one more")
		l.refuse(over, kv.ErrTooLarge, "which has MaxOps+1 "+kind.name)
		l.apply(t)

		for _, unit := range []string{"k", "ü", "\x00", "\xff"} {
			var longest, over kv.Txn
			kind.add(l, &over, longKey(unit, kv.MaxKeyBytes, "")+"k")
			l.refuse(over, kv.ErrTooLarge, "whose key has MaxKeyBytes+1 bytes")
			kind.add(l, &longest, longKey(unit, kv.MaxKeyBytes, ""))
			l.apply(longest)
		}
	}
	l.wantAll()

	for _, kind := range entryKinds {
		var t kv.Txn
		n := min(e.MaxOps()-1, kv.MaxTxnBytes/kv.MaxKeyBytes/2)
		for i := range n {
			kind.add(l, &t, longKey("k", kv.MaxKeyBytes, fmt.Sprint(i)))
		}
		rest := e.drawBytes(kv.MaxTxnBytes - n*kv.MaxKeyBytes)
		over := kv.Txn{If: t.If, Ops: append(slices.Clip(t.Ops), kv.Op{Key: "v", Value: rest})}
		l.refuse(over, kv.ErrTooLarge, "which has MaxTxnBytes+1 bytes with the keys of its "+kind.name)
		t.Ops = append(t.Ops, kv.Op{Key: "v", Value: rest[1:]})
		l.apply(t)
	}
	l.wantAll()

	full := numbered(e.MaxOps(), "")
	for i := range full {
		full[i].Value = e.drawBytes(kv.MaxTxnBytes/len(full) - len(full[i].Key))
	}
	l.put(full...)
	l.wantAll()
}

func isolationWriter(e *env) {
	value := []byte("value")
	ops := []kv.Op{{Key: "a", Value: value}, {Key: "b", Value: value}}
	rev := e.must(ops...)
	copy(value, "XXXXX")
	ops[0].Key = "c"
	e.wantRecord("a", "value", rev)
	e.wantRecord("b", "value", rev)
	e.wantPage(kv.Range{Limit: 10}, false, "a", "value", "b", "value")
	if e.caps.NoWatch {
		return
	}
	e.must(set("end", ""))
	for _, c := range e.follow("", rev-1, "end") {
		if string(c.Value) != "value" {
			e.fail("Watch returns %s, but %q was committed", changeText(c), "value")
		}
	}
}

func isolationReader(e *env) {
	rev := e.must(set("a", "value"), set("b", "value"))
	held := e.all().Records
	held = append(held, e.get("a"), e.get("b"))
	if !e.caps.NoWatch {
		e.must(set("end", ""))
		for _, c := range e.follow("", rev-1, "end") {
			held = append(held, kv.Record{Key: c.Key, Value: c.Value, Revision: c.Revision})
		}
	}
	for range 20 { // a backend that returned its own buffers would overwrite them now
		e.must(set("a", "XXXXX"), del("b"))
		e.get("a")
		e.all()
		e.must(del("a"), set("b", "YYYYY"))
		e.get("b")
		e.all()
	}
	for _, rec := range held {
		if string(rec.Value) != "value" {
			e.fail("a value read as %q is now %s", "value", recordText(rec))
		}
	}
}

package kvtest

import (
	"fmt"
	"math"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

func scanBounds(e *env) {
	e.must(set("a", "1"), set("b", "2"), set("c", "3"), set("d", "4"))
	for _, c := range []struct {
		from, to string
		want     []string
	}{
		{"", "", []string{"a", "1", "b", "2", "c", "3", "d", "4"}},
		{"b", "", []string{"b", "2", "c", "3", "d", "4"}},
		{"b\x00", "", []string{"c", "3", "d", "4"}},
		{"", "c", []string{"a", "1", "b", "2"}},
		{"b", "d", []string{"b", "2", "c", "3"}},
		{"b", "c\x00", []string{"b", "2", "c", "3"}},
		{"b", "b", nil},
		{"c", "b", nil},
		{"aa", "ab", nil},
		{"e", "", nil},
		{"", "a", nil},
	} {
		e.wantPage(kv.Range{From: c.from, To: c.to, Limit: 10}, false, c.want...)
	}
}

func scanLimit(e *env) {
	e.wantPage(kv.Range{Limit: 1}, false)
	e.must(set("a", "1"), set("b", "2"), set("c", "3"))
	e.wantPage(kv.Range{Limit: 1}, true, "a", "1")
	e.wantPage(kv.Range{Limit: 2}, true, "a", "1", "b", "2")
	e.wantPage(kv.Range{Limit: 3}, false, "a", "1", "b", "2", "c", "3")
	e.wantPage(kv.Range{Limit: 4}, false, "a", "1", "b", "2", "c", "3")
	e.wantPage(kv.Range{To: "c", Limit: 1}, true, "a", "1")
	e.wantPage(kv.Range{To: "c", Limit: 2}, false, "a", "1", "b", "2")
	e.wantPage(kv.Range{From: "b", Limit: 1}, true, "b", "2")
	e.wantPage(kv.Range{From: "c", Limit: 1}, false, "c", "3")
}

// scanOrder writes many records in a mixed order, and reads them in pages of several sizes.
func scanOrder(e *env) {
	const n = 400
	data := numbered(n, "1")
	newLedger(e).write(data)
	want := keysOf(data)
	for _, limit := range []int{1, 7, 100, n, n + 1} {
		var got []string
		r := kv.Range{Limit: limit}
		for {
			p := e.scan(r)
			for _, rec := range p.Records {
				got = append(got, rec.Key)
			}
			if !p.More || len(got) > n {
				break
			}
			if len(p.Records) > limit {
				e.fail("a page of Limit %d has %d records", limit, len(p.Records))
			}
			if len(p.Records) < limit {
				e.fail("pages of Limit %d have More after %d records, but no further record follows", limit, len(got))
			}
			r.From = got[len(got)-1] + "\x00"
		}
		if d := textsDifference("key", got, want); d != "" {
			e.fail("pages of %d have %s", limit, d)
		}
	}
}

func scanAt(e *env) {
	l := newLedger(e)
	for _, op := range []kv.Op{set("a", "1"), set("b", "1"), set("c", "1"), del("c"), del("a"), del("b")} {
		l.put(op)
		for _, r := range []kv.Range{{Limit: 10}, {Limit: 1}, {From: "z", Limit: 1}, {From: "b", To: "b", Limit: 1}, {From: "c", To: "b", Limit: 1}} {
			l.wantFirstPage(r)
		}
		if r := (kv.Range{Limit: 10, At: l.newest}); !e.caps.SharedRevisions && !e.caps.NoSnapshots {
			e.checkPage(r, e.scan(r), l.sorted())
		}
	}
}

func snapshotPages(e *env) {
	e.must(set("a", "1"), set("b", "2"), set("c", "3"), set("d", "4"))
	p := e.wantPage(kv.Range{Limit: 1}, true, "a", "1")
	revs := e.all().Records
	for i := range 200 {
		e.must(set("b", fmt.Sprint("new ", i)), set(fmt.Sprintf("b%03d", i), "new"))
	}
	e.must(del("c"), set("a", "new"))
	for range 2 { // a page can be read again
		got := e.wantPage(kv.Range{From: "a\x00", Limit: 2, At: p.At}, true, "b", "2", "c", "3")
		if got.At != p.At {
			e.fail("a page that was read at revision %d has At %d", p.At, got.At)
		}
		for i, rec := range got.Records {
			if !sameRecord(rec, revs[i+1]) {
				e.fail("at revision %d Scan returns %s, want %s", p.At, recordText(rec), recordText(revs[i+1]))
			}
		}
	}
	e.wantPage(kv.Range{From: "c\x00", Limit: 2, At: p.At}, false, "d", "4")
	e.wantPage(kv.Range{Limit: 9, At: p.At}, false, "a", "1", "b", "2", "c", "3", "d", "4")
	e.wantPage(kv.Range{From: "b199", Limit: 9}, false, "b199", "new", "d", "4")
}

func snapshotTwo(e *env) {
	e.must(set("a", "1"), set("b", "1"))
	first := e.wantPage(kv.Range{Limit: 1}, true, "a", "1")
	e.must(set("a", "2"), set("b", "2"))
	second := e.wantPage(kv.Range{Limit: 1}, true, "a", "2")
	e.must(del("a"), del("b"))
	e.wantPage(kv.Range{From: "b", Limit: 9, At: first.At}, false, "b", "1")
	e.wantPage(kv.Range{From: "b", Limit: 9, At: second.At}, false, "b", "2")
	e.wantPage(kv.Range{Limit: 9, At: first.At}, false, "a", "1", "b", "1")
	e.wantPage(kv.Range{From: "b", Limit: 9}, false)
}

// notReached commits something, and returns revisions that do not exist yet.
func (e *env) notReached() []kv.Revision {
	e.Helper()
	newest := e.must(set("a", "1"))
	const never = 1 << 40 // more than any test makes
	far := []kv.Revision{never, newest + 1<<32, math.MaxInt64, newest + 1<<63, math.MaxUint64}
	if e.caps.SharedRevisions {
		return far
	}
	return append(far, newest+1)
}

func compactedScanAhead(e *env) {
	for _, at := range e.notReached() {
		for _, r := range []kv.Range{{Limit: 1, At: at}, {From: "z", Limit: 1, At: at}} {
			_, err := e.Scan(e.ctx, r)
			e.wantError(err, kv.ErrCompacted, "Scan(%s), whose revision does not exist yet,", rangeText(r))
		}
	}
}

func compactedWatchAhead(e *env) {
	for _, from := range e.notReached() {
		e.wantCompacted("", from)
		e.wantCompacted("nothing", from)
	}
}

// wantCompacted requires that a watch yields ErrCompacted and nothing else.
func (e *env) wantCompacted(prefix string, from kv.Revision) {
	e.Helper()
	f := (&ledger{env: e}).startWatch(prefix, from, slowConsumer)
	c, err := f.receive()
	if err == nil {
		e.fail("%s, whose revision is not kept or does not exist yet, yields %s, want ErrCompacted", f, changeText(c))
	}
	e.wantError(err, kv.ErrCompacted, "%s, whose revision is not kept or does not exist yet,", f)
}

// compactedWatch compacts after each kind of change.
func compactedWatch(e *env) {
	l := newLedger(e)
	l.put(set("a", "1"))
	first := l.newest
	for _, op := range []kv.Op{set("b", "1"), set("b", "2"), del("b")} {
		l.put(set("a", "2"))
		l.put(op)
		newest := l.newest
		e.compact()
		l.put(set("c", "1"))
		l.markEnds("b")

		for _, from := range []kv.Revision{0, first, newest - 1} {
			e.wantCompacted("", from)
		}
		e.wantCompacted("b", newest-1)
		l.wantLastChanges(l.startWatches([]string{"", "b"}, newest, quickConsumer)...)
	}
}

// compactedWatchRunning compacts changes that a slow watch has not yielded yet. The watch may
// still yield them, or end with ErrCompacted, but must not skip any.
func compactedWatchRunning(e *env) {
	l := newLedger(e)
	l.put(set("key", ""))
	slow := l.startWatches([]string{"", "key"}, l.start, slowConsumer)
	l.wantChangesOf(slow)

	for i := range crowd {
		l.put(set(fmt.Sprint("key ", i), ""))
	}
	l.write(numbered(beyondPage, ""))
	l.put(del("key"))
	e.compact()
	l.markEnds("key")
	for _, f := range slow {
		f.wantChangesOrCompacted()
	}
}

// compactedScan commits each kind of change and compacts between two pages of a scan. The second page must be right, or
// fail with ErrCompacted.
func compactedScan(e *env) {
	l := newLedger(e)
	for _, ops := range [][]kv.Op{{set("b", "2"), del("c")}, {set("b", "2")}, {del("c")}, {set("d", "2")}, {del("b"), del("c"), del("d")}} {
		l.put(set("a", "1"), set("b", "1"), set("c", "1"))
		r := kv.Range{From: "b", Limit: 9, At: l.wantFirstPage(kv.Range{Limit: 1}).At}
		paged := l.sorted()
		l.put(ops...)
		e.compact()
		e.wantPageOrCompacted(r, paged)
	}
}

package kvtest_test

import (
	"context"
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

var (
	_ kvtest.TB = (*testing.T)(nil)
	_ kvtest.TB = (*testing.B)(nil)
	_ kvtest.TB = (*rapid.T)(nil)
)

func open(tb kvtest.TB) kv.Backend {
	s := memstore.New(nil)
	tb.Cleanup(func() { s.Close() })
	return s
}

// same is Reopen of a store that merely goes on.
func same(_ kvtest.TB, b kv.Backend) kv.Backend { return b }

// TestCheck: the reference passes, with all of the clauses, without a test.
func TestCheck(t *testing.T) {
	if err := checkInVirtualTime(t, open, kvtest.Caps{Compact: compact, Reopen: same}); err != nil {
		t.Error(err)
	}
}

// checkSome is Check at full size. Otherwise it runs only some clauses or cases.
func checkSome(t *testing.T, open func(kvtest.TB) kv.Backend, caps kvtest.Caps, some ...string) (err error) {
	if testsize.Full() {
		return checkInVirtualTime(t, open, caps)
	}
	synctest.Test(t, func(*testing.T) {
		for _, name := range some {
			err = errors.Join(err, firstFailure(name, open, caps))
		}
	})
	return err
}

func checkInVirtualTime(t *testing.T, open func(kvtest.TB) kv.Backend, caps kvtest.Caps) (err error) {
	synctest.Test(t, func(*testing.T) { err = kvtest.Check(open, caps) })
	return err
}

// TestCaps: what is declared as not supported is not asked for.
func TestCaps(t *testing.T) {
	var skipped []string
	caps := kvtest.Caps{
		NoSnapshots: true, NoWatch: true, SharedRevisions: true,
		Skipped: func(line string) { skipped = append(skipped, line) },
	}
	err := checkInVirtualTime(t, func(tb kvtest.TB) kv.Backend { return &poor{open(tb)} }, caps)
	if err != nil {
		t.Error(err)
	}
	if !slices.Contains(skipped, "SKIP C20 durable-reopen: not durable") || len(skipped) < 5 {
		t.Errorf("skipped in silence: %q", skipped)
	}
}

var errUnsupported = errors.New("unsupported")

const others = "\xff\xff\xff"

// poor has neither snapshots nor a watch, and others use up revisions.
type poor struct{ kv.Backend }

func (p *poor) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	if r.At != 0 && r.At < 1<<30 {
		return kv.Page{}, errUnsupported
	}
	page, err := p.Backend.Scan(ctx, r)
	page.Records = slices.DeleteFunc(page.Records, func(rec kv.Record) bool { return rec.Key == others })
	return page, err
}

// Commit has somebody else's write after it, of a key that is gone at once.
func (p *poor) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	rev, err := p.Backend.Commit(ctx, t)
	for _, gone := range []bool{false, true} {
		_, _ = p.Backend.Commit(context.WithoutCancel(ctx), kv.Txn{Ops: []kv.Op{{Key: others, Delete: gone}}})
	}
	return rev, err
}

// TestBrokenReopen: a store that comes back empty, or with its revisions counted
// anew, breaks the clause on durability.
func TestBrokenReopen(t *testing.T) {
	for name, reopen := range map[string]func(tb kvtest.TB, b kv.Backend) kv.Backend{
		"empty": func(tb kvtest.TB, _ kv.Backend) kv.Backend { return open(tb) },
		"revisions anew": func(tb kvtest.TB, b kv.Backend) kv.Backend {
			p, err := b.Scan(tb.Context(), kv.Range{Limit: 100})
			if err != nil {
				tb.Fatalf("%v", err)
			}
			again := open(tb)
			for _, r := range p.Records {
				if _, err := again.Commit(tb.Context(), kv.Txn{Ops: []kv.Op{{Key: r.Key, Value: r.Value}}}); err != nil {
					tb.Fatalf("%v", err)
				}
			}
			return again
		},
	} {
		err := firstFailure("C20", open, kvtest.Caps{Compact: compact, Reopen: reopen})
		if err == nil {
			t.Errorf("%s: the suite finds that C20 holds", name)
		}
	}
}

// TestPanic: a backend that panics fails the clause and not the program.
func TestPanic(t *testing.T) {
	err := checkSome(t, func(tb kvtest.TB) kv.Backend {
		return &broken{Store: open(tb).(*memstore.Store), get: func(*memstore.Store, context.Context, string) (kv.Record, error) {
			panic("ouch")
		}}
	}, kvtest.Caps{NoWatch: true}, "C2")
	if !slices.Contains(failedClauses(err), "C2") || !strings.Contains(err.Error(), "kvtest: C2 get-newest: panic: ouch") {
		t.Errorf("error %v", err)
	}
}

// TestClausesDocumented compares the clauses with the text of package kv's
// documentation, and demands a case of each.
func TestClausesDocumented(t *testing.T) {
	doc, err := os.ReadFile("../doc.go")
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	text := strings.ReplaceAll(string(doc), "\npackage kv", "\n//")
	for _, p := range strings.Split(text, "\n//\n") {
		p = strings.Join(strings.Fields(strings.ReplaceAll(p, "//", " ")), " ")
		if regexp.MustCompile(`^C\d+ `).MatchString(p) {
			want = append(want, p)
		}
	}
	var got []string
	for _, c := range kvtest.Clauses() {
		got = append(got, c.ID+" "+c.Name+": "+c.Rule)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the clauses are\n%s\nbut documented as\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	none := func(kvtest.TB) kv.Backend { panic("no store") }
	err = kvtest.Check(none, kvtest.Caps{Compact: compact, Reopen: same}) // every case fails
	cased := failedClauses(err)
	for _, c := range kvtest.Clauses() {
		if !slices.Contains(cased, c.ID) {
			t.Errorf("clause %s has no case", c.ID)
		}
	}
}

package kvtest

import (
	"fmt"
	"slices"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/lib/uniform"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// tries is the number of scripts if the test is not one of rapid.
const tries = 60

// modelRun runs random scripts on the backend and on a sorted map, and compares the results.
func modelRun(e *env) {
	gen := scripts()
	if t, ok := e.TB.(rapid.TB); ok {
		rapid.Check(t, func(t *rapid.T) {
			play(e, t, gen.Draw(t, "script"))
		})
		return
	}
	for seed := range tries {
		play(e, e.TB, gen.Example(seed))
	}
}

// play runs a script on a new backend.
func play(e *env, tb TB, script []step) {
	m := &model{ledger: newLedger(e.newEnv(tb, e.check))}
	for _, s := range script {
		if s.Scan != nil {
			m.scanStep(*s.Scan)
		} else {
			m.commitStep(s)
		}
	}
	m.finish(script)
}

// step is one step of a script: a page of a scan if Scan is set, otherwise a transaction. Scripts
// are data, so that a script can run on several backends.
type step struct {
	If   []guess
	Ops  []kv.Op
	Scan *pageStep
}

// guess is a condition whose revision is only known while a script runs.
type guess struct {
	Key string
	// Is chooses the revision that Key must have.
	Is guessed
}

// guessed chooses the revision in a [guess].
type guessed string

// The possible guesses: the current revision of the record, absence, an older revision, and a
// newer one.
const (
	right  guessed = "unchanged"
	absent guessed = "absent"
	stale  guessed = "stale"
	newer  guessed = "newer"
)

// pageStep reads a page. With Go it continues in the snapshot of the last page, if there is one.
type pageStep struct {
	From, To string
	Limit    int
	Go       bool
}

// String returns the step as text, for failures.
func (s step) String() string {
	if s.Scan != nil {
		return fmt.Sprintf("scan %s, Go %v", rangeText(kv.Range{From: s.Scan.From, To: s.Scan.To, Limit: s.Scan.Limit}), s.Scan.Go)
	}
	conditions := listText(s.If, func(g guess) string { return fmt.Sprintf("%s is %s", quote(g.Key), g.Is) })
	return fmt.Sprintf("commit %s if %s", txnText(kv.Txn{Ops: s.Ops}), conditions)
}

// GoString is like String; rapid uses it to print a failing script.
func (s step) GoString() string { return s.String() }

// scripts generates scripts, each over one group of similar keys.
func scripts() *rapid.Generator[[]step] {
	return rapid.Custom(func(t *rapid.T) []step {
		return scriptsOver(uniform.Pick(t, "keys", similarKeys...)).Draw(t, "steps")
	})
}

func scriptsOver(keys []string) *rapid.Generator[[]step] {
	key := rapid.SampledFrom(keys)
	op := rapid.Custom(func(t *rapid.T) kv.Op {
		k := key.Draw(t, "key")
		if rapid.IntRange(0, 3).Draw(t, "kind") == 3 {
			return del(k)
		}
		return kv.Op{Key: k, Value: rapid.SampledFrom(awkwardValues).Draw(t, "value")}
	})
	cond := rapid.Custom(func(t *rapid.T) guess {
		is := rapid.SampledFrom([]guessed{right, right, right, right, absent, stale, newer})
		return guess{Key: key.Draw(t, "key"), Is: is.Draw(t, "is")}
	})
	bound := rapid.OneOf(rapid.Just(""), key)
	either := rapid.Custom(func(t *rapid.T) step {
		if rapid.IntRange(0, 3).Draw(t, "kind") == 3 {
			return step{Scan: &pageStep{
				From: bound.Draw(t, "from"), To: bound.Draw(t, "to"),
				Limit: rapid.IntRange(1, 4).Draw(t, "limit"), Go: rapid.Bool().Draw(t, "go"),
			}}
		}
		return step{If: rapid.SliceOfN(cond, 0, 2).Draw(t, "if"), Ops: rapid.SliceOfN(op, 0, 4).Draw(t, "ops")}
	})
	return rapid.SliceOfN(either, 1, 30)
}

// model plays a script.
type model struct {
	*ledger
	// paged and pagedAt are the snapshot of the last page.
	paged   []kv.Record
	pagedAt kv.Revision
}

func (m *model) commitStep(s step) {
	t := kv.Txn{Ops: s.Ops}
	var want error
	var why string
	for _, g := range s.If {
		c := m.met(g.Key)
		switch g.Is {
		case absent:
			c.Revision = 0
		case stale:
			c.Revision = max(c.Revision, 1) - 1
		case newer:
			c.Revision++
		}
		if c != m.met(g.Key) {
			want, why = kv.ErrConflict, "where the store has "+conditionText(m.met(g.Key))
		}
		t.If = append(t.If, c)
	}
	keys := slices.Compact(slices.Sorted(slices.Values(keysOf(t.Ops))))
	if len(keys) < len(t.Ops) {
		want, why = kv.ErrMisuse, "which has one key twice"
	}

	if want != nil {
		m.refuse(t, want, why)
		return
	}
	m.apply(t)
	m.wantGets(keys)
}

func (m *model) scanStep(s pageStep) {
	r := kv.Range{From: s.From, To: s.To, Limit: s.Limit}
	records := m.sorted()
	if s.Go && m.paged != nil && !m.caps.NoSnapshots {
		r.At, records = m.pagedAt, m.paged
	}

	p := m.scan(r)
	m.checkPage(r, p, records)
	if p.More && len(p.Records) < r.Limit {
		m.fail("Scan(%s) returns More after %d records, but no further record follows", rangeText(r), len(p.Records))
	}
	if p.More && r.At == 0 {
		m.paged, m.pagedAt = records, p.At
	}
}

// finish checks every record, and watches of some prefixes from some revisions.
func (m *model) finish(script []step) {
	m.wantAll()
	if m.caps.NoWatch {
		return
	}

	prefixes := []string{""}
	for _, s := range script {
		if len(s.Ops) > 0 && len(prefixes) < 3 {
			prefixes = append(prefixes, s.Ops[0].Key)
		}
	}
	revisions := []kv.Revision{m.start, (m.start + m.newest) / 2, m.newest}
	m.markEnds(prefixes...)
	var followers []*follower
	for _, from := range revisions {
		followers = append(followers, m.startWatches(prefixes, from, slowConsumer)...)
	}
	m.wantLastChanges(followers...)
}

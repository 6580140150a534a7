package fsmtest_test

import (
	"flag"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/fsm/internal/mutants"
	"github.com/clusterlink-go/clusterlink/fsm/script"
	"github.com/clusterlink-go/clusterlink/internal/lib/fsmrow"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

func tables() []*fsm.Table { return []*fsm.Table{fsm.Mirror(), fsm.Link(), fsm.Task()} }

// TestScripts runs the scripts against the reference, under the default policy.
func TestScripts(t *testing.T) {
	fsmtest.RunScript(t, fsmtest.Scripts(), script.NewHalves(fsm.Policy{}))
}

// complaints is a TB that keeps what it is told.
type complaints struct{ list []string }

func (c *complaints) Helper() {}
func (c *complaints) Errorf(format string, args ...any) {
	c.list = append(c.list, fmt.Sprintf(format, args...))
}

// TestScriptsThatFail: what is wrong with a script, or with what it finds, is
// told with its place.
func TestScriptsThatFail(t *testing.T) {
	for _, c := range []struct{ script, want string }{
		{"do R create\nexpect REGULAR:PAUSED\n", "a.txt:2: expect REGULAR:PAUSED: shows REGULAR:ACTIVE"},
		{"do R promote", "refused with no-such-mirror"},
		{"# fine\n\ndeny R create topic-exists", "it was accepted"},
		{"deny R promote topic-exists", "refused with no-such-mirror"},
		{"dance", "unknown command"},
		{"do R", "want do SIDE EVENT"},
		{"do X create", "neither L nor R"},
		{"set net maybe", "neither on nor off"},
		{"set weather on", "no setting"},
		{"write R", "accepted: false"},
		{"deny-write L", "accepted: true"},
		{"expect-link PAUSED:ACTIVE", "shows ACTIVE:ACTIVE"},
		{"pass ACTIVE:ACTIVE", "still REGULAR:ABSENT"},
		{"deny-link R pause live-mirrors", "it was accepted"},
	} {
		dir, tb := fstest.MapFS{"a.txt": {Data: []byte(c.script)}}, &complaints{}
		fsmtest.RunScript(tb, dir, script.NewHalves(fsm.Policy{}))
		if len(tb.list) != 1 || !strings.Contains(tb.list[0], c.want) {
			t.Errorf("%q: %q, want %q", c.script, tb.list, c.want)
		}
	}
	tb := &complaints{}
	if fsmtest.RunScript(tb, fstest.MapFS{}, script.NewHalves(fsm.Policy{})); len(tb.list) != 1 {
		t.Errorf("no scripts: %q", tb.list)
	}
}

// TestEdges: each edge's facts make its row apply, and every row is an edge.
func TestEdges(t *testing.T) {
	for _, table := range tables() {
		edges := fsmrow.Edges(table)
		if len(edges) != len(table.Rows()) {
			t.Errorf("%s: %d edges of %d rows", table.Name(), len(edges), len(table.Rows()))
		}
		for _, e := range edges {
			if v := table.Next(e.From, e.On, e.Facts); v.Outcome != e.Outcome {
				t.Errorf("%s: %s, %s under %s: %+v", table.Name(), e.From, e.On, e.Facts, v)
			}
		}
	}
}

// TestTour: the sequences begin at the beginning, hang together and take every
// edge.
func TestTour(t *testing.T) {
	for _, table := range tables() {
		taken := map[fsmrow.Edge]bool{}
		tour := fsmtest.Tour(table)
		for _, seq := range tour {
			at := table.Initial()
			for _, s := range seq {
				v := table.Next(at, s.On, s.Facts)
				if s.From != at || v.To != s.To || v.Verdict != s.Verdict {
					t.Fatalf("%s: %+v from %s: %+v", table.Name(), s, at, v)
				}
				at, taken[s] = s.To, true
			}
		}
		for _, e := range fsmrow.Edges(table) {
			if !taken[e] {
				t.Errorf("%s: not taken: %s, %s, %s", table.Name(), e.From, e.On, e.Guard)
			}
		}
		t.Logf("%s: %d sequences take %d edges", table.Name(), len(tour), len(taken))
		fsmtest.Run(t, table, newTarget(table))
	}
}

// TestRunFindsEveryMutant: the tour alone tells any table that behaves
// differently from the one it was made of.
func TestRunFindsEveryMutant(t *testing.T) {
	if testing.Short() {
		t.Skip("tries many changed tables")
	}

	for _, table := range tables() {
		i := 0
		for name, mutant := range mutants.Of(table) {
			i++
			if !testsize.Includes(i, 37) {
				continue
			}
			kind, _, _ := strings.Cut(name, ":")
			tb := &logged{}
			fsmtest.Run(tb, table, newTarget(mutant))
			if strings.Contains(strings.Join(tb.log, ""), "does not know") { // a mutant of an optional row
				continue
			}
			quiet := kind == "rename code" || kind == "change confidence" || kind == "flip to accept" || kind == "flip to noop"
			if len(tb.list) == 0 && !quiet && !sameMoves(table, mutant) {
				t.Errorf("%s: survives the tour: %s", table.Name(), name)
			}
		}
	}
}

// sameMoves reports whether two tables do the same under the facts of the
// first one's edges.
func sameMoves(a, b *fsm.Table) bool {
	for _, e := range fsmrow.Edges(a) {
		v, w := a.Next(e.From, e.On, e.Facts), b.Next(e.From, e.On, e.Facts)
		if v.To != w.To || v.Accepted() != w.Accepted() {
			return false
		}
	}
	return true
}

// TestActions: the reference agrees with itself, a wrong one is found.
func TestActions(t *testing.T) {
	testsize.Soak(t, 3000)
	for _, table := range tables() {
		rapid.Check(t, func(t *rapid.T) { t.Repeat(fsmtest.Actions(t, table, newTarget(table))) })
	}
}

// failing is a test that may fail and goes on.
type failing struct {
	rapid.TB
	failed bool
}

func (f *failing) Failed() bool          { return f.failed }
func (f *failing) Fail()                 { f.failed = true }
func (f *failing) FailNow()              { f.Fail(); runtime.Goexit() }
func (f *failing) Logf(string, ...any)   {}
func (f *failing) Errorf(string, ...any) { f.Fail() }
func (f *failing) Fatalf(string, ...any) { f.FailNow() }

// TestActionsFind: a machine that is wrong in one row is found out, whichever it is.
func TestActionsFind(t *testing.T) {
	testsize.NeedsFull(t)
	if testing.Short() {
		t.Skip("tries many changed tables")
	}

	setFlag(t, "rapid.nofailfile", "true")
	setFlag(t, "rapid.shrinktime", "0s")
	table := fsm.Mirror()
	var wrong []*fsm.Table
	var names []string
	for name, mutant := range mutants.Of(table) {
		if !sameMoves(table, mutant) {
			names, wrong = append(names, name), append(wrong, mutant)
		}
	}
	const runs = 30
	for i := range runs {
		at := i * len(wrong) / runs
		for isOfOptionalRow(table, wrong[at]) {
			at = (at + 1) % len(wrong)
		}
		test, done := &failing{TB: t}, make(chan bool)
		go func() {
			defer close(done)
			rapid.Check(test, func(t *rapid.T) { t.Repeat(fsmtest.Actions(t, table, newTarget(wrong[at]))) })
		}()
		if <-done; !test.failed {
			t.Errorf("not found out: %s", names[at])
		}
	}
}

// half is somebody's own machine: one topic of [script.Halves]. It brings
// about what it can.
type half struct{ *script.Halves }

func (h half) State() (fsm.State, error) {
	s, err := h.Show()
	return fsm.State(s.Topic[script.Right]), err
}

func (h half) Apply(e fsm.Event, f fsm.Facts) (bool, error) {
	if e != fsm.EventCreate && e != fsm.EventDeleteTopic && !link.Verb(e).Known() {
		return false, fmt.Errorf("%w: %s comes by itself", fsmtest.ErrCannot, e)
	}
	if remembers(h, e) {
		return false, fmt.Errorf("%w: %s depends on what the topic went through", fsmtest.ErrCannot, e)
	}
	const around = fsm.Bidirectional | fsm.Prefixed | fsm.NameMatches | fsm.SourceReadable | fsm.PeerReachable | fsm.PeerWritable
	net := f.Has(fsm.PeerReachable) || e == fsm.EventCreate && f.Has(fsm.SourceReadable)
	if f&^around != 0 || e == fsm.EventCreate && !f.Has(fsm.NameMatches) || f.Has(fsm.PeerReachable) && !f.Has(fsm.PeerWritable) {
		return false, fmt.Errorf("%w: %s", fsmtest.ErrCannot, f)
	}
	for what, on := range map[string]bool{"bidirectional": f.Has(fsm.Bidirectional), "prefix": f.Has(fsm.Prefixed), "net": net} {
		if err := h.Set(what, on); err != nil {
			return false, err
		}
	}
	code, err := h.Do(script.Right, e)
	return code == "", err
}

// remembers reports whether what e does hangs on facts that the topic itself
// keeps, which a caller can't bring about.
func remembers(h half, e fsm.Event) bool {
	const kept = fsm.PromoteUnderWay | fsm.FailoverUnderWay | fsm.ReverseUnderWay | fsm.PauseVariant |
		fsm.PeerFenced | fsm.FreshRequest | fsm.SameAttempt
	state, err := h.State()
	if err != nil {
		return false
	}
	return slices.ContainsFunc(fsm.Mirror().Cell(state, e), func(o fsm.Outcome) bool {
		return (o.Guard.Need|o.Guard.Forbid)&kept != 0
	})
}

// TestActionsAgainstAServer: a target that is not a table and can't do everything.
func TestActionsAgainstAServer(t *testing.T) {
	testsize.Soak(t, 3000)
	moved := 0
	rapid.Check(t, func(t *rapid.T) {
		target := half{script.NewHalves(fsm.Policy{})}
		actions := fsmtest.Actions(t, fsm.Mirror(), target)
		compare := actions[""]
		actions[""] = func(t *rapid.T) {
			compare(t)
			if s, _ := target.State(); s != fsm.Mirror().Initial() {
				moved++
			}
		}
		t.Repeat(actions)
	})
	if moved == 0 {
		t.Error("the server was never moved")
	}
}

// newTarget is a table as a Target.
func newTarget(t *fsm.Table) fsmtest.Target { return &tableTarget{t, t.Initial()} }

type tableTarget struct {
	table *fsm.Table
	at    fsm.State
}

func (m *tableTarget) Reset() error {
	m.at = m.table.Initial()
	return nil
}

func (m *tableTarget) Apply(e fsm.Event, f fsm.Facts) (bool, error) {
	v := m.table.Next(m.at, e, f)
	m.at = v.To
	return v.Accepted(), nil
}

func (m *tableTarget) State() (fsm.State, error) { return m.at, nil }

// isOfOptionalRow reports whether the kit takes a mutant for a target that lacks a fact or an event, which is no fault.
func isOfOptionalRow(table, mutant *fsm.Table) bool {
	tb := &logged{}
	fsmtest.Run(tb, table, newTarget(mutant))
	return strings.Contains(strings.Join(tb.log, ""), "does not know")
}

// setFlag sets a flag of the test program until the test ends.
func setFlag(t *testing.T, name, value string) {
	t.Helper()
	f := flag.Lookup(name).Value
	set := func(value string) {
		if err := f.Set(value); err != nil {
			t.Fatal(err)
		}
	}
	before := f.String()
	set(value)
	t.Cleanup(func() { set(before) })
}

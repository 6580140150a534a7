package fsmtest_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/fsm/internal/mutants"
)

// parts are what a table is made of.
type parts struct {
	states []fsm.State
	events []fsm.Event
	rows   []fsm.Row
}

func (p *parts) table() *fsm.Table { return fsm.NewTable("door", p.states, p.events, p.rows) }

// door is a sound table of two states.
func door() *parts {
	row := func(from fsm.State, on fsm.Event, g fsm.Guard, k fsm.Kind, to fsm.State) fsm.Row {
		r := fsm.Row{From: from, On: on, Outcome: fsm.Outcome{
			Guard: g, Verdict: k, To: to, Row: "D1", Confidence: "documented", Source: "SEED",
		}}
		if k != fsm.Accept {
			r.Code = "stuck"
		}
		return r
	}
	locked := fsm.Guard{Need: fsm.Force}
	return &parts{[]fsm.State{"SHUT", "OPEN"}, []fsm.Event{"push", "pull"}, []fsm.Row{
		row("SHUT", "push", locked, fsm.Reject, "SHUT"),
		row("SHUT", "push", fsm.Guard{}, fsm.Accept, "OPEN"),
		row("SHUT", "pull", fsm.Guard{}, fsm.Noop, "SHUT"),
		row("OPEN", "push", fsm.Guard{}, fsm.Noop, "OPEN"),
		row("OPEN", "pull", fsm.Guard{}, fsm.Accept, "SHUT"),
	}}
}

func TestProblems(t *testing.T) {
	for _, c := range []struct {
		name  string
		spoil func(d *parts)
		want  string // "" if sound
	}{
		{"sound", func(*parts) {}, ""},
		{"state twice", func(d *parts) { d.states = append(d.states, "SHUT") }, "declared twice"},
		{"event twice", func(d *parts) { d.events = append(d.events, "push") }, "declared twice"},
		{"unreachable", func(d *parts) { d.states = append(d.states, "AJAR") }, "can't be reached"},
		{"name", func(d *parts) { d.states = append(d.states, "A:JAR") }, "can't be drawn"},
		{"undeclared", func(d *parts) { d.rows[1].To = "AJAR" }, "not a declared state"},
		{"undeclared event", func(d *parts) { d.events = d.events[:1] }, "no declared event"},
		{"gap", func(d *parts) { d.rows = d.rows[:4] }, "no verdict"},
		{"dead end", func(d *parts) { d.rows[4].Verdict, d.rows[4].To, d.rows[4].Code = fsm.Noop, "OPEN", "stuck" }, "can't be left"},
		{"partial", func(d *parts) { d.rows = slices.Delete(d.rows, 1, 2) }, "no verdict under some facts"},
		{"shadowed", func(d *parts) { d.rows[0], d.rows[1] = d.rows[1], d.rows[0] }, "never applies"},
		{"contradiction", func(d *parts) { d.rows[0].Guard.Forbid = fsm.Force }, "contradicts itself"},
		{"unnamed", func(d *parts) { d.rows[0].Guard.Need = 1 << 63 }, "without a name"},
		{"wandering reject", func(d *parts) { d.rows[0].To = "OPEN" }, "leads to"},
		{"no code", func(d *parts) { d.rows[0].Code = "" }, "without a code"},
		{"accept with code", func(d *parts) { d.rows[1].Code = "odd" }, "has code"},
		{"verdict", func(d *parts) { d.rows[1].Verdict = "perhaps" }, "verdict"},
		{"confidence", func(d *parts) { d.rows[1].Confidence = "sure" }, "confidence"},
		{"print", func(d *parts) { d.rows[1].Source = "a\nb" }, "printable"},
	} {
		d := door()
		c.spoil(d)
		problems := fsmtest.Problems(d.table())
		if c.want == "" && len(problems) > 0 || c.want != "" && !strings.Contains(strings.Join(problems, "\n"), c.want) {
			t.Errorf("%s: %q, want %q", c.name, problems, c.want)
		}
	}

	d := door()
	for _, empty := range []*fsm.Table{new(fsm.Table), fsm.NewTable("", d.states, d.events, d.rows), fsm.NewTable("door", d.states, nil, nil)} {
		if problems := fsmtest.Problems(empty); !slices.Contains(problems, "no name, no states or no events") {
			t.Errorf("the table %q has the problems %q", empty.Name(), problems)
		}
	}
}

// A state is reachable whatever the order of the rows that lead to it.
func TestRowsInAnyOrderReachAState(t *testing.T) {
	d := door()
	pushed := func(from, to fsm.State) fsm.Row {
		r := d.rows[1]
		r.From, r.To = from, to
		return r
	}
	table := fsm.NewTable("ring", []fsm.State{"A", "B", "C"}, d.events[:1], []fsm.Row{pushed("C", "A"), pushed("B", "C"), pushed("A", "B")})
	if problems := fsmtest.Problems(table); len(problems) > 0 {
		t.Error(problems)
	}
}

// told is a test that keeps the text of its failure.
type told struct {
	failing
	text string
}

func (t *told) Errorf(format string, args ...any) {
	t.text += fmt.Sprintf(format, args...)
	t.Fail()
}

// A failure of Actions names the events that led to it.
func TestActionsTellTheWayToADifference(t *testing.T) {
	setFlag(t, "rapid.nofailfile", "true")

	wrong := door()
	wrong.rows[3].Verdict, wrong.rows[3].To, wrong.rows[3].Code = fsm.Accept, "SHUT", "" // a push shuts the open door
	test := &told{failing: failing{TB: t}}
	var wg sync.WaitGroup
	wg.Go(func() {
		rapid.Check(test, func(t *rapid.T) { t.Repeat(fsmtest.Actions(t, door().table(), newTarget(wrong.table()))) })
	})
	wg.Wait()
	if !strings.Contains(test.text, "after push") {
		t.Errorf("the failure is %q", test.text)
	}
}

// Only rows that accept are redirected, and only codes that exist are renamed.
func TestMutantsOfEachRow(t *testing.T) {
	got := map[string]int{}
	for name := range mutants.Of(door().table()) {
		kind, _, _ := strings.Cut(name, ":")
		got[kind]++
	}
	for kind, want := range map[string]int{"drop": 5, "redirect": 2, "rename code": 3, "unguard": 1, "swap guards": 1, "add": 4} {
		if got[kind] != want {
			t.Errorf("%d mutants by %q, want %d", got[kind], kind, want)
		}
	}
}

// TestMutantsDiffer: no mutant is the table itself, and stopping early is fine.
func TestMutantsDiffer(t *testing.T) {
	table := door().table()
	names := map[string]bool{}
	for name, mutant := range mutants.Of(table) {
		if slices.Equal(mutant.Rows(), table.Rows()) || string(mutant.JSON()) == string(table.JSON()) {
			t.Errorf("no difference: %s", name)
		}
		kind, _, _ := strings.Cut(name, ":")
		names[kind] = true
	}
	for _, kind := range []string{"drop", "redirect", "flip to accept", "flip to reject", "unguard", "invert guard", "swap guards", "rename code", "change confidence", "add"} {
		if !names[kind] {
			t.Errorf("no mutant by %q", kind)
		}
	}
	for range mutants.Of(table) {
		break
	}
}

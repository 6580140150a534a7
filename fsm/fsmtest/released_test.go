package fsmtest_test

// The targets in this file were written against commit 3942545, and know only its facts, events and fields. They must
// pass whatever the tables get later: never edit them, or the matrices that they read.

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"pgregory.net/rapid"
)

const releasedFactNames = `bidirectional source-half prefixed source-readable name-matches peer-reachable peer-stopped peer-ahead
	peer-writable peer-mirrors group-active caught-up synced local-prefix-of-peer stalled promoting failing-over reversing
	pause-variant peer-fenced fresh-request same-attempt threshold link-paused remote-down unfenced interrupted given-up
	live-mirrors force validated filtered enabled unconfirmed peer-released source-ahead strict repeat-refused
	mid-reverse-failover swap-unchecked awaits-fence`

var releasedFacts = func() fsm.Facts {
	var g fsm.Guard
	if err := g.UnmarshalText([]byte(strings.Join(strings.Fields(releasedFactNames), " & "))); err != nil {
		panic(err)
	}
	return g.Need
}()

// releasedTable reads a table of that commit from its matrix.
func releasedTable(t *testing.T, name string) *fsm.Table {
	text, err := os.ReadFile("testdata/3942545/" + name + ".matrix")
	if err != nil {
		t.Fatal(err)
	}

	var states []fsm.State
	var events []fsm.Event
	var rows []fsm.Row
	var on []string
	for line := range strings.Lines(string(text)) {
		if strings.TrimSpace(line) == "" || line[0] == '#' {
			continue
		}
		if line[0] != ' ' {
			parts := strings.SplitN(line, "  ", 3)
			states, on, line = append(states, fsm.State(parts[0])), strings.Split(parts[1], ", "), parts[2]
		}

		row := fsm.Row{From: states[len(states)-1]}
		if guard, rest, isGuarded := strings.Cut(strings.TrimSpace(line), "] "); isGuarded {
			if err := row.Guard.UnmarshalText([]byte(guard[1:])); err != nil {
				t.Fatal(err)
			}
			line = rest
		}
		words := strings.Fields(line)
		row.Verdict, row.To = fsm.Kind(words[0]), row.From
		if words[0] == "->" {
			row.Verdict, row.To = fsm.Accept, fsm.State(words[1])
		}
		for _, event := range on {
			row.On = fsm.Event(event)
			events, rows = append(events, row.On), append(rows, row)
		}
	}
	return fsm.NewTable(name, slices.Compact(states), slices.Compact(slices.Sorted(slices.Values(events))), rows)
}

// ownTable is an implementation with a table of its own. It ignores the facts that it does not know.
type ownTable struct {
	table *fsm.Table
	at    fsm.State
}

func (o *ownTable) Reset() error {
	o.at = o.table.Initial()
	return nil
}

func (o *ownTable) State() (fsm.State, error) { return o.at, nil }

func (o *ownTable) Apply(e fsm.Event, f fsm.Facts) (bool, error) {
	v := o.table.Next(o.at, e, f)
	o.at = v.To
	return v.Accepted(), nil
}

// wary fails for a fact or an event that it does not know.
type wary struct{ *ownTable }

func (w wary) Apply(e fsm.Event, f fsm.Facts) (bool, error) {
	if !releasedFacts.Has(f) || !slices.Contains(w.table.Events(), e) {
		return false, fmt.Errorf("can't translate %s under %s", e, f)
	}
	return w.ownTable.Apply(e, f)
}

// partly follows today's table for some events, as a target does that passes their facts on to package fsm.
type partly struct {
	*ownTable
	passedOn []fsm.Event
}

func (p partly) Apply(e fsm.Event, f fsm.Facts) (bool, error) {
	if !slices.Contains(p.passedOn, e) {
		return p.ownTable.Apply(e, f)
	}
	v := fsm.Mirror().Next(p.at, e, f)
	p.at = v.To
	return v.Accepted(), nil
}

// stepByColumns is a step function that keeps a state, an event and a policy in columns of its own.
func stepByColumns(known *fsm.Table) func(fsm.MirrorState, fsm.MirrorEvent, fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
	columns := func(s fsm.MirrorState) fsm.MirrorState {
		return fsm.MirrorState{
			Status: s.Status, Error: s.Error, Transition: s.Transition, StopOffsets: s.StopOffsets, Sequence: s.Sequence,
			Attempt: s.Attempt, Unfenced: s.Unfenced, PeerFenced: s.PeerFenced, PeerWaits: s.PeerWaits, Verb: s.Verb, Cause: s.Cause,
		}
	}
	events := known.Events()
	return func(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
		if !slices.Contains(events, e.Name) {
			e.Name = "unknown"
		}
		next, v := fsm.StepMirror(columns(s), fsm.MirrorEvent{
			Name: e.Name, Facts: e.Facts & releasedFacts, Pause: e.Pause, ThisStopOnly: e.ThisStopOnly, Error: e.Error,
			Transition: e.Transition, Offsets: e.Offsets, Sequence: e.Sequence, TopicID: e.TopicID,
		}, fsm.Policy{MidReverseFailover: p.MidReverseFailover, RepeatIsError: p.RepeatIsError, AwaitFence: p.AwaitFence, Strict: p.Strict})
		return columns(next), v
	}
}

func TestReleasedTargetsPass(t *testing.T) {
	if testing.Short() {
		t.Skip("plays every row many times, in one goroutine")
	}
	testsize.Checks(t, 2)
	testsize.Soak(t, 300)

	mirror, half, task := releasedTable(t, "mirror"), releasedTable(t, "link"), releasedTable(t, "task")
	for name, c := range map[string]struct {
		table, released *fsm.Table
		target          fsmtest.Target
	}{
		"a mirror table":        {fsm.Mirror(), mirror, &ownTable{table: mirror}},
		"a link table":          {fsm.Link(), half, &ownTable{table: half}},
		"a task table":          {fsm.Task(), task, &ownTable{table: task}},
		"a wary mirror table":   {fsm.Mirror(), mirror, wary{&ownTable{table: mirror}}},
		"a wary link table":     {fsm.Link(), half, wary{&ownTable{table: half}}},
		"some events passed on": {fsm.Mirror(), mirror, partly{&ownTable{table: mirror}, []fsm.Event{fsm.EventPromote, fsm.EventDrained}}},
		"a mirror step":         {fsm.Mirror(), mirror, fsmtest.MirrorTarget(stepByColumns(mirror))},
		"a link step": {fsm.Link(), half, fsmtest.LinkTarget(func(s fsm.HalfState, e fsm.LinkEvent) (fsm.HalfState, fsm.Verdict) {
			return fsm.StepLink(s, fsm.LinkEvent{Name: e.Name, Facts: e.Facts & releasedFacts, Error: e.Error, Threshold: e.Threshold, At: e.At})
		})},
	} {
		t.Run(name, func(t *testing.T) {
			tb := &logged{}
			fsmtest.Run(tb, c.table, c.target)
			if len(tb.list) > 0 {
				t.Fatalf("errors: %q", tb.list)
			}

			var played int
			if _, err := fmt.Sscanf(tb.log[0], "table %q: the target played %d", new(string), &played); err != nil {
				t.Fatal(err)
			}
			if want := len(c.released.Rows()); played < want {
				t.Errorf("it played %d steps, want at least the %d of its time: %q", played, want, tb.log)
			}

			rapid.Check(t, func(t *rapid.T) { t.Repeat(fsmtest.Actions(t, c.table, c.target)) })
		})
	}
}

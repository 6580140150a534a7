package fsm_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// TestEveryRefusalHasAText: whatever is refused, or does nothing, has a text, and
// every code is used.
func TestEveryRefusalHasAText(t *testing.T) {
	used := map[link.Code]bool{codes.UnknownEvent: true, codes.UnknownState: true}
	for _, table := range tables() {
		for _, s := range table.States() {
			for _, e := range table.Events() {
				for _, f := range valuations(table.Cell(s, e)) {
					v := table.Next(s, e, f)
					used[v.Code] = true
					if (v.Message("orders", "east") == "") != (v.Verdict == fsm.Accept) {
						t.Fatalf("%s, %s, %s: text %q", s, e, f, v.Message("orders", "east"))
					}
				}
			}
		}
	}
	for _, code := range fsm.Codes() {
		if !used[code] {
			t.Errorf("%s is not used", code)
		}
	}
}

// TestPartialCell: where no guard of a cell holds, the event is rejected.
func TestPartialCell(t *testing.T) {
	partial := fsm.NewTable("partial", []fsm.State{"A", "B"}, []fsm.Event{"e", "f"}, []fsm.Row{
		{From: "A", On: "e", Outcome: fsm.Outcome{Guard: fsm.Guard{Need: fsm.Force}, Verdict: fsm.Accept, To: "B"}},
		{From: "A", On: "e", Outcome: fsm.Outcome{Guard: fsm.Guard{Need: fsm.Enabled}, Verdict: fsm.Noop, To: "A"}},
		{From: "B", On: "e", Outcome: fsm.Outcome{Guard: fsm.Guard{Forbid: fsm.Force}, Verdict: fsm.Reject, To: "B"}},
	})
	for _, c := range []struct {
		at   fsm.State
		f    fsm.Facts
		to   fsm.State
		kind fsm.Kind
		code link.Code
	}{
		{"A", fsm.Force | fsm.Enabled, "B", fsm.Accept, ""},
		{"A", fsm.Enabled, "A", fsm.Noop, ""},
		{"A", 0, "A", fsm.Reject, codes.UnknownEvent},
		{"B", 0, "B", fsm.Reject, ""},
		{"B", fsm.Force, "B", fsm.Reject, codes.UnknownEvent},
		{"C", 0, "C", fsm.Reject, codes.UnknownState},
	} {
		if v := partial.Next(c.at, "e", c.f); v.To != c.to || v.Verdict != c.kind || v.Code != c.code {
			t.Errorf("%s under %s: %+v", c.at, c.f, v)
		}
	}
}

// What is refused because a mirror topic passes from one status to another tells
// which it is in, and what it waits for.
func TestPendingTellsWhatItWaitsFor(t *testing.T) {
	seen := 0
	for _, status := range link.MirrorStatuses() {
		for _, r := range fsm.Mirror().Rows() {
			if r.From != fsm.State(status) || r.Code != codes.MirrorPending {
				continue
			}
			seen++
			text := fsm.Verdict{Outcome: r.Outcome}.Message("orders", "east")
			if !strings.HasPrefix(text, "Mirror topic 'orders' is "+string(status)+": ") {
				t.Errorf("%s in %s: %s", r.On, status, text)
			}
		}
	}
	if seen < 20 {
		t.Errorf("%d rows", seen)
	}
}

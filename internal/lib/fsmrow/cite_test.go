package fsmrow_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/fsmrow"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestCite(t *testing.T) {
	outcomes := []fsm.Outcome{
		{Verdict: fsm.Reject, Row: "T20", Confidence: link.Documented, Source: "OAS 10534"},
		{Verdict: fsm.Accept, Row: "T21", Confidence: link.Documented, Source: "TF 281"},
		{Verdict: fsm.Accept},
	}
	if got, want := fsmrow.Cite(outcomes, nil), "T20 (documented: OAS 10534) or T21 (documented: TF 281)"; got != want {
		t.Errorf("all outcomes are cited as %q, want %q", got, want)
	}
	accepts := func(o *fsm.Outcome) bool { return o.Verdict == fsm.Accept }
	if got, want := fsmrow.Cite(outcomes, accepts), "T21 (documented: TF 281)"; got != want {
		t.Errorf("the acceptances are cited as %q, want %q", got, want)
	}
}

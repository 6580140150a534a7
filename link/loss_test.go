package link_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestLossOf(t *testing.T) {
	const (
		removed = "the source topic has removed the offsets 3 to 4 of partition 0 before they were copied"
		deleted = "it may have keys that the compacted source topic has deleted: it may have been behind since 2000-01-01T00:00:00Z"
		hint    = "; request a failover to accept that, or delete the mirror topic and create it again."
	)
	for message, want := range map[string]link.LossKind{
		"Lost: records":      link.LossProved,
		"Suspected: records": link.LossSuspected,
		"Passed: " + removed: link.LossPassed,
		"Accepted: records":  link.LossAccepted,

		"The mirror topic is incomplete: a gap.":                    link.LossProved,
		"The mirror topic is incomplete: " + deleted + ".":          link.LossSuspected,
		"The mirror topic stays PENDING_STOPPED: " + removed + hint: link.LossProved,
		"The mirror topic stays PENDING_STOPPED: " + deleted + hint: link.LossSuspected,

		"":                          "",
		"Lost":                      "",
		"Lost connection: it hangs": "",
		"The mirror topic is not up to date: Lost: a server's own text":                                                   "",
		"The mirror topic stays PENDING_STOPPED: partition 0 lacks the offsets 0 to 1, which the source still has" + hint: "",
	} {
		if got := link.LossOf(message); got != want {
			t.Errorf("LossOf(%q) = %q, want %q", message, got, want)
		}
	}
}

func TestLossKindHoldsUp(t *testing.T) {
	reversals := []link.Verb{link.ReverseAndStart, link.ReverseAndPause}
	for kind, want := range map[link.LossKind][]link.Verb{
		link.LossProved:    append(reversals, link.Promote),
		link.LossSuspected: append(reversals, link.Promote),
		link.LossAccepted:  reversals,
		link.LossPassed:    nil,
		"":                 nil,
	} {
		for _, verb := range link.Verbs() {
			if got := kind.HoldsUp(verb); got != slices.Contains(want, verb) {
				t.Errorf("%q.HoldsUp(%s) = %t", kind, verb, got)
			}
		}
	}
}

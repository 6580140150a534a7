// Package fsmrow has what the test kits need to know about the rows of a state machine: their sources, and facts under
// which each applies.
package fsmrow

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
)

// Cite returns the rows and sources of outcomes in a text for people:
// "T20 (documented: OAS 10534) or T21 (documented: TF 281)". It contains the outcomes for which meant
// returns true, or all if meant is nil, except outcomes without a row.
func Cite(outcomes []fsm.Outcome, meant func(*fsm.Outcome) bool) string {
	var list []string
	for i := range outcomes {
		o := &outcomes[i]
		if o.Row == "" || meant != nil && !meant(o) {
			continue
		}
		if text := fmt.Sprintf("%s (%s: %s)", o.Row, o.Confidence, o.Source); !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return strings.Join(list, " or ")
}

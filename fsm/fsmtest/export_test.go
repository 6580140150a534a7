package fsmtest

import "github.com/clusterlink-go/clusterlink/fsm"

// Tour returns the sequences that cover every edge of a table.
func Tour(t *fsm.Table) [][]Edge { return tourOf(t, Edges(t)) }

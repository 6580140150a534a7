package fsmtest

import (
	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/fsmrow"
)

// Tour returns the sequences that cover every edge of a table.
func Tour(t *fsm.Table) [][]fsmrow.Edge { return tourOf(t, fsmrow.Edges(t)) }

package fsmtest

import (
	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/fsmedge"
)

// Tour returns the sequences that cover every edge of a table.
func Tour(t *fsm.Table) [][]fsmedge.Edge { return tourOf(t, fsmedge.All(t)) }

package fsmtest

import (
	"github.com/clusterlink-go/clusterlink/fsm"
)

// Observed is an event of a mirror topic before its facts are derived: the two arguments of [fsm.DeriveMirrorEvent] that
// are not stored.
type Observed struct {
	Event fsm.MirrorEvent
	Seen  fsm.Observation
}

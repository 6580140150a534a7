package clustertest

import (
	"fmt"
	"time"
)

// Lag is the delay with which clients and other clusters see a change. With the zero Lag, they see
// it at once.
type Lag struct {
	_ struct{}

	// Read is the delay for clients: their reads return the state of that long ago, and their other
	// operations can't find a link until it is that old.
	Read time.Duration
	// Peer is the delay with which a cluster sees the state of the links and mirror
	// topics of another one.
	Peer time.Duration
	// ReadYourWrites lets each client, as [store.WithActor] names them, see its own changes
	// at once.
	ReadYourWrites bool
}

// SetLag sets the delay for changes from now on.
func (w *World) SetLag(l Lag) error {
	w.catchUp()
	if l.Read < 0 || l.Peer < 0 {
		return fmt.Errorf("clustertest: SetLag: Read is %v and Peer is %v, want at least 0", l.Read, l.Peer)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lag = l
	return nil
}

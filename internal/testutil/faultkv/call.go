package faultkv

import (
	"iter"
	"math/bits"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Methods is a set of the methods of a backend.
type Methods uint

// The single methods. Watch is the start of a watch; for its changes, see [Backend.AroundChange].
const (
	Get Methods = 1 << iota
	GetAll
	Scan
	Commit
	Grant
	Renew
	Alive
	Watch

	methodCount int = iota
)

// The usual sets of methods.
const (
	Reads    = Get | GetAll | Scan
	Leases   = Grant | Renew | Alive
	Requests = Reads | Commit | Leases
)

// index numbers a single method, from 0.
func (m Methods) index() int { return bits.TrailingZeros(uint(m)) }

func (m Methods) indexes() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := range methodCount {
			if m&(1<<i) != 0 && !yield(i) {
				return
			}
		}
	}
}

// Call describes a call to a hook.
type Call struct {
	// Method is a single method.
	Method Methods
	// N is the method's [Backend.Count], this call included.
	N int
	// Key is the key of Get, the start of the range of Scan, or the prefix of Watch.
	Key string
	// Limit is the limit of Scan.
	Limit int
	// Txn is the argument of Commit. A hook must not change it.
	Txn kv.Txn
}

package roster

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

const (
	// RetryPause is the wait after a call to the backend has failed.
	RetryPause = pacing.ConfirmInterval / 10
	// CallTimeout ends a step of a few calls to the backend that has no other deadline.
	CallTimeout = 10 * time.Second
	// heartbeatGrace is how long heartbeats go on after the last host without a lease has left. That
	// host may return, and evict a host whose record is the one that it saw last.
	heartbeatGrace = 10 * time.Minute
)

// Config says where a roster is stored, and who uses it.
type Config struct {
	// Backend must not let a call wait behind other work: a late confirmation ends the membership.
	Backend kv.Backend
	// Leases are those of the backend, as [kv.Leases] returns them.
	Leases kv.Leaser
	// Key is the key of the roster. The key of a host's record is Key, a slash and the host's name. No other key may
	// begin with Key.
	Key string
	// Host is the name under which this process joins, in valid UTF-8. It may be empty if the process never joins.
	Host string
	// Warn logs a failure that is not returned.
	Warn func(ctx context.Context, message string, err error)
}

// Roster is the access of one process to the roster of a cluster. It is safe for concurrent use.
type Roster struct {
	cfg       Config
	lastTable atomic.Pointer[decodedTable]
	seen      lastSeen

	others struct { // the newest record of a host
		sync.Mutex
		sighting
	}
}

// New returns a Roster. It does not call the backend.
func New(cfg Config) *Roster { return &Roster{cfg: cfg} }

func (r *Roster) hostKey(host string) string { return r.cfg.Key + "/" + host }

func isConflict(err error) bool { return errors.Is(err, kv.ErrConflict) }

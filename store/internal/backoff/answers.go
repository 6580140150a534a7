package backoff

import (
	"slices"
	"sync"
	"time"
)

// Answers has the times that a server took for its last three answers. The zero value is ready, and safe for
// concurrent use.
type Answers struct {
	mu   sync.Mutex
	took [3]time.Duration // the newest first
}

// Note adds the time of an answer.
func (a *Answers) Note(took time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.took = [...]time.Duration{took, a.took[0], a.took[1]}
}

// Patience returns how long a first attempt should wait: four times the median of the answers. So neither one large
// request nor one slow server of three makes the other requests wait longer.
func (a *Answers) Patience() time.Duration {
	a.mu.Lock()
	took := a.took
	a.mu.Unlock()

	slices.Sort(took[:])
	return 4 * took[1]
}

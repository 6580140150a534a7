package limit

import (
	"sync"
	"time"
)

// WarningPeriod is the time in which a fault that lasts has one warning.
const WarningPeriod = time.Minute

// Warnings allows one warning for each subject in each [WarningPeriod]. All subjects share the period, so that those of
// earlier periods are forgotten. The zero value is ready, and is safe for concurrent use.
type Warnings struct {
	mu     sync.Mutex
	began  time.Time
	warned map[string]bool
}

// Allow reports whether a subject may have a warning now, and counts it.
func (w *Warnings) Allow(subject string, now time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	if now.Sub(w.began) >= WarningPeriod {
		w.began = now
		w.warned = map[string]bool{}
	}
	warned := w.warned[subject]
	w.warned[subject] = true
	return !warned
}

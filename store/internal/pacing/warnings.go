package pacing

import (
	"sync"
	"time"
)

// warningPeriod is the shortest period of [Warnings].
const warningPeriod = time.Minute

// Warnings allows one warning for each subject in each period. All subjects share the period, so that those of earlier
// periods are forgotten. The methods differ in when a period ends, so call only one of them on a value. Each reports
// whether the subject may have a warning, and counts it. The zero value is ready, and is safe for concurrent use.
type Warnings struct {
	mu     sync.Mutex
	began  time.Time
	warned map[string]bool
}

// AllowOnce never ends the period.
func (w *Warnings) AllowOnce(subject string) bool { return w.Allow(subject, time.Time{}) }

// Allow ends a period after a minute.
func (w *Warnings) Allow(subject string, now time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.warned == nil || now.Sub(w.began) >= warningPeriod {
		w.began = now
		w.warned = map[string]bool{}
	}
	warned := w.warned[subject]
	w.warned[subject] = true
	return !warned
}

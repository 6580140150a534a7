package host

import (
	"cmp"
	"errors"
	"hash/fnv"
	"math/bits"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
)

const (
	minBackoff = 10 * time.Millisecond
	maxBackoff = 5 * time.Second
	// maxWait is the longest pause of a task that waits for something, and has not failed.
	maxWait = time.Second

	// A fallback pauses for a quarter of the time that it has waited, within these limits.
	minFallback = 2 * time.Second
	maxFallback = 15 * time.Second

	// recoveredAfter is how long an endless attempt must last to count as a success.
	recoveredAfter = 10 * time.Second
	// longestTimeout is how long an endless attempt must last before its error is surely no timeout.
	longestTimeout = 5 * time.Minute
)

// setback describes the attempts of a task since its last success.
type setback struct {
	err      error // of the last attempt
	since    time.Time
	last     time.Time
	lasted   time.Duration // the last attempt
	attempts int
	failures int // the last attempts whose errors were not expected
	retryAt  time.Time
	// explained is set if the API shows what it should for the last attempt.
	explained bool

	// timeouts has the durations of the last two endless attempts that failed after recoveredAfter. Either may
	// have worked for a long time first, so the shorter one is nearer to the timeout.
	timeouts [2]time.Duration
}

// hasReason reports whether an error is one of [Stalled] or [Failed].
func hasReason(err error) bool {
	_, stalled := errors.AsType[*stalledError](err)
	_, failed := errors.AsType[*failedError](err)
	return stalled || failed
}

// isExpected reports whether an error only means that the task must wait.
func isExpected(err error) bool {
	return !hasReason(err) && (errors.Is(err, store.ErrNotYet) || errors.Is(err, ErrOvertaken))
}

// isPowerOfTwo selects the failures that are logged: the 1st, 2nd, 4th and so on.
func isPowerOfTwo(n int) bool { return bits.OnesCount(uint(n)) == 1 }

func (b *setback) add(err error, about description, lasted time.Duration, now time.Time) {
	b.err, b.last, b.lasted = err, now, lasted
	b.attempts++
	b.failures++
	if isExpected(err) {
		b.failures = 0
	}

	wait := backoff(b.attempts)
	switch {
	case about.endless && lasted >= recoveredAfter:
		b.timeouts = [2]time.Duration{b.timeouts[1], lasted}
		wait = minBackoff
	case b.failures == 0 && about.fallback:
		wait = min(max(now.Sub(b.since)/4, minFallback), maxFallback)
	case b.failures == 0:
		wait = min(wait, maxWait)
	}

	// The pause is shorter by up to a quarter, so that tasks which failed together don't stay together.
	hash := fnv.New32a()
	hash.Write([]byte(about.link + about.topic))
	b.retryAt = now.Add(wait - wait/1024*time.Duration(hash.Sum32()%256))
}

// backoff returns the pause after a number of failed attempts.
func backoff(attempts int) time.Duration { return min(minBackoff<<min(attempts-1, 16), maxBackoff) }

// hasRecovered reports whether a running attempt has ended the setback, as far as can be seen. After
// repeated timeouts, it must last clearly longer than they did.
func (a *attempt) hasRecovered(b *setback, now time.Time) bool {
	needed := max(recoveredAfter, 2*min(b.timeouts[0], b.timeouts[1]))
	return a.works.Load() || a.task.action.describe().endless && now.Sub(a.began) >= needed
}

// hasWorked reports whether an attempt that has just failed did its work until then.
func (a *attempt) hasWorked(now time.Time) bool {
	return a.works.Load() || a.task.action.describe().endless && now.Sub(a.began) > longestTimeout
}

// failingFor returns for how long the task of a running attempt has not succeeded.
func (a *attempt) failingFor() time.Duration {
	a.scheduler.mu.Lock()
	defer a.scheduler.mu.Unlock()

	if b := a.task.setback; b != nil {
		return time.Since(b.since)
	}
	return 0
}

// succeeds reports whether a running endless attempt counts as a success by now.
func (a *attempt) succeeds() bool {
	a.scheduler.mu.Lock()
	defer a.scheduler.mu.Unlock()
	return a.hasRecovered(cmp.Or(a.task.setback, &setback{}), time.Now())
}

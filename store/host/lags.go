package host

import (
	"context"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// Lags implements [store.Lags] with the end offsets that [Job.CheckSource] got last. A Fetch or Drain that returns
// nil has copied up to them. Lags reads nothing, and a lag that is not known is absent:
//
//   - for a topic that this call of [Host.Run] has not fetched, so a server with several processes asks each;
//   - for a topic that is paused, FAILED or cut off from its source, or whose Fetch fails before the logs are compared;
//   - for a partition whose end is unknown;
//   - if the source has StartOffsets, and a Fetch that still runs has not called CheckSource for a minute, unless a
//     partition is stuck.
//
// Records that the source has removed are no lag, so a lag can be less than the source's end minus
// LastSourceFetchOffset. While a [Copier] copies, the lags are renewed about every 2 seconds.
//
// A failover does not ask the source. So after it, a lag counts only the missing records that the source had in the
// last CheckSource, and more may be missing. A partition that is longer than its source was then is absent.
func (m *Monitor) Lags(_ context.Context, mirror store.Mirror) ([]link.MirrorLag, error) {
	m.mu.Lock()
	h := m.running
	m.mu.Unlock()
	if h == nil {
		return nil, nil
	}

	h.observations.mu.Lock()
	o := h.observations.byTopic[mirror.Topic]
	h.observations.mu.Unlock()
	if o == nil || o.link != mirror.LinkID {
		return nil, nil
	}

	o.mu.Lock()
	defer o.mu.Unlock()
	if o.findings == nil || len(o.lags.lags) == 0 || o.lags.hasExpired() {
		return nil, nil
	}
	return slices.Clone(o.lags.lags), nil
}

const (
	// lagsLast is how long [Monitor.Lags] returns the lags that a call of [Job.CheckSource] has found, while the Fetch
	// or Drain that made the call still runs. If the source has no StartOffsets, there is no such limit.
	lagsLast = time.Minute
	// lagsLastAfterFailure replaces lagsLast once the Fetch or Drain has failed. It is longer than the pause before the
	// next attempt, so that the lags don't vanish between two attempts that each call [Job.CheckSource].
	lagsLastAfterFailure = 2 * scheduler.MaxBackoff
)

// lagReading has the lags of one call of [Job.CheckSource].
type lagReading struct {
	lags []link.MirrorLag
	at   time.Time
	// lasts is how long after the time at the lags are valid, or 0 if they don't expire.
	lasts time.Duration
	// sourceEnds are the end offsets of the source topic. ends are the offsets that a successful Fetch or Drain must
	// have reached; they are lower if a transaction is open. promised is set once the Fetch or Drain has succeeded, and
	// so claims to have reached them.
	sourceEnds, ends []int64
	promised         bool
	// doubted is set if an earlier Fetch or Drain succeeded without reaching ends, and the topic has been behind since.
	// A success then proves nothing, so [observation.caughtUp] does not lower the lags.
	doubted bool
}

func (r *lagReading) hasExpired() bool { return r.lasts > 0 && time.Since(r.at) > r.lasts }

// setLags notes the lags that a call of [Job.CheckSource] has found, unless the copying has been suspended meanwhile.
func (o *observation) setLags(logs *logcheck.Logs, s *store.CopyState) {
	o.lock()
	defer o.mu.Unlock()
	if o.isSuspended {
		return
	}

	old := o.lags
	o.lags = lagReading{lags: logs.Lags(old.lags[:0], s), at: time.Now(), ends: logs.Readable()}
	o.lags.sourceEnds = append(old.sourceEnds[:0], logs.Source.EndOffsets...)
	if logs.Source.StartOffsets != nil {
		o.lags.lasts = lagsLast
	}
	for p := range min(len(old.ends), len(logs.Mirror.EndOffsets)) {
		end := logs.Mirror.EndOffsets[p]
		o.lags.doubted = o.lags.doubted || (old.promised || old.doubted) && end != store.UnknownOffset && end < old.ends[p]
	}
}

// caughtUp lowers the lags after a Fetch or Drain has succeeded, and so has copied all readable records. An idle topic
// that waits for [Job.Waker] has no further check that would update them.
func (o *observation) caughtUp() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.findings == nil {
		return
	}

	r := &o.lags
	r.promised, r.lasts = true, 0
	if r.doubted {
		return
	}
	for i, lag := range r.lags {
		if end := r.ends[lag.Partition]; end > lag.LastSourceFetchOffset {
			r.lags[i].Lag = min(lag.Lag, r.sourceEnds[lag.Partition]-end)
			r.lags[i].LastSourceFetchOffset = end
		}
	}
}

// noteStop lowers the lags by the records that were copied between the last [Job.CheckSource] and a failover; ends are
// the stop offsets. It drops the lag of a partition that is now longer than its source was in that call.
func (o *observation) noteStop(ends []int64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.findings == nil {
		return
	}

	r := &o.lags
	known := r.lags[:0]
	for _, lag := range r.lags {
		if p := lag.Partition; p < len(ends) && ends[p] > max(lag.LastSourceFetchOffset, 0) {
			lag.Lag = min(lag.Lag, r.sourceEnds[p]-ends[p])
			lag.LastSourceFetchOffset = ends[p]
		}
		if lag.Lag >= 0 {
			known = append(known, lag)
		}
	}
	r.lags = known
}

// expireLags notes that a Fetch or Drain, which started at began, has failed. It discards the lags if they are from
// before that call, and otherwise lets them expire after lagsLastAfterFailure.
func (o *observation) expireLags(began time.Time) {
	o.lock()
	defer o.mu.Unlock()

	o.endSleep()
	if o.lags.at.Before(began) {
		o.lags = lagReading{}
	}
	o.lags.lasts = lagsLastAfterFailure
	if o.delays != nil && o.lags.lags != nil { // keep the lag of a delayed partition, even if its read took long to time out
		o.lags.lasts += time.Since(o.lags.at)
	}
}

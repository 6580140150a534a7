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
// Records that the source has removed are no lag, so a lag can be less than the source's end minus LastSourceFetchOffset.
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
	// lagsLast is how long lags count while the call that has read them still runs.
	lagsLast = time.Minute
	// lagsLastAfterFailure is how long they count once that call has failed. It outlasts the pause before the next one.
	lagsLastAfterFailure = 2 * scheduler.MaxBackoff
)

// lagReading has the lags of one call of [Job.CheckSource].
type lagReading struct {
	lags []link.MirrorLag
	at   time.Time
	// lasts is how long they count, or 0 for ever.
	lasts time.Duration
	// sourceEnds are those of the source topic. ends are the offsets up to which a call that succeeds has copied: they are
	// lower if a transaction is open. promised is set if the call has succeeded.
	sourceEnds, ends []int64
	promised         bool
	// doubted is set if the log was shorter than an earlier call had promised, and has been behind since.
	doubted bool
}

func (r *lagReading) hasExpired() bool { return r.lasts > 0 && time.Since(r.at) > r.lasts }

func (o *observation) setLags(logs *logcheck.Logs, s *store.CopyState) {
	o.lock()
	defer o.mu.Unlock()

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

// caughtUp notes that Fetch or Drain has copied all records that it can read. With a waker, no further call would
// show that.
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

// expireLags notes the failure of a call that has begun at this time.
func (o *observation) expireLags(began time.Time) {
	o.lock()
	defer o.mu.Unlock()

	o.endSleep()
	if o.lags.at.Before(began) {
		o.lags = lagReading{}
	}
	o.lags.lasts = lagsLastAfterFailure
	if o.delays != nil && o.lags.lags != nil { // a read that has timed out must not hide the lag that it was for
		o.lags.lasts += time.Since(o.lags.at)
	}
}

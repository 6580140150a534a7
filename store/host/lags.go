package host

import (
	"context"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
)

// Lags implements [store.Lags] with the end offsets that [Job.CheckSource] got last. A Fetch or Drain that returns
// nil has copied up to them. Lags reads nothing, and a lag that is not known is absent:
//
//   - for a topic that this call of [Host.Run] has not fetched, so a server with several processes asks each;
//   - for a topic that is paused, FAILED or cut off from its source, or whose Fetch fails before the logs are compared;
//   - for a partition whose end is unknown;
//   - if the source has StartOffsets, and a Fetch that still runs has not called CheckSource for a minute, unless a
//     partition is stuck;
//   - under a [Copier], if a call hangs and no check has followed, or the source has been silent for almost a minute.
//
// Records that the source has removed are no lag, so a lag can be less than the source's end minus
// LastSourceFetchOffset.
//
// While a [Copier] copies, it renews the lags about every 2 seconds, from ends that both logs had at one time. Behind a
// disk that is too slow, a lag is at most one Append and one such period old. A topic that falls behind is no failure of
// the [Status], so alert on its lag.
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

	o := h.observations.find(&mirror)
	if o == nil {
		return nil, nil
	}

	return view(o, condition.View.Lags), nil
}

// MaxLags returns, by the name of the link, the greatest of the [Monitor.Lags] among the topics that this process still
// copies. So it omits the records that a failover has left behind. A link without a known lag is absent.
//
// MaxLags looks at each topic of the process, but calls neither the store nor the other cluster. The map belongs to the
// caller, and is nil unless [Host.Run] is running.
func (m *Monitor) MaxLags() map[string]int64 {
	m.mu.Lock()
	h := m.running
	m.mu.Unlock()
	if h == nil {
		return nil
	}

	byLink := map[string]int64{}
	for _, o := range h.observations.list() {
		name := o.linkName.Value()
		for _, l := range view(o, condition.View.LagsWhileCopied) {
			byLink[name] = max(byLink[name], l.Lag)
		}
	}
	return byLink
}

package host

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// Lags implements [store.Lags] with the end offsets that [Job.CheckSource] got last. A Fetch or Drain that returns
// nil has copied up to them. Lags reads nothing, and returns none for a topic that this call of [Run] has not
// fetched: a server with several processes asks each.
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
	return slices.Clone(o.lags), nil
}

// observations has an observation for each mirror topic whose work this process has.
type observations struct {
	mu      sync.Mutex
	byTopic map[string]*observation
}

// observation is what the duties of a mirror topic have learned, mostly by [Job.CheckSource]. They all share it.
type observation struct {
	link link.ID
	// truncating is set from this process's first attempt of a Truncate until one succeeds.
	truncating atomic.Bool
	tasks      taskMemory

	mu   sync.Mutex
	lags []link.MirrorLag
	// seenID is the stored id of the topic, if the log has had it.
	seenID string
	// missingSince is nil unless the last call has not found that topic.
	missingSince *time.Time
	// period counts the interruptions of the copying. compared is set if the records were found equal in this one.
	period   uint32
	compared bool
}

func (all *observations) of(m *store.Mirror) *observation {
	all.mu.Lock()
	defer all.mu.Unlock()

	if o := all.byTopic[m.Topic]; o != nil && o.link == m.LinkID {
		return o
	}
	if all.byTopic == nil {
		all.byTopic = map[string]*observation{}
	}
	all.byTopic[m.Topic] = &observation{link: m.LinkID}
	return all.byTopic[m.Topic]
}

func (all *observations) forget(m *store.Mirror) {
	all.mu.Lock()
	defer all.mu.Unlock()

	if o := all.byTopic[m.Topic]; o != nil && o.link == m.LinkID {
		delete(all.byTopic, m.Topic)
	}
}

func (all *observations) clear() {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.byTopic = nil
}

// setLags takes the end offsets of the two logs.
func (o *observation) setLags(source, mirror []int64) {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.lags = o.lags[:0]
	for p, end := range source {
		lag := link.MirrorLag{Partition: p, Lag: end, LastSourceFetchOffset: -1}
		if p < len(mirror) {
			lag.Lag, lag.LastSourceFetchOffset = end-mirror[p], mirror[p]
		}
		o.lags = append(o.lags, lag)
	}
}

// caughtUp notes that Fetch or Drain has copied all records. With a waker, no further call would show that.
func (o *observation) caughtUp() {
	o.mu.Lock()
	defer o.mu.Unlock()

	for p, lag := range o.lags {
		o.lags[p].Lag, o.lags[p].LastSourceFetchOffset = 0, max(lag.LastSourceFetchOffset, 0)+lag.Lag
	}
}

// notePresent notes that the topic is not deleted. id is empty unless its log has the stored id.
func (o *observation) notePresent(id string) {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.missingSince = nil
	if id != "" {
		o.seenID = id
	}
}

// noteMissing returns for how long the topic has been missing.
func (o *observation) noteMissing() time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()

	if o.missingSince == nil {
		o.missingSince = new(time.Now())
	}
	return time.Since(*o.missingSince)
}

func (o *observation) isMissing() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.missingSince != nil
}

func (o *observation) hasSeen(id string) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.seenID == id
}

// noteInterruption notes that the topic is not being copied, so either log may change unseen.
func (o *observation) noteInterruption() {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.period++
	o.compared = false
}

func (o *observation) comparison() (period uint32, compared bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.period, o.compared
}

// noteCompared notes that the records were equal, unless the copying was interrupted during the comparison.
func (o *observation) noteCompared(period uint32) {
	o.mu.Lock()
	defer o.mu.Unlock()

	if o.period == period {
		o.compared = true
	}
}

package progress

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

var errInjected = errors.New("injected fault")

// process is one run of a server. It has the faults of the backend, the keyring, the dialer and the data plane of its
// store.Cluster.
type process struct {
	*site
	fakeplane.Admin
	name    string
	leases  bool
	cluster *store.Cluster
	monitor *host.Monitor
	fetcher *fakeplane.Plane // for Fetch and Drain
	copier  *host.Copier     // nil unless it is a copierServer
	runHost func(context.Context, *host.Options) error
	stop    context.CancelFunc
	// connections has an element for each call to the store, if their number is limited.
	connections chan struct{}
	sourceReads sourceReads

	mu     sync.Mutex
	random *rand.Rand
	until  map[stepKind]time.Time // the ends of faults
	// storeHangsSince is the beginning of the last storeHangs that did not continue an earlier one.
	storeHangsSince time.Time
	started         bool // calls before that have no delay
	killed          bool
	deafAt          time.Time // watches that began before it are deaf
	// fetches and linkTasks are the calls that are running.
	fetches   map[string]*host.Job
	linkTasks map[string]int // by link
	// readings replace fetches for a Copier, whose Fetch returns while the topic is still read.
	readings map[string]reading
	// fetchesBreak is closed and replaced when a fault ends the running fetches.
	fetchesBreak chan struct{}
}

func (p *process) inject(kind stepKind, lasts time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if kind == storeHangs && time.Now().After(p.until[kind]) {
		p.storeHangsSince = time.Now()
	}
	if end := time.Now().Add(lasts); end.After(p.until[kind]) {
		p.until[kind] = end
	}
	switch kind {
	case deafWatch:
		p.deafAt = time.Now()
	case peerDown, loginRejected, fetchTimesOut, strangerAnswers:
		close(p.fetchesBreak)
		p.fetchesBreak = make(chan struct{})
	}
}

// fetched returns the topics that the process is fetching, each with the link that it uses.
func (p *process) fetched() map[string]*store.Link {
	p.mu.Lock()
	defer p.mu.Unlock()

	links := map[string]*store.Link{}
	for topic, job := range p.fetches {
		links[topic] = &job.Link
	}
	for topic, r := range p.readings {
		if r.underWay > 0 || time.Since(r.ended) < readingLasts {
			links[topic] = r.link
		}
	}
	return links
}

// remaining returns for how long a fault still lasts.
func (p *process) remaining(kind stepKind) time.Duration {
	if kind == p.Outage && p.isCutOff.Load() {
		return forEver
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return max(time.Until(p.until[kind]), 0)
}

// draw returns a number below n while a fault lasts, and otherwise 0.
func (p *process) draw(kind stepKind, n int) int {
	if p.remaining(kind) == 0 {
		return 0
	}
	return p.intN(n)
}

func (p *process) intN(n int) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.random.IntN(n)
}

func (p *process) isKilled() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.killed
}

// awaken returns when the process is not suspended. A context has no effect on that.
func (p *process) awaken() {
	for d := p.remaining(stall); d > 0; d = p.remaining(stall) {
		time.Sleep(d)
	}
}

// slowAfter is the time from which on scenario.SlowHost applies.
const slowAfter = 5 * time.Second

func (p *process) isSlowHost() bool {
	return p.SlowHost > 0 && p.name == "west-1" && time.Since(p.began) >= slowAfter && !p.isHealed.Load()
}

// connect waits for a connection to the store, in the order of arrival.
func (p *process) connect(ctx context.Context) (release func(), _ error) {
	if p.Connections == 0 {
		return func() {}, nil
	}
	select {
	case p.connections <- struct{}{}:
		return func() { <-p.connections }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// travel is the way of a request to the store, or of its answer.
func (p *process) travel(ctx context.Context) error {
	p.mu.Lock()
	started := p.started
	p.mu.Unlock()
	if !started {
		return nil
	}

	p.awaken()
	roundTrip := p.delay(p.RoundTrip)
	if p.isSlowHost() {
		roundTrip = p.SlowHost
	}
	delay := roundTrip/2 + time.Duration(p.draw(slowStore, 500))*time.Millisecond + p.remaining(storeHangs)
	err := sleep.For(ctx, delay)
	p.awaken()
	if p.isKilled() {
		return kv.ErrClosed
	}
	return err
}

// newBackend returns the way of the process to its store.
func (p *process) newBackend() kv.Backend {
	b := faultkv.NewFull(p.store.memory)
	b.Around(faultkv.Reads|faultkv.Leases, func(ctx context.Context, _ faultkv.Call, send func() error) error { return p.request(ctx, send) })
	b.ReplaceCommit(p.commit)
	b.ReplaceWatch(p.watch)
	if !p.leases {
		b.Fail(faultkv.Grant|faultkv.Alive, errors.ErrUnsupported)
	}
	return b
}

// request sends a request that changes no record.
func (p *process) request(ctx context.Context, send func() error) error {
	release, err := p.connect(ctx)
	if err != nil {
		return err
	}
	defer release()

	if err := p.travel(ctx); err != nil {
		return err
	}
	if p.draw(storeErrors, 3) == 1 {
		return errInjected
	}
	err = send()
	if lost := p.travel(ctx); lost != nil {
		return lost
	}
	return err
}

func (p *process) commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	release, err := p.connect(ctx)
	if err != nil {
		return 0, err
	}
	defer release()

	if err := p.travel(ctx); err != nil {
		return 0, err
	}
	if p.draw(storeErrors, 3) == 1 {
		return 0, errInjected
	}

	if p.remaining(lostRaces) > 0 {
		if err := p.overtake(ctx, t); err != nil {
			return 0, err
		}
	}

	var rev kv.Revision
	fate := p.draw(lostAnswers, 8)
	if fate == 3 {
		p.commitLate(t)
		return 0, kv.ErrUnknownOutcome
	}
	if fate != 1 {
		rev, err = p.store.Commit(ctx, t)
	}
	lost := p.travel(ctx) != nil
	if lost || fate == 1 || fate == 2 {
		return 0, kv.ErrUnknownOutcome
	}
	return rev, err
}

// commitLate is a commit that arrives after its caller has given up.
func (p *process) commitLate(t kv.Txn) {
	t.If, t.Ops = slices.Clone(t.If), slices.Clone(t.Ops)
	for i := range t.Ops {
		t.Ops[i].Value = slices.Clone(t.Ops[i].Value)
	}
	p.doLate(func() { p.store.Commit(p.ctx, t) })
}

// overtake is another writer, which writes a counter of t again before t arrives.
func (p *process) overtake(ctx context.Context, t kv.Txn) error {
	i := slices.IndexFunc(t.If, func(c kv.Condition) bool { return c.Revision != 0 && strings.Contains(c.Key, "/q/") })
	if i < 0 {
		return nil
	}
	time.Sleep(20 * time.Millisecond)

	rec, err := p.store.Get(ctx, t.If[i].Key)
	if err != nil || rec.Revision == 0 {
		return err
	}
	_, err = p.store.Commit(ctx, kv.Txn{If: []kv.Condition{{Key: rec.Key, Revision: rec.Revision}}, Ops: []kv.Op{{Key: rec.Key, Value: rec.Value}}})
	return err
}

// watch needs two round trips to begin, like that of etcdstore.
func (p *process) watch(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		began := time.Now()
		for range 2 {
			if err := p.request(ctx, func() error { return nil }); err != nil {
				if ctx.Err() == nil {
					yield(kv.Change{}, err)
				}
				return
			}
		}

		for change, err := range p.store.memory.Watch(ctx, prefix, from) {
			p.awaken()
			p.mu.Lock()
			deaf := p.killed || began.Before(p.deafAt)
			p.mu.Unlock()
			if deaf {
				p.withhold(ctx, prefix, change.Revision)
				return
			}
			if sleep.For(ctx, p.remaining(storeHangs)) != nil {
				return
			}
			if err == nil && p.draw(storeErrors, 30) == 1 {
				change, err = kv.Change{}, errInjected
			}
			if !yield(change, err) || err != nil {
				return
			}
		}
	}
}

// withhold is the rest of a deaf watch, from its first missed revision on. The fault may have begun long ago. It
// shows now, or, if only a heartbeat was missed, with the first change of a link or a mirror topic.
func (p *process) withhold(ctx context.Context, prefix string, missed kv.Revision) {
	p.note(deafWatch, 0)
	for change, err := range p.store.copied.Watch(ctx, prefix, max(missed, 1)-1) {
		if err != nil || strings.HasSuffix(change.Key, "/w") { // the note of a change
			break
		}
	}

	if ctx.Err() == nil {
		p.note(deafWatch, 0)
	}
	<-ctx.Done()
}

// Key implements store.Keyring.
func (p *process) Key(_ context.Context, id string) ([]byte, error) {
	if p.remaining(keyringFails) > 0 {
		return nil, errInjected
	}
	return bytes.Repeat([]byte(id), 32)[:32], nil
}

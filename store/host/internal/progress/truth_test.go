package progress

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// recordedStore is a store with a copy that is never compacted, so that a watch of the copy yields every change.
type recordedStore struct {
	faultkv.Leaser
	memory, copied *memstore.Store

	mu sync.Mutex
	// excused has the commits whose answers a fault may have kept from their processes.
	excused map[kv.Revision]bool
	// order has the place of each commit among the changes of all clusters, which moves counts.
	order map[kv.Revision]int64
	moves *atomic.Int64
}

func newRecordedStore(history int, moves *atomic.Int64) *recordedStore {
	r := &recordedStore{
		memory: memstore.New(&memstore.Options{MaxHistory: history}), copied: memstore.New(&memstore.Options{MaxHistory: 1 << 20}),
		excused: map[kv.Revision]bool{}, order: map[kv.Revision]int64{}, moves: moves,
	}
	r.Leaser = faultkv.NewLeaser(r.memory)
	r.ReplaceCommit(r.commit)
	return r
}

func (r *recordedStore) commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	order := r.moves.Add(1) // before anyone can see the commit
	rev, err := r.memory.Commit(ctx, t)
	if err != nil {
		return 0, err
	}
	r.order[rev] = order
	if copied, err := r.copied.Commit(context.WithoutCancel(ctx), kv.Txn{Ops: t.Ops}); copied != rev {
		panic(fmt.Sprintf("revision %d was copied as %d: %v", rev, copied, err))
	}
	return rev, nil
}

func (r *recordedStore) orderOf(rev kv.Revision) int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.order[rev]
}

func (r *recordedStore) excuse(rev kv.Revision) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.excused[rev] = true
}

func (r *recordedStore) isExcused(rev kv.Revision) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.excused[rev]
}

// change identifies an event of Watch or of Options.Changed.
type change struct {
	name, link, topic string
	revision          kv.Revision // of its transaction
}

func changeOf(e *store.WatchEvent) change {
	c := change{name: e.Name, link: e.Link, topic: e.Topic, revision: e.Revision}
	if e.NewMirror != nil {
		c.revision = e.NewMirror.Revision
	}
	return c
}

// changeSet counts changes. The zero value is ready.
type changeSet struct {
	mu     sync.Mutex
	counts map[change]int
}

func (cs *changeSet) add(e *store.WatchEvent) {
	cs.mu.Lock()
	defer cs.mu.Unlock()

	if cs.counts == nil {
		cs.counts = map[change]int{}
	}
	cs.counts[changeOf(e)]++
}

func (cs *changeSet) clone() map[change]int {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	return maps.Clone(cs.counts)
}

func (s *site) noteChange(_ context.Context, e store.WatchEvent) {
	s.events.count(e.Name)
	s.changed.add(&e)
}

// compareChanges requires that Options.Changed has got each event of Watch once, unless a fault or a slow store
// may have lost the answer to its commit, and no other event.
func (r *run) compareChanges() error {
	var watched, changed []map[change]int
	time.Sleep(time.Millisecond) // the watches catch up
	for _, s := range r.sites {
		watched = append(watched, s.truth.watched.clone())
	}
	time.Sleep(5 * time.Second) // the answers to these commits arrive
	for _, s := range r.sites {
		changed = append(changed, s.changed.clone())
	}
	time.Sleep(time.Millisecond)

	var err error
	for i, s := range r.sites {
		err = errors.Join(err, s.compareChangeSets(watched[i], changed[i], s.truth.watched.clone()))
	}
	return err
}

// compareChangeSets takes what Watch had got before changed was read, and all that it has got afterwards.
func (s *site) compareChangeSets(watched, changed, all map[change]int) error {
	// Within a batch, Watch gives the event of a mirror topic that has ended the revision before its own.
	for c := range watched {
		later := c
		later.revision++
		isExcused := !s.isQuick() || s.store.isExcused(c.revision) || s.store.isExcused(later.revision)
		if changed[c]+changed[later] == 0 && !isExcused {
			return fmt.Errorf("%s: Changed has missed %+v", s.id, c)
		}
	}
	for c, n := range changed {
		earlier := c
		earlier.revision--
		if n > 1 || all[c]+all[earlier] == 0 {
			return fmt.Errorf("%s: Changed has got %+v %d times, and Watch %d times", s.id, c, n, all[c])
		}
	}
	return nil
}

// truth is what a cluster's store has, and since when.
type truth struct {
	watched changeSet

	mu      sync.Mutex
	links   map[string]*trueLink
	mirrors map[string]*trueMirror
	// deletedDown has by name when a link that was down was last deleted. A status may still show it beside its successor.
	deletedDown map[string]time.Time
}

type trueLink struct {
	*store.Link
	// since is the last change that restarts the work of its topics. wasDown is when it last ceased to be down.
	since, wasDown time.Time
}

func (l *trueLink) isDown() bool {
	return l.Displayed() == link.LinkUnavailable || l.Displayed() == link.LinkFailed
}

type trueMirror struct {
	*store.Mirror
	since time.Time
	// noticed is when it was last seen to be fetched, or to have a cause not to be.
	noticed time.Time
}

func (s *site) followTruth() (*truth, error) {
	copied, err := store.New(s.id, s.store.copied, &store.Options{Host: "truth", Keyring: s})
	if err != nil {
		return nil, err
	}

	t := &truth{links: map[string]*trueLink{}, deletedDown: map[string]time.Time{}, mirrors: map[string]*trueMirror{}}
	s.servers.Go(func() {
		var order int64
		for e, err := range copied.Watch(s.ctx, 0) {
			if err != nil && !errors.Is(err, context.Canceled) {
				s.fail("the watch of %s has ended: %v", s.id, err)
			}
			if err == nil {
				t.apply(&e)
				order = max(order, s.store.orderOf(changeOf(&e).revision))
				s.roles.add(move{place: place{s, e.Topic}, event: &e, order: order})
			}
		}
	})
	return t, nil
}

func (t *truth) apply(e *store.WatchEvent) {
	t.watched.add(e)
	t.mu.Lock()
	defer t.mu.Unlock()

	now := time.Now()
	switch {
	case e.NewMirror != nil:
		t.mirrors[e.Topic] = &trueMirror{Mirror: e.NewMirror, since: now}
	case e.Kind == store.KindMirror:
		if m := t.mirrors[e.Topic]; m != nil && m.LinkID == e.LinkID {
			delete(t.mirrors, e.Topic)
		}
	case e.NewLink == nil:
		maps.DeleteFunc(t.mirrors, func(_ string, m *trueMirror) bool { return m.Link == e.Link })
		if l := t.links[e.Link]; l != nil && l.isDown() {
			t.deletedDown[e.Link] = now
		}
		delete(t.links, e.Link)
	case t.links[e.Link] == nil:
		t.links[e.Link] = &trueLink{Link: e.NewLink, since: now, wasDown: t.deletedDown[e.Link]}
	default:
		l := t.links[e.Link]
		if l.isDown() {
			l.wasDown = now
		}
		if e.Name != string(fsm.EventProbeFailed) && e.Name != string(fsm.EventProbeOK) || l.Displayed() != e.NewLink.Displayed() {
			l.since = now
		}
		l.Link = e.NewLink
	}
}

// mirror returns nil for an ordinary topic.
func (t *truth) mirror(topic string) *store.Mirror {
	t.mu.Lock()
	defer t.mu.Unlock()
	if m := t.mirrors[topic]; m != nil {
		return m.Mirror
	}
	return nil
}

// link returns nil if there is none.
func (t *truth) link(name string) *store.Link {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l := t.links[name]; l != nil {
		return l.Link
	}
	return nil
}

func (t *truth) mirrorsWhere(holds func(*store.Mirror, *store.Link) bool) (mirrors []*store.Mirror) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, m := range t.mirrors {
		if holds(m.Mirror, t.links[m.Link].Link) {
			mirrors = append(mirrors, m.Mirror)
		}
	}
	return mirrors
}

func hasActiveLink(_ *store.Mirror, l *store.Link) bool { return l.Displayed() == link.LinkActive }

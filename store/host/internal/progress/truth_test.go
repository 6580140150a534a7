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
	// order has the place of each commit among the changes of all clusters, which moves counts.
	order map[kv.Revision]int64
	moves *atomic.Int64
}

func newRecordedStore(history int, moves *atomic.Int64) *recordedStore {
	r := &recordedStore{
		memory: memstore.New(&memstore.Options{MaxHistory: history}), copied: memstore.New(&memstore.Options{MaxHistory: 1 << 20}),
		order: map[kv.Revision]int64{}, moves: moves,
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

func (r *recordedStore) orderOf(e *store.WatchEvent) int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if e.NewMirror != nil { // it has the revision of its transaction, also within a batch
		return r.order[e.NewMirror.Revision]
	}
	return r.order[e.Revision]
}

// change is what the events of Watch and of Options.Changed have in common.
type change struct{ name, link, topic string }

// changeBalance has how many more events Watch has got than Options.Changed in all processes.
type changeBalance struct {
	mu     sync.Mutex
	counts map[change]int
}

func (b *changeBalance) add(e *store.WatchEvent, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.counts[change{e.Name, e.Link, e.Topic}] += n
}

func (s *site) noteChange(_ context.Context, e store.WatchEvent) {
	s.events.count(e.Name)
	s.changes.add(&e, -1)
}

// checkChanges requires that Options.Changed has got each event of Watch once. It may miss a commit whose answer was lost or late.
func (s *site) checkChanges() error {
	mayMiss := !s.isQuick() || s.here.had(lostAnswers, slowStore, storeHangs, stall, kill, restart)
	s.changes.mu.Lock()
	defer s.changes.mu.Unlock()
	for c, n := range s.changes.counts {
		if n < 0 || n > 0 && !mayMiss {
			return fmt.Errorf("of the events %+v, Watch has got %d more than Changed", c, n)
		}
	}
	return nil
}

// truth is what a cluster's store has, and since when.
type truth struct {
	mu      sync.Mutex
	links   map[string]*trueLink
	mirrors map[string]*trueMirror
}

type trueLink struct {
	*store.Link
	// since is the last change that restarts the work of its topics.
	since time.Time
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

	t := &truth{links: map[string]*trueLink{}, mirrors: map[string]*trueMirror{}}
	s.servers.Go(func() {
		var order int64
		for e, err := range copied.Watch(s.ctx, 0) {
			if err != nil && !errors.Is(err, context.Canceled) {
				s.fail("the watch of %s has ended: %v", s.id, err)
			}
			if err == nil {
				t.apply(&e)
				s.changes.add(&e, 1)
				order = max(order, s.store.orderOf(&e))
				s.roles.add(move{place: place{s, e.Topic}, event: &e, order: order})
			}
		}
	})
	return t, nil
}

func (t *truth) apply(e *store.WatchEvent) {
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
		delete(t.links, e.Link)
	case t.links[e.Link] == nil:
		t.links[e.Link] = &trueLink{Link: e.NewLink, since: now}
	default:
		l := t.links[e.Link]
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

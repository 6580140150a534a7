package host

import (
	"container/list"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

// window limits the topics that this process has fenced on other clusters. Such a topic is writable nowhere
// until its reversal ends, so it must not wait for thousands of others. A topic needs a place before it asks
// for the fence, and keeps it until its last report begins or it is stuck. Without a place its source stays
// writable.
type window struct {
	opts *Options

	mu    sync.Mutex
	links map[string]*linkWindow // only those with topics
}

type linkWindow struct {
	topics  map[string]*claim
	waiting list.List // of *claim
}

// claim is the place of one topic, or its wait for one.
type claim struct {
	fenced bool      // the other cluster has confirmed the fence
	since  time.Time // when the topic got the place

	// These are set while the topic waits.
	queued *list.Element
	wake   func()
}

// limit returns the number of places of each link: enough to keep its drains busy. Many links divide the
// store's capacity evenly, so that none waits for the places of one that hangs.
func (w *window) limit() int {
	n := w.opts.Concurrency
	return min(n+n/2, max(8*n/len(w.links), n/32, 1))
}

// enter reports whether a topic may ask for its fence. If not, wake is called when it may.
func (w *window) enter(ctx context.Context, d *store.Duty, wake func()) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	if ctx.Err() != nil { // the topic has new work, or none
		return false
	}

	l := w.open(d.Link)
	p := l.topics[d.Topic]
	if p == nil {
		p = &claim{}
		l.topics[d.Topic] = p
		p.queued = l.waiting.PushBack(p)
		w.admit(d.Link)
	}
	if p.queued != nil {
		p.wake = wake
	}
	return p.queued == nil
}

// update follows the work of a mirror topic. The topic's earlier tasks must have been replaced.
func (w *window) update(work *store.Work) {
	name, topic, state := work.Link.Name, work.Mirror.Topic, &work.Mirror.State
	asks := slices.ContainsFunc(work.Duties, func(d store.Duty) bool { return d.Kind == fsm.AskPeerToReverse })
	reverses := state.Verb == fsm.ReversingToStart || state.Verb == fsm.ReversingToPause
	fenced := reverses && (state.PeerFenced || state.Status == link.MirrorPendingStopped)

	w.mu.Lock()
	defer w.mu.Unlock()

	switch p := w.find(name, topic); {
	case fenced && state.Transition == "" && !work.Stop:
		w.occupy(name, topic)
	case p == nil:
	case asks:
		p.fenced = false
	default:
		w.remove(name, topic)
	}
}

// noteSetback frees the place of a topic whose fence has not begun, or that has been stuck for Timeout.
func (w *window) noteSetback(d *duty, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	p := w.find(d.Link, d.Topic)
	if p == nil || p.queued != nil {
		return
	}

	fencing := errors.Is(err, hostcall.ErrFencing) || errors.Is(err, hostcall.ErrPeerSilent)
	unfenced := d.Kind == fsm.AskPeerToReverse && !p.fenced && !fencing
	if unfenced || time.Since(p.since) > w.opts.Timeout {
		w.remove(d.Link, d.Topic)
	}
}

// leave frees the place of a drained topic.
func (w *window) leave(d *store.Duty) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if p := w.find(d.Link, d.Topic); p != nil && p.fenced {
		w.remove(d.Link, d.Topic)
	}
}

func (w *window) clear() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.links = nil
}

// The methods below need the lock.

func (w *window) open(name string) *linkWindow {
	if w.links == nil {
		w.links = map[string]*linkWindow{}
	}
	if w.links[name] == nil {
		w.links[name] = &linkWindow{topics: map[string]*claim{}}
	}
	return w.links[name]
}

func (w *window) find(name, topic string) *claim {
	if l := w.links[name]; l != nil {
		return l.topics[topic]
	}
	return nil
}

// occupy counts a topic that is fenced, also beyond the limit: another process may have asked for that.
func (w *window) occupy(name, topic string) {
	l := w.open(name)
	if p := l.topics[topic]; p != nil && p.queued != nil {
		l.waiting.Remove(p.queued)
	}
	l.topics[topic] = &claim{fenced: true, since: time.Now()}
}

func (w *window) remove(name, topic string) {
	l := w.links[name]
	if p := l.topics[topic]; p.queued != nil {
		l.waiting.Remove(p.queued)
	}
	delete(l.topics, topic)

	if len(l.topics) == 0 {
		delete(w.links, name)
	} else {
		w.admit(name)
	}
}

// admit gives the free places of a link to the topics that have waited longest.
func (w *window) admit(name string) {
	l := w.links[name]
	for l.waiting.Len() > 0 && len(l.topics)-l.waiting.Len() < w.limit() {
		p := l.waiting.Remove(l.waiting.Front()).(*claim)
		wake := p.wake
		*p = claim{since: time.Now()}
		if wake != nil {
			wake()
		}
	}
}

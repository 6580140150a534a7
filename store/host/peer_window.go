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
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// window limits the topics that this process has fenced on other clusters. Such a topic is writable nowhere
// until its reversal ends, so it must not wait for thousands of others. A topic needs a place before it asks
// for the fence, and keeps it until its last report begins or it is stuck. Without a place its source stays
// writable.
type window struct {
	opts *Options

	mu    sync.Mutex
	links map[string]*linkWindow // only those with topics
	taken int                    // the places of all links
	// earned is the number of quick answers since there was no topic. Each adds a place for all links together.
	earned int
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

// hasRoom reports whether a link may have another place. One link gets enough to keep its drains busy. Many
// divide the capacity of the stores evenly, and each has a place, so that none waits for one that hangs. That
// capacity is unknown: together they begin with the places of one link, and get more while both stores keep up.
func (w *window) hasRoom(l *linkWindow) bool {
	n := w.opts.Concurrency
	ofOne := n + n/2
	ofAll := min(ofOne+w.earned, 8*n)

	taken := len(l.topics) - l.waiting.Len()
	return taken == 0 || taken < min(ofOne, ofAll/len(w.links)) && w.taken < ofAll
}

// noteAnswer takes the result of a request for a fence, and how long that has lasted.
func (w *window) noteAnswer(d *store.Duty, lasted time.Duration, err error) {
	if lasted > pacing.QuickAnswer || err != nil && !errors.Is(err, hostcall.ErrFencing) {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	if w.links[d.Link] != nil {
		w.earned++
		w.admit(d.Link)
	}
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
	w.taken = 0
}

// The methods below need the lock.

func (w *window) open(name string) *linkWindow {
	if w.links == nil {
		w.links = map[string]*linkWindow{}
	}
	if len(w.links) == 0 {
		w.earned = 0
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
	if p := l.topics[topic]; p != nil {
		w.release(l, p)
	}
	l.topics[topic] = &claim{fenced: true, since: time.Now()}
	w.taken++
}

// release ends the wait of a claim, or frees its place.
func (w *window) release(l *linkWindow, p *claim) {
	if p.queued != nil {
		l.waiting.Remove(p.queued)
	} else {
		w.taken--
	}
}

func (w *window) remove(name, topic string) {
	l := w.links[name]
	w.release(l, l.topics[topic])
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
	for l.waiting.Len() > 0 && w.hasRoom(l) {
		p := l.waiting.Remove(l.waiting.Front()).(*claim)
		w.taken++
		wake := p.wake
		*p = claim{since: time.Now()}
		if wake != nil {
			wake()
		}
	}
}

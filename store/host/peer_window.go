package host

import (
	"container/list"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// window limits how many reversals of this process have their source topic fenced at a time. From the fence until the
// reversal ends, the topic is writable on neither cluster, so it must not wait for thousands of other topics.
//
// A topic needs a slot in the window before it asks for the fence; until then, its source stays writable. It keeps the
// slot until it is drained and begins to report that, until it shows a reason, or until [window.noteSetback] frees the
// slot after an error.
type window struct {
	opts *Options

	mu    sync.Mutex
	links map[string]*linkWindow // by name; only the links with a topic that has or awaits a slot
	taken int                    // the slots in use, by all links
	// earned counts the requests for a fence that were answered quickly since the window was last empty. Each adds a
	// slot to the total of all links, up to the limit in [window.hasRoom].
	earned int
	// fencing has the topics whose source has begun its fence without confirming it. They go on asking without a slot,
	// because producers are kept out already.
	fencing map[linkTopic]bool
}

type linkTopic struct{ link, topic string }

type linkWindow struct {
	topics  map[string]*claim
	waiting list.List // of *claim
}

// claim is the state of one topic's reversal in the [window], which limits the number of fenced topics. The topic either
// has a slot, and so may have its source fenced, or waits for one.
type claim struct {
	fenced bool      // the other cluster has confirmed the fence
	since  time.Time // when the topic got the slot

	// These are set while the topic waits for a slot.
	queued *list.Element
	wake   func()
}

// hasRoom reports whether a link may fence one more topic. A single link gets enough slots to keep its drains busy.
// Several links divide the total evenly, but each gets at least one slot, so that none waits for a link that hangs. The
// capacity of the two stores is unknown, so the total begins at the slots of one link, and grows while fences are
// answered quickly.
func (w *window) hasRoom(l *linkWindow) bool {
	n := w.opts.Concurrency
	ofOne := n + n/2
	ofAll := min(ofOne+w.earned, 8*n)

	taken := len(l.topics) - l.waiting.Len()
	return taken == 0 || taken < min(ofOne, ofAll/len(w.links)) && w.taken < ofAll
}

// noteAnswer notes the result and the duration of a request for a fence. If the other cluster has begun or completed
// the fence within [pacing.QuickAnswer], both stores keep up with the load, so the window gets one more slot.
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

// enter requests a slot for a topic, and reports whether it has one and so may ask for its fence. If not, wake is
// called when it gets one.
func (w *window) enter(ctx context.Context, d *store.Duty, wake func()) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	if ctx.Err() != nil { // the duty was replaced or has ended
		return false
	}
	if w.fencing[linkTopic{d.Link, d.Topic}] {
		return true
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

// update adjusts the slot of a mirror topic to its new state. A topic whose source is fenced gets a slot unless it
// shows a reason, a topic that must still ask for the fence keeps its slot or its place in the queue, and any other
// topic loses it. Replace the topic's duties in the scheduler first, so that an earlier duty can't ask for a slot
// afterwards.
func (w *window) update(work *seam.Work) {
	name, topic, state := work.Link.Name, work.Mirror.Topic, &work.Mirror.State
	asks := slices.ContainsFunc(work.Duties, func(d store.Duty) bool { return d.Kind == fsm.AskPeerToReverse })

	w.mu.Lock()
	defer w.mu.Unlock()

	if !asks {
		delete(w.fencing, linkTopic{name, topic})
	}
	switch p := w.find(name, topic); {
	case condition.IsFenced(state) && state.Transition == "" && !work.Stop:
		w.occupy(name, topic)
	case p == nil:
	case asks:
		p.fenced = false
	default:
		w.remove(name, topic)
	}
}

// noteSetback is called after a duty has returned err, and may give the topic's slot to the next topic. It frees the
// slot if a request for the fence has failed in a way that leaves the source writable, or if the topic has had the slot
// for longer than [Options].Timeout.
func (w *window) noteSetback(d *duty, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	p := w.find(d.Link, d.Topic)
	if p == nil || p.queued != nil {
		return
	}
	if d.Kind == fsm.AskPeerToReverse && errors.Is(err, hostcall.ErrFencing) {
		w.fencing[linkTopic{d.Link, d.Topic}] = true
	}

	fencing := errors.Is(err, hostcall.ErrFencing) || errors.Is(err, hostcall.ErrPeerSilent)
	unfenced := d.Kind == fsm.AskPeerToReverse && !p.fenced && !fencing
	if unfenced || time.Since(p.since) > w.opts.Timeout {
		w.remove(d.Link, d.Topic)
	}
}

// leave frees the slot of a topic whose Drain is done or hangs.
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
	w.links, w.fencing = nil, nil
	w.taken = 0
}

// The caller of the methods below must hold w.mu.

func (w *window) open(name string) *linkWindow {
	if w.links == nil {
		w.links, w.fencing = map[string]*linkWindow{}, map[linkTopic]bool{}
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

// occupy gives a slot to a topic whose source is already fenced, even beyond the limit: another process may have asked
// for that fence.
func (w *window) occupy(name, topic string) {
	l := w.open(name)
	if p := l.topics[topic]; p != nil {
		w.release(l, p)
	}
	l.topics[topic] = &claim{fenced: true, since: time.Now()}
	w.taken++
}

// release frees the slot of a topic, or removes the topic from the waiting list.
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

// admit gives the free slots of a link to the topics that have waited longest.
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

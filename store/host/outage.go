package host

import (
	"container/list"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
)

// outage is the one back-off of a link whose other cluster does not answer. The tasks of its topics are
// held as soon as they show their reason. One at a time goes ahead as a scout, and the others follow when it
// gets an answer. The lock of the scheduler guards the fields, and the methods in this file need it.
type outage struct {
	link  string
	tasks int       // that wait for the other cluster, held or not
	held  list.List // of *task

	refused  bool      // the last error was a rejected login
	answered time.Time // when the held tasks were last released
	warned   time.Time

	scouting bool
	scouts   int // that have failed in a row
	nextAt   time.Time
	timer    *time.Timer // sends the next scout, or ends the wait for the present one
}

const (
	// maxHold is how long a task of an ACTIVE link is held. The scouts may fail for reasons of their own
	// topics, such as a dead broker.
	maxHold = 2 * time.Minute
	// warningInterval is the least time between the warnings of an outage that comes and goes.
	warningInterval = time.Minute
)

func isPeerError(err error) bool {
	return !hasReason(err) && (errors.Is(err, store.ErrPeerUnreachable) || errors.Is(err, store.ErrPeerRefused))
}

// awaitsPeer reports whether a task is for a topic, and has last failed because of the other cluster.
func (t *task) awaitsPeer() bool {
	return t.setback != nil && t.setback.failures > 0 && isPeerError(t.setback.err) && t.action.describe().topic != ""
}

func (s *scheduler) joinOutage(t *task) {
	if t.outage != nil {
		return
	}

	name := t.action.describe().link
	if s.outages[name] == nil {
		s.outages[name] = &outage{link: name}
	}
	t.outage = s.outages[name]
	t.outage.tasks++
}

func (s *scheduler) leaveOutage(t *task) {
	o := t.outage
	if o == nil {
		return
	}

	if t.held != nil {
		o.held.Remove(t.held)
	}
	t.outage, t.held = nil, nil

	o.tasks--
	if o.tasks == 0 {
		stopTimer(&o.timer)
		delete(s.outages, o.link)
	}
}

// noteNoAnswer notes that a task has just failed because of the other cluster, and reports whether that
// is worth a warning.
func (s *scheduler) noteNoAnswer(t *task) (warns bool) {
	s.joinOutage(t)
	o, now := t.outage, time.Now()

	if refused := errors.Is(t.setback.err, store.ErrPeerRefused); refused != o.refused {
		o.refused = refused
		s.release(o) // the held topics show the wrong reason
	}
	if o.scouting {
		o.scouting = false
		o.scouts++
		o.nextAt = now.Add(backoff(o.scouts))
		s.planScout(o)
	}

	warns = o.warned.IsZero() || o.answered.After(o.warned) && now.Sub(o.warned) >= warningInterval
	if warns {
		o.warned = now
	}
	return warns
}

// noteAnswer notes that a task has got further than to the error of the other cluster, if it had one.
func (s *scheduler) noteAnswer(t *task) {
	if o := t.outage; o != nil {
		s.leaveOutage(t)
		s.release(o)
	}
}

// hold reports whether a task whose own pause has ended must wait for a scout.
func (s *scheduler) hold(t *task) bool {
	o, b := t.outage, t.setback
	if o == nil || b.failures < failuresBeforeReason || !b.explained || b.last.Before(o.answered) {
		return false
	}

	t.held = o.held.PushBack(t)
	if t.action.describe().linkActive {
		s.setTimer(&t.timer, maxHold, func() { s.letGo(t) })
	}
	if o.timer == nil {
		s.planScout(o)
	}
	return true
}

func (s *scheduler) planScout(o *outage) {
	s.setTimer(&o.timer, time.Until(o.nextAt), func() {
		first := o.held.Front()
		if first == nil {
			return
		}

		// A Fetch need not return, so a scout has also succeeded if it lasts much longer than its failure did.
		scout := first.Value.(*task)
		o.scouting = true
		s.setTimer(&o.timer, time.Second+2*scout.setback.lasted, func() { s.release(o) })
		s.letGo(scout)
	})
}

// release lets all held tasks try again.
func (s *scheduler) release(o *outage) {
	stopTimer(&o.timer)
	o.scouting, o.scouts, o.answered = false, 0, time.Now()
	o.nextAt = o.answered

	for o.held.Len() > 0 {
		s.letGo(o.held.Front().Value.(*task))
	}
}

func (s *scheduler) letGo(t *task) {
	t.outage.held.Remove(t.held)
	t.held = nil
	t.endPause()
	s.enqueue(t)
}

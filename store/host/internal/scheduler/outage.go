package scheduler

import (
	"container/list"
	"time"
)

// outage is the one back-off of a link whose other cluster does not answer. The tasks of its topics are
// held as soon as they show their reason. One at a time goes ahead as a scout, and the others follow when it
// gets an answer. The lock of the scheduler guards the fields, and the methods in this file need it.
type outage struct {
	link  string
	tasks int       // that wait for the other cluster, held or not
	held  list.List // of *Task

	refused  bool      // the last error was a rejected login
	answered time.Time // when the held tasks were last released

	scout  *Task // nil unless a scout is under way
	scouts int   // that have failed in a row
	nextAt time.Time
	timer  *time.Timer // sends the next scout, or ends the wait for the present one
}

// maxHold is how long a task of an ACTIVE link is held. The scouts may fail for reasons of their own
// topics, such as a dead broker.
const maxHold = 2 * time.Minute

// awaitsPeer reports whether a task is for a topic, and has last failed because of the other cluster.
func (t *Task) awaitsPeer() bool {
	return t.setback != nil && t.setback.class.isOfPeer() && t.Action.Describe().Topic != ""
}

func (s *Scheduler) joinOutage(t *Task) {
	if t.outage != nil {
		return
	}

	name := t.Action.Describe().Link
	if s.outages[name] == nil {
		s.outages[name] = &outage{link: name}
	}
	t.outage = s.outages[name]
	t.outage.tasks++
}

func (s *Scheduler) leaveOutage(t *Task) {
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

// noteNoAnswer notes that a task has just failed because of the other cluster.
func (s *Scheduler) noteNoAnswer(t *Task) {
	s.joinOutage(t)
	o, now := t.outage, time.Now()

	if refused := t.setback.class == PeerRefused; refused != o.refused {
		o.refused = refused
		s.release(o) // the held topics show the wrong reason
	}
	if o.scout != nil {
		o.scout = nil
		o.scouts++
		o.nextAt = now.Add(pauses.After(o.scouts))
		s.planScout(o)
	}
}

// noteAnswer notes that a task has got further than to the error of the other cluster, if it had one.
func (s *Scheduler) noteAnswer(t *Task) {
	if o := t.outage; o != nil {
		s.leaveOutage(t)
		s.release(o)
	}
}

// endScout releases the held tasks if t is their scout and ends without a result. The report of a success can replace a
// task before its attempt returns. The timer lets a caller that ends many tasks finish first.
func (s *Scheduler) endScout(t *Task) {
	if o := t.outage; o != nil && o.scout == t {
		s.setTimer(&o.timer, 0, func() { s.release(o) })
	}
}

// hold reports whether a task whose own pause has ended must wait for a scout.
func (s *Scheduler) hold(t *Task) bool {
	o, b := t.outage, t.setback
	if o == nil || b.failures < FailuresBeforeReason || !b.explained || b.last.Before(o.answered) {
		return false
	}

	t.held = o.held.PushBack(t)
	if t.Action.Describe().LinkActive {
		s.setTimer(&t.timer, maxHold, func() { s.letGo(t) })
	}
	if o.timer == nil {
		s.planScout(o)
	}
	return true
}

func (s *Scheduler) planScout(o *outage) {
	s.setTimer(&o.timer, time.Until(o.nextAt), func() {
		first := o.held.Front()
		if first == nil {
			return
		}

		// An endless attempt need not return, so a scout has also succeeded if it lasts much longer than a failure does.
		// Its last attempt may have worked until the outage began, so the shorter of two counts.
		scout := first.Value.(*Task)
		o.scout = scout
		s.setTimer(&o.timer, time.Second+2*min(scout.setback.lasted[0], scout.setback.lasted[1]), func() { s.release(o) })
		s.letGo(scout)
	})
}

// release lets all held tasks try again.
func (s *Scheduler) release(o *outage) {
	stopTimer(&o.timer)
	o.scout, o.scouts, o.answered = nil, 0, time.Now()
	o.nextAt = o.answered

	for o.held.Len() > 0 {
		s.letGo(o.held.Front().Value.(*Task))
	}
}

func (s *Scheduler) letGo(t *Task) {
	t.outage.held.Remove(t.held)
	t.held = nil
	t.endPause()
	s.enqueue(t)
}

package scheduler

import (
	"slices"
	"time"
)

// An endless task is never overdue for not returning. This file shows one that does no work, because it waits.

// BeginWait notes that an endless task does no work until [Attempt.EndWait]. If that lasts, the [Status] has the task as
// overdue. A successor of the same kind continues the wait. For another task, BeginWait does nothing.
func (a *Attempt) BeginWait() {
	s, t := a.scheduler, a.task
	s.mu.Lock()
	defer s.mu.Unlock()

	if t.isEndless && t.subject != nil && !t.isWaiting.Load() {
		s.setWaiting(t, time.Now())
	}
}

// EndWait ends the wait of the task, if it has one.
func (a *Attempt) EndWait() {
	s, t := a.scheduler, a.task
	if !t.isWaiting.Load() {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	t.isWaiting.Store(false)
	delete(s.waiting, t)
}

func (s *Scheduler) setWaiting(t *Task, since time.Time) {
	t.isWaiting.Store(true)
	s.waiting[t] = since
}

// handOverWait moves the wait of a task that is replaced to its successor, if it has both. It needs the lock.
func (s *Scheduler) handOverWait(old *Task, tasks []*Task) {
	since, waits := s.waiting[old]
	if !waits {
		return
	}
	delete(s.waiting, old)

	what := old.Action.Describe().What
	if i := slices.IndexFunc(tasks, func(t *Task) bool { return t.isEndless && t.Action.Describe().What == what }); i >= 0 {
		s.setWaiting(tasks[i], since)
	}
}

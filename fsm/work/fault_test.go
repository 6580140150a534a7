package work_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// step is an operator's request, if any, and the condition that the work then reaches.
type step struct {
	request func() error
	isDone  func() bool
}

// story is a list of steps, and how far they have been played.
type story struct {
	world           *world
	steps           []step
	requested, done int
}

// playTo plays until so many steps are done. A call that is held may enter it again.
func (s *story) playTo(end int) {
	s.world.t.Helper()
	for s.done < min(end, len(s.steps)) {
		i := s.done
		if s.requested == i {
			s.requested++
			s.request(s.steps[i].request)
		}
		s.world.workUntil(func() bool { return s.done > i || s.steps[i].isDone() })
		s.done = max(s.done, i+1)
	}
}

// request repeats a request after a fault. The repetition may be rejected, because the first one was stored.
func (s *story) request(request func() error) {
	s.world.t.Helper()
	if request == nil {
		return
	}
	s.world.isWorking = false
	err := request()
	if errors.Is(err, errInjected) {
		if err = request(); errors.Is(err, fsm.ErrRejected) {
			return
		}
	}
	s.world.must(err)
}

func (w *world) play(steps ...step) {
	w.t.Helper()
	(&story{world: w, steps: steps}).playTo(len(steps))
}

func (w *world) create(topic string) step {
	request := func() error {
		_, err := w.west.worker.CreateMirror(w.t.Context(), dr, topic)
		return err
	}
	return step{request, func() bool { return w.west.row(topic).Link == dr && len(w.west.records) > 0 }}
}

// settles requests a verb, and awaits the statuses of this topic and the other one, with no message left to send.
func (c *cluster) settles(verb link.Verb, own, other link.MirrorStatus) step {
	return c.reaches(verb, func() bool { return c.is(own)() && c.other.is(other)() && !c.state().PeerWaits })
}

func (c *cluster) reaches(verb link.Verb, isDone func() bool) step {
	return step{func() error { return c.request(verb) }, isDone}
}

func (c *cluster) losesLink(force bool) step {
	return step{func() error { return c.deleteLink(force) }, func() bool { return !c.half.State.Exists() && c.is(fsm.Regular)() }}
}

// outrun lets retention on east remove a record that west has not copied.
func (w *world) outrun() error {
	w.east.produce()
	w.east.start = len(w.east.records)
	return nil
}

func (w *world) hasHole() bool { return slices.Contains(w.west.records, hole) }

const active, paused, stopped = link.MirrorActive, link.MirrorPaused, link.MirrorStopped

func atOnce() bool { return true }

// stories returns the steps that follow the creation of the mirror topic.
func (w *world) stories() map[string][]step {
	east, west := w.east, w.west
	setGroup := func(isActive bool) step {
		return step{func() error {
			west.isGroupActive = isActive
			return nil
		}, atOnce}
	}

	return map[string][]step{
		"there and back": {west.settles(link.ReverseAndStart, stopped, active), east.settles(link.ReverseAndPause, stopped, paused)},
		"a reversal given up and repeated": {
			setGroup(true), west.reaches(link.ReverseAndStart, func() bool { return west.state().Transition == link.TaskConsumerGroupInUse }),
			west.settles(link.Pause, paused, fsm.Regular), west.settles(link.Resume, active, fsm.Regular),
			setGroup(false), west.settles(link.ReverseAndStart, stopped, active),
		},
		"a promotion": {west.settles(link.Promote, stopped, fsm.Regular), west.losesLink(false)},
		"a failover and back": {
			west.settles(link.Failover, stopped, fsm.Regular), east.settles(link.TruncateAndRestore, active, stopped),
			east.settles(link.ReverseAndStart, stopped, active),
		},
		"a forced deletion": {w.create("invoices"), w.create("sales"), west.losesLink(true)},
		"a forced deletion in a restore": {
			west.settles(link.Failover, stopped, fsm.Regular),
			east.reaches(link.TruncateAndRestore, func() bool { return !east.is(link.MirrorPendingSetupForRestore)() }), east.losesLink(true),
		},
		"an accepted loss": {
			west.reaches(link.Promote, atOnce),
			{w.outrun, w.hasHole},
			{func() error { return west.fire(fsm.EventAcceptLoss) }, west.is(stopped)},
		},
		"a loss in a reversal": {
			west.reaches(link.ReverseAndStart, atOnce),
			{w.outrun, func() bool {
				return w.hasHole() && west.is(active)() && !west.state().PeerWaits && east.is(fsm.Regular)()
			}},
		},
	}
}

// A fault makes one call. It may leave an effect to arrive late.
type fault func(s *story, effect func() error) (late func() error, err error)

// held lets other workers go on for some steps while a call of Work hangs, before or after its effect.
func held(steps int, isAfter bool) fault {
	return func(s *story, effect func() error) (_ func() error, err error) {
		if isAfter {
			err = effect()
		}
		if s.world.isWorking {
			s.playTo(s.done + steps)
		}
		if !isAfter {
			err = effect()
		}
		return nil, err
	}
}

var faults = map[string]fault{
	"fails before its effect": func(*story, func() error) (func() error, error) { return nil, errInjected },
	"fails after its effect": func(_ *story, effect func() error) (func() error, error) {
		return nil, errors.Join(effect(), errInjected)
	},
	"fails and arrives late": func(_ *story, effect func() error) (func() error, error) { return effect, errInjected },
	"hangs for a step":       held(1, false),
	"hangs until the end":    held(10, false),
	"answers a step later":   held(1, true),
	"answers at the end":     held(10, true),
}

func TestAFaultAtEveryCall(t *testing.T) {
	for storyName := range newWorld(t).stories() {
		for faultName, f := range faults {
			t.Run(storyName+"/"+faultName, func(t *testing.T) {
				n := 1
				for playWithFault(t, storyName, n, f) {
					n++
				}
				if n < 20 {
					t.Errorf("the story has only %d calls", n-1)
				}
				t.Log(n-1, "calls")
			})
		}
	}
}

// playWithFault reports whether the story has an n-th call.
func playWithFault(t *testing.T, name string, n int, f fault) bool {
	w := newWorld(t)
	s := &story{world: w, steps: append([]step{w.create(orders)}, w.stories()[name]...)}
	var late func() error
	w.intercept = func(call string, effect func() error) (err error) {
		if len(w.calls) != n {
			return effect()
		}
		w.title = fmt.Sprintf("call %d, %s: ", n, call)
		late, err = f(s, effect)
		return err
	}

	for s.done < len(s.steps) {
		s.playTo(s.done + 1)
		if late != nil {
			_ = late() // its caller is gone
			w.produceAndCheck()
		}
	}

	w.intercept = nil
	w.must(errors.Join(w.east.work(), w.west.work()))
	if !s.steps[len(s.steps)-1].isDone() {
		w.fatalf("the end of the story was undone")
	}
	return w.title != ""
}

// fail makes the calls fail whose names have this suffix.
func (w *world) fail(suffix string, err error) {
	w.intercept = func(name string, effect func() error) error {
		if strings.HasSuffix(name, suffix) {
			return err
		}
		return effect()
	}
}

// failCall makes the n-th call from now fail, before or after its effect.
func (w *world) failCall(n int, isAfter bool) {
	n += len(w.calls)
	w.intercept = func(_ string, effect func() error) error {
		switch {
		case len(w.calls) != n:
			return effect()
		case isAfter:
			return errors.Join(effect(), errInjected)
		}
		return errInjected
	}
}

// before runs a function before the effect of the next call with this name.
func (w *world) before(call string, meanwhile func()) {
	w.intercept = func(name string, effect func() error) error {
		if name == call {
			w.intercept = nil
			meanwhile()
		}
		return effect()
	}
}

func mirroring(t testingT) *world {
	w := newWorld(t)
	w.play(w.create(orders))
	return w
}

func failedOver(t *testing.T) *world {
	w := mirroring(t)
	w.play(w.west.settles(link.Failover, stopped, fsm.Regular))
	return w
}

func TestALateTruncateRemovesNothing(t *testing.T) {
	for name, makeWritable := range map[string]func(*cluster){
		"reversal": func(c *cluster) {
			c.world.play(step{nil, c.is(active)}, c.settles(link.ReverseAndStart, stopped, active))
		},
		"failover":        func(c *cluster) { c.world.play(step{nil, c.is(active)}, c.settles(link.Failover, stopped, stopped)) },
		"forced deletion": func(c *cluster) { c.world.play(c.losesLink(true)) },
		"forced deletion without producers": func(c *cluster) {
			c.world.isQuiet = true
			c.world.play(c.losesLink(true))
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := failedOver(t)
			w.play(w.east.reaches(link.TruncateAndRestore, w.east.is(link.MirrorPendingRestore)))

			var records []int
			var row fsm.Topic
			w.before("east.Truncate", func() {
				makeWritable(w.east)
				w.isQuiet = true
				records, row = slices.Clone(w.east.records), w.east.row(orders)
			})
			if err := w.east.work(); !errors.Is(err, errOutdated) || !slices.Equal(w.east.records, records) || w.east.row(orders).Revision != row.Revision {
				w.fatalf("the error is %v and the log %v, want an outdated call and %v", err, w.east.records, records)
			}
		})
	}
}

func TestACrashAtAGapHidesNoLoss(t *testing.T) {
	for n := range 10 { // two calls of Work: the first finds the gap, and the second appends past it
		w := mirroring(t)
		w.title = fmt.Sprintf("a crash after %d calls: ", n)
		w.must(errors.Join(w.west.request(link.Promote), w.outrun()))

		last := len(w.calls) + n
		w.intercept = func(_ string, effect func() error) error {
			if len(w.calls) > last {
				return errInjected
			}
			return effect()
		}
		for len(w.calls) <= last {
			if w.west.work() == nil {
				w.fatalf("the promotion does not say that it waits")
			}
		}

		w.intercept = nil
		w.rest()
		w.west.wantWaiting(link.MirrorPendingStopped, link.TaskInvalidRequest)
		if w.west.row(orders).Loss != link.LossProved || !w.hasHole() {
			w.fatalf("want a stored loss, and a copy that goes on")
		}
	}
}

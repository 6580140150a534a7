package work_test

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/internal/lib/uniform"
	"github.com/clusterlink-go/clusterlink/link"
)

// Whichever call of the Database, the Brokers or the Peer fails, before or after its effect, the method of the Worker returns
// that error.
func TestEveryFailedCallIsReported(t *testing.T) {
	checkActions(t, func(w *world, a action) {
		for i, call := range w.callsOf(a) {
			for _, isAfter := range []bool{false, true} {
				tried := w.clone()
				tried.failCall(i+1, isAfter)
				if err := a.do(tried); !errors.Is(err, errInjected) {
					tried.fatalf("in %v, call %d, %s, has failed, but the error is %v", a, i+1, call, err)
				}
			}
		}
	})
}

// What a call returns beside an error is never stored, except for the loss that a Fetch has found.
func TestTheResultOfAFailedCallIsIgnored(t *testing.T) {
	checkActions(t, func(w *world, a action) {
		for i, call := range w.callsOf(a) {
			_, method, _ := strings.Cut(call, ".")
			changesRows := method == "SaveTopic" || method == "RemoveLink" || method == "Send"
			if changesRows || method == "Fetch" && a.cluster(w).reportedLoss != "" {
				continue
			}

			without, with := w.clone(), w.clone()
			without.failCall(i+1, false)
			with.failCall(i+1, true)
			err := errors.Join(a.do(without), a.do(with))
			if !reflect.DeepEqual(with.rows(), without.rows()) {
				with.fatalf("in %v, call %d, %s, has failed (%v); without its result, the rows are %+v", a, i+1, call, err, without.rows())
			}
		}
	})
}

// A method that returns a rejection has stored nothing, and has deleted no log.
func TestARejectedRequestChangesNothing(t *testing.T) {
	checkActions(t, func(w *world, a action) {
		tried := w.clone()
		if err := a.do(tried); errors.Is(err, fsm.ErrRejected) {
			tried.wantNoCall(a.cluster(tried).name + ".DeleteLog")
			if !reflect.DeepEqual(tried.rows(), w.rows()) {
				tried.fatalf("%v is rejected with %v, but the rows were %+v", a, err, w.rows())
			}
		}
	})
}

// An accepted verb returns the topic as it is stored, and stores nothing more if it is repeated at once.
func TestAVerbIsStoredOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		start := drawHistory(t, func(*world, action) {})
		for _, verb := range link.Verbs() {
			for side := range 2 {
				w := start.clone()
				c := w.clusters()[side]
				got, err := c.worker.Request(t.Context(), dr, orders, verb)
				if err != nil {
					continue
				}
				if err := c.request(verb); !reflect.DeepEqual(got, c.row(orders)) {
					w.fatalf("%s on %s returns %+v, and its repetition %v", verb, c.name, got, err)
				}
			}
		}
	})
}

// Even if a call of the Brokers or the Peer never succeeds, Work ends each verb, or returns an error, keeps a reason and
// writes no more; only the source of a reversal leaves that to its mirror topic.
func TestWorkEndsAVerbOrSaysWhyNot(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := drawHistory(t, func(*world, action) {})
		w.fail(uniform.Pick(t, "lasting fault", "no call", "Fetch", "SyncMetadata", "Describe", "StopMirroring", "Fence", "Truncate", "View", "Send"), errInjected)
		w.rest()

		for _, c := range w.clusters() {
			if s := c.state(); s.Verb != fsm.Idle && s.Status != link.MirrorPendingMirror {
				if s.Transition == "" {
					w.fatalf("%s waits without a reason", c.name)
				}
				c.wantWaiting(s.Status, s.Transition)
			}
		}
	})
}

// Even if no message arrives, a source topic on an ACTIVE link stays read-only only while the other topic is
// PENDING_SYNCHRONIZE or PENDING_STOPPED.
func TestNoFenceOutlivesItsReversal(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := drawHistory(t, func(*world, action) {})
		if rapid.Bool().Draw(t, "no message arrives") {
			w.fail("Send", errInjected)
		}
		w.rest()

		for _, c := range w.clusters() {
			isFenced := c.is(link.MirrorPendingMirror)() && fsm.DisplayLink(c.half.State) == link.LinkActive
			if isFenced && !c.other.is(link.MirrorPendingSynchronize)() && !c.other.is(link.MirrorPendingStopped)() {
				w.fatalf("%s stays read-only", c.name)
			}
		}
	})
}

// While reversals are requested and given up, and calls fail or arrive late, at most one topic accepts producers, and it has
// every acknowledged record.
func TestReversalsLoseNoRecord(t *testing.T) {
	verbs := []link.Verb{link.ReverseAndStart, link.ReverseAndPause, link.Pause, link.Resume}
	rapid.Check(t, func(t *rapid.T) {
		w := mirroring(t) // it checks the law after every call
		var late []func() error
		for range rapid.IntRange(10, 40).Draw(t, "actions") {
			n := len(w.calls) + rapid.IntRange(1, 30).Draw(t, "failing call") // most actions have fewer calls
			w.intercept = func(_ string, effect func() error) error {
				if len(w.calls) != n {
					return effect()
				}
				late = append(late, effect)
				return errInjected
			}

			// Failures and rejections are a part of the history.
			c := w.clusters()[rapid.IntRange(0, 1).Draw(t, "side")]
			switch kind := uniform.Pick(t, "action", "work", "work", "request", "late call"); {
			case kind == "request":
				_ = c.request(rapid.SampledFrom(verbs).Draw(t, "verb"))
			case kind == "late call" && len(late) > 0:
				w.intercept = nil
				_ = late[rapid.IntRange(0, len(late)-1).Draw(t, "which")]()
				w.produceAndCheck()
			default:
				_, _ = c.work(), c.other.work()
			}
		}

		w.intercept = nil
		w.workUntil(func() bool { return w.east.produce() || w.west.produce() })
	})
}

// checkActions demands a law before each action of a drawn history.
func checkActions(t *testing.T, check func(*world, action)) {
	rapid.Check(t, func(t *rapid.T) { drawHistory(t, check) })
}

// drawHistory returns a world after the beginning of a story and some drawn actions, which may fail. It calls before ahead of
// each action. The logs are empty by then, because operators may do here what would make them diverge.
func drawHistory(t *rapid.T, before func(*world, action)) *world {
	w := newWorld(t)
	stories := w.stories()
	steps := append([]step{w.create(orders)}, stories[uniform.Pick(t, "story", slices.Sorted(maps.Keys(stories))...)]...)
	last := 1 + uniform.Pick(t, "step", 0, 1, 2, 3, 4, 5)%(len(steps)-1)
	w.play(steps[:last]...)
	w.must(steps[last].request())

	w.isQuiet, w.promised, w.owed = true, nil, 0
	for _, c := range w.clusters() {
		c.records, c.start, c.synced = nil, 0, 0
		c.worker.SetDeleteLog(c.DeleteLog)
	}

	for turn := range uniform.Pick(t, "turns", 0, 1, 2, 3, 4, 5, 6, 7, 8) { // so that the actions meet every phase of a verb
		a := action{side: turn % 2, method: "Work"}
		before(w, a)
		_ = a.do(w) // it only says why the topic waits
	}

	for range uniform.Pick(t, "actions", 0, 2, 4, 8, 12) {
		a := action{side: uniform.Pick(t, "side", 0, 1), method: "Work"}
		switch uniform.Pick(t, "kind", "work", "work", "work", "request", "request", "change") {
		case "request":
			a.method = uniform.Pick(t, "request", requestNames...)
		case "change":
			changes[uniform.Pick(t, "change", changeNames...)](a.cluster(w))
		}
		before(w, a)

		if uniform.Pick(t, "fails", false, false, false, true) {
			w.failCall(rapid.IntRange(1, 8).Draw(t, "failing call"), rapid.Bool().Draw(t, "after its effect"))
		}
		_ = a.do(w) // failures and rejections are a part of the history
		w.intercept = nil
	}
	return w
}

// action is the call of a method of one cluster's worker.
type action struct {
	side   int
	method string // "Work", or a key of requests
}

func (a action) String() string { return fmt.Sprint(a.method, " on side ", a.side) }

func (a action) cluster(w *world) *cluster { return w.clusters()[a.side] }

func (a action) do(w *world) error {
	if a.method == "Work" {
		return a.cluster(w).work()
	}
	return requests[a.method](a.cluster(w))
}

// requests has the calls of operators. The two workers call each other's View and Receive.
var requests = func() map[string]func(*cluster) error {
	all := map[string]func(*cluster) error{
		"CreateTopic": func(c *cluster) error { return c.createTopic(orders) },
		"CreateMirror": func(c *cluster) error {
			_, err := c.worker.CreateMirror(c.world.t.Context(), dr, orders)
			return err
		},
		"DeleteTopic":           (*cluster).deleteTopic,
		"DeleteLink":            func(c *cluster) error { return c.deleteLink(false) },
		"DeleteLink with force": func(c *cluster) error { return c.deleteLink(true) },
		"accept-loss":           func(c *cluster) error { return c.fire(fsm.EventAcceptLoss) },
	}
	for _, verb := range link.Verbs() {
		all[string(verb)] = func(c *cluster) error { return c.request(verb) }
	}
	return all
}()

// changes are what happens to a cluster without its worker.
var changes = map[string]func(*cluster){
	"a group joins or leaves": func(c *cluster) { c.isGroupActive = !c.isGroupActive },
	"a fetch finds a loss":    func(c *cluster) { c.reportedLoss = link.LossProved },
	"the source is replaced":  func(c *cluster) { c.hasLostSource = true },
	"the link is paused":      func(c *cluster) { c.setLink(fsm.HalfState{Health: fsm.Healthy, Paused: true}) },
	"the link is unavailable": func(c *cluster) { c.setLink(fsm.HalfState{Health: fsm.Unavailable}) },
	"the link works":          func(c *cluster) { c.setLink(fsm.HalfState{Health: fsm.Healthy}) },
}

var requestNames, changeNames = slices.Sorted(maps.Keys(requests)), slices.Sorted(maps.Keys(changes))

// setLink also creates a deleted link again.
func (c *cluster) setLink(s fsm.HalfState) {
	c.half = fsm.Half{Name: dr, Config: fsm.HalfConfig{Mode: link.ModeBidirectional, Paused: s.Paused}, State: s}
}

func (w *world) clusters() [2]*cluster { return [2]*cluster{w.west, w.east} }

// rows returns all that the two databases store.
func (w *world) rows() [4]any { return [4]any{w.west.half, w.west.topics, w.east.half, w.east.topics} }

// clone returns a copy of a world with empty logs. The copy has made no call yet.
func (w *world) clone() *world {
	copied := &world{t: w.t, isQuiet: true}
	east, west := *w.east, *w.west
	copied.east, copied.west = &east, &west
	east.other, west.other = &west, &east
	for _, c := range copied.clusters() {
		c.world, c.topics, c.worker = copied, maps.Clone(c.topics), work.New(c, c, c)
		c.worker.SetDeleteLog(c.DeleteLog)
	}
	return copied
}

// callsOf returns the calls that an action would make on both clusters, whatever its result.
func (w *world) callsOf(a action) []string {
	tried := w.clone()
	_ = a.do(tried)
	return tried.calls
}

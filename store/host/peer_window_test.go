package host

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

// reversals plays the topics of a window in which one link has 3 places, and all links together earn up to 16.
type reversals struct {
	window
	t *testing.T
	// admitted counts the topics that have got a place, by link.
	admitted map[string]int
}

func runReversals(t *testing.T, name string, test func(*reversals)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			test(&reversals{window: window{opts: &Options{Concurrency: 2, Timeout: time.Minute}}, t: t, admitted: map[string]int{}})
		})
	})
}

// ask lets the topics 0 to 4 of each link ask for a place.
func (r *reversals) ask(links ...string) {
	for _, name := range links {
		for topic := range 5 {
			admit := func() { r.admitted[name]++ }
			if r.enter(r.t.Context(), &store.Duty{Link: name, Topic: fmt.Sprint(topic)}, admit) {
				admit()
			}
		}
	}
}

func (r *reversals) wantAdmitted(name string, want int) {
	r.t.Helper()
	if got := r.admitted[name]; got != want {
		r.t.Errorf("%d topics of link %s have got a place, want %d", got, name, want)
	}
}

// workOf returns the work of a topic of link a.
func workOf(topic string, state fsm.MirrorState, kind fsm.DutyKind) *seam.Work {
	return &seam.Work{
		Link: store.Link{Name: "a"}, Mirror: store.Mirror{Topic: topic, State: state},
		Duties: []store.Duty{{Duty: fsm.Duty{Kind: kind}, Link: "a", Topic: topic}},
	}
}

func TestWhichTopicsOfAnotherProcessOccupyAPlace(t *testing.T) {
	for name, c := range map[string]struct {
		state fsm.MirrorState
		stop  bool
		left  int
	}{
		"fenced":            {fsm.MirrorState{Verb: fsm.ReversingToStart, PeerFenced: true}, false, 2},
		"being drained":     {fsm.MirrorState{Verb: fsm.ReversingToPause, Status: link.MirrorPendingStopped}, false, 2},
		"not yet fenced":    {fsm.MirrorState{Verb: fsm.ReversingToStart}, false, 3},
		"being promoted":    {fsm.MirrorState{Verb: fsm.Promoting, Status: link.MirrorPendingStopped}, false, 3},
		"stalled":           {fsm.MirrorState{Verb: fsm.ReversingToStart, PeerFenced: true, Transition: link.TaskInternalError}, false, 3},
		"handed over again": {fsm.MirrorState{Verb: fsm.ReversingToStart, PeerFenced: true}, true, 3},
	} {
		runReversals(t, name, func(r *reversals) {
			work := workOf("inherited", c.state, fsm.Drain)
			work.Stop = c.stop
			r.update(work)
			r.ask("a")
			r.wantAdmitted("a", c.left)
		})
	}
}

func TestWhatFreesThePlaceOfAReversal(t *testing.T) {
	type step func(*reversals)
	asking := workOf("0", fsm.MirrorState{Verb: fsm.ReversingToStart}, fsm.AskPeerToReverse)
	draining := workOf("0", fsm.MirrorState{Verb: fsm.ReversingToStart, PeerFenced: true}, fsm.Drain)
	get := func(w *seam.Work) step { return func(r *reversals) { r.update(w) } }
	fail := func(w *seam.Work, err error) step {
		return func(r *reversals) { r.noteSetback(&duty{Duty: w.Duties[0]}, err) }
	}
	wait := func(d time.Duration) step { return func(*reversals) { time.Sleep(d) } }
	report := func(r *reversals) { r.leave(&draining.Duties[0]) }

	for name, c := range map[string]struct {
		steps []step
		freed int
	}{
		"its last report":                {[]step{get(draining), report}, 1},
		"no report of an earlier fence":  {[]step{get(draining), get(asking), report}, 0},
		"other work":                     {[]step{get(workOf("0", fsm.MirrorState{}, fsm.Fetch))}, 1},
		"no work of a topic that waits":  {[]step{get(workOf("4", fsm.MirrorState{}, fsm.Fetch))}, 0},
		"a fence that has not begun":     {[]step{fail(asking, store.ErrNotYet)}, 1},
		"no fence that has begun":        {[]step{fail(asking, hostcall.ErrFencing)}, 0},
		"no fence that may have begun":   {[]step{fail(asking, hostcall.ErrPeerSilent)}, 0},
		"no failure within the timeout":  {[]step{get(draining), wait(time.Minute), fail(draining, store.ErrNotYet)}, 0},
		"a failure after the timeout":    {[]step{get(draining), wait(61 * time.Second), fail(draining, store.ErrNotYet)}, 1},
		"no late failure of its request": {[]step{get(draining), fail(asking, store.ErrNotYet)}, 0},
	} {
		runReversals(t, name, func(r *reversals) {
			r.ask("a")
			for _, step := range c.steps {
				step(r)
			}
			r.wantAdmitted("a", 3+c.freed)
		})
	}
}

func TestWhichAnswersEarnPlacesForASecondLink(t *testing.T) {
	for name, c := range map[string]struct {
		answers int
		lasted  time.Duration
		err     error
		want    int
	}{
		"without any, it has one":     {0, 0, nil, 1},
		"the first pays for that":     {1, 0, nil, 1},
		"quick ones":                  {2, time.Second, nil, 2},
		"fences that have begun":      {2, 0, hostcall.ErrFencing, 2},
		"no slow ones":                {2, 2 * time.Second, nil, 1},
		"no failures":                 {2, 0, store.ErrNotYet, 1},
		"up to the limit of one link": {20, 0, nil, 3},
	} {
		runReversals(t, name, func(r *reversals) {
			r.ask("a", "b")
			r.update(workOf("0", fsm.MirrorState{Verb: fsm.ReversingToStart, PeerFenced: true}, fsm.Drain))
			for range c.answers {
				r.noteAnswer(&store.Duty{Link: "b"}, c.lasted, c.err)
			}
			r.wantAdmitted("b", c.want)
		})
	}

	runReversals(t, "six links divide 16 places", func(r *reversals) {
		r.ask("a", "b", "c", "d", "e")
		for range 20 {
			r.noteAnswer(&store.Duty{Link: "a"}, 0, nil)
		}
		r.ask("f")
		r.wantAdmitted("f", 2)
	})
}

func TestAReplacedDutyGetsNoPlace(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if w := (window{opts: &Options{Concurrency: 2}}); w.enter(ctx, &store.Duty{}, nil) {
		t.Error("it may ask for a fence")
	}
}

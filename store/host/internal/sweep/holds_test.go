package sweep

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func init() { testutil.Relax() }

// knownRaces selects by day the cases around the races that were found. They run at each size.
var knownRaces = map[string]string{
	"waiting":       `^nothing/.*-4s/west.(Tasks|Peer)`, // older offsets replace newer ones
	"reversing":     `^nothing/.*-4s/east.Tasks`,        // so do older configs
	"one-group":     `^failover/.*-4s/`,                 // the consumers of a stopped topic are blamed
	"new-deleted":   `^nothing/.*-4s/`,                  // the first copy undoes a deletion
	"deleting-east": `^reverse-pause/.*/east.kv`,        // a deletion leaves a paused topic
}

// sampleStep returns the distance between the other cases that run. A prime lets the verbs take turns.
func sampleStep() int {
	if testing.Short() { // the race detector would need hours for all cases
		return testsize.Of(47, 17)
	}
	return testsize.Of(47, 1)
}

func TestSweep(t *testing.T) {
	for _, d := range days {
		t.Run(d.name, func(t *testing.T) {
			t.Parallel()
			all := d.holds(play(t, d, hold{}).callers)
			isKnown := func(hold) bool { return false }
			if pattern, ok := knownRaces[d.name]; ok {
				known := regexp.MustCompile(pattern)
				isKnown = func(h hold) bool { return known.MatchString(h.name) }
				if !slices.ContainsFunc(all, isKnown) {
					t.Errorf("no case matches %s; change knownRaces", pattern)
				}
			}
			if len(all) == 0 {
				t.Errorf("no call matches %q", d.calls)
			}

			var played, missed int
			for i, h := range all {
				if (i+1)%sampleStep() != 0 && !isKnown(h) {
					continue
				}
				t.Run(h.name, func(t *testing.T) {
					played++
					if calls := play(t, d, h); !calls.wasReached() {
						missed++
						t.Skip("the day has not made this call again")
					}
				})
			}
			if played >= 10 && 2*missed > played {
				t.Errorf("%d of %d cases have not reached their call, so they test nothing", missed, played)
			}
		})
	}
}

// mode is a way to hold a call.
type mode string

const (
	before mode = "before" // the call has had no effect yet
	after  mode = "after"  // its answer gets old
	late   mode = "late"   // it fails at once, and has its effect later
)

// The times of a hold. The long one outlasts the host's limits for a call.
const short, long = 4 * time.Second, 40 * time.Second

// point identifies a call in each play of a day.
type point struct {
	call  string // the cluster and the method, such as west.Source.Read
	stack uint64 // a hash of the callers
	n     int    // counts the calls with that stack, from 1
}

// hold is a case. The zero value holds nothing, and lists the calls of the day.
type hold struct {
	point
	name  string
	mode  mode
	lasts time.Duration
	verb  string
}

// holds returns the cases for the calls of a day. They are sorted by call, so the sample does not depend on the order of goroutines.
func (d day) holds(callers map[point][]string) (all []hold) {
	selected, verbs := regexp.MustCompile(d.calls), strings.Fields(d.verbs)
	names := map[point]string{}
	var points []point
	for p, functions := range callers {
		if p.isDistinct() && selected.MatchString(fmt.Sprint(p.call, functions)) {
			points = append(points, p)
			names[p] = fmt.Sprintf("%s#%d:%s", p.call, p.n, strings.Join(functions[:min(len(functions), 4)], "<"))
		}
	}
	slices.SortFunc(points, func(a, b point) int {
		return cmp.Or(cmp.Compare(names[a], names[b]), slices.Compare(callers[a], callers[b]), cmp.Compare(a.stack, b.stack))
	})

	for _, p := range points {
		add := func(m mode, lasts time.Duration, verb string) {
			name := fmt.Sprintf("%s/%s-%v/%s", verb, m, lasts, names[p])
			all = append(all, hold{point: p, name: name, mode: m, lasts: lasts, verb: verb})
		}
		for _, m := range p.modes() {
			for _, verb := range verbs {
				add(m, short, verb)
			}
			add(m, long, verbs[0])
		}
	}
	return all
}

// isDistinct reports whether a call differs from the earlier ones. Usually only the first call with a stack does, but
// different changes of the store share theirs.
func (p point) isDistinct() bool {
	sharesStack := strings.HasSuffix(p.call, "kv.Commit") || strings.HasSuffix(p.call, "kv.Watch")
	return p.n == 1 || sharesStack && p.n <= 6
}

// modes returns the ways to hold a call. The places of [site.reach] have no effect, so all ways are alike there.
func (p point) modes() []mode {
	switch {
	case strings.HasSuffix(p.call, "kv.Commit"), strings.HasSuffix(p.call, "Inbound"):
		return []mode{before, after, late}
	case strings.Contains(p.call, "Tasks.Read"), strings.Contains(p.call, "Source."), strings.Contains(p.call, "Peer."):
		return []mode{before, after}
	}
	return []mode{after}
}

// calls counts the calls of one play, to find the call to hold.
type calls struct {
	hold hold
	// isOpen is set during the window of the day, until the call is found. reached is closed then.
	isOpen  atomic.Bool
	reached chan struct{}

	mu     sync.Mutex
	counts map[point]int // by a point without n
	// callers has the functions of the library that have made each call. It is nil unless the play only lists the calls.
	callers map[point][]string
}

func newCalls(h hold) *calls {
	c := &calls{hold: h, reached: make(chan struct{}), counts: map[point]int{}}
	if h == (hold{}) {
		c.callers = map[point][]string{}
	}
	return c
}

func (c *calls) wasReached() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	first := point{call: c.hold.call, stack: c.hold.stack}
	return c.counts[first] >= c.hold.n
}

// isHeld counts a call, and reports whether it is the call to hold.
func (c *calls) isHeld(call string) bool {
	lists := c.callers != nil
	if !c.isOpen.Load() || !lists && call != c.hold.call {
		return false
	}

	var buffer [48]uintptr
	stack := buffer[:runtime.Callers(3, buffer[:])]
	p := point{call: call}
	for _, pc := range stack {
		p.stack = p.stack*1099511628211 + uint64(pc) // the prime of FNV
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.counts[p]++
	p.n = c.counts[p]
	if lists {
		c.callers[p] = functionsOf(slices.Clone(stack))
	}
	if p != c.hold.point {
		return false
	}
	c.isOpen.Store(false)
	close(c.reached)
	return true
}

// plumbing matches the functions that say nothing about the purpose of a call.
var plumbing = regexp.MustCompile(`sweep\.|fakeplane\.|faultkv\.|func\d|^runtime|^sync\.|\[|scheduler\.|shared\.|\.do$|withTopic|\.with$|pacing\.|` +
	`\.(GetAll|Get|Commit|commit\w*|describeAs|callWithin)$`)

func functionsOf(stack []uintptr) (names []string) {
	frames := runtime.CallersFrames(stack)
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if !plumbing.MatchString(f.Function) {
			names = append(names, f.Function[strings.LastIndex(f.Function, ".")+1:])
		}
	}
	return names
}

// outside makes a call that leaves the library, and takes some time. A held call ignores its context.
func outside[T any](ctx context.Context, s *site, method string, takes time.Duration, do func(context.Context) (T, error)) (none T, _ error) {
	w := s.w
	if !w.calls.isHeld(s.id + "." + method) {
		if takes > 0 {
			if err := sleep.For(ctx, takes); err != nil {
				return none, err
			}
		}
		return do(ctx)
	}

	h := w.calls.hold
	w.note("holding %s", h.call)
	wait := func() {
		w.pass(h.lasts)
		w.note("releasing")
	}
	switch h.mode {
	case before:
		wait()
		return do(context.WithoutCancel(ctx))
	case after:
		defer wait()
		return do(ctx)
	}

	w.running.Go(func() {
		wait()
		_, err := do(w.ctx)
		w.note("the late call: %v", err)
	})
	return none, fmt.Errorf("the connection is lost: %w", kv.ErrUnknownOutcome)
}

// call is [outside] for a call without a result.
func (s *site) call(ctx context.Context, method string, takes time.Duration, do func() error) error {
	_, err := outside(ctx, s, method, takes, func(context.Context) (none struct{}, _ error) { return none, do() })
	return err
}

// reach is a place before or after a call, at which that call can be held.
func (s *site) reach(ctx context.Context, method string) {
	_ = s.call(ctx, method, 0, func() error { return nil }) // only the mode late fails, which no such place has
}

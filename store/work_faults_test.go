package store_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

var errNoRoute = errors.New("no route")

// withAndWithoutLeases runs a test in virtual time, for both ways in which hosts show that they are alive.
func withAndWithoutLeases(t *testing.T, test func(t *testing.T, r *workRig)) {
	for name, leases := range map[string]bool{"leases": true, "heartbeats": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				test(t, &workRig{t: t, store: memstore.New(nil), leases: leases})
			})
		})
	}
}

// workRig has the store of a cluster, on which a test starts hosts.
type workRig struct {
	t      *testing.T
	store  *memstore.Store
	leases bool
	log    warnings
}

type warnings struct {
	sync.Mutex
	bytes.Buffer
}

func (w *warnings) Write(line []byte) (int, error) {
	w.Lock()
	defer w.Unlock()
	return w.Buffer.Write(line)
}

func (w *warnings) has(text string) bool { return w.count(text) > 0 }

func (w *warnings) count(text string) int {
	w.Lock()
	defer w.Unlock()
	return strings.Count(w.String(), text)
}

func (r *workRig) check(_ any, err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// connect returns the store as one process sees it over a network.
func (r *workRig) connect() faultkv.Leaser {
	if !r.leases {
		return r.connectWithoutLeases()
	}
	return faultkv.NewLeaser(r.store)
}

// connectWithoutLeases returns a [kv.Leaser] that answers that leases are unsupported.
func (r *workRig) connectWithoutLeases() faultkv.Leaser {
	return faultkv.NewLeaser(faultkv.New(r.store))
}

// setRoundTrip delays each call that reaches the store. A watch needs two round trips to begin.
func (r *workRig) setRoundTrip(b faultkv.Leaser, d time.Duration) {
	b.Delay(faultkv.Reads|faultkv.Commit, d)
	b.Delay(faultkv.Watch, 2*d)
	if r.leases {
		b.Delay(faultkv.Leases, d)
	}
}

func (r *workRig) open(b kv.Backend, o store.Options) *store.Cluster {
	r.t.Helper()
	o.Dialer = everything()
	o.Logger = slog.New(slog.NewTextHandler(&r.log, nil))
	c, err := store.New("west", b, &o)
	r.check(c, err)
	return c
}

// fill creates the link dr with the mirror topics t0, t1 and so on.
func (r *workRig) fill(c *store.Cluster, topics int, configs ...string) {
	r.t.Helper()
	request := link.NewCreateRequest(append(configs, "bootstrap.servers", "east:9092")...)
	r.check(c.CreateLink(r.t.Context(), "dr", request, nil))
	for i := range topics {
		r.check(c.CreateMirror(r.t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("t", i)}, nil))
	}
}

// loopState is the result of a loop over Work so far.
type loopState struct {
	has           map[string]seam.Work // by topic; that of the link is under ""
	yields, stops int
	err           error
}

type workLoop struct {
	mu    sync.Mutex
	state loopState
	stop  context.CancelFunc
}

// run starts a loop that calls body, which may be nil, and then notes the work.
func (r *workRig) run(c *store.Cluster, body func(seam.Work)) *workLoop {
	ctx, stop := context.WithCancel(r.t.Context())
	l := &workLoop{state: loopState{has: map[string]seam.Work{}}, stop: stop}

	var ended sync.WaitGroup
	r.t.Cleanup(ended.Wait)
	ended.Go(func() {
		for w, err := range seam.Of(c).Work(ctx, nil) {
			if body != nil && err == nil {
				body(w)
			}
			l.note(w, err)
		}
	})
	return l
}

func (l *workLoop) note(w seam.Work, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch s := &l.state; {
	case err != nil:
		s.err = err
		clear(s.has)
	case w.Stop:
		s.stops++
		delete(s.has, w.Mirror.Topic)
	default:
		s.yields++
		s.has[w.Mirror.Topic] = w
	}
}

// after returns the state of the loop after a time.
func (l *workLoop) after(d time.Duration) loopState {
	time.Sleep(d)
	synctest.Wait()

	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.state
	s.has = maps.Clone(s.has)
	return s
}

func TestWorkOfLinkOutlastsDeletedTopic(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		c := r.open(r.connect(), store.Options{Host: "a"})
		r.fill(c, 2)
		loop := r.run(c, nil)
		duty := loop.after(2500 * time.Millisecond).has["t0"].Duties[0]

		r.check(seam.Of(c).Report(t.Context(), duty.Link, duty.Topic, fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil))
		s := loop.after(time.Minute)
		if _, ok := s.has[""]; !ok || len(s.has) != 2 || s.stops != 1 {
			t.Errorf("the host has %d works after %d stops; that of the link: %t", len(s.has), s.stops, ok)
		}
	})
}

func TestWorkOnSlowStore(t *testing.T) {
	for _, c := range []struct {
		name              string
		roundTrip, commit time.Duration
	}{
		{name: "round trips of 260 ms", roundTrip: 260 * time.Millisecond},
		{name: "round trips of 1 s", roundTrip: time.Second},
		{name: "commits of 900 ms", commit: 900 * time.Millisecond},
		{name: "commits of 1100 ms", commit: 1100 * time.Millisecond},
		{name: "commits of 1400 ms", commit: 1400 * time.Millisecond},
	} {
		t.Run(c.name, func(t *testing.T) {
			withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
				api := r.open(r.store, store.Options{Host: "api"})
				r.fill(api, 30)
				var loops []*workLoop
				for _, name := range []string{"a", "b", "c"} {
					b := r.connect()
					host := r.open(b, store.Options{Host: name})
					r.setRoundTrip(b, c.roundTrip)
					b.Delay(faultkv.Commit, c.roundTrip+c.commit)
					loops = append(loops, r.run(host, nil))
				}
				time.Sleep(time.Minute)

				for i := range 30 {
					r.check(api.AlterMirror(t.Context(), "dr", fmt.Sprint("t", i), link.Failover, nil))
				}
				pending := 0
				for _, loop := range loops {
					for _, w := range loop.after(time.Second).has {
						if w.Mirror.Status == link.MirrorPendingStopped {
							pending++
						}
					}
				}
				if pending != 30 || r.log.has("starts again") {
					t.Errorf("%d of 30 failovers were yielded; the log:\n%s", pending, r.log.String())
				}
			})
		})
	}
}

func TestEarlierProcessOfANameLoses(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		b := r.connect()
		c := r.open(b, store.Options{Host: "a"})
		r.fill(c, 3)
		earlier := r.run(c, nil)
		time.Sleep(2500 * time.Millisecond)

		b.Fail(faultkv.Scan, errNoRoute)
		time.Sleep(time.Second)
		later := r.run(r.open(r.connect(), store.Options{Host: "a"}), nil)
		time.Sleep(3 * time.Second)
		b.Fail(faultkv.Scan, nil)

		if s := earlier.after(time.Minute); !errors.Is(s.err, kv.ErrConflict) {
			t.Errorf("the earlier process has %d works and error %v", len(s.has), s.err)
		}
		if s := later.after(0); s.err != nil || len(s.has) != 4 || s.stops != 0 {
			t.Errorf("the later process has %d works, %d stops and error %v", len(s.has), s.stops, s.err)
		}
	})
}

// A host that calls Work again after an error is still the earlier process.
func TestEarlierProcessLosesAfterAnError(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		b := r.connect()
		c := r.open(b, store.Options{Host: "a"})
		r.fill(c, 3)
		earlier := r.run(c, func(w seam.Work) {
			if w.Stop {
				time.Sleep(3 * time.Second)
			}
		})
		time.Sleep(time.Second)

		b.Fail(faultkv.Scan, errNoRoute)
		if s := earlier.after(10 * time.Second); !errors.Is(s.err, kv.ErrUnknownOutcome) {
			t.Fatalf("a host that stops too slowly gets error %v", s.err)
		}
		later := r.run(r.open(r.connect(), store.Options{Host: "a"}), nil)
		time.Sleep(time.Second)
		b.Fail(faultkv.Scan, nil)

		if s := r.run(c, nil).after(10 * time.Second); !errors.Is(s.err, kv.ErrConflict) {
			t.Errorf("the earlier process has %d works and error %v", len(s.has), s.err)
		}
		if s := later.after(0); s.err != nil || len(s.has) != 4 {
			t.Errorf("the later process has %d works and error %v", len(s.has), s.err)
		}
	})
}

// keyService is a keyring whose keys come from another machine.
type keyService struct {
	current     string
	down, hangs atomic.Bool
}

func (k *keyService) Current() string { return k.current }

func (k *keyService) Key(ctx context.Context, id string) ([]byte, error) {
	if k.hangs.Load() {
		<-ctx.Done()
	}
	if k.down.Load() || ctx.Err() != nil {
		return nil, errors.New("the key service does not answer")
	}
	return bytes.Repeat([]byte(id), 32), nil
}

func loginWith(password string) string {
	return `org.apache.kafka.common.security.plain.PlainLoginModule required username="u" password="` + password + `";`
}

func TestWorkWaitsForAKey(t *testing.T) {
	for _, c := range []struct {
		name       string
		hangs      bool
		change     []link.ConfigChange
		meanwhile  string // the login while the key is missing
		wantAtLast string
	}{
		{name: "resealed", meanwhile: loginWith("old"), wantAtLast: loginWith("old")},
		{name: "resealed, and the keyring hangs", hangs: true, meanwhile: loginWith("old"), wantAtLast: loginWith("old")},
		{
			name: "new password", change: []link.ConfigChange{link.SetConfig("sasl.jaas.config", loginWith("new"))},
			meanwhile: loginWith("old"), wantAtLast: loginWith("new"),
		},
		{
			name:       "new address, which must not get the old password",
			change:     []link.ConfigChange{link.SetConfig("bootstrap.servers", "other:9092"), link.SetConfig("sasl.jaas.config", loginWith("new"))},
			wantAtLast: loginWith("new"),
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := &workRig{t: t, store: memstore.New(nil)}
				keys := &keyService{current: "1"}
				host := r.open(r.store, store.Options{Host: "a", Keyring: keys})
				r.fill(host, 2, "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", loginWith("old"))
				loop := r.run(host, nil)
				time.Sleep(2500 * time.Millisecond)

				keys.down.Store(true)
				keys.hangs.Store(c.hangs)
				other := r.open(r.store, store.Options{Host: "b", Keyring: &keyService{current: "2"}})
				r.check(other.Reseal(t.Context(), nil))
				if c.change != nil {
					r.check(other.AlterLinkConfigs(t.Context(), "dr", link.NewAlterConfigsRequest(c.change...), nil))
				}
				r.check(other.AlterMirror(t.Context(), "dr", "t1", link.Failover, nil))

				s := loop.after(2 * time.Second)
				if w := s.has["t0"]; w.Link.Value("sasl.jaas.config") != c.meanwhile {
					t.Errorf("without the key, the login is %q", w.Link.Value("sasl.jaas.config"))
				}
				if status := s.has["t1"].Mirror.Status; status != link.MirrorPendingStopped || !r.log.has("can't be opened") {
					t.Errorf("without the key, the topic that fails over is %s; the log:\n%s", status, r.log.String())
				}

				keys.down.Store(false)
				keys.hangs.Store(false)
				s = loop.after(15 * time.Second)
				for topic, w := range s.has {
					if login := w.Link.Value("sasl.jaas.config"); login != c.wantAtLast {
						t.Errorf("with the key, the login of %q is %q", topic, login)
					}
				}
				if s.stops != 0 || len(s.has) != 3 {
					t.Errorf("%d works after %d stops", len(s.has), s.stops)
				}
			})
		})
	}
}

func TestImportBesideWork(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		from, export := r.open(memstore.New(nil), store.Options{}), &bytes.Buffer{}
		r.fill(from, 500)
		r.check(nil, from.Export(t.Context(), export, nil))
		c := r.open(r.connect(), store.Options{Host: "a"})
		loop := r.run(c, nil)
		time.Sleep(2500 * time.Millisecond)

		r.check(nil, c.Import(t.Context(), export))
		if s := loop.after(time.Second); len(s.has) != 501 {
			t.Errorf("the host has %d of 501 works", len(s.has))
		}
	})
}

func TestFailedProbeYieldsOnlyTheLink(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		c := r.open(r.connect(), store.Options{Host: "a"})
		r.fill(c, 100)
		loop := r.run(c, nil)
		before := loop.after(2500 * time.Millisecond)

		r.check(c.ReportLink(t.Context(), "dr", fsm.LinkEvent{Name: fsm.EventProbeFailed}, nil))
		if s := loop.after(5 * time.Second); s.yields-before.yields != 1 {
			t.Errorf("%d yields; the status is %s", s.yields-before.yields, s.has["t0"].Mirror.Status)
		}
	})
}

// A burst of changes overruns the history while the loop is busy.
func TestMissedChangesYieldOnlyDifferences(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		r.store = memstore.New(&memstore.Options{MaxHistory: 200})
		c := r.open(r.connect(), store.Options{Host: "a"})
		r.fill(c, 1000)
		loop := r.run(c, func(seam.Work) { time.Sleep(10 * time.Millisecond) })
		before := loop.after(20 * time.Second)

		for i := range 600 {
			r.check(c.AlterMirror(t.Context(), "dr", fmt.Sprint("t", i), link.Failover, nil))
		}
		r.check(seam.Of(c).Report(t.Context(), "dr", "t999", fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil))

		s := loop.after(time.Minute)
		if s.err != nil || s.stops != 1 || s.yields-before.yields != 600 {
			t.Errorf("%d yields and %d stops for 600 failovers and a deletion; error %v", s.yields-before.yields, s.stops, s.err)
		}
	})
}

func TestHostNameMustBeText(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		c := r.open(r.connect(), store.Options{Host: "a"})
		r.fill(c, 50)
		loop := r.run(c, nil)

		other := r.run(r.open(r.connect(), store.Options{Host: "h\xe9"}), nil)
		if s := other.after(time.Second); !errors.Is(s.err, store.ErrInvalidRequest) {
			t.Errorf("the error is %v", s.err)
		}
		if s := loop.after(20 * time.Second); s.stops != 0 || len(s.has) != 51 {
			t.Errorf("the other host has %d works after %d stops", len(s.has), s.stops)
		}
	})
}

// The commit that releases shares is applied, but its answer is lost.
func TestSharesAreReleasedOnce(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		b := r.connect()
		first := r.open(b, store.Options{Host: "a"})
		r.fill(first, 200)
		loops := []*workLoop{r.run(first, nil)}
		time.Sleep(2100 * time.Millisecond)

		var lost atomic.Bool // the answer to the next change of the roster
		b.Around(faultkv.Commit, func(_ context.Context, c faultkv.Call, send func() error) error {
			err := send()
			if err == nil && len(c.Txn.Ops) > 0 && strings.HasSuffix(c.Txn.Ops[0].Key, "/h") && !lost.Swap(true) {
				time.Sleep(500 * time.Millisecond)
				return kv.ErrUnknownOutcome
			}
			return err
		})
		loops = append(loops, r.run(r.open(r.connect(), store.Options{Host: "b"}), func(w seam.Work) {
			if w.Stop {
				time.Sleep(10 * time.Millisecond)
			}
		}))
		time.Sleep(300 * time.Millisecond)
		loops = append(loops, r.run(r.open(r.connect(), store.Options{Host: "c"}), nil))

		hosts := map[string]int{}
		for range 100 {
			time.Sleep(35 * time.Millisecond)
			clear(hosts)
			for _, loop := range loops {
				for topic := range loop.after(0).has {
					if hosts[topic]++; hosts[topic] > 1 {
						t.Fatalf("%q has two hosts", topic)
					}
				}
			}
		}
		if len(hosts) != 201 || !lost.Load() {
			t.Errorf("%d of 201 works have a host; an answer was lost: %t", len(hosts), lost.Load())
		}
	})
}

func TestAWatchThatAlwaysFailsIsRepeatedWithPausesAndLoggedOnce(t *testing.T) {
	for _, cause := range []error{kv.ErrCompacted, errors.New("no permission to watch")} {
		withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
			b := r.connect()
			var watches atomic.Int64
			b.ReplaceWatch(func(context.Context, string, kv.Revision) iter.Seq2[kv.Change, error] {
				watches.Add(1)
				time.Sleep(time.Millisecond)
				return func(yield func(kv.Change, error) bool) { yield(kv.Change{}, cause) }
			})
			c := r.open(b, store.Options{Host: "a"})
			r.fill(c, 1)
			loop := r.run(c, nil)
			time.Sleep(3 * time.Second)

			if n, logged := watches.Load(), r.log.count(cause.Error()); n > 40 || logged != 1 {
				t.Errorf("%v: %d watches and %d warnings in 3 seconds", cause, n, logged)
			}
			if err := loop.after(10 * time.Second).err; cause != kv.ErrCompacted && !strings.Contains(fmt.Sprint(err), cause.Error()) {
				t.Errorf("Work has ended with %v, want the cause %q", err, cause)
			}
		})
	}
}

func TestDeafWatchIsNoticed(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		b := r.connect()
		c := r.open(b, store.Options{Host: "a"})
		r.fill(c, 1)
		loop := r.run(c, nil)
		time.Sleep(2500 * time.Millisecond)

		b.AroundChange(func(ctx context.Context, _ kv.Change, _ func() bool) bool {
			<-ctx.Done()
			return false
		})
		r.check(c.AlterMirror(t.Context(), "dr", "t0", link.Failover, nil))
		if s := loop.after(7 * time.Second); len(s.has) != 0 || !r.log.has("does not receive the changes") {
			t.Errorf("the host still has %d works; the log:\n%s", len(s.has), r.log.String())
		}

		if s := loop.after(7 * time.Second); s.err == nil {
			t.Error("Work goes on, although a new watch is deaf, too")
		}

		b.AroundChange(nil)
		if s := r.run(c, nil).after(time.Second); s.has["t0"].Mirror.Status != link.MirrorPendingStopped {
			t.Errorf("the topic is %q", s.has["t0"].Mirror.Status)
		}
	})
}

func TestBlockedLoop(t *testing.T) {
	block := func(w seam.Work) {
		if w.Mirror.Status == link.MirrorPendingStopped && !w.Stop {
			time.Sleep(30 * time.Second)
		}
	}
	failOverAll := func(r *workRig, c *store.Cluster) {
		for i := range 20 {
			r.check(c.AlterMirror(r.t.Context(), "dr", fmt.Sprint("t", i), link.Failover, nil))
		}
	}

	t.Run("loses its work to another host", func(t *testing.T) {
		withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
			c := r.open(r.connect(), store.Options{Host: "a"})
			r.fill(c, 20)
			r.run(c, block)
			other := r.run(r.open(r.connect(), store.Options{Host: "b"}), nil)
			time.Sleep(2500 * time.Millisecond)

			failOverAll(r, c)
			if s := other.after(8 * time.Second); len(s.has) != 21 {
				t.Errorf("the other host has %d of 21 works", len(s.has))
			}
		})
	})
	t.Run("keeps its work if it is alone", func(t *testing.T) {
		withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
			c := r.open(r.connect(), store.Options{Host: "a"})
			r.fill(c, 20)
			loop := r.run(c, block)
			time.Sleep(2500 * time.Millisecond)

			failOverAll(r, c)
			if s := loop.after(11 * time.Minute); s.yields != 41 || s.stops != 0 || s.err != nil {
				t.Errorf("%d yields, %d stops, error %v", s.yields, s.stops, s.err)
			}
		})
	})
}

func TestIdleHostsWriteNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &workRig{t: t, store: memstore.New(nil), leases: true}
		b := r.connect()
		r.fill(r.open(b, store.Options{Host: "api"}), 20)
		loops := []*workLoop{r.run(r.open(b, store.Options{Host: "a"}), nil), r.run(r.open(b, store.Options{Host: "b"}), nil)}
		commitsIn := func(d time.Duration) int {
			before := b.Count(faultkv.Commit)
			time.Sleep(d)
			return b.Count(faultkv.Commit) - before
		}

		time.Sleep(5 * time.Second)
		if n := commitsIn(time.Minute); n != 0 {
			t.Errorf("%d commits in an idle minute", n)
		}

		// A host without leases, like a process of an earlier version, needs the heartbeats of the others.
		withoutLeases := r.run(r.open(r.connectWithoutLeases(), store.Options{Host: "c"}), nil)
		if n := commitsIn(time.Minute); n < 2*59 {
			t.Errorf("%d commits of two hosts in a minute beside a host without leases", n)
		}
		if s := withoutLeases.after(0); len(s.has) == 0 || r.log.has("starts again") {
			t.Errorf("the host without leases has %d works; the log:\n%s", len(s.has), r.log.String())
		}

		withoutLeases.stop()
		time.Sleep(11 * time.Minute)
		if n := commitsIn(time.Minute); n != 0 {
			t.Errorf("%d commits in an idle minute, after that host has left", n)
		}
		if n := len(loops[0].after(0).has) + len(loops[1].after(0).has); n != 21 {
			t.Errorf("the hosts have %d of 21 works", n)
		}
	})
}

// A process without a name relies on the fences of hosts, also while none is running.
func TestANamelessProcessAssumesNoFence(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		nameless := r.open(r.connect(), store.Options{})
		request := link.NewCreateRequest("bootstrap.servers", "east:9092", "link.mode", "BIDIRECTIONAL")
		l, err := nameless.CreateLink(t.Context(), "dr", request, &store.CreateLinkOptions{SkipRemote: true})
		r.check(l, err)
		fencedAtOnce := func(topic string) bool {
			reply, err := nameless.Inbound(t.Context(), store.PeerRequest{LinkID: l.ID, Topic: topic, Event: fsm.EventPeerReverse, Sequence: 1})
			r.check(reply, err)
			return reply.Status == link.MirrorPendingMirror
		}

		loop := r.run(r.open(r.connect(), store.Options{Host: "a"}), nil)
		for _, topic := range []string{"first", "second"} {
			time.Sleep(time.Minute)
			if fencedAtOnce(topic) {
				t.Errorf("topic %s counts as fenced, although the host has not reported it", topic)
			}
		}

		loop.stop()
		time.Sleep(time.Minute)
		if fencedAtOnce("third") {
			t.Error("a topic counts as fenced, because no host is left")
		}
	})
}

func TestWorkWithSimulatedWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &workRig{t: t, store: memstore.New(nil)}
		b := r.connect()
		c := r.open(b, store.Options{Host: "a"})
		r.fill(c, 2)

		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var commits []int
		b.ReplaceWatch(func(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
			if commits = append(commits, b.Count(faultkv.Commit)); len(commits) == 3 {
				cancel()
			}
			return func(yield func(kv.Change, error) bool) { // as in a simulation, it returns when there are no changes
				ctx, cancel := context.WithTimeout(ctx, time.Millisecond)
				defer cancel()
				r.store.Watch(ctx, prefix, from)(yield)
			}
		})
		yields := 0
		for w, err := range seam.Of(c).Work(ctx, nil) {
			r.check(w, err)
			if !w.Stop {
				yields++
			}
		}
		if yields != 3 || commits[1] != commits[0]+1 || commits[2] != commits[1]+1 {
			t.Errorf("%d yields; before each Watch there were %v commits, want a heartbeat between them", yields, commits)
		}
	})
}

func TestStopsSayWhetherMoreFollow(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		c := r.open(r.connect(), store.Options{Host: "a"})
		r.fill(c, 3)
		var stops []string
		loop := r.run(c, func(w seam.Work) {
			if w.Stop {
				stops = append(stops, fmt.Sprintf("%q %t", w.Mirror.Topic, w.More))
			}
		})
		time.Sleep(time.Second)

		r.check(seam.Of(c).Report(t.Context(), "dr", "t1", fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil))
		time.Sleep(time.Second)
		loop.stop()
		loop.after(time.Second)
		if got := strings.Join(stops, ", "); got != `"t1" false, "t0" true, "t2" true, "" false` {
			t.Errorf("the stops are %s", got)
		}
	})
}

// While a link is paused its duties are not due, so a host may drop them. It gets them again even if Work
// has missed both the pause and its end.
func TestMissedPauseYieldsDutiesAgain(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		c := r.open(r.connect(), store.Options{Host: "a"})
		r.fill(c, 3)
		pause := func(value string) {
			r.check(c.AlterLinkConfigs(t.Context(), "dr", link.NewAlterConfigsRequest(link.SetConfig("cluster.link.paused", value)), nil))
			time.Sleep(100 * time.Millisecond)
		}
		pause("false")
		loop := r.run(c, func(w seam.Work) {
			if w.Mirror.Status == link.MirrorPaused {
				time.Sleep(900 * time.Millisecond)
			}
		})
		before := loop.after(time.Second)

		r.check(c.AlterMirror(t.Context(), "dr", "t0", link.Pause, nil))
		time.Sleep(100 * time.Millisecond)
		pause("true")
		pause("false")
		r.store.Compact()
		if s := loop.after(5 * time.Second); s.yields-before.yields != 4 {
			t.Errorf("%d yields, want the paused topic, the link and both other topics", s.yields-before.yields)
		}
	})
}

func TestWatchThatStopsInATransactionIsNoticed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &workRig{t: t, store: memstore.New(nil)}
		b := faultkv.New(r.store)
		c := r.open(b, store.Options{Host: "a", MaxBatch: 2})
		r.fill(c, 2)
		loop := r.run(c, nil)
		time.Sleep(2500 * time.Millisecond)

		var hung atomic.Bool // one watch, after its next change
		b.AroundChange(func(ctx context.Context, _ kv.Change, deliver func() bool) bool {
			more := deliver()
			if more && !hung.Swap(true) {
				<-ctx.Done()
				return false
			}
			return more
		})
		if _, err := alterMirrors(t.Context(), c, "dr", link.Failover, link.AlterMirrorsRequest{Names: []string{"t0", "t1"}}); err != nil {
			t.Fatal(err)
		}
		s := loop.after(time.Minute)
		for _, topic := range []string{"t0", "t1"} {
			if status := s.has[topic].Mirror.Status; status != link.MirrorPendingStopped {
				t.Errorf("%s is %q for the host", topic, status)
			}
		}
	})
}

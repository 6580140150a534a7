package progress

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// run is the state of one scenario.
type run struct {
	scenario
	ctx   context.Context
	log   *slog.Logger
	sites [2]*site
	began time.Time

	users   sync.WaitGroup // actions and faults that are in progress
	servers sync.WaitGroup

	faulted   atomic.Bool // a fault has begun
	events    *eventCounts
	violation atomic.Pointer[error] // the first one
}

func (r *run) fail(format string, args ...any) {
	r.violation.CompareAndSwap(nil, new(fmt.Errorf(format, args...)))
}

// eventCounts counts the changes that were committed, and the comparisons of a status with the truth, by name.
type eventCounts struct {
	sync.Mutex
	byName map[string]int
}

func (c *eventCounts) count(name string) {
	c.Lock()
	defer c.Unlock()
	c.byName[name]++
}

// site is one cluster.
type site struct {
	*run
	id    string
	other *site
	store *recordedStore
	truth *truth
	data  *data
	// changed has the events that Options.Changed has got in any process.
	changed changeSet
	// admin uses the store without faults and delays.
	admin *store.Cluster
	// generation is the current key, and the password of the link.
	generation atomic.Int64

	processesMu sync.Mutex
	processes   []*process // the newest of each name
}

func (s *site) Current() string { return strconv.FormatInt(s.generation.Load(), 10) }

func (s *site) Key(_ context.Context, id string) ([]byte, error) {
	return bytes.Repeat([]byte(id), 32)[:32], nil
}

func (s *site) Dial(context.Context, store.Link) (store.Peer, error) { return s.other.admin, nil }

func (s *site) login() string {
	return `org.apache.kafka.common.security.plain.PlainLoginModule required username="u" password="p` + s.Current() + `";`
}

func (r *run) setUp() (err error) {
	for i, id := range []string{"west", "east"} {
		s := &site{run: r, id: id, store: newRecordedStore(r.History), data: newData()}
		if s.admin, err = store.New(id, s.store, &store.Options{Host: "admin", Dialer: s, Keyring: s, Changed: s.noteChange}); err != nil {
			return err
		}
		if s.truth, err = s.followTruth(); err != nil {
			return err
		}
		r.sites[i] = s
	}
	west, east := r.sites[0], r.sites[1]
	west.other, east.other = east, west

	for n := range r.Links {
		if err := errors.Join(west.createLink(r.link(n)), east.createLink(r.link(n))); err != nil {
			return err
		}
	}
	for name, topics := range r.topics(0, 100) {
		for _, topic := range topics {
			if _, err := west.admin.CreateMirror(r.ctx, name, &link.CreateMirrorRequest{SourceTopicName: topic}, nil); err != nil {
				return err
			}
		}
	}

	r.began = time.Now()
	var all []*process
	for i, s := range r.sites {
		for n, leases := range r.Hosts[i] {
			p, err := s.newProcess(fmt.Sprint(s.id, "-", n), leases)
			if err != nil {
				return err
			}
			s.processes = append(s.processes, p)
			all = append(all, p)
		}
	}
	for _, p := range all {
		p.start()
	}

	if r.SlowHost > 0 {
		west.disturb(slowAfter)
	}
	for _, s := range r.sites {
		s.truth.disturbUntil(r.began.Add(5*time.Second + 30*r.RoundTrip))
		r.servers.Go(s.compareStatus)
	}
	return nil
}

func (r *run) link(n int) string { return fmt.Sprint("dr", n%r.Links) }

// probePeriod is short, so that a link becomes UNAVAILABLE within a fault; but not for many links.
func (s *scenario) probePeriod() time.Duration {
	if s.Links > 10 {
		return 30 * time.Second
	}
	return 5 * time.Second
}

func (s *site) createLink(name string) error {
	configs := []string{
		"link.mode", "BIDIRECTIONAL", "bootstrap.servers", s.other.id + ":9092", "availability.check.ms", fmt.Sprint(s.probePeriod().Milliseconds()),
		"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", s.login(),
	}
	if s.Tasks && name == s.link(0) {
		configs = append(configs, s.taskConfigs()...)
	}
	_, err := s.admin.CreateLink(s.ctx, name, link.NewCreateRequest(configs...), nil)
	return err
}

// topics yields count hundredths of all topics, and at least one, by their links.
func (r *run) topics(from, count int) iter.Seq2[string, []string] {
	first := r.Topics * from / 100
	end := min(first+max(r.Topics*count/100, 1), r.Topics)
	return func(yield func(string, []string) bool) {
		for n := first; n < min(first+r.Links, end); n++ {
			var names []string
			for i := n; i < end; i += r.Links {
				names = append(names, fmt.Sprint("t", i))
			}
			if !yield(r.link(n), names) {
				return
			}
		}
	}
}

func (s *site) newProcess(name string, leases bool) (p *process, err error) {
	p = &process{
		site: s, name: name, leases: leases, random: rand.New(rand.NewPCG(s.Seed, uint64(time.Now().UnixNano()))),
		until: map[stepKind]time.Time{}, fetches: map[string]*host.Job{}, linkTasks: map[string]int{},
		fetchesBreak: make(chan struct{}), connections: make(chan struct{}, s.Connections),
	}
	p.cluster, err = store.New(s.id, p, &store.Options{
		Host: name, Dialer: p, Keyring: p, MaxBatch: s.MaxBatch, Logger: s.log, Changed: s.noteChange, ConfirmRestores: s.ConfirmRestores,
	})
	return p, err
}

// callTimeout is Options.Timeout. It is short, so that work becomes overdue within a fault.
const callTimeout = 10 * time.Second

func (p *process) start() {
	ctx, stop := context.WithCancel(p.ctx)
	p.mu.Lock()
	p.started = true
	p.stop = stop
	p.mu.Unlock()

	p.servers.Go(func() {
		err := host.Run(ctx, p.cluster, p, &host.Options{
			Monitor: &p.monitor, Timeout: callTimeout, LinkTasks: p.runLinkTasks, Tasks: p.tasks(), Logger: p.log.With("host", p.name),
		})
		if ctx.Err() == nil && !p.isKilled() {
			p.fail("Run of %s has ended: %v", p.name, err)
		}
	})
}

func (s *site) all() []*process {
	s.processesMu.Lock()
	defer s.processesMu.Unlock()
	return slices.Clone(s.processes)
}

func (s *site) process(n int) *process {
	all := s.all()
	return all[n%len(all)]
}

// checkSingleFetcher is called when a fetch begins. A suspended process may still seem to fetch.
func (s *site) checkSingleFetcher(topic string) {
	var fetching []string
	for _, p := range s.all() {
		p.mu.Lock()
		if p.fetches[topic] != nil && !p.killed && !p.until[stall].After(time.Now().Add(-time.Second-s.StopTime)) {
			fetching = append(fetching, p.name)
		}
		p.mu.Unlock()
	}
	if len(fetching) > 1 {
		s.fail("%s is fetched by %v at the same time", topic, fetching)
	}
}

// apply begins a step. Users don't care about errors here: a verb that was rejected need not finish.
func (s *site) apply(st step) {
	p, name, byLink := s.process(st.Host), s.link(st.Link), s.topics(st.From, st.Count)
	s.log.Info("step", "cluster", s.id, "host", p.name, "step", st)

	switch st.Kind {
	case alterMirrors:
		for name, topics := range byLink {
			s.users.Go(func() {
				body := (&link.AlterMirrorsRequest{Names: topics}).AppendJSON(nil)
				p.cluster.Do(s.ctx, store.Call{Operation: link.Operation(st.Verb), Link: name, Body: body})
			})
		}
	case deleteTopics:
		for name, topics := range byLink {
			for _, topic := range topics {
				s.admin.Report(s.ctx, name, topic, fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil)
			}
		}
	case pauseLink:
		s.setConfig(name, "cluster.link.paused", "true")
		s.later(st.Lasts, func() { s.setConfig(name, "cluster.link.paused", "false") })
	case recreateLink:
		if s.admin.DeleteLink(s.ctx, name, &store.DeleteLinkOptions{Force: true}) == nil {
			if err := s.createLink(name); err != nil {
				s.fail("the link can't be created again: %v", err)
			}
		}
		fallthrough
	case createMirrors:
		for name, topics := range byLink {
			for _, topic := range topics {
				s.admin.CreateMirror(s.ctx, name, &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
			}
		}
	case changeLogin:
		s.generation.Add(1)
		for n := range s.Links {
			s.setConfig(s.link(n), "sasl.jaas.config", s.login())
		}
	case changeData:
		s.changeData(byLink)
	case compaction:
		s.store.Compact()
	case kill, restart:
		s.disturb(st.Lasts)
		s.replace(p, st)
	case keyringFails, silentPeer, peerDown, loginRejected, fetchTimesOut:
		for _, p := range s.all() {
			p.inject(st.Kind, st.Lasts)
		}
		s.later(st.Lasts, func() {})
	case planeFails:
		p.inject(st.Kind, st.Lasts)
		s.later(st.Lasts, func() {})
	default:
		s.disturb(st.Lasts)
		p.inject(st.Kind, st.Lasts)
		s.later(st.Lasts, func() {})
	}

	if slices.Contains(faults, st.Kind) {
		s.faulted.Store(true)
	}
}

// disturb notes a fault during which work can be without a host, and allows the hosts time to recover from it.
func (s *site) disturb(lasts time.Duration) {
	s.truth.disturbUntil(time.Now().Add(lasts + 15*time.Second + 30*s.RoundTrip + 10*s.SlowHost))
}

func (r *run) later(d time.Duration, do func()) {
	r.users.Go(func() {
		time.Sleep(d)
		do()
	})
}

func (s *site) setConfig(linkName, name, value string) {
	if _, err := s.admin.AlterLinkConfigs(s.ctx, linkName, link.NewAlterConfigsRequest(link.SetConfig(name, value)), nil); err != nil {
		s.fail("%s can't be set: %v", name, err)
	}
}

// replace ends a process, and later starts another one with its name.
func (s *site) replace(p *process, st step) {
	p.mu.Lock()
	stop := p.stop
	p.stop = nil
	p.killed = p.killed || st.Kind == kill
	p.mu.Unlock()
	if stop == nil {
		return // it is being replaced already
	}
	stop()

	s.later(st.Lasts, func() {
		next, err := s.newProcess(p.name, p.leases)
		if err != nil {
			s.fail("%s can't start again: %v", p.name, err)
			return
		}
		p.mu.Lock()
		p.killed = true // if it has not finished its shutdown by now
		p.mu.Unlock()

		next.start()
		s.processesMu.Lock()
		defer s.processesMu.Unlock()
		s.processes[slices.Index(s.processes, p)] = next
	})
}

package progress

import (
	"bytes"
	"context"
	"errors"
	"fmt"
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
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// run is the state of one scenario.
type run struct {
	scenario
	ctx   context.Context
	log   *slog.Logger
	sites [2]*site

	users   sync.WaitGroup // actions and faults that are in progress
	servers sync.WaitGroup

	events    *eventCounts
	violation atomic.Pointer[error] // the first one
}

func (r *run) fail(format string, args ...any) {
	r.violation.CompareAndSwap(nil, new(fmt.Errorf(format, args...)))
}

// eventCounts counts the changes that the processes have committed, by name.
type eventCounts struct {
	sync.Mutex
	byName map[string]int
}

func (c *eventCounts) count(_ context.Context, e store.WatchEvent) {
	c.Lock()
	defer c.Unlock()
	c.byName[e.Name]++
}

// site is one cluster.
type site struct {
	*run
	id    string
	other *site
	store *memstore.Store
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
		s := &site{run: r, id: id, store: memstore.New(&memstore.Options{MaxHistory: r.History})}
		if s.admin, err = store.New(id, s.store, &store.Options{Host: "admin", Dialer: s, Keyring: s}); err != nil {
			return err
		}
		r.sites[i] = s
	}
	west, east := r.sites[0], r.sites[1]
	west.other, east.other = east, west

	if err := errors.Join(west.createLink(), east.createLink()); err != nil {
		return err
	}
	for _, topic := range r.topics(0, 100) {
		if _, err := west.admin.CreateMirror(r.ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: topic}, nil); err != nil {
			return err
		}
	}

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
	return nil
}

func (s *site) createLink() error {
	request := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", s.other.id+":9092", "availability.check.ms", "5000",
		"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", s.login())
	_, err := s.admin.CreateLink(s.ctx, "dr", request, nil)
	return err
}

// topics returns count hundredths of all topics, and at least one.
func (r *run) topics(from, count int) (names []string) {
	first := r.Topics * from / 100
	for i := first; i < min(first+max(r.Topics*count/100, 1), r.Topics); i++ {
		names = append(names, fmt.Sprint("t", i))
	}
	return names
}

func (s *site) newProcess(name string, leases bool) (p *process, err error) {
	p = &process{
		site: s, name: name, leases: leases, random: rand.New(rand.NewPCG(s.Seed, uint64(time.Now().UnixNano()))),
		until: map[stepKind]time.Time{}, fetches: map[string]*host.Job{},
	}
	p.cluster, err = store.New(s.id, p, &store.Options{Host: name, Dialer: p, Keyring: p, MaxBatch: s.MaxBatch, Logger: s.log, Changed: s.events.count})
	return p, err
}

func (p *process) start() {
	ctx, stop := context.WithCancel(p.ctx)
	p.mu.Lock()
	p.started = true
	p.stop = stop
	p.mu.Unlock()

	p.servers.Go(func() {
		err := host.Run(ctx, p.cluster, p, &host.Options{Monitor: &p.monitor, LinkTasks: p.runLinkTasks, Logger: p.log.With("host", p.name)})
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
		if p.fetches[topic] != nil && !p.killed && !p.until[stall].After(time.Now().Add(-time.Second)) {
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
	p, topics := s.process(st.Host), s.topics(st.From, st.Count)
	s.log.Info("step", "cluster", s.id, "host", p.name, "step", st)

	switch st.Kind {
	case alterMirrors:
		s.users.Go(func() {
			body := (&link.AlterMirrorsRequest{Names: topics}).AppendJSON(nil)
			p.cluster.Do(s.ctx, store.Call{Operation: link.Operation(st.Verb), Link: "dr", Body: body})
		})
	case deleteTopics:
		for _, topic := range topics {
			s.admin.Report(s.ctx, "dr", topic, fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil)
		}
	case pauseLink:
		s.setConfig("cluster.link.paused", "true")
		s.later(st.Lasts, func() { s.setConfig("cluster.link.paused", "false") })
	case recreateLink:
		if s.admin.DeleteLink(s.ctx, "dr", &store.DeleteLinkOptions{Force: true}) == nil {
			if err := s.createLink(); err != nil {
				s.fail("the link can't be created again: %v", err)
			}
		}
		fallthrough
	case createMirrors:
		for _, topic := range topics {
			s.admin.CreateMirror(s.ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
		}
	case changeLogin:
		s.generation.Add(1)
		s.setConfig("sasl.jaas.config", s.login())
	case compaction:
		s.store.Compact()
	case kill, restart:
		s.replace(p, st)
	case keyringFails, silentPeer:
		for _, p := range s.all() {
			p.inject(st.Kind, st.Lasts)
		}
		s.later(st.Lasts, func() {})
	default:
		p.inject(st.Kind, st.Lasts)
		s.later(st.Lasts, func() {})
	}
}

func (r *run) later(d time.Duration, do func()) {
	r.users.Go(func() {
		time.Sleep(d)
		do()
	})
}

func (s *site) setConfig(name, value string) {
	if _, err := s.admin.AlterLinkConfigs(s.ctx, "dr", link.NewAlterConfigsRequest(link.SetConfig(name, value)), nil); err != nil {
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

// neverAnswers is a cluster whose connections hang.
type neverAnswers struct{}

func hang[T any](ctx context.Context) (none T, err error) {
	<-ctx.Done()
	return none, ctx.Err()
}

func (neverAnswers) ClusterID(ctx context.Context) (string, error) { return hang[string](ctx) }

func (neverAnswers) Half(ctx context.Context, _ string) (store.Half, error) {
	return hang[store.Half](ctx)
}

func (neverAnswers) Inbound(ctx context.Context, _ store.PeerRequest) (store.PeerReply, error) {
	return hang[store.PeerReply](ctx)
}

func (neverAnswers) PeerTopic(ctx context.Context, _ link.ID, _ string) (store.PeerTopic, error) {
	return hang[store.PeerTopic](ctx)
}

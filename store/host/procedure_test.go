package host_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

var firstProcedure = flag.Uint64("procedure.first", 1, "seed of the first drawn procedure")

// The laws of storetest.CheckClient hold for package procedure on two hosts with Copiers, judged by the records. Its calls
// fail, its process and the hosts restart, the network is cut, and an operator pauses topics, gives up or fails over.
func TestProceduresOnCopiers(t *testing.T) {
	kinds := []procedure.Kind{procedure.SwitchOver, procedure.Migration, procedure.Failover, procedure.Failback}
	for i := range uint64(testsize.Of(8, 500)) {
		seed := *firstProcedure + i
		bubbleRun(t, fmt.Sprint(seed), func(t *testing.T) { newMove(t, seed, kinds[seed%4]).run() })
	}
}

// move is a [procedure.Env] with the applications of some topics.
type move struct {
	*rand.Rand
	t        *testing.T
	from, to *copying
	isCut    atomic.Bool
	topics   []string
	// runsOn is nil while a topic's applications are stopped. written has their records on the cluster where they last ran.
	runsOn  map[string]*copying
	written map[string][]string
	// stranded is the number of records that only To has before a failback, and accepted the number that it may lose.
	stranded, accepted map[string]int
	serial             int

	spec  procedure.Spec
	p     *procedure.Procedure
	saved []byte
	// hasFaults is set until the cure, and isKilled from a crash until the end of the step.
	hasFaults, isKilled bool
}

func newMove(t *testing.T, seed uint64, kind procedure.Kind) *move {
	m := &move{
		Rand: rand.New(rand.NewPCG(seed, 0)), t: t,
		runsOn: map[string]*copying{}, written: map[string][]string{}, stranded: map[string]int{}, accepted: map[string]int{},
	}
	delay := []time.Duration{0, 70 * time.Millisecond, time.Second}[m.IntN(3)]
	m.from, m.to = newCopying(t, func(east, west *copying) {
		m.connect(east, delay)
		m.connect(west, delay)
	})
	for i := range 1 + m.IntN(3) {
		topic := fmt.Sprint("t", i)
		m.topics = append(m.topics, topic)
		m.runsOn[topic] = m.from
	}
	m.write()
	m.to.createMirrors(m.topics...)
	m.pass(5 * time.Second)

	for range m.IntN(3) {
		m.doEarlier(procedure.SwitchOver)
	}
	if kind == procedure.Failback || kind == procedure.Failover {
		m.isCut.Store(true)
		m.pass(time.Duration(m.IntN(3)) * 200 * time.Second)
	}
	if kind == procedure.Failback {
		m.doEarlier(procedure.Failover)
		m.isCut.Store(false)
	}
	m.decide(kind)
	return m
}

// connect gives a server a network that can be cut.
func (m *move) connect(s *copying, delay time.Duration) {
	reach := func() error {
		if m.isCut.Load() {
			return store.ErrPeerUnreachable
		}
		return nil
	}
	s.line.delay = delay
	s.onDial = func(_ context.Context, peer store.Peer) (store.Peer, error) {
		return host.NewPeer(func(ctx context.Context, request []byte) ([]byte, error) {
			if err := errors.Join(wait(ctx, delay/10), reach()); err != nil {
				return nil, err
			}
			return host.ServePeer(ctx, peer, request)
		}), nil
	}
	s.line.onDescribe = func(_ context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
		answer, err := next()
		return answer, errors.Join(err, reach())
	}
	s.line.onRead = func(_ context.Context, _ host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
		answer, err := next()
		return answer, errors.Join(err, reach())
	}
}

func (m *move) decide(kind procedure.Kind) {
	m.spec = procedure.Spec{Kind: kind, Link: "dr", From: m.from.id, To: m.to.id, AllTopics: true, IgnoreOffsets: true} // there are no consumers
	m.p, m.saved = nil, nil
}

func (m *move) doEarlier(kind procedure.Kind) {
	m.decide(kind)
	m.finish()
	m.from, m.to = m.to, m.from
	m.pass(5 * time.Second)
}

// write lets each running application write a record. It keeps those that were acknowledged.
func (m *move) write() {
	for _, topic := range m.topics {
		m.serial++
		record := fmt.Sprint("r", m.serial)
		if s := m.runsOn[topic]; s != nil && s.tryProduce(topic, 0, record) == nil {
			m.written[topic] = append(m.written[topic], record)
		}
	}
}

func (m *move) pass(d time.Duration) {
	m.write()
	time.Sleep(d)
	for _, topic := range m.topics {
		if m.spec.Kind == procedure.SwitchOver && m.isWritable(m.to, topic) && m.isWritable(m.from, topic) {
			m.t.Fatalf("one writer: %s is writable on both clusters", topic)
		}
	}
}

func (m *move) status(s *copying, topic string) link.MirrorStatus {
	mirror, err := s.host.Cluster().FindMirror(m.t.Context(), topic)
	if errors.Is(err, store.ErrMirrorNotFound) {
		return fsm.Regular
	}
	s.must(err)
	return mirror.State.Status
}

func (m *move) isWritable(s *copying, topic string) bool { return fsm.Writable(m.status(s, topic)) }

func (m *move) server(cluster string) *copying {
	if cluster == m.from.id {
		return m.from
	}
	return m.to
}

// run makes some steps with faults, cures them, and checks the end.
func (m *move) run() {
	m.hasFaults = true
	changesMindAt, givesUp := m.IntN(12), m.IntN(2) == 0
	for i := 0; i < 12 && !m.step(); i++ {
		if i == changesMindAt && m.p != nil && m.spec.Kind != procedure.Failover {
			m.changeMind(givesUp)
		}
		m.pass([]time.Duration{time.Second, time.Second, 5 * time.Second, time.Minute}[m.IntN(4)])
	}

	m.hasFaults = false
	m.isCut.Store(m.spec.Kind == procedure.Failover)
	for _, topic := range m.topics {
		if m.status(m.to, topic) == link.MirrorPaused {
			m.to.alter(link.Resume, topic)
		}
	}
	m.finish()

	for _, topic := range m.topics {
		s := m.runsOn[topic]
		if s == nil || s != m.to && !m.p.GivenUp() || s.tryProduce(topic, 0, "last") != nil {
			m.t.Fatalf("done is true: %s is %s on From and %s on To, and its applications can't write where they should",
				topic, m.status(m.from, topic), m.status(m.to, topic))
		}
		if m.spec.Kind == procedure.SwitchOver || m.spec.Kind == procedure.Failback && s == m.to {
			s.await("the other cluster mirrors "+topic, 10*time.Minute, func() bool {
				time.Sleep(time.Second)
				return slices.Equal(s.logs.Values(topic, 0), s.other.logs.Values(topic, 0))
			})
		}
	}
}

// changeMind gives the procedure up, or turns it into a failover.
func (m *move) changeMind(givesUp bool) {
	if !givesUp {
		m.isCut.Store(true)
		m.spec.Kind = procedure.Failover
	} else if err := m.p.GiveUp(m.t.Context(), m, time.Now()); err != nil {
		m.t.Log("not given up: ", err)
	}
}

func (m *move) finish() {
	for began := time.Now(); !m.step(); m.pass(5 * time.Second) {
		if time.Since(began) > 30*time.Minute {
			m.t.Fatalf("it ends: the %s is not done", m.spec.Kind)
		}
	}
}

// step is one round of a program, with the decisions of a careful operator.
func (m *move) step() (done bool) {
	ctx := m.t.Context()
	if m.isKilled {
		m.p, m.isKilled = nil, false
	}
	var err error
	switch {
	case m.p == nil && m.saved == nil:
		m.p, err = procedure.Begin(ctx, m, m.spec, time.Now())
	case m.p == nil:
		m.p, err = procedure.Load(m.saved)
		m.to.must(err)
	}
	if err == nil && m.p.Spec().Kind != m.spec.Kind {
		err = m.p.Revise(ctx, m, m.spec, time.Now())
	}
	if w, _ := errors.AsType[procedure.Wait](err); err != nil && w.Code != "invalid" { // else it was done before a crash
		m.t.Log(err)
		return false
	}

	done, waits := m.p.Step(ctx, m, time.Now())
	for _, w := range waits {
		m.t.Log(w)
		switch {
		case w.Loss > 0:
			m.accepted[w.Topic] = int(w.Loss)
			err = m.p.AcceptLoss(w.Topic, w.Loss)
		case w.Code == "not-restored", w.Code == "maybe-failed-over": // Start checks the records of a migration
			err = m.p.AcceptAsIs(w.Topic)
		case w.Code == "outdated" && w == waits[len(waits)-1]:
			err = m.p.Revise(ctx, m, m.spec, time.Now())
		case w.Code == "both-writable" && m.p.GivenUp() && m.spec.Kind == procedure.Failback: // no application belongs on To
			err = m.p.Revise(ctx, m, m.spec, time.Now())
		case w.Code == "mirror-failed":
			err = m.confirmRestore(w.Topic)
		}
		if err != nil {
			m.t.Log(err)
		}
	}
	return done && !m.isKilled
}

// confirmRestore repeats a restore that a restart of the host has interrupted. No other fault here may fail a topic.
func (m *move) confirmRestore(topic string) error {
	mirror := m.to.mirror(topic)
	if m.spec.Kind != procedure.Failback || mirror.State.Error != link.MirrorIllegalState {
		m.t.Fatalf("%s has failed in a %s: %+v", topic, m.spec.Kind, mirror.State)
	}
	_, err := m.to.host.Cluster().AlterMirror(asAdmin(m.t.Context()), "dr", topic, link.TruncateAndRestore, nil)
	return err
}

var errMishap = errors.New("the call has failed")

// call makes a call of the Env, which takes time and may meet a fault.
func (m *move) call(do func()) error {
	if m.isKilled {
		return errMishap
	}
	m.pass(50 * time.Millisecond)
	fault := -1
	if m.hasFaults {
		fault = m.IntN(80)
	}
	switch topic := m.topics[m.IntN(len(m.topics))]; fault {
	case 0, 1, 2:
		m.isKilled = fault > 0
		return errMishap
	case 3, 4, 5:
		do()
		m.isKilled = fault > 3
		return errMishap
	case 6, 7:
		m.isCut.Store(!m.isCut.Load() || m.spec.Kind == procedure.Failover)
	case 8, 9:
		s := []*copying{m.from, m.to}[fault-8]
		s.stop()
		s.start()
	case 10:
		if m.status(m.to, topic) == link.MirrorActive {
			_, err := m.to.host.Cluster().AlterMirror(asAdmin(m.t.Context()), "dr", topic, link.Pause, nil)
			m.t.Logf("another operator pauses %s: %v", topic, err)
		}
	}
	do()
	return nil
}

func (m *move) Save(_ context.Context, value []byte) error {
	return m.call(func() { m.saved = value })
}

func (m *move) Stop(_ context.Context, cluster string, topics []string) error {
	return m.call(func() {
		for _, topic := range topics {
			if m.runsOn[topic] == m.server(cluster) {
				m.runsOn[topic] = nil
			}
		}
	})
}

func (m *move) Start(_ context.Context, cluster string, topics []string) error {
	return m.call(func() {
		s := m.server(cluster)
		for _, topic := range topics {
			records := s.logs.Values(topic, 0)
			switch {
			case m.runsOn[topic] == s:
				continue
			case m.runsOn[topic] != nil:
				m.t.Fatalf("one writer: %s is started on %s, but runs on the other cluster", topic, cluster)
			case !m.isWritable(s, topic):
				m.t.Fatalf("done is true: %s is started on %s, where it is %s", topic, cluster, m.status(s, topic))
			case m.spec.Kind != procedure.Failover && !slices.Equal(records, m.written[topic]):
				m.t.Fatalf("no loss: %s has %q on %s, want %q", topic, records, cluster, m.written[topic])
			}
			m.stranded[topic] = len(m.written[topic]) - len(records)
			m.runsOn[topic], m.written[topic] = s, records
		}
	})
}

func (m *move) Send(ctx context.Context, cluster, method, path string, body []byte) (status int, answer []byte, err error) {
	call := m.callOf(method, path, body)
	if strings.HasSuffix(path, ":"+string(link.TruncateAndRestore)) {
		for _, topic := range link.DecodeAlterMirrorsRequest(body).Names {
			if m.stranded[topic] > m.accepted[topic] {
				m.t.Fatalf("accepted loss: the restore of %s deletes %d records, and %d are accepted", topic, m.stranded[topic], m.accepted[topic])
			}
		}
	}
	err = m.call(func() {
		reply := m.server(cluster).host.Cluster().Do(asAdmin(ctx), call)
		status, answer = reply.Status, reply.Body
	})
	return status, answer, err
}

// callOf routes a request.
func (m *move) callOf(method, path string, body []byte) store.Call {
	address, err := url.Parse(path)
	m.to.must(err)
	_, topic, _ := strings.Cut(address.Path, "/mirrors/")
	parameters := strings.NewReplacer("{cluster_id}", strings.Split(path, "/")[2], "{link_name}", "dr", "{mirror_topic_name}", topic)
	for _, route := range link.Routes() {
		if route.Method == method && parameters.Replace(route.Path) == address.Path {
			return store.Call{Operation: route.Operation, Link: "dr", Topic: topic, Query: address.Query(), Body: body}
		}
	}
	m.t.Fatalf("no route for %s %s", method, path)
	return store.Call{}
}

package oncall

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

var costTopics = flag.Int("topics", 10, "number of topics for which the costs of the scripts and of package procedure are compared")

// meter is an API in virtual time. A request takes 200 ms, and the clusters do one duty of each topic in a second.
type meter struct {
	w       *clustertest.T
	handler http.Handler

	mu       sync.Mutex
	elapsed  time.Duration
	requests int
}

func (m *meter) pass(d time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for range (m.elapsed+d)/time.Second - m.elapsed/time.Second {
		m.w.Advance(time.Second)
	}
	m.elapsed += d
}

func (m *meter) read() (elapsed time.Duration, requests int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.elapsed, m.requests
}

func (m *meter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/control/step" { // a script has slept, each time for 5 seconds
		times, _ := strconv.Atoi(r.URL.Query().Get("n"))
		m.pass(time.Duration(times) * 5 * time.Second)
		return
	}
	m.pass(100 * time.Millisecond)
	m.handler.ServeHTTP(w, r)
	m.pass(100 * time.Millisecond)

	m.mu.Lock()
	defer m.mu.Unlock()
	m.requests++
}

// metered returns a place in which west mirrors the topics of east.
func metered(t *testing.T) (*place, *meter) {
	w := clustertest.NewT(t, east, west)
	w.Record(0)
	w.Link("dr", east, west, "consumer.offset.sync.enable", "true", "consumer.offset.group.filters",
		`{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]}]}`)
	for i := range *costTopics {
		name := fmt.Sprintf("orders-of-the-long-day-%07d", i)
		w.CreateTopic(east, name, 1)
		w.Produce(east, name, 1)
		w.Mirror(west, "dr", name)
	}
	w.Settle()

	m := &meter{w: w, handler: resttest.Handler(w.World, nil)}
	server := httptest.NewServer(m)
	t.Cleanup(server.Close)
	p := start(t, west, east)
	p.url, p.vars = server.URL, append(p.vars, serverVariable+"="+server.URL)
	return p.withResident(), m
}

// cost is what a procedure has taken.
type cost struct {
	requests int
	stop     time.Duration
}

// The costs of the manual. A script's applications are stopped only while its last stage runs, not while that is planned.
func TestCostsOfScriptsAndProcedures(t *testing.T) {
	if testing.Short() {
		t.Skip("it runs five scripts")
	}
	g := readBlocks(t)
	const planned = "(confluent kafka link list --cluster lkc-west -o json; confluent kafka mirror list --link dr --cluster lkc-west -o json) > now.json\n" +
		"linkctl plan --goal GOAL --link dr --cluster lkc-west --format commands now.json > plan.sh && sh plan.sh"
	failOver := func(p *place, m *meter) {
		p.request("POST", west, "/links/dr/mirrors:failover", `{"mirror_topic_name_pattern":".*"}`)
		m.w.Settle()
	}

	for _, c := range []struct {
		kind     procedure.Kind
		from     string
		prepare  func(*place, *meter)
		commands string
	}{
		{procedure.SwitchOver, east, func(*place, *meter) {}, strings.Replace(planned, "GOAL", "source", 1)},
		{procedure.Migration, east, func(*place, *meter) {}, strings.Replace(planned, "GOAL", "writable", 1)},
		{procedure.Failover, east, func(_ *place, m *meter) { m.w.Cut(east, west) }, g.failover},
		{procedure.Failback, west, failOver, g.count + g.restore + g.reverse},
	} {
		t.Run(string(c.kind), func(t *testing.T) {
			p, m := metered(t)
			c.prepare(p, m)
			ofScript := costOfScript(p, m, c.commands)

			p, m = metered(t)
			c.prepare(p, m)
			got := costOfProcedure(p, m, procedure.Spec{Kind: c.kind, Link: "dr", From: c.from, To: farFrom(c.from), AllTopics: true})
			t.Logf("%d topics: the procedure makes %d requests and stops for %v; the script makes %d and stops for %v",
				*costTopics, got.requests, got.stop, ofScript.requests, ofScript.stop)
			// A batch of 100 topics takes one request. The rest is the clusters' work, and the steps that see it.
			if limit := 6*time.Second + time.Duration(*costTopics/100)*200*time.Millisecond; got.stop > limit {
				t.Errorf("the procedure stops the applications for %v of virtual time, want at most %v", got.stop, limit)
			}
		})
	}
}

// costOfScript runs commands whose last one is the script that moves the applications.
func costOfScript(p *place, m *meter, commands string) cost {
	last := strings.LastIndex(commands, " sh ")
	_, requestsBefore := m.read()
	p.must(commands[:last] + " true")
	stopped, _ := m.read()
	p.must(commands[last:])
	started, requests := m.read()
	return cost{requests - requestsBefore, started - stopped}
}

// timedService notes when the applications are stopped on From, and started.
type timedService struct {
	*service
	meter            *meter
	from             string
	stopped, started time.Duration
}

func (s *timedService) Stop(_ context.Context, cluster string, _ []string) error {
	if cluster == s.from && s.stopped == 0 {
		s.stopped, _ = s.meter.read()
	}
	return nil
}

func (s *timedService) Start(context.Context, string, []string) error {
	s.started, _ = s.meter.read()
	return nil
}

// costOfProcedure runs a procedure with a second between its steps.
func costOfProcedure(p *place, m *meter, spec procedure.Spec) cost {
	s := &timedService{service: newService(p), meter: m, from: spec.From}
	began, requestsBefore := m.read()
	running := s.begin(spec)
	for {
		elapsed, _ := m.read()
		done, waits := running.Step(p.t.Context(), s, s.now.Add(elapsed-began))
		if _, requests := m.read(); done {
			return cost{requests - requestsBefore, s.started - s.stopped}
		}
		if elapsed-began > time.Hour {
			p.t.Fatalf("the procedure waits for %v", waits[0])
		}
		m.pass(time.Second)
	}
}

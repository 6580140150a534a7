package oncall

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
)

var comparisons = flag.Int("comparisons", 7, "number of seeds on which the scripts and package procedure are compared")

// service is a Go program that runs procedures in a place. As with the scripts, the clients are stopped beforehand.
type service struct {
	*place
	now     time.Time
	running []*procedure.Procedure
	waits   []procedure.Wait
}

func newService(p *place) *service { return &service{place: p, now: time.Now()} }

func (s *service) Send(ctx context.Context, _, method, path string, body []byte) (int, []byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, s.url+"/kafka/v3"+path, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	req.SetBasicAuth("key", "secret")
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	return resp.StatusCode, answer, err
}

func (*service) Stop(context.Context, string, []string) error  { return nil }
func (*service) Start(context.Context, string, []string) error { return nil }
func (*service) Save(context.Context, []byte) error            { return nil }

func (s *service) begin(spec procedure.Spec) *procedure.Procedure {
	p, err := procedure.Begin(s.t.Context(), s, spec, s.now)
	if err != nil {
		s.t.Fatal(err)
	}
	s.running = append(s.running, p)
	return p
}

// finish makes steps, a minute apart as those of a script, and reports whether all procedures are done.
func (s *service) finish() bool {
	for range 30 {
		s.waits = nil
		for _, p := range s.running {
			_, waits := p.Step(s.t.Context(), s, s.now)
			s.waits = append(s.waits, waits...)
			s.decideAsAScript(p, waits)
		}
		if len(s.waits) == 0 {
			return true
		}
		s.control("step")
		s.now = s.now.Add(time.Minute)
	}
	return false
}

// decideAsAScript makes the decisions that a script makes by itself, and for which a procedure waits.
func (s *service) decideAsAScript(p *procedure.Procedure, waits []procedure.Wait) {
	for _, w := range waits {
		switch spec := p.Spec(); w.Code {
		case "mirror-paused":
			s.request("POST", spec.To, "/links/"+spec.Link+"/mirrors:resume", `{"mirror_topic_names":["`+w.Topic+`"]}`)
		case "maybe-failed-over":
			if err := p.AcceptAsIs(w.Topic); err != nil {
				s.t.Fatal(err)
			}
		}
	}
}

// Two places get the same scenario. A script runs in one, and package procedure in the other. If both finish, they end in
// the same states. If nothing stands in their way, both finish.
func TestScriptsAndProceduresAgree(t *testing.T) {
	count := uint64(*comparisons)
	if testing.Short() {
		count = 1
	}
	for seed := *first; seed < *first+count; seed++ {
		switch task := tasks[(seed-1)%uint64(len(tasks))]; task {
		case "outage", "failback", "promote", "switch-over":
			t.Run(fmt.Sprint(seed, "-", task), func(t *testing.T) { compareDrill(t, seed, task) })
		case "pause": // no procedure does this task, so its seeds are free
			t.Run(fmt.Sprint(seed, "-guide"), func(t *testing.T) { compareFailback(t, seed) })
		}
	}
}

func compareDrill(t *testing.T, seed uint64, task string) {
	scripted := newDrill(t, seed, task)
	scripted.plan()
	scripted.disturb(seed)
	stderr, code, _ := scripted.runOnce()

	d := newDrill(t, seed, task)
	d.plan()
	s := newService(d.place)
	d.beginProcedures(s)
	d.disturb(seed)
	isDone := s.finish()

	switch {
	case code == 0 && isDone:
		if got, want := d.states(), scripted.states(); !maps.Equal(got, want) {
			t.Errorf("the procedures end in\n%v\nand the script in\n%v", got, want)
		}
	case d.undisturbed:
		t.Errorf("the script has the exit code %d, and the procedures wait for %v\n%s", code, s.waits, stderr)
	default:
		t.Skipf("an operator is needed: the script has the exit code %d, and the procedures wait for %v", code, s.waits)
	}
}

// beginProcedures begins the task for the selected topics of each link.
func (d *drill) beginProcedures(s *service) {
	for _, name := range sorted(drillLinks) {
		spec := procedure.Spec{Link: name, From: drillLinks[name], To: west}
		spec.Topics = slices.DeleteFunc(sorted(d.selected), func(topic string) bool { return drillTopics[topic] != name })
		switch {
		case len(spec.Topics) == 0:
			continue
		case d.task == "failback":
			spec.Kind, spec.From, spec.To = procedure.Failback, west, drillLinks[name]
		case d.task == "switch-over":
			spec.Kind = procedure.SwitchOver
		case d.task == "outage" && spec.From == east:
			spec.Kind = procedure.Failover
		default:
			spec.Kind = procedure.Migration
		}

		p := s.begin(spec)
		for _, topic := range spec.Topics {
			if records, ok := d.accepted[topic]; ok {
				if err := p.AcceptLoss(topic, int64(records)); err != nil {
					d.t.Fatal(err)
				}
			}
		}
	}
}

// states describes each topic of each cluster, once all has settled.
func (d *drill) states() map[string]string {
	d.control("advance", "by", "10m")
	all := map[string]string{}
	for _, cluster := range []string{west, east, north} {
		statuses := d.statuses(cluster)
		for topic, name := range drillTopics {
			all[cluster+"/"+topic] = fmt.Sprint(statuses[name+"/"+topic], " ", d.records(cluster, topic))
		}
	}
	return all
}

// compareFailback follows both stages of the guide, on Kafka's logs and with consumers.
func compareFailback(t *testing.T, seed uint64) {
	scripted, f := afterAnOutage(t, seed), afterAnOutage(t, seed)
	for _, each := range []*failback{scripted, f} {
		each.syncOffsets(east)
		each.mirrorNewTopic(t)
	}
	if !scripted.count(scripted.guide.count, east) || scripted.follow(scripted.restore) != 0 || scripted.follow(scripted.reverse) != 0 {
		t.Fatal("the scripts fail")
	}

	s := newService(f.place)
	p := s.begin(procedure.Spec{Kind: procedure.Failback, Link: "dr", From: west, To: east, AllTopics: true, MaxLag: storyMaxLag})
	_, waits := p.Step(t.Context(), s, s.now)
	for _, w := range waits {
		if w.Loss > 0 {
			if err := p.AcceptLoss(w.Topic, w.Loss); err != nil {
				t.Fatal(err)
			}
		}
	}
	if !s.finish() {
		t.Fatalf("the failback waits for %v", s.waits)
	}

	for _, topic := range f.topics {
		scripted.finish(t, topic) // the guide reverses a new topic separately
		if got, want := f.state(topic), scripted.state(topic); got != want {
			t.Errorf("the procedure leaves %s as\n%s\nand the scripts as\n%s", topic, got, want)
		}
	}
}

// state describes a topic on both clusters, once all has settled.
func (f *failback) state(topic string) (text string) {
	f.control("advance", "by", "10m")
	for _, cluster := range []string{east, west} {
		text += fmt.Sprintf("%s: %q with %v, read to %d\n", cluster, f.status(cluster, topic), f.recordsOf(cluster, topic), f.offset(cluster, topic))
	}
	return text
}

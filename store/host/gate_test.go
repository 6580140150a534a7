package host_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// fetchDuty returns the duty to fetch a topic, as a host without a term has it.
func (s *site) fetchDuty(topic string) store.Duty {
	m := s.mirror(topic)
	return store.Duty{Duty: fsm.Duty{Kind: fsm.Fetch}, Link: m.Link, LinkID: m.LinkID, Topic: topic, Revision: m.Revision}
}

func TestThousandAppendsReadTheStoreAsOneDoes(t *testing.T) {
	_, west := newSites(t)
	west.createMirrors("mirrored", "stopped")
	west.alter(link.Failover, "stopped")
	_, err := seam.Of(west.cluster).Report(t.Context(), "dr", "stopped", fsm.MirrorEvent{Name: fsm.EventDrained}, nil)
	west.must(err)
	fetch := west.fetchDuty("mirrored")

	for name, admit := range map[string]func(*host.Gate) error{
		"an ordinary topic": func(g *host.Gate) error { return g.AdmitProducer(t.Context(), west.cluster, "ordinary") },
		"after a failover":  func(g *host.Gate) error { return g.AdmitProducer(t.Context(), west.cluster, "stopped") },
		"a Fetch":           func(g *host.Gate) error { return g.AdmitDuty(t.Context(), west.cluster, fetch) },
	} {
		t.Run(name, func(t *testing.T) {
			var gate host.Gate
			setDown(west.backend, true)
			if err := admit(&gate); !errors.Is(err, errBackendDown) {
				t.Errorf("the first append without a store: %v", err)
			}
			setDown(west.backend, false)
			west.must(admit(&gate))

			before := west.backend.Count(faultkv.Reads)
			setDown(west.backend, true)
			defer setDown(west.backend, false)
			for range 999 {
				west.must(admit(&gate))
			}
			if reads := west.backend.Count(faultkv.Reads) - before; reads != 0 {
				t.Errorf("the other appends have read the store %d times", reads)
			}
		})
	}
}

func TestGateChecksEachNewWriter(t *testing.T) {
	_, west := newSites(t)
	west.createMirrors("t")
	ctx, fetch := t.Context(), west.fetchDuty("t")
	var gate host.Gate
	want := func(when string, err, want error) {
		t.Helper()
		if !errors.Is(err, want) {
			t.Errorf("%s: the error is %v, want %v", when, err, want)
		}
	}

	want("a Fetch of no topic", gate.AdmitDuty(ctx, west.cluster, store.Duty{Duty: fsm.Duty{Kind: fsm.Fetch}}), host.ErrOvertaken)
	want("the Fetch", gate.AdmitDuty(ctx, west.cluster, fetch), nil)
	want("a producer beside it", gate.AdmitProducer(ctx, west.cluster, "t"), host.ErrReadOnly)
	otherTerm := fetch
	otherTerm.Term = 7
	want("a Fetch of another term", gate.AdmitDuty(ctx, west.cluster, otherTerm), host.ErrOvertaken)
	canceled, cancel := context.WithCancel(ctx)
	cancel()
	want("a canceled Fetch", gate.AdmitDuty(canceled, west.cluster, fetch), context.Canceled)

	west.must(west.cluster.DeleteLink(asAdmin(ctx), "dr", &store.DeleteLinkOptions{Force: true}))
	want("a producer after the deletion of the link", gate.AdmitProducer(ctx, west.cluster, "t"), nil)
	want("a late Fetch", gate.AdmitDuty(ctx, west.cluster, fetch), host.ErrOvertaken)
}

// gatedLog is the gate of a log at its leader. Its lock is a channel, because virtual time stands still for a mutex.
type gatedLog struct {
	lock   chan struct{}
	leader *process
	gate   host.Gate
}

// gatedServer is a cluster of several processes. Each sends its duties to the leader of the log.
type gatedServer struct {
	*site
	plane  fakeplane.Plane
	source *gatedServer
	logs   map[string]*gatedLog
}

// newGatedServer starts three processes, and lets them lead the logs in turn.
func newGatedServer(s *site, topics []string) (_ *gatedServer, start func()) {
	g := &gatedServer{site: s, logs: map[string]*gatedLog{}}
	g.plane = fakeplane.Plane{
		Logs:    &fakeplane.Logs{Describe: func(_ *fakeplane.Topic, info *store.TopicInfo) { info.ID = topicID }},
		Connect: func(context.Context, *host.Job) (*fakeplane.Logs, error) { return g.source.plane.Logs, nil },
		Send:    g.send,
	}
	s.topics = g.plane.Logs
	s.reopen("host-1")
	processes := []*process{s.process, s.open("host-2"), s.open("host-3")}
	for i, topic := range topics {
		g.logs[topic] = &gatedLog{lock: make(chan struct{}, 1), leader: processes[i%len(processes)]}
	}
	return g, func() {
		for _, p := range processes {
			p.runWith(&g.plane, nil)
		}
	}
}

func (g *gatedServer) locked(topic string, do func(*gatedLog) error) error {
	l := g.logs[topic]
	l.lock <- struct{}{}
	defer func() { <-l.lock }()
	return do(l)
}

func (g *gatedServer) produce(topic, record string) error {
	return g.locked(topic, func(l *gatedLog) error {
		err := l.gate.AdmitProducer(g.t.Context(), l.leader.serving(), topic)
		if err == nil {
			g.write(topic, record)
		}
		return err
	})
}

func (g *gatedServer) records(topic string) []string { return g.plane.Values(topic, 0) }

func (g *gatedServer) write(topic string, records ...string) {
	g.plane.Lock()
	defer g.plane.Unlock()
	for _, record := range records {
		g.plane.Create(topic, 1).Partitions[0].Append(fakeplane.Record{Value: record})
	}
}

func (g *gatedServer) send(ctx context.Context, job *host.Job, deliver func() error) error {
	return g.locked(job.Duty.Topic, func(l *gatedLog) error {
		if err := l.gate.AdmitDuty(ctx, l.leader.serving(), job.Duty); err != nil {
			return err
		}
		return deliver()
	})
}

func gatedServers(t *testing.T, topics ...string) (east, west *gatedServer) {
	e, w := newSites(t)
	east, startEast := newGatedServer(e, topics)
	west, startWest := newGatedServer(w, topics)
	east.source, west.source = west, east
	for _, topic := range topics {
		east.plane.Create(topic, 1)
	}
	startEast()
	startWest()
	return east, west
}

func TestGatesOfSeveralProcessesLoseNoRecord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topics := numberedTopics("t", 9)
		east, west := gatedServers(t, topics...)
		west.createMirrors(topics...)
		settle()

		// Each producer tries both clusters, so it uses any moment in which the wrong one is writable.
		ctx, stop := context.WithCancel(t.Context())
		var producers sync.WaitGroup
		acknowledged := make([][]string, len(topics))
		for i, topic := range topics {
			producers.Go(func() {
				for n := 0; ctx.Err() == nil; n++ {
					for _, s := range []*gatedServer{east, west} {
						if record := fmt.Sprint(s.id, n); s.produce(topic, record) == nil {
							acknowledged[i] = append(acknowledged[i], record)
						}
					}
					time.Sleep(70 * time.Millisecond)
				}
			})
		}
		for _, s := range []*gatedServer{west, east, west, east} {
			settle()
			s.alter(link.ReverseAndStart, topics...)
		}
		settle()
		stop()
		producers.Wait()
		settle()

		for i, topic := range topics {
			for _, s := range []*gatedServer{east, west} {
				if got := s.records(topic); len(got) < 200 || !slices.Equal(got, acknowledged[i]) {
					t.Fatalf("%s of %s has %d records, and %d were acknowledged: %q", topic, s.id, len(got), len(acknowledged[i]), got)
				}
			}
		}
	})
}

func TestGateRejectsProducersAfterARestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := gatedServers(t, "t")
		west.createMirrors("t")
		east.must(east.produce("t", "kept"))
		settle()
		west.alter(link.Failover, "t")
		settle()
		east.must(errors.Join(east.produce("t", "given up"), west.produce("t", "new")))

		east.alter(link.TruncateAndRestore, "t")
		settle()
		east.wantReadOnly("t", "kept", "new")
	})
}

// reset is what a server does with a log whose topic is deleted, or after an import.
func (g *gatedServer) reset(topic string, records []string) {
	g.must(g.locked(topic, func(l *gatedLog) error {
		l.gate = host.Gate{}
		g.plane.Lock()
		g.plane.Named(topic).Delete()
		g.plane.Unlock()
		g.write(topic, records...)
		return nil
	}))
}

func (g *gatedServer) wantReadOnly(topic string, records ...string) {
	g.t.Helper()
	if err := g.produce(topic, "late"); !errors.Is(err, host.ErrReadOnly) || !slices.Equal(g.records(topic), records) {
		g.t.Errorf("a producer of %s gets %v, and the records are %q", topic, err, g.records(topic))
	}
}

func TestGateFollowsDeletions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topics := numberedTopics("t", 3)
		east, west := gatedServers(t, topics...)
		for _, topic := range topics {
			west.must(errors.Join(east.produce(topic, "east"), west.produce(topic, "deleted")))
			west.reset(topic, nil)
			west.createMirrors(topic)
			if err := west.produce(topic, "early"); !errors.Is(err, host.ErrReadOnly) {
				t.Errorf("a producer of the new mirror topic gets %v", err)
			}
			settle()
			west.wantReadOnly(topic, "east")

			// Run learns late that the mirror topic is deleted, so its Fetch goes on beside the producers.
			west.backend.AroundChange(deliverLate)
			_, err := seam.Of(west.cluster).Report(t.Context(), "dr", topic, fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil)
			west.reset(topic, nil)
			west.must(errors.Join(err, east.produce(topic, "not copied"), west.produce(topic, "new")))
			time.Sleep(time.Second)
			west.backend.AroundChange(nil)
			time.Sleep(10 * time.Second)
			if got := west.records(topic); !slices.Equal(got, []string{"new"}) {
				t.Errorf("the new topic has the records %q", got)
			}
		}
	})
}

func TestGateFollowsAnImport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, from := newSites(t)
		from.createMirrors("paused", "active", "forgotten")
		from.alter(link.Pause, "paused")
		var export bytes.Buffer
		from.must(from.cluster.Export(t.Context(), &export, nil))
		time.Sleep(2 * time.Minute) // or the forgotten gate takes its producers for a race with the creation

		topics := []string{"paused", "active", "forgotten", "ordinary"}
		east, west := gatedServers(t, topics...)
		west.must(west.cluster.DeleteLink(asAdmin(t.Context()), "dr", nil))
		for _, topic := range topics {
			west.must(errors.Join(east.produce(topic, "one"), east.produce(topic, "two"), west.produce(topic, "one")))
		}
		settle()

		west.must(west.cluster.Import(t.Context(), &export))
		for _, topic := range []string{"paused", "active", "ordinary"} {
			west.reset(topic, west.records(topic))
		}
		west.wantReadOnly("paused", "one")
		west.must(west.produce("ordinary", "two"))
		settle()
		west.wantReadOnly("active", "one", "two")
		west.wantReadOnly("forgotten", "one", "two") // its Fetch has closed the gate
	})
}

// The creation of the mirror topic has found no topic of that name, and is stored after a producer has created one.
func TestGateClosesForAMirrorTopicThatWasStoredLate(t *testing.T) {
	for _, late := range []time.Duration{time.Millisecond, 3 * time.Second, time.Hour} {
		bubbleRun(t, late.String(), func(t *testing.T) {
			_, west := newSites(t)
			var gate host.Gate
			west.must(gate.AdmitProducer(t.Context(), west.cluster, "t"))
			time.Sleep(late)
			west.must(gate.AdmitProducer(t.Context(), west.cluster, "t"))
			west.createMirrors("t")

			time.Sleep(max(late, time.Second))
			for range 2 {
				if err := gate.AdmitProducer(t.Context(), west.cluster, "t"); !errors.Is(err, host.ErrReadOnly) {
					t.Errorf("the error is %v", err)
				}
			}
		})
	}
}

func TestGateOfABusyTopicSeldomReadsAndOutlastsAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west := newSites(t)
		var gate host.Gate
		west.must(gate.AdmitProducer(t.Context(), west.cluster, "t"))

		before := west.backend.Count(faultkv.Reads)
		setDown(west.backend, true)
		for range 3600 {
			time.Sleep(time.Second)
			west.must(gate.AdmitProducer(t.Context(), west.cluster, "t"))
		}
		if reads := west.backend.Count(faultkv.Reads) - before; reads != 12 {
			t.Errorf("the appends of an hour have read the store %d times, want 12", reads)
		}
	})
}

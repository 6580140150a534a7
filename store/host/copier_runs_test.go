package host_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// overlapping is a pair of clusters in which west mirrors the topic t, and east can have several processes.
type overlapping struct {
	*testing.T
	east, west *copying
	// wraps hides each Copier of east from its host, which then learns of it only from Bind or a duty.
	wraps bool
}

func runOverlapping(t *testing.T, name string, test func(o overlapping, first *copying)) {
	for kind, wraps := range map[string]bool{"embedded": false, "wrapped": true} {
		t.Run(name+"/"+kind, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o := overlapping{T: t, wraps: wraps}
				o.east, o.west = newCopying(t, nil)
				o.east.stop()
				first := o.start("first")
				o.route(first)
				first.produce("t", 0, "a")
				o.west.createMirrors("t")
				o.west.awaitEnd("t", 0, 1, time.Minute)
				o.admitForLong(first)
				test(o, first)
			})
		})
	}
}

// start begins a process of east, with a Copier and a connection to the store of its own.
func (o overlapping) start(name string) *copying {
	p := &copying{t: o.T, id: "east", logs: o.east.logs, other: o.west, backend: faultkv.NewFull(o.east.backend)}
	p.operator = operator{t: o.T, id: p.id, running: p.parts}
	p.Copier = host.NewCopier(o.east.log, func(context.Context, *store.Link) (host.Source, error) { return o.east.line, nil })
	var server host.Server = p
	if o.wraps {
		server = struct{ host.Server }{p}
	}

	var err error
	p.host, err = host.New("east", name, p.backend, server, &store.Options{Logger: slog.New(slog.DiscardHandler)})
	p.must(err)
	p.Bind(p.host.Cluster())
	p.runAgain()
	time.Sleep(time.Second)
	return p
}

// route lets a process answer west.
func (o overlapping) route(p *copying) {
	o.east.links.Store(p.host.Cluster())
	o.east.source.Store(p.Copier)
}

// admitForLong leaves the process with a Gate that does not read the store for two minutes.
func (o overlapping) admitForLong(p *copying) {
	o.wantProducer(p, nil)
	time.Sleep(2 * time.Minute)
	o.wantProducer(p, nil)
}

func (o overlapping) wantProducer(p *copying, want error) {
	o.Helper()
	if err := p.WriteShared(o.Context(), "t", func() error { return nil }); !errors.Is(err, want) {
		o.Fatalf("a producer gets %v, want %v", err, want)
	}
}

func (o overlapping) wantWaitingFence(p *copying, status link.MirrorStatus) {
	o.Helper()
	m := p.mirror("t")
	if m.Status != status || !m.State.Unfenced || !strings.Contains(m.Reason.ErrorMessage, "stop the other processes") {
		o.Fatalf("the topic is %s with the reason %v, want %s and a fence that waits for the other processes", m.Status, m.Reason, status)
	}
}

func (s *copying) failStore(err error) { s.backend.(faultkv.Full).Fail(faultkv.Requests, err) }

func TestAFenceWaitsForASecondCopier(t *testing.T) {
	runOverlapping(t, "reversal", func(o overlapping, first *copying) {
		second := o.start("second")
		o.admitForLong(second)
		o.west.alter(link.ReverseAndStart, "t")
		time.Sleep(30 * time.Second)
		o.wantWaitingFence(first, link.MirrorPendingMirror)
		o.wantProducer(o.west, host.ErrReadOnly)
		if first.health() == nil && second.health() == nil {
			o.Error("both hosts are healthy")
		}

		second.stop()
		first.awaitStatus("t", link.MirrorActive, 15*time.Second)
		o.wantProducer(first, host.ErrReadOnly)
		o.wantProducer(o.west, nil)
	})
	runOverlapping(t, "the reversal is given up", func(o overlapping, first *copying) {
		o.start("second")
		o.west.alter(link.ReverseAndStart, "t")
		time.Sleep(15 * time.Second)
		if code := o.west.mirror("t").State.Transition; code != link.TaskInternalError {
			o.Errorf("the mirror topic shows the code %q, want INTERNAL_ERROR", code)
		}
		o.west.alter(link.Pause, "t")
		time.Sleep(5 * time.Second)
		o.wantProducer(first, nil)
	})
	runOverlapping(t, "restore", func(o overlapping, first *copying) {
		o.west.alter(link.Failover, "t")
		o.west.awaitStatus("t", link.MirrorStopped, time.Minute)
		first.produce("t", 0, "left behind")
		second := o.start("second")
		first.alter(link.TruncateAndRestore, "t")
		time.Sleep(30 * time.Second)
		o.wantWaitingFence(first, link.MirrorPendingSetupForRestore)
		first.wantValues("t", "a", "left behind")

		second.stop()
		first.awaitStatus("t", link.MirrorActive, 15*time.Second)
		first.wantValues("t", "a")
	})
	runOverlapping(t, "a crash and a new name", func(o overlapping, first *copying) {
		first.failStore(errors.New("the process has crashed"))
		first.stop()
		second := o.start("second")
		o.route(second)
		o.west.alter(link.ReverseAndStart, "t")
		o.west.awaitStatus("t", link.MirrorStopped, 10*time.Second)
	})
}

func TestAReplacedCopierRejectsClients(t *testing.T) {
	for name, resume := range map[string]func(*copying){
		"until Bind": func(p *copying) { p.Bind(p.host.Cluster()) },
		"until Run":  (*copying).runAgain,
	} {
		runOverlapping(t, name, func(o overlapping, first *copying) {
			successor := o.start("first")
			o.route(successor)
			for method, request := range map[string]func(context.Context, string, func() error) error{
				"Write": first.Write, "WriteShared": first.WriteShared, "Delete": first.Delete,
			} {
				for _, topic := range []string{"t", "new"} {
					err := request(o.Context(), topic, func() error { return errors.New("the log is changed") })
					if !errors.Is(err, kv.ErrConflict) {
						o.Errorf("%s of %s returns %v, want ErrConflict", method, topic, err)
					}
				}
			}

			// A paused topic has no duty that would reset the Gate of the first process.
			o.west.alter(link.ReverseAndPause, "t")
			o.west.awaitStatus("t", link.MirrorStopped, 10*time.Second)
			successor.awaitStatus("t", link.MirrorPaused, 10*time.Second)
			o.wantProducer(first, kv.ErrConflict)

			successor.stop()
			resume(first)
			time.Sleep(time.Second)
			o.wantProducer(first, host.ErrReadOnly)
			first.produce("new", 0, "a")
		})
	}
}

func TestOnlyATakenNameRejectsClients(t *testing.T) {
	runOverlapping(t, "Run is cancelled", func(o overlapping, first *copying) {
		first.stop()
		o.wantProducer(first, nil)
	})
	for name, err := range map[string]error{"an outage outlasts the lease": errors.New("the store is down"), "the backend is closed": kv.ErrClosed} {
		runOverlapping(t, name, func(o overlapping, first *copying) {
			first.failStore(err)
			time.Sleep(30 * time.Second)
			o.wantProducer(first, nil)
			first.failStore(nil)
			time.Sleep(30 * time.Second)
			o.wantProducer(first, nil)
		})
	}
}

package hosttest

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// twoProcesses is a logServer whose clients use a second process, as PLANE.md says. The processes share the logs and their
// lock, but each has its own Gates.
type twoProcesses struct {
	Server
	first *logServer
	// ignoresCounter is the fault that a process keeps its Gate when another one has changed the writer.
	ignoresCounter bool
	topics         map[string]*sharedTopic
}

var _ Deleter = (*twoProcesses)(nil)

type sharedTopic struct {
	// The storage has these two, also after a deletion.
	counter     int
	lastWasDuty bool

	// These are in the memory of the processes. The Gate of the first is that of the fakeplane.Topic.
	seenByFirst, seenBySecond int
	secondGate                host.Gate
}

func openTwoProcesses(ignoresCounter bool) Open {
	split := func(first *logServer) Server {
		s := &twoProcesses{Server: first, first: first, ignoresCounter: ignoresCounter, topics: map[string]*sharedTopic{}}
		first.Guard = s.guard
		return s
	}
	return func(ctx context.Context, eastCluster, westCluster *store.Cluster) (Server, Server, error) {
		east, west, err := openLogs("")(ctx, eastCluster, westCluster)
		if err != nil {
			return nil, nil, err
		}
		return split(east.(*logServer)), split(west.(*logServer)), nil
	}
}

func (s *twoProcesses) shared(name string) *sharedTopic {
	if s.topics[name] == nil {
		s.topics[name] = &sharedTopic{}
	}
	return s.topics[name]
}

func (s *twoProcesses) resetIfOutdated(gate *host.Gate, seen *int, counter int) {
	if *seen != counter && !s.ignoresCounter {
		*gate, *seen = host.Gate{}, counter
	}
}

func (s *twoProcesses) guard(ctx context.Context, c *fakeplane.Change) error {
	shared := s.shared(c.Topic.Name)
	if c.Job.Duty.Kind != fsm.Fetch || !shared.lastWasDuty {
		shared.counter++
	}
	shared.lastWasDuty = true

	s.resetIfOutdated(&c.Topic.Gate, &shared.seenByFirst, shared.counter)
	return s.first.guard(ctx, c)
}

func (s *twoProcesses) asClient(ctx context.Context, name string, records ...string) error {
	return s.first.With(name, func(*fakeplane.Topic) error {
		shared := s.shared(name)
		s.resetIfOutdated(&shared.secondGate, &shared.seenBySecond, shared.counter)
		if err := shared.secondGate.AdmitProducer(ctx, s.first.cluster, name); err != nil {
			return err
		}
		if shared.lastWasDuty {
			shared.counter++
		}
		shared.lastWasDuty = false

		t := s.first.Create(name, 1)
		for _, record := range records {
			s.first.Append(&t.Partitions[0], fakeplane.Record{Value: record})
		}
		return nil
	})
}

func (s *twoProcesses) CreateTopic(ctx context.Context, name string) error {
	return s.asClient(ctx, name)
}

func (s *twoProcesses) Produce(ctx context.Context, name, record string) error {
	return s.asClient(ctx, name, record)
}

func (s *twoProcesses) DeleteTopic(ctx context.Context, name string) error {
	err := s.first.With(name, func(t *fakeplane.Topic) error {
		t.Delete()
		s.shared(name).counter++
		return nil
	})
	return errors.Join(err, seam.Of(s.first.cluster).TopicDeleted(ctx, name))
}

func TestGatesOfSeveralProcesses(t *testing.T) {
	t.Parallel()
	t.Run("with the counter", func(t *testing.T) {
		mustPass(t, openTwoProcesses(false), Options{short: !testsize.Full()})
	})
	t.Run("without it", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			const want = "accepts a record after Fence has returned"
			err := checkNamed("histories").runOn(t.Context(), openTwoProcesses(true), &Options{short: true})
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("the result is %v, want %q", err, want)
			}
		})
	})
}

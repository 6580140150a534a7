package hosttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

const (
	linkName = "hosttest"
	topic    = "hosttest-topic"
)

// pair is the two servers of a check. At first, west mirrors a topic of east.
type pair struct {
	Options
	east, west *side
}

// side is a server with its cluster.
type side struct {
	Options
	id     string
	other  *side
	server Server
	plane  *recorder

	// cluster does the work. view is the one that the server reads; it has the same records, but can be late.
	cluster, view *store.Cluster
	late          *lateBackend
	monitor       host.Monitor
	// pinned answers for the server's Topics while a producer may hold the server's locks.
	pinned atomic.Pointer[store.TopicInfo]
}

func openPair(ctx context.Context, open Open, o Options) (*pair, error) {
	east, west := &side{Options: o, id: "east"}, &side{Options: o, id: "west"}
	east.other, west.other = west, east
	if err := errors.Join(east.openClusters(), west.openClusters()); err != nil {
		return nil, err
	}

	var err error
	east.server, west.server, err = open(ctx, east.view, west.view)
	if err != nil {
		return nil, fmt.Errorf("the servers don't start: %w", err)
	}
	if east.server == nil || west.server == nil {
		return nil, errors.New("hosttest: Open has returned no server")
	}

	for _, s := range []*side{east, west} {
		s.plane = newRecorder(s.server)
		request := link.NewCreateRequest(slices.Concat(s.other.server.LinkConfigs(), []string{"link.mode", "BIDIRECTIONAL"})...)
		if _, err := s.cluster.CreateLink(ctx, linkName, request, nil); err != nil {
			return nil, fmt.Errorf("the link of %s is not created with the LinkConfigs of %s: %w", s.id, s.other.id, err)
		}
	}
	return &pair{Options: o, east: east, west: west}, nil
}

func (s *side) openClusters() (err error) {
	backend := memstore.New(nil)
	s.late = &lateBackend{Backend: backend}
	if s.cluster, err = store.New(s.id, backend, &store.Options{Host: "worker", Dialer: s, Topics: s}); err != nil {
		return err
	}
	s.view, err = store.New(s.id, s.late, &store.Options{Host: "server", Dialer: s, Topics: s})
	return err
}

// start runs both hosts until stop is called.
func (p *pair) start(ctx context.Context) (stop func() error) {
	ctx, cancel := context.WithCancel(ctx)
	results := make(chan error, 2)
	for _, s := range []*side{p.east, p.west} {
		go func() { results <- host.Run(ctx, s.cluster, s.plane, &host.Options{Monitor: &s.monitor}) }()
	}

	return func() error {
		cancel()
		var errs []error
		for range cap(results) {
			select {
			case err := <-results:
				errs = append(errs, err)
			case <-time.After(p.Timeout):
				return errors.New("a method of the data plane does not return when its context is done")
			}
		}
		return errors.Join(errs...)
	}
}

// Dial implements [store.Dialer].
func (s *side) Dial(context.Context, store.Link) (store.Peer, error) { return s.other.cluster, nil }

// Topic implements [store.Topics].
func (s *side) Topic(ctx context.Context, name string) (store.TopicInfo, error) {
	if info := s.pinned.Load(); info != nil && name == topic {
		return *info, nil
	}
	return s.server.Topic(ctx, name)
}

// eventually repeats try until it succeeds. After the timeout it returns the last error, with the work that
// fails.
func (s *side) eventually(ctx context.Context, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()

	var last error
	for pause := time.Millisecond; ; pause = min(2*pause, 50*time.Millisecond) {
		err := try(ctx)
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}

		if sleep(ctx, pause) != nil {
			break
		}
	}

	for _, s := range []*side{s, s.other} {
		if err := s.monitor.Status().Err(); err != nil {
			last = fmt.Errorf("%w; on %s: %w", last, s.id, err)
		}
	}
	return last
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// step is a part of a check.
type step func(context.Context) error

// inOrder does steps until one fails.
func inOrder(ctx context.Context, steps ...step) error {
	for _, do := range steps {
		if err := do(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (s *side) createTopic(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()

	if err := s.server.CreateTopic(ctx, topic); err != nil {
		return fmt.Errorf("%s does not create a topic: %w", s.id, err)
	}
	return nil
}

func (s *side) createMirror(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()

	if _, err := s.cluster.CreateMirror(ctx, linkName, &link.CreateMirrorRequest{SourceTopicName: topic}, nil); err != nil {
		return fmt.Errorf("%s does not create a mirror topic: %w", s.id, err)
	}
	return nil
}

// produce appends records. It tries again, because a server may learn late that a topic is writable.
func (s *side) produce(records ...string) step {
	return func(ctx context.Context) error {
		for _, record := range records {
			err := s.eventually(ctx, func(ctx context.Context) error { return s.server.Produce(ctx, topic, record) })
			if err != nil {
				return fmt.Errorf("%s rejects a record for a writable topic: %w", s.id, err)
			}
		}
		return nil
	}
}

// rejectsProducers fails with the message if the server accepts a record.
func (s *side) rejectsProducers(message string) step {
	return func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, s.Timeout)
		defer cancel()

		if s.server.Produce(ctx, topic, "rejected") == nil {
			return errors.New(message)
		}
		return nil
	}
}

func (s *side) request(verb link.Verb) step {
	return func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, s.Timeout)
		defer cancel()

		if _, err := s.cluster.AlterMirror(ctx, linkName, topic, verb, nil); err != nil {
			return fmt.Errorf("%s rejects %s: %w", s.id, verb, err)
		}
		return nil
	}
}

func (s *side) becomes(want link.MirrorStatus) step {
	return func(ctx context.Context) error {
		return s.eventually(ctx, func(ctx context.Context) error {
			m, err := s.cluster.FindMirror(ctx, topic)
			if err == nil && m.Status != want {
				err = fmt.Errorf("the topic of %s is %s %s, and does not become %s", s.id, m.Status, cmp.Or(string(m.State.Error), string(m.State.Transition), "without a reason"), want)
			}
			return err
		})
	}
}

// has fails with the message unless the topic has exactly these records now.
func (s *side) has(message string, want ...string) step {
	return func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, s.Timeout)
		defer cancel()

		got, err := s.server.Records(ctx, topic)
		switch {
		case err != nil:
			return fmt.Errorf("%s: the records of %s can't be read: %w", message, s.id, err)
		case !slices.Equal(got, want):
			return fmt.Errorf("%s: %s has %q instead of %q", message, s.id, got, want)
		}
		return nil
	}
}

// gets is has, with time for copying.
func (s *side) gets(message string, want ...string) step {
	return func(ctx context.Context) error { return s.eventually(ctx, s.has(message, want...)) }
}

// keeps is has, after the time in which a wrong record would arrive.
func (s *side) keeps(message string, want ...string) step {
	return func(ctx context.Context) error {
		if err := sleep(ctx, s.Quiet); err != nil {
			return err
		}
		return s.has(message, want...)(ctx)
	}
}

// stoppedAt checks the offset that a method has returned.
func (s *side) stoppedAt(method string, want int64) step {
	return func(ctx context.Context) error {
		m, err := s.cluster.FindMirror(ctx, topic)
		if err == nil && !slices.Equal(m.State.StopOffsets, []int64{want}) {
			err = fmt.Errorf("%s has returned the end offsets %v for a log with %d records", method, m.State.StopOffsets, want)
		}
		return err
	}
}

// pause pauses the mirror topic, and waits until Fetch has returned.
func (s *side) pause(ctx context.Context) error {
	if err := s.request(link.Pause)(ctx); err != nil {
		return err
	}
	return s.eventually(ctx, func(context.Context) error {
		if s.monitor.Status().Mirrors > 0 || s.plane.fetching.Load() > 0 {
			return errors.New("a call of Fetch does not return when its context is done")
		}
		return nil
	})
}

// skipFetch lets further calls of Fetch do nothing, as if the host were too busy to make them.
func (s *side) skipFetch(context.Context) error {
	s.plane.skipsFetch.Store(true)
	return nil
}

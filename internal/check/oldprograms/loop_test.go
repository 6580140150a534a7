//go:build !at850c33f

package oldprograms

import (
	"context"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// poll is a loop of the server's own. It changes a log and reports that under one lock.
func (s *server) poll(ctx context.Context, report func(store.Duty, fsm.MirrorEvent) error) error {
	for ctx.Err() == nil {
		page, err := s.cluster.Duties(ctx, store.MirrorQuery{Limit: 1000})
		if err != nil {
			return err
		}
		for _, d := range page.Duties {
			if err := s.do(ctx, d, report); err != nil && !errors.Is(err, store.ErrNotYet) && ctx.Err() == nil {
				s.t.Logf("%s: %s of %s is repeated: %v", s.id, d.Kind, d.Topic, err)
			}
		}
		time.Sleep(5 * time.Second)
	}
	return nil
}

func (s *server) do(ctx context.Context, d store.Duty, report func(store.Duty, fsm.MirrorEvent) error) error {
	switch d.Kind {
	case fsm.Fetch, fsm.Synchronize, fsm.Drain, fsm.StopLocally, fsm.Fence, fsm.Truncate:
	default:
		return s.cluster.Deliver(ctx, d)
	}

	source, err := s.other.Topic(ctx, d.Topic)
	if err != nil {
		return err
	}
	due := false
	err = s.locked(string(d.Kind), func() error {
		due, err = s.cluster.Due(ctx, d)
		if !due {
			return err
		}

		switch d.Kind {
		case fsm.Fence:
			return report(d, fsm.MirrorEvent{Name: fsm.EventFenced})
		case fsm.StopLocally:
			return report(d, fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{s.ends[d.Topic]}})
		case fsm.Truncate:
			s.ends[d.Topic] = min(s.ends[d.Topic], d.Offsets[0])
			return report(d, fsm.MirrorEvent{Name: fsm.EventTruncated})
		}
		s.ends[d.Topic] = source.EndOffsets[0]
		return nil
	})

	// These reports have always called the other cluster, so they are made without the lock.
	switch {
	case err != nil || !due:
		return err
	case d.Kind == fsm.Synchronize:
		return report(d, fsm.MirrorEvent{Name: fsm.EventSynchronized, Facts: fsm.CaughtUp})
	case d.Kind == fsm.Drain:
		return report(d, fsm.MirrorEvent{Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced, Offsets: source.EndOffsets})
	}
	return nil
}

// plane is the server as a [host.DataPlane]. Its Fetch copies only when it begins, so that idle topics cost nothing.
type plane struct{ *server }

// change sets the end of a job's log if that is still due, and returns it.
func (p plane) change(ctx context.Context, job *host.Job, edit func(end int64) int64) (ends []int64, err error) {
	err = p.locked(string(job.Duty.Kind), func() error {
		if err := job.Check(ctx); err != nil {
			return err
		}
		ends = []int64{edit(p.ends[job.Mirror.Topic])}
		p.ends[job.Mirror.Topic] = ends[0]
		return nil
	})
	return ends, err
}

func (p plane) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	mirror, err := p.Topic(ctx, job.Mirror.Topic)
	if err != nil {
		return nil, err
	}
	source, err := p.other.Topic(ctx, job.Mirror.SourceTopic)
	if err != nil {
		return nil, err
	}
	if err := job.CheckSource(ctx, source, mirror); err != nil {
		return nil, err
	}
	return p.change(ctx, job, func(int64) int64 { return source.EndOffsets[0] })
}

func (p plane) Fetch(ctx context.Context, job *host.Job) error {
	job.Waker()
	_, err := p.Drain(ctx, job)
	return err
}

func (p plane) Stop(ctx context.Context, job *host.Job) ([]int64, error) {
	return p.change(ctx, job, func(end int64) int64 { return end })
}

func (p plane) Fence(ctx context.Context, job *host.Job) error {
	_, err := p.Stop(ctx, job)
	return err
}

func (p plane) Truncate(ctx context.Context, job *host.Job) (string, error) {
	_, err := p.change(ctx, job, func(end int64) int64 { return min(end, job.Duty.Offsets[0]) })
	return "", err
}

package fakeplane

import (
	"context"
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// Plane is a [host.DataPlane] for Logs, which several planes may share. Fetch and Drain call the four functions in
// their order, and the other duties the last two. Only Connect is required.
type Plane struct {
	*Logs

	// Connect returns the logs of the other cluster.
	Connect func(context.Context, *host.Job) (*Logs, error)
	// Check replaces [Round.CheckSource].
	Check func(context.Context, *Round) error
	// Send is the way to the log's leader. It is called without the lock, and calls deliver.
	Send func(ctx context.Context, job *host.Job, deliver func() error) error
	// Guard is called with the lock, and calls [Change.Apply]. Without it, even a late duty changes the log.
	Guard func(context.Context, *Change) error

	// Rechecks lets Fetch and Drain go on until a checked round has nothing to copy.
	Rechecks bool
	// OmitsConfigs creates topics without the configs of the job.
	OmitsConfigs bool
}

// SkipCheck is the Check of a plane that never calls CheckSource.
func SkipCheck(context.Context, *Round) error { return nil }

// Change is the edit of a topic by a duty.
type Change struct {
	Job   *host.Job
	Topic *Topic
	// Round is set by Fetch and Drain, and Cuts by Truncate. A Guard may edit both.
	Round *Round
	Cuts  []int64

	plane *Plane
	edit  func(*Topic) error
}

// Create creates the topic if it is missing.
func (c *Change) Create() {
	if c.Topic.Exists() {
		return
	}
	c.plane.Create(c.Topic.Name, max(len(c.Cuts), 1))
	if c.plane.OmitsConfigs {
		return
	}
	for _, config := range c.Job.Mirror.Configs {
		c.Topic.Configs[config.Name] = config.Value.Reveal()
	}
}

// Apply creates the topic if it is missing, and edits it.
func (c *Change) Apply() error {
	c.Create()
	return c.edit(c.Topic)
}

// Edit changes the topic of a job as a duty does, and returns its ends.
func (p *Plane) Edit(ctx context.Context, job *host.Job, edit func(*Topic)) ([]int64, error) {
	return p.change(ctx, &Change{Job: job}, func(t *Topic) error {
		edit(t)
		return nil
	})
}

func (p *Plane) change(ctx context.Context, c *Change, edit func(*Topic) error) (ends []int64, err error) {
	c.plane, c.edit = p, edit
	deliver := func() error {
		return p.With(c.Job.Mirror.Topic, func(t *Topic) error {
			c.Topic = t
			if err := p.guard(ctx, c); err != nil {
				return err
			}
			ends = t.Ends()
			return nil
		})
	}

	if p.Send == nil {
		err = deliver()
	} else {
		err = p.Send(ctx, c.Job, deliver)
	}
	return ends, err
}

func (p *Plane) guard(ctx context.Context, c *Change) error {
	if p.Guard == nil {
		return c.Apply()
	}
	return p.Guard(ctx, c)
}

func (p *Plane) check(ctx context.Context, r *Round) error {
	if p.Check == nil {
		return r.CheckSource(ctx)
	}
	return p.Check(ctx, r)
}

// Fetch is Drain, so Run calls it again after a pause.
func (p *Plane) Fetch(ctx context.Context, job *host.Job) error {
	_, err := p.Drain(ctx, job)
	return err
}

// Drain checks the source and copies it.
func (p *Plane) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	source, err := p.Connect(ctx, job)
	if err != nil {
		return nil, err
	}

	for {
		r := p.Read(job, source)
		if err := p.check(ctx, r); err != nil {
			return nil, err
		}
		if ends := r.Mirror.Info.EndOffsets; p.Rechecks && slices.Equal(ends, r.Source.Info.EndOffsets) {
			return ends, nil
		}
		if ends, err := p.Copy(ctx, r); err != nil || !p.Rechecks {
			return ends, err
		}
	}
}

// Copy appends the records of a round without a check of the source, and returns the ends.
func (p *Plane) Copy(ctx context.Context, r *Round) ([]int64, error) {
	return p.change(ctx, &Change{Job: r.Job, Round: r}, func(t *Topic) error {
		t.Grow(len(r.Source.Partitions))
		for n := range r.Source.Partitions {
			t.Partitions[n].copyFrom(&r.Source.Partitions[n], r.position(n))
		}
		return nil
	})
}

// Stop lowers the committed offsets and aborts open transactions. It returns the ends from before those markers.
func (p *Plane) Stop(ctx context.Context, job *host.Job) (ends []int64, err error) {
	_, err = p.Edit(ctx, job, func(t *Topic) {
		t.Grow(job.Mirror.Partitions)
		t.LowerOffsets()
		ends = t.Ends()
		if t.StoppedEnds != nil && t.stoppedAt.Equal(job.Mirror.StateTime) {
			ends = t.StoppedEnds
		}

		for n := range t.Partitions {
			_, open := t.Partitions[n].Transactions()
			for _, r := range open {
				t.StoppedEnds, t.stoppedAt = ends, job.Mirror.StateTime
				p.Append(&t.Partitions[n], Record{Transaction: r.Transaction, Abort: true})
			}
		}
	})
	return ends, err
}

// Fence returns [store.ErrNotYet] while a transaction is open.
func (p *Plane) Fence(ctx context.Context, job *host.Job) error {
	_, err := p.change(ctx, &Change{Job: job}, func(t *Topic) error {
		for n := range t.Partitions {
			if _, open := t.Partitions[n].Transactions(); open != nil {
				return store.ErrNotYet
			}
		}
		return nil
	})
	return err
}

// Truncate cuts the logs, and lowers the committed offsets. It rejects a cut of a partition that the topic lacks.
func (p *Plane) Truncate(ctx context.Context, job *host.Job) (id string, err error) {
	c := &Change{Job: job, Cuts: slices.Clone(job.Duty.Offsets)}
	_, err = p.change(ctx, c, func(t *Topic) error {
		if len(c.Cuts) > len(t.Partitions) {
			return fmt.Errorf("fakeplane: %d cuts for the %d partitions of topic %q", len(c.Cuts), len(t.Partitions), t.Name)
		}

		for n, cut := range c.Cuts {
			t.Partitions[n].Cut(cut)
		}
		t.LowerOffsets()
		id = p.describe(t).ID
		return nil
	})
	return id, err
}

package kafkasource

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

const (
	// checkEvery is how long Fetch copies before it compares the topics again, which also updates the lags.
	checkEvery = 2 * time.Second
	// drainFor is how long one call of Drain copies, which is well within the Timeout of [host.Options].
	drainFor = 10 * time.Second
)

// Log is the mirror topic of one job. Its methods are never called concurrently.
//
// Prepare and Append must call [host.Gate.AdmitDuty] under the topic's lock. The [Pool] calls [host.Job.CheckSource] and
// [host.Job.CheckGap].
type Log interface {
	// Describe returns the mirror topic, which need not exist. Without Epochs, the host compares records before each copy.
	Describe(ctx context.Context) (store.TopicInfo, error)
	// Prepare creates the mirror topic if it is missing, adds the partitions that it lacks, and applies the positions.
	Prepare(ctx context.Context, source *Topic, positions []host.Position) error
	// Append appends batches if the partition ends at f.From, and then the partition ends at f.Next. Otherwise Append
	// returns [store.ErrNotYet].
	Append(ctx context.Context, f *Fetched) error
}

// Fetch does the Fetch of a [host.DataPlane]. It returns only with an error. Set ChecksGaps in [host.Options].
//
// A compacted topic is copied only up to the ends that [host.Job.CheckSource] has seen, so its new records arrive up to
// half a second later.
func (p *Pool) Fetch(ctx context.Context, job *host.Job, log Log, view View) error {
	c, err := p.newCopier(job, log, view)
	if err != nil {
		return err
	}
	defer c.reader.Close()

	for {
		began := time.Now()
		source, spans, err := c.prepare(ctx)
		if err != nil {
			return err
		}
		if !source.Compacted {
			for i := range spans {
				spans[i].Until = NoEnd
			}
		}
		done, err := c.copy(ctx, &source, spans, checkEvery)
		if err != nil {
			return err
		}

		if done { // the ends are reached, or no partition has a leader
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(maxWait - time.Since(began)):
			}
		}
	}
}

// Drain does the Drain of a [host.DataPlane]. It copies what can be read now; [host.Run] decides whether that is all.
func (p *Pool) Drain(ctx context.Context, job *host.Job, log Log, view View) ([]int64, error) {
	c, err := p.newCopier(job, log, view)
	if err != nil {
		return nil, err
	}
	defer c.reader.Close()

	source, spans, err := c.prepare(ctx)
	if err != nil {
		return nil, err
	}
	switch done, err := c.copy(ctx, &source, spans, drainFor); {
	case err != nil:
		return nil, err
	case !done:
		return nil, fmt.Errorf("%w: more records are to be copied", store.ErrNotYet)
	}

	cluster, err := p.Cluster(&job.Link)
	if err != nil {
		return nil, err
	}
	if err := cluster.confirmLeaders(ctx, &source); err != nil {
		return nil, err
	}

	mirror, err := log.Describe(ctx)
	return mirror.EndOffsets, err
}

// copier does one call of Fetch or Drain.
type copier struct {
	pool   *Pool
	job    *host.Job
	log    Log
	reader *Reader
}

func (p *Pool) newCopier(job *host.Job, log Log, view View) (*copier, error) {
	cluster, err := p.Cluster(&job.Link)
	if err != nil {
		return nil, err
	}
	reader, err := cluster.NewReader(view)
	if err != nil {
		return nil, err
	}
	return &copier{p, job, log, reader}, nil
}

// prepare lets Run compare the topics, and returns what is to be copied from the partitions that have a leader. It
// describes the mirror topic first, so that this can't seem to be ahead.
func (c *copier) prepare(ctx context.Context) (source Topic, spans []Span, _ error) {
	mirror, err := c.log.Describe(ctx)
	if err != nil {
		return source, nil, err
	}
	cluster, err := c.pool.Cluster(&c.job.Link)
	if err != nil {
		return source, nil, err
	}
	if source, err = cluster.Describe(ctx, c.job.Mirror.SourceTopic, mirror.Epochs); err != nil {
		return source, nil, err
	}
	if err := source.checkCluster(&c.job.Link); err != nil {
		return source, nil, err
	}
	if err := c.job.CheckSource(ctx, source.TopicInfo, mirror); err != nil {
		return source, nil, err
	}

	positions := c.job.Positions()
	if err := c.log.Prepare(ctx, &source, positions); err != nil {
		return source, nil, err
	}
	if mirror.Partitions < source.Partitions { // the next check records the new ones
		if grown, err := c.log.Describe(ctx); err != nil || grown.Partitions < source.Partitions {
			return source, nil, cmp.Or(err, fmt.Errorf("%w: the mirror topic lacks partitions", store.ErrNotYet))
		}
		return c.prepare(ctx)
	}

	ends := source.EndOffsets
	if c.reader.view == Committed {
		ends = source.StableOffsets
	}
	for p, position := range positions {
		if position.Next != store.UnknownOffset && ends[p] != store.UnknownOffset {
			spans = append(spans, Span{p, position.Next, ends[p]})
		}
	}
	return source, spans, nil
}

func (c *copier) copy(ctx context.Context, source *Topic, spans []Span, period time.Duration) (done bool, _ error) {
	return c.reader.Read(ctx, source, spans, period, func(f *Fetched) error {
		if f.HasGap() {
			if err := c.job.CheckGap(ctx); err != nil {
				return err
			}
		}
		return c.log.Append(ctx, f)
	})
}

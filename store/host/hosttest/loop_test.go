package hosttest

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// batchServer copies one partition in batches, by a loop that has the traits of its name. Each change of the log passes
// the gate.
type batchServer struct {
	*logServer
	traits string
}

func openBatches(traits string) Open {
	return func(ctx context.Context, eastCluster, westCluster *store.Cluster) (Server, Server, error) {
		east, west, err := openLogs("")(ctx, eastCluster, westCluster)
		return batchServer{east.(*logServer), traits}, batchServer{west.(*logServer), traits}, err
	}
}

func (s batchServer) does(trait string) bool { return strings.Contains(s.traits, trait) }

func (s batchServer) Fetch(ctx context.Context, job *host.Job) error {
	for {
		next, end, err := s.checkAndPrepare(ctx, job)
		if err != nil {
			return err
		}

		recheck := time.Now().Add(3 * time.Second)
		for again := true; again; {
			if next, err = s.copyBatch(ctx, job, next); err != nil {
				return err
			}
			again = s.does("copies a backlog after one check") && next < end ||
				s.does("checks every few seconds") && time.Now().Before(recheck) && sleep.For(ctx, time.Millisecond) == nil
		}
		if !s.does("goes on") || sleep.For(ctx, 5*time.Millisecond) != nil {
			return ctx.Err()
		}
	}
}

// checkAndPrepare returns where the mirror topic and its source end.
func (s batchServer) checkAndPrepare(ctx context.Context, job *host.Job) (next, end int64, err error) {
	r := &fakeplane.Round{Job: job}
	if s.does("describes the source first") {
		r.Source = s.other.Snapshot(job.Mirror.SourceTopic)
		r.Mirror = s.Snapshot(job.Mirror.Topic)
	} else {
		r = s.Read(job, s.other.Logs)
	}
	if s.does("has epochs") {
		s.addEpochs(r)
	}
	if err := r.CheckSource(ctx); err != nil {
		return 0, 0, err
	}

	if !r.Mirror.Info.Exists || s.does("prepares the log each time") {
		_, err = s.Edit(ctx, job, func(*fakeplane.Topic) {})
	}
	return r.Next(0), r.Source.Info.EndOffsets[0], err
}

func (s batchServer) copyBatch(ctx context.Context, job *host.Job, from int64) (next int64, err error) {
	const batch = 500
	source := s.other.Snapshot(job.Mirror.SourceTopic).Partitions[0]
	records := source.Between(from, min(from+batch, source.End))
	if len(records) == 0 {
		return from, nil
	}

	isElsewhere := false
	_, err = s.Edit(ctx, job, func(t *fakeplane.Topic) {
		p := &t.Partitions[0]
		isElsewhere = p.End != from && !s.does("appends wherever the log ends")
		if isElsewhere {
			return
		}
		p.Epoch = source.LastEpoch().Epoch
		for _, r := range records {
			p.Append(r)
		}
	})
	if err == nil && isElsewhere {
		err = store.ErrNotYet
	}
	return from + int64(len(records)), err
}

func TestRightLoopsPass(t *testing.T) {
	t.Parallel()
	for _, traits := range []string{
		"copies one batch",
		"goes on, and prepares the log each time",
		"has epochs, and copies a backlog after one check",
		"has epochs, goes on, and checks every few seconds",
	} {
		t.Run(traits, func(t *testing.T) {
			t.Parallel()
			mustPass(t, openBatches(traits), Options{}, "loop/late", "loop/appends", "loop/order")
		})
	}
}

func TestFaultsOfLoops(t *testing.T) {
	faults := []planted{
		{"appends wherever the log ends", "loop/late", "must append only if the log still ends where its read began"},
		{"has epochs, goes on, and appends wherever the log ends", "loop/late", "must append only if the log still ends where its read began"},
		{"copies a backlog after one check", "loop/appends", "must call CheckSource before each append, because a restore may have cut the source: after one call"},
		{"prepares the log each time, and copies a backlog after one check", "loop/appends", "in batches of 500"},
		{"goes on, and checks every few seconds", "loop/appends", "it has appended a later record without that call"},
	}
	for _, p := range faults {
		t.Run(p.fault, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { p.mustBeFound(t, openBatches, nil) })
		})
	}
}

// The second call of Fetch waits for a lock, so this needs real time.
func TestAWrongOrderOfDescriptionsIsFound(t *testing.T) {
	t.Parallel()
	for _, traits := range []string{"describes the source first", "describes the source first, and prepares the log each time"} {
		t.Run(traits, func(t *testing.T) {
			t.Parallel()
			planted{traits, "loop/order", "must describe the mirror topic first"}.mustBeFound(t, openBatches, &Options{Quiet: time.Second})
		})
	}
}

// A server that moves to host.New usually lacks this field first.
func TestAMissingFieldIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		open := openCopiers(func(log fakeplane.Stored) host.Log { return log })
		err := checkNamed("fetch").runOn(t.Context(), func(ctx context.Context, eastCluster, westCluster *store.Cluster) (Server, Server, error) {
			east, west, err := open(ctx, eastCluster, westCluster)
			return withoutStarts{east.(*copierServer)}, west, err
		}, &Options{Host: true})
		if err == nil || !strings.Contains(err.Error(), "must set TopicInfo.StartOffsets") || strings.Contains(err.Error(), "TCP") {
			t.Errorf("the result is %v", err)
		}
	})
}

type withoutStarts struct{ *copierServer }

func (s withoutStarts) Topic(ctx context.Context, name string) (store.TopicInfo, error) {
	info, err := s.copierServer.Topic(ctx, name)
	info.StartOffsets = nil
	return info, err
}

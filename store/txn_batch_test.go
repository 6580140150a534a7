package store_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// batchBackend is a backend behind a network. A test can count and replace the commits that change mirror topics.
type batchBackend struct {
	faultkv.BatchGetter
	commits atomic.Int64
}

func newBatchBackend() *batchBackend {
	b := &batchBackend{BatchGetter: faultkv.NewBatchGetter(memstore.New(nil))}
	b.SetMaxOps(128)
	b.replaceTopicCommits(b.Inner().Commit)
	return b
}

func (b *batchBackend) replaceTopicCommits(commit func(context.Context, kv.Txn) (kv.Revision, error)) {
	b.ReplaceCommit(func(ctx context.Context, t kv.Txn) (kv.Revision, error) {
		if len(topicsIn(t)) == 0 {
			return b.Inner().Commit(ctx, t)
		}
		b.commits.Add(1)
		return commit(ctx, t)
	})
}

const keyReads = faultkv.Get | faultkv.GetAll

func (b *batchBackend) setLatency(d time.Duration) {
	b.Delay(faultkv.Commit, d)
	b.setReadLatency(d)
}

// setReadLatency delays the answers, so that a record may be out of date when it arrives.
func (b *batchBackend) setReadLatency(d time.Duration) {
	b.Around(keyReads, func(_ context.Context, _ faultkv.Call, send func() error) error {
		defer time.Sleep(d)
		return send()
	})
}

// topicsIn returns the mirror topics that a transaction changes.
func topicsIn(t kv.Txn) (topics []string) {
	for _, op := range t.Ops {
		if strings.HasPrefix(op.Key, "c/a/m/") {
			topics = append(topics, op.Key[strings.LastIndexByte(op.Key, '/')+1:])
		}
	}
	return topics
}

// batchScene is cluster a with the link L and its mirror topics.
type batchScene struct {
	cluster *store.Cluster
	t       testing.TB
	backend *batchBackend
	topics  []string
}

func newBatchScene(t testing.TB, n int, opts store.Options) *batchScene {
	t.Helper()
	s := &batchScene{t: t, backend: newBatchBackend()}
	s.cluster = s.open(s.backend, opts)
	_, err := s.cluster.CreateLink(context.Background(), "L", fromB(), nil)
	s.must(err)

	for i := range n {
		s.topics = append(s.topics, fmt.Sprintf("t%04d", i))
		_, err := s.cluster.CreateMirror(context.Background(), "L", &link.CreateMirrorRequest{SourceTopicName: s.topics[i]}, nil)
		s.must(err)
	}
	s.backend.commits.Store(0)
	return s
}

func (s *batchScene) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// open starts another process of the cluster. It commits batches, unless MaxBatch is 1.
func (s *batchScene) open(b kv.Backend, opts store.Options) *store.Cluster {
	source, err := store.New("b", memstore.New(nil), nil)
	s.must(err)
	opts.Dialer, opts.Rand = dialer{source}, strings.NewReader("the id of link L")
	c, err := store.New("a", b, &opts)
	s.must(err)
	return c
}

// alter requests a verb, and returns the error codes of the topics that it failed for.
func (s *batchScene) alter(ctx context.Context, verb link.Verb, topics ...string) map[string]int {
	s.t.Helper()
	results, err := alterMirrors(ctx, s.cluster, "L", verb, link.AlterMirrorsRequest{Names: topics})
	s.must(err)
	if len(results) != len(topics) {
		s.t.Fatalf("%d results for %d topics", len(results), len(topics))
	}

	failed := map[string]int{}
	for i, r := range results {
		if r.MirrorTopicName != topics[i] {
			s.t.Fatalf("result %d is about %s, want %s", i, r.MirrorTopicName, topics[i])
		}
		if r.Failed() {
			failed[r.MirrorTopicName] = r.ErrorCode
		}
	}
	return failed
}

// failOver fails all topics over, and returns their duties.
func (s *batchScene) failOver() []store.Duty {
	s.t.Helper()
	s.alter(context.Background(), link.Failover, s.topics...)
	page, err := s.cluster.Duties(context.Background(), store.MirrorQuery{Limit: len(s.topics)})
	s.must(err)
	s.backend.commits.Store(0)
	s.backend.ResetCounts()
	return page.Duties
}

func (s *batchScene) withStatus(status link.MirrorStatus) (topics []string) {
	s.t.Helper()
	page, err := s.cluster.ListMirrors(context.Background(), store.MirrorQuery{Status: status, Limit: 1 << 20})
	s.must(err)
	for _, m := range page.Mirrors {
		topics = append(topics, m.Topic)
	}
	return topics
}

// checkAllStopped also checks the counters, by which the link is no longer in use.
func (s *batchScene) checkAllStopped() {
	s.t.Helper()
	if n := len(s.withStatus(link.MirrorStopped)); n != len(s.topics) {
		s.t.Errorf("%d of %d topics are STOPPED", n, len(s.topics))
	}
	if total, live := s.counted(); total != len(s.topics) || live != 0 {
		s.t.Errorf("the counters have %d topics, %d of them live; want %d and 0", total, live, len(s.topics))
	}
}

// counted adds up the records of the counters.
func (s *batchScene) counted() (total, live int) {
	page, err := s.backend.Scan(context.Background(), kv.Range{From: "c/a/q/", To: "c/a/q0", Limit: 100})
	s.must(err)
	for _, rec := range page.Records {
		t, l, err := store.DecodeCounter(rec.Value)
		s.must(err)
		total, live = total+t, live+l
	}
	return total, live
}

var drained = fsm.MirrorEvent{Name: fsm.EventDrained}

// reportAll calls Done for all duties at once, and returns the errors by topic.
func reportAll(c *store.Cluster, duties []store.Duty, contextOf func(topic string) context.Context) map[string]error {
	errs := make([]error, len(duties))
	var all sync.WaitGroup
	for i, d := range duties {
		all.Go(func() { _, errs[i] = c.Done(contextOf(d.Topic), d, drained) })
	}
	all.Wait()

	failed := map[string]error{}
	for i, err := range errs {
		if err != nil {
			failed[duties[i].Topic] = err
		}
	}
	return failed
}

func neverDone(string) context.Context { return context.Background() }

// A host that drops a duty after any error finishes a failover of all topics on a slow store.
func TestFailoverOfAll(t *testing.T) {
	n := testsize.Of(500, 2000)
	if testing.Short() {
		n = 500
	}
	for name, maxBatch := range withAndWithoutBatches {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newBatchScene(t, n, store.Options{Host: "a", MaxBatch: maxBatch})
				s.failOver()
				s.backend.setLatency(time.Millisecond)

				ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
				defer cancel()
				var reports sync.WaitGroup
				for w, err := range seam.Of(s.cluster).Work(ctx, nil) {
					s.must(err)
					for _, d := range w.Duties {
						reports.Go(func() {
							if _, err := s.cluster.Done(t.Context(), d, drained); err != nil {
								t.Errorf("%s: %v", d.Topic, err)
							}
						})
					}
				}
				reports.Wait()

				s.checkAllStopped()
				if commits := s.backend.commits.Load(); commits > int64(3*n) {
					t.Errorf("%d attempts to commit %d reports", commits, n)
				}
			})
		})
	}
}

// withAndWithoutBatches has values of MaxBatch for a batchScene.
var withAndWithoutBatches = map[string]int{"batches": 0, "one by one": 1}

func TestBatchesNeedNoHost(t *testing.T) {
	for name, row := range map[string]struct{ maxBatch, commits int }{"default": {0, 1}, "100": {100, 1}, "5": {5, 2}, "off": {1, 10}} {
		t.Run(name, func(t *testing.T) {
			s := newBatchScene(t, 10, store.Options{})
			var err error
			s.cluster, err = store.New("a", s.backend, &store.Options{MaxBatch: row.maxBatch})
			s.must(err)

			s.alter(t.Context(), link.Failover, s.topics...)
			if got := s.backend.commits.Load(); got != int64(row.commits) {
				t.Errorf("%d commits, want %d", got, row.commits)
			}
		})
	}
}

func TestConcurrentReportsShareRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newBatchScene(t, 500, store.Options{})
		duties := s.failOver()
		s.backend.setLatency(time.Millisecond)

		if failed := reportAll(s.cluster, duties, neverDone); len(failed) > 0 {
			t.Error(failed)
		}
		// On its own, each report needs three reads and a commit.
		if reads, commits := s.backend.Count(keyReads), s.backend.commits.Load(); reads > 150 || commits > 60 {
			t.Errorf("%d reads and %d commits for 500 reports", reads, commits)
		}
		s.checkAllStopped()
	})
}

func TestProcessesCompeteForCounters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newBatchScene(t, 600, store.Options{MaxBatch: 2})
		duties := s.failOver()
		s.backend.setLatency(time.Millisecond)

		var processes sync.WaitGroup
		for part := range slices.Chunk(duties, 200) {
			c := s.open(s.backend, store.Options{MaxBatch: 2})
			processes.Go(func() {
				if failed := reportAll(c, part, neverDone); len(failed) > 0 {
					t.Error(failed)
				}
			})
		}
		processes.Wait()
		s.checkAllStopped()
	})
}

func TestDoneOutlastsAnyNumberOfLostCounters(t *testing.T) {
	s := newBatchScene(t, 1, store.Options{})
	duty := s.failOver()[0]
	s.backend.replaceTopicCommits(func(ctx context.Context, txn kv.Txn) (kv.Revision, error) {
		if s.backend.commits.Load() <= 200 {
			counter, err := s.backend.Get(ctx, txn.If[len(txn.If)-1].Key)
			s.must(err)
			_, err = s.backend.Inner().Commit(ctx, kv.Txn{Ops: []kv.Op{{Key: counter.Key, Value: counter.Value}}})
			s.must(err)
		}
		return s.backend.Inner().Commit(ctx, txn)
	})

	_, err := s.cluster.Done(t.Context(), duty, drained)
	s.must(err)
	s.checkAllStopped()
}

func TestEndlessConflictsAreNotOvertaking(t *testing.T) {
	s := newBatchScene(t, 1, store.Options{})
	duty := s.failOver()[0]
	s.backend.replaceTopicCommits(func(context.Context, kv.Txn) (kv.Revision, error) { return 0, kv.ErrConflict })

	if _, err := s.cluster.Done(t.Context(), duty, drained); !errors.Is(err, store.ErrNotYet) || errors.Is(err, kv.ErrConflict) {
		t.Errorf("got %v, want only ErrNotYet", err)
	}
}

func TestOnlyOneOfTwoReportsCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newBatchScene(t, 100, store.Options{})
		duties := s.failOver()
		s.backend.setLatency(time.Millisecond)

		failed := reportAll(s.cluster, slices.Concat(duties, duties), neverDone)
		for _, topic := range s.topics {
			if !errors.Is(failed[topic], kv.ErrConflict) {
				t.Errorf("%s: got %v, want a conflict", topic, failed[topic])
			}
		}
		s.checkAllStopped()
	})
}

// Whenever the contexts of some reports end, each result says what is stored.
func TestCancelledReportsAreTruthful(t *testing.T) {
	for name, row := range map[string]struct {
		latency  time.Duration
		maxBatch int
	}{"quick store": {10 * time.Millisecond, 0}, "slow store": {time.Second, 0}, "one by one": {10 * time.Millisecond, 1}} {
		latency := row.latency
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newBatchScene(t, 400, store.Options{MaxBatch: row.maxBatch})
				duties := s.failOver()
				s.backend.setLatency(latency)

				failed := reportAll(s.cluster, duties, func(topic string) context.Context {
					i := slices.Index(s.topics, topic)
					if i%2 == 0 {
						return t.Context()
					}
					ctx, cancel := context.WithTimeout(t.Context(), time.Duration(i)*latency/25)
					t.Cleanup(cancel)
					return ctx
				})
				time.Sleep(time.Minute)

				stopped, unknown := s.withStatus(link.MirrorStopped), 0
				for i, topic := range s.topics {
					switch err := failed[topic]; {
					case err != nil && (i%2 == 0 || !errors.Is(err, context.DeadlineExceeded)):
						t.Errorf("%s: %v", topic, err)
					case errors.Is(err, kv.ErrUnknownOutcome):
						unknown++
					case slices.Contains(stopped, topic) != (err == nil):
						t.Errorf("%s: the store contradicts the result %v", topic, err)
					}
				}
				if len(failed) == 0 || (unknown > 0) != (latency == time.Second) {
					t.Errorf("%d reports failed, %d with an unknown outcome", len(failed), unknown)
				}
				if _, live := s.counted(); live != len(s.topics)-len(stopped) {
					t.Errorf("the counters have %d live topics, but %d are stopped", live, len(stopped))
				}
			})
		})
	}
}

func TestBatchEndsWithItsLastCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newBatchScene(t, 200, store.Options{})
		duties := s.failOver()
		var hanging atomic.Int64
		s.backend.replaceTopicCommits(func(ctx context.Context, txn kv.Txn) (kv.Revision, error) {
			hanging.Add(1)
			defer hanging.Add(-1)
			return hangingCommit(ctx, txn)
		})

		failed := reportAll(s.cluster, duties, func(topic string) context.Context {
			ctx, cancel := context.WithTimeout(t.Context(), time.Duration(1+slices.Index(s.topics, topic))*time.Millisecond)
			t.Cleanup(cancel)
			return ctx
		})
		synctest.Wait()
		for _, topic := range s.topics {
			if !errors.Is(failed[topic], context.DeadlineExceeded) {
				t.Errorf("%s: got %v", topic, failed[topic])
			}
		}
		if n := hanging.Load(); n > 0 {
			t.Errorf("%d commits still run", n)
		}
	})
}

func TestAmbiguousBatchIsUnknownToAllItsReports(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newBatchScene(t, 200, store.Options{})
		duties := s.failOver()
		s.backend.setLatency(time.Millisecond)
		var lost atomic.Pointer[[]string]
		s.backend.replaceTopicCommits(func(ctx context.Context, txn kv.Txn) (kv.Revision, error) {
			rev, err := s.backend.Inner().Commit(ctx, txn)
			if topics := topicsIn(txn); err == nil && len(topics) > 1 && lost.CompareAndSwap(nil, &topics) {
				return 0, kv.ErrUnknownOutcome
			}
			return rev, err
		})

		failed := reportAll(s.cluster, duties, neverDone)
		if len(failed) != len(*lost.Load()) {
			t.Errorf("the answer about %v was lost, but these failed: %v", *lost.Load(), failed)
		}
		for _, topic := range *lost.Load() {
			if !errors.Is(failed[topic], kv.ErrUnknownOutcome) {
				t.Errorf("%s: got %v", topic, failed[topic])
			}
		}
		s.checkAllStopped()
	})
}

// A read that waits is not answered by a request that was sent before it began.
func TestSharedReadsSeeEarlierCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newBatchScene(t, 0, store.Options{})
		direct := s.open(s.backend.Inner(), store.Options{})
		s.backend.setLatency(10 * time.Millisecond)

		var readers sync.WaitGroup
		for i := range 100 {
			changed, err := direct.AlterLinkConfigs(t.Context(), "L", pausing(i%2 == 0), nil)
			s.must(err)
			readers.Go(func() {
				if l, err := s.cluster.GetLink(t.Context(), "L"); err != nil || l.Revision < changed.Revision {
					t.Errorf("read revision %d after %d was committed: %v", l.Revision, changed.Revision, err)
				}
			})
			time.Sleep(time.Millisecond)
		}
		readers.Wait()
	})
}

func TestRequestFillsItsTransactions(t *testing.T) {
	for name, row := range map[string]struct{ maxOps, maxBatch, commits int }{
		"128 operations": {128, 0, 4},
		"64 operations":  {64, 0, 7},
		"ten topics":     {128, 10, 10},
		"one by one":     {128, 1, 100},
	} {
		t.Run(name, func(t *testing.T) {
			s := newBatchScene(t, 100, store.Options{MaxBatch: row.maxBatch})
			s.backend.SetMaxOps(row.maxOps)

			if failed := s.alter(t.Context(), link.Failover, s.topics...); len(failed) > 0 {
				t.Error(failed)
			}
			if got := s.backend.commits.Load(); got != int64(row.commits) {
				t.Errorf("%d commits, want %d", got, row.commits)
			}
			if diff := cmp.Diff(s.topics, s.withStatus(link.MirrorPendingStopped)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestPatternReadsEachTopicOnce(t *testing.T) {
	s := newBatchScene(t, 600, store.Options{})
	s.backend.ResetCounts()

	_, err := alterMirrors(t.Context(), s.cluster, "L", link.Failover, link.AlterMirrorsRequest{Pattern: ".*"})
	s.must(err)
	if reads := s.backend.Count(keyReads); reads != 1 {
		t.Errorf("%d reads besides the scan, want that of the link", reads)
	}
}

func TestPatternSeesChangesAfterItsScan(t *testing.T) {
	s := newBatchScene(t, 600, store.Options{})
	other := s.open(s.backend.Inner(), store.Options{})
	interfere := sync.OnceFunc(func() {
		_, err := other.AlterMirror(t.Context(), "L", "t0599", link.Failover, nil)
		s.must(err)
	})
	s.backend.replaceTopicCommits(func(ctx context.Context, txn kv.Txn) (kv.Revision, error) {
		interfere()
		return s.backend.Inner().Commit(ctx, txn)
	})

	results, err := alterMirrors(t.Context(), s.cluster, "L", link.Pause, link.AlterMirrorsRequest{Pattern: ".*"})
	s.must(err)
	if paused := s.withStatus(link.MirrorPaused); !slices.Equal(paused, s.topics[:599]) || !results[599].Failed() {
		t.Errorf("%d topics are paused, and the result of the last is %+v", len(paused), results[599])
	}
}

func TestLargeRecordsMakeSmallBatches(t *testing.T) {
	s := newBatchScene(t, 0, store.Options{})
	long := []link.Config{{Name: "leader.replication.throttled.replicas", Value: link.NewSecret(strings.Repeat("0:1,", 25_000) + "0:2")}}
	for i := range 12 {
		s.topics = append(s.topics, fmt.Sprint("t", i))
		_, err := s.cluster.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: s.topics[i], Configs: long}, nil)
		s.must(err)
	}
	s.backend.commits.Store(0)

	if failed := s.alter(t.Context(), link.Failover, s.topics...); len(failed) > 0 || s.backend.commits.Load() != 3 {
		t.Errorf("%d commits, want 3; failed: %v", s.backend.commits.Load(), failed)
	}
}

func TestFaultOfABatchStaysWithItsTopics(t *testing.T) {
	for name, row := range map[string]struct {
		// fault is called with the first transaction that has t0040.
		fault func(s *batchScene, other *store.Cluster) error
		// The topics from and to, without it, fail with the code.
		from, to, code int
	}{
		"the topic is deleted": {func(_ *batchScene, other *store.Cluster) error {
			_, err := seam.Of(other).Report(context.Background(), "L", "t0040", fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil)
			return err
		}, 40, 41, 404},
		"the link changes": {func(_ *batchScene, other *store.Cluster) error {
			_, err := other.ReportLink(context.Background(), "L", fsm.LinkEvent{Name: fsm.EventProbeFailed}, nil)
			return err
		}, 0, 0, 0},
		"the server accepts less": {func(*batchScene, *store.Cluster) error { return kv.ErrTooLarge }, 0, 0, 0},
		"the commit fails":        {func(*batchScene, *store.Cluster) error { return errors.New("no route") }, 31, 62, 500},
	} {
		t.Run(name, func(t *testing.T) {
			s := newBatchScene(t, 100, store.Options{})
			other := s.open(s.backend.Inner(), store.Options{})
			s.backend.replaceTopicCommits(func(ctx context.Context, txn kv.Txn) (kv.Revision, error) {
				if slices.Contains(topicsIn(txn), "t0040") {
					s.backend.replaceTopicCommits(s.backend.Inner().Commit)
					if err := row.fault(s, other); err != nil {
						return 0, err
					}
				}
				return s.backend.Inner().Commit(ctx, txn)
			})

			want := map[string]int{}
			for _, topic := range s.topics[row.from:row.to] {
				want[topic] = row.code
			}
			if diff := cmp.Diff(want, s.alter(t.Context(), link.Failover, s.topics...)); diff != "" {
				t.Error(diff)
			}
			if diff := cmp.Diff(slices.Delete(s.topics, row.from, row.to), s.withStatus(link.MirrorPendingStopped)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestCancelledRequestReportsWhatWasCommitted(t *testing.T) {
	s := newBatchScene(t, 100, store.Options{})
	ctx, cancel := context.WithCancel(t.Context())
	s.backend.replaceTopicCommits(func(ctx context.Context, txn kv.Txn) (kv.Revision, error) {
		defer cancel()
		return s.backend.Inner().Commit(ctx, txn)
	})

	failed := s.alter(ctx, link.Failover, s.topics...)
	accepted := slices.DeleteFunc(slices.Clone(s.topics), func(topic string) bool { return failed[topic] != 0 })
	if diff := cmp.Diff(accepted, s.withStatus(link.MirrorPendingStopped)); diff != "" || len(accepted) != 31 {
		t.Errorf("%d topics were accepted, want 31\n%s", len(accepted), diff)
	}
}

func TestLimitHoldsForConcurrentCreations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newBatchScene(t, 0, store.Options{Limits: store.Limits{Mirrors: 10}})
		s.backend.setLatency(time.Millisecond)

		var all sync.WaitGroup
		for i := range 40 {
			all.Go(func() {
				_, err := s.cluster.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("t", i)}, nil)
				if err != nil && !errors.Is(err, store.ErrLimit) {
					t.Error(err)
				}
			})
		}
		all.Wait()
		if n := len(s.withStatus("")); n != 10 {
			t.Errorf("%d mirror topics, want 10", n)
		}
	})
}

// denyTopic is an Authorizer that denies one topic.
type denyTopic string

func (topic denyTopic) Authorize(_ context.Context, a store.Action) error {
	if a.Topic == string(topic) {
		return errors.New("denied")
	}
	return nil
}

// Restored topics count for the limit in the order of the request, unless they are denied.
func TestLimitHoldsWithinARequest(t *testing.T) {
	peer := peerB(
		store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"},
		store.PeerTopic{Exists: true, Status: link.MirrorStopped, Sequence: 1, HighSequence: 1, StopOffsets: []int64{5}},
	)
	c, _ := standalone(t, store.Options{MaxBatch: 100, Limits: store.Limits{Mirrors: 2}, Authorizer: denyTopic("B")}, peer)
	s := &batchScene{cluster: c, t: t}
	_, err := c.CreateLink(t.Context(), "L", bidirectional("b"), nil)
	s.must(err)

	failed := s.alter(t.Context(), link.TruncateAndRestore, "A", "B", "C", "D", "E")
	if diff := cmp.Diff([]string{"A", "C"}, s.withStatus(link.MirrorPendingSetupForRestore)); diff != "" || len(failed) != 3 {
		t.Errorf("failed: %v\n%s", failed, diff)
	}
}

func TestWatchOfBatchesMissesNothing(t *testing.T) {
	for name, maxBatch := range withAndWithoutBatches {
		t.Run(name, func(t *testing.T) {
			var changed []store.WatchEvent
			s := newBatchScene(t, 70, store.Options{MaxBatch: maxBatch, Changed: func(_ context.Context, e store.WatchEvent) { changed = append(changed, e) }})
			from, err := s.cluster.Revision(t.Context())
			s.must(err)
			changed = nil
			s.alter(store.WithActor(t.Context(), "me"), link.Failover, s.topics...)
			to, err := s.cluster.Revision(t.Context())
			s.must(err)

			all := events(t, s.cluster, from, to)
			if len(all) != len(s.topics) || len(changed) != len(s.topics) {
				t.Fatalf("%d events and %d calls of Changed for %d topics", len(all), len(changed), len(s.topics))
			}
			for i, e := range all {
				if e.Topic != s.topics[i] || e.Actor != "me" || e.OldMirror.Status != link.MirrorActive || e.NewMirror.Status != link.MirrorPendingStopped {
					t.Errorf("event %d: %+v", i, e)
				}
				if c := changed[i]; c.Topic != e.Topic || c.Revision != e.NewMirror.Revision {
					t.Errorf("Changed got %s at revision %d, want %s at %d", c.Topic, c.Revision, e.Topic, e.NewMirror.Revision)
				}
			}
			for i, e := range all[:len(all)-1] {
				repeated := len(events(t, s.cluster, e.Revision, to)) - len(all[i+1:])
				if repeated < 0 || repeated > 0 && e.Revision == e.NewMirror.Revision || repeated > 0 && maxBatch == 1 {
					t.Errorf("a watch from event %d repeats %d events", i, repeated)
				}
			}
		})
	}
}

// The notes of a batch outlast their topics, so they must not have secrets.
func TestBatchLeavesNoSecret(t *testing.T) {
	s := newBatchScene(t, 0, store.Options{})
	unknown := []link.Config{{Name: "plugin.password", Value: link.NewSecret("hunter2")}}
	for _, topic := range []string{"t1", "t2", "t3"} {
		_, err := s.cluster.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: topic, Configs: unknown}, nil)
		s.must(err)
	}
	s.alter(t.Context(), link.Failover, "t1", "t2", "t3")
	s.must(s.cluster.DeleteLink(t.Context(), "L", &store.DeleteLinkOptions{Force: true}))

	page, err := s.backend.Scan(t.Context(), kv.Range{Limit: 100})
	s.must(err)
	for _, rec := range page.Records {
		if bytes.Contains(rec.Value, []byte("hunter2")) {
			t.Errorf("%s has the secret", rec.Key)
		}
	}
}

// Any requests have the same results and leave the same records, in batches or one by one.
func TestBatchesEqualSingleCommits(t *testing.T) {
	testsize.Soak(t, 5000)
	now := func() time.Time { return time.UnixMilli(1e12) }
	rapid.Check(t, func(rt *rapid.T) {
		n := rapid.IntRange(2, 40).Draw(rt, "topics")
		batched := newBatchScene(t, n, store.Options{Now: now})
		batched.backend.SetMaxOps(64)
		single := newBatchScene(t, n, store.Options{Now: now, MaxBatch: 1})

		for range 3 {
			verb := rapid.SampledFrom(link.Verbs()).Draw(rt, "verb")
			topics := rapid.Permutation(append([]string{"absent", "in/valid"}, single.topics...)).Draw(rt, "order")
			topics = topics[rapid.IntRange(0, n).Draw(rt, "left out"):]
			if diff := cmp.Diff(single.alter(t.Context(), verb, topics...), batched.alter(t.Context(), verb, topics...)); diff != "" {
				rt.Fatal(diff)
			}
		}
		if diff := cmp.Diff(single.records(), batched.records()); diff != "" {
			rt.Fatal(diff)
		}
	})
}

// records returns all records but the notes.
func (s *batchScene) records() map[string]string {
	page, err := s.backend.Scan(context.Background(), kv.Range{To: "c/a/w", Limit: 1 << 20})
	s.must(err)
	values := map[string]string{}
	for _, rec := range page.Records {
		values[rec.Key] = string(rec.Value)
	}
	return values
}

func hangingCommit(ctx context.Context, _ kv.Txn) (kv.Revision, error) {
	<-ctx.Done()
	return 0, ctx.Err()
}

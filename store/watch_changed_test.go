package store_test

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// What Changed is told is what a watch tells of the same changes, and Revision is
// that of the last.
func TestChangedIsTheWatch(t *testing.T) {
	var told []store.WatchEvent
	w := newWorld(t, &clustertest.ClusterOptions{Store: store.Options{
		Changed: func(_ context.Context, e store.WatchEvent) {
			if e.Link == "L" || e.Link == "M" {
				told = append(told, e)
			}
		},
	}})
	c, ctx := w.a, store.WithActor(t.Context(), "ann")
	if rev, err := c.Revision(ctx); err != nil || rev != 0 {
		t.Errorf("an empty cluster is at revision %d, %v", rev, err)
	}
	for _, topic := range []string{"T", "U"} {
		w.must(w.sim.CreateTopic("b", topic, 2))
	}
	_, err := c.CreateLink(ctx, "L", fromB("some.unknown.key", "secret"), nil)
	w.must(err)
	for _, topic := range []string{"T", "U"} {
		_, err = c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
		w.must(err)
	}
	_, err = c.AlterLinkConfigs(ctx, "L", pausing(true), nil)
	w.must(err)
	_, err = c.AlterMirror(ctx, "L", "T", link.Failover, nil)
	w.must(err)
	_, err = c.AlterLinkConfigs(ctx, "L", pausing(false), nil)
	w.must(err)
	_, err = seam.Of(c).SourceMissing(ctx, "L", "U", nil)
	w.must(err)
	_, err = seam.Of(c).Report(ctx, "L", "T", fsm.MirrorEvent{Name: fsm.EventDrained}, nil)
	w.must(err)
	w.must(w.sim.DeleteTopic(ctx, "a", "U"))
	w.must(c.DeleteLink(ctx, "L", nil))
	_, err = c.CreateLink(ctx, "M", fromB(), nil)
	w.must(err)

	rev, err := c.Revision(ctx)
	w.must(err)
	if len(told) == 0 || rev != told[len(told)-1].Revision {
		t.Fatalf("the cluster is at revision %d, %d changes were told", rev, len(told))
	}
	watched := events(t, c, 0, rev)
	if diff := cmp.Diff(watched, told, cmpopts.EquateEmpty(), cmpopts.IgnoreUnexported(link.Config{}), cmp.Comparer(link.Secret.Equal)); diff != "" {
		t.Errorf("Watch and Changed differ (-Watch +Changed):\n%s", diff)
	}
}

// Whenever the deadlines of calls pass, Changed gets exactly what is stored, if the backend answers a commit
// within a quarter of a second. The calls wait much longer: for each other, and for the reads of counters.
func TestChangedGetsWhatCallsWithDeadlinesHaveStored(t *testing.T) {
	for name, maxBatch := range map[string]int{"in batches": 0, "one by one": 1} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var drained atomic.Int64
				s := newBatchScene(t, 200, store.Options{MaxBatch: maxBatch, Changed: func(_ context.Context, e store.WatchEvent) {
					if e.Name == string(fsm.EventDrained) {
						drained.Add(1)
					}
				}})
				duties := s.failOver()
				s.backend.setReadLatency(700 * time.Millisecond)
				s.backend.replaceTopicCommits(func(ctx context.Context, txn kv.Txn) (kv.Revision, error) {
					rev, err := s.backend.Inner().Commit(ctx, txn)
					if err != nil {
						return 0, err
					}
					select {
					case <-time.After(240 * time.Millisecond):
						return rev, nil
					case <-ctx.Done():
						return 0, kv.ErrUnknownOutcome
					}
				})

				failed := reportAll(s.cluster, duties, func(topic string) context.Context {
					ctx, cancel := context.WithTimeout(t.Context(), time.Second+time.Duration(slices.Index(s.topics, topic))*23*time.Millisecond)
					t.Cleanup(cancel)
					return ctx
				})
				time.Sleep(time.Minute)

				stopped := len(s.withStatus(link.MirrorStopped))
				if stopped == 0 || len(failed) == 0 || int(drained.Load()) != stopped {
					t.Errorf("%d reports failed, %d topics have stopped, and Changed got %d", len(failed), stopped, drained.Load())
				}
			})
		})
	}
}

// busy answers that there are too many requests.
type busy struct{}

var errBusy = errors.New("busy")

func (busy) Authorize(_ context.Context, a store.Action) error {
	if a.Topic == "U" {
		return errors.New("policy 17")
	}
	return &store.Refusal{Kind: errBusy, Status: 429, Code: 42901, Message: "Too many requests.", Retryable: true}
}

// A host's own answer is given as it is, any other error as the API's.
func TestAuthorizerAnswers(t *testing.T) {
	c, _ := standalone(t, store.Options{Authorizer: busy{}})
	_, err := c.GetLink(t.Context(), "L")
	if a := store.APIError(err, link.Edition{}); !errors.Is(err, errBusy) || a.Status != 429 || a.Body.ErrorCode != 42901 || !a.Retryable {
		t.Errorf("got %v, answered with %+v", err, a)
	}
	if _, err := c.GetMirror(t.Context(), "L", "U"); !errors.Is(err, store.ErrUnauthorized) {
		t.Errorf("got %v", err)
	}
}

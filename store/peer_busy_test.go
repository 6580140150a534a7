package store_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/store"
)

// To store all fences would last 12 seconds or more.
func TestFloodOfFencesIsAnsweredInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &batchScene{t: t, backend: newBatchBackend()}
		s.cluster = s.open(s.backend, store.Options{Host: "host-1", MaxBatch: 1})
		l, err := s.cluster.CreateLink(t.Context(), "L", fromB("link.mode", "BIDIRECTIONAL"), nil)
		s.must(err)

		ctx, cancel := context.WithCancel(t.Context())
		var working, asking sync.WaitGroup
		defer working.Wait()
		defer cancel()
		working.Go(func() {
			for _, err := range seam.Of(s.cluster).Work(ctx, nil) {
				if err != nil {
					t.Error(err)
				}
			}
		})
		time.Sleep(time.Second)
		s.backend.setLatency(200 * time.Millisecond)

		for i := range 500 {
			asking.Go(func() {
				ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
				defer cancel()
				reply, err := s.cluster.Inbound(ctx, store.PeerRequest{LinkID: l.ID, Topic: fmt.Sprint("t", i), Event: fsm.EventPeerReverse, Sequence: 1})
				if err != nil || reply.Status != "" {
					t.Errorf("t%d: got %+v, %v, want a reply without a status", i, reply, err)
				}
			})
		}
		asking.Wait()

		if begun := s.backend.commits.Load(); begun < 20 || begun > 200 {
			t.Errorf("%d fences have begun, want about as many as are stored in 2 seconds", begun)
		}
	})
}

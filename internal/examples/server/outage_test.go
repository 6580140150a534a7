package main

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// separable is a broker whose network can fail.
type separable struct {
	*broker
	isDown *atomic.Bool
}

func (s separable) Dial(ctx context.Context, l store.Link) (store.Peer, error) {
	if s.isDown.Load() {
		return nil, store.ErrPeerUnreachable
	}
	return s.broker.Dial(ctx, l)
}

func (s separable) connect(ctx context.Context, l *store.Link) (host.Source, error) {
	if s.isDown.Load() {
		return nil, store.ErrPeerUnreachable
	}
	return s.broker.connect(ctx, l)
}

func (s separable) Tasks() *host.Tasks {
	tasks := s.broker.Tasks()
	tasks.SetConfigs(func(ctx context.Context, remote *store.Link, topics []string) (map[string]host.TopicConfigs, error) {
		if remote != nil && s.isDown.Load() {
			return nil, store.ErrPeerUnreachable
		}
		return s.topicConfigs(ctx, remote, topics)
	}, s.alterConfigs)
	return tasks
}

// With -v, the test prints the whole log.
func TestTheLogExplainsAnOutageAFailoverAndARestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		var isDown atomic.Bool
		var runs sync.WaitGroup
		ctx, stop := context.WithCancel(t.Context())
		defer stop()

		east, west := newBrokers()
		c := &client{t, map[string]*broker{"east": east, "west": west}, http.NewServeMux()}
		opts := &store.Options{Edition: link.Edition{Product: link.Platform}, Logger: slog.New(slog.NewTextHandler(&log, nil))}
		for _, b := range []*broker{east, west} {
			s := separable{b, &isDown}
			b.Copier = host.NewCopier(&b.log, s.connect)
			backend := faultkv.New(memstore.New(nil))
			backend.Delay(faultkv.Commit, time.Millisecond) // otherwise a verb can log its end before its request
			h, err := host.New(b.id, "broker-1", backend, s, opts)
			c.check(err)
			b.use(h.Cluster())
			b.serve(c.mux)
			runs.Go(func() {
				if err := h.Run(ctx, nil); err != nil {
					t.Error(err)
				}
			})
		}
		c.mirror("bidirectional")
		time.Sleep(90 * time.Second)

		isDown.Store(true)
		time.Sleep(time.Minute)
		c.produce("east", "not-copied")
		c.produce("east", "not-copied-either")
		time.Sleep(4 * time.Minute)
		c.verb("west", link.Failover)
		c.status("west", link.MirrorStopped)
		c.produce("west", "two")
		time.Sleep(time.Minute)

		isDown.Store(false)
		time.Sleep(time.Minute)
		c.verb("east", link.TruncateAndRestore)
		c.has("east", "one", "two")
		time.Sleep(5 * time.Minute)
		stop()
		runs.Wait()

		rest := log.String()
		t.Log("\n" + rest)
		for _, want := range []string{
			`can't be reached" cluster=west`,
			"cluster=west link=dr from=ACTIVE to=UNAVAILABLE",
			"verb=failover status=PENDING_STOPPED",
			"verb=failover status=STOPPED offsets=[1]",
			"cluster=west link=dr from=UNAVAILABLE to=ACTIVE",
			"verb=truncate-and-restore status=PENDING_SETUP_FOR_RESTORE",
			"cluster=east offsets=[1] old_ends=[3]",
			"verb=truncate-and-restore status=ACTIVE",
		} {
			var ok bool
			if _, rest, ok = strings.Cut(rest, want); !ok {
				t.Fatalf("the log does not go on with %s", want)
			}
		}
	})
}

package host_test

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// withConsumers is a server whose consumers run until the test stops them, and whose other cluster can go down or fall silent.
type withConsumers struct {
	*copying
	isDown, isSilent, haveStopped atomic.Bool
}

func restartWithConsumers(old *copying) *withConsumers {
	old.stop()
	s := &withConsumers{copying: old}
	s.Copier = host.NewCopier(s.log, func(context.Context, *store.Link) (host.Source, error) { return s.line, nil })
	h, err := host.New(s.id, "h", s.backend, s, &store.Options{Authorizer: strictAuthorizer{s.t}, Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	s.Bind(h.Cluster())
	s.host = h
	s.links.Store(h.Cluster())
	s.source.Store(s.Copier)

	var running sync.WaitGroup
	running.Go(func() { h.Run(s.t.Context(), nil) })
	s.t.Cleanup(running.Wait)
	return s
}

func (s *withConsumers) GroupActive(context.Context, *host.Job) (bool, error) {
	return !s.haveStopped.Load(), nil
}

func (s *withConsumers) Dial(ctx context.Context, l store.Link) (store.Peer, error) {
	switch {
	case s.isDown.Load():
		return nil, store.ErrPeerUnreachable
	case s.isSilent.Load():
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return s.copying.Dial(ctx, l)
}

func TestAFailoverWithdrawsARestoreWhosePeerIsLost(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(east *withConsumers, west *copying){
		"down":          func(east *withConsumers, _ *copying) { east.isDown.Store(true) },
		"silent":        func(east *withConsumers, _ *copying) { east.isSilent.Store(true) },
		"a paused link": func(east *withConsumers, _ *copying) { east.alterLink("cluster.link.paused", "true") },
		"a deleted half": func(_ *withConsumers, west *copying) {
			west.must(west.host.Cluster().DeleteLink(asAdmin(west.t.Context()), "dr", nil))
		},
		"a deleted topic": func(_ *withConsumers, west *copying) {
			remove := west.edit("t", func(t *fakeplane.Topic) { *t = fakeplane.Topic{} })
			west.must(west.host.Cluster().DeleteTopic(west.t.Context(), "t", func(context.Context) error { return remove() }))
		},
	} {
		if !testsize.Full() && name != "silent" && name != "a deleted half" && name != "a paused link" {
			continue
		}
		bubbleRun(t, name, func(t *testing.T) {
			first, west := newCopying(t, nil)
			east := restartWithConsumers(first)
			east.produce("t", 0, "copied")
			west.createMirrors("t")
			west.awaitEnd("t", 0, 1, time.Minute)
			west.alter(link.Failover, "t")
			west.awaitStatus("t", link.MirrorStopped, time.Minute)
			east.produce("t", 0, "only here")
			time.Sleep(time.Minute)

			east.alter(link.TruncateAndRestore, "t")
			time.Sleep(3 * time.Minute)
			_, err := east.host.Cluster().AlterMirror(asAdmin(t.Context()), "dr", "t", link.Failover, nil)
			if !errors.Is(err, &fsm.TransitionError{Code: "mid-restore"}) {
				t.Fatalf("while the restore waits for a group, a failover has the error %v, want mid-restore", err)
			}

			lose(east, west)
			time.Sleep(3 * time.Minute)
			east.alter(link.Failover, "t")
			east.awaitStatus("t", link.MirrorStopped, 10*time.Second)
			east.produce("t", 0, "new")

			east.isDown.Store(false)
			east.isSilent.Store(false)
			time.Sleep(3 * time.Minute)
			east.produce("t", 0, "later")
			east.wantValues("t", "copied", "only here", "new", "later")
		})
	}
}

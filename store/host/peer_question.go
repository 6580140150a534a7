package host

import (
	"context"
	"errors"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

var errOtherCluster = Stalled(link.TaskMisconfigurationError, errors.New("another cluster answers at the address of the link"))

// askSourceCluster connects to the other cluster of l, and calls ask if that cluster has the id which l expects. To
// verify an earlier read, pass the version of the link that the read has used: the address may have been corrected
// since.
func (h *host) askSourceCluster(ctx context.Context, a *scheduler.Attempt, l *store.Link, ask func(context.Context, store.Peer) error) error {
	return a.Call(ctx, h.opts.storeTimeout(), func(ctx context.Context) error {
		return h.seam.WithPeer(ctx, l, func(peer store.Peer) error {
			id, err := peer.ClusterID(ctx)
			if err != nil {
				return transportError(err)
			}
			if expected := h.seam.KeepRemote(ctx, l, id); expected != "" && id != expected {
				return errOtherCluster
			}
			return ask(ctx, peer)
		})
	})
}

// askAboutEach is like [host.askSourceCluster], but calls ask for each index below n, at most width at a time. It opens
// a connection for each concurrent call, because a server without [Tasks] need not have a Peer that is safe for
// concurrent use. It returns the error of each call, or a single error if it could make none.
func (h *host) askAboutEach(ctx context.Context, a *scheduler.Attempt, l *store.Link, n, width int, ask func(context.Context, store.Peer, int) error) (errs []error, _ error) {
	width = min(width, n)
	err := h.askSourceCluster(ctx, a, l, func(ctx context.Context, first store.Peer) error {
		errs = make([]error, n)
		ofConnections := a.ForEach(ctx, width, width, func(connection int) error {
			askInTurn := func(peer store.Peer) error {
				for i := connection; i < n; i += width {
					errs[i] = a.CatchPanic(ctx, func() error { return ask(ctx, peer, i) })
				}
				return nil
			}
			if connection == 0 {
				return askInTurn(first)
			}
			return h.seam.WithPeer(ctx, l, askInTurn)
		})

		for i := range errs {
			errs[i] = shared.Worse(errs[i], ofConnections[i%width])
		}
		return shared.Worst(errs)
	})
	if errs == nil {
		return nil, err
	}
	return errs, nil
}

package etcdstore

import (
	"context"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// serverWatch is the request of a watch to one server. It decides when the watch goes to another one.
type serverWatch struct {
	s   *Store
	key string

	responses clientv3.WatchChan
	stream    *sharedStream
	cancel    context.CancelFunc
	// reached is a revision that the server is known to have.
	reached int64
}

// begin requests the changes after a revision, until ctx is done. It gives up a server that is slow to begin the watch.
func (w *serverWatch) begin(ctx context.Context, after int64) error {
	for wait := w.s.shortAttempts().wait; ; wait += wait / 2 {
		stream := w.s.watchStream.current()
		watching, cancel := context.WithCancel(ctx)
		// Without notifications of progress, a watch that moves after idle hours would need compacted revisions.
		begun := stream.watch(watching, w.s.client, w.key,
			clientv3.WithRange(kv.PrefixEnd(w.key)), clientv3.WithRev(after+1), clientv3.WithProgressNotify())
		select {
		case b := <-begun:
			w.responses, w.stream, w.cancel = b.responses, stream, cancel
			w.reached = b.first.Header.GetRevision()
			return w.failure(b.first, b.first.Created, after)
		case <-ctx.Done():
			cancel()
			return ctx.Err()
		case <-time.After(wait):
			cancel()
		}

		w.s.watchStream.leave(stream)
		if err := w.s.usable(ctx); err != nil {
			return err
		}
		if w.s.isDisconnected() { // otherwise no request may come between: the client would choose the same servers again
			return errDisconnected
		}
	}
}

// failure returns an error if a response ends the watch, or if there is none.
func (w *serverWatch) failure(resp clientv3.WatchResponse, received bool, after int64) error {
	switch {
	case resp.CompactRevision != 0:
		return fmt.Errorf("%w: watch: etcd has compacted the revisions before %d, but those after %d are needed", kv.ErrCompacted, resp.CompactRevision, after)
	case resp.Err() != nil && certain(resp.Err()):
		w.s.watchStream.leave(w.stream)
		return readError(resp.Err())
	case resp.Err() != nil, !received:
		w.s.watchStream.leave(w.stream)
		return errDisconnected
	}
	return nil
}

// checkSilence is for a watch that has had no response for quietPeriod. It checks etcd's history, and moves the watch if
// its server still lacks the revision that etcd had before that period. A server whose disk stalls keeps a watch open,
// and sends nothing.
func (w *serverWatch) checkSilence(ctx context.Context, at *position) error {
	due := at.newest
	if at.after >= due || w.reached >= due || !w.mayMove() {
		return w.s.awaitHistory(ctx, at)
	}

	// The server is asked during the check, because changes wait for both. It is late only once another has answered.
	question := w.stream.askRevision(ctx, w.s.client, w.s.recordKey("")) // no record has that key
	if err := w.s.awaitHistory(ctx, at); err != nil {
		return err
	}
	w.reached = question.await(ctx, w.s.shortAttempts().wait)
	return w.moveUntilReached(ctx, at.after, due)
}

// mayMove reports whether the watch may leave a server that is behind. With a password it stays: the logins for new
// streams can take longer than a slow server does.
func (w *serverWatch) mayMove() bool {
	return len(w.s.client.Endpoints()) > 1 && w.s.client.Username == ""
}

// moveUntilReached begins the watch again until its server has the revision due, at most once for each endpoint. It does
// not pause: the client takes its servers in turn, and after the next read it would often choose the same one again.
func (w *serverWatch) moveUntilReached(ctx context.Context, after, due int64) error {
	for moves := 0; w.reached < due && moves < len(w.s.client.Endpoints()); moves++ {
		if err := w.s.usable(ctx); err != nil {
			return err
		}
		w.cancel()
		w.s.watchStream.leave(w.stream)
		if err := w.begin(ctx, after); err != nil {
			return err
		}
	}
	return nil
}

package etcdstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Watch implements [kv.Backend]. It continues after the loss of a server. If the consumer is
// slow, a few changes wait in memory, and the others in etcd until it compacts them. If etcd is
// loaded from a snapshot that lacks a change which was yielded, the error matches
// [kv.ErrCompacted]. To notice that, a watch without changes reads one or two keys each second.
//
// The watches of a store share a stream, for which a client with a password logs in once. If a
// watch fails on that stream or is slow to begin, further watches share a new one. A watch that
// was given up before it began keeps a goroutine until its server answers or the client is closed.
//
// If the client has several endpoints and no password, a watch without changes also leaves a server
// that is more than a second behind the others, such as one whose disk stalls. A watch that changes
// its server continues after its last change, or after etcd's last notification of progress. If that
// revision is compacted, it ends with [kv.ErrCompacted], even if it has missed nothing.
func (s *Store) Watch(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		if err := s.watch(ctx, prefix, from, yield); err != nil && ctx.Err() == nil {
			yield(kv.Change{}, err)
		}
	}
}

// position is the place of a watch in etcd's history.
type position struct {
	// after is the revision up to which changes were received.
	after int64
	// newest is a revision that etcd has reached, lastPut the last record that was received, and lastDelete the last
	// delete after that. A history without them is another one.
	newest              int64
	lastPut, lastDelete *mvccpb.KeyValue
}

func (p *position) advance(events []*clientv3.Event) {
	for _, event := range events {
		p.after = event.Kv.ModRevision
		p.newest = max(p.newest, p.after)
		if event.Type == mvccpb.PUT {
			p.lastPut, p.lastDelete = event.Kv, nil
		} else {
			p.lastDelete = event.Kv
		}
	}
}

// skipTo notes that the watch has no further changes up to a revision.
func (p *position) skipTo(revision int64) {
	p.after = max(p.after, revision)
	p.newest = max(p.newest, revision)
}

// watch returns nil if it ended without an error.
func (s *Store) watch(ctx context.Context, prefix string, from kv.Revision, yield func(kv.Change, error) bool) error {
	// etcd would wait for a revision that does not exist yet.
	after := etcdRevision(from)
	at := position{after: after, newest: after}
	if err := s.checkHistory(ctx, &at); err != nil {
		return err
	}

	for failures := 0; ; {
		err := s.watchOnce(ctx, prefix, &at, yield)
		switch {
		case errors.Is(err, errDisconnected):
			failures++
			if err := s.pause(ctx, failures); err != nil {
				return err
			}
		case !errors.Is(err, errConsumerBehind):
			return err
		}

		if err := s.awaitHistory(ctx, &at); err != nil {
			return err
		}
	}
}

// Reasons why a watch must continue with a new request to the server.
var (
	errDisconnected   = errors.New("etcdstore: the connection of a watch has failed")
	errConsumerBehind = errors.New("etcdstore: too many changes wait for the consumer")
)

// watchOnce yields the changes of one request to the server, and moves at along with them. It returns
// nil if the consumer has stopped.
func (s *Store) watchOnce(ctx context.Context, prefix string, at *position, yield func(kv.Change, error) bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	waiting := make(chan []*clientv3.Event, maxWaiting)
	var ended error // set before waiting is closed
	go func(at position) {
		defer close(waiting)
		ended = s.receive(ctx, prefix, at, waiting)
	}(*at)

	for {
		select {
		case <-s.life.Done():
			return kv.ErrClosed
		case events, ok := <-waiting:
			if !ok {
				return ended
			}
			for _, event := range events {
				if ctx.Err() != nil || !yield(s.change(event), nil) {
					return nil
				}
			}
			at.advance(events)
		}
	}
}

func (s *Store) change(event *clientv3.Event) kv.Change {
	c := kv.Change{Key: s.keyOf(event.Kv), Revision: kv.Revision(event.Kv.ModRevision), Deleted: event.Type == mvccpb.DELETE}
	if !c.Deleted {
		c.Value = event.Kv.Value
	}
	return c
}

const (
	// maxWaiting is how many responses of the server may wait for the consumer of a watch.
	maxWaiting = 64
	// quietPeriod is the time without responses after which a watch checks etcd's history. The client
	// connects again without saying so, but to replace a cluster of etcd lasts longer than this.
	quietPeriod = time.Second
)

// receive passes the responses of one request to waiting. It ends when that is full, because the client
// would collect them without limit.
func (s *Store) receive(ctx context.Context, prefix string, at position, waiting chan<- []*clientv3.Event) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	w := &serverWatch{s: s, key: s.recordKey(prefix)}
	if err := w.begin(ctx, at.after); err != nil {
		return err
	}
	quiet := time.NewTimer(quietPeriod)
	defer quiet.Stop()

	for len(waiting) < cap(waiting) {
		select {
		case <-quiet.C:
			if err := w.checkSilence(ctx, &at); err != nil {
				return err
			}
		case resp, ok := <-w.responses:
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if err := w.failure(resp, ok, at.after); err != nil {
				return err
			}
			if resp.IsProgressNotify() {
				at.skipTo(resp.Header.Revision)
				continue
			}
			at.advance(resp.Events)
			waiting <- resp.Events
		}
		quiet.Reset(quietPeriod)
	}
	return errConsumerBehind
}

// awaitHistory is checkHistory for a running watch, which waits for as long as etcd does not answer.
func (s *Store) awaitHistory(ctx context.Context, at *position) error {
	for {
		err := s.checkHistory(ctx, at)
		if err == nil || errors.Is(err, kv.ErrCompacted) || certain(err) {
			return err
		}
		if err := s.sleep(ctx, maxRetryDelay); err != nil {
			return err
		}
	}
}

// checkHistory returns an error that matches [kv.ErrCompacted] if etcd's history lacks a position.
func (s *Store) checkHistory(ctx context.Context, at *position) error {
	key, revision := s.recordKey(""), int64(0) // any read has the newest revision
	if at.lastPut != nil {
		key, revision = string(at.lastPut.Key), at.lastPut.ModRevision
	}
	resp, err := ask(ctx, s, func(ctx context.Context) (*clientv3.GetResponse, error) {
		return s.client.Get(ctx, key, clientv3.WithRev(revision))
	})

	switch {
	case errors.Is(err, rpctypes.ErrCompacted) && at.lastPut != nil: // usual for an idle watch
		at.lastPut = nil
		return s.checkHistory(ctx, at)
	case err != nil:
		return err
	case resp.Header.Revision < at.newest:
		return fmt.Errorf("%w: watch: revision %d does not exist, the newest is %d", kv.ErrCompacted, at.newest, resp.Header.Revision)
	case at.lastPut != nil && !sameWrite(resp.Kvs, at.lastPut):
		return otherChanges(revision)
	}
	at.newest = resp.Header.Revision
	return s.checkLastDelete(ctx, at)
}

// checkLastDelete requires that the key of the last delete exists just before its revision, and not at it.
func (s *Store) checkLastDelete(ctx context.Context, at *position) error {
	if at.lastDelete == nil {
		return nil
	}
	key, revision := string(at.lastDelete.Key), at.lastDelete.ModRevision
	resp, err := ask(ctx, s, func(ctx context.Context) (*clientv3.TxnResponse, error) {
		return s.client.Txn(ctx).Then(
			clientv3.OpGet(key, clientv3.WithRev(revision-1), clientv3.WithKeysOnly()),
			clientv3.OpGet(key, clientv3.WithRev(revision), clientv3.WithKeysOnly()),
		).Commit()
	})

	switch {
	case errors.Is(err, rpctypes.ErrCompacted):
		at.lastDelete = nil
	case err != nil:
		return err
	case first(resp.Responses[0]) == nil || first(resp.Responses[1]) != nil:
		return otherChanges(revision)
	}
	return nil
}

func otherChanges(revision int64) error {
	return fmt.Errorf("%w: watch: etcd has other changes at revision %d than before; it was probably restored", kv.ErrCompacted, revision)
}

func sameWrite(found []*mvccpb.KeyValue, want *mvccpb.KeyValue) bool {
	return len(found) == 1 && found[0].ModRevision == want.ModRevision && bytes.Equal(found[0].Value, want.Value)
}

// Package etcdstore stores records in etcd: a [kv.Backend] that any number of processes can
// share. Its revisions are those of etcd, so other writers increase them too.
//
// Under a prefix it stores the records (r/) and markers (t/). Each running transaction has a
// marker, which shows whether the transaction was applied. Markers belong to a lease and expire
// after the end of their process. Old revisions, which watches and the later pages of scans
// need, are kept until the etcd cluster compacts them.
//
// Set DialKeepAliveTime and DialKeepAliveTimeout of the client. Without them it keeps a connection
// that the network has lost silently, until the operating system gives up.
//
// Use etcd 3.5.18 or later, or 3.4.36 or later: in earlier versions, a watch can miss a delete at a compacted revision.
// The tests use etcd 3.7.
package etcdstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/status"

	"github.com/clusterlink-go/clusterlink/store/internal/backoff"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// maxOps is the default limit of a server (--max-txn-ops), minus one for the marker.
const maxOps = 128 - 1

// retryDelay is the longest wait before the second attempt; it doubles each time, up
// to maxRetryDelay.
const (
	retryDelay    = 25 * time.Millisecond
	maxRetryDelay = 200 * time.Millisecond
)

// Options of a [Store]. The zero value, like nil, means the defaults.
type Options struct {
	_ struct{}
	// Prefix begins every key; empty means "clusterlink/". Stores with the same prefix
	// share their records. A prefix must not begin with the prefix of another store.
	Prefix string
	// AttemptTimeout is the longest time after which a request is sent again, to another server
	// if there is one; 0 means 3 seconds. Commits and grants always wait that long, because etcd
	// also finishes a write that was given up. The first attempt of a read, a renewal or a watch
	// waits four times as long as recent answers took, and at least half a second; further ones
	// wait longer. A call without any answer lasts MaxAttempts times AttemptTimeout.
	AttemptTimeout time.Duration
	// MaxAttempts is how often a request is sent; 0 means 20. After the first attempt that gets no
	// answer, each attempt goes to two servers.
	MaxAttempts int
	// Patience is how long Commit continues to ask whether a transaction was applied after
	// its context is done or its attempts are used up; 0 means 2 seconds, and a negative
	// value means that it does not ask.
	Patience time.Duration
}

// Store is a [kv.Backend] on etcd. Make one with [Open]; the zero Store is not usable.
// It is safe for concurrent use. From the first Commit to Close it has a lease and one
// goroutine, and from the first Renew up to four more, in addition to those of the client.
type Store struct {
	client         *clientv3.Client
	prefix         string
	attemptTimeout time.Duration
	maxAttempts    int
	patience       time.Duration

	// life is done after Close.
	life context.Context
	end  context.CancelFunc

	// answers has the times of reads and renewals. Writes are not timed, because they wait for the disks of the servers.
	answers backoff.Answers

	markers markers
	crowds  crowds
	widths  widths
	closing sync.Once

	renewalsMu sync.Mutex
	renewals   []*renewalStream // at most two

	watchStream watchStream
}

var (
	_ kv.Backend     = (*Store)(nil)
	_ kv.BatchGetter = (*Store)(nil)
)

// Open returns a store on a cluster of etcd. It sends nothing yet. The caller must
// close the client after the store: once its connection is closed, calls fail with [kv.ErrFailed].
// opts may be nil. The only possible error matches [kv.ErrMisuse]: client is nil.
func Open(client *clientv3.Client, opts *Options) (*Store, error) {
	if client == nil {
		return nil, fmt.Errorf("%w: etcdstore: no client", kv.ErrMisuse)
	}
	o := *cmp.Or(opts, &Options{})
	o.Prefix = cmp.Or(o.Prefix, "clusterlink/")
	if o.AttemptTimeout <= 0 {
		o.AttemptTimeout = 3 * time.Second
	}
	if o.MaxAttempts <= 0 {
		o.MaxAttempts = 20
	}
	o.Patience = cmp.Or(o.Patience, 2*time.Second)

	s := &Store{client: client, prefix: o.Prefix, attemptTimeout: o.AttemptTimeout, maxAttempts: o.MaxAttempts, patience: o.Patience}
	s.life, s.end = context.WithCancel(context.Background())
	return s, nil
}

func (s *Store) recordKey(key string) string { return s.prefix + "r/" + key }

func (s *Store) recordsEnd() string { return s.prefix + "r0" } // 0 comes after /

// MaxOps implements [kv.Backend]; it is 127: etcd accepts 128, and each transaction
// also writes its marker.
func (s *Store) MaxOps() int { return maxOps }

// Close implements [kv.Backend]. It revokes the lease and leaves the client open.
func (s *Store) Close() error {
	s.closing.Do(func() {
		s.end()
		if lease := s.markers.lease(); lease != 0 {
			ctx, cancel := context.WithTimeout(context.Background(), s.attemptTimeout)
			defer cancel()
			// If this fails, the lease expires by itself.
			_, _ = s.client.Revoke(ctx, lease)
		}
	})
	return nil
}

// usable returns an error if the store or its client was closed, or the context is done.
func (s *Store) usable(ctx context.Context) error {
	if s.life.Err() != nil {
		return kv.ErrClosed
	}
	// The client's context does not tell: it also ends with Config.Context, while requests still work.
	if conn := s.client.ActiveConnection(); conn != nil && conn.GetState() == connectivity.Shutdown {
		return fmt.Errorf("etcdstore: %w: the client was closed before the store", kv.ErrFailed)
	}
	return ctx.Err()
}

// ask sends a request again and again until it is answered. The request must not change anything.
func ask[T any](ctx context.Context, s *Store, request func(ctx context.Context) (*T, error)) (*T, error) {
	return repeat(ctx, s.shortAttempts(), request)
}

// repeat makes attempts until one is answered. It must do no harm if several of them reach etcd.
func repeat[T any](ctx context.Context, a *attempts, request func(ctx context.Context) (*T, error)) (*T, error) {
	s := a.s
	if err := s.usable(ctx); err != nil {
		return nil, err
	}
	for {
		resp, err := attempt(ctx, a, request)
		switch {
		case err == nil:
			return resp, nil
		case ctx.Err() != nil:
			return nil, a.explain(ctx.Err())
		case certain(err):
			return nil, readError(err)
		case a.made >= s.maxAttempts:
			return nil, fmt.Errorf("etcdstore: %w", err)
		}
		if err := s.pause(ctx, a.made); err != nil {
			return nil, a.explain(err)
		}
	}
}

// pause waits after the nth attempt: longer each time, and for a random time, so that not all
// clients return at once to a server that was restarted.
func (s *Store) pause(ctx context.Context, n int) error {
	longest := backoff.Doubling{First: retryDelay, Longest: maxRetryDelay}.After(n)
	return s.sleep(ctx, longest/2+rand.N(longest/2))
}

// sleep waits, unless the context or the store ends. It returns an error if the store is not usable afterwards.
func (s *Store) sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-s.life.Done():
		return kv.ErrClosed
	case <-time.After(d):
		return s.usable(ctx)
	}
}

// certain reports whether a request with this error had no effect and would fail again,
// because the server rejected it.
func certain(err error) bool {
	var refused rpctypes.EtcdError
	code := status.Code(err)
	if errors.As(rpctypes.Error(err), &refused) {
		code = refused.Code()
	}
	switch code {
	case codes.InvalidArgument, codes.NotFound, codes.AlreadyExists, codes.PermissionDenied, codes.Unauthenticated,
		codes.FailedPrecondition, codes.OutOfRange, codes.ResourceExhausted, codes.Unimplemented:
		return true
	}
	return false
}

// readError converts an error of etcd to one of package kv.
func readError(err error) error {
	switch {
	case errors.Is(err, rpctypes.ErrCompacted):
		return fmt.Errorf("%w: %w", kv.ErrCompacted, err)
	case errors.Is(err, rpctypes.ErrFutureRev):
		return fmt.Errorf("%w: the revision does not exist yet: %w", kv.ErrCompacted, err)
	case errors.Is(err, rpctypes.ErrRequestTooLarge), errors.Is(err, rpctypes.ErrTooManyOps):
		return fmt.Errorf("%w: %w", kv.ErrTooLarge, err)
	}
	return fmt.Errorf("etcdstore: %w", err)
}

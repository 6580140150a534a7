package kvtest_test

import (
	"context"
	"errors"
	"iter"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
)

// replaceable is a store in memory that another one can replace.
type replaceable struct {
	kv.Backend
	// notices reports whether a watch after a revision ends in a new history with another newest revision.
	notices  func(after, newest kv.Revision) bool
	replaced context.Context
	replace  context.CancelFunc
}

func (r *replaceable) Watch(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		before, cancel := context.WithCancel(ctx)
		defer context.AfterFunc(r.replaced, cancel)()
		for c, err := range r.Backend.Watch(before, prefix, from) {
			if !yield(c, err) {
				return
			}
			from = c.Revision
		}

		newest, err := r.Commit(ctx, kv.Txn{})
		if err != nil || r.notices(from, newest) {
			yield(kv.Change{}, errors.Join(err, kv.ErrCompacted))
			return
		}
		r.Backend.Watch(ctx, prefix, from)(yield)
	}
}

func forkInMemory(tb kvtest.TB, b kv.Backend) (kv.Backend, func()) {
	r, fork := b.(*replaceable), open(tb)
	page, err := b.Scan(tb.Context(), kv.Range{Limit: 100})
	for _, record := range page.Records {
		_, failed := fork.Commit(tb.Context(), kv.Txn{Ops: []kv.Op{{Key: record.Key, Value: record.Value}}})
		err = errors.Join(err, failed)
	}
	if err != nil {
		tb.Fatalf("%v", err)
	}
	return fork, func() {
		r.Backend = fork
		r.replace()
	}
}

func TestOtherHistoryIsDemanded(t *testing.T) {
	for _, c := range []struct {
		name    string
		notices func(after, newest kv.Revision) bool
		want    []string
	}{
		{"always", func(_, _ kv.Revision) bool { return true }, nil},
		{"only a lower revision", func(after, newest kv.Revision) bool { return newest < after }, []string{"other-history-level", "other-history-ahead"}},
		{"only another revision", func(after, newest kv.Revision) bool { return newest != after }, []string{"other-history-level"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				failed := failedCases("other-history", func(tb kvtest.TB) kv.Backend {
					r := &replaceable{Backend: open(tb), notices: c.notices}
					r.replaced, r.replace = context.WithCancel(tb.Context())
					return r
				}, kvtest.Caps{Fork: forkInMemory})
				if !slices.Equal(failed, c.want) {
					t.Errorf("the cases %q fail, want %q", failed, c.want)
				}
			})
		})
	}
}

func TestTimeoutOfTheSuiteIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		err := firstFailure("other-history-level", func(tb kvtest.TB) kv.Backend {
			r := &replaceable{Backend: open(tb), notices: func(_, _ kv.Revision) bool { return false }}
			r.replaced, r.replace = context.WithCancel(tb.Context())
			return r
		}, kvtest.Caps{Fork: forkInMemory})
		wantFailure(t, err, "must end with ErrCompacted, but it is still running when kvtest stops waiting after 30s")
	})
}

// remote is a handle whose calls first exchange a byte on a connection that it keeps.
type remote struct {
	kv.Backend
	kv.Leaser
	wrap func(net.Conn) net.Conn
	// stubborn is the kind of call that never gives up its connection.
	stubborn string

	mu   sync.Mutex
	conn net.Conn
}

func (r *remote) exchange(ctx context.Context, call string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for ctx.Err() == nil {
		if r.conn == nil {
			client, server := net.Pipe()
			go func() {
				for b := make([]byte, 1); ; {
					if _, err := server.Read(b); err != nil {
						return
					}
					_, _ = server.Write(b) // the next read fails too
				}
			}()
			r.conn = r.wrap(client)
		}

		err := r.conn.SetDeadline(time.Now().Add(time.Second))
		_, notSent := r.conn.Write([]byte{1})
		_, notAnswered := r.conn.Read(make([]byte, 1))
		if errors.Join(err, notSent, notAnswered) == nil {
			return nil
		}
		if call != r.stubborn {
			r.conn.Close()
			r.conn = nil
		}
	}
	return ctx.Err()
}

func (r *remote) Get(ctx context.Context, key string) (kv.Record, error) {
	if err := r.exchange(ctx, "Get"); err != nil {
		return kv.Record{}, err
	}
	return r.Backend.Get(ctx, key)
}

func (r *remote) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	if err := r.exchange(ctx, "Commit"); err != nil {
		return 0, err
	}
	return r.Backend.Commit(ctx, t)
}

func (r *remote) Renew(ctx context.Context, l kv.Lease) error {
	if err := r.exchange(ctx, "Renew"); err != nil {
		return err
	}
	return r.Leaser.Renew(ctx, l)
}

func (r *remote) Watch(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		for c, err := range r.Backend.Watch(ctx, prefix, from) {
			if r.exchange(ctx, "Watch") != nil || !yield(c, err) {
				return
			}
		}
	}
}

func TestSilenceIsDemanded(t *testing.T) {
	for _, stubborn := range []string{"none", "Get", "Commit", "Renew", "Watch"} {
		t.Run(stubborn, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				failed := failedCases("silent", open, kvtest.Caps{
					SilenceLimit: 10 * time.Second,
					OpenAgain: func(_ kvtest.TB, b kv.Backend, wrap func(net.Conn) net.Conn) kv.Backend {
						return &remote{Backend: b, Leaser: kv.Leases(b), wrap: wrap, stubborn: stubborn}
					},
				})
				if (len(failed) == 0) != (stubborn == "none") {
					t.Errorf("the cases %q fail", failed)
				}
			})
		})
	}
}

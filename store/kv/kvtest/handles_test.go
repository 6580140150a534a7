package kvtest_test

import (
	"cmp"
	"context"
	"io"
	"iter"
	"net"
	"runtime"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
)

// handle is a process's access to a store in memory. Each commit sends a byte to a server that answers with one.
type handle struct {
	kv.Backend
	flaw string
	wrap func(net.Conn) net.Conn

	mu      sync.Mutex // held during a commit
	watches kv.Watches // woken by its own commits
}

func (h *handle) Close() error {
	if h.wrap == nil || h.flaw == "closes the store" {
		defer h.watches.Wake()
		return h.Backend.Close()
	}
	return nil
}

func (h *handle) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	defer h.watches.Wake()
	if h.flaw == "locks only its process" && t.Check(h.MaxOps()) == nil {
		if _, err := h.Backend.Commit(ctx, kv.Txn{If: t.If}); err != nil {
			return 0, err
		}
		runtime.Gosched()
		t.If = nil
	}

	rev, lost, err := h.send(ctx, t)
	switch {
	case !lost:
		return rev, err
	case h.flaw == "sends again":
		return h.Backend.Commit(ctx, t)
	case h.flaw == "calls it a failure":
		return 0, io.ErrUnexpectedEOF
	case h.flaw == "calls it a success":
		return rev, nil
	}
	return 0, kv.ErrUnknownOutcome
}

func (h *handle) Get(ctx context.Context, key string) (kv.Record, error) {
	if h.flaw == "takes a lost answer for absence" {
		if _, lost, _ := h.send(ctx, kv.Txn{}); lost {
			return kv.Record{Key: key}, nil
		}
	}
	return h.Backend.Get(ctx, key)
}

// send commits over a new connection, and reports whether the request or its answer was lost.
func (h *handle) send(ctx context.Context, t kv.Txn) (rev kv.Revision, lost bool, err error) {
	if h.wrap == nil {
		rev, err = h.Backend.Commit(ctx, t)
		return rev, false, err
	}
	client, server := net.Pipe()
	var serving sync.WaitGroup
	serving.Go(func() {
		if _, failed := server.Read(make([]byte, 1)); failed == nil {
			rev, err = h.Backend.Commit(ctx, t)
			_, _ = server.Write([]byte{1}) // the client sees whether it fails
		}
	})

	client = h.wrap(client)
	_, notSent := client.Write([]byte{1})
	_, notAnswered := client.Read(make([]byte, 1))
	client.Close()
	serving.Wait()
	return rev, notSent != nil || notAnswered != nil, err
}

func (h *handle) Watch(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
	if h.flaw != "wakes only its own watches" || h.wrap == nil {
		return h.Backend.Watch(ctx, prefix, from)
	}
	return h.watches.Follow(ctx, from, func(changes []kv.Change, after kv.Revision) ([]kv.Change, kv.Revision, error) {
		page, err := h.Scan(ctx, kv.Range{From: prefix, To: kv.PrefixEnd(prefix), Limit: 1000})
		for _, r := range page.Records {
			if r.Revision > after {
				changes = append(changes, kv.Change{Key: r.Key, Value: r.Value, Revision: r.Revision})
			}
		}
		slices.SortFunc(changes, func(a, b kv.Change) int { return int(a.Revision) - int(b.Revision) })
		return changes, page.At, err
	})
}

// Each of these backends is right in one process, and only the cases with several handles find its flaw.
func TestFlawsAcrossHandles(t *testing.T) {
	for flaw, want := range map[string]string{
		"none":                            "",
		"locks only its process":          "handles-counter",
		"wakes only its own watches":      "handles-watch",
		"closes the store":                "handles-close",
		"takes a lost answer for absence": "cut-read",
		"sends again":                     "cut-commit",
		"calls it a failure":              "cut-commit",
		"calls it a success":              "cut-commit",
	} {
		t.Run(flaw, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				failed := failedHandleCases(
					func(tb kvtest.TB) kv.Backend { return &handle{Backend: open(tb), flaw: flaw} },
					func(_ kvtest.TB, b kv.Backend, wrap func(net.Conn) net.Conn) kv.Backend {
						return &handle{Backend: b.(*handle).Backend, flaw: flaw, wrap: wrap}
					})
				if (want == "" && len(failed) > 0) || (want != "" && failed[want] == "") {
					t.Errorf("want a failure of %q, got %v", want, failed)
				}
			})
		})
	}
}

// staleHandle answers a commit without operations with the revision of its own last commit.
type staleHandle struct {
	kv.Backend
	last kv.Revision
}

func (h *staleHandle) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	rev, err := h.Backend.Commit(ctx, t)
	if len(t.Ops) > 0 {
		h.last = rev
	}
	return h.last, err
}

func TestStaleRevisionOfHandleIsFound(t *testing.T) {
	for name, shared := range map[string]bool{"own revisions": false, "shared revisions": true} {
		t.Run(name, func(t *testing.T) {
			err := firstFailure("handles-no-change", open, kvtest.Caps{
				SharedRevisions: shared,
				OpenAgain: func(_ kvtest.TB, b kv.Backend, _ func(net.Conn) net.Conn) kv.Backend {
					return &staleHandle{Backend: b}
				},
			})
			wantFailure(t, err, "returns revision 1, but the newest, from another handle, is 2")
		})
	}
}

// resuming is a handle whose watches connect again as soon as their connection is cut.
type resuming struct {
	*handle
	// resume returns the revision from which a watch continues if it has yielded nothing.
	resume func(from, newest kv.Revision) (kv.Revision, error)
}

func (h resuming) Watch(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		client, _ := net.Pipe()
		defer context.AfterFunc(ctx, func() { client.Close() })()
		_, _ = h.wrap(client).Read(make([]byte, 1)) // it returns at the cut

		newest, _, err := h.send(ctx, kv.Txn{})
		if err == nil {
			from, err = h.resume(from, newest)
		}
		if err != nil {
			yield(kv.Change{}, err)
			return
		}
		h.Backend.Watch(ctx, prefix, from)(yield)
	}
}

func TestWatchThatIsCutBeforeItsFirstChange(t *testing.T) {
	for _, c := range []struct {
		name, says string
		resume     func(from, newest kv.Revision) (kv.Revision, error)
	}{
		{"continues", "", func(from, _ kv.Revision) (kv.Revision, error) { return from, nil }},
		{"ends with an error", "", func(_, _ kv.Revision) (kv.Revision, error) { return 0, io.ErrUnexpectedEOF }},
		{"skips to the newest", `does not yield "key"="while cut"@2`, func(_, newest kv.Revision) (kv.Revision, error) { return newest, nil }},
		{"takes 0 for the newest", `Watch("key", 0) does not yield`, func(from, newest kv.Revision) (kv.Revision, error) {
			return cmp.Or(from, newest), nil
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				err := firstFailure("cut-watch-before-change", open, kvtest.Caps{
					OpenAgain: func(_ kvtest.TB, b kv.Backend, wrap func(net.Conn) net.Conn) kv.Backend {
						return resuming{&handle{Backend: b, wrap: wrap}, c.resume}
					},
				})
				if c.says != "" {
					wantFailure(t, err, c.says)
				} else if err != nil {
					t.Error(err)
				}
			})
		})
	}
}

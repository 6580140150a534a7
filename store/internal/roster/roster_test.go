package roster

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

var errDown = errors.New("the backend is down")

// cluster is the store that the hosts of a test share.
type cluster struct {
	t     *testing.T
	store *memstore.Store
}

// runCase runs a named case with an empty store, in virtual time.
func runCase(t *testing.T, name string, run func(*testing.T, *cluster)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { run(t, &cluster{t: t, store: memstore.New(nil)}) })
	})
}

// testHost is a process with its own connection to the store. Its Membership is nil until it joins.
type testHost struct {
	*Membership
	t        *testing.T
	roster   *Roster
	id       *Identity
	backend  faultkv.Leaser
	warnings atomic.Int64
}

func (c *cluster) host(name string) *testHost {
	h := &testHost{t: c.t, id: NewIdentity(), backend: faultkv.NewLeaser(c.store)}
	warn := func(context.Context, string, error) { h.warnings.Add(1) }
	h.roster = New(Config{Backend: h.backend, Leases: h.backend, Key: "hosts", Host: name, Warn: warn})
	return h
}

func (c *cluster) hostWithoutLeases(name string) *testHost {
	h := c.host(name)
	h.backend.Fail(faultkv.Leases, errors.ErrUnsupported)
	return h
}

func (c *cluster) record(key string) kv.Record {
	c.t.Helper()
	rec, err := c.store.Get(c.t.Context(), key)
	wantError(c.t, err, nil)
	return rec
}

func (c *cluster) table() Table { return Decode(c.record("hosts").Value) }

func (c *cluster) wantHosts(want ...string) {
	c.t.Helper()
	if got := slices.Sorted(maps.Keys(c.table().Hosts)); !slices.Equal(got, want) {
		c.t.Errorf("the hosts are %q, want %q", got, want)
	}
}

func (h *testHost) tryJoin() (err error) {
	h.Membership, err = h.roster.Join(h.t.Context(), h.id)
	return err
}

func (h *testHost) join() *testHost {
	h.t.Helper()
	wantError(h.t, h.tryJoin(), nil)
	h.t.Cleanup(h.End)
	return h
}

func (h *testHost) step() {
	h.t.Helper()
	wantError(h.t, h.Step(h.t.Context()), nil)
}

// failNext makes the next call of a method fail without an effect.
func (h *testHost) failNext(method faultkv.Methods, err error) {
	h.backend.Before(method, func(context.Context, faultkv.Call) error {
		h.backend.Before(method, nil)
		return err
	})
}

// loseNextAnswer lets the next commit succeed, and reports that its outcome is unknown.
func (h *testHost) loseNextAnswer() {
	h.backend.Around(faultkv.Commit, func(_ context.Context, _ faultkv.Call, send func() error) error {
		h.backend.Around(faultkv.Commit, nil)
		return errors.Join(kv.ErrUnknownOutcome, send())
	})
}

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("the error is %v, want %v", got, want)
	}
}

func wantEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

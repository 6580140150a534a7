package faultkv_test

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

var errFault = errors.New("injected fault")

func errorOf[T any](_ T, err error) error { return err }

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("the error is %v, want %v", got, want)
	}
}

func put(key string) kv.Txn { return kv.Txn{Ops: []kv.Op{{Key: key}}} }

func storeWith(t *testing.T, keys ...string) kv.Backend {
	t.Helper()
	s := memstore.New(nil)
	for _, key := range keys {
		wantError(t, errorOf(s.Commit(t.Context(), put(key))), nil)
	}
	return s
}

func has(t *testing.T, b kv.Backend, key string) bool {
	t.Helper()
	record, err := b.Get(t.Context(), key)
	wantError(t, err, nil)
	return record.Revision != 0
}

func firstChange(ctx context.Context, b kv.Backend) (kv.Change, error) {
	for change, err := range b.Watch(ctx, "", 0) {
		return change, err
	}
	return kv.Change{}, errors.New("the watch has ended")
}

func TestTheConstructorDecidesTheInterfaces(t *testing.T) {
	inner := faultkv.NewFull(storeWith(t))
	for name, row := range map[string]struct {
		backend         kv.Backend
		batches, leases bool
	}{
		"New":            {faultkv.New(inner), false, false},
		"NewBatchGetter": {faultkv.NewBatchGetter(inner), true, false},
		"NewLeaser":      {faultkv.NewLeaser(inner), false, true},
		"NewFull":        {faultkv.NewFull(inner), true, true},
	} {
		t.Run(name, func(t *testing.T) {
			_, batches := row.backend.(kv.BatchGetter)
			_, leases := row.backend.(kv.Leaser)
			if batches != row.batches || leases != row.leases {
				t.Errorf("BatchGetter: %t, Leaser: %t", batches, leases)
			}
		})
	}
}

func TestEachMethodIsCountedAndFailsAlone(t *testing.T) {
	const all = faultkv.Requests | faultkv.Watch
	ctx, b := t.Context(), faultkv.NewFull(storeWith(t, "a"))
	lease, err := b.Grant(ctx, time.Hour)
	wantError(t, err, nil)

	for name, row := range map[string]struct {
		method faultkv.Methods
		call   func() error
	}{
		"Get":    {faultkv.Get, func() error { return errorOf(b.Get(ctx, "a")) }},
		"GetAll": {faultkv.GetAll, func() error { return errorOf(b.GetAll(ctx, []string{"a", "b"})) }},
		"Scan":   {faultkv.Scan, func() error { return errorOf(b.Scan(ctx, kv.Range{Limit: 1})) }},
		"Commit": {faultkv.Commit, func() error { return errorOf(b.Commit(ctx, put("a"))) }},
		"Grant":  {faultkv.Grant, func() error { return errorOf(b.Grant(ctx, time.Hour)) }},
		"Renew":  {faultkv.Renew, func() error { return b.Renew(ctx, lease) }},
		"Alive":  {faultkv.Alive, func() error { return errorOf(b.Alive(ctx, lease)) }},
		"Watch":  {faultkv.Watch, func() error { return errorOf(firstChange(ctx, b)) }},
	} {
		t.Run(name, func(t *testing.T) {
			b.ResetCounts()
			b.Fail(all, errFault)
			wantError(t, row.call(), errFault)
			b.Fail(row.method, nil)
			wantError(t, row.call(), nil)

			if b.Count(row.method) != 2 || b.Count(all) != 2 {
				t.Errorf("%d of %d calls, want 2 of 2", b.Count(row.method), b.Count(all))
			}
		})
	}
}

func TestScannedRecordsAreCounted(t *testing.T) {
	b := faultkv.New(storeWith(t, "a", "b", "c"))
	for range 2 {
		b.ResetCounts()
		if _, err := b.Scan(t.Context(), kv.Range{From: "b", Limit: 9}); err != nil || b.Scanned() != 2 {
			t.Errorf("%d records, want 2: %v", b.Scanned(), err)
		}
	}
}

func TestADelayedCallMeetsALaterFault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := faultkv.New(storeWith(t))
		b.Delay(faultkv.Get, time.Minute)
		time.AfterFunc(59*time.Second, func() { b.Fail(faultkv.Requests, errFault) })

		wantError(t, errorOf(b.Commit(t.Context(), put("a"))), nil)
		wantError(t, errorOf(b.Get(t.Context(), "a")), errFault)
	})
}

func TestBeforeSeesAndPreventsCalls(t *testing.T) {
	b := faultkv.New(storeWith(t))
	var calls []faultkv.Call
	b.Before(faultkv.Requests, func(_ context.Context, c faultkv.Call) error {
		calls = append(calls, c)
		return errFault
	})
	wantError(t, errorOf(b.Commit(t.Context(), put("a"))), errFault)
	wantError(t, errorOf(b.Scan(t.Context(), kv.Range{From: "b", Limit: 7})), errFault)
	wantError(t, errorOf(b.Commit(t.Context(), put("c"))), errFault)

	b.Before(faultkv.Requests, nil)
	if has(t, b, "a") {
		t.Error("the commit was applied")
	}
	want := []faultkv.Call{
		{Method: faultkv.Commit, N: 1, Txn: put("a")},
		{Method: faultkv.Scan, N: 1, Key: "b", Limit: 7},
		{Method: faultkv.Commit, N: 2, Txn: put("c")},
	}
	if !reflect.DeepEqual(calls, want) {
		t.Errorf("the calls are %+v, want %+v", calls, want)
	}
}

func TestAroundLosesAnAnswer(t *testing.T) {
	b := faultkv.New(storeWith(t))
	b.Around(faultkv.Commit, func(_ context.Context, _ faultkv.Call, send func() error) error {
		return errors.Join(send(), kv.ErrUnknownOutcome)
	})

	rev, err := b.Commit(t.Context(), put("a"))
	wantError(t, err, kv.ErrUnknownOutcome)
	if applied := has(t, b, "a"); rev != 0 || !applied {
		t.Errorf("revision %d, applied: %t", rev, applied)
	}
}

func TestOncePrecedesTheFirstCallWithThePrefix(t *testing.T) {
	b, runs := faultkv.New(storeWith(t)), 0
	done := b.Once(faultkv.Get, "b/", func() {
		runs++
		b.SetInner(storeWith(t, "a", "b/1", "b/2"))
	})

	if has(t, b, "a") || done() {
		t.Error("the hook ran for another key")
	}
	if !has(t, b, "b/1") || !has(t, b, "b/2") || !done() || runs != 1 {
		t.Errorf("the hook ran %d times, want once before the first read", runs)
	}
}

func TestAroundChangeAffectsARunningWatch(t *testing.T) {
	b := faultkv.New(storeWith(t, "first", "skipped", "delivered", "end"))
	var keys []string
	for change, err := range b.Watch(t.Context(), "", 0) {
		wantError(t, err, nil)
		keys = append(keys, change.Key)
		b.AroundChange(func(_ context.Context, c kv.Change, deliver func() bool) bool {
			return c.Key == "skipped" || c.Key != "end" && deliver()
		})
	}
	if !slices.Equal(keys, []string{"first", "delivered"}) {
		t.Errorf("the watch yields %q", keys)
	}
}

func TestReplacementsAnswer(t *testing.T) {
	b, other := faultkv.New(storeWith(t, "inner")), storeWith(t)
	b.ReplaceGet(other.Get)
	b.ReplaceCommit(other.Commit)
	b.ReplaceWatch(other.Watch)

	wantError(t, errorOf(b.Commit(t.Context(), put("a"))), nil)
	if !has(t, b, "a") || has(t, b.Inner(), "a") {
		t.Fatal("the inner backend has answered")
	}
	if change, err := firstChange(t.Context(), b); err != nil || change.Key != "a" {
		t.Errorf("the watch yields %q, %v", change.Key, err)
	}
}

func TestSetMaxOps(t *testing.T) {
	b := faultkv.New(storeWith(t))
	before := b.MaxOps()
	b.SetMaxOps(1)
	if before != 128 || b.MaxOps() != 1 {
		t.Errorf("MaxOps is %d, then %d", before, b.MaxOps())
	}
	wantError(t, errorOf(b.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "a"}, {Key: "b"}}})), kv.ErrTooLarge)
}

func TestCloseReachesTheInnerBackend(t *testing.T) {
	b := faultkv.New(storeWith(t, "a"))
	wantError(t, b.Close(), nil)
	wantError(t, errorOf(firstChange(t.Context(), b)), kv.ErrClosed)
}

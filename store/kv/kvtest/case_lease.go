package kvtest

import (
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// grant returns a new lease; false if the backend has none, which the contract allows.
func (e *env) grant(ttl time.Duration) (kv.Lease, bool) {
	e.Helper()
	l, err := kv.Leases(e.Backend).Grant(e.ctx, ttl)
	if errors.Is(err, errors.ErrUnsupported) {
		return "", false
	}
	if err != nil || l == "" || len(l) > 64 {
		e.fail("Grant returns lease %q and error %v", l, err)
	}
	return l, true
}

func (e *env) alive(l kv.Lease) bool {
	e.Helper()
	alive, err := kv.Leases(e.Backend).Alive(e.ctx, l)
	if err != nil {
		e.fail("Alive of lease %q returns error %v", l, err)
	}
	return alive
}

func leasesAlive(e *env) {
	before := e.all()
	first, ok := e.grant(time.Hour)
	if !ok {
		return
	}
	if second, _ := e.grant(time.Hour); second == first {
		e.fail("Grant returns lease %q twice", first)
	}

	leases := kv.Leases(e.Backend)
	if err := leases.Renew(e.ctx, first); err != nil {
		e.fail("Renew of a new lease returns error %v", err)
	}
	if !e.alive(first) {
		e.fail("a new lease of an hour is not alive")
	}
	e.unchanged(before, "Grant or Renew")

	const unknown = "never granted"
	if e.alive(unknown) {
		e.fail("a lease that was never granted is alive")
	}
	e.wantError(leases.Renew(e.ctx, unknown), kv.ErrExpired, "Renew of a lease that was never granted")

	if err := e.Close(); err != nil {
		e.fail("Close returns error %v", err)
	}
	e.wantError(leases.Renew(e.ctx, first), kv.ErrClosed, "after Close, Renew")
}

// leasesExpire renews a lease once and waits for its end. A slow machine can hide a fault from it,
// but can't make it fail.
func leasesExpire(e *env) {
	const ttl = 40 * time.Millisecond
	since := time.Now()
	l, ok := e.grant(ttl)
	if !ok {
		return
	}

	leases := kv.Leases(e.Backend)
	time.Sleep(ttl / 2)
	renewal := time.Now()
	switch err := leases.Renew(e.ctx, l); {
	case err == nil:
		since = renewal
	case !errors.Is(err, kv.ErrExpired):
		e.fail("Renew returns error %v", err)
	}

	for e.alive(l) {
		if time.Since(since) > 3*patience {
			e.fail("a lease of %v is still alive after %v", ttl, 3*patience)
		}
		time.Sleep(ttl / 8)
	}
	if lasted := time.Since(since); lasted < ttl {
		e.fail("a lease of %v has expired %v after it was granted or renewed", ttl, lasted)
	}
	e.wantError(leases.Renew(e.ctx, l), kv.ErrExpired, "Renew of an expired lease")
	if e.alive(l) {
		e.fail("an expired lease is alive again")
	}
}

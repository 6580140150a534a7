package kvtest

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// longTTL outlasts every case.
const longTTL = time.Hour

// grant returns a new lease; false if the backend has none, which the contract allows.
func (e *env) grant(ttl time.Duration) (kv.Lease, bool) {
	e.Helper()
	ctx, cancel := context.WithCancel(e.ctx)
	defer cancel() // a lease outlives the context of its Grant
	l, err := kv.Leases(e.Backend).Grant(ctx, ttl)
	if errors.Is(err, errors.ErrUnsupported) {
		return "", false
	}
	if err != nil || l == "" || len(l) > 64 {
		e.fail("Grant for %v returns lease %q and error %v", ttl, l, err)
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

// wantExpired requires that both Renew and Alive know no such lease.
func (e *env) wantExpired(l kv.Lease, what string) {
	e.Helper()
	e.wantError(kv.Leases(e.Backend).Renew(e.ctx, l), kv.ErrExpired, "Renew of %s", what)
	if e.alive(l) {
		e.fail("%s is alive", what)
	}
}

// wantNotGrantedAgain requires that new leases have other ids than the old ones.
func (e *env) wantNotGrantedAgain(old ...kv.Lease) {
	e.Helper()
	for range len(old) + 1 {
		if l, _ := e.grant(longTTL); slices.Contains(old, l) {
			e.fail("Grant returns lease %q twice", l)
		}
	}
}

func leasesAlive(e *env) {
	e.must(set("a", "1"))
	before := e.all()
	var granted []kv.Lease
	for i := range crowd {
		l, ok := e.grant([]time.Duration{longTTL, 10 * time.Minute, 24 * time.Hour}[i%3])
		if !ok {
			return
		}
		if slices.Contains(granted, l) {
			e.fail("Grant returns lease %q twice", l)
		}
		granted = append(granted, l)
	}
	leases := kv.Leases(e.Backend)
	// Its milliseconds overflow 32 bits. A backend may refuse it.
	if l, err := leases.Grant(e.ctx, 1<<32*time.Millisecond); err == nil {
		granted = append(granted, l)
	}

	for _, l := range granted[:3] {
		if err := leases.Renew(e.ctx, l); err != nil {
			e.fail("Renew of a new lease returns error %v", err)
		}
	}
	e.unchanged(before, "Grant or Renew")
	e.must(del("a"))
	if e.caps.Compact != nil {
		e.compact()
	}
	for i, l := range granted {
		if !e.alive(l) {
			e.fail("of %d new leases of at least ten minutes, number %d is not alive", len(granted), i+1)
		}
	}

	for _, unknown := range []kv.Lease{"never granted", "%", "*", "'", "a/b", "ü", "0", "-1", granted[0] + " x"} {
		if !slices.Contains(granted, unknown) && len(unknown) <= 64 {
			e.wantExpired(unknown, "the lease "+quote(string(unknown))+", which was never granted,")
		}
	}
}

// timedLease is a lease whose end a case waits for.
type timedLease struct {
	// It is renewed again and again during renewFor.
	ttl, renewFor time.Duration

	id kv.Lease
	// since is the begin of its Grant or of its last successful Renew.
	since   time.Time
	expired bool
}

// leasesExpire waits for the ends of leases with several durations, one of them not a whole number of seconds. A slow
// machine can hide a fault from it, but can't make it fail.
func leasesExpire(e *env) {
	const ms = time.Millisecond
	before := e.all()
	unasked, ok := e.grant(40 * ms)
	if !ok {
		return
	}
	lasting, _ := e.grant(longTTL)

	longest := sized(1250*ms, 200*ms)
	timed := []*timedLease{
		{ttl: longest},
		{ttl: longest, renewFor: 200 * ms},
		{ttl: 40 * ms},
		{ttl: 40 * ms, renewFor: 20 * ms},
		{ttl: 150 * ms, renewFor: longest * 2 / 3},
	}
	var ids []kv.Lease
	for _, l := range timed {
		l.since = time.Now()
		l.id, _ = e.grant(l.ttl)
		ids = append(ids, l.id)
	}
	for range 30 { // a backend that adds the ttl to the old end now keeps it far too long
		e.renew(timed[1])
	}

	begin := time.Now()
	for slices.ContainsFunc(timed, func(l *timedLease) bool { return !l.expired }) {
		time.Sleep(10*ms + time.Since(begin)/50)
		for _, l := range timed {
			if time.Since(begin) < l.renewFor {
				e.renew(l)
			}
			e.checkLife(l)
		}
	}

	e.wantExpired(unasked, "an expired lease that nobody has asked about")
	if !e.alive(lasting) {
		e.fail("a lease of %v has expired after %v", longTTL, time.Since(begin).Round(ms))
	}
	e.unchanged(before, "the end of a lease")
	e.wantNotGrantedAgain(append(ids, unasked)...)
	for _, id := range ids {
		e.wantExpired(id, "an expired lease")
	}
}

// leasesExpireReopen requires that a lease stays expired after a restart, and that no id is granted again. The expired
// lease is the last one, so its id can't be derived from those that are left. The case accepts a restart that ends the
// other lease, as in a backend for one process.
func leasesExpireReopen(e *env) {
	lasting, ok := e.grant(longTTL)
	if !ok {
		return
	}
	last := &timedLease{ttl: 40 * time.Millisecond, since: time.Now()}
	last.id, _ = e.grant(last.ttl)
	for !last.expired {
		time.Sleep(last.ttl)
		e.checkLife(last)
	}

	e.reopen()
	e.wantExpired(last.id, "an expired lease")
	e.wantNotGrantedAgain(lasting, last.id)
	e.wantExpired(last.id, "an expired lease")
}

func (e *env) renew(l *timedLease) {
	e.Helper()
	begin := time.Now()
	switch err := kv.Leases(e.Backend).Renew(e.ctx, l.id); {
	case errors.Is(err, kv.ErrExpired):
		e.noteExpired(l)
	case err != nil:
		e.fail("Renew returns error %v", err)
	case l.expired:
		e.fail("Renew of an expired lease succeeds")
	default:
		l.since = begin
	}
}

// checkLife requires that a lease ends neither early nor very late.
func (e *env) checkLife(l *timedLease) {
	e.Helper()
	switch {
	case l.expired:
	case !e.alive(l.id):
		e.noteExpired(l)
	case time.Since(l.since) > 3*patience:
		e.fail("a lease of %v is still alive %v after it was granted or last renewed", l.ttl, 3*patience)
	}
}

func (e *env) noteExpired(l *timedLease) {
	e.Helper()
	if lasted := time.Since(l.since); lasted < l.ttl {
		e.fail("a lease of %v has expired %v after it was granted or last renewed", l.ttl, lasted.Round(time.Millisecond))
	}
	l.expired = true
}

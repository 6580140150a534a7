package kv

import (
	"context"
	"errors"
	"time"
)

// Lease identifies a lease of a [Leaser]. It is text of at most 64 bytes, and never empty.
type Lease string

// ErrExpired is returned by [Leaser].Renew for a lease that has expired or never existed.
var ErrExpired = errors.New("kv: lease expired")

// Leaser is an optional interface of a [Backend]: processes show each other that they are alive
// without writing records. Without it, each host of a cluster commits a heartbeat every second.
// Clause C21 of the contract applies to it.
//
// A Backend that wraps another one must pass on its leases, or all hosts fall back to heartbeats; see [Leases].
type Leaser interface {
	// Grant creates a lease that expires when it was not renewed for ttl. The error matches
	// [errors.ErrUnsupported] if the backend has no leases after all.
	Grant(ctx context.Context, ttl time.Duration) (Lease, error)

	// Renew starts the ttl of a lease again. The error matches [ErrExpired] if it is too late.
	Renew(ctx context.Context, l Lease) error

	// Alive reports whether a lease has not expired. Any process of the store may ask.
	Alive(ctx context.Context, l Lease) (bool, error)
}

// Leases returns b if it is a [Leaser], and otherwise one whose methods return
// [errors.ErrUnsupported].
func Leases(b Backend) Leaser {
	if leaser, ok := b.(Leaser); ok {
		return leaser
	}
	return noLeases{}
}

type noLeases struct{}

// Grant implements [Leaser].
func (noLeases) Grant(context.Context, time.Duration) (Lease, error) {
	return "", errors.ErrUnsupported
}

// Renew implements [Leaser].
func (noLeases) Renew(context.Context, Lease) error { return errors.ErrUnsupported }

// Alive implements [Leaser].
func (noLeases) Alive(context.Context, Lease) (bool, error) { return false, errors.ErrUnsupported }

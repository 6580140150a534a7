package hostcall

import "context"

type hostKey struct{}

// WithHost returns the context for the work of a host, which polls the backend outside of any operation. Only
// tracing reads the mark: module store/otel begins no trace for such a request.
func WithHost(ctx context.Context) context.Context { return context.WithValue(ctx, hostKey{}, true) }

// IsHost reports whether ctx is derived from one of [WithHost].
func IsHost(ctx context.Context) bool { return ctx.Value(hostKey{}) != nil }

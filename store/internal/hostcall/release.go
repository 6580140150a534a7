package hostcall

import "context"

type awaitStoppedKey struct{}

// WithAwaitStopped returns the context for a loop over Work that does not wait for its work at a Stop. Work
// calls await instead, before other hosts can get that work.
func WithAwaitStopped(ctx context.Context, await func()) context.Context {
	return context.WithValue(ctx, awaitStoppedKey{}, await)
}

// AwaitStopped calls the function of [WithAwaitStopped], if ctx has one.
func AwaitStopped(ctx context.Context) {
	if await, ok := ctx.Value(awaitStoppedKey{}).(func()); ok {
		await()
	}
}

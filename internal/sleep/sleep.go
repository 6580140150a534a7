// Package sleep waits for a time, or until a context is done.
//
// Released versions of the module store/pgstore must compile with this package, so the names that they use must stay.
package sleep

import (
	"context"
	"time"
)

// For waits for d, or until ctx is done. It returns the context's error.
func For(ctx context.Context, d time.Duration) error {
	if d <= 0 {
		return ctx.Err()
	}

	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
	return ctx.Err()
}

package kv

import "github.com/clusterlink-go/clusterlink/internal/lib/failure"

// Errors of a [Backend]. Implementations wrap them; callers match them with errors.Is.
var (
	// ErrConflict: a condition of the transaction was not met.
	ErrConflict = failure.ErrConflict
	// ErrTooLarge: the transaction or a value exceeds a limit.
	ErrTooLarge = failure.ErrTooLarge
	// ErrUnknownOutcome: the transaction may have been applied or not.
	ErrUnknownOutcome = failure.ErrUnknownOutcome
	// ErrMisuse: the call breaks a rule of Backend: an empty key, one key in two
	// operations, a limit that is not positive.
	ErrMisuse = failure.ErrMisuse
	// ErrCompacted: the revision asked for is no longer kept, or was never reached.
	ErrCompacted = failure.ErrCompacted
	// ErrClosed: the backend was closed.
	ErrClosed = failure.ErrClosed
	// ErrFailed: the backend can't recover, so every call and every running Watch fails until it is opened again. A host
	// then asks for a restart. An outage that can end by itself must not match it.
	ErrFailed = failure.ErrFailed
)

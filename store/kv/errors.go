package kv

import "errors"

// Errors of a [Backend]. Implementations wrap them; callers match them with errors.Is.
var (
	// ErrConflict: a condition of the transaction was not met.
	ErrConflict = errors.New("kv: conflict")
	// ErrTooLarge: the transaction or a value exceeds a limit.
	ErrTooLarge = errors.New("kv: too large")
	// ErrUnknownOutcome: the transaction may have been applied or not.
	ErrUnknownOutcome = errors.New("kv: unknown outcome")
	// ErrMisuse: the call breaks a rule of Backend: an empty key, one key in two
	// operations, a limit that is not positive.
	ErrMisuse = errors.New("kv: misuse")
	// ErrCompacted: the revision asked for is no longer kept, or was never reached.
	ErrCompacted = errors.New("kv: compacted")
	// ErrClosed: the backend was closed.
	ErrClosed = errors.New("kv: closed")
	// ErrFailed: the backend can't recover, so every call and every running Watch fails until it is opened again. A host
	// then asks for a restart. An outage that can end by itself must not match it.
	ErrFailed = errors.New("kv: failed until opened again")
)

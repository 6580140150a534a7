package shared

import (
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// ErrOvertaken is host.ErrOvertaken: the work is no longer due, which is no failure.
var ErrOvertaken = errors.New("host: the job is no longer due")

// MarkOvertaken replaces the errors by which the store rejects an outdated report.
func MarkOvertaken(err error) error {
	if errors.Is(err, kv.ErrConflict) || errors.Is(err, store.ErrLinkNotFound) || errors.Is(err, store.ErrMirrorNotFound) {
		return ErrOvertaken
	}
	return err
}

// IgnoreOvertaken returns err, or nil if it matches [ErrOvertaken].
func IgnoreOvertaken(err error) error {
	if errors.Is(err, ErrOvertaken) {
		return nil
	}
	return err
}

// UnlessDue turns the results of [seam.Store].Due into one error, which is nil if the duty is due.
func UnlessDue(due bool, err error) error {
	if err == nil && !due {
		return ErrOvertaken
	}
	return err
}

// StalledError is the error of host.Stalled: the work can't end until something else changes. The API shows it.
type StalledError struct {
	Reason link.TaskErrorCode
	Cause  error // may be nil
}

// Stalled returns a [StalledError].
func Stalled(reason link.TaskErrorCode, cause error) error {
	return &StalledError{Reason: reason, Cause: cause}
}

func (e *StalledError) Error() string { return withCause(string(e.Reason), e.Cause) }
func (e *StalledError) Unwrap() error { return e.Cause }

// Text returns the message that a task shows.
func (e *StalledError) Text() string {
	if e.Cause == nil {
		return string(e.Reason)
	}
	return e.Cause.Error()
}

// FailedError is the error of host.Failed: the source topic can never be copied.
type FailedError struct {
	Reason link.MirrorError
	Cause  error // may be nil
}

func (e *FailedError) Error() string { return withCause(string(e.Reason), e.Cause) }
func (e *FailedError) Unwrap() error { return e.Cause }

func withCause(reason string, cause error) string {
	if cause == nil {
		return reason
	}
	return fmt.Sprintf("%s: %v", reason, cause)
}

// HasReason reports whether an error is a [StalledError] or a [FailedError].
func HasReason(err error) bool {
	_, stalled := errors.AsType[*StalledError](err)
	_, failed := errors.AsType[*FailedError](err)
	return stalled || failed
}

// IsExpected reports whether an error only means that the work must wait.
func IsExpected(err error) bool {
	return !HasReason(err) && (errors.Is(err, store.ErrNotYet) || errors.Is(err, ErrOvertaken))
}

// IsPeerError reports whether an error only means that the other cluster does not answer, or rejects the login.
func IsPeerError(err error) bool {
	return !HasReason(err) && (errors.Is(err, store.ErrPeerUnreachable) || errors.Is(err, store.ErrPeerRefused))
}

package host

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
)

// encodableError is an error that is encoded in JSON as its text, for [Status].Ended. Status itself has no MarshalJSON,
// because a struct that embeds it would lose its other members.
type encodableError struct{ error }

func encodable(err error) error {
	if err == nil {
		return nil
	}
	return &encodableError{err}
}

func (e *encodableError) Unwrap() error { return e.error }

func (e *encodableError) MarshalText() ([]byte, error) { return []byte(e.Error()), nil }

// decodeError returns the error for a text that was decoded from JSON, or nil for null. The texts of
// [scheduler.ErrStuck], errEnding and errTaskInError become those errors again, because [Status.Liveness] and
// [Status.Err] look for them.
func decodeError(text *string) error {
	switch {
	case text == nil:
		return nil
	case *text == scheduler.ErrStuck.Error():
		return scheduler.ErrStuck
	}
	for _, known := range []error{errEnding, errTaskInError} {
		if rest, ok := strings.CutPrefix(*text, known.Error()); ok {
			return fmt.Errorf("%w%s", known, rest)
		}
	}
	return encodable(errors.New(*text))
}

// These types have the fields of Status and Failure without their methods, so that the JSON methods don't call
// themselves.
type (
	statusFields  Status
	failureFields Failure
)

// UnmarshalJSON decodes an encoded Status.
func (s *Status) UnmarshalJSON(data []byte) error {
	decoded := struct {
		*statusFields
		Ended *string
	}{statusFields: (*statusFields)(s)}
	if err := json.Unmarshal(data, &decoded); err != nil {
		return err
	}

	s.Ended = decodeError(decoded.Ended)
	return nil
}

// MarshalJSON encodes the fields by their names, and Err as its text.
func (f Failure) MarshalJSON() ([]byte, error) {
	f.Err = encodable(f.Err)
	return json.Marshal(failureFields(f))
}

// UnmarshalJSON decodes an encoded Failure.
func (f *Failure) UnmarshalJSON(data []byte) error {
	decoded := struct {
		*failureFields
		Err *string
	}{failureFields: (*failureFields)(f)}
	if err := json.Unmarshal(data, &decoded); err != nil {
		return err
	}

	f.Err = decodeError(decoded.Err)
	return nil
}

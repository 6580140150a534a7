package clustertest

import (
	"errors"

	"github.com/clusterlink-go/clusterlink/link"
)

// Code returns an error that makes a code of the API show: a [link.TaskErrorCode] for a
// task, or for a duty, whose mirror topic then does not advance; a [link.LinkError]
// for a probe; a [link.MirrorError] for a fetch, whose mirror topic then fails.
//
// Set the fault's On.What to that action, because another one can use the fault up. For a MirrorError, the default is
// "fetch", unless the fault has an On.Actor, an On.When or a Count of -1.
func Code[T link.TaskErrorCode | link.LinkError | link.MirrorError](code T) error {
	switch c := any(code).(type) {
	case link.TaskErrorCode:
		return &codeError{task: c}
	case link.LinkError:
		return &codeError{link: c}
	case link.MirrorError:
		return &codeError{mirror: c}
	}
	return nil
}

// codeError carries a code of the API.
type codeError struct {
	task   link.TaskErrorCode
	link   link.LinkError
	mirror link.MirrorError
	// message is for people.
	message string
}

func (e *codeError) Error() string {
	return "clustertest: " + string(e.task) + string(e.link) + string(e.mirror)
}

// codeOf returns the code in an error, the zero value if there is none.
func codeOf(err error) codeError {
	if coded, ok := errors.AsType[*codeError](err); ok {
		return *coded
	}
	return codeError{}
}

// faultError marks an error that a fault made, so that a cluster that meets it in its
// own work tries again later.
type faultError struct{ err error }

func (e *faultError) Error() string { return e.err.Error() }

func (e *faultError) Unwrap() error { return e.err }

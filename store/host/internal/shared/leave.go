package shared

import (
	"errors"
	"time"
)

// Left is a call for which its caller no longer waits. It is closed when the call has returned, and nil means none.
type Left <-chan struct{}

// IsRunning reports whether the call has not returned, so that it must not be begun again.
func (l Left) IsRunning() bool {
	select {
	case <-l:
		return false
	default:
		return l != nil
	}
}

// Leaving says when [CallOrLeave] stops waiting for a call.
type Leaving struct {
	// Go starts the goroutine of the call.
	Go func(func())
	// Check is called after First, and then once in each Period. It returns an error to leave the call. returned is closed
	// when the call has returned.
	Check         func(returned <-chan struct{}) error
	First, Period time.Duration
	// From delays the beginning of First until it is closed. It may be nil.
	From <-chan struct{}
}

var errCallEnded = errors.New("host: the call has ended its goroutine")

// CallOrLeave returns the result of a call that may ignore its context, or the error of l.Check while the call goes on.
func CallOrLeave[T any](l Leaving, call func() (T, error)) (zero T, _ error) {
	var result T
	err, returned := errCallEnded, make(chan struct{})
	l.Go(func() {
		defer close(returned)
		result, err = call()
	})

	if l.From != nil {
		select {
		case <-returned:
			return result, err
		case <-l.From:
		}
	}
	for wait := l.First; ; wait = l.Period {
		select {
		case <-returned:
			return result, err
		case <-time.After(wait):
		}
		if err := l.Check(returned); err != nil {
			return zero, err
		}
	}
}

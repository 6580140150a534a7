package fsm

import (
	"cmp"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/failure"
	"github.com/clusterlink-go/clusterlink/link"
)

// ErrRejected matches every [*TransitionError].
var ErrRejected = failure.ErrRejected

// Verdict is the effect of an event: the [Outcome] that applies and, for a rejection,
// the facts that caused it. The zero Verdict is invalid. It is a comparable value.
type Verdict struct {
	Outcome
	// Missing are the facts that would have to be true for the event to be accepted, and InTheWay are the facts that would
	// have to be false. Both are empty if the state alone rejects the event. While a verb is under way, both omit the facts
	// that matter only for other verbs.
	Missing, InTheWay Facts
}

// Accepted reports whether the event was accepted or a no-op. Only the verdict [Accept] can change the state.
func (v Verdict) Accepted() bool { return v.Verdict == Accept || v.Verdict == Noop }

// Message returns the service's answer to a rejected verb, with the names filled in, or
// a text of this project if that answer is unknown. It is empty for an accepted event.
func (v Verdict) Message(topic, linkName string) string {
	return withNames(v.text(), topic, linkName)
}

func withNames(text, topic, linkName string) string {
	return strings.NewReplacer("{topic}", topic, "{link}", linkName).Replace(text)
}

func (v Verdict) text() string { return cmp.Or(v.Text, words(v.Code, v.To)) }

// Reasons lists why an event was rejected, one fact each.
func (v Verdict) Reasons() []string {
	var reasons []string
	for _, name := range v.Missing.Names() {
		reasons = append(reasons, "not "+name)
	}
	return append(reasons, v.InTheWay.Names()...)
}

// Err returns a [*TransitionError] if the event was rejected, and nil otherwise. t is
// the table that the verdict is from.
func (v Verdict) Err(t *Table, event Event) error {
	if v.Accepted() {
		return nil
	}
	return &TransitionError{
		Machine: t.name, State: v.To, Event: event,
		Code: v.Code, Text: v.text(), Legal: t.Legal(v.To), Reasons: v.Reasons(),
	}
}

// TransitionError reports that an event was rejected. Find it with errors.As, and then compare its Code, or call
// [TransitionError.Answer] for the response of the API. It matches [ErrRejected]. Its slices belong to the caller.
type TransitionError struct {
	Machine string
	State   State
	Event   Event
	// Code is stable; Text is not, and may contain {topic} and {link}, which
	// [TransitionError.Message] replaces by the names.
	Code link.Code
	Text string
	// Legal are the events that can be accepted in State.
	Legal []Event
	// Reasons name the facts that caused the rejection.
	Reasons []string
}

// Error returns machine, event, state, code and reasons in one line.
func (e *TransitionError) Error() string {
	state := cmp.Or(string(e.State), "the zero state")
	text := "fsm: " + e.Machine + ": " + string(e.Event) + " in " + state + ": " + string(e.Code)
	if e.State == "" && e.Code == codes.UnknownState && e.Text != "" {
		text += ": " + e.Text
	}
	if len(e.Reasons) > 0 {
		text += " (" + strings.Join(e.Reasons, ", ") + ")"
	}
	return text
}

// Is reports whether target is [ErrRejected], or a *TransitionError with the same code
// whose Machine, State and Event are empty or the same.
func (e *TransitionError) Is(target error) bool {
	if target == ErrRejected {
		return true
	}
	t, ok := target.(*TransitionError)
	return ok && t.Code == e.Code &&
		(t.Machine == "" || t.Machine == e.Machine) &&
		(t.State == "" || t.State == e.State) &&
		(t.Event == "" || t.Event == e.Event)
}

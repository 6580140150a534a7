package fsm

import (
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestEachCodeHasAnAnswer(t *testing.T) {
	for _, code := range Codes() {
		if _, ok := answers[code]; !ok {
			t.Errorf("no row for the rejection %s", code)
		}
	}
	if len(answers) != len(Codes()) {
		t.Errorf("%d rows for %d codes", len(answers), len(Codes()))
	}
}

func TestAnswerOfARejection(t *testing.T) {
	for _, c := range []struct {
		from    link.MirrorStatus
		event   Event
		want    answer
		message string
	}{
		{"STOPPED", EventPromote, answer{400, 400, false}, "Topic 'orders' has already stopped its mirror from 'dr'"},
		{"ACTIVE", EventCreate, answer{400, 40002, false}, "Topic 'orders' already exists."},
		{Regular, EventPause, answer{404, 404, false}, "Topic 'orders' is not a mirror of 'dr'."},
		{"PENDING_MIRROR", EventFailover, answer{400, 400, true}, "Topic 'orders' is being reversed, and is the source. " +
			"Pause the mirror topic on the other cluster, which makes this one writable. If that cluster stays down, only deleting the link here with force helps."},
		{"PENDING_SYNCHRONIZE", EventFailover, answer{400, 400, true}, "Mirror topic 'orders' is being reversed. " +
			"Pause the mirror topic once it shows why it waits, and then fail it over. On its source, only deleting the link with force helps."},
	} {
		_, verdict := StepMirror(LikelyState(c.from), MirrorEvent{Name: c.event}, SafePolicy())
		rejected, ok := errors.AsType[*TransitionError](verdict.Err(Mirror(), c.event))
		if !ok {
			t.Fatalf("%s in %s is accepted", c.event, c.from)
		}
		status, body := rejected.Answer("orders", "dr")
		if got := (answer{status, body.ErrorCode, rejected.Retryable()}); got != c.want || body.Message != c.message {
			t.Errorf("%s in %s is answered by %v %q, want %v %q", c.event, c.from, got, body.Message, c.want, c.message)
		}
	}

	if status, body := (&TransitionError{Code: "not-approved"}).Answer("", ""); status != 400 || body.ErrorCode != 400 {
		t.Errorf("an unknown code is answered by %d and %d, want 400 twice", status, body.ErrorCode)
	}
}

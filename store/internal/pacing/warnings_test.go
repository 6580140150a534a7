package pacing_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

func TestOneWarningForEachSubjectAndPeriod(t *testing.T) {
	var w pacing.Warnings
	for _, step := range []struct {
		second  int64
		subject string
		want    bool
	}{{0, "a", true}, {0, "a", false}, {30, "b", true}, {59, "a", false}, {60, "a", true}, {61, "b", true}, {119, "b", false}} {
		if got := w.Allow(step.subject, time.Unix(step.second, 0)); got != step.want {
			t.Errorf("%q at second %d: %v", step.subject, step.second, got)
		}
	}
}

func TestAllowOnceCountsEachSubject(t *testing.T) {
	var w pacing.Warnings
	got := [...]bool{w.AllowOnce("a"), w.AllowOnce("a"), w.AllowOnce("b"), w.AllowOnce("a")}
	if want := [...]bool{true, false, true, false}; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

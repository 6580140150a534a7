package pacing_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

func TestACauseHasNoTopicAndNoNumbers(t *testing.T) {
	for _, c := range []struct {
		text, topic string
		want        pacing.Cause
	}{
		{"read /orders-3/17.log: I/O error", "orders", "read //.log: I/O error"},
		{`topic "t" is not there`, "t", `topic "" is not there`},
		{"request 3f2a9c1e-beef-4d0a-9c1e-0a1b2c3d4e5f: read-only", "", "request : read-only"},
		{"port 5432", "", "port "},
	} {
		if got := pacing.CauseOf(errors.New(c.text), c.topic); got != c.want {
			t.Errorf("the cause of %q is %q, want %q", c.text, got, c.want)
		}
	}
}

func TestWarningsOfAnHour(t *testing.T) {
	for name, c := range map[string]struct {
		subjects, causes int
		recovers         bool
		want             int
	}{
		"one cause":                   {subjects: 1, causes: 1, want: 4},
		"two causes":                  {subjects: 1, causes: 2, want: 8},
		"ten subjects":                {subjects: 10, causes: 1, want: 40},
		"each text is new":            {subjects: 1, causes: 3600, want: 20},
		"a cause that comes and goes": {subjects: 1, causes: 1, recovers: true, want: 20},
	} {
		t.Run(name, func(t *testing.T) {
			var limit pacing.Causes[int]
			got := 0
			for i := range 3600 {
				if limit.Allow(i%c.subjects, pacing.Cause(fmt.Sprint(i%c.causes)), time.Unix(int64(i), 0)) {
					got++
				}
				if c.recovers {
					limit.NoteRecovery(0)
				}
			}
			if got != c.want {
				t.Errorf("an error each second has %d warnings, want %d", got, c.want)
			}
		})
	}
}

package backoff_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/backoff"
)

func TestPatienceFollowsTheAnswers(t *testing.T) {
	for _, c := range []struct {
		name    string
		answers []time.Duration
		want    time.Duration
	}{
		{"no answer yet", nil, 0},
		{"the server has become slow", []time.Duration{1, 1, 1, 50, 60}, 200},
		{"it is quick again", []time.Duration{50, 50, 50, 1, 2}, 8},
		{"one slow answer", []time.Duration{1, 2, 50}, 8},
		{"one quick answer", []time.Duration{50, 60, 1}, 200},
	} {
		t.Run(c.name, func(t *testing.T) {
			var a backoff.Answers
			for _, took := range c.answers {
				a.Note(took)
			}
			if got := a.Patience(); got != c.want {
				t.Errorf("after the answers %v, the patience is %v, want %v", c.answers, got, c.want)
			}
		})
	}
}

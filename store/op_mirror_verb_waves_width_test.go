package store

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

// The peer's timeout is 10 seconds, so a wave should last for 5.
func TestWidthOfTheNextWave(t *testing.T) {
	type wave struct {
		lasts           time.Duration
		calls, failures int
	}
	for name, c := range map[string]struct {
		waves []wave
		want  int
	}{
		"as many as fit":                      {[]wave{{time.Second, 16, 0}}, 80},
		"at most a group":                     {[]wave{{0, 16, 0}}, 512},
		"a small wave in time keeps it":       {[]wave{{5 * time.Second, 4, 0}}, 16},
		"a slow wave limits it":               {[]wave{{6 * time.Second, 4, 0}}, 4},
		"half of the answers after a failure": {[]wave{{time.Second, 16, 4}}, 6},
		"at least one":                        {[]wave{{time.Second, 16, 16}}, 1},
		"it only doubles after a failure":     {[]wave{{time.Second, 16, 4}, {time.Second, 6, 0}}, 12},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWaves(10 * time.Second)
				for _, next := range c.waves {
					verbs := make([]*topicVerb, next.calls)
					for i := range verbs {
						verbs[i] = &topicVerb{}
					}
					for _, v := range verbs[:next.failures] {
						v.peerErr = ErrPeerUnreachable
					}
					w.run(verbs, func(*topicVerb) { time.Sleep(next.lasts) })
				}
				if w.width != c.want {
					t.Errorf("the width is %d, want %d", w.width, c.want)
				}
			})
		})
	}
}

func TestOnlyAWaveWithoutAnswersShowsASilentPeer(t *testing.T) {
	type result struct {
		calls  int64
		silent bool
	}
	timeout := errors.Join(ErrPeerUnreachable, hostcall.ErrPeerSilent)
	for name, c := range map[string]struct {
		answers []error
		want    result
	}{
		"a single call is not repeated":    {[]error{timeout}, result{1, true}},
		"one of several is repeated alone": {[]error{timeout, timeout}, result{3, true}},
		"another topic has an answer":      {[]error{timeout, nil}, result{3, false}},
		"a quick failure":                  {[]error{ErrPeerUnreachable}, result{1, false}},
	} {
		t.Run(name, func(t *testing.T) {
			var verbs []*topicVerb
			for _, err := range c.answers {
				verbs = append(verbs, &topicVerb{verbAttempt: verbAttempt{peerErr: err}})
			}
			var calls atomic.Int64
			w := newWaves(time.Hour)
			w.runAll(t.Context(), verbs, func(*topicVerb) { calls.Add(1) })
			wantSame(t, "result", result{calls.Load(), w.peerSilent}, c.want)
		})
	}
}

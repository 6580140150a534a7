package store

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// firstWave is the number of concurrent calls with which a request begins.
const firstWave = 16

// waves makes the calls of the peer for one request, in waves of concurrent calls. The transport may serve one call at a
// time, and the timeout of a call also runs while it waits. So each wave is only as wide as the last one has shown to be
// safe, and only the failure of a call that ran alone counts.
type waves struct {
	// budget is how long a wave should last.
	budget time.Duration
	width  int
	// hasFailed is set once a call has got no answer. The width then at most doubles.
	hasFailed bool
	// peerSilent is set if the peer has stopped answering. It is not asked about further topics.
	peerSilent bool
}

func newWaves(peerTimeout time.Duration) waves {
	return waves{budget: peerTimeout / 2, width: firstWave}
}

// runAll calls ask, which sets peerErr, until each topic has an answer or a failure that counts.
func (w *waves) runAll(ctx context.Context, verbs []*topicVerb, ask func(*topicVerb)) {
	for len(verbs) > 0 && !w.peerSilent && ctx.Err() == nil {
		wave := verbs[:min(w.width, len(verbs))]
		verbs = verbs[len(wave):]
		failed := w.run(wave, ask)
		if len(failed) == 0 {
			continue
		}

		alone := failed[0]
		if len(wave) > 1 {
			ask(alone)
		}
		w.peerSilent = len(failed) == len(wave) && errors.Is(alone.peerErr, hostcall.ErrPeerSilent)
		verbs = slices.Concat(failed[1:], verbs)
	}

	for _, v := range verbs {
		v.peerErr = peerError(ctx, hostcall.ErrPeerSilent)
	}
}

// run makes one wave, and sets the width of the next. It returns the topics without an answer.
func (w *waves) run(wave []*topicVerb, ask func(*topicVerb)) (failed []*topicVerb) {
	began := realNow()
	pacing.Concurrently(wave, ask)
	took := max(realNow().Sub(began), time.Microsecond)

	for _, v := range wave {
		if isUnanswered(v.peerErr) {
			failed = append(failed, v)
		}
	}
	answered := len(wave) - len(failed)
	fitting := int(min(float64(answered)*float64(w.budget)/float64(took), maxGroupSize))

	switch {
	case len(failed) > 0:
		w.hasFailed = true
		w.width = answered / 2
	case took > w.budget:
		w.width = answered
	case w.hasFailed:
		w.width = max(w.width, min(fitting, 2*answered))
	default:
		w.width = max(w.width, fitting)
	}
	w.width = max(w.width, 1)
	return failed
}

// isUnanswered reports whether an error of a call of the peer may be due to the load on the transport.
func isUnanswered(err error) bool {
	return errors.Is(err, ErrPeerUnreachable)
}

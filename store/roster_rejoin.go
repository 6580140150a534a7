package store

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
)

// A host that joins gets shares from the others, and their work rests for some seconds when it loses its
// membership. So a host that is likely to lose it stays out, for as long as another one does the work.
const (
	// slowRead is the round trip from which on a membership can't be kept: a confirmation counts from its
	// begin, so two of them must fit into leaseTimeout.
	slowRead = leaseTimeout / 2
	// shortStay is the age below which a lost membership counts as one that the host could not keep.
	shortStay = time.Minute
	// maxAbsence limits the pause after such memberships, which doubles with each.
	maxAbsence = 32 * time.Second
)

var errStaysOut = errors.New("store: this host leaves the work to the others, because its calls to the backend are too slow or keep failing")

// noteLoss records that a membership has been lost after it lasted for a time.
func (id *identity) noteLoss(lasted time.Duration) {
	if lasted >= shortStay {
		id.nextAbsence = 0
	}
	id.absentUntil = realNow().Add(id.nextAbsence)
	id.nextAbsence = min(max(2*id.nextAbsence, 2*confirmInterval), maxAbsence)
}

// awaitFitness returns when the host is likely to keep a membership, or when no other host is alive.
func (w *worker) awaitFitness(ctx context.Context) error {
	for waited := false; ; waited = true {
		out, err := w.mustStayOut(ctx)
		if err != nil || !out {
			return err
		}

		if !waited {
			w.c.noteOutage(errStaysOut)
			w.c.warnOfHost(ctx, "the host waits before it joins the others", errStaysOut)
		}
		sleep.For(ctx, confirmInterval)
	}
}

func (w *worker) mustStayOut(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, 6*callTimeout)
	defer cancel()

	p, err := w.c.readPresence(ctx)
	if err != nil {
		return false, err
	}
	if p.ended.Sub(p.began) < slowRead && !p.ended.Before(w.identity.absentUntil) {
		return false, nil
	}

	maps.DeleteFunc(p.hosts, func(name string, _ hostRecord) bool { return name == w.c.opts.Host })
	return w.c.anyHostAlive(ctx, p)
}

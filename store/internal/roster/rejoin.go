package roster

import (
	"context"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store/internal/backoff"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// A host that joins gets shares from the others, and their work rests for some seconds when it loses its
// membership. So a host that is likely to lose it stays out, for as long as another one does the work.
const (
	// slowRead is the round trip from which on a membership can't be kept: a confirmation counts from its
	// begin, so two of them must fit into pacing.LeaseTimeout.
	slowRead = pacing.LeaseTimeout / 2
	// shortStay is the age below which a lost membership counts as one that the host could not keep.
	shortStay = time.Minute
)

// absences are the pauses after such memberships. The first loss in a row has none.
var absences = backoff.Doubling{First: 2 * pacing.ConfirmInterval, Longest: 32 * time.Second}

var errStaysOut = errors.New("store: this host leaves the work to the others, because its calls to the backend are too slow or keep failing")

// NoteLoss records that a membership has been lost after it lasted for a time.
func (id *Identity) NoteLoss(lasted time.Duration) {
	if lasted >= shortStay {
		id.losses = 0
	}
	id.lostAt, id.absence = time.Now(), absences.After(id.losses)
	id.losses++
}

// AwaitFitness returns when the host is likely to keep a membership, or when no other host is alive. If it has
// to wait, it first calls waits.
func (r *Roster) AwaitFitness(ctx context.Context, id *Identity, waits func(why error)) error {
	for waited := false; ; waited = true {
		out, err := r.mustStayOut(ctx, id)
		if err != nil || !out {
			return err
		}

		if !waited {
			waits(errStaysOut)
			r.cfg.Warn(ctx, "the host waits before it joins the others", errStaysOut)
		}
		sleep.For(ctx, pacing.ConfirmInterval)
	}
}

func (r *Roster) mustStayOut(ctx context.Context, id *Identity) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, 6*CallTimeout)
	defer cancel()

	p, err := r.readPresence(ctx)
	if err != nil {
		return false, err
	}
	// If no other host has evicted this one by now, the backend was down for them too.
	wasOutage := p.table.Hosts[r.cfg.Host] == id.process && p.began.Sub(id.lostAt) >= pacing.EvictAfter
	if p.ended.Sub(p.began) < slowRead && (wasOutage || p.ended.Sub(id.lostAt) >= id.absence) {
		return false, nil
	}

	delete(p.hosts, r.cfg.Host)
	return r.anyAliveIn(ctx, p)
}

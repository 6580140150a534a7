package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
	"github.com/clusterlink-go/clusterlink/store/internal/roster"
)

// A membership needs only reads and a lease, and these go on while a database is full, a row is locked or a sync hangs.
// So when a commit has gone wrong, the host tries commits of its own, which no caller can spoil or cancel.
const (
	// slowCommit is the time after which a commit counts as hanging. It is also the time between the host's tries.
	slowCommit = 10 * time.Second
	// commitOutageAfter is how long the tries must fail before [hostSeam.WorkOutage] shows them.
	commitOutageAfter = 30 * time.Second
)

var (
	errNoCommits   = errors.New("store: the backend stores no change, so no verb can be accepted or end")
	errCommitHangs = errors.New("a commit has had no answer for 10 seconds")
)

// tryCommits writes the host's record after each commit that has gone wrong, until that works. It returns when ctx is done.
func (w *worker) tryCommits(ctx context.Context, member *roster.Membership) {
	w.c.failedTries.Store(nil) // to join was a commit
	for ctx.Err() == nil {
		if w.c.doubtsCommits.Swap(false) || w.c.failedTries.Load() != nil {
			w.tryCommit(ctx, member)
		} else {
			sleep.For(ctx, pacing.ConfirmInterval)
		}
	}
}

// tryCommit writes the host's record once, and returns when the next try may begin.
func (w *worker) tryCommit(ctx context.Context, member *roster.Membership) {
	turn, cancel := context.WithTimeout(ctx, slowCommit)
	defer cancel()

	earlier := w.c.failedTries.Load()
	tries := outage{since: realNow(), cause: fmt.Errorf("%w: %w", errNoCommits, errCommitHangs)}
	if earlier != nil {
		tries = *earlier
	}
	w.c.failedTries.Store(new(tries)) // the backend may never return

	err := member.WriteRecord(turn)
	switch {
	case ctx.Err() != nil:
		return
	case err == nil:
		w.c.failedTries.Store(nil)
		if earlier != nil {
			w.c.logEndOfOutage(ctx, "the host can write to the store again", earlier)
		}
	default:
		if turn.Err() != nil {
			err = fmt.Errorf("%w: %v", errCommitHangs, err)
		}
		tries.cause = fmt.Errorf("%w: %w", errNoCommits, err)
		w.c.failedTries.Store(&tries)
		if earlier == nil {
			w.c.warnOfHost(ctx, "the host could not write to the store, and tries again every 10 seconds", err)
		}
	}
	<-turn.Done()
}

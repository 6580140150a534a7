package hosttest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

// copyRound is a call of Fetch that the kit makes and watches. It is canceled when the server calls CheckSource for the
// second time, so all that it appends follows from one check. The server may make the calls in any goroutine.
type copyRound struct {
	// inSourceCheck, unless nil, is called within the first CheckSource. inDutyCheck is called within each check of the
	// duty after that, with its number from 1 on. Both may wait.
	inSourceCheck func()
	inDutyCheck   func(number int)

	cancel context.CancelFunc
	// ended is closed when Fetch has returned.
	ended chan struct{}

	mu sync.Mutex
	// source is nil until CheckSource is called.
	source     *hostcall.SourceCheck
	dutyChecks int
	// checkedAgain is set by the second CheckSource, and panicked by a panic of Fetch.
	checkedAgain bool
	panicked     any
}

// ChecksSource implements [hostcall.Probe].
func (r *copyRound) ChecksSource(c hostcall.SourceCheck) {
	r.mu.Lock()
	isFirst := r.source == nil
	if isFirst {
		r.source = &c
	}
	r.checkedAgain = !isFirst
	r.mu.Unlock()

	switch {
	case !isFirst:
		r.cancel()
	case r.inSourceCheck != nil:
		r.inSourceCheck()
	}
}

// ChecksDuty implements [hostcall.Probe].
func (r *copyRound) ChecksDuty() {
	r.mu.Lock()
	counts := r.source != nil && !r.checkedAgain
	if counts {
		r.dutyChecks++
	}
	number := r.dutyChecks
	r.mu.Unlock()

	if counts && r.inDutyCheck != nil {
		r.inDutyCheck(number)
	}
}

// seen returns the first check of the source, nil if there was none, and whether a second one has followed.
func (r *copyRound) seen() (source *hostcall.SourceCheck, checkedAgain bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.source, r.checkedAgain
}

// begin starts a round for a topic whose Fetch is skipped. The caller must call [topic.end].
func (t *topic) begin(ctx context.Context, r *copyRound) error {
	if err := t.awaitSkippedFetch(ctx); err != nil {
		return err
	}

	job := t.calls().jobOf(fsm.Fetch)
	ctx, r.cancel = context.WithCancel(hostcall.WithProbe(ctx, r))
	r.ended = make(chan struct{})
	go func() {
		defer close(r.ended)
		defer func() { r.panicked = recover() }()
		t.call(ctx, job) // only its effect on the log counts
	}()
	return nil
}

// end cancels a round, and waits for it.
func (t *topic) end(r *copyRound) error {
	r.cancel()
	switch {
	case !happens(time.After(t.Timeout), r.ended):
		return errors.New("a call of Fetch does not return when its context is done")
	case r.panicked != nil:
		return fmt.Errorf("Fetch panics: %v", r.panicked)
	}
	return nil
}

// reaches reports whether the topic gets so many records before a round has ended. It gives up sooner on a round that has
// not called CheckSource: the server may let it wait for another one.
func (t *topic) reaches(ctx context.Context, r *copyRound, end int64) bool {
	began := time.Now()
	for pause := time.Millisecond; ; pause = min(2*pause, 20*time.Millisecond) {
		hasEnded := happens(time.After(pause), r.ended)
		if t.firstEnd(ctx) >= end {
			return true
		}

		patience := 10 * t.Quiet
		if checked, _ := r.seen(); checked == nil {
			patience = 3 * t.Quiet
		}
		if hasEnded || time.Since(began) > patience || ctx.Err() != nil {
			return false
		}
	}
}

// comesTo reports whether a round comes to an event before it has ended.
func (t *topic) comesTo(r *copyRound, event <-chan struct{}) bool {
	select {
	case <-event:
		return true
	case <-r.ended:
	case <-time.After(5 * t.Quiet):
	}
	return false
}

// firstEnd returns the end of the first partition, or a negative number if Topic does not tell it now.
func (t *topic) firstEnd(ctx context.Context) int64 { return log{topic: t}.endOrUnknown(ctx) }

// play does a round until it ends or the topic has so many records. It returns their growth.
func (t *topic) play(ctx context.Context, r *copyRound, end int64) (growth int64, err error) {
	before := t.firstEnd(ctx)
	if err := t.begin(ctx, r); err != nil {
		return 0, err
	}
	t.reaches(ctx, r, end)
	if err := t.end(r); err != nil || before < 0 {
		return 0, err
	}
	return max(t.firstEnd(ctx)-before, 0), nil
}

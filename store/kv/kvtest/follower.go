package kvtest

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sort"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// follower is a watch that runs beside a case, and is compared with its ledger.
type follower struct {
	l      *ledger
	prefix string
	from   kv.Revision
	cancel context.CancelFunc

	// yielded is closed at the end of the watch, after err is set.
	yielded chan kv.Change
	err     error

	// next is the index of the first change in the ledger that was not compared yet.
	next int
	seen int
}

// How many changes the consumer of a follower takes before the case compares them. Then it blocks.
const (
	slowConsumer  = 0
	quickConsumer = 1 << 10
)

// startWatch begins a watch, which runs until it is stopped or the case ends.
func (l *ledger) startWatch(prefix string, from kv.Revision, consumer int) *follower {
	ctx, cancel := context.WithCancel(l.ctx)
	f := &follower{l: l, prefix: prefix, from: from, cancel: cancel, yielded: make(chan kv.Change, consumer)}
	f.next = sort.Search(len(l.changes), func(i int) bool { return l.changes[i].Revision > from })

	backend := l.Backend
	go func() {
		defer close(f.yielded)
		f.err = safely(func() error { return f.consume(ctx, backend.Watch(ctx, prefix, from)) })
	}()
	l.Cleanup(func() { f.end() })
	return f
}

// consume returns the error of the watch.
func (f *follower) consume(ctx context.Context, changes iter.Seq2[kv.Change, error]) (failure error) {
	for c, err := range changes {
		switch {
		case failure != nil:
			return fmt.Errorf("it goes on after the error %q", failure.Error())
		case err != nil:
			failure = err
			continue
		}
		select {
		case f.yielded <- c:
		case <-ctx.Done():
			return nil
		}
	}
	return failure
}

func (f *follower) String() string { return fmt.Sprintf("Watch(%s, %d)", quote(f.prefix), f.from) }

var errEnded = errors.New("it ends without an error, though its context is not done")

// receive returns the next change, or why there is none.
func (f *follower) receive() (kv.Change, error) {
	select {
	case c, ok := <-f.yielded:
		switch {
		case ok:
			return c, nil
		case f.err != nil:
			return c, f.err
		}
		return c, errEnded
	case <-time.After(f.l.patience()):
		f.l.impatient.Store(true)
		return kv.Change{}, errPatience
	}
}

// compare requires that the watch yields the changes of the ledger so far. It returns the error that ends it before.
// A failure names the alternative, if there is one.
func (f *follower) compare(alternative string) error {
	f.l.Helper()
	for ; f.next < len(f.l.changes); f.next++ {
		want := f.l.changes[f.next]
		if want.Revision <= f.from || !strings.HasPrefix(want.Key, f.prefix) {
			continue
		}
		got, err := f.receive()
		if err != nil {
			return fmt.Errorf("%s does not yield %s as change %d: %w", f, changeText(want), f.seen+1, err)
		}
		f.seen++
		if d := changeDifference(got, want); d != "" {
			f.l.fail("%s yields as change %d %s%s", f, f.seen, d, alternative)
		}
	}
	return nil
}

// wantChanges is compare for a watch that must not end, unless its backlog is too long for the backend.
func (f *follower) wantChanges() {
	f.l.Helper()
	if err := f.compare(""); err != nil && !f.l.mayBeCompacted(err) {
		f.l.fail("%v", err)
	}
}

// wantChangesOrCompacted is compare for a watch whose changes need not be kept.
func (f *follower) wantChangesOrCompacted() {
	f.l.Helper()
	if err := f.compare(", or ErrCompacted if that is no longer kept"); err != nil && !errors.Is(err, kv.ErrCompacted) {
		f.l.fail("%v", err)
	}
}

// end cancels the watch, and reports whether it has ended in time.
func (f *follower) end() bool {
	f.cancel()
	for {
		if _, err := f.receive(); err != nil {
			return !errors.Is(err, errPatience)
		}
	}
}

// stop requires that the watch ends when its context is done.
func (f *follower) stop() {
	f.l.Helper()
	if !f.end() {
		f.l.fail("%s does not end when its context is done", f)
	}
}

// startWatches begins a watch for each prefix.
func (l *ledger) startWatches(prefixes []string, from kv.Revision, consumer int) []*follower {
	var followers []*follower
	for _, prefix := range prefixes {
		followers = append(followers, l.startWatch(prefix, from, consumer))
	}
	return followers
}

// wantChangesOf checks each watch.
func (l *ledger) wantChangesOf(followers []*follower) {
	l.Helper()
	for _, f := range followers {
		f.wantChanges()
	}
}

// wantLastChanges checks each watch, and stops it.
func (l *ledger) wantLastChanges(followers ...*follower) {
	l.Helper()
	for _, f := range followers {
		f.wantChanges()
		f.stop()
	}
}

package hosttest

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"
)

type check struct {
	name string
	turn turn
	run  func(context.Context, *pair) error
}

// turn says when a check runs. Most of its time is spent waiting, so checks that don't disturb each other share two servers.
type turn int

const (
	// first checks run at the same time.
	first turn = iota
	// waiting checks begin with the first ones, and wait for seconds. They go on during the heavy ones.
	waiting
	// heavy checks follow the first ones, one by one: their load would make a right server late for the others.
	heavy
	// alone checks block or cut off a whole server, so each has its own two.
	alone
)

// runAll calls report for each check, with a function that runs it. Only two servers are open at a time. The error is a
// fault of the shared servers that no check has seen.
func runAll(ctx context.Context, open Open, opts *Options, list []check, report func(name string, run func() error)) error {
	for _, c := range list {
		if c.turn == alone {
			report(c.name, func() error { return c.runOn(ctx, open, opts) })
		}
	}

	s := newSession(open, opts)
	run := func(c check) { report(c.name, func() error { return s.run(ctx, c) }) }
	var firsts, rest sync.WaitGroup
	for _, c := range list {
		switch c.turn {
		case first:
			firsts.Go(func() { run(c) })
		case waiting:
			rest.Go(func() { run(c) })
		}
	}
	firsts.Wait()

	for _, c := range list {
		if c.turn == heavy {
			run(c)
		}
	}
	rest.Wait()
	return s.close()
}

// runOn runs a check on servers of its own.
func (c check) runOn(ctx context.Context, open Open, opts *Options) error {
	s := newSession(open, opts)
	err := s.run(ctx, c)
	return cmp.Or(err, s.close())
}

// session is two servers with their hosts. The first check starts them.
type session struct {
	open Open
	opts Options

	// lock guards the other fields. It is no mutex, because virtual time stands still while a goroutine waits for one.
	lock   chan struct{}
	pair   *pair
	err    error
	failed bool
	// running is done after a fault that belongs to no single check.
	running context.Context
	stop    func() error
}

func newSession(open Open, opts *Options) *session {
	s := &session{open: open, opts: *cmp.Or(opts, &Options{}), lock: make(chan struct{}, 1)}
	if open == nil || s.opts.Timeout < 0 || s.opts.Quiet < 0 {
		s.err = errors.New("hosttest: Open is nil, or an option is negative")
	}
	s.opts.Timeout = cmp.Or(s.opts.Timeout, 30*time.Second)
	s.opts.Quiet = cmp.Or(s.opts.Quiet, 300*time.Millisecond)
	return s
}

func (s *session) locked(do func()) {
	s.lock <- struct{}{}
	defer func() { <-s.lock }()
	do()
}

// errPassed ends the context of a check that has found nothing.
var errPassed = errors.New("hosttest: the check is over")

func (s *session) start(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	p, err := openPair(ctx, s.open, s.opts)
	if err != nil {
		cancel()
		return err
	}

	running, abort := context.WithCancelCause(ctx)
	stopHosts := p.start(ctx, abort)
	s.pair, s.running = p, running
	s.stop = func() error {
		defer cancel()
		abort(errPassed)
		stopErr := stopHosts()
		if err := context.Cause(running); err != errPassed {
			return err
		}
		return stopErr
	}
	return p.runUnlessStuck(running, p.chooseTail)
}

func (s *session) run(ctx context.Context, c check) (err error) {
	s.locked(func() {
		if s.pair == nil && s.err == nil {
			s.err = s.start(ctx)
		}
		err = s.err
	})
	if err != nil {
		return err
	}

	checked, abort := context.WithCancelCause(s.running)
	p := s.pair.forCheck(c.name, abort)
	defer p.skipAllFetches()
	abort(cmp.Or(p.runUnlessStuck(checked, func(ctx context.Context) error { return c.run(ctx, p) }), errPassed))

	if err = context.Cause(checked); err == errPassed {
		return nil
	}
	s.locked(func() { s.failed = s.failed || !isSkipped(err) })
	return p.explainForCopier(err)
}

// close ends the servers when all checks have returned. It returns no error if a check has.
func (s *session) close() error {
	if s.stop == nil {
		return nil
	}
	if err := s.stop(); !s.failed && s.err == nil {
		return err
	}
	return nil
}

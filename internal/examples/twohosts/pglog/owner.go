package pglog

import (
	"context"
	"errors"
	"log/slog"
	"time"
)

const (
	// leaseTime is how long the ownership lasts after a renewal, by PostgreSQL's clock.
	leaseTime = 5 * time.Second
	// renewPeriod is the pause between two renewals, and pollPeriod between two looks of a standby at the lease.
	renewPeriod = time.Second
	pollPeriod  = 200 * time.Millisecond
	// leaseCallTimeout limits each call about the lease, so that a silent connection is replaced.
	leaseCallTimeout = 2 * time.Second

	// gracePolls is how many times in a row a standby must find the lease expired. An outage of PostgreSQL lets the
	// lease of a healthy owner expire too, and that owner gets this time to renew it.
	gracePolls = int(5 * time.Second / pollPeriod)
)

// ErrNotOwner is the error of every call of a [Log] after another process has taken over.
var ErrNotOwner = errors.New("another process has taken over the log")

// TakeOver waits until the log is released or its lease has expired, and makes the caller its owner. The caller must
// then run [Log.Keep]. TakeOver outlasts outages, so it returns an error only when ctx is done.
func (db *Database) TakeOver(ctx context.Context) (*Log, error) {
	s := standby{db: db}
	outage := outageLog{work: "watching the lease"}
	for {
		log, err := s.poll(ctx)
		if log != nil {
			return log, nil
		}
		if err != nil {
			s.expiredPolls = 0
		}
		outage.note(ctx, err)

		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(pollPeriod):
		}
	}
}

// standby is a process that waits for the log.
type standby struct {
	db           *Database
	expiredPolls int
}

// poll looks at the lease once. It returns a log if it has taken over.
func (s *standby) poll(ctx context.Context) (*Log, error) {
	ctx, cancel := context.WithTimeout(ctx, leaseCallTimeout)
	defer cancel()

	var ownership string
	if err := s.db.lease.QueryRow(ctx, `select pglog.ownership()`).Scan(&ownership); err != nil {
		return nil, err
	}
	switch ownership {
	case "held":
		s.expiredPolls = 0
		return nil, nil
	case "expired":
		s.expiredPolls++
		if s.expiredPolls <= gracePolls {
			return nil, nil
		}
	}

	sent := time.Now()
	var owner *int64
	if err := s.db.lease.QueryRow(ctx, `select pglog.take_over($1)`, leaseTime).Scan(&owner); err != nil || owner == nil {
		return nil, err
	}
	log := &Log{db: s.db, owner: *owner}
	log.renewed.Store(&sent)
	return log, nil
}

// Keep renews the lease until ctx is done, and then releases the log, so that a standby takes over at once. It outlasts
// outages, and returns early only with [ErrNotOwner]. If the release fails, the standbys wait for the expiry.
func (l *Log) Keep(ctx context.Context) error {
	defer l.renewed.Store(&time.Time{})

	outage := outageLog{work: "renewing the lease"}
	for {
		select {
		case <-ctx.Done():
			return l.changeLease(context.WithoutCancel(ctx), `call pglog.release($1)`, l.owner)
		case <-time.After(renewPeriod):
		}

		sent := time.Now()
		err := l.changeLease(ctx, `call pglog.renew($1, $2)`, l.owner, leaseTime)
		switch {
		case err == nil:
			l.renewed.Store(&sent)
		case errors.Is(err, ErrNotOwner):
			return err
		}
		outage.note(ctx, err)
	}
}

func (l *Log) changeLease(ctx context.Context, statement string, args ...any) error {
	ctx, cancel := context.WithTimeout(ctx, leaseCallTimeout)
	defer cancel()
	_, err := l.db.lease.Exec(ctx, statement, args...)
	return translate(err)
}

// IsActive reports whether the last renewal still lasts. It is for routing: a process that is cut off from the database
// can't learn that it was replaced, and must stop attracting clients. The safety of the data does not depend on it.
func (l *Log) IsActive() bool { return time.Since(*l.renewed.Load()) < leaseTime }

// outageLog logs when repeated work begins to fail, and when it succeeds again.
type outageLog struct {
	work      string
	isFailing bool
}

func (o *outageLog) note(ctx context.Context, err error) {
	switch {
	case ctx.Err() != nil: // the process is stopping
	case err != nil && !o.isFailing:
		slog.Warn(o.work+" fails", "error", err)
	case err == nil && o.isFailing:
		slog.Info(o.work + " succeeds again")
	}
	o.isFailing = err != nil
}

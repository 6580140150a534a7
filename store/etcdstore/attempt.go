package etcdstore

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/status"
)

const (
	// leastWait is how long a short attempt waits at least, unless Options.AttemptTimeout is less. A host has only 2
	// seconds to confirm its membership, also if the first attempt goes to a member that is slow.
	leastWait = 500 * time.Millisecond
	// reasonTimeout limits the request that finds out why there is no answer.
	reasonTimeout = 100 * time.Millisecond
)

var errNoAnswer = errors.New("no answer in time")

// attempts is the state of a call that may send its request several times.
type attempts struct {
	s    *Store
	made int
	// unanswered counts the attempts that have ended with errNoAnswer.
	unanswered int
	// areShort is set if the waits follow the store's recent answers, to which the answer of this call then belongs.
	areShort bool
	// wait is the time limit of the next attempt. spared is what the limits so far lacked to Options.AttemptTimeout:
	// the last attempt gets it too, so that short attempts don't make the call give up sooner.
	wait, spared time.Duration
	failure      error // of the last attempt that has failed, unless only the caller's context has ended it
}

// shortAttempts returns the attempts of a read, a renewal or a watch, which soon leave a silent server.
func (s *Store) shortAttempts() *attempts {
	wait := max(leastWait, s.answers.Patience())
	return &attempts{s: s, areShort: true, wait: min(wait, s.attemptTimeout)}
}

// fullAttempts returns the attempts of a write, or of the question about its outcome. Each waits for the whole
// Options.AttemptTimeout: etcd syncs a write even if its caller has left, so a repetition would only wait behind it.
func (s *Store) fullAttempts() *attempts {
	return &attempts{s: s, wait: s.attemptTimeout}
}

// attempt sends a request, and waits for the answer.
func attempt[T any](ctx context.Context, a *attempts, request func(ctx context.Context) (*T, error)) (*T, error) {
	a.made++
	a.spared += a.s.attemptTimeout - a.wait
	limit := a.wait
	if a.made == a.s.maxAttempts {
		limit += a.spared
	}
	if a.unanswered > 0 && len(a.s.client.Endpoints()) > 1 {
		request = twice(request)
	}
	trying, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	began := time.Now()
	resp, err := request(clientv3.WithRequireLeader(trying))
	switch {
	case err == nil:
		if a.areShort {
			a.s.answers.Note(time.Since(began))
		}
		return resp, nil
	case trying.Err() == nil && !errors.Is(err, errNoAnswer): // a failure, but no silence
	case a.s.isDisconnected(), ctx.Err() == nil && a.made > 2: // before that, the next member may well answer
		err = a.s.explainSilence(ctx)
	case ctx.Err() != nil:
		return nil, err
	default:
		err = errNoAnswer
	}

	if errors.Is(err, errNoAnswer) {
		a.unanswered++
		a.wait = min(2*a.wait, a.s.attemptTimeout)
	}
	a.failure = err
	return nil, err
}

// twice sends a request to two servers at once, and returns the first answer. The client takes its servers in turn, so
// beside other calls a single repetition would often go to the silent server again.
func twice[T any](request func(context.Context) (*T, error)) func(context.Context) (*T, error) {
	return func(ctx context.Context) (*T, error) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()

		var answers [2]*T
		var errs [2]error
		var both sync.WaitGroup
		for i := range 2 {
			both.Go(func() {
				answers[i], errs[i] = request(ctx)
				if errs[i] == nil || certain(errs[i]) {
					cancel()
				}
			})
		}
		both.Wait()

		if errs[0] == nil || errs[1] != nil && certain(errs[0]) {
			return answers[0], errs[0]
		}
		return answers[1], errs[1]
	}
}

// explain adds to the error of a context why the attempts before it have failed.
func (a *attempts) explain(err error) error {
	if a.failure == nil || !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, context.Canceled) {
		return err
	}
	return fmt.Errorf("%w: etcdstore: %v", err, a.failure)
}

// isDisconnected reports whether the client has failed to connect to any server.
func (s *Store) isDisconnected() bool {
	conn := s.client.ActiveConnection()
	return conn != nil && conn.GetState() == connectivity.TransientFailure
}

// explainSilence returns errNoAnswer with the reason, if there is one to be had. It also lets the client dial again at
// once: in a long outage, the pause between its dials grows to two minutes.
func (s *Store) explainSilence(ctx context.Context) error {
	conn := s.client.ActiveConnection()
	if conn == nil {
		return errNoAnswer
	}
	defer conn.ResetConnectBackoff()

	// The client's own requests wait for a connection and for a leader, and then return only their context's error.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), reasonTimeout)
	defer cancel()
	_, err := etcdserverpb.NewMaintenanceClient(conn).Status(clientv3.WithRequireLeader(ctx), &etcdserverpb.StatusRequest{})
	if status.Code(err) != codes.Unavailable {
		return errNoAnswer
	}
	return fmt.Errorf("%w: %s", errNoAnswer, status.Convert(err).Message())
}

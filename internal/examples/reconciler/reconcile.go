package reconciler

import (
	"context"
	"crypto/rand"
	"fmt"
	"reflect"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
)

// Site is a [procedure.Env] with a store of resources in place of Save.
type Site interface {
	Send(ctx context.Context, cluster, method, path string, body []byte) (status int, answer []byte, err error)
	Stop(ctx context.Context, cluster string, topics []string) error
	Start(ctx context.Context, cluster string, topics []string) error
	// UpdateStatus stores the Status of r and returns the new version, but only if the store has r's Version. It must
	// ask the store even if the status is unchanged, because that check keeps an old process from stopping applications.
	UpdateStatus(ctx context.Context, r Resource) (version string, err error)
}

// Reconcile takes a new order, and makes one step. Call it every few seconds with the stored resource, which may come
// from a cache. Its error is that of UpdateStatus: read the resource again, and go on calling.
func Reconcile(ctx context.Context, site Site, r Resource, now time.Time) error {
	s := &pass{Site: site, Resource: r, stored: r.Status}
	s.refresh()

	switch {
	case s.hasTicket():
		s.take(ctx, now)
	case s.Order.Do == "" || s.Order.equal(s.Status.Taken):
		s.Status.Forecast = nil
		s.step(ctx, s.load(), now)
	default:
		s.Status.Problem = "the order has not been taken; if you want it, set its ticket to " + s.Status.Ticket
		if err := s.writeIfChanged(ctx); err != nil { // at once, because a request can hang
			return err
		}
		s.forecast(ctx, now)
		s.step(ctx, s.load(), now)
	}
	return s.writeIfChanged(ctx)
}

// pass is one call of [Reconcile], and the Env of its procedure.
type pass struct {
	Site
	Resource
	// stored is the status that the store has, unless a write has failed with writeErr.
	stored   Status
	writeErr error
}

func (s *pass) hasTicket() bool { return s.Order.Do != "" && s.Order.Ticket == s.Status.Ticket }

// refresh offers a ticket, and clears what the status says about earlier passes. An order that was withdrawn while it
// was being retried has used up its ticket, or a revert would bring the order back.
func (s *pass) refresh() {
	isWithdrawn := s.Status.Retrying && !s.hasTicket()
	if s.Status.Ticket == "" || isWithdrawn {
		s.Status.Ticket = rand.Text()
	}
	if s.Order.Do == "" {
		s.Status.Refusal, s.Status.Warning = "", ""
	}
	s.Status.Problem, s.Status.Retrying, s.Status.Help = "", false, help
}

// Save stores the checkpoint with the whole status, so a decision and the end of its ticket are one write.
func (s *pass) Save(ctx context.Context, checkpoint []byte) error {
	s.Status.Checkpoint = checkpoint
	s.Status.Ended = nil
	return s.write(ctx)
}

// write stores the status. After an error the store may have either status, so the pass writes nothing more.
func (s *pass) write(ctx context.Context) error {
	if s.writeErr == nil {
		s.Version, s.writeErr = s.UpdateStatus(ctx, s.Resource)
		s.stored = s.Status
	}
	return s.writeErr
}

func (s *pass) writeIfChanged(ctx context.Context) error {
	if reflect.DeepEqual(s.Status, s.stored) {
		return s.writeErr
	}
	return s.write(ctx)
}

// load returns the stored procedure. It returns nil if there is none, or if the checkpoint is damaged, which it reports.
func (s *pass) load() *procedure.Procedure {
	if len(s.Status.Checkpoint) == 0 {
		s.Status.Running = nil
		return nil
	}
	p, err := procedure.Load(s.Status.Checkpoint)
	if err != nil {
		text := fmt.Sprintf("%v; repair the checkpoint, or order a failover, or order forget", err)
		s.Status.Running = newReport(procedure.Spec{}, nil, []procedure.Wait{{Code: procedure.CodeInvalid, Text: text}})
		return nil
	}
	return p
}

// step makes a step of p, unless p is nil. One write records that the procedure has ended, and deletes its checkpoint.
func (s *pass) step(ctx context.Context, p *procedure.Procedure, now time.Time) {
	if p == nil {
		return
	}
	done, waits := p.Step(ctx, s, now)
	report := newReport(p.Spec(), p.Topics(), waits)
	report.GivenUp = p.GivenUp()

	s.Status.Running = report
	if done {
		s.Status.Checkpoint, s.Status.Running, s.Status.Ended = nil, nil, report
	}
}

// forecast shows what the order would do if it began a procedure now.
func (s *pass) forecast(ctx context.Context, now time.Time) {
	s.Status.Forecast = nil
	if len(s.Status.Checkpoint) == 0 && !s.Order.Do.needsCheckpoint() {
		spec := s.Order.spec(s.Link)
		topics, waits := procedure.Forecast(ctx, s.Send, spec, now)
		s.Status.Forecast = newReport(spec, topics, waits)
		s.Status.Forecast.Warning = warningOfDirection(spec, topics)
	}
}

package reconciler

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/link"
)

// take uses up the ticket, carries the order out, and makes a step. A refused order uses up the ticket too, or it would
// take effect at some later time. If a cluster does not answer, the order keeps the ticket, and the stored procedure
// makes no step, because the order may be meant to change it.
func (s *pass) take(ctx context.Context, now time.Time) {
	s.Status.Refusal, s.Status.Warning, s.Status.Forecast = "", "", nil
	before := s.Status
	s.Status.Ticket, s.Status.Taken = rand.Text(), s.Order

	p, err := s.carryOut(ctx, now)
	if w, ok := errors.AsType[procedure.Wait](err); ok && w.EndsByItself {
		s.Status = before
		s.Status.Retrying = true
		s.Status.Problem = fmt.Sprintf("the order will be tried again until you change or remove it: %v", err)
		return
	}
	if err != nil {
		s.Status.Refusal = fmt.Sprintf("%v; to order again, set the ticket to %s", err, s.Status.Ticket)
		s.Status.Warning = ""
		p = s.load() // without the consents that came before a wrong one
	}
	s.step(ctx, p, now)
}

// carryOut makes the call that the order stands for, and returns the procedure that is to go on.
func (s *pass) carryOut(ctx context.Context, now time.Time) (*procedure.Procedure, error) {
	p := s.load()
	switch do := s.Order.Do; {
	case !do.needsCheckpoint():
		return s.beginOrRevise(ctx, p, now)
	case len(s.Status.Checkpoint) == 0:
		return nil, errors.New("no procedure is under way")
	case do == Forget:
		s.Status.Checkpoint, s.Status.Running, s.Status.Warning = nil, nil, textDropped
		return nil, nil
	case p == nil:
		return nil, errors.New("the checkpoint can't be loaded")
	case do == GiveUp:
		return p, p.GiveUp(ctx, s, now)
	case do == AcceptLoss:
		return p, acceptLosses(p, s.Order.Losses)
	}
	return p, acceptAsIs(p, s.Order.AsIs)
}

func (a Action) needsCheckpoint() bool {
	return slices.Contains([]Action{GiveUp, AcceptLoss, AcceptAsIs, Forget}, a)
}

const textDropped = "an unfinished procedure was dropped; check that the applications of each topic run, on one cluster"

// beginOrRevise carries out an order for a procedure. p is the stored procedure, or nil. A warning about that procedure
// is set before the call that saves, so that a crash can't lose it.
func (s *pass) beginOrRevise(ctx context.Context, p *procedure.Procedure, now time.Time) (*procedure.Procedure, error) {
	spec := s.Order.spec(s.Link)
	isFailover, hasCheckpoint := spec.Kind == procedure.Failover, len(s.Status.Checkpoint) > 0
	isSameDirection := p != nil && p.Spec().From == spec.From && p.Spec().To == spec.To

	switch {
	case isSameDirection:
		s.Status.Warning = warningOfRevision(p, spec)
		return p, p.Revise(ctx, s, spec, now)
	case hasCheckpoint && !isFailover:
		return nil, errors.New("an earlier procedure has not ended; wait for its end, or order give-up or forget")
	case hasCheckpoint: // nothing may prevent a failover
		s.Status.Warning = textDropped
	}

	if isFailover && s.stored.Retrying {
		if err := s.checkDelayedFailover(ctx, spec, now); err != nil {
			return nil, err
		}
	}
	begun, err := procedure.Begin(ctx, s, spec, now)
	if err != nil {
		return nil, err
	}
	if text := warningOfDirection(spec, begun.Topics()); text != "" {
		s.Status.Warning = strings.TrimSuffix(text+"; "+s.Status.Warning, "; ")
	}
	return begun, nil
}

// checkDelayedFailover returns an error if a failover that has waited for a cluster needs a new decision. If From and To
// were not swapped after a switch-over, To was the cluster that had failed, and production may have left it since. The
// check comes before Begin, because Begin stores the decision.
func (s *pass) checkDelayedFailover(ctx context.Context, spec procedure.Spec, now time.Time) error {
	topics, waits := procedure.Forecast(ctx, s.Send, spec, now)
	writable := writableOnTo(topics)
	if len(topics) > 0 && len(writable) == 0 {
		return nil
	}

	asksAnyway := map[string]bool{}
	for _, w := range waits {
		if w.Topic == "" && w.EndsByItself {
			return w
		}
		asksAnyway[w.Topic] = asksAnyway[w.Topic] || w.Code == procedure.CodeNotRestored
	}

	if len(writable) == 0 { // Begin reports why there is no topic
		return nil
	}
	startsUnasked := slices.ContainsFunc(writable, func(name string) bool { return !asksAnyway[name] })
	if startsUnasked || !slices.ContainsFunc(topics, isMirrorTopicToMove) {
		return fmt.Errorf("the order has waited for a cluster, and topics such as %s are writable on %s already, so they may "+
			"lack what production has written to %s meanwhile; check where production runs", writable[0], spec.To, spec.From)
	}
	return nil
}

func isMirrorTopicToMove(t procedure.Topic) bool {
	return t.Phase != procedure.PhaseSkipped && t.StatusOnTo != "" && t.StatusOnTo != link.MirrorStopped
}

// writableOnTo returns the names of the selected topics that are STOPPED on To.
func writableOnTo(topics []procedure.Topic) (names []string) {
	for _, t := range topics {
		if t.Phase != procedure.PhaseSkipped && t.StatusOnTo == link.MirrorStopped {
			names = append(names, t.NameOnFrom)
		}
	}
	return names
}

// warningOfDirection returns "" unless a new failover looks as if From and To were not swapped after a switch-over.
func warningOfDirection(spec procedure.Spec, topics []procedure.Topic) string {
	writable := writableOnTo(topics)
	if spec.Kind != procedure.Failover || len(writable) == 0 {
		return ""
	}
	return fmt.Sprintf("topics such as %s are writable on %s already; if %[2]s is the cluster that has failed, "+
		"swap from and to, and order again", writable[0], spec.To)
}

// warningOfRevision returns what a revision leaves undone although it succeeds, or "".
func warningOfRevision(p *procedure.Procedure, spec procedure.Spec) string {
	for _, t := range p.Topics() {
		mayBeStopped := t.Phase == procedure.PhaseStopping || t.Phase == procedure.PhaseStopped
		isLeftOut := !spec.AllTopics && !slices.Contains(spec.Topics, t.NameOnFrom)
		if mayBeStopped && isLeftOut {
			return fmt.Sprintf("the order leaves out topics whose applications may be stopped, such as %s; "+
				"order again with those topics, or start their applications manually", t.NameOnFrom)
		}
	}
	if p.GivenUp() && spec.Kind != procedure.Failover {
		return "the procedure stays given up; if you want the move, order it again when that has ended"
	}
	return ""
}

func acceptLosses(p *procedure.Procedure, losses map[string]int64) error {
	if len(losses) == 0 {
		return errors.New("set losses to the number of records that may be deleted from each topic")
	}
	for _, topic := range slices.Sorted(maps.Keys(losses)) {
		if err := p.AcceptLoss(topic, losses[topic]); err != nil {
			return err
		}
	}
	return nil
}

func acceptAsIs(p *procedure.Procedure, topics []string) error {
	if len(topics) == 0 {
		return errors.New("set asIs to the topics whose applications may start although records may be missing")
	}
	for _, topic := range topics {
		if err := p.AcceptAsIs(topic); err != nil {
			return err
		}
	}
	return nil
}

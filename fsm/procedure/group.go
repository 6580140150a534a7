package procedure

import (
	"context"
	"slices"
	"time"
)

// StepTogether is [Procedure.Step] for the procedures of links whose applications depend on each other. Planned ones
// move like one procedure:
//
//   - None restores until all losses are accepted.
//   - None stops applications on From until all are ready.
//   - None requests its verb until all have stopped.
//   - None starts applications while a topic is on its way. They don't wait for a topic that is stuck after the stop.
//
// A failover does not wait for other procedures, nor does a procedure that is given up. Once one procedure is given up,
// the other planned ones wait until you give them up too.
//
// The links need different names. envOf returns the Env of a link, whose Save must keep a value for each link. Nothing
// else needs to be stored. Begin or load all procedures before the first call, and keep all values until StepTogether
// is done. Revise or give up each procedure by itself.
func StepTogether(
	ctx context.Context, procedures []*Procedure, envOf func(link string) Env, now time.Time,
) (done bool, waits []Wait) {
	steps, err := newGroup(procedures, envOf, now)
	if err != nil {
		return false, []Wait{asWait(err)}
	}

	isOneGivenUp := slices.ContainsFunc(procedures, (*Procedure).GivenUp)
	var planned group
	for _, s := range steps {
		switch {
		case s.isDone:
			s.report(s.confirmGoal(ctx))
		case s.isGivenUp && s.hasExpired():
			s.inspectExpiredGiveUp(ctx)
		case s.expires():
			group{s}.run(ctx)
		case isOneGivenUp:
			s.report(lasting(CodeInvalid,
				"another procedure of the group was given up; give this one up too, or leave that one out"))
		default:
			planned = append(planned, s)
		}
	}
	planned.run(ctx)

	done = true
	for _, s := range steps {
		if !s.keepsStoredValue() {
			s.report(s.saveChanges(ctx))
		}
		waits = append(waits, s.waits()...)
		done = done && s.isDone
	}
	return done && len(waits) == 0, waits
}

// keepsStoredValue reports whether the step has only looked, because its value may be an old one.
func (s *step) keepsStoredValue() bool {
	if s.isDone {
		return !s.procedure.hasSeen
	}
	return s.isGivenUp && s.hasExpired()
}

// group has the steps of procedures that move together. A single procedure is a group of one.
type group []*step

func newGroup(procedures []*Procedure, envOf func(link string) Env, now time.Time) (group, error) {
	if len(procedures) == 0 {
		return nil, lasting(CodeInvalid, "StepTogether needs at least one procedure")
	}
	var g group
	hasLink := map[string]bool{}
	for i, p := range procedures {
		if p == nil {
			return nil, lasting(CodeInvalid, "procedure %d is nil", i+1)
		}
		name := p.state.spec.Link
		if hasLink[name] {
			return nil, withLink(lasting(CodeInvalid, "two procedures have this link"), name)
		}
		hasLink[name] = true

		s := p.newStep(envOf(name), now)
		if err := s.checkArguments(); err != nil {
			return nil, withLink(err, name)
		}
		g = append(g, s)
	}
	return g, nil
}

func (g group) has(holds func(*step) bool) bool { return slices.ContainsFunc(g, holds) }

// acting returns the steps that may change something.
func (g group) acting() group { return filter(g, func(s *step) bool { return s.mayAct }) }

// run makes the steps, stage by stage. A failure becomes a wait, and each later stage does what is still possible.
func (g group) run(ctx context.Context) {
	for _, s := range g {
		s.report(s.inspect(ctx))
	}

	g.prepare(ctx)
	if !g.has((*step).holdsUpStop) {
		g.stop(ctx)
	}
	g.requestVerbs(ctx)
	for _, s := range g.acting() {
		s.report(s.explain(ctx))
	}
	if !g.has((*step).hasTopicOnItsWay) {
		for _, s := range g.acting() {
			s.report(s.startOnTo(ctx))
		}
	}

	for _, s := range g.acting() {
		s.isDone = len(s.general) == 0 && s.firstOpen() == nil
	}
}

// prepare does all that comes before the stop on From, and finds out which steps are ready for it.
func (g group) prepare(ctx context.Context) {
	var checked group
	for _, s := range g.acting() {
		switch {
		case s.isGivenUp:
			s.goBack(ctx)
		case s.needsChecks():
			s.check(ctx)
			checked = append(checked, s)
		default:
			s.report(s.rehearseUnseen(ctx))
			s.isReady = true
		}
	}

	areLossesAccepted := !g.has((*step).hasOpenLoss)
	for _, s := range checked {
		if s.mayRestore {
			s.restore(ctx, areLossesAccepted)
		}
		s.report(s.rehearse(ctx))
	}
}

// stop stops the applications that are still on From.
func (g group) stop(ctx context.Context) {
	due := filter(g, func(s *step) bool { return len(s.dueForStop()) > 0 })
	if len(due) > 1 { // if one can't save, none stops
		for _, s := range due {
			s.noteStopping()
			if err := s.saveChanges(ctx); err != nil {
				s.report(err)
				return
			}
		}
	}

	hasStoppedAny := false
	for _, s := range due {
		err := s.stopApplications(ctx)
		s.report(err)
		hasStoppedAny = hasStoppedAny || err == nil
	}
	if hasStoppedAny {
		for _, s := range g.acting() {
			s.report(s.readHalvesAgain(ctx))
		}
	}
}

// requestVerbs requests the verb of each step, unless the applications of another one are still stopping.
func (g group) requestVerbs(ctx context.Context) {
	unfinished := group(filter(g, func(s *step) bool { return s.hasPhase(stopping) }))
	for _, s := range g.acting() {
		if !unfinished.has(func(other *step) bool { return other != s }) {
			s.report(s.move(ctx))
		}
	}
}

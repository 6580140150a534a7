package doctor

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// DefaultMaxLag is the default of [Options].MaxLag. A healthy link usually copies that many records within seconds.
const DefaultMaxLag = 10_000

func (s *Step) isReversal() bool {
	return s.kind == requestVerb && (s.Event == fsm.EventReverseAndStart || s.Event == fsm.EventReverseAndPause)
}

func (s *Step) maxLag() int64 {
	if s.MaxLag == nil {
		return DefaultMaxLag
	}
	return max(*s.MaxLag, 0)
}

// limitLag adds the bound on the lag to the step of a reversal.
func (p *planner) limitLag(s *Step) {
	if p.options.AnyLag {
		s.AnyLag = true
		return
	}
	if p.options.MaxLag != nil {
		s.MaxLag = new(*p.options.MaxLag)
	}
	s.Needs = append(s.Needs, "a known lag of at most "+recordCount(s.maxLag())+" in each partition, because nobody can write until the rest is copied")
}

// reversesOntoBrokenHalf reports whether a route requests a reversal although the other half does not work, and adds a
// finding if so. The route itself resumes the listed half, or waits for it.
func (p *planner) reversesOntoBrokenHalf(m *mirror, r *route) bool {
	reverses := slices.ContainsFunc(r.steps, func(s fsm.PlanStep) bool {
		return !s.Wait && (s.Event == fsm.EventReverseAndStart || s.Event == fsm.EventReverseAndPause)
	})
	other := p.healthOfOtherHalf(m.link)
	if !reverses || other == nil {
		return false
	}

	var cure string
	switch {
	case other.state == link.LinkPaused:
		cure = "Set cluster.link.paused=false on the other cluster."
	case other.isBroken():
		cure = "Repair that half: linkctl doctor has hints for the listing of the other cluster."
	default:
		return false
	}
	p.add(codeBrokenHalf, validate.SeverityError, m.link, m.topic, "not reversed, because a reversal needs both halves, and on the other cluster "+other.why,
		cure+" Then list both clusters, and plan again. The clients can run meanwhile.")
	return true
}

// A reversal keeps both topics read-only and rejects a failover, so no plan ends one whose other cluster has failed.

// cureReversal is also in shell/confluent/accepted.sh.
const cureReversal = "If the other cluster stays down, give the reversal up: pause the topic, and then fail it over. " +
	"The source of a reversal rejects the pause. There, the last resort is to delete the link by the REST API with force=true, " +
	"which makes all its mirror topics ordinary, writable topics. The steps: " +
	"https://github.com/clusterlink-go/clusterlink/blob/main/internal/docs/RECOVERY.md#a-reversal-waits"

func isReversing(s link.MirrorStatus) bool {
	return s == link.MirrorPendingSynchronize || s == link.MirrorPendingMirror
}

// isRejectedForReversal reports whether a verb was rejected because its topic is being reversed.
func isRejectedForReversal(message string) bool {
	return strings.Contains(message, phrase.BeingReversed)
}

// isCutOffReversal reports whether a reason says that a reversal can't connect to the other cluster.
func isCutOffReversal(message string) bool {
	return strings.Contains(message, phrase.GiveReversalUp) && strings.Contains(message, phrase.RemoteConnection)
}

package fsm

import "slices"

// MidReverse is the effect of failover during a reverse, which is undocumented.
// The zero value rejects it.
type MidReverse uint8

const (
	// MidReverseReject (variant B): failover is rejected, so the two halves never
	// disagree. While the peer is unreachable, neither topic is writable, unless a pause
	// gives the reverse up first ([Stalled]).
	MidReverseReject MidReverse = iota
	// MidReverseChecked (variant C): failover is accepted. The fenced peer compares the
	// logs first and becomes writable again where it is ahead.
	MidReverseChecked
	// MidReverseUnchecked (variant A): failover is accepted, and the fenced peer follows
	// any stop. A mirror can end up ahead of its source.
	MidReverseUnchecked
)

// Policy selects the behaviour where the documentation of cluster links is silent, and says which reports a host must
// make. [Half] always uses [SafePolicy]. If you pass a Policy yourself, begin with SafePolicy on both clusters. It is a
// comparable value.
//
// The zero Policy is for models and fakes in which a status takes effect at once. It does not wait for fences, so with
// real brokers a reversal or a restore can lose an acknowledged record. It also accepts reports without offsets.
type Policy struct {
	// MidReverseFailover is for failover while a reverse is under way.
	MidReverseFailover MidReverse
	// RepeatIsError rejects a verb that has nothing to do, such as pause on a PAUSED
	// topic. Otherwise that is a no-op.
	RepeatIsError bool
	// AwaitFence means that hosts report [EventFenced], so that steps which are unsafe
	// before the fence wait for it. Package store always sets it.
	AwaitFence bool
	// Strict allows pause, resume, promote and failover only where Terraform's provider
	// does: in ACTIVE and PAUSED, and never a repeat.
	Strict bool
	// CompleteReports rejects a report that lacks what the next duty needs: [EventDrained] without offsets,
	// [EventOffsetsAgreed] without the offsets or the number of the peer's stop, and [EventPeerFenced] without
	// [PeerReadOnly]. A negative offset counts as missing. Package store does not set it.
	CompleteReports bool
}

// SafePolicy returns the policy for a server with a log. It sets AwaitFence and CompleteReports.
func SafePolicy() Policy { return Policy{AwaitFence: true, CompleteReports: true} }

// facts returns the policy as the facts that guards name.
func (p Policy) facts() Facts {
	var f Facts
	switch p.MidReverseFailover {
	case MidReverseChecked:
		f = midReverseFailover
	case MidReverseUnchecked:
		f = midReverseFailover | swapUnchecked
	}
	if p.AwaitFence {
		f |= awaitsFence
	}
	if p.Strict {
		f |= strictProfile
	}
	if p.RepeatIsError || p.Strict {
		f |= repeatRefused
	}
	return f
}

// reportFacts returns the facts that follow from the policy and an event. It is apart from facts so that both are inlined.
func (p Policy) reportFacts(e *MirrorEvent) Facts {
	if p.CompleteReports && isIncomplete(e) {
		return incompleteReport
	}
	return 0
}

// isIncomplete reports whether [Policy].CompleteReports rejects an event.
func isIncomplete(e *MirrorEvent) bool {
	switch e.Name {
	case EventDrained:
		return lacksOffsets(e)
	case EventOffsetsAgreed:
		return lacksOffsets(e) || e.Sequence == 0
	case EventPeerFenced:
		return !e.Facts.Has(PeerReadOnly)
	}
	return false
}

func lacksOffsets(e *MirrorEvent) bool { return len(e.Offsets) == 0 || slices.Min(e.Offsets) < 0 }

package link

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
)

// LossKind tells what a mirror topic has missed. The API has no code for a loss, so a server that is built on package
// store begins the message of such a [LinkTaskError] with the kind and a colon, such as "Lost: …". These words never
// change. Confluent's service is not known to use them. The zero value means no loss.
type LossKind string

// The kinds of losses.
const (
	// LossProved: the source removed records before they were copied, and the mirror topic has a hole.
	LossProved LossKind = "Lost"
	// LossSuspected: a tombstone may have been missed, so the mirror topic may have a key that its source has deleted.
	LossSuspected LossKind = "Suspected"
	// LossPassed: the mirror topic now starts after the hole, so only its consumers have missed records.
	LossPassed LossKind = "Passed"
	// LossAccepted: an operator has accepted a proved or suspected loss.
	LossAccepted LossKind = "Accepted"
)

// HoldsUp reports whether a loss of this kind keeps a verb from succeeding. A proved or suspected loss holds up a
// promotion and a reversal, and an accepted one only a reversal.
func (k LossKind) HoldsUp(verb Verb) bool {
	isOpen := k == LossProved || k == LossSuspected
	switch verb {
	case Promote:
		return isOpen
	case ReverseAndStart, ReverseAndPause:
		return isOpen || k == LossAccepted
	}
	return false
}

// LossOf returns the kind of the loss that the message of a [LinkTaskError] reports, or "" for any other message. It
// also knows the messages of servers from before the fixed words.
func LossOf(message string) LossKind {
	word, _, hasColon := strings.Cut(message, ":")
	switch kind := LossKind(word); kind {
	case LossProved, LossSuspected, LossPassed, LossAccepted:
		if hasColon {
			return kind
		}
	}

	isIncomplete := word == phrase.Incomplete
	isPromotion := word == "The mirror topic stays PENDING_STOPPED"
	switch {
	case !isIncomplete && !isPromotion:
		return ""
	case strings.Contains(message, "may have keys that the compacted source "+phrase.HasDeleted):
		return LossSuspected
	case isIncomplete, strings.Contains(message, phrase.NotCopied):
		return LossProved
	}
	return ""
}

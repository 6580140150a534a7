package doctor

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// A mirror topic can have reasons in every status. A reason says why the topic does not advance, or which records it
// has missed; the latter is a loss.

const cureLoss = "A failover makes the topic writable as it is. A server that is built on clusterlink can also accept the loss, which allows a promotion. " +
	cureMirrorWithoutLoss

// cureMirrorWithoutLoss has its condition, because some listings of reasons lack the status.
const cureMirrorWithoutLoss = "To mirror without the loss, delete the mirror topic and create it again, unless it is STOPPED. " + warnOnlyCopy

func isLoss(e link.LinkTaskError) bool { return link.LossOf(e.ErrorMessage) != "" }

func withoutLosses(reasons []link.LinkTaskError) []link.LinkTaskError {
	return slices.DeleteFunc(slices.Clone(reasons), isLoss)
}

// lossOf returns the first reason that is a loss and blocks the verb, or nil.
func lossOf(reasons []link.LinkTaskError, verb link.Verb) *link.LinkTaskError {
	for i := range reasons {
		if link.LossOf(reasons[i].ErrorMessage).HoldsUp(verb) {
			return &reasons[i]
		}
	}
	return nil
}

// appendNewErrors returns a new list with the reasons of both, each once.
func appendNewErrors(list, more []link.LinkTaskError) []link.LinkTaskError {
	list = slices.Clone(list)
	for _, e := range more {
		if !slices.ContainsFunc(list, func(known link.LinkTaskError) bool { return messages{}.reason(known) == messages{}.reason(e) }) {
			list = append(list, e)
		}
	}
	return list
}

// reasons adds findings for the losses of a mirror topic, and for its other reasons unless the finding about its status
// already has them.
func (x *examiner) reasons(d *link.MirrorData) {
	blockersAreTold := d.MirrorStatus == "" || isPending(d.MirrorStatus) || d.MirrorStatus == link.MirrorFailed
	for _, e := range d.TransitionErrors {
		switch {
		case isLoss(e):
			x.loss(d.LinkName, d.MirrorTopicName, d.MirrorStatus, e)
		case !blockersAreTold && e.ErrorCode != link.TaskNoError:
			x.add(codeMirrorReason, validate.SeverityWarning, d.LinkName, d.MirrorTopicName, "the mirror topic reports "+x.reason(e), cureOfReason(e))
		}
	}
}

// unnamedReasons adds findings for the reasons that were listed without a topic. If only one topic is pending, the
// finding about that topic already has those that are no losses.
func (x *examiner) unnamedReasons() {
	blockersAreTold := x.pending == 1 && !slices.ContainsFunc(x.l.Mirrors, func(d link.MirrorData) bool {
		return isPending(d.MirrorStatus) && len(d.TransitionErrors) > 0
	})
	for _, e := range x.l.TransitionErrors {
		switch {
		case isLoss(e):
			x.loss("", "", "", e)
		case !blockersAreTold:
			x.add(codeMirrorPending, validate.SeverityWarning, "", "", "a mirror topic waits because of "+x.reason(e), exclusionCure("", e)+cureOfReason(e))
		}
	}
}

func cureOfReason(e link.LinkTaskError) string {
	return cureOf(ofTask, string(e.ErrorCode), e.ErrorMessage)
}

func (x *examiner) loss(linkName, topic string, status link.MirrorStatus, e link.LinkTaskError) {
	subject := "the mirror topic"
	if topic == "" {
		subject = "a mirror topic"
	}

	kind := link.LossOf(e.ErrorMessage)
	if kind.HoldsUp(link.Promote) && status != link.MirrorStopped {
		x.add(codeMirrorLoss, validate.SeverityError, linkName, topic, subject+" can't be promoted or reversed"+x.because(e.ErrorMessage), cureLoss)
		return
	}
	cure := curesOfLosses[kind]
	if cure == "" || status == link.MirrorStopped { // a STOPPED topic is writable, so production may be on it
		cure = "Tell the owners of its consumers."
	}
	x.add(codeMirrorReason, validate.SeverityWarning, linkName, topic, subject+" has missed records"+x.because(e.ErrorMessage), cure)
}

var curesOfLosses = map[link.LossKind]string{
	link.LossPassed:   "Tell the owners of its consumers. If this repeats, raise the retention of the source topic.",
	link.LossAccepted: "It can be promoted, but not reversed. " + cureMirrorWithoutLoss,
}

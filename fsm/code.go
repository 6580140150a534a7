package fsm

import (
	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
	"github.com/clusterlink-go/clusterlink/link"
)

// ownWords has a text of this project for each code. It is used if the service's own answer
// is unknown.
var ownWords = [...]struct {
	code link.Code
	text string
}{
	{codes.UnknownState, "the state is unknown to this version"},
	{codes.UnknownEvent, "no such event"},
	{codes.OutOfPlace, "this can't happen in the state of the topic"},
	{codes.AlreadySo, "nothing to do"},
	{codes.NotFetching, "nothing is being fetched"},
	{codes.NoSuchTopic, "Topic '{topic}' " + phrase.DoesNotExist + "."},
	{codes.NoSuchMirror, "The mirror topic " + phrase.DoesntExist + ": '{topic}' on '{link}'."},
	{codes.NotAMirror, "Topic '{topic}' is not a mirror of '{link}'."},
	{codes.AlreadyAMirror, "Topic '{topic}' is " + phrase.AlreadyMirror + " of '{link}'."},
	{codes.TopicExists, textExists},
	{codes.TopicRenaming, "The name of the mirror topic must be the link's prefix and the name of its source topic."},
	{codes.SourceHalf, "A link with link.mode SOURCE hosts no mirror topics."},
	{codes.SourceUnreadable, "The source topic " + phrase.DoesNotExist + " or the link may not read it."},
	{codes.TwoCycle, "The source topic is itself a mirror of topic '{topic}'."},
	{codes.AlreadyStopped, textStopped},
	{codes.MirrorFailed, "Mirror topic '{topic}' " + phrase.HasFailed + ". To mirror its source again, delete it and create it " +
		"again. A failover makes it writable, but don't restore its source from it without a dry run: " +
		"a restore removes the records that only the source has."},
	{codes.MirrorPaused, "Mirror topic '{topic}' is paused."},
	{codes.MirrorPending, "Mirror topic '{topic}' is between two states."},
	{codes.MidReverse, "Mirror topic '{topic}' " + phrase.BeingReversed + ". Pause the mirror topic once it shows why it waits, and then fail it over. On its source, only deleting the link with force helps."},
	{codes.MidRestore, "Topic '{topic}' is being restored from its peer."},
	{codes.Strict, "The strict policy does not allow this change."},
	{codes.Repeated, "Mirror topic '{topic}' is already in that state."},
	{codes.NotBidirectional, "Link '{link}' is not bidirectional on both sides."},
	{codes.PrefixedLink, "Not supported on a link with cluster.link.prefix."},
	{codes.PeerUnreachable, "The other cluster of '{link}' can't be reached."},
	{codes.PeerNotWritable, "Topic '{topic}' on the other cluster is not a writable topic that could be fenced."},
	{codes.PeerNotStopped, "Topic '{topic}' on the other cluster is not a stopped mirror of '{link}'."},
	{codes.PeerNotAhead, "Topic '{topic}' can't be restored: the topic on the other cluster " + phrase.NotStoppedLater + ", or its " + phrase.RestoreWithdrawn + ". It may have newer records all the same, so compare both, and decide which to keep."},
	{codes.WrittenAgain, "Topic '{topic}' has got records since its " + phrase.RestoreWithdrawn + ", and a restore would delete them. Compare it with the topic on the other cluster, and decide which to keep. Save the records that only the other one has, and mirror that one anew."},
	{codes.PeerNotFenced, "The other cluster has not yet made topic '{topic}' read-only."},
	{codes.NotFenced, "Producers' records may still reach topic '{topic}'."},
	{codes.StaleRequest, "The request is out of date: topic '{topic}' has changed since."},
	{codes.IncompleteReport, "The report about topic '{topic}' lacks the offsets or the sequence number of a stop."},
	{codes.NotCaughtUp, "Mirror topic '{topic}' has not caught up with its source."},
	{codes.OpenLoss, "Mirror topic '{topic}' is incomplete. Accept its loss and promote it, request a failover, or delete it and create it again."},
	{codes.AcceptedLoss, "Mirror topic '{topic}' has an accepted loss, so it can't be reversed. Promote it, request a failover, or delete it and create it again."},
	{codes.NotSynced, "Topic configs or consumer offsets of '{topic}' are not completely copied."},
	{codes.GroupInUse, "A consumer group of topic '{topic}' is active."},
	{codes.LinkExists, textLinkExists},
	{codes.NoSuchLink, textNoLink},
	{codes.LiveMirrors, "Link '{link}' still has mirror topics that are not stopped."},
	{codes.NotValidated, "Unable to validate cluster link '{link}'."},
	{codes.NotConfigured, "The task's feature is switched off."},
}

// awaited maps a pending status to the event that it waits for, as a clause.
var awaited = map[State]string{
	pendingStopped:     "its stop waits for the last records, topic configs and offsets, unless it is a failover",
	pendingSynchronize: "its reverse waits for the other cluster to stop its producers, and then for the last records, topic configs and offsets",
	pendingMirror:      "its reverse waits for the mirror topic of the other half to stop",
	pendingSetup:       "its restore waits for the offsets to cut back to",
	pendingRestore:     "it is being cut back to the offsets that were agreed on",
}

// words returns this project's text for a code in a state; empty for an unknown
// code.
func words(code link.Code, state State) string {
	if code == codes.UnknownState && state == "" {
		return "the state is empty"
	}
	if wait, ok := awaited[state]; ok && code == codes.MirrorPending {
		return "Mirror topic '{topic}' " + phrase.Is + string(state) + ": " + wait + "."
	}
	if code == codes.MidReverse && state == pendingMirror { // a link that is cut off hides that this is the source
		return "Topic '{topic}' " + phrase.BeingReversed + ", and is the source. Pause the mirror topic on the other cluster, which makes this one writable. If that cluster stays down, only deleting the link here with force helps."
	}
	for i := range ownWords {
		if ownWords[i].code == code {
			return ownWords[i].text
		}
	}
	return ""
}

// Codes lists the codes that verdicts have. The result is a fresh slice.
func Codes() []link.Code {
	list := make([]link.Code, len(ownWords))
	for i := range ownWords {
		list[i] = ownWords[i].code
	}
	return list
}

// Package phrase has the words by which one package recognizes a message of another, where the API has no code for the
// cause. The package that writes the message and the package that reads it use the same constant.
//
// A phrase never changes, because messages are stored, and because linkctl and its printed scripts also read the answers
// of older servers.
package phrase

// Parts of the reasons for which a mirror topic or a task waits.
const (
	// Diverged begins each message about a restore whose logs differ below the truncation offset.
	Diverged = "the logs have diverged"
	// NoLeader is about a partition. [OnThisCluster] or [OnOtherCluster] follows if the cluster is known.
	NoLeader = "no leader"
	// GroupAhead is about a consumer group whose committed offsets are higher on the destination cluster.
	GroupAhead = "further here than on the source"
	// InUse and OpenTransaction are about a consumer group. [OnOtherCluster] follows if the group is on that cluster.
	InUse           = "in use"
	OpenTransaction = "open transaction"
	// OnThisCluster and OnOtherCluster say where the cause is.
	OnThisCluster  = " on this cluster"
	OnOtherCluster = " on the other cluster"
	// MakeACLsEqual is the advice of an ACL sync that withholds its changes.
	MakeACLsEqual = "make the ACLs of both clusters equal"
	// GiveReversalUp is the advice for a reversal that waits.
	GiveReversalUp = "give the reversal up"
	// RemoteConnection is about a link that can't connect.
	RemoteConnection = "connection to the remote cluster"
)

// Parts of the rejections of requests.
const (
	// AlreadyExists is about a link, a prefix or a topic.
	AlreadyExists = "already exists"
	// DoesNotExist and DoesntExist are about a link or a topic. The service has both spellings.
	DoesNotExist = "does not exist"
	DoesntExist  = "doesn't exist"
	// AlreadyMirror, AlreadyStopped, BeingReversed and HasFailed name the status that rules an operation out.
	AlreadyMirror  = "already a mirror"
	AlreadyStopped = "has already stopped its mirror"
	BeingReversed  = "is being reversed"
	HasFailed      = "has failed"
	// Is precedes the pending status that rules an operation out.
	Is = "is "
	// EarlierTopic, WasReplaced, NotStoppedLater and RestoreWithdrawn are about a restore that may delete the records which
	// matter.
	EarlierTopic     = "earlier topic"
	WasReplaced      = "was replaced"
	NotStoppedLater  = "did not stop later"
	RestoreWithdrawn = "restore was withdrawn"
)

// Parts of the messages about a loss that servers wrote before such a message began with a link.LossKind.
const (
	Incomplete = "The mirror topic is incomplete"
	NotCopied  = "before they were copied"
	HasDeleted = "topic has deleted"
)

// Package reconciler moves the applications of a cluster link as a resource orders. It is the core of a Kubernetes
// operator, and needs no Kubernetes library.
//
// A resource is read again and again, but a failover must happen once. So the status offers a random ticket, an order
// counts only if it has that ticket, and the write that stores the decision also replaces the ticket. An old order then
// does nothing, whether a revert or a new resource brings it back.
//
// An order that has the ticket does not expire. If the reconciler or a cluster was down, remove an order that you no
// longer want. A status from a backup offers an old ticket again, so clear its Ticket and its Checkpoint.
package reconciler

import (
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
)

// Resource is what your store keeps for a link. Keep only one for each link.
type Resource struct {
	// Link is the name of the link.
	Link string `json:"link"`
	// Version changes with each edit of Order or Status, like the resourceVersion of Kubernetes.
	Version string `json:"version"`
	Order   Order  `json:"spec"`
	Status  Status `json:"status"`
}

// Action is what an order asks for: a [procedure.Kind], or one of the constants below. Ordering a kind while its
// procedure is under way revises that procedure.
type Action string

// Each answer to a wait is an order of its own, so no flag is left over to affect the next procedure.
const (
	GiveUp     Action = "give-up"
	AcceptLoss Action = "accept-loss"
	AcceptAsIs Action = "accept-as-is"
	// Forget deletes the checkpoint, and leaves the applications as they are.
	Forget Action = "forget"
)

// Order is the part of the resource that a person writes. The zero Order asks for nothing.
type Order struct {
	// Ticket is copied from the status by whoever decides. A health check must copy it only once for an outage.
	Ticket string `json:"ticket,omitempty"`
	Do     Action `json:"do,omitempty"`

	// These are the fields of a [procedure.Spec]. Without Topics, the procedure moves all topics of the link.
	From          string   `json:"from,omitempty"`
	To            string   `json:"to,omitempty"`
	Topics        []string `json:"topics,omitempty"`
	MaxLag        int64    `json:"maxLag,omitempty"`
	IgnoreOffsets bool     `json:"ignoreOffsets,omitempty"`

	// Losses is read only by [AcceptLoss]: how many records of each topic a restore may delete.
	Losses map[string]int64 `json:"losses,omitempty"`
	// AsIs is read only by [AcceptAsIs]: the topics whose applications may start although records may be missing.
	AsIs []string `json:"asIs,omitempty"`
}

func (o Order) spec(linkName string) procedure.Spec {
	return procedure.Spec{
		Kind: procedure.Kind(o.Do), Link: linkName, From: o.From, To: o.To,
		Topics: o.Topics, AllTopics: len(o.Topics) == 0, MaxLag: o.MaxLag, IgnoreOffsets: o.IgnoreOffsets,
	}
}

// equal ignores the difference between an empty list and none, which a store may not keep.
func (o Order) equal(other Order) bool {
	isSameDecision := o.Ticket == other.Ticket && o.Do == other.Do
	isSameMove := o.From == other.From && o.To == other.To && slices.Equal(o.Topics, other.Topics)
	hasSameLimits := o.MaxLag == other.MaxLag && o.IgnoreOffsets == other.IgnoreOffsets
	hasSameConsents := maps.Equal(o.Losses, other.Losses) && slices.Equal(o.AsIs, other.AsIs)
	return isSameDecision && isSameMove && hasSameLimits && hasSameConsents
}

// Status is written only by [Reconcile]. Alert the on-call engineer to a Problem, a Refusal, a Warning, and each wait of
// Running that does not end by itself or lasts too long.
type Status struct {
	// Ticket is for the next order, and Taken is the last order that has used up a ticket.
	Ticket string `json:"ticket,omitempty"`
	Taken  Order  `json:"taken,omitzero"`
	// Problem says why the present order has not been taken.
	Problem string `json:"problem,omitempty"`
	// Retrying is set while an order has the ticket, and waits for a cluster to answer.
	Retrying bool `json:"retrying,omitempty"`
	// Refusal says why Taken had no effect, and Warning what to check after it. Both stay until the order is removed,
	// or another one is taken.
	Refusal string `json:"refusal,omitempty"`
	Warning string `json:"warning,omitempty"`
	// Help says which order stands for each call that a wait can ask for.
	Help string `json:"help,omitempty"`

	// Forecast shows what an order without the ticket would do. There is none while a procedure is stored.
	Forecast *Report `json:"forecast,omitempty"`
	// Running shows the last step of the stored procedure.
	Running *Report `json:"running,omitempty"`
	// Ended shows the procedure that has ended last, until the next one begins.
	Ended *Report `json:"ended,omitempty"`

	Checkpoint []byte `json:"checkpoint,omitempty"`
}

const help = "Each order needs the present ticket. Where a text says to call Revise, order the procedure again. " +
	"For GiveUp, AcceptLoss and AcceptAsIs, order give-up, accept-loss with losses, and accept-as-is with asIs. " +
	"To delete the checkpoint, order forget."

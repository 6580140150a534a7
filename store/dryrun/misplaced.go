package dryrun

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/identity"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/reader"
)

// checkLinkIsOnCluster reports a request about a mirror topic if the file creates its link only on other clusters. That
// is no error, because another file may create a link of this name there.
func (w *world) checkLinkIsOnCluster(o *operation) {
	_, isVerb := o.Name.Verb()
	if o.Name != link.OpCreateMirror && (!isVerb || o.declared) || o.Link == "" || o.intended == "" {
		return
	}

	named := w.named(o)
	if len(named) == 0 || len(named) >= maxSameName || len(w.defined) > maxSameName || w.nameless {
		return
	}
	for _, h := range slices.Concat(named, w.defined) {
		if (slices.Contains(named, h) || mayBeNamed(h, o.Link)) && !w.isElsewhere(h, o) {
			return
		}
	}

	h := named[0]
	if i := slices.IndexFunc(named, func(h *half) bool { return w.leadsTo(h, o) }); i >= 0 {
		h = named[i]
	}
	if h.item.Request.Mode() == link.ModeSource || h.item.Request.DestinationClusterID != "" {
		return // the half with the mirror topics is often created with another tool
	}

	message := fmt.Sprintf("the request goes to a cluster on which the file creates no link %s", quote(o.Link))
	hint := "Send it to the cluster on which the link is created."
	switch leadsHere := w.leadsTo(h, o); {
	case leadsHere && h.item.Request.Mode() == link.ModeBidirectional:
		message += ": only the other cluster gets its half"
		hint = "Create the link on this cluster too, or send the request to the other one."
	case leadsHere:
		message += ": that cluster is the source of the link"
	case o.guide: // its sections may be about other clusters
		return
	}
	w.add("operation-on-unknown-link", cmp.Or(o.Offset(reader.LinkPointer), o.Start), reader.LinkPointer, message, hint)
}

// mayBeNamed reports whether a half may have a name that is spelled differently. A link with only one half has a variable
// of its own, so another variable means another link.
func mayBeNamed(h *half, name string) bool {
	r := h.item.Request
	if hasPlaceholder(h.item.Name) && hasPlaceholder(name) {
		return h.item.Unknown() == "*" || r.Mode() != link.ModeDestination || r.ConnectionMode() == link.ConnectionInbound
	}
	return hasPlaceholder(h.item.Name) || hasPlaceholder(name)
}

// isElsewhere reports whether a half is on another cluster than the one that an operation is meant for.
func (w *world) isElsewhere(h *half, o *operation) bool {
	if h.intended == o.intended {
		return false
	}
	if w.leadsTo(h, o) {
		return true
	}

	ours, theirs := createdCluster.FindStringSubmatch(string(h.intended)), createdCluster.FindStringSubmatch(string(o.intended))
	if ours != nil && theirs != nil {
		return ours[1] != theirs[1]
	}
	return !isAddress(o.intended) && w.match(h.intended, o.intended) == identity.Different
}

// createdCluster matches the symbol for a cluster that Terraform creates. Two such resources are two clusters.
var createdCluster = regexp.MustCompile(`^\$\d+ \$\{confluent_kafka_cluster\.([\w-]+)(?:\[0\])?\.id\}$`)

// ofFunction matches a symbol that means another cluster in each function or task.
var ofFunction = regexp.MustCompile(`\$\{\d|\{\{`)

// leadsTo reports whether an operation is meant for the cluster at the other end of a half.
func (w *world) leadsTo(h *half, o *operation) bool {
	if ofFunction.MatchString(string(o.intended)) && (o.guide || !o.follows(h.request)) {
		return false
	}
	return w.match(identity.Cluster(h.item.Context().Other), o.intended) == identity.Same
}

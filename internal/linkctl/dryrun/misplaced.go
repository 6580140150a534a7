package dryrun

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// checkLinkIsOnCluster reports a request if the file creates its link only on other clusters. That
// is no error, because another file may create a link of this name there.
func (w *world) checkLinkIsOnCluster(o *operation) {
	_, isVerb := o.Name.Verb()
	switch {
	case o.intended == "" || o.declared && o.Name != link.OpCreateMirror:
		return
	case o.Link == "" || o.Name != link.OpCreateMirror && !isVerb:
		w.checkNotOnSource(o)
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

// checkNotOnSource reports a request that goes to the source of a link which the file has created before, and whose source
// has no half. The request names the link, or one of its mirror topics.
func (w *world) checkNotOnSource(o *operation) {
	_, isVerb := o.Name.Verb()
	byTopic := o.Link == "" && (isVerb || o.Name == link.OpGetMirror)
	if !byTopic && (o.Link == "" || o.Name == reader.DeleteTopic) || len(w.defined) > maxSameName || w.nameless {
		return
	}

	var meant *half
	for _, h := range w.defined {
		switch {
		case !byTopic && h.item.Name != o.Link && !mayBeNamed(h, o.Link):
		case !w.isElsewhere(h, o):
			return
		case !h.created || !w.leadsTo(h, o) || !h.isOnlyHalf():
		case byTopic && h.mayMirror(o.Names()), !byTopic && h.item.Name == o.Link:
			meant = h
		}
	}
	if meant == nil || o.Name == link.OpDeleteLink && w.isDeletedOnItsCluster(meant) {
		return
	}

	message := fmt.Sprintf("the request goes to a cluster on which the file creates no link %s: that cluster is the source of the link", quote(meant.item.Name))
	pointer := reader.LinkPointer
	if byTopic {
		pointer = ""
	}
	w.add("operation-on-unknown-link", cmp.Or(o.Offset(pointer), o.Start), pointer, message, "Send it to the cluster on which the link is created.")
}

// isOnlyHalf reports whether the link certainly has no half on its source.
func (h *half) isOnlyHalf() bool {
	r := h.item.Request
	return h.item.Unknown() == "" && r.Mode() == link.ModeDestination && r.ConnectionMode() == link.ConnectionOutbound
}

// mayMirror reports whether one of some topics is a mirror topic that the file creates over the link, or that the link may
// create by itself. No topics stand for all.
func (h *half) mayMirror(topics []reader.NamedTopic) bool {
	if automatic, _ := h.item.Request.Value("auto.create.mirror.topics.enable"); strings.EqualFold(automatic, "true") {
		return true
	}
	return len(topics) == 0 && len(h.mirrors) > 0 || slices.ContainsFunc(topics, func(t reader.NamedTopic) bool { return h.mirrors[t.Name] })
}

// isDeletedOnItsCluster reports whether the file deletes a half somewhere. A script that cleans up may try each cluster.
func (w *world) isDeletedOnItsCluster(h *half) bool {
	return slices.ContainsFunc(w.deletions[h.item.Name], func(r request) bool { return r.at > h.at && r.intended == h.intended })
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
	other := identity.Cluster(h.item.Context().Other)
	if w.match(other, o.intended) == identity.Same {
		return true
	}

	// Clients and links often use different listeners of a broker.
	host := hostOf(o.intended)
	return host != "" && host == hostOf(other) && hostOf(h.intended) != "" && host != hostOf(h.intended)
}

// hostOf returns the host name of the first address of a cluster, empty if it has none or that is the local computer.
// The symbol for an address in a pod has none.
func hostOf(c identity.Cluster) string {
	host, _, isAddress := strings.Cut(string(c), ":")
	if !isAddress || isLocal(c) || strings.HasPrefix(host, "$") || strings.Contains(string(c), "://") {
		return ""
	}
	return host
}

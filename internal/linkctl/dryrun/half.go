package dryrun

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/evidence"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// half is a half of a link that the file creates.
type half struct {
	request
	item    *reader.Item
	current validate.Current
	// exists is set from its creation to its deletion.
	exists bool
	// created is set from its creation on, even if its name is a placeholder.
	created bool
	// mirrors has the names of the mirror topics that requests have created over it, as they are written.
	mirrors map[string]bool
	// checked is set once its definition was checked.
	checked bool
}

// half returns the half that an item creates.
func (w *world) half(item *reader.Item) *half {
	if h := w.ofItem[item]; h != nil {
		return h
	}

	h := &half{
		request: newRequest(item.Context(), item.LocalCluster, item.Start),
		item:    item,
		mirrors: map[string]bool{},
		current: validate.Current{Configs: item.Request.Configs, Unknown: item.Unknown()},
	}
	w.ofItem[item] = h
	return h
}

// configs returns what is known about the configs of the half. If its definition has an error, the missing ones are
// unknown: the error may hide them, as when several lines ran together.
func (h *half) configs() *validate.Current {
	if !h.checked {
		h.checked = true
		definition := validate.Definition{Request: h.item.Request, Format: string(reader.CLI), Options: validate.Options{Template: true, SkipRemote: true}}
		if !definition.Check().Valid() {
			h.current.Unknown = "*"
		}
	}
	return &h.current
}

func (h *half) prefix() string {
	prefix, _ := (&link.CreateRequest{Configs: h.current.Configs}).Value("cluster.link.prefix")
	return prefix
}

// maxSameName is how many halves or topics with one name are compared with each request.
const maxSameName = 100

// define records a half before any request is followed, because requests may come before it.
func (w *world) define(item *reader.Item) *half {
	if item.Name == "" || hasPlaceholder(item.Name) || len(w.halves[item.Name]) == maxSameName {
		w.unnamed = true
	}
	w.nameless = w.nameless || item.Name == ""
	h := w.half(item)
	if len(w.halves[item.Name]) == maxSameName {
		w.addLimit(item.Start)
	}
	if item.Name == "" || len(w.halves[item.Name]) == maxSameName {
		return h
	}

	w.halves[item.Name] = append(w.halves[item.Name], h)
	w.defined = append(w.defined, h)
	if servers, _ := item.Request.Value("bootstrap.servers"); servers != "" {
		other := identity.Cluster(servers)
		w.linked[[2]identity.Cluster{h.cluster, other}] = true
		w.linked[[2]identity.Cluster{other, h.cluster}] = true
	}
	return h
}

// create follows the creation of a half and of the mirror topics in its definition.
func (w *world) create(h *half) {
	item := h.item
	h.created = !item.ValidateOnly
	if item.Name == "" || hasPlaceholder(item.Name) || item.ValidateOnly || !legible(item.Findings) {
		return
	}

	at := cmp.Or(item.NameOffset, item.Start)
	earlier := slices.IndexFunc(w.halves[item.Name], func(other *half) bool {
		return other.exists && other.at != h.at && h.written != "" && w.certain(h.request, other.request)
	})
	if earlier >= 0 {
		w.add(codes.CreatedTwice, at, reader.LinkPointer, fmt.Sprintf("the file creates link %s on cluster %s twice", quote(item.Name), quote(h.written)),
			createdTwiceHint(w.halves[item.Name][earlier].item, item))
	}
	w.checkInboundIsFirst(h, at)
	h.exists = true

	for _, m := range item.MirrorTopics {
		if m.Name == "" {
			continue
		}
		w.addMirror(h.request, item.Name, m.Name, m.Offset)
		req := link.CreateMirrorRequest{SourceTopicName: cmp.Or(m.SourceName, strings.TrimPrefix(m.Name, h.prefix())), MirrorTopicName: m.Name}
		w.report(validate.CreateMirror(&h.current, &req, &w.opts), m.Offset, nil)
	}
}

// checkInboundIsFirst reports a command that creates a half before the INBOUND half to which it connects.
func (w *world) checkInboundIsFirst(h *half, at link.Offset) {
	r := h.item.Request
	if h.declared || h.item.NoValidate || r.ConnectionMode() == link.ConnectionInbound || r.Mode() == link.ModeDestination {
		return
	}

	var later *half
	for _, other := range w.halves[h.item.Name] {
		switch {
		case other.item.Request.ConnectionMode() != link.ConnectionInbound:
		case other.exists:
			return
		case later == nil && other.at > h.at:
			later = other
		}
	}
	isBetween := func(r request) bool { return h.at < r.at && r.at < later.at } // then these are halves of two links
	if later != nil && h.item.Unknown() != "*" && !slices.ContainsFunc(w.deletions[h.item.Name], isBetween) {
		w.addWeighed(evidence.StateUnless(later.follows(h.request)), codes.HalvesOrder, at, reader.LinkPointer,
			fmt.Sprintf("this half of link %s opens the connection, but is created before its INBOUND half on the other cluster", quote(h.item.Name)),
			"Create the INBOUND half first.")
	}
}

// named returns the halves with the name of an operation's link. Those of its Terraform module exist before it.
func (w *world) named(o *operation) (halves []*half) {
	ofModule := o.Context().Links
	if ofModule == nil {
		return w.halves[o.Link]
	}

	for _, item := range ofModule[:min(len(ofModule), maxSameName)] {
		h := w.half(item)
		h.exists = true
		halves = append(halves, h)
	}
	return halves
}

// candidates returns the halves that an operation may be about.
func (w *world) candidates(o *operation) []*half { return w.reachable(o, w.named(o)) }

// reachable returns a new slice with the halves that exist, and may be on the cluster of an operation.
func (w *world) reachable(o *operation, halves []*half) []*half {
	var found []*half
	for _, h := range halves {
		if h.exists && w.mayShare(o.request, h.request) {
			found = append(found, h)
		}
	}
	return found
}

// halfOf returns the half that an operation is about, nil if the file does not show it.
func (w *world) halfOf(o *operation) (*half, evidence.Doubt) {
	list := w.candidates(o)
	same := slices.DeleteFunc(slices.Clone(list), func(h *half) bool { return w.match(o.cluster, h.cluster) != identity.Same })

	if n := len(same); n > 0 {
		last := same[n-1]
		if o.follows(last.request) && (n == 1 || !o.declared) {
			return last, evidence.None
		}
		if !o.guide && n == 1 {
			return last, evidence.Link
		}
	}

	// A destination half is the only one with mirror topics, so the operation is probably about it.
	list = slices.DeleteFunc(list, func(h *half) bool {
		namedApart := h.written != "" && o.written != "" && h.written != o.written && isAddress(h.cluster) == isAddress(o.cluster)
		return namedApart || h.item.Request.Mode() == link.ModeSource
	})
	switch {
	case len(list) != 1 || list[0].item.Request.Mode() != link.ModeDestination:
		return nil, evidence.None
	case o.follows(list[0].request):
		return list[0], evidence.Half
	}
	return list[0], evidence.Link
}

// checkLinkIsCreated reports an operation on a link that the file creates later, or with another name.
func (w *world) checkLinkIsCreated(o *operation) {
	if o.Link == "" || hasPlaceholder(o.Link) || o.Context().Links != nil || len(w.candidates(o)) > 0 {
		return
	}

	at := cmp.Or(o.Offset(reader.LinkPointer), o.Start)
	for _, h := range w.halves[o.Link] {
		// A script may first look whether the link exists, or delete it to create it again.
		if h.at > o.at && o.Name != link.OpGetLink && o.Name != link.OpDeleteLink && !o.declared && w.certain(h.request, o.request) {
			w.add("operation-before-its-link", at, reader.LinkPointer, fmt.Sprintf("link %s is used here, but created later in the file", quote(o.Link)), "Create the link first.")
			return
		}
	}
	if len(w.halves[o.Link]) > 0 || w.unnamed {
		return
	}

	var names []string
	together := false
	for _, h := range w.defined[:min(len(w.defined), maxSameName)] {
		variablesDiffer := h.written != o.written && hasPlaceholder(h.written) && hasPlaceholder(o.written)
		if w.mayShare(o.request, h.request) && !variablesDiffer {
			names = append(names, h.item.Name)
			together = together || o.follows(h.request)
		}
	}

	message := fmt.Sprintf("the file creates no link %s: it creates %s", quote(o.Link), list(names))
	_, isVerb := o.Name.Verb()
	endsOldLink := isVerb || o.Name == link.OpDeleteLink
	if near := spelling.Nearest(o.Link, names...); near != "" && stem(near) != stem(o.Link) {
		w.add("operation-on-unknown-link", at, reader.LinkPointer, message, "Change the name to "+near+".")
	} else if slices.ContainsFunc(o.Names(), func(t reader.NamedTopic) bool { return slices.Contains(names, t.Name) }) {
		w.add("operation-on-unknown-link", at, reader.LinkPointer, message, "Swap the names of the link and the topic.")
	} else if !endsOldLink && !o.declared && !o.guide {
		w.addWeighed(evidence.StateUnless(together), "operation-on-unknown-link", at, reader.LinkPointer, message, "Correct the name, or make sure that the link exists.")
	}
}

// deleteLink reports the deletion of a link that certainly has live mirror topics.
func (w *world) deleteLink(o *operation) {
	state := validate.DeleteState{Force: o.Force}
	for _, t := range w.mirrorsOf[o.Link] {
		// Other states are fine: the file may wait until those topics are STOPPED.
		live := t.status == link.MirrorActive || t.status == link.MirrorPaused
		if live && w.certain(o.request, t.request) {
			state.Live++
		}
	}

	// Terraform deletes the mirror topics of a link before it.
	if state.Live > 0 && !o.declared {
		w.report(validate.Delete(o.Link, &state), cmp.Or(o.Offset(reader.LinkPointer), o.Start), nil)
	}
	if o.ValidateOnly || o.declared {
		return
	}

	for _, h := range w.mayChange(o) {
		h.exists = false
	}
	w.forgetStatuses(o, func(string) bool { return true })
}

// mayChange returns the halves that an operation may change, even if it has a placeholder for the name.
func (w *world) mayChange(o *operation) []*half {
	if o.Link != "" && !hasPlaceholder(o.Link) {
		return w.candidates(o)
	}
	return w.reachable(o, w.defined)
}

// alterConfigs checks and applies changes of the configs of a link.
func (w *world) alterConfigs(o *operation) {
	meant, doubt := w.halfOf(o)
	// The error of a command that was not read to its end hides the values with which it was to create the link.
	isHidden := meant == nil && slices.ContainsFunc(w.halves[o.Link], func(h *half) bool {
		return h.created && !legible(h.item.Findings) && w.mayShare(o.request, h.request)
	})
	w.checkWithLink(o, func(current *validate.Current) validate.Problems {
		problems := validate.Alter(current, link.NewAlterConfigsRequest(o.Changes...), &w.opts)
		if current.Unknown == "*" {
			problems = evidence.Weigh(problems, evidence.Excerpt)
		}
		if current.Unknown == "*" && len(o.Changes) > 1 { // the link's whole config file may be applied again
			problems = evidence.Weigh(problems, evidence.Values)
			problems = slices.DeleteFunc(problems, func(p validate.Problem) bool { return isHidden && p.Code == "immutable-key" })
		}
		return problems
	})
	if o.ValidateOnly {
		return
	}

	for _, h := range w.mayChange(o) {
		h.alter(o.Changes, h == meant && doubt == evidence.None && len(o.Findings) == 0)
	}
}

// alter applies changes. If they are not certain, the configs that they name become unknown, and so do all missing ones.
func (h *half) alter(changes []link.ConfigChange, certain bool) {
	configs := slices.Clone(h.current.Configs)
	for i := range changes {
		c := &changes[i]
		configs = slices.DeleteFunc(configs, func(f link.Config) bool { return f.Name == c.Name })
		if certain && c.Operation != link.OperationDelete {
			configs = append(configs, link.Config{Name: c.Name, Value: c.Value, Null: c.Null})
		}
	}

	h.current.Configs = configs
	if !certain {
		h.current.Unknown = "*"
	}
}

// createdTwiceHint returns the hint for two definitions of a link on one cluster. Their modes may show that they are its
// two halves.
func createdTwiceHint(first, second *reader.Item) string {
	const otherwise = " Otherwise remove one of them, or rename it."
	a, b := first.Request, second.Request
	bothAre := func(mode link.Mode) bool { return a.Mode() == mode && b.Mode() == mode }
	switch {
	case bothAre(link.ModeDestination) && a.ConnectionMode() != b.ConnectionMode():
		return "Make the OUTBOUND one a SOURCE half on the other cluster if the source should open the connection: " +
			`set link.mode=SOURCE, or link_mode = "SOURCE" in Terraform.` + otherwise
	case bothAre(link.ModeDestination), bothAre(link.ModeSource):
		return "Remove one of them, or rename it."
	}
	return "Create each on its own cluster if they are the two halves of one link; a SOURCE half belongs on the cluster with the source topics." + otherwise
}

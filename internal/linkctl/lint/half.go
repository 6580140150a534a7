package lint

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// half is the definition of a link that may have another half.
type half struct {
	*Definition
	// of is the definition that gets its problems: itself, or the one of which it is an instance.
	of      *Definition
	context reader.Context
	request *validate.Definition
	// set is the script, the Terraform module or the directory of resources that it belongs to.
	set set
	// name, own and other stand for its name and its two clusters, as in [reader.Context].
	name, own, other string
	// generation counts the deletions of links with its name that precede it in its script.
	generation int
}

// set has the definitions in which equal symbols mean the same. The zero value stands for all files together.
type set struct {
	document    *Document
	dir, module string
}

func (s set) isOfResources() bool { return s.dir != "" && s.module == "" }

func newHalf(d *Definition, request *validate.Definition) *half {
	c := d.Item.Context()
	h := &half{Definition: d, of: d, context: c, request: request, name: cmp.Or(c.Name, d.Item.Name), own: c.Intended, other: c.Other}
	if request.LocalCluster != d.Item.LocalCluster { // a flag or the configuration file has it
		h.own, h.context.Endpoint = request.LocalCluster, ""
	}

	switch {
	case c.Module != "":
		h.set = set{dir: d.root, module: c.Module}
	case c.Resource != "" && d.Format == reader.CFK:
		h.set = set{dir: filepath.Dir(d.Name)}
	default:
		h.set = set{document: d.Document}
	}
	return h
}

func (h *half) modes() (link.Mode, link.ConnectionMode) {
	return h.Item.Request.Mode(), h.Item.Request.ConnectionMode()
}

// needsOther reports whether the modes are those of a link with two halves.
func (h *half) needsOther() bool {
	mode, conn := h.modes()
	return mode == link.ModeSource || mode == link.ModeBidirectional || conn == link.ConnectionInbound
}

// isOnSelected reports whether its cluster is only known from an earlier "confluent kafka cluster use".
func (h *half) isOnSelected() bool {
	return strings.HasPrefix(h.context.Cluster, currentCluster) && h.own == h.context.Intended
}

// currentCluster begins the symbol for the cluster that the Confluent CLI uses without --cluster.
const currentCluster = "$current"

// together reports whether both halves are created if one is. Otherwise they may be alternatives.
func together(a, b *half) bool {
	switch {
	case a.set != b.set || a.set == set{} || a.context.Optional || b.context.Optional:
		return false
	case (a.isInstance() || b.isInstance()) && (!a.context.Declared || !b.context.Declared): // anything may happen between two calls
		return false
	case a.set.module != "":
		return true
	}
	return a.Document == b.Document && a.context.Stretch == b.context.Stretch
}

// shareSymbols reports whether equal symbols of two halves mean the same.
func shareSymbols(a, b *half) bool {
	if a.context.Resource != "" && a.context.Resource == b.context.Resource {
		return false // they are for two clusters of Kubernetes, or alternatives
	}
	return a.set == b.set && a.context.Stretch == b.context.Stretch && !a.isInstance() && !b.isInstance()
}

func isSymbol(s string) bool { return strings.HasPrefix(s, "$") }

// isRelative reports whether a cluster certainly has other names in other places: it is a KafkaRestClass, the current
// cluster, a local address, or one for each instance of a resource.
func (h *half) isRelative(cluster string) bool {
	return h.context.Resource != "" && isSymbol(cluster) || strings.HasPrefix(cluster, currentCluster) ||
		strings.Contains(cluster, "localhost:") || strings.Contains(cluster, "each.") || strings.Contains(cluster, "count.")
}

// leadsTo compares the other cluster of h with the cluster of to. Two variables count as different.
func (h *half) leadsTo(to *half) identity.Match {
	m := identity.Cluster(h.other).Match(identity.Cluster(to.own))
	sameKind := isSymbol(h.other) == isSymbol(to.own) && strings.Contains(h.other, ":") == strings.Contains(to.own, ":")
	if m == identity.Different && (!sameKind || h.isRelative(h.other) || to.isRelative(to.own)) {
		return identity.Unknown
	}
	return m
}

// couple is two halves in the order of their definitions.
type couple struct {
	a, b *half
	// guessed is set if they are only probably the halves of one link.
	guessed bool
}

// couplesOf finds the halves that belong together, and returns the others too. A half with several candidates gets none.
func couplesOf(halves []*half) (found []couple, rest []*half) {
	type key struct {
		set        set
		document   *Document
		stretch    int
		name       string
		generation int
		ends       [2]string
		single     bool
	}
	byName := func(h *half) key { return key{set: h.set, name: h.name, generation: h.generation} }
	byEnds := func(h *half) key {
		return key{set: h.set, ends: [2]string{min(h.own, h.other), max(h.own, h.other)}}
	}
	byEndsOfHalves := func(h *half) key { // a link with one half is no rival of two halves between the same clusters
		k := byEnds(h)
		k.single = !h.needsOther()
		return k
	}
	byBoth := func(h *half) key {
		k := byName(h)
		k.ends = byEnds(h).ends
		return k
	}
	nearby := func(keyOf func(*half) key) func(*half) key {
		return func(h *half) key {
			k := keyOf(h)
			k.document, k.stretch = h.Document, h.context.Stretch
			return k
		}
	}

	// The strongest evidence comes first.
	for _, step := range []struct {
		keyOf   func(*half) key
		matches func(a, b *half) bool
		certain bool
	}{
		{nearby(byBoth), areCrossed, true},
		{byBoth, areCrossed, true},
		{byName, mayBeHalves, false},
		{nearby(byName), mayBeHalves, false},
		{byEndsOfHalves, lackOnlyOneName, false},
	} {
		groups := map[key][]*half{}
		for _, h := range halves {
			k := step.keyOf(h)
			groups[k] = append(groups[k], h)
		}

		matched := map[*half]bool{}
		for _, a := range halves {
			group := groups[step.keyOf(a)]
			if len(group) != 2 || group[0] != a || !step.matches(a, group[1]) {
				continue
			}
			b := group[1]
			found = append(found, couple{a, b, !step.certain || !areCertain(a, b)})
			matched[a], matched[b] = true, true
		}
		halves = slices.DeleteFunc(halves, func(h *half) bool { return matched[h] })
	}
	return found, halves
}

// couplesInSiblings finds the resources with one name and crossed clusters in two directories side by side, as where each
// cluster has its own. They may also be for two environments, so they are guessed. It returns the other halves too.
func couplesInSiblings(halves []*half) (found []couple, rest []*half) {
	var resources []*half
	for _, h := range halves {
		if h.set.isOfResources() && h.needsOther() {
			moved := *h
			moved.set.dir = filepath.Join(h.set.dir, "..")
			resources = append(resources, &moved)
		}
	}

	couples, _ := couplesOf(resources)
	matched := map[*Definition]bool{}
	for _, c := range couples {
		if c.a.name == c.b.name && areCrossed(c.a, c.b) {
			found = append(found, couple{c.a, c.b, true})
			matched[c.a.Definition], matched[c.b.Definition] = true, true
		}
	}
	return found, slices.DeleteFunc(halves, func(h *half) bool { return matched[h.Definition] })
}

// areCrossed reports whether each of two halves with one name names the cluster of the other. Unless both are created, a
// one-way link may replace the other one, as after a failover.
func areCrossed(a, b *half) bool {
	crossed := a.own != b.own && a.leadsTo(b) == identity.Same && b.leadsTo(a) == identity.Same
	return crossed && fitInKind(a, b, together(a, b))
}

// fitInKind reports whether the modes allow two halves to be meant for one link. Lenient accepts any modes.
func fitInKind(a, b *half, lenient bool) bool {
	if a.context.Guide || a.context.Optional || b.context.Optional {
		return a.needsOther() && b.needsOther() || lenient && (a.needsOther() || b.needsOther())
	}
	return lenient || a.needsOther() || b.needsOther()
}

// areCertain reports whether nothing is left to guess about two crossed halves with one name.
func areCertain(a, b *half) bool {
	if a.context.Guide || a.excerpt || b.excerpt || a.isOnSelected() || b.isOnSelected() || a.context.FileGuessed || b.context.FileGuessed {
		return false
	}
	ofResources := a.set.isOfResources() && a.needsOther() && b.needsOther()
	return together(a, b) || ofResources
}

// mayBeHalves reports whether the only two halves with a name probably belong together, although their clusters don't
// show it.
func mayBeHalves(a, b *half) bool {
	modeA, connA := a.modes()
	modeB, connB := b.modes()
	differ := modeA != modeB || connA != connB || namesOtherCluster(a, b)
	bothNeed := a.needsOther() && b.needsOther()
	if areOnOneCluster(a, b) {
		return bothNeed && !isCreatedTwice(a, b) && (together(a, b) || differ && a.context.Resource != "")
	}

	forth, back := a.leadsTo(b), b.leadsTo(a)
	switch {
	case a.own != "" && a.own == b.own && !a.isRelative(a.own):
		return false
	case forth == identity.Different || back == identity.Different:
		return bothNeed && (forth == identity.Same || back == identity.Same)
	case forth == identity.Same || back == identity.Same:
		return bothNeed || together(a, b) && (a.needsOther() || b.needsOther())
	}
	return bothNeed && (together(a, b) || differ)
}

// namesOtherCluster reports whether two halves spell their other clusters differently.
func namesOtherCluster(a, b *half) bool {
	x, y := cmp.Or(a.other, a.Item.Request.Remote("")), cmp.Or(b.other, b.Item.Request.Remote(""))
	return x != "" && y != "" && x != y
}

// areOnOneCluster reports whether two halves are created on one cluster, or through one endpoint.
func areOnOneCluster(a, b *half) bool {
	return areSame(a, b, a.own, b.own) || areSame(a, b, a.context.Endpoint, b.context.Endpoint)
}

// areSame reports whether two halves have the same value, or the same symbol with the same meaning.
func areSame(a, b *half, ofA, ofB string) bool {
	if ofA == "" || ofA != ofB || a.context.Guide && strings.Contains(ofA, "{{") { // a reader fills in each one
		return false
	}
	return !isSymbol(ofA) || shareSymbols(a, b)
}

// isCreatedTwice reports whether the rule link-created-twice sees that two halves are on one cluster.
func isCreatedTwice(a, b *half) bool {
	return a.Document == b.Document && a.own == b.own && a.context.Cluster != "" && !a.isOnSelected()
}

// lackOnlyOneName reports whether two halves would be a link if they had the same name.
func lackOnlyOneName(a, b *half) bool {
	if a.name == b.name || !together(a, b) && a.context.Resource == "" || !a.needsOther() || !b.needsOther() || !areCrossed(a, b) {
		return false
	}
	shape, _ := validate.CheckBetween(a.request, b.request)
	return shape != validate.NoShape
}

// numberGenerations sets the generations of the halves of one script. A deletion does not count if it only makes room
// for the next half.
func numberGenerations(halves []*half) {
	type history struct {
		generation int
		created    map[string]bool // the clusters
		deleted    []string
	}
	byName := map[string]*history{}
	operations := halves[0].Read.Operations
	for _, h := range halves {
		for ; len(operations) > 0 && operations[0].Start < h.Item.Start; operations = operations[1:] {
			o := &operations[0]
			if past := byName[o.Link]; past != nil && o.Name == link.OpDeleteLink && !o.ValidateOnly && !o.Context().Declared {
				past.deleted = append(past.deleted, o.Context().Intended)
			}
		}

		past := cmp.Or(byName[h.Item.Name], &history{created: map[string]bool{}})
		if slices.ContainsFunc(past.deleted, func(cluster string) bool { return cluster == "" || cluster != h.own || past.created[cluster] }) {
			past = &history{generation: past.generation + 1, created: map[string]bool{}}
		}
		past.created[h.own], past.deleted = true, nil
		byName[h.Item.Name] = past
		h.generation = past.generation
	}
}

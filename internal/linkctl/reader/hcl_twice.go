package reader

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file finds two resources of a module that create one link or one topic.

// presence says when a resource exists.
type presence struct {
	// never is set if its count is 0. Otherwise when is the text of the count or for_each that decides, or empty.
	never bool
	when  string
}

func (h *hclReader) presenceOf(b *hclsyntax.Block) presence {
	p := presence{never: h.isSwitchedOff(b)}
	if a := cmp.Or(b.Body.Attributes["count"], b.Body.Attributes["for_each"]); a != nil && (a.Name == "for_each" && h.each == nil || !h.isCreated(b)) {
		p.when = strings.Join(strings.Fields(h.source(a.Expr)), "")
	}
	return p
}

// overlaps reports whether one of two resources exists whenever the other does.
func (p presence) overlaps(other presence) bool {
	return !p.never && !other.never && (p.when == other.when || p.when == "" || other.when == "")
}

// nameIn returns what a name stands for among the resources with such a presence, empty if a person fills it in.
func (p presence) nameIn(name string) string {
	switch {
	case !perInstance.MatchString(name):
		return symbolOf(name)
	case p.when == "": // it is an argument of the module
		return ""
	case strings.HasPrefix(p.when, "toset("):
		name = strings.ReplaceAll(name, "each.value", "each.key")
	}
	return p.when + " " + name
}

// maxRivals is how many resources with one name on one cluster are compared with the next.
const maxRivals = 20

const tooManyRivals = "more than 20 resources have this name on one cluster, so the rest was not read for conflicts"

// checkCreatedOnce reports a half that an earlier resource creates too. Package dryrun reports those that have a
// known name, certainly exist and are in one file.
func (l *moduleLinks) checkCreatedOnce(h half) {
	key := [2]string{h.context.Intended, h.presence.nameIn(l.nameOf(h.Name))}
	if key[0] == "" || key[1] == "" {
		return
	}
	if len(l.created[key]) == maxRivals {
		h.budget.addLimit(h.Start, tooManyRivals)
		return
	}

	for _, first := range l.created[key] {
		isPlain := first.file == h.file && first.Name == h.Name && !text.Templated(h.Name) && h.context.Cluster != "" && first.context.Cluster == h.context.Cluster
		isOtherHalf := first.mode != h.mode || first.conn != h.conn // then it is on the wrong cluster
		if first.presence.overlaps(h.presence) && !isPlain && !isOtherHalf {
			hint := "Remove one of them, or rename it."
			if h.mode == link.ModeBidirectional {
				hint = "Swap local_kafka_cluster and remote_kafka_cluster in one of them if they are the two halves of one link. Otherwise remove one of them, or rename it."
			}
			h.addFindingAt(codes.CreatedTwice, h.n.Field("link_name").At, first.resource+" creates a link with this name on the same cluster", hint)
			break
		}
	}
	l.created[key] = append(l.created[key], h)
}

// checkInstancesDiffer reports a link with several instances whose name and cluster are the same for all.
func (h *hclReader) checkInstancesDiffer(l half, b *hclsyntax.Block) {
	if l.Name != "" && l.LocalCluster != "" && h.repeats(b, l.Name+l.LocalCluster) {
		l.addFindingAt(codes.CreatedTwice, l.n.Field("link_name").At, "all instances of the resource create a link with the same name on the same cluster",
			"Use each.key or count.index in the name.")
	}
}

// repeats reports whether a resource is known to have several instances, for which a text has the same value.
func (h *hclReader) repeats(b *hclsyntax.Block, text string) bool {
	if h.each != nil || perInstance.MatchString(text) {
		return false
	}

	in := &hclReader{h.hclFile, h.scope, &reading{budget: h.budget.forInstances()}}
	if each := b.Body.Attributes["for_each"]; each != nil {
		return len(in.members(each.Expr)) > 1
	}
	if count := b.Body.Attributes["count"]; count != nil {
		n, err := strconv.Atoi(in.expr(count.Expr).String())
		return err == nil && n > 1
	}
	return false
}

const topicResourceType = "confluent_kafka_topic"

// topicResource is a resource that creates an ordinary topic or a mirror topic.
type topicResource struct {
	resource string
	presence presence
	// link is the name of the link of a mirror topic.
	link string
}

// topicResources are the topics of a module.
type topicResources struct {
	// named has them by the symbols of their clusters and names.
	named map[[2]string][]topicResource
	// names has the topic_name of each ordinary topic, by the name of its resource.
	names map[string]string
}

func (all topicResources) add(h *hclReader, cluster, name string, t topicResource) {
	key := [2]string{cluster, t.presence.nameIn(name)}
	if len(all.named[key]) == maxRivals {
		h.budget.addLimit(h.at, tooManyRivals)
	} else if key[0] != "" && key[1] != "" {
		all.named[key] = append(all.named[key], t)
	}
}

// ordinaryTopics returns the ordinary topics of a module that has mirror topics.
func (s *scope) ordinaryTopics(reader func(*hclFile, *hclsyntax.Block) *hclReader) topicResources {
	all := topicResources{map[[2]string][]topicResource{}, map[string]string{}}
	if s.labels[mirrorResource] == nil {
		return all
	}

	for _, f := range s.files {
		for _, b := range f.resources(topicResourceType) {
			if s.overrides.changes(resourceOf(b)) {
				continue
			}
			add := func(h *hclReader) string {
				n := h.body(b.Body, b.TypeRange)
				name := n.Get("topic_name").String()
				all.add(h, h.intended(b, n.Get("kafka_cluster").First().Get("id")), name, topicResource{resource: resourceOf(b), presence: h.presenceOf(b)})
				return name
			}
			h := reader(f, b)
			h.budget = h.budget.forInstances() // the values of the links come first
			all.names[b.Labels[1]] = add(h)
			instancesOf(h, b, add)
		}
	}
	return all
}

// topicName matches a reference to the name of an ordinary topic.
var topicName = regexp.MustCompile(`^\$\{` + topicResourceType + `\.([\w-]+)(?:\[0\])?\.topic_name\}$`)

// fillSourceName replaces a mirror topic's reference to the name of an ordinary topic by that name, if it is known.
func (h *hclReader) fillSourceName(n *document.Node, all topicResources) {
	source := n.Get("source_kafka_topic").First()
	if source == nil {
		return
	}

	for i, f := range source.Fields {
		m := topicName.FindStringSubmatch(f.Value.String())
		if m == nil || h.unknown[f.Value].scope != h.scope {
			continue
		}
		if name := all.names[m[1]]; name != "" && !text.Templated(name) {
			source.Fields[i].Value = &document.Node{Kind: document.TextKind, Text: name, At: f.Value.At}
		}
	}
}

// checkNameIsFree reports a mirror topic whose cluster gets another topic of its name. One that was promoted or failed
// over may be an ordinary topic by now.
func (h *hclReader) checkNameIsFree(d *draft, b *hclsyntax.Block, n *document.Node, links *moduleLinks, all topicResources) {
	status := n.Get("status").String()
	if contract.TerraformStopped[status] != "" || text.Templated(status) {
		return
	}

	mirror := topicResource{resourceOf(b), h.presenceOf(b), links.nameOf(n.Get("cluster_link").First().Get("link_name").String())}
	f := n.Field("mirror_topic_name")
	if f.Value == nil {
		f = n.Get("source_kafka_topic").First().Field("topic_name")
		if named := links.named[mirror.link]; named != nil && (named[0].Unknown() != "" || exact(named[0].Request, "cluster.link.prefix") != "") {
			return
		}
	}
	name := f.Value.String()
	if m := topicName.FindStringSubmatch(name); m != nil {
		name = cmp.Or(all.names[m[1]], name)
	}

	id := n.Get("kafka_cluster").First().Get("id")
	if name != "" && id.Scalar() && h.repeats(b, name+id.Text) {
		d.addFindingAt(codes.MirrorOverTopic, f.At, "all instances of the resource create a mirror topic with the same name on the same cluster",
			"Use each.key or count.index in the name.")
	}

	cluster := cmp.Or(links.intended[id.String()], h.intended(b, id))
	for _, other := range all.named[[2]string{cluster, mirror.presence.nameIn(name)}] {
		isRival := other.link == "" || other.link == mirror.link // package dryrun compares those of two links
		if isRival && other.resource != mirror.resource && other.presence.overlaps(mirror.presence) {
			d.addFindingAt(codes.MirrorOverTopic, f.At, other.resource+" creates a topic with the name of this mirror topic on the same cluster",
				"Remove one of them, or create the ordinary topic on the source cluster.")
			break
		}
	}
	all.add(h, cluster, name, mirror)
}

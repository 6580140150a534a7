package reader

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// ignoredChanges has the entries of a resource's ignore_changes, with dots between their steps: config["acl.sync.ms"]
// is config.acl.sync.ms. Terraform sets such a field only when it creates the resource.
type ignoredChanges map[string]bool

// stepSigns turns the spellings of an entry into that of [ignoredChanges]. Old files have the whole entry in quotes.
var stepSigns = strings.NewReplacer("[", ".", "]", "", `"`, "", `\`, "")

func (all ignoredChanges) add(entry string) {
	all[stepSigns.Replace(strings.Join(strings.Fields(entry), ""))] = true
}

func (h *hclReader) ignoredChanges(b *hclsyntax.Block) ignoredChanges {
	all := ignoredChanges{}
	for _, inner := range b.Body.Blocks {
		a := inner.Body.Attributes["ignore_changes"]
		if inner.Type != "lifecycle" || a == nil {
			continue
		}
		entries := []hclsyntax.Expression{a.Expr}
		if list, isList := a.Expr.(*hclsyntax.TupleConsExpr); isList {
			entries = list.Exprs
		}
		for _, e := range entries {
			all.add(string(e.Range().SliceBytes(h.src)))
		}
	}
	return all
}

func ignoredChangesInJSON(resource *document.Node) ignoredChanges {
	all := ignoredChanges{}
	for _, entry := range resource.Get("lifecycle").First().Get("ignore_changes").Each() {
		all.add(entry.String())
	}
	return all
}

// covers reports whether an entry names the field with these steps, or a field around it.
func (all ignoredChanges) covers(steps ...string) bool {
	for i := range steps {
		if all[strings.Join(steps[:i+1], ".")] {
			return true
		}
	}
	return false
}

// changedBy returns the [Context.ChangedBy] of a resource if all its configs are ignored, and otherwise "".
func (all ignoredChanges) changedBy() string {
	if all["all"] || all["config"] || all["yaml_body"] || all.covers("manifest", "spec", "configs") {
		return "Terraform's ignore_changes"
	}
	return ""
}

// configs returns the [Context.IgnoredConfigs] of a confluent_cluster_link.
func (all ignoredChanges) configs(mode link.Mode) (names []string) {
	for entry := range all {
		if name, isConfig := strings.CutPrefix(entry, "config."); isConfig {
			names = append(names, name)
		}
	}
	if other, _ := clusterBlocks(mode); all.covers(other, "0", "bootstrap_endpoint") {
		names = append(names, "bootstrap.servers")
	}
	slices.Sort(names)
	return names
}

// markManifests sets [Context.IgnoredConfigs] and [Context.IgnoredStates] for the links of a kubernetes_manifest.
func (all ignoredChanges) markManifests(items []Item) {
	for i := range items {
		if item := &items[i]; item.resource != nil && len(all) > 0 {
			item.context.IgnoredConfigs = all.configsOfManifest(item.resource)
			item.context.IgnoredStates = all.statesOfManifest(item)
		}
	}
}

// configsOfManifest returns the configs that depend on the ignored fields of a ClusterLink.
func (all ignoredChanges) configsOfManifest(resource *document.Node) (names []string) {
	requestOf := func(doc *document.Node) *link.CreateRequest {
		c := &cfk{draft: newDraft(), budget: newBudget(disk{}), doc: doc, spec: doc.Get("spec")}
		c.read()
		return c.Request
	}

	whole, rest := requestOf(resource), requestOf(all.without(resource, "manifest"))
	for _, c := range whole.Configs {
		if exact(whole, c.Name) != exact(rest, c.Name) {
			names = append(names, c.Name)
		}
	}
	return names
}

// without returns a copy of the value of a field, without the ignored parts.
func (all ignoredChanges) without(n *document.Node, field string) *document.Node {
	rest := &document.Node{Kind: n.Kind, Text: n.Text, At: n.At, Open: n.Open}
	for i, item := range n.Items {
		if inner := field + "." + strconv.Itoa(i); !all[inner] {
			rest.Items = append(rest.Items, all.without(item, inner))
		}
	}
	for _, f := range n.Fields {
		if inner := field + "." + f.Name; !all[inner] {
			f.Value = all.without(f.Value, inner)
			rest.Fields = append(rest.Fields, f)
		}
	}
	return rest
}

// statesOfManifest returns the indexes of the mirror topics of a ClusterLink whose states are ignored.
func (all ignoredChanges) statesOfManifest(item *Item) (indexes []int) {
	isIgnored := map[string]bool{}
	for i, topic := range item.resource.Get("spec", "mirrorTopics").Each() {
		isIgnored[topic.Get("name").String()] = all.covers("manifest", "spec", "mirrorTopics", strconv.Itoa(i), "state")
	}
	for i, topic := range item.MirrorTopics {
		if isIgnored[topic.Name] {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

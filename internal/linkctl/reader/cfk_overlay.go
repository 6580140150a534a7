package reader

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/patches"
)

const overlaysOfYtt = "the overlays of ytt"

// MarkOverlays records what the patches of Kustomize and the overlays of ytt among some texts may do to the ClusterLink
// resources in files. Texts has YAML and JSON files by their paths, with slashes, and may include the files themselves.
// Nothing else is read.
//
// It sets [Context.TopicsChangedBy] for each link whose mirrorTopics a patch or an overlay names, and returns the
// sorted paths of those texts. Any overlay of ytt for links sets [Context.NotApplied].
//
// It also removes the items that are no definitions themselves: an overlay without a name, and a patch that has only
// the metadata or the mirrorTopics of another item.
func MarkOverlays(files []*File, texts map[string][]byte) []string {
	isOverlay := map[string]bool{}
	for name, text := range texts {
		if patches.MayOverlayLinks(text) {
			isOverlay[name] = true
		}
	}
	removedFrom := removePatches(files, isOverlay)

	topicPatches, used := patches.TopicPatches(texts), map[string]bool{}
	for _, f := range files {
		for i := range f.Items {
			item := &f.Items[i]
			if !item.namesSource() {
				continue
			}
			if len(isOverlay) > 0 {
				item.context.NotApplied = cmp.Or(item.context.NotApplied, overlaysOfYtt)
			}
			name := item.resource.Get("metadata", "name").String()
			item.context.TopicsChangedBy = cmp.Or(item.context.TopicsChangedBy, removedFrom[name])
			for _, p := range topicPatches {
				if p.MaySelect(item.resource) {
					item.context.TopicsChangedBy = cmp.Or(item.context.TopicsChangedBy, p.File)
					used[p.File] = true
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(used))
}

// namesSource reports whether an item is a ClusterLink that names its source cluster, unlike most patches.
func (i *Item) namesSource() bool { return i.resource.Get("spec", sourceField) != nil }

// removePatches removes the items that only patch another one. IsOverlay has the files with overlays of ytt. The
// result has, by the name of a resource, the file of a removed patch of its mirrorTopics.
func removePatches(files []*File, isOverlay map[string]bool) map[string]string {
	isDefined := map[string]bool{}
	for _, f := range files {
		for i := range f.Items {
			if item := &f.Items[i]; item.namesSource() && item.Name != "" {
				isDefined[item.resource.Get("metadata", "name").String()] = true
			}
		}
	}

	removedFrom := map[string]string{}
	for _, f := range files {
		var kept []Item
		for _, item := range f.Items {
			hasBothClusters := item.namesSource() && item.resource.Get("spec", "destinationKafkaCluster") != nil
			switch {
			case item.resource == nil, hasBothClusters:
			case item.Name == "" && isOverlay[filepath.ToSlash(f.name)] && len(isDefined) > 0:
				continue
			case isDefined[item.Name] && hasOnlyTopics(item.resource.Get("spec")):
				if item.resource.Get("spec", "mirrorTopics") != nil {
					removedFrom[item.Name] = f.name
				}
				continue
			}
			kept = append(kept, item)
		}
		f.Items = kept
	}
	return removedFrom
}

// hasOnlyTopics reports whether the spec of a ClusterLink has no other field than mirrorTopics.
func hasOnlyTopics(spec *document.Node) bool {
	isOther := func(f document.Field) bool { return f.Name != "mirrorTopics" }
	return spec == nil || spec.Kind == document.MapKind && !slices.ContainsFunc(spec.Fields, isOther)
}

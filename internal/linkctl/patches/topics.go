package patches

import (
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// TopicPatch is a patch, or an overlay of ytt, that names the mirrorTopics of links.
type TopicPatch struct {
	// File is the path of the patch, or of the kustomization that lists it.
	File string
	change
}

// MaySelect reports whether the patch may be for a ClusterLink. Labels and namespaces don't count, because a base may
// set them.
func (p TopicPatch) MaySelect(link *document.Node) bool {
	return p.mayBeFor(link, link.Get("metadata", "name").String())
}

// MayBePatch reports whether a file can matter to [TopicPatches] or [MayOverlayLinks].
func MayBePatch(file string, text []byte) bool {
	return hasKustomizationName(file) ||
		documentName.MatchString(file) && (contains(text, topicsField) || MayOverlayLinks(text))
}

// TopicPatches returns the patches of mirrorTopics in some files, whose texts it gets by their paths.
func TopicPatches(texts map[string][]byte) (list []TopicPatch) {
	add := func(file string, changes []change) {
		for _, c := range changes {
			if c.effect&onTopics != 0 {
				list = append(list, TopicPatch{file, c})
			}
		}
	}

	byPath, isListed := map[string][]byte{}, map[string]bool{}
	for file, text := range texts {
		byPath[path.Clean(file)] = text
	}
	read := func(file string) ([]byte, error) {
		text, found := byPath[path.Clean(file)]
		if !found {
			return nil, fs.ErrNotExist
		}
		isListed[path.Clean(file)] = true
		return text, nil
	}

	files := slices.Sorted(maps.Keys(texts))
	for _, file := range files {
		if !hasKustomizationName(file) {
			continue
		}
		if k := newKustomization(file, read); !k.staysInItsFolder() {
			add(file, k.changes)
		}
	}
	for _, file := range files {
		if !isListed[path.Clean(file)] {
			add(file, unlistedChanges(texts[file]))
		}
	}
	return list
}

// staysInItsFolder reports whether a kustomization patches only files beside it, as [Kustomization.MayChange] shows.
func (k *Kustomization) staysInItsFolder() bool {
	resources := slices.Concat(get(k.doc, "resources").Each(), get(k.doc, "bases").Each())
	isElsewhere := func(entry *document.Node) bool {
		return !documentName.MatchString(entry.String()) || strings.Contains(path.Clean(entry.String()), "/")
	}
	return len(resources) > 0 && k.field("kind") != "Component" && !slices.ContainsFunc(resources, isElsewhere)
}

// unlistedChanges returns the changes of a file that no kustomization lists, if it is a patch or an overlay.
func unlistedChanges(text []byte) (changes []change) {
	if MayOverlayLinks(text) {
		return overlayChanges(text)
	}

	docs, _ := documentsOf(text) // nothing shows that a malformed file is a patch
	for _, doc := range docs {
		isJSONPatch := doc.Kind == document.ListKind && doc.First().Get("op") != nil
		isPartOfLink := doc.Get("kind").String() == linkKind && doc.Get("spec", "sourceKafkaCluster") == nil
		if isJSONPatch || isPartOfLink {
			changes = append(changes, changeOf(doc, nil))
		}
	}
	return changes
}

var (
	// topicsKey matches the field of the mirror topics outside a comment.
	topicsKey = regexp.MustCompile(`(?m)^[^#\n]*\b` + topicsField + `["']?[ \t]*:`)
	// subset matches the annotation of an overlay for the resources that have some fields. The group has them.
	subset = regexp.MustCompile(`\bby\s*=\s*overlay\.subset\((\{[^()]*\})\)`)
	// bareWord matches a value in such fields that ytt computes.
	bareWord = regexp.MustCompile(`[:+]\s*[A-Za-z_]`)
)

// overlayChanges returns a change for each overlay of ytt that names the mirror topics.
func overlayChanges(text []byte) (changes []change) {
	end := len(text)
	for _, at := range slices.Backward(yttOverlay.FindAllIndex(text, -1)) {
		annotation, body := text[at[0]:at[1]], text[at[1]:end]
		if !contains(annotation, "by") { // it is about a field of the overlay above
			continue
		}
		end = at[0]
		if topicsKey.Match(body) {
			changes = append(changes, change{targetOfOverlay(annotation), onSpec | onTopics})
		}
	}
	return changes
}

// targetOfOverlay returns the selector in an annotation of ytt, nil if it is unknown.
func targetOfOverlay(annotation []byte) *document.Node {
	m := subset.FindSubmatch(annotation)
	if m == nil || bareWord.Match(m[1]) {
		return nil
	}
	docs, ok := documentsOf(m[1])
	if !ok || len(docs) != 1 {
		return nil
	}
	return targetOf(docs[0])
}

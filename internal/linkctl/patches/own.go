package patches

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// Kustomization has what one kustomization does to links by itself, without its bases and components.
type Kustomization struct {
	source
	// read returns the text of a file that the kustomization names.
	read    func(file string) ([]byte, error)
	changes []change
}

// ReadKustomization reads the kustomization of a directory and its patches. It returns nil if there is none.
func ReadKustomization(folder fs.FS, dir string) *Kustomization {
	file := KustomizationIn(folder, dir)
	if file == "" {
		return nil
	}
	return newKustomization(file, func(name string) ([]byte, error) { return readText(folder, name) })
}

func newKustomization(file string, read func(string) ([]byte, error)) *Kustomization {
	k := &Kustomization{source: source{file: file}, read: read}
	text, err := read(file)
	if err != nil { // it counts as not parsed
		return k
	}
	for _, part := range document.SplitYAML(text) {
		k.source = parseTemplate(file, part.Text, new(int))
		if !k.isParsed || k.doc != nil && k.doc.Kind != document.NullKind {
			break
		}
	}

	if k.field("namePrefix")+k.field("nameSuffix") != "" {
		k.changes = append(k.changes, change{effect: onName})
	}
	for _, field := range patchFields {
		for _, entry := range get(k.doc, field).Each() {
			k.addPatch(entry)
		}
	}
	k.addReplacements(k.doc)
	for _, entry := range get(k.doc, "transformers").Each() {
		if name := entry.String(); !documentName.MatchString(name) && !strings.Contains(name, "\n") {
			continue // a folder, which is not followed
		}
		for _, transformer := range k.contentOf(entry) {
			k.addTransformer(transformer)
		}
	}
	return k
}

func (k *Kustomization) field(name string) string { return get(k.doc, name).String() }

// contentOf returns the documents that an entry has or names. If they can't be read, it records an unknown change.
func (k *Kustomization) contentOf(entry *document.Node) []*document.Node {
	inline := cmp.Or(get(entry, "patch"), entry.Get("jsonOp"))
	content := cmp.Or(inline, get(entry, "path"), entry)
	if !content.Scalar() {
		return []*document.Node{content}
	}

	text := []byte(content.Text)
	var err error
	if inline == nil && !strings.ContainsAny(content.Text, ":\n") {
		text, err = k.read(join(path.Dir(k.file), content.Text))
	}
	docs, ok := documentsOf(text)
	if err != nil || !ok {
		k.changes = append(k.changes, change{get(entry, "target"), onSpec})
	}
	return docs
}

func (k *Kustomization) addPatch(entry *document.Node) {
	for _, doc := range k.contentOf(entry) {
		k.changes = append(k.changes, changeOf(doc, entry))
	}
}

// addReplacements adds the replacements of a kustomization or a transformer.
func (k *Kustomization) addReplacements(owner *document.Node) {
	var replacements []*document.Node
	for _, entry := range get(owner, "replacements").Each() {
		for _, doc := range k.contentOf(entry) {
			replacements = append(replacements, doc.Each()...)
		}
	}

	for _, replacement := range replacements {
		for _, target := range replacement.Get("targets").Each() {
			c := change{target: target.Get("select")}
			for _, field := range target.Get("fieldPaths").Each() {
				c.effect |= effectAt(strings.Split(strings.TrimPrefix(field.String(), "."), "."), nil)
			}
			if target.Get("fieldPaths") == nil { // Kustomize then replaces the name
				c.effect = onName
			}
			k.changes = append(k.changes, c)
		}
	}
}

// addTransformer adds a built-in transformer that is the long form of a patch, a replacement or a new name.
func (k *Kustomization) addTransformer(doc *document.Node) {
	switch doc.Get("kind").String() {
	case "PatchTransformer", "PatchJson6902Transformer":
		k.addPatch(doc)
	case "PatchStrategicMergeTransformer":
		for _, entry := range slices.Concat(doc.Get("paths").Each(), doc.Get("patches").Each()) {
			k.addPatch(entry)
		}
	case "ReplacementTransformer":
		k.addReplacements(doc)
	case "PrefixSuffixTransformer", "PrefixTransformer", "SuffixTransformer":
		for _, spec := range doc.Get("fieldSpecs").Each() {
			k.changes = append(k.changes, change{spec, effectOfOperation(spec)})
		}
	}
}

// String names the kustomization for a message.
func (k *Kustomization) String() string {
	if !k.isParsed {
		return k.file + notParsed
	}
	return k.file
}

// MayInclude reports whether the kustomization may use the file of its own folder that has this name.
func (k *Kustomization) MayInclude(name string) bool {
	return !k.isParsed || slices.ContainsFunc(entriesOf(k.doc), func(entry string) bool {
		entry = path.Clean(entry)
		return entry == name || entry == renderedName(name) || strings.ContainsAny(entry, "${")
	})
}

// MayChange reports whether the kustomization may give a ClusterLink another spec, or its link another name.
func (k *Kustomization) MayChange(link *document.Node) bool {
	relevant := onSpec
	if link.Get("spec", "name").String() == "" {
		relevant |= onName
	}
	return !k.isParsed || slices.ContainsFunc(k.changes, func(c change) bool {
		return c.effect&relevant != 0 && k.maySelect(c, link)
	})
}

// maySelect reports whether a target may select a link, before or after the kustomization has set its metadata.
func (k *Kustomization) maySelect(c change, link *document.Node) bool {
	metadata := link.Get("metadata")
	name, namespace := metadata.Get("name").String(), metadata.Get("namespace").String()
	labels := []*document.Node{metadata.Get("labels"), get(k.doc, "commonLabels")}
	for _, entry := range get(k.doc, "labels").Each() {
		labels = append(labels, entry.Get("pairs"))
	}

	return c.mayBeFor(link, name, k.field("namePrefix")+name+k.field("nameSuffix")) &&
		c.mayMatch("namespace", namespace, cmp.Or(k.field("namespace"), namespace)) &&
		mayFulfil(get(c.target, "labelSelector"), labels...) &&
		mayFulfil(get(c.target, "annotationSelector"), metadata.Get("annotations"), get(k.doc, "commonAnnotations"))
}

// equality matches a requirement of a selector that a key has a value.
var equality = regexp.MustCompile(`^\s*([\w./-]+)\s*==?\s*([\w.-]+)\s*$`)

// mayFulfil reports whether the maps together may have the values that a selector requires. Any other requirement than
// an equality counts as fulfilled.
func mayFulfil(selector *document.Node, maps ...*document.Node) bool {
	for requirement := range strings.SplitSeq(selector.String(), ",") {
		m := equality.FindStringSubmatch(requirement)
		hasValue := func(n *document.Node) bool { return n.Get(m[1]).String() == m[2] || isComputed(n.Get(m[1])) }
		if m != nil && !slices.ContainsFunc(maps, hasValue) {
			return false
		}
	}
	return true
}

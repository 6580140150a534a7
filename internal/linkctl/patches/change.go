package patches

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

const topicsField = "mirrorTopics"

// effect is a set of the parts of a ClusterLink that a patch may change.
type effect uint8

const (
	onName effect = 1 << iota
	onSpec
	// onTopics is set with onSpec if the patch names the mirror topics.
	onTopics
)

// change is what one patch may do to the links that it selects.
type change struct {
	// target is a selector of Kustomize. Nil selects all links.
	target *document.Node
	effect effect
}

// documentsOf parses the documents of a text that are not empty. It returns false if one is malformed.
func documentsOf(text []byte) (docs []*document.Node, ok bool) {
	aliased := 0
	for _, part := range document.SplitYAML(withoutExpressions(text)) {
		switch doc, _, bad := document.ParseYAML(&aliased, part); {
		case bad != nil, doc.Scalar():
			return nil, false
		case doc != nil && doc.Kind != document.NullKind:
			docs = append(docs, doc)
		}
	}
	return docs, true
}

// changeOf returns what a JSON patch or a patch for merging does. Entry lists it in a kustomization, and may be nil.
func changeOf(doc, entry *document.Node) change {
	c := change{target: get(entry, "target")}
	if doc.Kind == document.ListKind {
		for _, operation := range doc.Items {
			c.effect |= effectOfOperation(operation)
		}
		return c
	}

	c.target = cmp.Or(c.target, targetOf(doc))
	for _, f := range doc.Fields {
		if !slices.Contains([]string{"apiVersion", "kind", "metadata"}, f.Name) {
			c.effect |= effectAt([]string{f.Name}, f.Value)
		}
	}
	if get(entry, "options").Get("allowNameChange").IsTrue() {
		c.effect |= onName
	}
	return c
}

// targetOf returns the selector for the resources with the kind, the name and the namespace of a patch.
func targetOf(doc *document.Node) *document.Node {
	field := func(name string, in *document.Node) document.Field {
		return document.Member(name, &document.Node{Kind: document.TextKind, Text: in.Get(name).String()})
	}
	metadata := doc.Get("metadata")
	return document.Object(field("kind", doc), field("name", metadata), field("namespace", metadata))
}

func effectOfOperation(operation *document.Node) effect {
	at := func(member string) effect {
		pointer := strings.TrimPrefix(operation.Get(member).String(), "/")
		return effectAt(strings.Split(pointer, "/"), operation.Get("value"))
	}
	switch operation.Get("op").String() {
	case "test":
		return 0
	case "move":
		return at("from") | at("path")
	}
	return at("path")
}

// effectAt returns the effect of setting the field with these steps, of which there is at least one. Value may be nil.
func effectAt(steps []string, value *document.Node) effect {
	isTopics := func(f document.Field) bool { return f.Name == topicsField }
	switch {
	case steps[0] == "metadata" && (len(steps) == 1 || steps[1] == "name"):
		return onName
	case steps[0] == "metadata", steps[0] == "status":
		return 0
	case slices.Contains(steps, topicsField), value != nil && slices.ContainsFunc(value.Fields, isTopics):
		return onSpec | onTopics
	}
	return onSpec
}

// mayBeFor reports whether the group, the version, the kind and the name in the target fit a link with one of the
// names.
func (c change) mayBeFor(link *document.Node, names ...string) bool {
	group, version, _ := strings.Cut(link.Get("apiVersion").String(), "/")
	return c.mayMatch("kind", linkKind) && c.mayMatch("name", names...) &&
		c.mayMatch("group", group) && c.mayMatch("version", version)
}

// placeholder matches a text that a tool fills in. A $ at the end of a word is part of a regular expression.
var placeholder = regexp.MustCompile(`\$[^|)]|(?:^|[-_.])\$|\{\{|[<%@#]`)

// mayMatch reports whether the regular expression in a field of the target may match one of the values. An empty value
// is unknown.
func (c change) mayMatch(field string, values ...string) bool {
	pattern := get(c.target, field).String()
	isUnknown := func(text string) bool { return text == "" || placeholder.MatchString(text) }
	if isUnknown(pattern) || slices.ContainsFunc(values, isUnknown) {
		return true
	}
	if literalName.MatchString(pattern) {
		return slices.Contains(values, pattern)
	}
	whole, err := regexp.Compile("^(?:" + pattern + ")$")
	return err != nil || slices.ContainsFunc(values, whole.MatchString)
}

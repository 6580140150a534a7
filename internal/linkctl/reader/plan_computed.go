package reader

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// computedFields are the fields that the provider fills in if a resource does not set them. A new link then has the
// default configs. A new mirror topic is ACTIVE, and has the name of its source after the link's prefix.
var computedFields = map[string][]string{
	linkResource:   {"config"},
	mirrorResource: {"mirror_topic_name", "status"},
}

// unknownAfter returns the member after_unknown of a resource's change. It omits the [computedFields] that a new resource
// does not set.
func unknownAfter(resource *document.Node, c *configuration) *document.Node {
	change, kind := resource.Get("change"), resource.Get("type").String()
	unknown := change.Get("after_unknown")
	isNew := change.Get("before") == nil || deletes(change)
	if unknown == nil || !isNew {
		return unknown
	}

	set, isShown := c.root.fieldsSetBy(resource.Get("address").String())
	if !isShown && kind == linkResource { // a guess could create the link without its configs
		return unknown
	}
	isComputed := func(f document.Field) bool {
		return slices.Contains(computedFields[kind], f.Name) && !slices.Contains(set, f.Name)
	}
	return document.Object(slices.DeleteFunc(slices.Clone(unknown.Fields), isComputed)...)
}

// setFields returns the [computedFields] that a resource of the configuration sets.
func setFields(resource *document.Node) []string {
	return slices.DeleteFunc(slices.Clone(computedFields[resource.Get("type").String()]), func(field string) bool {
		expression := resource.Get("expressions", field)
		return expression == nil || slices.ContainsFunc(expression.Fields, isEmptyConstant)
	})
}

// isEmptyConstant reports whether a member of an expression gives it the value null, "" or {}. The provider treats such a
// field like an omitted one.
func isEmptyConstant(f document.Field) bool {
	isEmpty := f.Value.String() == "" && len(f.Value.Fields)+len(f.Value.Items) == 0
	return f.Name == "constant_value" && isEmpty
}

// fieldsSetBy returns the [computedFields] that the resource at an address sets. It returns false if they were not read.
func (m *configuredModule) fieldsSetBy(address string) (fields []string, isShown bool) {
	m, name := m.moduleOf(address)
	if m == nil || m.setFields == nil {
		return nil, false
	}
	return m.setFields[name], true
}

package reader

import (
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// computedFields are the fields that the provider fills in if a resource does not set them. A new link then has the
// default configs. A new mirror topic is ACTIVE, and has the name of its source after the link's prefix.
var computedFields = map[string][]string{
	linkResource:   {"config"},
	mirrorResource: {"mirror_topic_name", "status"},
}

// unknownAfter returns the member after_unknown of a resource's change. It omits the [computedFields] that a new resource
// does not set. root is nil if the plan's configuration is missing or was skipped.
func unknownAfter(resource *document.Node, root *configuredModule) *document.Node {
	change, kind := resource.Get("change"), resource.Get("type").String()
	unknown := change.Get("after_unknown")
	isNew := change.Get("before") == nil || deletes(change)
	if unknown == nil || !isNew {
		return unknown
	}

	set, isShown := root.fieldsSetBy(resource.Get("address").String())
	if !isShown && kind == linkResource { // a guess could create the link without its configs
		return unknown
	}
	isComputed := func(f document.Field) bool {
		return slices.Contains(computedFields[kind], f.Name) && !slices.Contains(set, f.Name)
	}
	return document.Object(slices.DeleteFunc(slices.Clone(unknown.Fields), isComputed)...)
}

// configuredModule is a module in the section "configuration" of a plan.
type configuredModule struct {
	// setFields has the [computedFields] that each resource sets, by TYPE.NAME.
	setFields map[string][]string
	calls     map[string]*configuredModule
}

// readConfiguredModule returns nil for a missing module.
func readConfiguredModule(n *document.Node) *configuredModule {
	if n == nil {
		return nil
	}

	m := &configuredModule{setFields: map[string][]string{}, calls: map[string]*configuredModule{}}
	for _, r := range n.Get("resources").Each() {
		if r.Get("mode").String() == "data" {
			continue
		}
		kind := r.Get("type").String()
		isOmitted := func(field string) bool { return r.Get("expressions", field) == nil }
		m.setFields[kind+"."+r.Get("name").String()] = slices.DeleteFunc(slices.Clone(computedFields[kind]), isOmitted)
	}
	if calls := n.Get("module_calls"); calls != nil {
		for _, call := range calls.Fields {
			m.calls[call.Name] = readConfiguredModule(call.Value.Get("module"))
		}
	}
	return m
}

// instanceKey matches the key of a count or a for_each in an address.
var instanceKey = regexp.MustCompile(`\[(?:\d+|"(?:[^"\\]|\\.)*")\]`)

// fieldsSetBy returns the [computedFields] that a resource sets, for an address such as module.dr["eu"].TYPE.NAME[0]. It
// returns false if the configuration lacks the resource's module.
func (m *configuredModule) fieldsSetBy(address string) (fields []string, isShown bool) {
	address = instanceKey.ReplaceAllString(address, "")
	for m != nil {
		rest, isInCall := strings.CutPrefix(address, "module.")
		if !isInCall {
			return m.setFields[address], true
		}
		var call string
		call, address, _ = strings.Cut(rest, ".")
		m = m.calls[call]
	}
	return nil, false
}

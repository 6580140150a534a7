package reader

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// Loss is a part of a definition that a format can't express, or that its tool adds. The
// zero value is empty.
type Loss struct {
	// Pointer points at the part, or at the parent of an added one. It is empty if the part
	// is not in the request.
	Pointer link.Pointer
	// Key is the config concerned, if there is one.
	Key string
	// Detail is one clause for people, without secrets. It is not a promise.
	Detail string
}

// subject is a value of a definition.
type subject struct {
	pointer link.Pointer
	// key is the name of a config, and what names any other value.
	key, what string
	value     string
}

// The names of values that are not in the request.
const (
	linkName     = "the link's name"
	localCluster = "the cluster that the request goes to"
)

// lossReport collects the losses of one definition.
type lossReport struct {
	item *Item
	list []Loss
	// explained has the configs and other values whose difference needs no further Loss.
	explained map[string]bool
	// verbatim is set if the definition is written as it was read.
	verbatim bool
}

// explain adds a Loss that replaces the general one about a value.
func (r *lossReport) explain(s subject, clause string) {
	r.explained[s.key+s.what] = true
	r.list = append(r.list, Loss{Pointer: s.pointer, Key: s.key, Detail: cmp.Or(s.what, "the value") + " " + clause})
}

// subjects returns the values of the item.
func (i *Item) subjects() []subject {
	list := []subject{{what: linkName, value: i.Name}, {what: localCluster, value: i.LocalCluster}}
	for k, id := range ids(i.Request) {
		list = append(list, subject{pointer: link.Pointer("/" + requestWords[k]), what: requestWords[k], value: id})
	}
	for k := range i.Request.Configs {
		c := &i.Request.Configs[k]
		list = append(list, subject{pointer: c.ValuePointer(), key: c.Name, value: c.Value.Reveal()})
	}
	for _, m := range i.MirrorTopics {
		list = append(list, subject{what: "the name of a mirror topic", value: m.Name + " " + m.SourceName})
	}
	return list
}

// What becomes of a reference. The clauses don't name it: it may be a part of a password that lacks its quotes.
const (
	writtenAsText  = "the reference is written unchanged"
	becameVariable = "set the variable that the output declares for it"
)

// references adds a Loss for each value with a reference. outcome says what the writer has made of a reference; it
// returns an empty string if the meaning stays the same.
func (r *lossReport) references(outcome func(part) string) {
	for _, s := range r.item.subjects() {
		seen := map[string]bool{}
		for _, p := range r.item.split(s.value) {
			clause := ""
			if p.ambiguous {
				clause = "contains a text that the file has both as a reference and as plain text; check which was written"
			} else if p.origin != plainText {
				if result := outcome(p); result != "" {
					clause = "refers to " + string(p.origin) + "; " + result
				}
			}
			if clause != "" && !seen[clause] {
				seen[clause] = true
				r.explain(s, clause)
			}
		}
	}
}

// What a shell or envsubst would replace. A class and a password may have a dollar sign, too, so a name without braces
// must begin a word, and in a secret be a whole value.
var (
	variableInText   = regexp.MustCompile(`\$\{[A-Za-z_][\w.]*(?::?[-?=][^{}]*)?\}|(?:^|[^\w$])\$[A-Za-z_]|\$[A-Z][A-Z0-9]*_[A-Z]`)
	variableInSecret = regexp.MustCompile(`\$\{[A-Za-z_][\w.]*(?::?[-?=][^{}]*)?\}|(?:^|["'=])\$[A-Za-z_]\w*(?:$|["'\s;])`)
)

// eventHubsUser is the user name that Azure Event Hubs requires.
const eventHubsUser = "$ConnectionString"

// placeholders adds a Loss for each value that looks like a variable, but is text in its file. That file is probably a
// template, and the tool of the output will not fill it in.
func (r *lossReport) placeholders() {
	if i := r.item; i.format != JSON && i.format != Properties && i.resource == nil {
		return
	}

	for _, s := range r.item.subjects() {
		variable := variableInText
		if k, known := link.LookupKey(s.key); s.key != "" && (!known || k.Sensitive) {
			variable = variableInSecret
		}
		isPlaceholder := func(p part) bool {
			return p.origin == plainText && variable.MatchString(text.WithoutDefaultGroup(strings.ReplaceAll(p.text, eventHubsUser, "")))
		}
		if slices.ContainsFunc(r.item.split(s.value), isPlaceholder) {
			detail := cmp.Or(s.what, "the value") + " looks like it has a variable, but is written as text; fill in a template before you convert it"
			r.list = append(r.list, Loss{Pointer: s.pointer, Key: s.key, Detail: detail})
		}
	}
}

// compare reads the written text again, and returns all losses: the differences of the requests, and the parts of
// the input that neither the request nor the text has.
func (r *lossReport) compare(text []byte, f Format) []Loss {
	if len(text) > link.MaxBytes {
		return []Loss{{Detail: fmt.Sprintf("the file has %d bytes, and a definition of more than %d is not read", len(text), link.MaxBytes)}}
	}
	written := &ReadFile("", text, f).Links()[0]

	// That a value is left out matters more than what it refers to.
	list := losses(r.item, written, r.explained)
	leftOut := map[string]bool{}
	for _, l := range list {
		leftOut[l.Key] = l.Key != ""
	}
	list = append(list, slices.DeleteFunc(r.list, func(l Loss) bool { return leftOut[l.Key] })...)

	if !r.verbatim {
		for _, name := range r.item.unconsumed(written) {
			list = append(list, Loss{Detail: name + " is left out"})
		}
	}
	return slices.Compact(list)
}

// losses returns the differences between two items. Of the explained values, it returns only those that are left out.
func losses(was, is *Item, explained map[string]bool) []Loss {
	var list []Loss
	compare := func(p link.Pointer, what string, same, was, is bool) {
		if !same && !(explained[what] && is) {
			list = append(list, Loss{Pointer: p, Detail: change(what, was, is)})
		}
	}

	compare("", linkName, was.NameGiven == is.NameGiven && was.Name == is.Name, was.NameGiven, is.NameGiven)
	for k, a := range ids(was.Request) {
		b := ids(is.Request)[k]
		compare(link.Pointer("/"+requestWords[k]), requestWords[k], a == b, a != "", b != "")
	}
	list = append(list, configLosses(was.Request.Configs, is.Request.Configs, explained)...)
	compare("", localCluster, was.LocalCluster == is.LocalCluster, was.LocalCluster != "", is.LocalCluster != "")
	compare("", "that nothing is to be created (validate_only)", was.ValidateOnly == is.ValidateOnly, was.ValidateOnly, is.ValidateOnly)
	compare("", "that the link is not to be checked (validate_link)", was.NoValidate == is.NoValidate, was.NoValidate, is.NoValidate)

	sameTopic := func(a, b MirrorTopic) bool {
		a.Offset = b.Offset
		return a == b
	}
	if !slices.EqualFunc(was.MirrorTopics, is.MirrorTopics, sameTopic) {
		list = append(list, Loss{Detail: "the mirror topics are omitted"})
	}
	return list
}

func change(what string, was, is bool) string {
	switch {
	case !is:
		return what + " is left out"
	case !was:
		return what + " is added"
	}
	return what + " is changed"
}

type said struct {
	name, value string
	null        bool
}

func saying(c *link.Config) said {
	value := c.Value.Reveal()
	if contract.FilterLists[c.Name] != "" {
		value = contract.SameFilters(value)
	}
	return said{c.Name, value, c.Null}
}

func configLosses(was, is []link.Config, explained map[string]bool) []Loss {
	count, names := map[said]int{}, map[string]int{}
	for i := range is {
		count[saying(&is[i])]++
		names[is[i].Name]++
	}

	var list []Loss
	for i := range was {
		c := &was[i]
		s := saying(c)
		switch {
		case count[s] > 0:
			count[s]--
			names[c.Name]--
		case names[c.Name] > 0:
			names[c.Name]--
			if !explained[c.Name] {
				list = append(list, Loss{Pointer: c.ValuePointer(), Key: c.Name, Detail: change("the value", true, true)})
			}
		default:
			list = append(list, Loss{Pointer: c.Pointer(), Key: c.Name, Detail: change("the setting", true, false) + ifDefault(c)})
		}
	}

	for i := range is {
		if name := is[i].Name; names[name] > 0 && !explained[name] {
			names[name]--
			list = append(list, Loss{Pointer: link.ConfigsPointer, Key: name, Detail: change("the setting", false, true) + ifDefault(&is[i])})
		}
	}
	return list
}

// ifDefault returns the end of a [Loss.Detail] for a mode that a link has without the config, too.
func ifDefault(c *link.Config) string {
	defaults := map[string]string{"link.mode": string(link.ModeDestination), "connection.mode": string(link.ConnectionOutbound)}
	if value, isMode := defaults[c.Name]; isMode && c.Value.Reveal() == value {
		return contract.SameMeaning
	}
	return ""
}

// requestFlags matches the flags of commands that become a part of an item.
var requestFlags = regexp.MustCompile(`^--(?:create|link|link-name|config|config-file|cluster|cluster-id|dry-run|no-validate|` +
	`validate-only|exclude-validate-link|(?:source|destination|remote|local)-.*|.*-filters-json(?:-file)?)$`)

// modeFlags matches the flags that become a part of an item only if its link.mode is known: the mode decides which
// cluster they describe.
var modeFlags = regexp.MustCompile(`^--(?:source|destination|remote|local)-(?:cluster|api)`)

// unconsumed names the flags and fields of the input that have no effect on the item, unless the written one has them too.
func (i *Item) unconsumed(written *Item) (names []string) {
	for _, flag := range i.flags {
		if !requestFlags.MatchString(flag) || !i.Request.Mode().Known() && modeFlags.MatchString(flag) {
			names = append(names, "the flag "+flag)
		}
	}

	if i.block != nil {
		search := fieldSearch{root: i.block, written: written.block, read: readBlock}
		names = append(names, search.unused(contract.TerraformLink())...)
	}
	if i.resource != nil {
		read := func(doc *document.Node) *Item { return &readResource(doc, i.beside).Item }
		search := fieldSearch{root: i.resource, written: written.resource, read: read}
		names = append(names, search.unused(contract.ClusterLink())...)
	}
	return names
}

// fieldSearch finds the fields of a resource that no item contains: without them, the resource is read as the same item.
type fieldSearch struct {
	root, written *document.Node
	read          func(root *document.Node) *Item

	whole *Item
	found []string
}

// unused returns the paths of these fields. It looks only at those in the table; the reader reports others.
func (s *fieldSearch) unused(table *contract.Field) []string {
	s.whole = s.read(s.root)
	s.block(table, nil)
	return s.found
}

func (s *fieldSearch) block(table *contract.Field, parent []string) {
	for k := range table.Fields {
		f := &table.Fields[k]
		path := append(slices.Clip(parent), f.Name)
		n := fieldAt(s.root, path)

		switch {
		case n == nil || s.needsNoNote(f, path, n):
		case f.Type == "object":
			s.block(f, path)
		case f.Type == "list":
			s.mirrorTopics(f, n, strings.Join(path, "."))
		case n.Scalar() && n.Text == fieldAt(s.written, path).String():
		case len(losses(s.whole, s.read(withoutField(s.root, path)), nil)) == 0:
			s.found = append(s.found, strings.Join(path, "."))
		}
	}
}

// needsNoNote reports whether a field is no setting, or has its effect although the item is the same without it.
func (s *fieldSearch) needsNoNote(f *contract.Field, path []string, n *document.Node) bool {
	switch strings.Join(path, ".") {
	case "metadata": // it matters only to another resource
		return s.written == nil
	case "apiVersion", "kind", "status", "metadata.name", "spec.name", "spec.configs", "spec.sourceInitiatedLink", // of Kubernetes
		"id", "cluster_link_id", "config", "link_mode", "connection_mode": // of Terraform
		return true
	}

	empty := n.Text == "" && len(n.Fields) == 0 && len(n.Items) == 0
	switchedOff := f.Type == "boolean" && !n.IsTrue() && !f.Alone || f.Name == "type" && n.Text == "none"
	return empty || switchedOff || f.Name == "enabled"
}

// mirrorTopics adds what a [MirrorTopic] can't contain.
func (s *fieldSearch) mirrorTopics(table *contract.Field, list *document.Node, path string) {
	for _, topic := range list.Items {
		if topic.Get("direction").String() == "toSource" {
			s.found = append(s.found, "the mirror topic on the other cluster")
		}
		for _, f := range table.Fields {
			if f.Alone && topic.Get(f.Name) != nil {
				s.found = append(s.found, path+"[]."+f.Name)
			}
		}
	}
}

// fieldAt is like [document.Node.Get], but a block may be in a list, as in Terraform's JSON.
func fieldAt(n *document.Node, path []string) *document.Node {
	for _, name := range path {
		n = n.First().Get(name)
	}
	return n
}

// withoutField returns a copy of a block without the field at a path, which exists.
func withoutField(n *document.Node, path []string) *document.Node {
	block := *n.First()
	block.Fields = slices.DeleteFunc(slices.Clone(block.Fields), func(f document.Field) bool { return f.Name == path[0] })
	if len(path) > 1 {
		block.Fields = append(block.Fields, document.Member(path[0], withoutField(n.First().Get(path[0]), path[1:])))
	}
	return &block
}

package reader

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// module is the files of a folder that Terraform combines.
type module struct {
	files []*hclFile
	// locals maps the name of a local value to the first file that defines it.
	locals map[string]*hclFile
	// variables are the declarations of variables, inputs their values in the files of variables.
	variables map[string]fileBlock
	inputs    map[string]value
	overrides overrides
	// resources has the resources by TYPE.NAME, and clusterSources the data sources of Kafka clusters by their names.
	resources, clusterSources map[string]fileBlock
	// declared has the references to its variables, resources and data sources, and labels their last words by the rest.
	declared map[string]bool
	labels   map[string][]string
	// uses maps a block to those that it refers to, and providers are the blocks about the provider. Both are nil
	// before their first use.
	uses      map[string][]string
	providers []fileBlock
}

func newModule(files []*hclFile, inputs map[string]value, o overrides) *module {
	m := &module{
		files: files, inputs: inputs, locals: map[string]*hclFile{}, variables: map[string]fileBlock{}, overrides: o,
		resources: map[string]fileBlock{}, clusterSources: map[string]fileBlock{},
		declared: map[string]bool{}, labels: map[string][]string{},
	}
	for _, f := range slices.Backward(files) {
		for name := range f.locals {
			m.locals[name] = f
			m.declared["local."+name] = true
		}
		for _, b := range f.blocks("variable") {
			if len(b.Labels) == 1 {
				m.variables[b.Labels[0]] = fileBlock{b, f}
			}
		}
		for _, b := range f.resources("") {
			m.resources[resourceOf(b)] = fileBlock{b, f}
		}
		for _, b := range f.blocks("data") {
			m.addClusterSource(fileBlock{b, f})
		}
		for _, b := range f.top.Blocks {
			m.declare(b)
		}
	}
	m.labels["local"] = slices.Sorted(maps.Keys(m.locals))
	return m
}

// declare records a block if it is a variable, a resource or a data source.
func (m *module) declare(b *hclsyntax.Block) {
	var kind string
	switch {
	case b.Type == "variable" && len(b.Labels) == 1:
		kind = "var"
	case b.Type == "resource" && len(b.Labels) == 2:
		kind = b.Labels[0]
	case b.Type == "data" && len(b.Labels) == 2:
		kind = "data." + b.Labels[0]
	default:
		return
	}

	label := b.Labels[len(b.Labels)-1]
	m.declared[kind+"."+label], m.labels[kind] = true, append(m.labels[kind], label)
}

// hcl reads a text of Terraform that is a module by itself.
func (f *found) hcl(data []byte) {
	f.none = noResource
	file, bad := parseHCL("", data)
	if file == nil {
		f.fail(bad)
		return
	}
	(&scope{module: newModule([]*hclFile{file}, nil, overrides{})}).read(map[*hclFile]*found{file: f}, f.budget)
}

// half is a resource that creates a half of a link.
type half struct {
	*terraform
	file *hclFile
	// resource is the reference that other blocks use.
	resource string
	// count is the text of its count or for_each, and condition that of the condition in it. Either may be empty.
	count, condition string
	presence         presence
}

// read adds the links and mirror topics of the module, and the commands of its provisioners, to the results of their
// files. Files without a result share the spare budget. A resource with count or for_each is one link.
func (s *scope) read(results map[*hclFile]*found, spare *budget) {
	reader := func(f *hclFile, b *hclsyntax.Block) *hclReader {
		h := &hclReader{f, s, &reading{budget: spare, at: link.OffsetAt(0)}}
		if b != nil {
			h.at = place(b.TypeRange)
		}
		if result := results[f]; result != nil {
			h.budget = result.budget
		}
		if b != nil && !h.isCreated(b) {
			h.scope = s.unbound() // the values may be meant for another resource
		}
		return h
	}

	var halves []half
	for _, f := range s.files {
		for _, b := range f.resources(linkResource) {
			h := reader(f, b)
			found := h.link(b)
			found.instances = instancesOf(h, b, func(in *hclReader) Item { return in.link(b).Item })
			h.checkInstancesDiffer(found, b)
			halves = append(halves, found)
		}
	}
	s.checkCreationOrder(halves)

	links := newModuleLinks(halves)
	for _, h := range halves {
		if name := links.nameOf(h.Name); name != h.Name {
			h.context.Name = name
		}
		h.context.NotApplied = s.notApplied
		links.checkCreatedOnce(h)
		if result := results[h.file]; result != nil {
			result.items = append(result.items, h.Item)
		}
	}

	topics := s.ordinaryTopics(reader)
	for _, f := range s.files {
		result := results[f]
		if result == nil {
			continue
		}
		firstItem, firstOperation := len(result.items), len(result.operations)
		reader(f, nil).embeddedIn(result, f.blocks("locals")...)
		for _, b := range f.resources("") {
			h := reader(f, b)
			items, operations := len(result.items), len(result.operations)
			h.execs(result, b)
			h.embeddedIn(result, b)
			result.markChangedBy(h.changedBy(b), items, operations)
			h.ignoredChanges(b).markManifests(result.items[items:])
			result.operations = append(result.operations, misspeltType(b)...)
			if b.Labels[0] != mirrorResource {
				continue
			}
			result.operations = append(result.operations, h.mirrorTopic(b, links, topics)...)
			for _, list := range instancesOf(h, b, func(in *hclReader) []Operation { return in.mirrorTopic(b, links, topics) }) {
				result.ofInstances = append(result.ofInstances, list...)
			}
		}
		result.markNotApplied(s.notApplied, firstItem, firstOperation)
	}
}

// readProvider returns what the module says about the provider. Its values have the offset at.
func (h *hclReader) readProvider(at link.Offset) provider {
	const most = 8 // they are read for each link
	var p provider
	for i, b := range h.scope.providerBlocks() {
		if i == most {
			h.budget.addLimit(at, "the module has more than 8 terraform and provider blocks, so the later ones were not read")
			break
		}
		body := (&hclReader{b.file, h.scope, h.reading}).body(b.Body, b.TypeRange)
		if b.file != h.hclFile {
			h.borrowed.borrow(body, b.file.name, at)
		}

		switch {
		case b.Type == "terraform":
			p.require(body)
		case b.Labels[0] != "confluent": // in the lock file
			p.version = body.Get("version").String()
		case p.settings == nil:
			p.settings = body
		}
	}
	return p
}

// fileBlock is a block with its file.
type fileBlock struct {
	*hclsyntax.Block
	file *hclFile
}

// providerBlocks returns the blocks that are about the provider.
func (m *module) providerBlocks() []fileBlock {
	if m.providers != nil {
		return m.providers
	}

	m.providers = []fileBlock{}
	for _, f := range m.files {
		for _, b := range f.top.Blocks {
			ofConfluent := b.Type == "provider" && len(b.Labels) == 1 && (b.Labels[0] == "confluent" || strings.HasSuffix(b.Labels[0], "/confluentinc/confluent"))
			if ofConfluent || b.Type == "terraform" {
				m.providers = append(m.providers, fileBlock{b, f})
			}
		}
	}
	return m.providers
}

// link reads a resource of a link.
func (h *hclReader) link(b *hclsyntax.Block) half {
	optional := h.scope.optional || !h.isCreated(b) || h.hasCondition(b)
	p := h.readProvider(place(b.TypeRange))
	t := &terraform{draft: newDraft(), n: h.body(b.Body, b.TypeRange), provider: p, budget: h.budget}
	t.read()
	for _, at := range h.bare {
		t.addFindingAt(codes.MalformedTerraform, at, "a key with dots needs quotes: Terraform reads it as a reference, and rejects it", "Put it in quotes, as in \"link.mode\".")
	}
	t.checkBlocks(b.Body, contract.TerraformLink())
	if h.bare == nil {
		t.checkRoots(b.Body, nil)
	}

	t.context.Excerpt = h.scope.overrides.changes(resourceOf(b))
	if t.mode.Known() && !t.context.Excerpt && !h.isSwitchedOff(b) {
		h.describeEnds(t, b)
		h.checkDeclared(t.draft, b)
	}

	h.borrowed.settleItem(&t.Item)
	t.context.Module = h.scope.root
	t.context.Optional = optional
	t.context.ChangedBy = h.changedBy(b)
	t.context.IgnoredConfigs = h.ignoredChanges(b).configs(t.mode)
	t.context.place(h.cluster(b, t.LocalCluster))
	if h.hasCondition(b) { // another resource may exist instead
		t.context.place("")
	}

	other, own := clusterBlocks(t.mode)
	if t.mode.Known() && !t.context.Excerpt {
		h.describeClusters(&t.context.Context, b, t.n.Get(own).First().Get("id"), t.n.Get(other).First().Get("id"))
	}
	found := half{terraform: t, file: h.hclFile, resource: resourceOf(b), presence: h.presenceOf(b)}
	if count := cmp.Or(b.Body.Attributes["count"], b.Body.Attributes["for_each"]); count != nil && optional {
		found.count = strings.Join(strings.Fields(h.source(count.Expr)), "")
		if choice, ok := count.Expr.(*hclsyntax.ConditionalExpr); ok {
			found.condition = strings.TrimPrefix(strings.Join(strings.Fields(h.source(choice.Condition)), ""), "!")
		}
	}
	return found
}

// changedBy returns the [Context.ChangedBy] of a resource that has been read.
func (h *hclReader) changedBy(b *hclsyntax.Block) string {
	return cmp.Or(h.scope.overrides.fileOf(resourceOf(b)), h.scope.changedBy, h.ignoredChanges(b).changedBy())
}

// cluster returns the [Context.Cluster] of a resource that names its cluster by this id.
func (h *hclReader) cluster(b *hclsyntax.Block, id string) string {
	_, counted := b.Body.Attributes["count"]
	switch {
	case counted && !h.isCreated(b), strings.Contains(id, "each."), strings.Contains(id, "count."):
		return ""
	case id == "" || strings.Contains(id, "${"):
		return fmt.Sprintf("$%d %s", h.scope.number, id)
	case text.Templated(id):
		return ""
	}
	return id
}

// moduleLinks are the links of a module, for its mirror topics.
type moduleLinks struct {
	named map[string][]*Item
	// values maps references to fields of links to their values.
	values map[string]string
	// intended maps references to the ids in links to their [Context.Intended].
	intended map[string]string
	// blocks has the blocks of the own and the other cluster of the first link with each name.
	blocks map[string][2]document.Field
	// created has the halves that were checked so far, by their clusters and names.
	created map[[2]string][]half
}

func newModuleLinks(halves []half) *moduleLinks {
	l := &moduleLinks{
		named: map[string][]*Item{}, values: map[string]string{}, intended: map[string]string{},
		blocks: map[string][2]document.Field{}, created: map[[2]string][]half{},
	}
	for _, h := range halves {
		l.values["${"+h.resource+".link_name}"] = h.Name
		for _, f := range h.n.Fields {
			if id := f.Value.First().Get("id"); id.Scalar() {
				l.values["${"+h.resource+"."+f.Name+"[0].id}"] = id.Text
			}
		}

		other, own := clusterBlocks(h.mode)
		l.intended["${"+h.resource+"."+own+"[0].id}"] = h.context.Intended
		l.intended["${"+h.resource+"."+other+"[0].id}"] = h.context.Other
	}

	for _, h := range halves {
		name := l.nameOf(h.Name) // a half may take it from the other half
		if l.named[name] == nil {
			other, own := clusterBlocks(h.mode)
			l.blocks[name] = [2]document.Field{h.n.Field(own), h.n.Field(other)}
		}
		l.named[name] = append(l.named[name], &h.Item)
	}
	return l
}

// onlyInstance matches the index in a reference to the name of a resource with count.
var onlyInstance = regexp.MustCompile(`\[0\]\.link_name\}$`)

// nameOf returns the name of the link that a text refers to, and any other text itself.
func (l *moduleLinks) nameOf(text string) string {
	for range 2 {
		text = cmp.Or(l.values[onlyInstance.ReplaceAllString(text, ".link_name}")], text)
	}
	return text
}

// mirrorTopic reads a resource of a mirror topic.
func (h *hclReader) mirrorTopic(b *hclsyntax.Block, links *moduleLinks, topics topicResources) []Operation {
	optional := h.scope.optional || !h.isCreated(b)
	d, n := newDraft(), h.body(b.Body, b.TypeRange)
	d.members(n, contract.TerraformMirror(), "the resource")
	if !h.scope.overrides.changes(resourceOf(b)) && !h.isSwitchedOff(b) {
		h.checkMirrorFields(d, b, n)
		h.checkMirrorOwners(d, b, n, links)
		h.checkNameIsFree(d, b, n, links, topics)
		name := n.Get("cluster_link").First().Field("link_name")
		h.checkLinkName(d, b, name.Value.String(), name.At, links)
	}
	h.fillSourceName(n, topics)
	if isOverride(h.name) && n.Get("source_kafka_topic") == nil { // the overridden resource has it
		name := &document.Node{Kind: document.TextKind, Text: "${" + resourceOf(b) + ".source_kafka_topic[0].topic_name}", At: n.At}
		block := &document.Node{Kind: document.MapKind, At: n.At, Fields: []document.Field{{Name: "topic_name", At: n.At, Value: name}}}
		n.Fields = append(n.Fields, document.Field{Name: "source_kafka_topic", At: n.At, Value: block})
	}
	list := mirrorOperations(nil, n)
	list[0].Findings = append(list[0].Findings, d.Findings...)

	for i := range list {
		o := &list[i]
		o.Link = links.nameOf(o.Link)
		o.context.Links = links.named[o.Link]
		o.context.Optional = optional
		o.context.ChangedBy = h.changedBy(b)
		o.context.StatusIgnored = h.ignoredChanges(b).covers("status")
		o.context.place(h.cluster(b, cmp.Or(links.values[o.LocalCluster], o.LocalCluster)))
		o.context.Intended = cmp.Or(links.intended[o.LocalCluster], h.intended(b, n.Get("kafka_cluster").First().Get("id")))
		h.borrowed.settleOperation(o)
	}
	return list
}

// checkMirrorFields reports the fields of a mirror topic that the provider misses or rejects. The provider does not use
// its own address and API key for a mirror topic.
func (h *hclReader) checkMirrorFields(d *draft, b *hclsyntax.Block, n *document.Node) {
	d.checkSchema(n, n.At, contract.TerraformMirror(), "the resource")
	d.checkBlocks(b.Body, contract.TerraformMirror())
	d.checkRoots(b.Body, nil)
	h.checkDeclared(d, b)

	cluster := n.Field("kafka_cluster")
	block := cluster.Value.First()
	hasAddress, hasLogin := block.Get("rest_endpoint") != nil, block.Get("credentials") != nil
	if hasAddress && hasLogin {
		return
	}

	// Guides shorten the block to its id. That is a mistake only if the file relies on the provider's key.
	t := &terraform{draft: d, provider: h.readProvider(n.At)}
	if hasAddress || hasLogin || t.provider.settings.Get("kafka_api_key") != nil {
		t.missingFields(cluster, "rest_endpoint", "credentials")
	}
}

// checkBlocks reports blocks that are written like arguments, and arguments that are written like blocks.
func (d *draft) checkBlocks(b *hclsyntax.Body, table *contract.Field) {
	for i := range table.Fields {
		known := &table.Fields[i]
		if a := b.Attributes[known.Name]; a != nil && known.Type == "object" {
			d.addFindingAt(codes.UnknownField, place(a.NameRange), known.Name+" is a block, not an argument", "Remove the = after "+known.Name+".")
		}
	}
	for _, inner := range b.Blocks {
		switch known := table.Field(inner.Type); {
		case known == nil || known.Type == "any":
		case known.Type == "object":
			d.checkBlocks(inner.Body, known)
		default:
			d.addFindingAt(codes.UnknownField, place(inner.TypeRange), known.Name+" is an argument, not a block", "Add = after "+known.Name+".")
		}
	}
}

// checkCreationOrder reports two halves of a link that Terraform creates at once or in the wrong order:
// the INBOUND half must be created first (P30, P31). If both halves open a connection, they can be
// created in any order, but not at once: the second one gets the id of the first (P32). It does not see
// halves in other modules. Halves with the same count belong together, and those with different counts for one
// condition may be alternatives.
func (m *module) checkCreationOrder(halves []half) {
	type group struct{ name, count string }
	sizes := map[group]int{}
	for _, h := range halves {
		sizes[group{h.Name, h.count}]++
	}

	previous := map[group]half{}
	for _, b := range halves {
		g := group{b.Name, b.count}
		if sizes[g] == 1 {
			g.count = ""
		}
		a, again := previous[g]
		previous[g] = b
		alternatives := a.condition != "" && a.condition == b.condition && a.count != b.count
		if b.Name == "" || !again || alternatives || !opposite(a, b) || a.resource == b.resource {
			continue
		}

		first, second := a, b
		inbound := a.conn == link.ConnectionInbound || b.conn == link.ConnectionInbound
		if b.conn == link.ConnectionInbound || (!inbound && a.file != b.file && a.resource > b.resource) {
			first, second = b, a
		}

		switch {
		case m.after(second.resource, first.resource):
		case !m.after(first.resource, second.resource):
			second.addFindingAt(codes.HalvesAtOnce, second.Start, "Terraform may create this half and its other half, "+first.resource+", at the same time",
				"Add depends_on = ["+first.resource+"] here.")
		case inbound:
			first.addFindingAt(codes.HalvesOrder, first.Start, "this half is INBOUND, so it must be created before "+second.resource+", which connects to it",
				"Remove the reference to "+second.resource+" here, and add depends_on = ["+first.resource+"] there.")
		}
	}
}

// opposite reports whether two links with the same name are the two halves of one link.
func opposite(a, b half) bool {
	switch a.mode {
	case link.ModeBidirectional:
		return b.mode == link.ModeBidirectional
	case link.ModeSource:
		return b.mode == link.ModeDestination && b.conn == link.ConnectionInbound
	}
	return b.mode == link.ModeSource && a.conn == link.ConnectionInbound
}

func resourceOf(b *hclsyntax.Block) string { return b.Labels[0] + "." + b.Labels[1] }

// after reports whether Terraform creates one resource after another, because it refers to the other one,
// directly or indirectly.
func (m *module) after(from, to string) bool {
	if m.uses == nil {
		m.uses = map[string][]string{}
		for _, f := range m.files {
			for _, b := range f.top.Blocks {
				name := strings.TrimPrefix(b.Type+"."+strings.Join(b.Labels, "."), "resource.")
				m.uses[name] = append(m.uses[name], f.references(b.Body)...)
			}
		}
		for name, f := range m.locals {
			m.uses["local."+name] = f.references(f.locals[name])
		}
	}

	seen := map[string]bool{}
	var leads func(string) bool
	leads = func(from string) bool {
		seen[from] = true
		return slices.ContainsFunc(m.uses[from], func(name string) bool { return name == to || (!seen[name] && leads(name)) })
	}
	return leads(from)
}

func (h *hclFile) references(in hclsyntax.Node) (names []string) {
	hclsyntax.VisitAll(in, func(n hclsyntax.Node) hcl.Diagnostics {
		switch n.(type) {
		case *hclsyntax.ScopeTraversalExpr, *hclsyntax.LiteralValueExpr: // in old files, the references are in quotes
			names = append(names, referred.FindString(string(n.Range().SliceBytes(h.src))))
		}
		return nil
	})
	return names
}

var referred = regexp.MustCompile(`^(?:data\.)?[^.\[]+\.[^.\[]+`)

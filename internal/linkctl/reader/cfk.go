package reader

import (
	"bytes"
	"cmp"
	"regexp"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// manifest is a Kubernetes resource, with findings about the keys of its document.
type manifest struct {
	*document.Node
	repeated []link.Finding
	// directiveAt is the offset of a template's directive that may decide the document, 0 if there is none.
	directiveAt link.Offset
}

// manifests are the documents of a YAML file that matter for links.
type manifests struct {
	links    []manifest
	clusters []*document.Node
	secrets  map[string]secret
	// programs are the documents that may have commands.
	programs []manifest
	// malformed has a finding for each other document that can't be parsed.
	malformed []link.Finding
	// texts are the values that seem to be YAML with links themselves, as in a ConfigMap or the values of a chart.
	texts []manifest
	// isConditional has the values within the tasks of Ansible that have a condition.
	isConditional map[*document.Node]bool
}

// documents reads the ClusterLink resources of a YAML file, with the Secrets and Kafka clusters that are beside them.
// If commands is set, it also reads the commands in other documents.
func (s *script) documents(data []byte, commands bool) {
	all := s.parseManifests(data, commands && creates(data))
	for _, doc := range all.programs {
		services := doc.Get("services")
		s.isCompose = services != nil && services.Kind == document.MapKind
		s.separate(doc.Node)
		s.readProgram(data, doc.Node, doc.directiveAt)
	}

	firstLink := len(s.items)
	s.readLinks(all)
	s.checkEncoders(all.clusters, s.items[firstLink:])
	if len(s.items) > firstLink {
		for _, f := range all.malformed {
			s.items[firstLink].addFinding(f)
		}
	}

	for _, n := range all.texts {
		if commands && n.Seen&ran == 0 {
			n.Seen |= ran
			items := len(s.items)
			s.probableDocuments(n.Written(data))
			s.markTemplate(n.directiveAt, items, len(s.operations))
		}
	}
}

// readProgram reads the commands in a part of a YAML file. A directive in the part also applies to the parts that are read
// later, because their commands may use its files.
func (s *script) readProgram(data []byte, n *document.Node, directiveAt link.Offset) {
	items, operations := len(s.items), len(s.operations)
	s.yamlDirectiveAt = cmp.Or(directiveAt, s.yamlDirectiveAt)
	s.scripts(data, n)
	s.markTemplate(s.yamlDirectiveAt, items, operations)
}

// probableDocuments reads a text that seems to be YAML with links, and of which it is unknown what happens to it. It adds
// no link that can't be parsed, and one without an address is an excerpt.
func (s *script) probableDocuments(text *document.Fragment) {
	if !isManifest(text.Text) {
		return
	}

	inner := newScript(&found{budget: s.budget})
	inner.documents(text.Text, false)
	for i := range inner.items {
		item := &inner.items[i]
		if item.resource == nil {
			continue
		}
		item.relocated(text.Origin)
		item.context.Excerpt = !looksWhole(item)
		s.items = append(s.items, *item)
	}
}

// parseManifests parses the documents that are about links. Those with commands count only if commands is set.
func (s *script) parseManifests(data []byte, commands bool) *manifests {
	all := &manifests{secrets: map[string]secret{}, isConditional: map[*document.Node]bool{}}
	withLinks := containsOneOf(data, "ClusterLink", sourceField)
	ofFile := directiveOfFile(data)
	for _, part := range document.SplitYAML(data) {
		about := withLinks && besideLinks.Match(part.Text)
		runs := commands && (creates(part.Text) || bytes.Contains(part.Text, []byte("ConfigMap")))
		if !about && !runs && (!withLinks || len(part.Text) > document.MaxYAMLBytes) {
			continue
		}

		aliased := &s.budget.repeated
		if !about && !runs { // only its syntax matters
			aliased = new(int)
		}
		doc, repeated, err := document.ParseYAML(aliased, part)
		if err != nil && !bytes.Contains(part.Text, []byte("ClusterLink")) {
			all.malformed = append(all.malformed, neighbourFinding(err))
		}
		if err != nil {
			s.readMalformed(document.Whole(data).Sub(part.At, part.At+len(part.Text)), err, runs)
			continue
		}

		if !about && !runs {
			continue
		}

		parsed := manifest{doc, repeated, cmp.Or(directiveOfDocument(part), ofFile)}
		configMaps := all.add(parsed)
		if runs {
			for _, n := range configMaps { // they may have files for programs before them
				s.readProgram(data, n, parsed.directiveAt)
			}
			all.programs = append(all.programs, parsed)
		}
	}
	return all
}

// neighbourFinding returns the finding about a document beside a link that can't be parsed for a reason.
func neighbourFinding(reason *link.Finding) link.Finding {
	f := link.Finding{Code: codes.NotRead, Offset: reason.Offset, Detail: "a document beside the link was not read: " + reason.Detail, Cure: reason.Cure}
	if reason.Code == codes.MalformedYAML {
		f.Cure = "Correct it: the file can't be applied as a whole."
	}
	return f
}

// readMalformed reports a document that can't be parsed if it has a link, or else reads its lines as commands.
func (s *script) readMalformed(text *document.Fragment, err *link.Finding, runs bool) {
	template := err.Code == codes.Elsewhere
	switch {
	case bytes.Contains(text.Text, []byte("ClusterLink")):
		s.fail(*err)
		if template {
			s.items[len(s.items)-1].unread = document.TemplateInput
		}
	case runs && (template || err.Code == codes.MalformedYAML):
		s.read(text, 0, false)
	case runs:
		s.none = "the commands in the file were not read: " + err.Detail
	}
}

// add adds the resources of a document, which may be in a list or in another resource, and returns its ConfigMaps.
func (m *manifests) add(doc manifest) (configMaps []*document.Node) {
	for n := range doc.Within() {
		if n.Get("when") != nil && !m.isConditional[n] {
			for inner := range n.Within() {
				m.isConditional[inner] = true
			}
		}
		if n.Kind == document.TextKind && strings.Contains(n.Text, "ClusterLink") && !creates([]byte(n.Text)) {
			m.texts = append(m.texts, manifest{Node: n, directiveAt: doc.directiveAt})
		}
		kind := n.Get("kind").String()
		if n.Get("spec", sourceField) != nil && spelling.Nearest(strings.TrimPrefix(kind, "Kafka"), "ClusterLink") != "" {
			kind = "ClusterLink" // the check of its fields reports the spelling
		}
		switch kind {
		case "ClusterLink":
			if n == doc.Node || n.Get("spec") != nil { // otherwise it only refers to one
				m.links = append(m.links, manifest{n, doc.repeated, doc.directiveAt})
			}
		case "Kafka":
			m.clusters = append(m.clusters, n)
		case "Secret":
			addSecret(m.secrets, n)
		case "ConfigMap":
			configMaps = append(configMaps, n)
		}
	}
	return configMaps
}

// readLinks adds an item for each link of Kafka. The first one names the resources of other API groups.
func (s *script) readLinks(all *manifests) {
	firstLink := len(s.items)
	var notKafka []link.Finding
	for _, r := range all.links {
		if why := foreign(r.Node); why != "" {
			s.none = why
			notKafka = append(notKafka, link.Finding{Code: codes.NotRead, Offset: r.At, Detail: why})
			continue
		}

		d := newDraft()
		d.Start = r.At
		for _, f := range r.repeated {
			d.addFinding(f)
		}
		c := &cfk{draft: d, budget: s.budget, doc: r.Node, spec: r.Get("spec"), secrets: all.secrets}
		c.markStandIns()
		c.read()
		d.context.Excerpt = !looksWhole(&d.Item) && s.disk.isKustomized() // a patch, or a base that an overlay completes
		d.context.Conditional = all.isConditional[r.Node]
		s.items = append(s.items, d.Item)
		s.markTemplate(r.directiveAt, len(s.items)-1, len(s.operations))
	}

	if len(s.items) > firstLink {
		for _, f := range notKafka {
			s.items[firstLink].addFinding(f)
		}
	}
}

// sourceField is a field that only a ClusterLink has, even if its kind is misspelt.
const sourceField = "sourceKafkaCluster"

// besideLinks matches documents with links, and with resources on which links depend.
var besideLinks = regexp.MustCompile(`ClusterLink|` + sourceField + `|kind["']?:[ \t]*["']?(?:Kafka|Secret)\b`)

// foreign explains why a ClusterLink resource is not a cluster link of Kafka; empty if it is one. Other API groups also
// have this kind.
func foreign(doc *document.Node) string {
	group, _, _ := strings.Cut(doc.Get("apiVersion").String(), "/")
	if group == "" || group == contract.Group || doc.Get("spec", sourceField) != nil && spelling.Nearest(group, contract.Group) != "" {
		return ""
	}
	return "the ClusterLink resource is of the API group " + fieldName(group) + ", not " + contract.Group + ", so it is not a Kafka cluster link and was not checked"
}

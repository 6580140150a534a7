package reader

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/quote"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// addConfig adds a setting as it is given, if it is.
func addConfig(n *document.Node, c *link.Config) {
	switch {
	case c == nil:
	case c.Null:
		n.Fields = append(n.Fields, document.Member(c.Name, &document.Node{Kind: document.NullKind}))
	default:
		n.Fields = append(n.Fields, document.Member(c.Name, document.TextNode(c.Value.Reveal())))
	}
}

// manifestWriter writes ClusterLink resources and the Secrets that they use: those that an item was read from, if they
// still say the same, or new ones.
type manifestWriter struct {
	originals          [][]*document.Node
	resources, secrets uniqueNames
}

func newManifestWriter(items []*Item) *manifestWriter {
	w := &manifestWriter{resources: uniqueNames{}, secrets: uniqueNames{}}
	for _, i := range items {
		docs := i.original()
		w.originals = append(w.originals, docs)
		for _, doc := range docs {
			taken := w.resources
			if doc.Get("kind").String() == "Secret" {
				taken = w.secrets
			}
			taken[doc.Get("metadata", "name").String()] = 1
		}
	}
	return w
}

func (*manifestWriter) file(texts [][]byte) []byte { return bytes.Join(texts, []byte("---\n")) }

func (w *manifestWriter) definition(index int, report *lossReport) []byte {
	i, docs, comment := report.item, w.originals[index], ""
	report.verbatim = docs != nil
	if docs == nil {
		names := map[link.Mode]string{link.ModeSource: "sourceKafkaCluster", link.ModeBidirectional: "both clusters"}
		docs = w.newResource(i)
		comment = "# Add a kafkaRestClassRef to " + cmp.Or(names[i.Request.Mode()], "destinationKafkaCluster") + ".\n"
	}
	report.references(func(p part) string {
		if report.verbatim && p.origin != fromShell {
			return ""
		}
		return writtenAsText
	})

	var b bytes.Buffer
	for k, doc := range docs {
		text, _ := yaml.Dump(doc.YAML(), yaml.WithLineWidth(-1), yaml.WithQuotePreference(yaml.QuoteDouble)) // losses are found when the text is read again
		if k > 0 {
			b.WriteString("---\n")
		}
		if k == len(docs)-1 {
			b.WriteString(comment)
		}
		b.Write(text)
	}
	return b.Bytes()
}

// original returns the resources that an item was read from, nil if there are none, if the item has
// changed since, or if its resource has problems. It may have a new name.
func (i *Item) original() []*document.Node {
	if i.resource == nil {
		return nil
	}
	doc, spec := *i.resource, document.Object()
	if old := doc.Get("spec"); old != nil {
		spec.Fields = slices.Clone(old.Fields)
	}
	if i.NameGiven && cmp.Or(spec.Get("name"), doc.Get("metadata", "name")).String() != i.Name {
		spec.Fields = append([]document.Field{document.Member("name", document.TextNode(i.Name))}, slices.DeleteFunc(spec.Fields, func(f document.Field) bool { return f.Name == "name" })...)
	}
	doc.Fields = append(slices.DeleteFunc(slices.Clone(doc.Fields), func(f document.Field) bool { return f.Name == "spec" || f.Name == "status" }), document.Member("spec", spec))
	if c := readResource(&doc, i.beside); len(losses(i, &c.Item, nil)) > 0 || !c.accepted() {
		return nil
	}
	return append(slices.Clone(i.beside), &doc)
}

// readResource reads a resource again, with the Secrets beside it.
func readResource(doc *document.Node, secrets []*document.Node) *cfk {
	c := &cfk{draft: newDraft(), budget: newBudget(disk{}), doc: doc, spec: doc.Get("spec"), secrets: map[string]secret{}}
	for _, s := range secrets {
		addSecret(c.secrets, s)
	}
	c.read()
	return c
}

// accepted reports whether Kubernetes accepts the fields of a resource.
func (c *cfk) accepted() bool {
	return !slices.ContainsFunc(c.Findings, func(f link.Finding) bool { return f.Code == codes.WrongType || f.Code == codes.UnknownField })
}

// conforms reports whether a value has only what the definition of its field accepts. Unlike the findings of a
// resource, it makes no exception for placeholders or for fields of newer versions.
func conforms(n *document.Node, f *contract.Field) bool {
	if n.Kind != fieldKinds[f.Type] {
		return false
	}

	switch f.Type {
	case "":
		return (len(f.Values) == 0 || slices.Contains(f.Values, n.Text)) && f.Limit.Accepts(n.Text)
	case "list", "filters":
		element := &contract.Field{Type: "object", Fields: f.Fields}
		return !slices.ContainsFunc(n.Items, func(item *document.Node) bool { return !conforms(item, element) })
	case "object":
		missing := slices.ContainsFunc(f.Fields, func(in contract.Field) bool { return in.Required && n.Get(in.Name) == nil })
		return !missing && membersConform(n, f)
	}
	return true
}

// membersConform is like conforms for a block that is not complete yet.
func membersConform(n *document.Node, f *contract.Field) bool {
	return !slices.ContainsFunc(n.Fields, func(in document.Field) bool {
		known := f.Field(in.Name)
		return known == nil || known.Type != "any" && !conforms(in.Value, known)
	})
}

// resourceWriter makes a resource for a request, and Secrets for what a resource can't contain.
type resourceWriter struct {
	*Item
	// name is that of the resource, and secretNames has those of all Secrets in the file.
	name        string
	secretNames uniqueNames

	spec, configs *document.Node
	secrets       []*document.Node
}

// newResource makes a resource with the fields that mean settings of the request, and everything else in configs.
func (m *manifestWriter) newResource(i *Item) []*document.Node {
	r := i.Request
	w := &resourceWriter{Item: i, name: m.resources.claim(resourceName(i.Name), "-"), secretNames: m.secrets, spec: document.Object(), configs: document.Object()}
	if i.NameGiven && w.name != i.Name {
		w.spec.Fields = append(w.spec.Fields, document.Member("name", document.TextNode(i.Name)))
	}
	mode, conn := exact(r, "link.mode"), ""
	if mode == string(link.ModeBidirectional) {
		conn = exact(r, "connection.mode")
	}
	if !w.add(w.spec, document.Members("sourceInitiatedLink", document.Members("linkMode", capital(mode), "connectionMode", capital(conn)))) {
		addConfig(w.configs, r.Lookup("link.mode")) // the meaning of the others depends on them, so they come first
		addConfig(w.configs, r.Lookup("connection.mode"))
	}
	remote, local := document.Members("clusterID", otherID(r)), document.Members("clusterID", i.LocalCluster)
	if class := restClass.FindStringSubmatch(otherID(r)); class != nil {
		remote = document.Members("kafkaRestClassRef", document.Members("name", class[1]))
	}
	source, destination := remote, local
	if r.Mode() == link.ModeSource {
		source, destination = local, remote
	}
	w.spec.Fields = append(w.spec.Fields, document.Member("sourceKafkaCluster", source), document.Member("destinationKafkaCluster", destination)) // required, even if empty
	if r.ConnectionMode() == link.ConnectionOutbound {
		w.add(remote, document.Members("bootstrapEndpoint", exact(r, "bootstrap.servers")))
		w.connection("", remote)
		if r.Mode() != link.ModeDestination {
			w.connection("local.", local)
		}
	}
	for _, f := range contract.ClusterLink().Field("spec").Fields {
		w.add(w.spec, w.fields("", &contract.Field{Fields: []contract.Field{f}}))
	}
	addOthers(w.configs, r, w.read().draft)
	return append(w.secrets, w.resource())
}

// capital returns a mode as the resource spells it.
func capital(mode string) string {
	return mode[:min(1, len(mode))] + strings.ToLower(mode[min(1, len(mode)):])
}

// restClass matches the placeholder for the id of a cluster that the operator asks for.
var restClass = regexp.MustCompile(`^\$\{kafkaRestClass:([^:}]+)\.status\.kafkaClusterID\}$`)

// resource returns the resource as far as it is written.
func (w *resourceWriter) resource() *document.Node {
	topics := &document.Node{Kind: document.ListKind}
	for _, m := range w.MirrorTopics {
		topics.Items = append(topics.Items, document.Members("name", m.Name, "sourceTopicName", m.SourceName, "state", m.State))
	}
	spec := document.Object(slices.Concat(w.spec.Fields, document.Members("configs", w.configs, "mirrorTopics", topics).Fields)...)
	return document.Members("apiVersion", contract.Group+"/v1beta1", "kind", "ClusterLink", "metadata", document.Members("name", w.name), "spec", spec)
}

func (w *resourceWriter) read() *cfk { return readResource(w.resource(), w.secrets) }

// add adds fields to the spec or to a cluster's block, and reports whether it did: not if the operator rejects them, or
// if they mean something else than the settings of the request.
func (w *resourceWriter) add(block, fields *document.Node) bool {
	table := clusterField()
	if block == w.spec {
		table = contract.ClusterLink().Field("spec")
	}
	if len(fields.Fields) == 0 || !membersConform(fields, table) {
		return false
	}

	old := block.Fields
	block.Fields = slices.Concat(old, fields.Fields)
	differs := func(c link.Config) bool {
		wanted := w.Request.Lookup(c.Name)
		return wanted == nil || saying(wanted) != saying(&c)
	}
	if slices.ContainsFunc(w.read().Request.Configs, differs) {
		block.Fields = old
		return false
	}
	return true
}

// scalarValues match the texts of fields by their type.
var scalarValues = map[string]*regexp.Regexp{"": regexp.MustCompile(""), "boolean": regexp.MustCompile(`^(?:true|false)$`), "integer": regexp.MustCompile(`^\d{1,9}$`)}

// fields returns the fields of a block that mean settings of the request, see [cfk.settings].
func (w *resourceWriter) fields(prefix string, block *contract.Field) *document.Node {
	out := document.Object()
	for i := range block.Fields {
		f := &block.Fields[i]
		value := ""
		if f.Config != "" {
			value = exact(w.Request, prefix+f.Config)
		}
		switch match := scalarValues[f.Type]; {
		case strings.HasSuffix(f.Name, "KafkaCluster"):
		case f.Type == "filters":
			out.Put(f.Name, filterList(f.Config, value))
		case f.Type == "object":
			inner := w.fields(prefix, f)
			if ref := placeholder.FindStringSubmatch(value); ref != nil && ref[2] == secretFile(f.Name) {
				inner.Fields = append(w.secret("", value, nil).Fields, inner.Fields...)
			}
			out.Put(f.Name, inner)
		case match != nil && match.MatchString(value):
			out.Put(f.Name, &document.Node{Kind: fieldKinds[f.Type], Text: value})
		}
	}
	return out
}

// logins maps a SASL mechanism to a type of authentication.
var logins = map[string]string{"PLAIN": "plain", "OAUTHBEARER": "oauth"}

// connection adds the fields for the connection to a cluster, see [cfk.security].
func (w *resourceWriter) connection(prefix string, cluster *document.Node) {
	config := func(name string) string { return exact(w.Request, prefix+name) }
	protocol, key, old := config("security.protocol"), config("ssl.keystore.key"), w.secrets
	auth, tls, yes := document.Object(), document.Object(), &document.Node{Kind: document.BoolKind, Text: "true"}
	settings := w.fields(prefix, clusterField("authentication"))
	if kind := logins[config("sasl.mechanism")]; kind != "" && strings.HasPrefix(protocol, "SASL_") {
		if settings.Get("oauthbearer") != nil {
			kind = "oauthbearer"
		}
		auth = document.Members("type", kind)
		if login := config("sasl.jaas.config"); login != oauthLogin && !placeholder.MatchString(login) {
			var b bytes.Buffer
			quote.Property(&b, login, false)
			files := document.Members(kind+"-jaas.conf", "sasl.jaas.config="+b.String())
			if kind == "oauth" {
				files.Put(oauthFileOfOperator, files.Fields[0].Value)
			}
			auth.Put("jaasConfigPassThrough", w.secret(prefix+"login", "", files))
		}
		if key != "" {
			auth.Put("sslClientAuthentication", yes)
		}
	} else if key != "" {
		auth = document.Members("type", "mtls")
	}
	if strings.HasSuffix(protocol, "SSL") {
		content, ref := document.Object(), ""
		for _, f := range pemFiles {
			ref = cmp.Or(config(f[0]), ref)
			content.Put(f[1], document.TextNode(config(f[0])))
		}
		tls = document.Object(append(document.Members("enabled", yes).Fields, w.secret(prefix+"tls", ref, content).Fields...)...)
	}
	auth.Fields = append(auth.Fields, settings.Fields...)
	tls.Fields = append(tls.Fields, w.fields(prefix, clusterField("tls")).Fields...)
	if !w.add(cluster, document.Members("authentication", auth, "tls", tls)) {
		w.secrets = old
	}
}

// placeholder matches the one for a file in a Secret.
var placeholder = regexp.MustCompile(`^\$\{secret:([^:{}]+):([^:{}]+)\}$`)

// maxSecretName is the longest name that the field secretRef accepts everywhere.
const maxSecretName = 30

// secret returns a reference to the Secret in a placeholder, or to a new one with some files, if there are any.
func (w *resourceWriter) secret(use, value string, files *document.Node) *document.Node {
	if ref := placeholder.FindStringSubmatch(value); ref != nil && strings.Contains(ref[1], "/") {
		return document.Members("directoryPathInContainer", ref[1])
	} else if ref != nil {
		return document.Members("secretRef", ref[1])
	}
	if files == nil || len(files.Fields) == 0 {
		return document.Object()
	}
	name := w.secretName(use)
	w.secrets = append(slices.Clip(w.secrets), document.Members("apiVersion", "v1", "kind", "Secret", "metadata", document.Members("name", name), "stringData", files))
	return document.Members("secretRef", name)
}

// secretName returns a name for a new Secret. If the link's name can't be a part of it unchanged, a hash keeps it apart
// from the Secrets of other links, also in other files.
func (w *resourceWriter) secretName(use string) string {
	suffix := "-" + strings.ReplaceAll(use, ".", "-")
	base := strings.ReplaceAll(w.name, ".", "-")
	name := base + suffix
	altered := base != w.Name || strings.HasSuffix(base, "-local") // a-local with login is not a with local-login

	for attempt := 0; altered || len(name) > maxSecretName || w.secretNames[name] > 0; attempt++ {
		sum := sha256.Sum256(fmt.Appendf(nil, "%s/%s/%d", w.Name, w.name, attempt))
		tail := fmt.Sprintf("-%x%s", sum[:4], suffix)
		name = strings.TrimRight(base[:min(len(base), maxSecretName-len(tail))], "-") + tail
		altered = false
	}
	w.secretNames[name] = 1
	return name
}

var (
	notInNames = regexp.MustCompile(`[^a-z0-9.-]+`)
	innerDots  = regexp.MustCompile(`[.-]*\.[.-]*`)
)

// resourceName makes a name that Kubernetes accepts (RFC 1123). Of its 253 characters, some stay free for a number.
func resourceName(s string) string {
	s = innerDots.ReplaceAllString(notInNames.ReplaceAllString(strings.ToLower(s), "-"), ".")
	s = strings.Trim(s[:min(len(s), 245)], "-.")
	return cmp.Or(s, "cluster-link")
}

func exact(r *link.CreateRequest, name string) string {
	if c := r.Lookup(name); c != nil && !c.Null {
		return c.Value.Reveal()
	}
	return ""
}

// addOthers adds the settings that the other members of a resource, which were read again, do not mean.
func addOthers(n *document.Node, r *link.CreateRequest, others *draft) {
	last := make(map[string]int, len(r.Configs)) // the last one of each name counts
	for i := range r.Configs {
		last[r.Configs[i].Name] = i
	}
	for i := range r.Configs {
		c := &r.Configs[i]
		at, made := others.index[c.Name]
		if last[c.Name] == i && (!made || saying(&others.Request.Configs[at]) != saying(c)) {
			addConfig(n, c)
		}
	}
}

// filterList returns the list in the JSON of a config, in the words of the resource; empty if there is none.
func filterList(config, text string) *document.Node {
	change := strings.ToUpper
	if config == "acl.filters" {
		change = contract.ResourceWord
	}
	values, err := document.ParseJSON([]byte(contract.FilterWords(contract.SameFilters(text), change)))
	if list := values[0].Get(contract.FilterLists[config]); err == nil && len(values[0].Fields) == 1 && list != nil && list.Kind == document.ListKind {
		return list
	}
	return &document.Node{}
}

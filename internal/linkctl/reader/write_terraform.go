package reader

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/hashicorp/hcl/v2/hclwrite"

	"github.com/clusterlink-go/clusterlink/internal/lib/quote"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// moduleWriter writes a Terraform module that can be applied once its variables are set.
type moduleWriter struct {
	// labels has the name of each item's resource, and after the resource that it waits for, if any.
	labels, after []string

	names     uniqueNames
	variables []*variable
	// byReference has the variable for a reference of another tool, or for var.NAME.
	byReference map[string]*variable
}

// variable is an input variable of the module.
type variable struct {
	name, description string
	sensitive         bool
}

// reservedVariables are the names that Terraform rejects for a variable.
var reservedVariables = []string{"source", "version", "providers", "count", "for_each", "lifecycle", "depends_on", "locals"}

var variableUse = regexp.MustCompile(`\bvar\.([A-Za-z_][\w-]*)`)

func newModuleWriter(items []*Item) *moduleWriter {
	w := &moduleWriter{after: make([]string, len(items)), names: uniqueNames{}, byReference: map[string]*variable{}}
	for _, name := range reservedVariables {
		w.names[name] = 1
	}

	labels := uniqueNames{}
	for _, i := range items {
		w.labels = append(w.labels, labels.claim(label(i.Name), "_"))
		for n := range i.block.Within() { // the variables of the input keep their names
			for _, use := range variableUse.FindAllStringSubmatch(n.Text, -1) {
				w.names[use[1]] = 1
			}
		}
	}
	w.orderHalves(items)
	return w
}

// orderHalves lets one half of a link wait for the other: for the INBOUND half, or else for the first one.
func (w *moduleWriter) orderHalves(items []*Item) {
	unpaired := map[string]int{} // by the link's name
	for second, i := range items {
		first, found := unpaired[i.Name]
		if !found || !areHalves(items[first].Request, i.Request) {
			unpaired[i.Name] = second
			continue
		}

		delete(unpaired, i.Name)
		if i.Request.ConnectionMode() == link.ConnectionInbound {
			first, second = second, first
		}
		w.after[second] = linkResource + "." + w.labels[first]
	}
}

// areHalves reports whether two requests have the modes of the two halves of a link.
func areHalves(a, b *link.CreateRequest) bool {
	if b.Mode() == link.ModeSource {
		a, b = b, a
	}
	if a.Mode() == link.ModeSource {
		return b.Mode() == link.ModeDestination && b.ConnectionMode() == link.ConnectionInbound
	}
	return a.Mode() == link.ModeBidirectional && b.Mode() == link.ModeBidirectional
}

const requiredProvider = `# Remove this block if the module has required_providers already.
terraform {
  required_providers {
    confluent = {
      source = "confluentinc/confluent"
    }
  }
}
`

func (w *moduleWriter) file(texts [][]byte) []byte {
	b := bytes.NewBufferString(requiredProvider)
	for _, v := range w.variables {
		fmt.Fprintf(b, "\nvariable %q {\n", v.name)
		switch {
		case v.description != "" && v.sensitive:
			fmt.Fprintf(b, "  description = %s\n  sensitive   = true\n", quote.HCL(v.description))
		case v.description != "":
			fmt.Fprintf(b, "  description = %s\n", quote.HCL(v.description))
		case v.sensitive:
			b.WriteString("  sensitive = true\n")
		}
		b.WriteString("}\n")
	}
	return bytes.Join(append([][]byte{b.Bytes()}, texts...), []byte("\n"))
}

// variableFor returns the variable that stands for a reference of another tool.
func (w *moduleWriter) variableFor(p part) *variable {
	if w.byReference[p.key()] == nil {
		name := variableFor(p.text)
		if name == "" || unicode.IsDigit(rune(name[0])) {
			name = "value_" + name
		}
		w.byReference[p.key()] = &variable{name: w.names.claim(name, "_"), description: p.description()}
		w.variables = append(w.variables, w.byReference[p.key()])
	}
	return w.byReference[p.key()]
}

const needsModule = "it needs other blocks of its module"

// keptExpression returns the expression in a reference of Terraform, and whether it uses only variables. The text is
// empty for any other part.
func keptExpression(p part) (text string, onlyVariables bool) {
	if p.origin != fromTerraform {
		return "", false
	}

	text = strings.TrimSpace(p.text[len("${") : len(p.text)-len("}")])
	e, diags := hclsyntax.ParseExpression([]byte(text), "", hcl.InitialPos)
	if diags.HasErrors() { // it needed its line breaks
		return "", false
	}
	return text, !slices.ContainsFunc(e.Variables(), func(t hcl.Traversal) bool { return t.RootName() != "var" })
}

// expression returns the expression for a reference, and declares its variables.
func (w *moduleWriter) expression(p part, sensitive bool) string {
	text, _ := keptExpression(p)
	if text == "" {
		v := w.variableFor(p)
		v.sensitive = v.sensitive || sensitive
		return "var." + v.name
	}

	for _, use := range variableUse.FindAllStringSubmatch(text, -1) {
		if w.byReference[use[0]] == nil {
			w.byReference[use[0]] = &variable{name: use[1]}
			w.variables = append(w.variables, w.byReference[use[0]])
		}
		w.byReference[use[0]].sensitive = w.byReference[use[0]].sensitive || sensitive
	}
	return text
}

// linkWriter writes one confluent_cluster_link resource.
type linkWriter struct {
	*moduleWriter
	*Item
	report *lossReport
	label  string
	out    bytes.Buffer
}

func (w *moduleWriter) definition(index int, report *lossReport) []byte {
	l := &linkWriter{moduleWriter: w, Item: report.item, report: report, label: w.labels[index]}
	r := l.Request
	fmt.Fprintf(&l.out, "resource %q %q {\n", linkResource, l.label)

	if l.NameGiven {
		l.attribute("link_name", l.value(l.Name, false))
	} else {
		reference := l.ask("name", "Name of the link", false)
		l.attribute("link_name", reference)
		report.explain(subject{what: linkName}, "is "+reference+contract.SameMeaning)
	}
	l.attribute("link_mode", l.value(string(r.Mode()), false))
	l.attribute("connection_mode", l.value(string(r.ConnectionMode()), false))

	side, known := sides[r.Mode()]
	if !known {
		side = sides[link.ModeDestination]
	}
	l.remoteCluster(side.remote)
	l.localCluster(side.local)
	l.configs()
	if after := w.after[index]; after != "" {
		l.attribute("depends_on", "["+after+"]")
	}
	l.out.WriteString("}\n")

	report.placeholders()
	report.references(func(p part) string {
		switch text, onlyVariables := keptExpression(p); {
		case onlyVariables:
			return ""
		case text != "":
			return needsModule
		case w.byReference[p.key()] != nil:
			return becameVariable
		}
		return "" // the value is not written, which is a Loss of its own
	})
	return bytes.Clone(hclwrite.Format(l.out.Bytes())) // without the spare capacity
}

func (l *linkWriter) attribute(name, expression string) {
	l.out.WriteString(name + " = " + expression + "\n")
}

// value returns a value of the item as an expression.
func (l *linkWriter) value(text string, sensitive bool) string {
	parts := joinPlain(l.split(text))
	if len(parts) == 1 && parts[0].origin != plainText {
		return l.expression(parts[0], sensitive)
	}

	var b strings.Builder
	for k, p := range parts {
		if p.origin != plainText {
			b.WriteString("${" + l.expression(p, sensitive) + "}")
			continue
		}
		quoted := quote.HCL(p.text)
		quoted = quoted[1 : len(quoted)-1]
		if k+1 < len(parts) && strings.HasSuffix(quoted, "$") { // it would escape the reference that follows
			rest := strings.TrimRight(quoted, "$")
			quoted = rest + `${"` + quoted[len(rest):] + `"}`
		}
		b.WriteString(quoted)
	}
	return `"` + b.String() + `"`
}

// ask declares a variable for something that only the user knows, and returns the reference to it.
func (l *linkWriter) ask(name, description string, sensitive bool) string {
	v := &variable{l.names.claim(strings.ReplaceAll(l.label, "-", "_")+"_"+name, "_"), description, sensitive}
	l.variables = append(l.variables, v)
	return "var." + v.name
}

// valueOrAsk returns a value of the request or, if it is missing, a new variable.
func (l *linkWriter) valueOrAsk(s subject, name, description string) string {
	if s.value != "" {
		return l.value(s.value, false)
	}

	reference := l.ask(name, description, false)
	l.report.explain(s, "is missing, but the provider requires it; set "+reference)
	return reference
}

// remoteCluster writes the block for the cluster at the other end of the link.
func (l *linkWriter) remoteCluster(side string) {
	r, word := l.Request, side+"_cluster_id"
	id := subject{pointer: link.Pointer("/" + word), what: word, value: otherID(r)}
	address := subject{pointer: link.ConfigsPointer, key: "bootstrap.servers", value: exact(r, "bootstrap.servers")}

	l.out.WriteString(side + "_kafka_cluster {\n")
	l.attribute("id", l.valueOrAsk(id, word, "ID of the "+side+" cluster"))
	l.attribute("bootstrap_endpoint", l.valueOrAsk(address, side+"_bootstrap_endpoint", "Brokers of the "+side+" cluster, as HOST:PORT"))
	if r.ConnectionMode() != link.ConnectionInbound {
		l.credentials(side, "")
	}
	l.out.WriteString("}\n")
}

// localCluster writes the block for the cluster whose API the provider calls.
func (l *linkWriter) localCluster(side string) {
	l.out.WriteString(side + "_kafka_cluster {\n")
	if l.LocalCluster != "" {
		l.attribute("id", l.value(l.LocalCluster, false))
	} else {
		l.attribute("id", l.ask(side+"_cluster_id", "ID of the "+side+" cluster, on which the link is created", false))
		l.report.explained[localCluster] = true // the request does not contain it
	}

	if endpoint := l.inputField(side, "rest_endpoint"); endpoint != "" {
		l.attribute("rest_endpoint", l.value(endpoint, false))
	} else {
		l.attribute("rest_endpoint", l.ask(side+"_rest_endpoint", "Address of the REST API of the "+side+" cluster, as https://HOST:PORT", false))
	}

	if side != "destination" && l.Request.ConnectionMode() != link.ConnectionInbound {
		l.credentials(side, "local.")
	} else { // only the provider uses them
		l.writeCredentials(side, l.inputField(side, "credentials", "key"), l.inputField(side, "credentials", "secret"))
	}
	l.out.WriteString("}\n")
}

// inputField returns a field in a cluster's block of the resource that the item was read from, if any.
func (l *linkWriter) inputField(side string, path ...string) string {
	return fieldAt(l.block, append([]string{side + "_kafka_cluster"}, path...)).String()
}

// credentials writes the API key from which the provider makes the login in the configs with this prefix.
func (l *linkWriter) credentials(side, prefix string) {
	login := subject{pointer: link.ConfigsPointer, key: prefix + "sasl.jaas.config", value: exact(l.Request, prefix+"sasl.jaas.config")}
	if c := l.Request.Lookup(login.key); c != nil {
		login.pointer = c.ValuePointer()
	}

	key, secret := l.inputField(side, "credentials", "key"), l.inputField(side, "credentials", "secret")
	if contract.PlainLogin(key, secret) != login.value {
		key, secret = apiKey(l.Request, prefix)
	}

	asked := l.writeCredentials(side, key, secret)
	switch {
	case asked != "" && login.value == "":
		l.report.explain(login, "is missing, but the provider always logs in with an API key; set "+asked)
	case asked != "":
		l.report.explain(login, "has no API key for PLAIN over SASL_SSL, which is what the provider logs in with; set "+asked)
	case contract.PlainLogin(key, secret) != login.value:
		l.report.explain(login, "is spelled as the provider does, with the same key and secret"+contract.SameMeaning)
	}
}

// writeCredentials writes an API key, with variables for its missing parts. It returns the references to these.
func (l *linkWriter) writeCredentials(side, key, secret string) string {
	var asked []string
	write := func(name, value string) {
		if value != "" {
			l.attribute(name, l.value(value, true))
			return
		}
		reference := l.ask(side+"_api_"+name, "API "+name+" for the "+side+" cluster", true)
		l.attribute(name, reference)
		asked = append(asked, reference)
	}

	l.out.WriteString("credentials {\n")
	write("key", key)
	write("secret", secret)
	l.out.WriteString("}\n")
	return strings.Join(asked, " and ")
}

// configs writes the configs that the provider accepts in config. It rejects a plan with any other.
func (l *linkWriter) configs() {
	var accepted []*link.Config
	for _, name := range contract.TerraformConfigs().Names() {
		if c := l.Request.Lookup(name); c != nil {
			accepted = append(accepted, c)
		}
	}
	if accepted == nil {
		return
	}

	slices.SortStableFunc(accepted, func(a, b *link.Config) int { return cmp.Compare(a.Index, b.Index) })
	l.out.WriteString("config = {\n")
	for _, c := range accepted {
		if c.Null {
			l.attribute(quote.HCL(c.Name), "null")
		} else {
			l.attribute(quote.HCL(c.Name), l.config(c))
		}
	}
	l.out.WriteString("}\n")
}

// config returns the value of a config as an expression. It keeps a call of jsonencode that has references.
func (l *linkWriter) config(c *link.Config) string {
	value := c.Value.Reveal()
	if l.block == nil || l.dollars == nil || l.dollars.encoded[value] == "" {
		return l.value(value, false)
	}

	call := part{text: "${" + l.dollars.encoded[value] + "}", origin: fromTerraform}
	l.report.explained[c.Name] = true
	if _, onlyVariables := keptExpression(call); !onlyVariables {
		l.report.explain(subject{pointer: c.ValuePointer(), key: c.Name}, "refers to "+string(fromTerraform)+"; "+needsModule)
	}
	return l.expression(call, false)
}

var notInLabels = regexp.MustCompile(`[^A-Za-z0-9_-]+`)

func label(name string) string {
	s := strings.Trim(notInLabels.ReplaceAllString(name, "_"), "_-")
	if s == "" || unicode.IsDigit(rune(s[0])) {
		return strings.TrimSuffix("link_"+s, "_")
	}
	return s
}

// loginOption matches the user name or the password, in either kind of quotation marks.
const loginOption = `\s+(username|password)\s*=\s*(?:"([^"\\]*)"|'([^'"\\]*)')`

var (
	// plainLogin matches a login for PLAIN. The examples of the API repeat the config's name before it.
	plainLogin = regexp.MustCompile(`^\s*(?:(?:local\.)?sasl\.jaas\.config=)?` + regexp.QuoteMeta(contract.PlainModule) + `\s+required` + loginOption + loginOption + `\s*;\s*$`)
	// standIn matches a text that a person is meant to replace, such as <Kafka API Key>.
	standIn = regexp.MustCompile(`(?i)^<[\w -]*(?:key|secret|user|password)[\w -]*>$`)
)

// apiKey returns the API key in the configs with this prefix. A part is empty if they don't have it.
func apiKey(r *link.CreateRequest, prefix string) (key, secret string) {
	m := plainLogin.FindStringSubmatch(exact(r, prefix+"sasl.jaas.config"))
	if m == nil || !strings.EqualFold(exact(r, prefix+"security.protocol"), "SASL_SSL") || exact(r, prefix+"sasl.mechanism") != "PLAIN" {
		return "", ""
	}

	options := map[string]string{}
	for option := range slices.Chunk(m[1:], 3) {
		if value := option[1] + option[2]; !standIn.MatchString(value) {
			options[option[0]] = value
		}
	}
	return options["username"], options["password"]
}

// readBlock reads a confluent_cluster_link resource again.
func readBlock(n *document.Node) *Item {
	t := &terraform{draft: newDraft(), n: n, budget: newBudget(disk{})}
	t.read()
	return &t.Item
}

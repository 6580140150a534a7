package reader

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/quote"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
	"mvdan.cc/sh/v3/syntax"
)

// scriptWriter writes commands of the Confluent CLI.
type scriptWriter struct {
	// byReference has the variable for each reference of another tool.
	names       uniqueNames
	byReference map[string]string
	// head has the commands that check and prepare the variables, and inHead has the same as a set.
	head   []string
	inHead map[string]bool
	// requiresClusters is set if a link without the id of its cluster needs a variable. With allowsClusters, such a link
	// has one too, but goes to the active cluster if that is empty.
	requiresClusters, allowsClusters bool
	// byCluster has the variable for each cluster that the input has no id for.
	byCluster map[string]string
}

func newScriptWriter(items []*Item) *scriptWriter {
	w := &scriptWriter{names: uniqueNames{}, byReference: map[string]string{}, inHead: map[string]bool{}, byCluster: map[string]string{}}
	w.requiresClusters = SeveralClusters(items)
	for _, i := range items {
		c := i.Context()
		isActive := strings.HasPrefix(c.Cluster, currentCluster)
		w.requiresClusters = w.requiresClusters || i.AskForCluster || isActive && c.Named != ""
		w.allowsClusters = w.allowsClusters || i.AllowCluster || len(items) > 1 && !isActive
	}
	return w
}

// SeveralClusters reports whether the definitions of a file show that they are for more than one cluster: they spell
// their clusters differently, one leads to the cluster of another, or two have the same name.
func SeveralClusters(items []*Item) bool {
	clusters, others := map[string]bool{}, map[string]bool{}
	byName := map[string]string{}
	for _, i := range items {
		c := i.Context()
		cluster := cmp.Or(c.Cluster, c.Intended)
		if first, isTaken := byName[i.Name]; isTaken && i.Name != "" && (first == "" || first != cluster) {
			return true
		}
		byName[i.Name] = cluster

		if cluster != "" {
			clusters[cluster] = true
		}
		if c.Other != cluster {
			others[c.Other] = true
		}
	}

	for cluster := range clusters {
		if others[cluster] {
			return true
		}
	}
	return len(clusters) > 1
}

// cluster returns the value of --cluster for a link, empty if it goes to the active cluster. The script ends if a required
// variable in it is empty, because the tool would then use the active cluster.
func (w *scriptWriter) cluster(i *Item) string {
	selected := i.Context().Intended
	switch {
	case i.LocalCluster != "":
		return w.word(i.split(i.LocalCluster), notEmpty)
	case i.context.selectedAt.IsValid() && selected != "" && !strings.HasPrefix(selected, "$"):
		return literalWord(selected)
	case !w.requiresClusters && !w.allowsClusters:
		return ""
	}
	return shellWord([]part{w.clusterVariable(i)})
}

// clusterVariable declares the variable for the id of the cluster that gets a link, and returns the reference to it.
func (w *scriptWriter) clusterVariable(i *Item) part {
	cluster := i.Context().Cluster
	name := w.byCluster[cluster]
	if name == "" || cluster == "" {
		words := strings.ToUpper(variableFor(i.Name + "_" + sides[i.Request.Mode()].local + "_cluster"))
		name = w.names.claim(variablePrefix+words, "_")
		w.byCluster[cluster] = name
		meaning := name + " is the id of the cluster that gets the link " + i.Name
		if w.requiresClusters {
			w.prepare("# " + quote.Comment(meaning+"."))
			w.declare(name, notEmpty)
		} else {
			w.prepare("# " + quote.Comment(meaning+"; without it, that is the active cluster."))
		}
	}

	if !w.requiresClusters {
		name += ":-"
	}
	return part{text: "${" + name + "}", origin: fromShell}
}

func (w *scriptWriter) file(texts [][]byte) []byte {
	head := w.head
	if len(texts) > 1 {
		head = append([]string{"set -e\n"}, head...)
	}
	if len(head) > 0 {
		texts = append([][]byte{[]byte(strings.Join(head, ""))}, texts...)
	}
	return bytes.Join(texts, []byte("\n"))
}

func (w *scriptWriter) definition(_ int, report *lossReport) []byte {
	i, r := report.item, report.item.Request
	var b bytes.Buffer
	b.WriteString("confluent kafka link create")
	flag := func(name string, value []part) { b.WriteString(" \\\n  " + name + " " + w.word(value, isSet)) }

	// A name that looks like a flag comes last, behind the end of the flags.
	nameLast := strings.HasPrefix(i.Name, "-")
	if i.NameGiven && !nameLast {
		b.WriteString(" " + w.word(i.split(i.Name), isSet))
	}

	side, known := sides[r.Mode()]
	if id := otherID(r); id != "" {
		flag("--"+side.remote+"-cluster", i.split(id))
	}
	// The flag goes where it says the same: over an only setting.
	bootstrap := ""
	first := slices.IndexFunc(r.Configs, func(c link.Config) bool { return c.Name == "bootstrap.servers" })
	if c := r.Lookup("bootstrap.servers"); known && c != nil && !c.Null && c == &r.Configs[first] {
		bootstrap = c.Value.Reveal()
		flag("--"+side.remote+"-bootstrap-server", i.split(bootstrap))
	}
	if cluster := w.cluster(i); cluster != "" {
		b.WriteString(" \\\n  --cluster " + cluster)
		report.explained[localCluster] = i.LocalCluster == "" // the request does not contain it
	}

	for k := range r.Configs {
		c := &r.Configs[k]
		if c.Null || c.Name == "bootstrap.servers" && bootstrap != "" {
			continue
		}
		value := i.split(c.Value.Reveal())
		flag("--config", w.asCSV(append([]part{{text: c.Name + "="}}, value...)))
		report.explained[c.Name] = report.explained[c.Name] || slices.ContainsFunc(value, part.isComputed)
		if slices.ContainsFunc(value, changedByCLI) {
			report.explain(subject{pointer: c.ValuePointer(), key: c.Name}, `is changed: the tool reads \n, \r and \t as control characters, and drops a carriage return before a line feed`)
		}
	}

	if i.ValidateOnly {
		b.WriteString(" \\\n  --dry-run")
	}
	if i.NoValidate {
		b.WriteString(" \\\n  --no-validate")
	}
	if i.NameGiven && nameLast {
		flag("--", i.split(i.Name))
	}
	b.WriteByte('\n')

	report.placeholders()
	report.references(func(p part) string {
		switch {
		case p.needsVariable():
			return becameVariable
		case p.assigned:
			return "the command that sets it is left out"
		}
		return ""
	})
	return b.Bytes()
}

// cliEscapes are the sequences that the Confluent CLI replaces in every value since 2024; nothing escapes the
// backslash (CLI pkg/properties).
var cliEscapes = strings.NewReplacer(`\n`, "\n", `\r`, "\r", `\t`, "\t")

// changedByCLI reports whether the tool reads a plain text in --config as another one.
func changedByCLI(p part) bool {
	return p.origin == plainText && (cliEscapes.Replace(p.text) != p.text || strings.Contains(p.text, "\r\n"))
}

// asCSV returns the parts as one field of comma-separated values. The script doubles the quotation marks in the
// variables that it introduces, since a login has some.
func (w *scriptWriter) asCSV(parts []part) []part {
	needsQuotes := func(p part) bool {
		return p.needsVariable() || p.isComputed() || p.origin == plainText && quote.CSV(p.text) != p.text
	}
	if !slices.ContainsFunc(parts, needsQuotes) {
		return parts
	}

	field := []part{{text: `"`}}
	for _, p := range parts {
		if p.origin == plainText {
			p.text = strings.ReplaceAll(p.text, `"`, `""`)
		}
		if p.needsVariable() || p.isComputed() {
			name := w.variable(p)
			if p.needsVariable() {
				w.declare(name, isSet)
			} else {
				w.prepare(name + "=" + w.word([]part{p}, isSet) + " || exit")
			}
			w.prepare("csv_" + name + `=$(printf %s "$` + name + `" | sed 's/"/""/g')`)
			p = part{text: "${csv_" + name + "}", origin: fromShell}
		}
		field = append(field, p)
	}
	return append(field, part{text: `"`})
}

// needsVariable reports whether a part is a reference that can't stay as it is in a script.
func (p part) needsVariable() bool {
	return p.origin != plainText && p.origin != fromShell || p.owner > 0
}

// isComputed reports whether a part is the output of a command, which may fail, or has quotation marks of its own.
func (p part) isComputed() bool { return p.origin == fromShell && strings.ContainsAny(p.text, "(`\"") }

// neededVariables returns the variables and arguments that a reference of a shell reads and does not set. A default
// replaces only a variable that the input does not set either.
func (p part) neededVariables() (names []string) {
	word, err := syntax.NewParser().Document(strings.NewReader(p.text))
	if err != nil { // it has a placeholder
		return anyName.FindAllString(strings.Join(usedVariable.FindAllString(p.text, -1), " "), -1)
	}

	own := newScript(&found{})
	syntax.Walk(word, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.ParamExp:
			hasDefault := n.Exp != nil && strings.ContainsAny(n.Exp.Op.String(), "-=+")
			if n.Param != nil && variableName.MatchString(n.Param.Value) && (!hasDefault || p.assigned) {
				names = append(names, n.Param.Value)
				if p.text == "${!"+n.Param.Value+"}" {
					names = append(names, "!"+n.Param.Value)
				}
			}
		case *syntax.ArithmExp:
			if inner := p.text[n.Pos().Offset()+1 : n.End().Offset()]; !containsOneOf([]byte(inner), "$(", "`") {
				names = append(names, anyName.FindAllString(inner, -1)...)
			}
		}
		return true
	})
	if inner := inside(document.Whole([]byte(p.text))); inner != nil {
		commands, _ := parseShell(inner) // it was parsed above
		own.survey(commands)
	}
	unquoted := []byte(noQuotes.Replace(p.text))
	return slices.DeleteFunc(names, func(name string) bool {
		return own.assignments[name] > 0 && !containsOneOf(unquoted, name+"=$"+name, name+"=${"+name)
	})
}

// word returns the parts as one word of a shell, and declares its variables.
func (w *scriptWriter) word(parts []part, r requirement) string {
	parts = joinPlain(parts)
	for k, p := range parts {
		switch {
		case p.needsVariable():
			name := w.variable(p)
			w.declare(name, r)
			parts[k] = part{text: "${" + name + "}", origin: fromShell}
		case p.origin == fromShell && !strings.HasPrefix(p.text, "${csv_"+variablePrefix):
			for _, name := range p.neededVariables() {
				w.declare(name, r)
			}
		}
	}
	return shellWord(parts)
}

// shellWord returns the parts as one word. Only the shell's own references are replaced in it.
func shellWord(parts []part) string {
	var b strings.Builder
	for _, p := range joinPlain(parts) {
		if p.origin == fromShell {
			b.WriteString(`"` + p.text + `"`)
		} else {
			b.WriteString(literalWord(p.text))
		}
	}

	return cmp.Or(b.String(), quote.Literal(""))
}

// literalWord returns a plain text as one word. It closes the quotes after each escape character, and opens them again. So
// the script has no control sequence of a terminal, which [textOf] would remove as a colour.
func literalWord(text string) string {
	return strings.ReplaceAll(quote.Literal(text), "\x1b", "\x1b''")
}

// variablePrefix keeps new variables apart from those that every shell has, such as USER.
const variablePrefix = "LINK_"

// variable returns the name of the variable for a reference of another tool.
func (w *scriptWriter) variable(p part) string {
	if w.byReference[p.key()] == "" {
		w.byReference[p.key()] = w.names.claim(variablePrefix+strings.ToUpper(variableFor(p.text)), "_")
		if p.owner > 0 {
			w.prepare("# " + quote.Comment(w.byReference[p.key()]+": "+p.description()+"."))
		}
	}
	return w.byReference[p.key()]
}

// requirement is the operator by which a shell checks a variable.
type requirement string

const (
	isSet    requirement = "?"
	notEmpty requirement = ":?"
)

// declare makes the script end at once if a variable does not meet a requirement.
func (w *scriptWriter) declare(name string, r requirement) {
	w.prepare(`: "${` + name + string(r) + `}"`)
}

// prepare adds a command to the head of the script, once.
func (w *scriptWriter) prepare(command string) {
	if !w.inHead[command] {
		w.inHead[command] = true
		w.head = append(w.head, command+"\n")
	}
}

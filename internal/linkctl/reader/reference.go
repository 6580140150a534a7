package reader

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"mvdan.cc/sh/v3/syntax"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// A request has references as text, such as $KEY or ${var.key}, and a password may look the same. So the readers
// record which of these texts a tool really replaces, and the writers treat only those as references.

// origin is the tool that replaces a reference, as the end of the clause "the value refers to …".
type origin string

const (
	plainText     origin = ""
	fromShell     origin = "a shell variable or command"
	fromTerraform origin = "a Terraform expression"
	fromPlan      origin = "a value that Terraform knows only after the apply"
	fromCluster   origin = "a Secret or another Kubernetes resource"
	fromTemplate  origin = "an expression of a template"
)

// dollar is a text in a file that looks like a reference.
type dollar struct {
	text   string
	at     link.Offset
	origin origin
}

// dollars records the texts of one file that look like references. After the file is read, it is safe for concurrent use.
type dollars struct {
	found []dollar
	// assigned has the references to variables that the script itself sets.
	assigned map[string]bool
	// firstUse has, for the name of a variable, the number of its assignments before its first use. reassigned has the
	// references to variables that are used again after another assignment.
	firstUse   map[string]int
	reassigned map[string]bool
	// hasFunctions is set if the script defines a function.
	hasFunctions bool
	// encoded maps a result of Terraform's jsonencode that contains references to the text of the call.
	encoded map[string]string

	once sync.Once
	// distinct has each text once, and marker replaces a text by its index between two marks.
	distinct []part
	marker   *strings.Replacer
}

// part is a piece of a value: a reference, or plain text.
type part struct {
	text   string
	origin origin
	// ambiguous is set if the file has the text both as a reference and as plain text.
	ambiguous bool
	// assigned is set if the script sets a variable of the reference.
	assigned bool
	// owner is the ordinal of the item if the reference may have another value in other items, and otherwise 0.
	owner int
}

// key returns the identity of a reference: those with equal keys have one value.
func (p part) key() string { return strconv.Itoa(p.owner) + " " + p.text }

// description says what the variable that replaces a reference must be set to.
func (p part) description() string {
	if p.owner > 0 {
		return "The value of " + p.text + " in definition " + strconv.Itoa(p.owner-1)
	}
	return "The value of " + p.text
}

// referenceLike matches the plain texts that can be mistaken for a reference.
var referenceLike = regexp.MustCompile(`\$(?:\{[^{}$]*\}|\([^()$]*\)|\w+)`)

// plainDollars returns the texts in a fragment that look like references, although no tool replaces them there.
func plainDollars(t *document.Fragment) []dollar { return matchingDollars(t, referenceLike) }

func matchingDollars(t *document.Fragment, pattern *regexp.Regexp) (list []dollar) {
	for _, m := range pattern.FindAllIndex(t.Text, -1) {
		list = append(list, dollar{string(t.Text[m[0]:m[1]]), t.Place(m[0]), plainText})
	}
	return list
}

func newDollars() *dollars {
	return &dollars{assigned: map[string]bool{}, firstUse: map[string]int{}, reassigned: map[string]bool{}, encoded: map[string]string{}}
}

// addEncoded records a call of jsonencode. Its result is no template: a reference in it may be a list, or need escapes.
func (d *dollars) addEncoded(result string, call []byte) {
	if strings.Contains(result, "${") {
		d.encoded[result] = string(call)
	}
}

func (d *dollars) add(list ...dollar) { d.found = append(d.found, list...) }

// addSubstituted records the variables that envsubst replaces in a text: all, or those in its arguments.
func (d *dollars) addSubstituted(text *document.Fragment, args []*document.Fragment) {
	listed := map[string]bool{}
	nameOf := func(f dollar) string { return variableOf(&document.Fragment{Text: []byte(f.text)}) }
	record := func(f dollar) {
		if variables.MatchString(f.text) {
			d.add(dollar{f.text, f.at, fromShell})
		}
	}

	for _, arg := range args {
		for _, f := range plainDollars(arg) {
			listed[nameOf(f)] = true
			record(f)
		}
	}
	if text == nil {
		return
	}
	for _, f := range plainDollars(text) {
		if len(args) == 0 || listed[nameOf(f)] {
			record(f)
		}
	}
}

var stemOrEscape = regexp.MustCompile(`\$[$*]`)

// unescaped returns commands as a shell gets them from make, Docker Compose or Kubernetes. It writes the stem of a pattern
// rule, $*, as $(*), which is a reference for the rules too.
func (s *script) unescaped(t *document.Fragment) *document.Fragment {
	if s.makefile == nil && !s.isCompose && !s.inContainer {
		return t
	}

	written, from := &document.Fragment{From: t.From}, 0
	for _, m := range stemOrEscape.FindAllIndex(t.Text, -1) {
		if t.Text[m[0]+1] == '$' {
			s.isEscaped[t.Place(m[0]+1)] = true
			written.Append(t.Sub(from, m[0]))
			from = m[0] + 1
		} else if s.makefile != nil {
			written.Append(t.Sub(from, m[0]))
			written.Write("$(*)", t.Place(m[0]))
			from = m[1]
		}
	}
	if from == 0 {
		return t
	}
	written.Append(t.Sub(from, len(t.Text)))
	return written
}

// ofKubernetes matches a reference that Kubernetes replaces in the command and the arguments of a container.
var ofKubernetes = regexp.MustCompile(`^\$\([A-Za-z_][\w.-]*\)$`)

// ofMake matches a reference of make with up to three levels of brackets, or an automatic variable.
var ofMake = regexp.MustCompile(`\$(?:\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)|[@<^])`)

// markFilledFirst records the references that a tool replaces before the shell does, whatever quotes they are in.
func (s *script) markFilledFirst(cmd *shellCommand) {
	if s.makefile != nil {
		for _, w := range cmd.words {
			cmd.dollars = append(cmd.dollars, matchingDollars(w, ofMake)...)
		}
	}
	for i, d := range cmd.dollars {
		switch {
		case s.isEscaped[d.at]:
		case s.makefile != nil && (strings.HasPrefix(d.text, "$(") || ofMake.FindString(d.text) == d.text),
			d.origin == plainText && s.inContainer && ofKubernetes.MatchString(d.text),
			d.origin == plainText && s.filledFirst && !s.isCompose && templateReference.MatchString(d.text): // a chart or a pipeline
			cmd.dollars[i].origin = fromTemplate
		case (s.makefile != nil || s.isCompose) && constantReference.MatchString(d.text):
			cmd.dollars[i].origin = fromShell
		}
	}
}

// usedVariable matches the beginning of a reference to a variable of a shell.
var usedVariable = regexp.MustCompile(`\$\{?([A-Za-z_]\w*)`)

// addCommand records the texts of a command, before which each variable was assigned so many times.
func (d *dollars) addCommand(cmd *shellCommand, assignments map[string]int) {
	d.add(cmd.dollars...)
	d.hasFunctions = d.hasFunctions || cmd.function != ""
	for _, f := range cmd.dollars {
		if f.origin != fromShell {
			continue
		}
		for _, m := range usedVariable.FindAllStringSubmatch(f.text, -1) {
			name := m[1]
			d.assigned[f.text] = d.assigned[f.text] || assignments[name] > 0
			if first, used := d.firstUse[name]; !used {
				d.firstUse[name] = assignments[name]
			} else if first != assignments[name] {
				d.reassigned[f.text] = true
			}
		}
	}
}

// Patterns for references that have another value in each function or resource.
var (
	functionArgument = regexp.MustCompile(`^\$\{?[1-9]`)
	perInstance      = regexp.MustCompile(`[^\w.](?:each|count)\.`)
)

// varies reports whether a reference may have several values in its file.
func (d *dollars) varies(p part) bool {
	if p.origin == fromTerraform {
		return perInstance.MatchString(p.text)
	}
	return p.origin == fromShell && (d.reassigned[p.text] || d.hasFunctions && functionArgument.MatchString(p.text))
}

// notOfShell matches the references of workflows, other templates and make, which are replaced before a shell runs,
// and $$, which may be an escape of theirs.
var notOfShell = regexp.MustCompile(`^\$(?:\$$|\{\{|\{\w+\.|\([A-Z_][A-Z0-9_]*\)$)`)

// recordDollars adds the references in the parts of a word, and the texts like them, to the current command.
func (r *shellReader) recordDollars(parts []syntax.WordPart) {
	cmd := r.list[len(r.list)-1]
	for _, p := range parts {
		text := r.partText(p)
		switch x := p.(type) {
		case *syntax.DblQuoted:
			r.recordDollars(x.Parts)
		case *syntax.Lit, *syntax.SglQuoted:
			if slices.Contains(text.Text, '$') {
				cmd.dollars = append(cmd.dollars, plainDollars(text)...)
			}
		case *syntax.ParamExp, *syntax.CmdSubst, *syntax.ArithmExp:
			found := dollar{text.String(), text.From, fromShell}
			if notOfShell.MatchString(found.text) {
				found.origin = fromTemplate
			}
			cmd.dollars = append(cmd.dollars, found)
			if scriptArgument.Match(text.Text) { // words have it in braces
				cmd.dollars = append(cmd.dollars, dollar{"${" + text.String()[1:] + "}", text.From, fromShell})
			}
		}
	}
}

// mark is a byte that UTF-8 lacks. Two in a row stand for the byte itself.
const mark = "\xff"

// index prepares the search for the recorded texts.
func (d *dollars) index() {
	type occurrence struct {
		text string
		at   link.Offset
	}
	replaced := map[occurrence]bool{} // by any tool: an inner shell replaces what the outer one has in quotes
	for _, f := range d.found {
		if f.origin != plainText {
			replaced[occurrence{f.text, f.at}] = true
		}
	}

	byText, alsoPlain := map[string]origin{}, map[string]bool{}
	for _, f := range d.found {
		byText[f.text] = cmp.Or(byText[f.text], f.origin)
		if !replaced[occurrence{f.text, f.at}] {
			alsoPlain[f.text] = true
		}
	}
	delete(byText, "")

	pairs := []string{mark, mark + mark}
	longestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(len(b), len(a)), strings.Compare(a, b)) }
	for i, text := range slices.SortedFunc(maps.Keys(byText), longestFirst) {
		d.distinct = append(d.distinct, part{text: text, origin: byText[text], assigned: d.assigned[text], ambiguous: byText[text] != plainText && alsoPlain[text]})
		pairs = append(pairs, text, mark+strconv.Itoa(i)+mark)
	}
	d.marker = strings.NewReplacer(pairs...)
}

// References that the readers make or keep without recording them.
var (
	clusterReference  = regexp.MustCompile(`\$\{(?:secret|kafkaRestClass):[^{}]*\}`)
	planReference     = regexp.MustCompile(`\$\{[^{}]*` + linkResource + `\.[^{}]*\}`)
	jsonReference     = regexp.MustCompile(`\$\{[^{}]+\}`)                             // in Terraform's JSON syntax
	templateReference = regexp.MustCompile(`\$?\{\{[^{}]+\}\}|\$\([A-Z_][A-Z0-9_]*\)`) // the latter of Kubernetes
)

// split returns the parts of a value of the item.
func (i *Item) split(value string) (parts []part) {
	if i.dollars == nil || i.format == JSON || i.format == Properties || !strings.ContainsAny(value, "$`{") {
		return []part{{text: value}}
	}

	i.dollars.once.Do(i.dollars.index)
	for k, piece := range strings.Split(i.dollars.marker.Replace(value), mark) {
		n, err := strconv.Atoi(piece)
		switch {
		case k%2 == 0:
			parts = append(parts, i.splitUnrecorded(piece)...)
		case err != nil:
			parts = append(parts, part{text: mark})
		default:
			p := i.dollars.distinct[n]
			if p.ambiguous && p.text != value { // within a longer text, it is more likely a part of a password
				p.origin = plainText
			}
			if i.dollars.varies(p) {
				p.owner = i.ordinal
			}
			parts = append(parts, p)
		}
	}
	return parts
}

// splitUnrecorded returns the parts of a text that has no recorded reference.
func (i *Item) splitUnrecorded(text string) []part {
	parts := []part{{text: text}}
	switch {
	case i.planned:
		return splitAt(parts, planReference, fromPlan)
	case i.block != nil:
		return splitAt(parts, jsonReference, fromTerraform)
	case i.resource != nil:
		parts = splitAt(parts, clusterReference, fromCluster)
	}

	if i.format == CFK { // any YAML: a chart, a playbook or a workflow
		parts = splitAt(parts, templateReference, fromTemplate)
	}
	return parts
}

// splitAt makes references of the matches in the plain parts.
func splitAt(parts []part, pattern *regexp.Regexp, o origin) (split []part) {
	for _, p := range parts {
		from := 0
		for _, m := range pattern.FindAllStringIndex(p.text, -1) {
			if p.origin == plainText {
				split = append(split, part{text: p.text[from:m[0]]}, part{text: p.text[m[0]:m[1]], origin: o})
				from = m[1]
			}
		}
		split = append(split, part{text: p.text[from:], origin: p.origin})
	}
	return split
}

// joinPlain returns the parts without empty ones, and with adjacent plain texts as one.
func joinPlain(parts []part) (joined []part) {
	var plain strings.Builder
	flush := func() {
		if plain.Len() > 0 {
			joined = append(joined, part{text: plain.String()})
			plain.Reset()
		}
	}

	for _, p := range parts {
		if p.origin == plainText {
			plain.WriteString(p.text)
			continue
		}
		flush()
		joined = append(joined, p)
	}
	flush()
	return joined
}

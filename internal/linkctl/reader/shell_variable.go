package reader

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

var (
	// bareName matches a word that names a variable without reading it: NAME, --into=NAME, 'NAME=1' or NAME[0].
	bareName = regexp.MustCompile(`^(?:-[\w-]+=)?["']?([A-Za-z_]\w*)(?:["']?$|\[|\+?=[^'"]*'$|\+?=[^'"$]*"$)`)
	// nameEnd matches a word that builds a name, such as ${side}_MODE.
	nameEnd = regexp.MustCompile(`^"?\$\{\w+\}"?(_\w+)"?$`)
	// anyName matches a name in arithmetic, and readName a variable or argument that is read.
	anyName  = regexp.MustCompile(`\b([A-Za-z_]\w*)`)
	readName = regexp.MustCompile(`\$\{?(\w+)`)
	// emptinessTest matches a test or a case, without quotation marks, that only tells an empty value from others.
	emptinessTest = regexp.MustCompile(strings.NewReplacer("VALUE", `\$(?:\w+|\{[#!]?\w+(?:[:+?=-][^{}]*|\[\d+\]|[^{}\w]*(?:space|blank)?[^{}\w]*)\})`,
		" ", `\s+`, "END", `\s*(?:\]|&&|\|\||-[ao]\s|$)`).Replace(
		`-[nz] VALUE|(?:\[|^test|!|&&|\|\|)(?: VALUEEND)+|VALUE [!=]?=END|\[ [!=]?= VALUE|(?:[xX]VALUE|VALUE[xX]) [!=]?= [xX]END|^case VALUE in[\s*]*$`))
	// matchedText matches a statement, without quotation marks, in which grep or expr tests a variable.
	matchedText = regexp.MustCompile(strings.NewReplacer("VALUE", `\$\{?(\w+)\S*`, "GREP", `[ef]?grep(?: -\w+)* (?:-\w*q|--quiet|.*> ?/dev/null)`).Replace(
		`^(?:(?:echo|printf)(?: [-%]\S+)? VALUE *\| *GREP|GREP.*<<< *VALUE|expr VALUE)`))
	// copiedName matches a word, without quotation marks, that is the value of one variable, perhaps in another spelling.
	copiedName = regexp.MustCompile(`^(?:\$(\w+)|\$\{(\w+)[^{}]*\}|\$\{\w+:?-\$\{?(\w+)\}?\}|\$\((?:echo|printf %s) \$\{?(\w+)\}? *\| *tr [^|]*\))$`)
	// noQuotes also writes $@ and $* as an argument.
	noQuotes = strings.NewReplacer(`"`, "", "'", "", "$@", "$"+allArguments, "$*", "$"+allArguments, "${@", "${"+allArguments, "${*", "${"+allArguments)
)

// Two more arguments stand for unknown positions. Each word of a call is copied to allArguments, which looks like a number
// to the patterns above. A value of anyArgument is copied to each argument that the function reads.
const allArguments, anyArgument = "00", "?"

// variableUses is what a statement does with variables, besides reading them. A compared value may only switch a branch
// off, and a command may set a variable whose name it gets, so both are unknown. So is a variable in arithmetic.
//
// A test for an empty value is no comparison. A comparison of a copy is one, also in a function. So are grep -q, expr and
// an unknown program in "if PROGRAM $NAME", if a branch uses the variable.
type variableUses struct {
	// named stand without a dollar sign, other than to be assigned or exported. One may be the end of a name.
	named, compared []string
	// copies has the values that are passed on, and conditions those that a command gets to decide whether they are used.
	copies, conditions []valueCopy
}

type valueCopy struct{ from, to string }

// inFunction returns the name of an argument or a local variable, among the variables of the whole script.
func inFunction(function, name string) string { return strings.TrimSpace(function + " " + name) }

func isArgument(name string) bool { return strings.Trim(name, "0123456789") == "" }

// submatches returns what the groups of a pattern match, joined for each match.
func submatches(pattern *regexp.Regexp, text string) (list []string) {
	for _, m := range pattern.FindAllStringSubmatch(strings.TrimSpace(text), -1) {
		list = append(list, strings.Join(m[1:], ""))
	}
	return list
}

// addUses adds the uses in a statement. Function names the function whose body that is, if any.
func (r *shellReader) addUses(u *variableUses, s *syntax.Stmt, function string) {
	const longest = 4 << 10 // a node has the text of all that is nested in it
	source := func(n syntax.Node) string {
		from := r.at(n.Pos())
		return string(r.src.Text[from:min(max(from, r.at(n.End())), from+longest)])
	}
	unquoted := func(n syntax.Node) string { return noQuotes.Replace(source(n)) }
	isLocal := map[string]bool{}
	scoped := func(name string) string {
		if isArgument(name) {
			u.copies = append(u.copies, valueCopy{inFunction(function, anyArgument), inFunction(function, name)})
		} else if !isLocal[name] {
			return name
		}
		return inFunction(function, name)
	}
	addNamed := func(pattern *regexp.Regexp, n syntax.Node) {
		u.named = append(u.named, submatches(pattern, source(n))...)
	}
	addCompared := func(pattern *regexp.Regexp, text string) {
		for _, name := range submatches(pattern, text) {
			u.compared = append(u.compared, name, scoped(name))
		}
	}
	addCopy := func(w *syntax.Word, to string) {
		for _, name := range submatches(copiedName, unquoted(w)) {
			from := scoped(name)
			u.copies = append(u.copies, valueCopy{from, to})
		}
	}
	copyArguments := func(to string) {
		from := scoped(allArguments)
		u.copies = append(u.copies, valueCopy{from, to})
	}

	syntax.Walk(s, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.FuncDecl:
			if n.Name != nil && n.Body != nil {
				r.addUses(u, n.Body, n.Name.Value)
				return false
			}
		case *syntax.ArithmCmd, *syntax.ArithmExp, *syntax.LetClause, *syntax.CStyleLoop:
			addCompared(anyName, source(n))
			addCompared(readName, source(n))
			return false
		case *syntax.Stmt:
			switch commandName(n) {
			case "shift":
				copyArguments(inFunction(function, anyArgument))
			case "getopts":
				copyArguments("OPTARG")
			}
			if isTest(n) {
				addCompared(readName, emptinessTest.ReplaceAllString(unquoted(n.Cmd), ""))
			} else {
				addCompared(matchedText, strings.TrimPrefix(unquoted(n), "!"))
			}
		case *syntax.IfClause:
			for _, condition := range n.Cond {
				if call, ok := condition.Cmd.(*syntax.CallExpr); ok && len(call.Args) == 2 {
					names := submatches(copiedName, unquoted(call.Args[1]))
					if _, branches, _ := strings.Cut(source(n), source(call)); names != nil && slices.Contains(submatches(readName, branches), names[0]) {
						u.conditions = append(u.conditions, valueCopy{scoped(names[0]), commandName(condition)})
					}
				}
			}
		case *syntax.CaseClause:
			test := []string{"case", unquoted(n.Word), "in"}
			for _, item := range n.Items {
				for _, pattern := range item.Patterns {
					test = append(test, unquoted(pattern))
				}
			}
			addCompared(readName, emptinessTest.ReplaceAllString(strings.Join(test, " "), ""))
		case *syntax.DeclClause:
			if changesValues.MatchString(source(n)) {
				addNamed(anyName, n)
			}
			for _, a := range n.Args {
				if a.Name != nil && n.Variant.Value == "local" {
					isLocal[a.Name.Value] = true
					u.copies = append(u.copies, valueCopy{a.Name.Value, scoped(a.Name.Value)})
				}
			}
		case *syntax.Assign:
			if n.Index != nil && n.Name != nil {
				u.named = append(u.named, n.Name.Value)
			} else if n.Value != nil && !link.Mode(unquoted(n.Value)).Known() { // MODE=SOURCE names no variable
				addNamed(bareName, n.Value)
			}
			if n.Name != nil && n.Value != nil {
				addCopy(n.Value, scoped(n.Name.Value))
			}
			if n.Name != nil && n.Array != nil && slices.Contains(submatches(readName, unquoted(n.Array)), allArguments) {
				copyArguments(scoped(n.Name.Value))
			}
		case *syntax.ArrayElem:
			addNamed(bareName, n)
		case *syntax.WordIter:
			if !n.InPos.IsValid() {
				copyArguments(scoped(n.Name.Value))
			}
			for _, w := range n.Items {
				addNamed(bareName, w)
				addCopy(w, scoped(n.Name.Value))
			}
		case *syntax.CallExpr:
			for _, w := range n.Args {
				addNamed(nameEnd, w)
			}
			if len(n.Args) == 1 { // it runs true or false
				addCompared(copiedName, unquoted(n.Args[0]))
			}
			position := ""
			for i, w := range n.Args {
				if isTool(document.Whole([]byte(unquoted(w)))) || i == 0 && slices.Contains(ownWords, w.Lit()) {
					break
				}
				if strings.Contains(source(w), "[@]") || slices.Contains(submatches(readName, unquoted(w)), allArguments) {
					position = anyArgument // from here on
				}
				if i > 0 {
					addNamed(bareName, w)
					addCopy(w, inFunction(source(n.Args[0]), cmp.Or(position, strconv.Itoa(i))))
					addCopy(w, inFunction(source(n.Args[0]), allArguments))
				}
			}
		}
		return true
	})
}

// addUnknown records the variables that a statement makes unknown.
func (s *script) addUnknown(u *variableUses) {
	compared := slices.Clone(u.compared)
	for _, c := range u.conditions {
		if !s.isDefined[c.to] && !slices.Contains(bystanders, c.to) { // a function shows whether it compares
			compared = append(compared, c.from)
		}
	}
	for _, c := range u.copies {
		s.copiedFrom[c.to] = append(s.copiedFrom[c.to], c.from)
		if s.isCompared[c.to] {
			compared = append(compared, c.to)
		}
	}
	for i := 0; i < len(compared); i++ {
		s.isCompared[compared[i]] = true
		compared = append(compared, s.copiedFrom[compared[i]]...)
		delete(s.copiedFrom, compared[i])
	}

	for _, name := range append(compared, u.named...) {
		s.isUnknown[name] = true
		s.history.addAssignment(name, nil)
	}
}

var (
	// changesValues matches a declaration of references, numbers, or texts in one case.
	changesValues = regexp.MustCompile(`^\w+(?: +-\w+)* +-\w*[nilu]`)
	// ownWords are the commands whose words set no variable, or do so in a way that [script.follow] records.
	ownWords = append(strings.Fields("echo printf read unset [ test"), remoteRunners...)
)

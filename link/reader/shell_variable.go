package reader

import (
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

var (
	// bareName matches a word that names a variable without reading it: NAME, --into=NAME, 'NAME=1' or NAME[0].
	bareName = regexp.MustCompile(`^(?:-[\w-]+=)?["']?([A-Za-z_]\w*)(?:["']?$|\[|\+?=[^'"]*'$|\+?=[^'"$]*"$)`)
	// anyName matches a name in arithmetic, and readName a variable or argument that is read.
	anyName  = regexp.MustCompile(`\b([A-Za-z_]\w*)`)
	readName = regexp.MustCompile(`\$\{?(\w+)`)
	// emptinessTest matches a test or a case, without quotation marks, that only tells an empty value from others.
	emptinessTest = regexp.MustCompile(strings.NewReplacer("VALUE", `\$(?:\w+|\{[^{}]*\})`, " ", `\s+`, "END", `\s*(?:\]|&&|\|\||-[ao]\s|$)`).Replace(
		`-[nz] VALUE|(?:\[|^test|!|&&|\|\|)(?: VALUEEND)+|VALUE [!=]?=END|\[ [!=]?= VALUE|(?:[xX]VALUE|VALUE[xX]) [!=]?= [xX]END|^case VALUE in[\s*]*$`))
	noQuotes = strings.NewReplacer(`"`, "", "'", "")
)

// unknownVariables returns the variables that a statement compares, or names without a dollar sign other than to assign
// or export them. A compared value may only switch a branch off, and a command may set a variable whose name it gets.
func (r *shellReader) unknownVariables(s *syntax.Stmt) (names []string) {
	const longest = 4 << 10 // a node has the text of all that is nested in it
	source := func(n syntax.Node) string {
		from := r.at(n.Pos())
		return string(r.src.Text[from:min(max(from, r.at(n.End())), from+longest)])
	}
	add := func(pattern *regexp.Regexp, text string) {
		for _, m := range pattern.FindAllStringSubmatch(strings.TrimSpace(text), -1) {
			names = append(names, m[1])
		}
	}
	addCompared := func(test string) { add(readName, emptinessTest.ReplaceAllString(noQuotes.Replace(test), "")) }

	syntax.Walk(s, func(n syntax.Node) bool {
		var words []*syntax.Word
		switch n := n.(type) {
		case *syntax.ArithmCmd, *syntax.ArithmExp, *syntax.LetClause, *syntax.CStyleLoop:
			add(anyName, source(n))
			return false
		case *syntax.Stmt:
			if isTest(n) {
				addCompared(source(n.Cmd))
			}
		case *syntax.CaseClause:
			test := []string{"case", source(n.Word), "in"}
			for _, item := range n.Items {
				for _, pattern := range item.Patterns {
					test = append(test, source(pattern))
				}
			}
			addCompared(strings.Join(test, " "))
		case *syntax.DeclClause:
			if changesValues.MatchString(source(n)) {
				add(anyName, source(n))
			}
		case *syntax.Assign:
			if n.Index != nil && n.Name != nil {
				names = append(names, n.Name.Value)
			} else if n.Value != nil && !link.Mode(noQuotes.Replace(source(n.Value))).Known() { // MODE=SOURCE names no variable
				add(bareName, source(n.Value))
			}
		case *syntax.ArrayElem:
			add(bareName, source(n))
		case *syntax.WordIter:
			words = n.Items
		case *syntax.CallExpr:
			for i, w := range n.Args {
				if isTool(document.Whole([]byte(noQuotes.Replace(source(w))))) || i == 0 && slices.Contains(ownWords, w.Lit()) {
					break
				}
				words = n.Args[1 : i+1]
			}
		}
		for _, w := range words {
			add(bareName, source(w))
		}
		return true
	})
	return names
}

var (
	// changesValues matches a declaration of references, numbers, or texts in one case.
	changesValues = regexp.MustCompile(`^\w+(?: +-\w+)* +-\w*[nilu]`)
	// ownWords are the commands whose words set no variable, or do so in a way that [script.follow] records.
	ownWords = append(strings.Fields("echo printf read unset [ test"), remoteRunners...)
)

package cli

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

const explainHelp = `Without arguments, it lists the codes of the problems that check and pair report, of the verdicts
of the state machines, of the errors that the API shows on links, mirror topics and tasks, and of the findings of doctor
and plan, with their titles. With the code of a rule, it prints why the rule exists, what to do, its sources and an
example. With the code of a verdict, it prints the states and events that lead to it, and with the code of an error or
finding, its meaning. With other words, it lists the codes that have all of them in their name or title.
`

func runExplain(e *env, _ *flag.FlagSet) action {
	return func(words []string) int {
		named := strings.Join(words, " ")
		if named == "" {
			return e.print("rules\n\n" + ruleList("") + "\nverdicts of the state machines\n\n" + verdictList() + "\nerrors of the API, and findings of doctor and plan\n\n" + errorList(""))
		}
		if text := errorText(named); text != "" {
			return e.print(text)
		}
		near, found := lint.NearestCode(link.Code(named))
		if found && letters(string(near)) == letters(named) {
			named = string(near)
		}
		if r, ok := validate.LookupRule(link.Code(named)); ok {
			return e.print(ruleText(&r))
		}
		if text := cmp.Or(verdictText(link.Code(named)), ruleList(named)+errorList(named)); text != "" {
			return e.print(text)
		}
		return e.misuse("%v", lint.KnownCode(link.Code(named)))
	}
}

// letters returns a code in lower case and without separators, so that all its spellings are equal.
func letters(s string) string {
	return strings.ToLower(strings.NewReplacer("-", "", "_", "", ".", "", " ", "").Replace(s))
}

// ruleList returns a line for each rule that has all the words of a text; without words,
// for every rule.
func ruleList(words string) string {
	var b strings.Builder
	for _, r := range validate.Rules() {
		if words == "" || mentions(string(r.Code)+" "+r.Title, words) {
			fmt.Fprintf(&b, "%-34s %-8s %s\n", r.Code, r.Severity, r.Title)
		}
	}
	return b.String()
}

// pairsPage explains the kinds of links, and shows the right halves of each.
const pairsPage = homepage + "/blob/main/validate/README.md#the-three-kinds-of-links"

// alsoAboutHalves has the rules whose example lacks the other half, or has both halves in one document.
var alsoAboutHalves = []link.Code{"half-alone", "halves-at-once", "halves-in-wrong-order", "graph-names-apart"}

// ruleText describes one rule completely.
func ruleText(r *validate.Rule) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s (%s)\n", r.Code, r.Severity)
	b.WriteString(rows("", r.Title, "why", r.Why, "cure", r.Cure, "confidence", string(r.Confidence), "source", string(r.Source)))
	var e example
	if json.Unmarshal([]byte(r.Example), &e) != nil {
		return b.String() // the rule has no example
	}
	b.WriteString("\nexample\n")
	e.print(&b)
	if e.Other != nil {
		b.WriteString("with the other half\n")
		e.Other.print(&b)
	}
	if e.Other != nil || slices.Contains(alsoAboutHalves, r.Code) {
		b.WriteString("\nlink modes and pairs: " + pairsPage + "\n")
	}
	if good := cmp.Or(e.corrected(r), written(r.Code)); good != "" {
		b.WriteString("\nwithout the problem\n  " + strings.ReplaceAll(good, "\n", "\n  ") + "\n")
	}
	return b.String()
}

// example is the example of a rule: a document, the options, and the operation if the
// document does not create a link.
type example struct {
	LinkName     *string `json:"link_name"`
	LocalCluster *string `json:"local_cluster"`
	Edition      *string
	Act          json.RawMessage
	Body         json.RawMessage
	Text         string
	Bytes        []byte
	Other        *example
}

// document returns the request or the file of the example.
func (e *example) document() string { return string(e.Body) + e.Text + string(e.Bytes) }

func (e *example) print(b *strings.Builder) {
	given := func(name string, value *string) {
		if value != nil {
			fmt.Fprintf(b, "  %s %q\n", name, *value)
		}
	}
	given("link_name", e.LinkName)
	given("local cluster", e.LocalCluster)
	given("edition", e.Edition)
	text := string(e.Act) + "\n" + e.document()
	for line := range strings.SplitSeq(strings.Trim(text, "\n"), "\n") {
		b.WriteString("  " + clean(line) + "\n")
	}
}

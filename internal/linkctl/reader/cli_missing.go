package reader

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file reports what a script fails to give to a command: a required flag, or the value of a variable.

// checkRequiredFlags reports a command of a tool for links that lacks its action or a required flag. It skips a command
// that may be shortened, or get more arguments.
func (s *script) checkRequiredFlags(c *cli, tool string, does *contract.Command) {
	isWhole := (!s.isGuide || len(c.flags) > 2) && !s.getsMore && len(c.words)+len(c.Findings) == 0 && len(c.flags) > 1 && !c.has("--help")
	if !isWhole || tool != "kafka-cluster-links" && tool != "kafka-mirrors" || slices.ContainsFunc(s.cmd.words, mayBeSeveral) {
		return
	}

	needsLink := slices.Contains([]link.Operation{link.OpCreateLink, link.OpDeleteLink, link.OpCreateMirror}, does.Operation)
	var missing, cure string
	switch {
	case does.Words == "":
		missing, cure = "action", "Add a flag such as --create or --describe."
	case c.flags["--bootstrap-server"] == nil && s.namesServers():
		missing, cure = "--bootstrap-server", "Add --bootstrap-server with an address of the cluster that has the link."
	case needsLink && c.flags["--link"] == nil && c.flags["--link-name"] == nil:
		missing, cure = "--link", "Add --link with the name of the link."
	default:
		return
	}
	c.reject(codes.MissingField, c.at, "the command has no "+missing+", which the tool requires", cure)
}

// checkLinkFlag reports a command of the Confluent CLI on mirror topics without --link, which all but the list require.
func (s *script) checkLinkFlag(c *cli, does *contract.Command) {
	_, takesLink := does.Flag("--link")
	isWhole := !s.getsMore && len(c.Findings) == 0 && len(c.words) > 0 && !c.has("--help") && !slices.ContainsFunc(s.cmd.words, mayBeSeveral) &&
		!slices.ContainsFunc(c.words, func(w *document.Fragment) bool { return omitted.Match(w.Text) })
	if !takesLink || does.Operation == link.OpListMirrors || !isWhole || c.value("--link", "--link-name") != nil {
		return
	}

	isSketch := len(c.flags) == 0 && !containsOneOf(s.disk.text, "--link ", "link create ")
	if !isSketch {
		c.reject(codes.MissingField, c.at, "the command has no --link, which the tool requires", "Add --link with the name of the link.")
	}
}

// mayBeSeveral reports whether a word may stand for several flags.
func mayBeSeveral(w *document.Fragment) bool {
	return severalWords.Match(w.Text) || w.Plain && variableOf(w) != "" && flagsVariable.Match(w.Text)
}

var (
	// wholeValueVariable matches a variable in capitals that is a whole value, or the host or the port of an address. A
	// password may contain a dollar sign.
	wholeValueVariable = regexp.MustCompile(`(?m)(?:^|[="']|://|\w:)(\$(?:[A-Z_]{2}[A-Z0-9_]*|\{[A-Z_]{2}[A-Z0-9_]*\}))(?:["':,\r]|$)`)
	// rewriters are the commands that may fill in variables.
	rewriters = []string{"envsubst", "sed", "perl", "awk", "eval"}
)

// addQuotedVariables records the variables that a command writes to a file from a here-document with a quoted end word.
func (s *script) addQuotedVariables(cmd *shellCommand) {
	s.mayRewrite = s.mayRewrite || slices.ContainsFunc(rewriters, func(name string) bool { return hasWord(cmd.words, name) })
	writes := cmd.words[0].String() == "cat" && cmd.output != nil || hasWord(cmd.words, "tee") && !cmd.feeds
	if !writes || cmd.input == nil || cmd.inputExpanded || s.expanded || s.filledFirst || s.isGuide {
		return
	}

	for _, m := range wholeValueVariable.FindAllSubmatchIndex(cmd.input.Text, link.MaxFindings) {
		s.quoted[cmd.input.Place(m[2])] = true
	}
}

// checkQuotedVariables reports the first config of a link that has such a variable.
func (s *script) checkQuotedVariables(i *Item) {
	if len(s.quoted) == 0 || s.mayRewrite {
		return
	}

	for _, c := range i.Request.Configs {
		m := wholeValueVariable.FindStringSubmatchIndex(c.Value.Reveal())
		if m == nil {
			continue
		}
		if at := c.ValueOffset + link.Offset(m[2]); s.quoted[at] || s.quoted[at+1] { // JSON has a quotation mark before it
			s.addRest(codes.StrayArgument, at, "the end word of the here-document is in quotes, so its variables are sent as they are written",
				"Remove the quotes around the word after <<.")
			return
		}
	}
}

// mention matches $NAME, a line that ends with =NAME, a line that begins with "NAME =", and sed, which may replace a name.
var mention = regexp.MustCompile(`(?m)(\$)\{?(\w+)|(=)(\w+)$|^(?:export )?([A-Z_][A-Z0-9_]*) +(=)|(sed) `)

// mentions returns the first place of each match of [mention]. The search is slow, and most scripts don't need it.
func (s *script) mentions() map[string]link.Offset {
	if s.mentioned == nil {
		s.mentioned = map[string]link.Offset{}
		for _, m := range slices.Backward(mention.FindAllSubmatchIndex(s.disk.text, -1)) {
			s.mentioned[string(mention.Expand(nil, []byte("$1$2$3$4$5$6$7"), s.disk.text, m))] = link.OffsetAt(max(m[0], m[10]))
		}
	}
	return s.mentioned
}

// checkVariableNames reports the variables in a command and its links that lack their dollar sign, or whose assignment
// has a space. It reports each once.
func (s *script) checkVariableNames(args []*document.Fragment, items []Item) {
	for _, w := range args {
		s.checkVariableName(w.String(), w.From)
	}
	for i := range items {
		for k, id := range ids(items[i].Request) {
			s.checkVariableName(id, items[i].Offset(link.Pointer("/"+requestWords[k])))
		}
		for _, c := range items[i].Request.Configs {
			s.checkVariableName(c.Value.Reveal(), c.ValueOffset)
		}
	}
}

func (s *script) checkVariableName(value string, at link.Offset) {
	for _, m := range usedVariable.FindAllStringSubmatch(value, -1) {
		if s.assignments[m[1]] > 0 || s.filledFirst || !bytes.HasPrefix(s.disk.text, []byte("#!")) {
			continue
		}
		if line := s.mentions()[m[1]+"="]; line.IsValid() {
			delete(s.mentioned, m[1]+"=")
			s.addRest(codes.StrayArgument, line, "the line does not set "+shorten(m[1])+", because a space precedes the =",
				"Remove the spaces around the =.")
		}
	}

	name := strings.Trim(value, "{}")
	if !strings.Contains(name, "_") || strings.ToUpper(name) != name {
		return
	}
	isVariable := s.assignments[name] > 0 || !s.isGuide && s.mentions()["$"+name].IsValid()
	isMeant := s.mentions()["sed"].IsValid() || s.mentions()["="+name].IsValid()
	if isVariable && !isMeant {
		s.mentioned["="+name] = at
		s.addRest(codes.WrongReference, at, "the name of the variable "+shorten(name)+" is sent instead of its value",
			"Put $ before the name.")
	}
}

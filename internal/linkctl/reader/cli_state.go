package reader

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// follow records what a command changes for the next ones: variables, files and the folder.
func (s *script) follow(cmd *shellCommand) {
	s.budget.dollars.addCommand(cmd, s.assigned)
	if cmd.loopVariable != "" {
		s.set(cmd.loopVariable, nil)
		s.enterLoop(cmd)
	}
	if len(cmd.words) > 0 {
		s.assign(cmd)
		s.followValues(cmd)
		s.followBuiltin(cmd)
		s.followCall(cmd.name())
		s.history.addCommand(cmd)
		s.addQuotedVariables(cmd)
	}
	s.followFolder(cmd)
	s.writeFiles(cmd)
}

// followBuiltin records what a command changes without an assignment that shows it.
func (s *script) followBuiltin(cmd *shellCommand) {
	names := inputVariables(cmd.words)
	for _, name := range names {
		s.set(name, nil)
	}
	if len(names) == 1 && withoutAssignments(cmd.words)[0].String() == "read" { // read -r -d '' NAME <<EOF
		s.vars[names[0]] = cmd.input
		s.addSecret(names[0], cmd.input)
	}

	switch name, args := cmd.words[0].String(), cmd.words[1:]; {
	case name == "source", name == ".", name == "eval" && !creates([]byte(joinWords(args))) && slices.ContainsFunc(args, isSubstitution):
		s.certain = map[string]string{}
	case slices.Contains(declarers, name) && slices.ContainsFunc(args, isComputedName): // export $(cat east.env)
		s.certain = map[string]string{}
		s.turn(cmd.words[0].From)
	case name == "unset":
		for _, w := range args {
			name, _, _ := strings.Cut(w.String(), "[")
			s.set(name, nil)
		}
	case name == "shift", name == "set" && len(args) > 0 && args[0].String() == "--":
		s.shifts++
	}
	if switchesPlace.MatchString(joinWords(cmd.words[:min(len(cmd.words), maxWord)])) {
		s.switches++
	}
}

// isComputedName reports whether an argument of export or declare may stand for any variables.
func isComputedName(w *document.Fragment) bool {
	return !assignment.Match(w.Text) && bytes.ContainsAny(w.Text, "$`")
}

func isSubstitution(w *document.Fragment) bool { return inside(w) != nil }

func withoutAssignments(words []*document.Fragment) []*document.Fragment {
	for len(words) > 0 && assignment.Match(words[0].Text) {
		words = words[1:]
	}
	return words
}

// name returns the first word of a command that is no assignment, empty if there is none.
func (cmd *shellCommand) name() string {
	words := withoutAssignments(cmd.words)
	if len(words) == 0 {
		return ""
	}
	return words[0].String()
}

// flagsWithValue has the letters of the flags that take a value other than a name, for the builtins that read into variables.
var flagsWithValue = map[string]string{"read": "dinNptu", "mapfile": "dnOsuCc", "readarray": "dnOsuCc"}

// inputVariables returns the variables into which a builtin puts its input or its result.
func inputVariables(words []*document.Fragment) (names []string) {
	words = withoutAssignments(words)
	if len(words) == 0 {
		return nil
	}

	builtin, args := words[0].String(), words[1:]
	switch {
	case builtin == "printf" && len(args) > 1 && args[0].String() == "-v":
		return []string{args[1].String()}
	case builtin == "printf" && len(args) > 1 && bytes.HasPrefix(args[0].Text, []byte("-v")):
		return []string{args[0].String()[2:]}
	case builtin == "getopts" && len(args) > 1:
		return []string{args[1].String(), "OPTARG"}
	case flagsWithValue[builtin] == "":
		return nil
	}

	for i := 0; i < len(args); i++ {
		word := args[i].String()
		if variableName.MatchString(word) {
			names = append(names, word)
		} else if strings.HasPrefix(word, "-") && strings.IndexAny(word, flagsWithValue[builtin]) == len(word)-1 {
			i++
		}
	}
	if names == nil && builtin == "read" {
		return []string{"REPLY"}
	}
	return names
}

func (s *script) set(name string, value *document.Fragment) {
	s.change(slot{name: name})
	s.vars[name] = value
	s.assigned[name]++
	s.history.addAssignment(name, s.cmd)
	for i := range min(len(name), maxWord) {
		if name[i] == '_' && s.isUnknown[name[i:]] {
			s.addUnknown(&variableUses{named: []string{name}})
		}
	}
	if s.cmd != nil && s.cmd.runsLater {
		s.varsSetLater[name] = true
	}
	delete(s.certain, name)
}

// setCertain records the text of a variable's first assignment, unless it is long or a command computes it.
func (s *script) setCertain(name, text string) {
	if s.assigned[name] > 1 || len(text) > maxPath || strings.ContainsAny(variables.ReplaceAllString(text, ""), "$`") {
		return
	}
	if symbol := s.symbol(text); len(symbol) <= maxPath {
		s.certain[name] = symbol
	}
}

// survey records what holds for a whole text: the words that seem to set a variable, the unknown variables, and the
// functions and aliases.
func (s *script) survey(commands []*shellCommand) {
	bodies := map[string][]*shellCommand{}
	for _, cmd := range commands {
		if cmd.uses != nil {
			s.addUnknown(cmd.uses)
		}
		if cmd.function != "" {
			s.isDefined[cmd.function] = true
			bodies[cmd.function] = cmd.group
		} else if len(cmd.words) > 1 && cmd.words[0].String() == "alias" {
			name, _, _ := cmd.words[1].Cut('=')
			s.isDefined[name.String()] = true
		}

		s.surveyTargets(cmd)
		s.isCalled[cmd.name()] = s.isCalled[cmd.name()] || !cmd.isConditional
		s.assignments[cmd.loopVariable]++
		for _, name := range inputVariables(cmd.words) {
			s.assignments[name]++
		}
		for _, w := range cmd.words {
			if name := assignment.Find(w.Text); name != nil {
				s.assignments[string(bytes.TrimRight(name, "+="))]++
			}
		}
	}

	var reached []*shellCommand
	for _, cmd := range commands {
		if !cmd.runsLater {
			reached = append(reached, cmd)
		}
	}
	for i := 0; i < len(reached); i++ {
		if name := reached[i].name(); !reached[i].isConditional && !s.alwaysRuns[name] {
			s.alwaysRuns[name] = true
			reached = append(reached, bodies[name]...)
		}
	}
}

var declarers = []string{"export", "local", "readonly", "declare", "typeset"}

// assign records the variables that a command sets.
func (s *script) assign(cmd *shellCommand) {
	if name := variableOf(cmd.words[0]); name != "" && len(cmd.words) == 3 && cmd.words[1].String() == "=" { // in PowerShell
		s.set(name, nil)
		if !cmd.words[2].Plain {
			s.vars[name] = cmd.words[2]
			s.addSecret(name, cmd.words[2])
			s.setCertain(name, cmd.words[2].String())
		}
		return
	}
	for i, w := range cmd.words {
		before, value, sets := w.Cut('=')
		name, adds := strings.CutSuffix(before.String(), "+")
		array, _, isElement := strings.Cut(name, "[")
		switch {
		case sets && isElement && variableName.MatchString(array):
			s.set(array, nil)
			continue
		case i == 0 && slices.Contains(declarers, w.String()), i > 0 && !sets && bytes.HasPrefix(w.Text, []byte("-")):
			continue
		case !sets && slices.Contains(declarers, cmd.words[0].String()): // export A B=1
			continue
		case !sets || !variableName.MatchString(name):
			return
		}
		s.addSecret(name, value)
		s.save(slot{name: name}) // Join changes the old value
		if known := s.vars[name]; !adds {
			s.set(name, s.addressed(value))
			s.setCertain(name, value.String())
		} else if known != nil && len(known.Text) > 1 && known.Text[0] == '(' && bytes.HasPrefix(value.Text, []byte("(")) { // arrays
			n := len(known.Text) - 1
			if known = s.budget.take(known); known != nil {
				known = document.Join(document.Join(known.Sub(0, n), &document.Fragment{Text: []byte(" "), From: value.From}), value.Sub(1, len(value.Text)))
			}
			s.set(name, known)
		} else if known != nil {
			s.set(name, document.Join(known, value))
		} else {
			s.set(name, nil)
		}
	}
}

var (
	variableName = regexp.MustCompile(`^[A-Za-z0-9_]+$`)
	noBlanks     = regexp.MustCompile(`\S+`)
	arrayUse     = regexp.MustCompile(`^\$\{(\w+)\[[@*]\]\}$`)
	variables    = regexp.MustCompile(`\$(?:\{[A-Za-z_][A-Za-z0-9_]*\}|[A-Za-z_][A-Za-z0-9_]*)`)
)

// variableOf returns the name of the variable if a word is a single variable; otherwise it is empty.
func variableOf(w *document.Fragment) string {
	name, variable := strings.CutPrefix(w.String(), "$")
	if name = strings.TrimSuffix(strings.TrimPrefix(name, "{"), "}"); variable && variableName.MatchString(name) {
		return name
	}
	return ""
}

// expandWords returns the words of a command, with the tool and the flags that unquoted variables hold.
func (s *script) expandWords(words []*document.Fragment) (list []*document.Fragment) {
	for _, w := range words {
		if array := arrayUse.FindSubmatch(w.Text); array != nil {
			if value := s.budget.take(s.vars[string(array[1])]); bytes.HasPrefix([]byte(value.String()), []byte("(")) {
				commands, _ := parseShell(value.Sub(1, len(value.Text)-1))
				for _, line := range commands {
					list = append(list, line.words...)
					s.cmd.dollars = append(s.cmd.dollars, line.dollars...)
				}
				s.use(slot{name: string(array[1])})
				continue
			}
		}
		name := variableOf(w)
		value := s.vars[name]
		if name == "" || !w.Plain || s.budget.take(value) == nil {
			list = append(list, w)
			continue
		}
		held := []*document.Fragment{}
		for _, m := range noBlanks.FindAllIndex(value.Text, -1) {
			held = append(held, value.Sub(m[0], m[1]))
		}
		tool := slices.IndexFunc(held, isTool)
		if tool < 0 && !bytes.HasPrefix(value.Text, []byte("-")) {
			list = append(list, w)
			continue
		}
		if tool >= 0 { // the command gets the offset at which the variable is used
			held[tool] = &document.Fragment{Text: held[tool].Text, From: w.From}
		}
		s.use(slot{name: name})
		list = append(list, held...)
	}
	return list
}

func isTool(w *document.Fragment) bool { return toolFlags[toolOf(w)].byName != nil }

// expand returns the value of a variable or the output of a substitution, nil if it is unknown. It returns any other
// word unchanged.
func (s *script) expand(w *document.Fragment) *document.Fragment {
	for range maxShells {
		if name := variableOf(w); name != "" {
			if w = s.budget.take(s.vars[name]); w == nil || s.isUnknown[name] {
				return nil
			}
			s.use(slot{name: name})
		}
	}
	if inner := inside(w); inner != nil {
		var out *document.Fragment
		if commands, err := parseShell(inner); err == nil {
			for _, cmd := range commands {
				s.fillConstants(cmd)
			}
			out = s.outputsText(commands)
		}
		if out == nil {
			return nil
		}
		return out.Sub(0, len(bytes.TrimRight(out.Text, "\n")))
	}
	if len(w.Text) > 0 && strings.IndexByte("$`%", w.Text[0]) >= 0 { // never the beginning of JSON
		return nil
	}
	return w
}

// Patterns for references that stand for values or settings.
const reference = `(\$\{\w+(?::?[-+][^{}\n]*)?\}|\$\w+|\$\([^()\n]*\)|\$\(|\{\{)`

var (
	atBegin = regexp.MustCompile(`^` + reference)
	inPairs = regexp.MustCompile(`,` + reference)
	inLines = regexp.MustCompile(`(?m)^[ \t]*` + reference + `[ \t]*\r?$`)
)

// inJSON finds references like a pattern, but only outside the strings of JSON.
func inJSON(text []byte) (list [][]int) {
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			for i++; i < len(text) && text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
		case '$', '{':
			if m := atBegin.FindIndex(text[i:]); m != nil {
				list = append(list, []int{i, i + m[1], i, i + m[1]})
				i += m[1] - 1
			}
		}
	}
	return list
}

// filled returns a text with the values of references in it. It omits those that are unknown, and returns the first.
func (s *script) filled(t *document.Fragment, references [][]int) (full, unknown *document.Fragment) {
	full, at := &document.Fragment{From: t.From, File: t.File}, 0
	for _, m := range references {
		name := t.Sub(m[2], m[3])
		full.Append(t.Sub(at, m[2]))
		if value := s.expand(name); value != nil && name.Text[0] == '$' {
			full.Append(value)
		} else {
			unknown = cmp.Or(unknown, name)
		}
		at = m[3]
	}
	if at == 0 {
		return t, nil
	}
	full.Append(t.Sub(at, len(t.Text)))
	return full, unknown
}

// outputsText returns the output of several commands, nil if it is unknown.
func (s *script) outputsText(list []*shellCommand) (out *document.Fragment) {
	var print []*shellCommand
	for i := len(list) - 1; i >= 0; i -= 1 + len(list[i].group) {
		if !list[i].feeds && list[i].output == nil {
			print = append(print, list[i])
		}
	}
	for i, cmd := range slices.Backward(print) {
		text := s.outputText(cmd)
		switch {
		case text == nil:
			return nil
		case i == len(print)-1:
			out = text
		default:
			out = s.budget.take(document.Join(out, text))
		}
	}
	return out
}

// inputText returns the input of a command, nil if it is unknown.
func (s *script) inputText(cmd *shellCommand) *document.Fragment {
	switch {
	case cmd.input != nil && variableOf(cmd.input.Trim()) != "":
		return s.expand(cmd.input.Trim())
	case cmd.input != nil:
		return cmd.input
	case cmd.source != nil:
		return s.content(cmd.source)
	case cmd.pipedFrom != nil:
		return s.outputText(cmd.pipedFrom)
	case cmd.outer != nil:
		return s.inputText(cmd.outer)
	}
	return nil
}

// outputText returns the output of a command, nil if it is unknown.
func (s *script) outputText(cmd *shellCommand) *document.Fragment {
	s.nested++
	defer func() { s.nested-- }()
	switch {
	case s.nested > maxShells+1 || cmd.branches:
		return nil
	case len(cmd.group) > 0:
		return s.outputsText(cmd.group)
	}
	if len(cmd.words) == 0 { // $(<file), or > file, which empties it
		if cmd.source != nil {
			return s.content(cmd.source)
		}
		return &document.Fragment{}
	}
	words := cmd.words
	if slices.Contains(runners, words[0].String()) { // docker exec -i broker cat
		words = words[max(slices.IndexFunc(words, func(w *document.Fragment) bool { return slices.Contains(printers, w.String()) }), 0):]
	}
	switch name, args := words[0].String(), words[1:]; {
	case name == "cat" && len(args) == 1 && args[0].String() != "-":
		return s.content(args[0])
	case name == "cat" && len(args) < 2, name == "tee":
		return s.inputText(cmd)
	case name == "envsubst":
		text := s.inputText(cmd)
		s.budget.dollars.addSubstituted(text, args)
		return text
	case name == "echo":
		return s.echoText(words[0].From, args)
	case name == "printf" && len(args) > 0:
		return s.printfText(unescapedText(args[0]), args[1:])
	}
	return nil
}

// printers are the programs whose output this package can compute.
var printers = []string{"cat", "tee", "envsubst", "echo", "printf"}

// echoText returns the output of echo, nil if it is unknown.
func (s *script) echoText(at link.Offset, args []*document.Fragment) *document.Fragment {
	if s.mayBeBatch && slices.ContainsFunc(args, func(w *document.Fragment) bool { return !w.Plain }) {
		return nil
	}

	flags := ""
	for ; len(args) > 0 && slices.Contains([]string{"-e", "-n", "-en", "-ne"}, args[0].String()); args = args[1:] {
		flags += args[0].String()
	}
	format := &document.Fragment{From: at}
	format.Write(strings.TrimSuffix(strings.Repeat("%s ", len(args)), " "), at)
	if !strings.Contains(flags, "n") {
		format.Add('\n', at)
	}
	out := s.printfText(format, args)
	if out != nil && strings.Contains(flags, "e") {
		out = unescapedText(out)
	}
	return out
}

// printfText returns the output of printf, nil if it is unknown or has another conversion than %s. Variables without a
// value stay, as in a here-document.
func (s *script) printfText(format *document.Fragment, args []*document.Fragment) *document.Fragment {
	out := &document.Fragment{From: format.From}
	for more := true; more; {
		more = false
		for i := 0; i < len(format.Text); i++ {
			if format.Text[i] != '%' {
				out.Add(format.Text[i], format.Place(i))
				continue
			}
			if i++; i == len(format.Text) || format.Text[i] != 's' {
				return nil
			}
			if len(args) > 0 {
				value := s.expand(args[0])
				if value == nil && variableOf(args[0]) == "" {
					return nil
				}
				out.Append(cmp.Or(value, args[0]))
				args = args[1:]
				more = len(args) > 0
			}
		}
	}
	return out
}

// unescapedText replaces the escape sequences that occur in settings.
func unescapedText(t *document.Fragment) *document.Fragment {
	return t.Unescaped('\\', `nt\`, "\n\t\\")
}

// runners are commands that run another command, or copy files for one.
var runners = append(strings.Fields("docker podman nerdctl docker-compose kubectl oc helm sudo env time exec nohup command ssh timeout xargs watch winpty cat cp mv tee cd"), shells...)

package reader

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// A constant is a variable that a script sets once, to plain text. The first reading of a file finds out what happens
// to its variables, and a second one, for [File.Filled], puts the values of the constants in the places of their uses.

// variableHistory is what the first reading has found out about the variables of a file.
type variableHistory struct {
	// setAt has the offset of the command that sets each variable, or 0 if several do.
	setAt map[string]link.Offset
	// imports are the offsets of the commands that may set any variable, such as source, and deferred those of the
	// commands in functions and loops. Both are sorted for the second reading.
	imports, deferred []link.Offset
	// importsLater is set if a function or a loop has such a command.
	importsLater bool
}

// offset returns the offset of the first word, 0 if there is none.
func (cmd *shellCommand) offset() link.Offset {
	if cmd == nil || len(cmd.words) == 0 {
		return 0
	}
	return cmd.words[0].From
}

func (h *variableHistory) addAssignment(name string, cmd *shellCommand) {
	if h.setAt == nil {
		h.setAt = map[string]link.Offset{}
	}
	at := cmd.offset()
	if first, again := h.setAt[name]; again && first != at { // a text may be read twice
		at = 0
	}
	h.setAt[name] = at
}

// addCommand records whether a command may set variables that it does not name, and whether it runs later.
func (h *variableHistory) addCommand(cmd *shellCommand) {
	if cmd.runsLater && h.setAt != nil {
		h.deferred = append(h.deferred, cmd.offset())
	}

	name, args := cmd.words[0].String(), cmd.words[1:]
	evaluates := name == "eval" && !creates([]byte(joinWords(args)))
	if name == "source" || name == "." || evaluates || slices.Contains(declarers, name) && slices.ContainsFunc(args, isComputedName) {
		h.imports = append(h.imports, cmd.offset())
		h.importsLater = h.importsLater || cmd.runsLater
	}
}

// changesVariables matches the other ways to change a variable, with one or several names: ${A:=x}, ((A++)), A[1]=x, unset A B
// and declare -n B=A.
var changesVariables = regexp.MustCompile(`\$\{(\w+):?=|\b(\w+)(?:\+\+|--[\s)]|\[[^\]\n]*\]\+?=|[ \t]*[-+*/]=)|(?:\+\+|\(\(|\blet[ \t])[ \t"'-]*(\w+)|` +
	`\bunset((?:[ \t]+[\w"'-]+)+)|-n[ \t]+\w+=["']?(\w+)`)

// constants is the state of the second reading.
type constants struct {
	*variableHistory
	// changed has the variables that [changesVariables] matches.
	changed map[string]bool
	known   map[string]*constant
	// uses are the places at which a value was filled in, and size is the length of all these values.
	uses []constantUse
	size int
}

// constant is a value with the offset at which the script sets it. It holds from one offset up to another.
type constant struct {
	value           string
	at, from, until link.Offset
}

// constantUse is a reference to a constant, with its offset and its length.
type constantUse struct {
	*constant
	at     link.Offset
	length int
}

// newConstants returns the state for the second reading of a file.
func newConstants(history *variableHistory, data []byte) *constants {
	c := &constants{variableHistory: history, changed: map[string]bool{}, known: map[string]*constant{}}
	for _, m := range changesVariables.FindAllSubmatch(data, -1) {
		for name := range strings.FieldsSeq(string(bytes.Join(m[1:], []byte(" ")))) {
			c.changed[strings.Trim(name, `"'`)] = true
		}
	}
	return c
}

// plainAssignments returns the variables that a command sets and their values, none if it does anything else.
func (s *script) plainAssignments(cmd *shellCommand) (names []string, values []*document.Fragment) {
	words := cmd.words
	if name := variableOf(words[0]); name != "" && len(words) == 3 && words[1].String() == "=" && !words[2].Plain {
		// The blocks of PowerShell are not parsed, so only a line without indentation is known to be outside them.
		at := min(max(words[0].From.Index(), 0), len(s.disk.text))
		if before := s.disk.text[max(at-maxPath, 0):at]; (at == 0 || before[len(before)-1] == '\n') && !hasParameters.Match(before) {
			return []string{name}, words[2:]
		}
	}

	declares := slices.Contains(declarers, words[0].String())
	if declares {
		words = words[1:]
	}
	for _, w := range words {
		name, value, sets := w.Cut('=')
		switch {
		case declares && !sets && keepsValue.Match(w.Text):
		case !sets || !variableName.Match(name.Text):
			return nil, nil
		default:
			names, values = append(names, name.String()), append(values, value)
		}
	}
	return names, values
}

var (
	// keepsValue matches an argument of export or declare that changes no value.
	keepsValue = regexp.MustCompile(`^(?:-[rxg]+|\w+)$`)
	// hasParameters matches a script of PowerShell up to a place among its parameters.
	hasParameters = regexp.MustCompile(`(?i)\bparam\s*\([^)]*$`)
)

// addConstants records the constants that a command sets. They hold at most up to an offset.
func (s *script) addConstants(cmd *shellCommand, until link.Offset) {
	c := s.constants
	if c == nil || len(cmd.words) == 0 {
		return
	}

	from := cmd.offset()
	until = min(until, cmp.Or(cmd.until, until))
	if next := firstAfter(c.imports, from); next.IsValid() && next < until { // a function before it may be called after it
		until = min(next, cmp.Or(firstAfter(c.deferred, from), next))
	}

	names, values := s.plainAssignments(cmd)
	for i, name := range names {
		if value := values[i]; c.setAt[name] == from && !c.changed[name] && isPlainText(value.String()) {
			c.known[name] = &constant{value.String(), value.From, value.Place(len(value.Text) - 1), until}
		}
	}
}

// firstAfter returns the first of some sorted offsets that is greater than one, 0 if there is none.
func firstAfter(sorted []link.Offset, at link.Offset) link.Offset {
	if i, _ := slices.BinarySearch(sorted, at+1); i < len(sorted) {
		return sorted[i]
	}
	return 0
}

// isPlainText reports whether a value is final. An empty one is usually there to be filled in.
func isPlainText(value string) bool {
	return value != "" && !strings.ContainsAny(value[:1], "(~") && !strings.ContainsAny(value, "$`") && !text.Unresolved(value)
}

// constantReference matches a reference that has the value of its variable, if that is not empty.
var constantReference = regexp.MustCompile(`^\$(?:(\w+)|\{(\w+)(?::?[-?][^{}]*)?\})$`)

// fillConstants replaces the references to constants in the words and the input of a command.
func (s *script) fillConstants(cmd *shellCommand) {
	if s.constants == nil || len(s.constants.known) == 0 {
		return
	}

	references := map[link.Offset]string{}
	for _, d := range cmd.dollars {
		if d.origin == fromShell {
			references[d.at] = d.text
		}
	}
	var before *document.Fragment
	for i, w := range cmd.words {
		cmd.words[i] = s.withConstants(w, before, references)
		before = w
	}
	if cmd.input != nil {
		cmd.input = s.withConstants(cmd.input, nil, references)
	}
}

// withConstants returns a text with values in place of those references that lead to constants. All bytes of a value get
// the offset of the reference. Before is the word before the text, if any.
func (s *script) withConstants(t, before *document.Fragment, references map[link.Offset]string) *document.Fragment {
	c, done := s.constants, 0
	full := &document.Fragment{From: t.From, Plain: t.Plain, SingleQuoted: t.SingleQuoted, Literal: t.Literal}
	for i := upTo(t.Text, 0, '$'); i < len(t.Text); i = upTo(t.Text, i+1, '$') {
		at := t.Place(i)
		m := constantReference.FindStringSubmatch(references[at])
		if m == nil || !bytes.HasPrefix(t.Text[i:], []byte(m[0])) {
			continue
		}

		name := m[1] + m[2]
		known := c.known[name]
		switch {
		case known == nil || at <= known.from || at >= known.until || known.at < s.shellBegin || c.size+len(known.value) > maxUsed:
		case t.Plain && strings.ContainsAny(known.value, document.Blanks) && !assignment.Match(t.Text): // the shell splits it
		case secretName.MatchString(name) && !needsSecret(before, t.Text[:i]):
		default:
			full.Append(t.Sub(done, i))
			full.Write(known.value, at)
			done = i + len(m[0])

			c.size += len(known.value)
			c.uses = append(c.uses, constantUse{known, at, len(m[0])})
			if i == 0 { // a value may have the offset of its quotation mark
				c.uses = append(c.uses, constantUse{known, t.From, 0})
			} else if sign := t.Text[i-1]; sign == '"' || sign == '\'' {
				c.uses = append(c.uses, constantUse{known, t.Place(i - 1), 0})
			}
		}
	}
	if done == 0 {
		return t
	}
	full.Append(t.Sub(done, len(t.Text)))
	return full
}

var (
	// secretName matches the name of a variable that probably has a secret.
	secretName = regexp.MustCompile(`(?i)(?:secret|pass(?:word|wd|phrase)?|pwd?|token|jaas|credentials?|private_?key)(?:_?(?:config|key|value|\d+))?$`)
	// beforeSecret matches a text that ends where a secret belongs.
	beforeSecret = regexp.MustCompile(`(?i)(?:password|secret|jaas(?:.config)?|keystore\.key)(?:",\s*"value")?[\s"'\\=:]*$`)
)

// needsSecret reports whether a secret belongs after a word and the beginning of the next. A message may quote any other
// value, so a secret is not filled in there.
func needsSecret(word *document.Fragment, next []byte) bool {
	const enough = 100
	end := word.String() + " " + string(next[max(len(next)-enough, 0):])
	return beforeSecret.MatchString(end[max(len(end)-enough, 0):])
}

// addOrigins records the assignments as the origins of the values in a file that was read with its constants. A config
// with several constants has none.
func (c *constants) addOrigins(f *File) {
	slices.SortStableFunc(c.uses, func(a, b constantUse) int { return cmp.Compare(a.at, b.at) })
	c.uses = slices.CompactFunc(c.uses, func(a, b constantUse) bool { return a.at == b.at })
	f.assignments = map[inCommand]link.Offset{}
	for _, use := range c.uses {
		f.assignments[inCommand{at: use.at}] = use.constant.at
	}

	for i := range f.Items {
		for _, config := range f.Items[i].Request.Configs {
			f.assignments[inCommand{at: config.ValueOffset, key: config.Name}] = c.onlyIn(config.Value.Reveal(), config.ValueOffset)
		}
	}
}

// onlyIn returns the offset of the only constant in a value that begins at an offset, 0 if it has none or several.
func (c *constants) onlyIn(value string, at link.Offset) (only link.Offset) {
	first, _ := slices.BinarySearchFunc(c.uses, at, func(use constantUse, at link.Offset) int { return cmp.Compare(use.at, at) })
	end := at + link.Offset(len(value))
	for _, use := range c.uses[first:] {
		switch {
		case use.at >= end || !strings.Contains(value, use.value):
			return only
		case only.IsValid() && only != use.constant.at:
			return 0
		case use.length > 0:
			end += link.Offset(use.length - len(use.value))
		}
		only = use.constant.at
	}
	return only
}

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

// A constant is a variable that a script sets once, to plain text, and otherwise only reads: see
// [variableUses]. The first reading of a file finds the constants, and a second one, for [File.Filled],
// puts their values in the places of their uses.

// variableHistory is what the first reading has found out about the variables of a file.
type variableHistory struct {
	// setAt has the offset of the command that sets each variable, or 0 if it is no constant.
	setAt map[string]link.Offset
	// imports are the offsets of the commands that may set any variable, such as source, and deferred those of the
	// commands in functions and loops. Both are sorted for the second reading.
	imports, deferred []link.Offset
	// importsLater is set if a function or a loop has such a command, and sources if one of them runs a file.
	importsLater, sources bool
	// values are the plain texts that commands assign.
	values []Span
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
		h.sources = h.sources || name == "source" || name == "."
		h.importsLater = h.importsLater || cmd.runsLater
	}
}

// constants is the state of the second reading.
type constants struct {
	*variableHistory
	// separators has the characters at which the shell may split a value.
	separators string
	known      map[string]*constant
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
	if len(cmd.words) == 0 {
		return
	}
	names, values := s.plainAssignments(cmd)
	c := s.constants
	if c == nil {
		for _, value := range values {
			if isPlainText(value.String()) {
				s.history.values = append(s.history.values, Span{value.From.Index(), value.Place(len(value.Text)-1).Index() + 1})
			}
		}
		return
	}

	from := cmd.offset()
	until = min(until, cmp.Or(cmd.until, until))
	if next := firstAfter(c.imports, from); next.IsValid() && next < until { // a function before it may be called after it
		until = min(next, cmp.Or(firstAfter(c.deferred, from), next))
	}

	for i, name := range names {
		if name == "IFS" {
			c.separators = document.Blanks + values[i].String()
		}
		if value := values[i]; c.setAt[name] == from && isPlainText(value.String()) {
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

// filePattern matches a value that the shell replaces by names of files, unless it is quoted. An address, a setting or JSON
// can have the same signs, but no file is named so.
var filePattern = regexp.MustCompile(`^[^=:"]*(?:[*?]|\[[^=:"]+\])[^=:"]*$`)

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
	for i, w := range cmd.words {
		cmd.words[i] = s.withConstants(w, references)
	}
	if cmd.input != nil {
		cmd.input = s.withConstants(cmd.input, references)
	}
}

// withConstants returns a text with values in place of those references that lead to constants. All bytes of a value get
// the offset of the reference.
func (s *script) withConstants(t *document.Fragment, references map[link.Offset]string) *document.Fragment {
	c, done := s.constants, 0
	full := &document.Fragment{From: t.From, Plain: t.Plain, SingleQuoted: t.SingleQuoted, Literal: t.Literal}
	for i := upTo(t.Text, 0, '$'); i < len(t.Text); i = upTo(t.Text, i+1, '$') {
		at := t.Place(i)
		m := constantReference.FindStringSubmatch(references[at])
		if m == nil || !bytes.HasPrefix(t.Text[i:], []byte(m[0])) {
			continue
		}

		known := c.known[m[1]+m[2]]
		switch {
		case known == nil || at <= known.from || at >= known.until || known.at < s.shellBegin:
		case t.Plain && strings.ContainsAny(known.value, c.separators) && !assignment.Match(t.Text): // the shell splits it
		case t.Plain && filePattern.MatchString(known.value) && !bytes.ContainsAny(t.Text[:min(i, maxPath)], "=:\n"): // the shell expands it
		case c.size+len(known.value) > maxUsed:
			s.addLimit(known.at, "the constants expand to more than 1 MiB, so some uses of this one were not read")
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

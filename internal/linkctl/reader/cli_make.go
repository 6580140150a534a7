package reader

import (
	"bytes"
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// makeRule is a rule of a makefile. Only the recipes of its prerequisites certainly run before its own.
//
// So a file that a recipe changes is wholly known in that recipe, and in the rules below that have it as a prerequisite,
// unless a prerequisite further below changes it. Prerequisites are taken to run in the order of their rules. $(MAKE) and
// macros are not followed: after one, a file that another rule or a macro changes is not wholly known.
type makeRule struct {
	from, to      link.Offset
	prerequisites []string
	// mayChange has the last elements of the paths in the lines of its recipe that change a file.
	mayChange map[string]bool
}

// makefile has the rules of a makefile in order, and by their targets.
type makefile struct {
	rules    []*makeRule
	byTarget map[string][]*makeRule
	// targets has the keys of byTarget in order.
	targets []string
	// lastRewrite has, by the last element of a path, the offset of the last rule that may replace or edit the file.
	lastRewrite map[string]link.Offset
	// changers counts the rules that may change a file, and changedByMacro has the files that a variable or a function of make
	// may change, both by the last element of the path.
	changers       map[string]int
	changedByMacro map[string]bool
	// makeAt and macroAt are the offsets of the last commands so far that run make, and that make computes.
	makeAt, macroAt link.Offset
}

var (
	// ruleOrRecipe matches the targets and the prerequisites of a rule, or a line that is continued or part of a recipe.
	ruleOrRecipe = regexp.MustCompile(`(?m)^(?:([^\s:=#][^:=#\n]*):+([^:=\n](?:\\\r?\n|.)*)?|(?:\t|.*\\\r?\n)(?:\\\r?\n|.)*)$`)
	changesFile  = regexp.MustCompile(`[^2>]>>?[^&]|\b(?:tee|cp|mv|rm|(?:sed|perl|yq) .*-i)\b`)
	rewritesFile = regexp.MustCompile(`[^2>]>[^&>]|\b(?:tee|cp|mv|(?:sed|perl|yq) .*-i)\b`)
	// macro matches the definition of a variable, or a line of a recipe that begins with a function of make.
	macro    = regexp.MustCompile(`(?m)^(?:define\s(?s:.*?)(?:^endef|\z)|(?:[\w-]+ *[:?+]?=|\t[@+-]*\$\(\w+ )(?:\\\r?\n|.)*)`)
	pathWord = regexp.MustCompile(`[^\s"'<>|;&]+`)
)

func hasRecipes(text []byte) bool { return bytes.Contains(text, []byte("\n\t")) && target.Match(text) }

func looksLikeMakefile(text []byte) bool {
	return hasRecipes(text) && !bytes.HasPrefix(text, []byte("#!"))
}

// readMakefile reads the commands of a makefile. It has no constants, because an argument of make overrides a variable.
func (s *script) readMakefile(text *document.Fragment, runs bool) {
	m, constants := &makefile{byTarget: map[string][]*makeRule{}, lastRewrite: map[string]link.Offset{}}, s.constants
	m.changers, m.changedByMacro = map[string]int{}, filesOfMacros(text.Text)
	for _, at := range ruleOrRecipe.FindAllSubmatchIndex(text.Text, maxCommands) {
		line := text.Text[at[0]:at[1]]
		if at[2] >= 0 {
			prerequisites, _, _ := strings.Cut(string(text.Text[at[3]:at[1]]), "#")
			r := &makeRule{from: text.Place(at[0]), prerequisites: strings.Fields(strings.TrimLeft(prerequisites, ":")), mayChange: map[string]bool{}}
			m.rules = append(m.rules, r)
			for name := range strings.FieldsSeq(string(text.Text[at[2]:at[3]])) {
				m.byTarget[name] = append(m.byTarget[name], r)
			}
		} else if line[0] != '\t' || m.rules == nil {
			continue
		}

		r := m.rules[len(m.rules)-1]
		r.to = text.Place(at[1] - 1)
		if changesFile.Match(line) {
			rewrites := rewritesFile.Match(line)
			for _, word := range pathWord.FindAll(line, -1) {
				name := path.Base(string(word))
				if !r.mayChange[name] {
					m.changers[name]++
				}
				r.mayChange[name] = true
				if rewrites {
					m.lastRewrite[name] = r.from
				}
			}
		}
	}

	m.targets = slices.Sorted(maps.Keys(m.byTarget))
	for _, definition := range makeVariable.FindAllSubmatch(text.Text, maxCommands) {
		s.showValue(string(definition[1]), string(bytes.TrimSpace(definition[2])))
	}

	s.makefile, s.constants, s.filledFirst = m, nil, true
	s.read(s.unescaped(text), 0, runs)
	s.makefile, s.constants, s.filledFirst = nil, constants, false
}

// filesOfMacros returns [makefile.changedByMacro] for the text of a makefile.
func filesOfMacros(text []byte) map[string]bool {
	names := map[string]bool{}
	for _, body := range macro.FindAll(text, maxCommands) {
		if !changesFile.Match(body) {
			continue
		}
		for _, word := range pathWord.FindAll(body, -1) {
			name, _, _ := strings.Cut(path.Base(string(word)), ",")
			names[strings.TrimRight(name, ")")] = true
		}
	}
	return names
}

// skip records a command that may run other lines of the makefile.
func (m *makefile) skip(command *document.Fragment) {
	switch name := strings.TrimLeft(command.String(), "@+-"); {
	case name == "make", name == "$(MAKE)", name == "${MAKE}":
		m.makeAt = command.From
	case strings.HasPrefix(name, "$"):
		m.macroAt = command.From
	}
}

// mayHaveChanged reports whether such a command may have changed a file since an offset. Writer may be nil.
func (m *makefile) mayHaveChanged(file string, since link.Offset, writer *makeRule) bool {
	name := path.Base(file)
	others := m.changers[name]
	if writer != nil && writer.mayChange[name] {
		others--
	}
	return m.makeAt > since && others > 0 || m.macroAt > since && m.changedByMacro[strings.TrimRight(name, ")")]
}

// ruleAt returns the rule that contains an offset, nil if there is none.
func (m *makefile) ruleAt(at link.Offset) *makeRule {
	i, _ := slices.BinarySearchFunc(m.rules, at, func(r *makeRule, at link.Offset) int { return cmp.Compare(r.to, at) })
	if i == len(m.rules) || at < m.rules[i].from {
		return nil
	}
	return m.rules[i]
}

// otherTarget stands for the rules that make a file unknown.
var otherTarget = &branch{}

// maxPrerequisites is how many prerequisites of a rule are followed, with theirs.
const maxPrerequisites = 200

// dependsOnTargets reports whether the file in a word may differ from what was read above it: the last change is by a rule
// that need not run, or a prerequisite below, a macro or $(MAKE) may change it. Name is the path of the file.
func (s *script) dependsOnTargets(w *document.Fragment, name string) bool {
	m := s.makefile
	if m == nil {
		return false
	}
	user, writer := m.ruleAt(s.cmd.offset()), m.ruleAt(s.writtenAt[name])
	if since := s.writtenAt[name]; m.mayHaveChanged(name, since, writer) || m.mayHaveChanged(w.String(), since, writer) {
		return true
	}
	if user == nil || user == writer {
		return false
	}

	run, followed := []*makeRule{user}, 0
	for i := 0; i < len(run); i++ {
		if r := run[i]; r.from > user.to && (r.mayChange[path.Base(name)] || r.mayChange[path.Base(w.String())]) {
			return true
		}
		for _, prerequisite := range run[i].prerequisites {
			followed += 1 + len(m.byTarget[prerequisite])
			if followed > maxPrerequisites {
				return true
			}
			for _, r := range m.byTarget[prerequisite] {
				if !slices.Contains(run, r) {
					run = append(run, r)
				}
			}
		}
	}
	return writer != nil && !slices.Contains(run, writer)
}

// linesOfFirstTarget returns the lines of a file that the rule which creates it has written, if other rules only append to
// it. Otherwise it returns nil. Name is the path of the file in the word.
func (s *script) linesOfFirstTarget(w *document.Fragment, name string) *document.Fragment {
	m := s.makefile
	lastRewrite := max(m.lastRewrite[path.Base(name)], m.lastRewrite[path.Base(w.String())])
	if s.rewrites[name] != 1 || lastRewrite > s.cmd.offset() {
		return nil
	}
	text := s.budget.take(s.keep(s.files[name]))
	if text == nil {
		return nil
	}
	creator := m.ruleAt(text.From)
	return selectLines(text, func(line *document.Fragment) bool { return m.ruleAt(line.From) == creator })
}

package reader

import (
	"bytes"
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// A command in a function or a loop is one definition. This file reads it again for each call or round, for
// [Item.Instances].

// repetitions is what a script has shown so far about its functions and loops.
type repetitions struct {
	// functions has the group of each function that creates links.
	functions map[string]*shellCommand
	// itemOf has the index of the link that a command in a function or a loop creates.
	itemOf map[*shellCommand]int
	// varsSetLater and filesWrittenLater have what such commands change. At a call, their values are unknown.
	varsSetLater, filesWrittenLater map[string]bool
}

func newRepetitions() repetitions {
	return repetitions{map[string]*shellCommand{}, map[*shellCommand]int{}, map[string]bool{}, map[string]bool{}}
}

// followRepetition records a function, or adds the instances of a call or a loop that is in no other function or loop.
func (s *script) followRepetition(cmd *shellCommand) {
	createsLink := func(cmd *shellCommand) bool { _, found := s.itemOf[cmd]; return found }
	switch {
	case cmd.runsLater:
	case cmd.function != "":
		delete(s.functions, cmd.function)
		if slices.ContainsFunc(cmd.group, createsLink) {
			s.functions[cmd.function] = cmd
		}
	case len(cmd.loopWords) > 0 && slices.ContainsFunc(cmd.group, createsLink):
		words := s.loopWords(cmd)
		for _, w := range words[:min(len(words), maxInstances+1)] {
			s.addSecret(cmd.group[0].loopVariable, w)
			s.addInstances(cmd.group[1:], cmd, bindings{cmd.group[0].loopVariable: w}) // the first has the words of the loop
		}
	case len(cmd.words) > 0 && s.functions[cmd.words[0].String()] != nil:
		arguments := bindings{}
		arguments.setArguments(cmd.words[1:])
		function := s.functions[cmd.words[0].String()]
		s.addInstances(function.group, function, arguments)
	}
}

// loopWords returns the words of a for loop, with the elements of the arrays that the script sets once.
func (s *script) loopWords(loop *shellCommand) (words []*document.Fragment) {
	for _, w := range loop.loopWords {
		if array := arrayUse.FindSubmatch(w.Text); array != nil && s.isConstantArray(string(array[1])) {
			words = append(words, s.expandWords([]*document.Fragment{w})...)
		} else {
			words = append(words, w)
		}
	}
	return words
}

// isConstantArray reports whether nothing but one assignment can have set the elements of an array.
func (s *script) isConstantArray(name string) bool {
	return s.assignments[name] == 1 && len(s.history.imports) == 0 && !s.isUnknown[name] && !containsOneOf(s.disk.text, "unset")
}

// jumps are the commands after which the next ones may not run, or have other values than the script shows.
var jumps = strings.Fields("return break continue exit shift eval source .")

// isStraight reports whether a command always runs, and is followed by the next one.
func (cmd *shellCommand) isStraight() bool {
	return !cmd.branches && cmd.turns == nil && (len(cmd.words) == 0 || !slices.Contains(jumps, cmd.words[0].String()))
}

// addInstances reads the commands of a function or a loop with the values of one call or round, except unknown ones.
func (s *script) addInstances(body []*shellCommand, whole *shellCommand, values bindings) {
	budget := s.forInstances()
	defer func(at link.Offset) {
		if budget.spent() {
			s.addLimit(at, tooManyInstances)
		}
	}(body[0].offset())
	if !budget.use(perEntry*(len(body)+len(s.assignments)+len(s.vars)+len(s.files))) || s.assigned["IFS"] > 0 ||
		slices.ContainsFunc(body, func(cmd *shellCommand) bool { return !cmd.isStraight() }) {
		return
	}

	isUnknown, uses := map[string]bool{}, cmp.Or(whole.uses, &variableUses{})
	for _, name := range slices.Concat(uses.named, uses.compared) {
		isUnknown[name] = true
	}

	run := s.fork(budget)
	copies := map[*shellCommand]*shellCommand{}
	for _, written := range body {
		maps.DeleteFunc(values, func(name string, _ *document.Fragment) bool {
			return isUnknown[name] || s.isCompared[inFunction(whole.function, name)] ||
				isArgument(name) && s.isCompared[inFunction(whole.function, allArguments)]
		})
		cmd := values.fill(written, budget)
		copies[written] = cmd
		cmd.pipedFrom, cmd.group = copies[written.pipedFrom], nil
		for _, inner := range written.group {
			cmd.group = append(cmd.group, copies[inner])
		}

		before := len(run.items)
		run.cmd, run.guessed, run.guessedFile = cmd, false, ""
		run.enter(cmd.enters...)
		run.follow(cmd)
		if len(cmd.words) > 0 {
			values.follow(cmd, len(run.entered) > 1)
			run.command(cmd, 0)
		}
		run.leaveAfter(written, 0)
		if budget.spent() {
			return
		}
		if i, found := s.itemOf[written]; found && len(run.items) == before+1 && len(s.items[i].instances) <= maxInstances {
			if s.followsDirective(written) {
				run.items[before].markTemplate(s.directiveAt)
			}
			s.items[i].instances = append(s.items[i].instances, s.asInstance(run.items[before], len(s.items[i].instances)))
		}
	}
}

// asInstance moves an item to the current call, and numbers a name that may have another value in each instance.
func (s *script) asInstance(item Item, number int) Item {
	if len(s.cmd.words) > 0 {
		item.Start = s.cmd.words[0].From
	}
	isSetLater := func(v string) bool { return s.varsSetLater[strings.Trim(v, "${}")] }
	if changingValue.MatchString(item.Name) || slices.ContainsFunc(variables.FindAllString(item.Name, -1), isSetLater) {
		item.Name += "#" + strconv.Itoa(number)
		item.context.Name = ""
	}
	return item
}

// fork returns a copy of the script's state that has its own results, and lacks what functions and loops may have changed.
func (s *script) fork(b *budget) *script {
	run := newScript(&found{budget: b, settings: map[string]bool{}})
	run.mentioned = map[string]link.Offset{} // names are checked where the commands are written
	run.isDefined, run.isUnknown = s.isDefined, s.isUnknown
	run.files = maps.Clone(s.files)
	run.open = maps.Clone(s.open)
	run.onlyPassed = maps.Clone(s.onlyPassed)
	run.rewrites = maps.Clone(s.rewrites)
	run.writtenAt = maps.Clone(s.writtenAt)
	run.vars = maps.Clone(s.vars)
	run.assigned = maps.Clone(s.assigned)
	run.certain = maps.Clone(s.certain)
	run.assignments = maps.Clone(s.assignments)
	run.runner = s.runner
	run.logins = s.logins
	run.switches = s.switches
	run.whereabouts = s.whereabouts
	run.writes = maps.Clone(s.writes)
	run.copies = maps.Clone(s.copies)
	for name, paths := range s.written {
		run.written[name] = slices.Clip(paths)
	}

	for name := range s.varsSetLater {
		run.set(name, nil)
	}
	for name := range s.filesWrittenLater {
		run.files[name] = nil
		delete(run.copies, name)
	}
	return run
}

// bindings has the values of the arguments and variables of one call or round.
type bindings map[string]*document.Fragment

// setArguments sets $1 to $9, up to a word that may be several.
func (b bindings) setArguments(words []*document.Fragment) {
	if i := slices.IndexFunc(words, func(w *document.Fragment) bool { return severalWords.Match(w.Text) }); i >= 0 {
		words = words[:i]
	}
	for i := range 9 {
		delete(b, strconv.Itoa(i+1))
		if i < len(words) {
			b[strconv.Itoa(i+1)] = words[i]
		}
	}
}

// follow records what a command changes. InBranch says that it may be skipped.
func (b bindings) follow(cmd *shellCommand, inBranch bool) {
	if len(cmd.words) > 1 && cmd.words[0].String() == "set" && cmd.words[1].String() == "--" {
		b.setArguments(cmd.words[2:])
	}
	for _, name := range inputVariables(cmd.words) {
		delete(b, name)
	}

	words := cmd.words
	if slices.Contains(declarers, words[0].String()) {
		words = words[1:]
	}
	onlyAssigns := !slices.ContainsFunc(words, func(w *document.Fragment) bool { return !assignment.Match(w.Text) })
	for _, w := range words {
		if !assignment.Match(w.Text) {
			continue
		}
		before, value, _ := w.Cut('=')
		name, adds := strings.CutSuffix(before.String(), "+")
		delete(b, name)
		if onlyAssigns && !adds && !inBranch && !bytes.ContainsAny(value.Text, "(`") {
			b[name] = value
		}
	}
}

// fill returns a copy of a command with the values in its words, files and input.
func (b bindings) fill(written *shellCommand, budget *budget) *shellCommand {
	cmd := *written
	cmd.output, cmd.source, cmd.words = b.fillText(cmd.output, budget), b.fillText(cmd.source, budget), nil
	if cmd.inputExpanded {
		cmd.input = b.fillText(cmd.input, budget)
	}

	for _, w := range written.words {
		filled := b.fillText(w, budget)
		if w.Plain && filePattern.Match(filled.Text) {
			filled = w
		}
		if filled == w || !w.Plain || variableOf(w) == "" || bytes.ContainsAny(filled.Text, "(`") {
			cmd.words = append(cmd.words, filled)
			continue
		}
		for _, m := range noBlanks.FindAllIndex(filled.Text, -1) {
			cmd.words = append(cmd.words, filled.Sub(m[0], m[1]))
		}
	}
	return &cmd
}

var variableOrArgument = regexp.MustCompile(variables.String() + `|\$\{[1-9]\}|\$[1-9]`)

func (b bindings) fillText(t *document.Fragment, budget *budget) *document.Fragment {
	if budget.take(t) == nil || t.SingleQuoted {
		return t
	}

	full, at := &document.Fragment{From: t.From}, 0
	for _, m := range variableOrArgument.FindAllIndex(t.Text, -1) {
		if value := budget.take(b[strings.Trim(string(t.Text[m[0]:m[1]]), "${}")]); value != nil {
			full.Append(t.Sub(at, m[0]))
			full.Append(value)
			at = m[1]
		}
	}
	if at == 0 {
		return t
	}
	full.Append(t.Sub(at, len(t.Text)))
	return full
}

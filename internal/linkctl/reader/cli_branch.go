package reader

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// branch is a run of commands that may be skipped: a part of an if or a case, the body of a loop or a function, or what
// follows && or ||. A variable or a file that it changes has its old value in the alternatives, and is unknown after them,
// except for the lines of a file that stay either way. The changes of a function are under a condition if its calls are.
// The output of a group that contains a branch, as in { …; } > FILE, is unknown.
type branch struct {
	// last is nil if a line of make, or the end of a step in YAML, ends the branch. hasNext says that an alternative follows.
	last    *shellCommand
	hasNext bool
	// function is the name of the function whose body it is.
	function string
	// before has the old states of what it changes, and after the new ones, also of the alternatives before it.
	before, after map[slot]slotState
	// isCertain is set for a function with a call outside all branches, unless it changes something after it mayReturn.
	isCertain, mayReturn, isPartial bool
}

// slot is the name of a variable, or the path of a file.
type slot struct {
	name   string
	isFile bool
}

// slotState is what is known about a slot. A file that is not set is read from the disk.
type slotState struct {
	text        *document.Fragment
	isSet, open bool
	copies      []fileCopy
	hiddenBy    *branch
	// rewrites is the file's count in [script.rewrites].
	rewrites int
	// isRewritten and staying are set only in [branch.after]. They say whether the branch has done more to the file than
	// append, and which lines the file has whichever alternative runs.
	isRewritten bool
	staying     *document.Fragment
}

func (s *script) stateOf(of slot) slotState {
	if !of.isFile {
		return slotState{text: s.vars[of.name], hiddenBy: s.hiddenBy[of]}
	}
	text, isSet := s.files[of.name]
	return slotState{text: text, isSet: isSet, open: s.open[of.name], copies: s.copies[of.name], hiddenBy: s.hiddenBy[of], rewrites: s.rewrites[of.name]}
}

func (s *script) setState(of slot, to slotState) {
	s.hiddenBy[of] = to.hiddenBy
	if !of.isFile {
		s.vars[of.name] = to.text
		delete(s.certain, of.name)
		return
	}
	s.files[of.name], s.open[of.name], s.copies[of.name] = to.text, to.open, to.copies
	if !to.isSet {
		delete(s.files, of.name)
	}
}

// save records the state of a slot that is about to change.
func (s *script) save(of slot) {
	if n := len(s.entered); n > 0 && !s.entered[n-1].changes(of) {
		old := s.stateOf(of)
		old.text = old.text.Own()
		s.entered[n-1].before[of] = old
	}
	for _, b := range s.entered {
		b.isPartial = b.mayReturn
	}
	delete(s.hiddenBy, of)
}

func (b *branch) changes(of slot) bool {
	_, has := b.before[of]
	return has
}

// use records that the current command depends on a slot, if it is in a function that has not set the slot.
func (s *script) use(of slot) {
	if s.isSetByCaller(of) {
		s.users[of] = append(s.users[of], s.cmd)
	}
}

func (s *script) isSetByCaller(of slot) bool {
	return len(s.entered) > 0 && s.entered[0].function != "" && !slices.ContainsFunc(s.entered, func(b *branch) bool { return b.changes(of) })
}

// change is like save, for the command that changes the slot. Under a condition, that also concerns the functions above.
func (s *script) change(of slot) {
	s.save(of)
	if len(s.entered) == 0 { // the lines that stayed may be gone when the function is called
		for _, cmd := range s.usersOfLines[of] {
			s.unfollow(cmd)
		}
		delete(s.usersOfLines, of)
	}
	if !s.isUnderCondition() {
		return
	}
	for _, cmd := range s.users[of] {
		s.unfollow(cmd)
	}
	delete(s.users, of)
}

// changeByAppending is like change, for a command that appends a text to a file. A link in a function above keeps the
// configs that were read, unless the text may set link.mode: the link was read with the default mode.
func (s *script) changeByAppending(name string, text *document.Fragment) {
	of := slot{name, true}
	if text == nil || containsOneOf(text.Text, "link.mode") || inLines.Match(text.Text) || len(s.users[of]) > maxSame {
		s.change(of)
		return
	}

	s.save(of)
	if !s.isUnderCondition() {
		return
	}
	for _, cmd := range s.users[of] {
		if i, found := s.itemOf[cmd]; found && s.items[i].unread == "" {
			item := &s.items[i]
			item.unread = sourceOf(&document.Fragment{Text: []byte(name)})
			f := unreadFinding("a part of the configuration is unknown: the script changes "+item.unread+" under a condition", item.Start)
			f.Cure = cureChangedBelow
			item.addFinding(f)
		}
	}
}

const cureChangedBelow = "To have it checked, don't change its variables and files below it under a condition."

// unfollow forgets what was read about the link that a command in a function creates.
func (s *script) unfollow(cmd *shellCommand) {
	if i, found := s.itemOf[cmd]; found {
		s.items[i] = unfollowedItem(s.items[i].Start, cureChangedBelow)
		delete(s.itemOf, cmd)
	}
}

func (s *script) isUnderCondition() bool {
	return slices.ContainsFunc(s.entered, func(b *branch) bool { return !b.isCertain })
}

func (s *script) enter(list ...*branch) {
	for _, b := range list {
		b.isCertain = b.function != "" && s.isCalled[b.function]
		entered := new(*b) // a copy, because an instance enters it again
		entered.before, entered.after = map[slot]slotState{}, s.pending
		if entered.after == nil {
			entered.after = map[slot]slotState{}
		}
		s.pending = nil
		s.entered = append(s.entered, entered)
	}
}

// markConditional sets [Context.Conditional] for the items and operations from these indexes on, if they may be skipped.
func (s *script) markConditional(items, operations int) {
	if !slices.ContainsFunc(s.entered, func(b *branch) bool { return b.function == "" || !s.alwaysRuns[b.function] || b.mayReturn }) {
		return
	}
	for i := items; i < len(s.items); i++ {
		s.items[i].context.Conditional = true
	}
	for i := operations; i < len(s.operations); i++ {
		s.operations[i].context.Conditional = true
	}
}

// selectedVariable names the cluster that is selected after a branch with "confluent kafka cluster use".
const selectedVariable = "SELECTED_CLUSTER"

// leaveAfter leaves the branches that end with a command, or all if that is nil, but keeps the outer ones up to a depth.
func (s *script) leaveAfter(cmd *shellCommand, depth int) {
	for n := len(s.entered); n > depth && (cmd == nil || s.entered[n-1].last == cmd); n-- {
		b := s.entered[n-1]
		s.entered = s.entered[:n-1]
		if s.selected.in == b && s.selected.name != "" {
			s.assigned[selectedVariable]++ // another selection may be of another cluster
			s.selected.name = "${" + selectedVariable + "}"
			s.selected.cluster = s.cluster(s.selected.name)
		}
		if !s.budget.use(perEntry * len(b.before)) { // no value is read any more
			clear(s.certain)
			continue
		}
		for of, old := range b.before {
			b.after[of] = s.stateAfter(b, of)
			if b.hasNext {
				old.text = s.budget.take(old.text) // each alternative may copy it
			}
			s.setState(of, old)
		}
		b.before = nil // the branch stays reachable, and each one around it gets a copy of both maps
		if b.hasNext {
			s.pending = b.after
			continue
		}

		for of, result := range b.after {
			s.save(of)
			if b.isPartial || !b.isCertain {
				result = s.stateIfSkippable(b, of)
			}
			if b.isPartial {
				b.after[of] = result
			}
			s.setState(of, result)
		}
		s.results[b.function], b.after = b.after, nil
	}
}

// stateAfter returns the state of a slot at the end of a branch that has changed it.
func (s *script) stateAfter(b *branch, of slot) slotState {
	before, after := b.before[of], s.stateOf(of)
	if !of.isFile {
		return after
	}
	if alternative, found := b.after[of]; found {
		before.text, before.isSet = alternative.staying, true
	}
	after.isRewritten = after.rewrites > before.rewrites
	after.staying = s.linesThatStay(of.name, before, after)
	return after
}

// stateIfSkippable returns what is known about a slot after a branch that may not have run.
func (s *script) stateIfSkippable(b *branch, of slot) slotState {
	after := b.after[of]
	if of.isFile {
		return slotState{text: after.staying, isSet: true, open: true, hiddenBy: b, isRewritten: after.isRewritten}
	}
	return slotState{text: s.unknownCommand(of, after.text), isSet: true, hiddenBy: b}
}

const toolName = `(?:^|[\s/("'])(?:confluent|ccloud|curl|kafka-[a-z-]+)(?:\.\w+)?["']?`

var (
	leadsToLinks = regexp.MustCompile(toolName + `(?:[\s)]|$)|[?&]link_name=`)
	endsWithTool = regexp.MustCompile(toolName + `\s*\)?$`)
)

// unknownCommand returns what is left of a variable that a branch sets to a value. That is nil, unless it has
// a tool or the address of a link: the command that uses it is still found, with unknown arguments.
func (s *script) unknownCommand(of slot, value *document.Fragment) *document.Fragment {
	candidates := []*document.Fragment{s.vars[of.name], value}
	i := slices.IndexFunc(candidates, func(t *document.Fragment) bool {
		return t != nil && len(t.Text) <= maxCommandText && leadsToLinks.Match(t.Text) && inside(t) == nil
	})
	if i < 0 {
		return nil
	}

	old, brackets := candidates[i], 0
	if old.Text[0] == '(' {
		brackets = 1
	}
	kept, rest := old.Sub(0, len(old.Text)-brackets), " ${"+of.name+"_FLAGS}"+")"[:brackets]
	switch {
	case endsWithTool.Match(old.Text) && endsWithTool.MatchString(value.String()):
		return old
	case !bytes.ContainsAny(old.Text, document.Blanks) && nameParameter.Match(old.Text):
		rest = "${" + of.name + "}"
		s.budget.dollars.add(dollar{rest, old.From, fromShell})
	case mentionsCreate(old.Text):
		kept, rest = old.Sub(0, brackets), "confluent kafka link create"+rest
	}
	return document.Join(kept, &document.Fragment{Text: []byte(rest), From: old.From})
}

// followCall records what a command changes by calling a function, or by leaving one.
func (s *script) followCall(name string) {
	for _, b := range s.entered {
		b.mayReturn = b.mayReturn || name == "return" && b.function != ""
	}
	if name == "" || !s.budget.use(perEntry*len(s.results[name])) {
		return
	}
	for of, result := range s.results[name] {
		now := s.stateOf(of)
		s.save(of)
		switch {
		case now.hiddenBy != nil && now.hiddenBy.function == name: // nothing else has changed it
			now = result
		case !s.isCalled[name], result.text == nil, (result.open || now.open && result.isRewritten) && result.text != now.text: // the function was read with another value
			var lines *document.Fragment
			if of.isFile {
				lines = s.linesThatStay(of.name, now, result)
			}
			now = slotState{text: lines, isSet: true, open: of.isFile, hiddenBy: result.hiddenBy}
		}
		if result.isRewritten {
			s.rewrites[of.name]++
			s.isOutdated[of.name] = now.text != nil && result.text != nil && now.text.From != result.text.From
		}
		s.setState(of, now)
	}
}

// makeConditional matches the lines of make that begin a branch, begin its alternative, and end it.
var makeConditional = regexp.MustCompile(`(?m)^ *(ifn?(?:eq|def)|else|endif)\b`)

// followConditional follows such a line.
func (s *script) followConditional(word string) {
	const deepest = 100
	if n := len(s.entered); word[0] == 'e' && n > 0 && s.entered[n-1].last == nil {
		s.entered[n-1].hasNext = word == "else"
		s.leaveAfter(nil, n-1)
	}
	if word != "endif" && len(s.entered) < deepest {
		s.enter(&branch{})
	}
}

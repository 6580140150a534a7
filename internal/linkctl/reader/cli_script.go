package reader

import (
	"bytes"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// script is the state of a script up to the current command.
type script struct {
	// files maps paths relative to the script's folder, or names, to the texts of files, vars names of
	// variables to their values; nil means unknown.
	files, vars map[string]*document.Fragment
	// written maps a file name to the paths of the files with it that the script writes.
	written map[string][]string
	// cmd is the current command.
	cmd *shellCommand
	// nested counts the commands whose output was computed for substitutions and pipes.
	nested int
	whereabouts
	repetitions
	targets
	// entered has the branches around the current command, from the outside in; pending is [branch.after] for the next.
	entered []*branch
	pending map[slot]slotState
	// hiddenBy has the branch that has made a slot unknown, and users the commands of [script.use].
	hiddenBy map[slot]*branch
	users    map[slot][]*shellCommand
	// usersOfLines has those users that have read the known lines of an open file.
	usersOfLines map[slot][]*shellCommand
	// isCalled has the names of the commands outside all branches, and results the states after each function.
	isCalled map[string]bool
	results  map[string]map[slot]slotState
	// alwaysRuns has the names of the commands that are reached without a condition, also through calls.
	alwaysRuns map[string]bool
	// copies has the texts of the paths that were written in containers or on other computers, and switches counts the
	// commands that select another context for these.
	copies   map[string][]fileCopy
	switches int
	// shifts counts the commands that change the arguments of the script.
	shifts int
	// filledFirst is set if make or Docker Compose replaces variables before a shell does.
	filledFirst bool
	// makefile and isCompose are set if one of them certainly does, and inContainer if Kubernetes does. There, $$ stands
	// for $, and isEscaped has the offsets of such signs.
	makefile               *makefile
	isCompose, inContainer bool
	isEscaped              map[link.Offset]bool
	// expanded is set in a text whose variables an outer shell has replaced, whatever quotes they are in.
	expanded bool
	// runner names the container or computer in which the current command runs, empty for the script's own.
	runner string
	// assigned counts the assignments of each variable, logins the commands that select another cluster.
	assigned map[string]int
	logins   int
	// selected is the last of these commands.
	selected selection
	// assignments is like assigned, but also counts the commands that are still to be read.
	assignments map[string]int
	// certain has the values of the variables that are assigned once, unless a file that was run with source may have
	// changed them. Other variables in a value are replaced by their symbols.
	certain map[string]string
	// shellBegin is the offset of the text that the current shell runs. It may lack the variables that are set before.
	shellBegin link.Offset
	// isGuide is set if the texts are the blocks of a guide, which one shell runs.
	isGuide bool
	// mayBeBatch is set once a text has continued a line like cmd.exe, whose echo prints quotation marks.
	mayBeBatch bool
	// quoted has the offsets of the variables that a here-document writes as they are, and mayRewrite is set once a command
	// may have filled them in.
	quoted     map[link.Offset]bool
	mayRewrite bool
	// isDefined has the names of the functions and aliases, and isUnknown and isCompared the variables of [variableUses].
	isDefined, isUnknown, isCompared map[string]bool
	// copiedFrom has the variables whose values each one gets, until it is compared.
	copiedFrom map[string][]string
	// getsMore is set if a function or a program may add arguments to the current command.
	getsMore bool
	// namesServers reports whether any command of the file has --bootstrap-server. Otherwise it is probably a sketch.
	namesServers func() bool
	// topics has the ordinary topics that commands have created, by the symbols of their clusters and names.
	topics map[[2]string]effect
	// prefixed has the symbols of the names of the links that may have a prefix.
	prefixed map[string]bool
	// printed has the words of the last command that printed something.
	printed string
	// open has the paths of files that may have more lines than are known.
	open map[string]bool
	// rewrites counts, for each file, the commands that have changed it other than by appending.
	rewrites map[string]int
	// isOutdated has the files that a call or an unknown program may have replaced by another text than the one in files.
	isOutdated map[string]bool
	// passedBy has, by a path, the first command that passes it to a program which may edit it.
	// editedBy has the first one that is known to edit it.
	passedBy, editedBy map[string]*shellCommand
	// onlyPassed has the files that became open by being passed to a program, each with the path that it had then.
	onlyPassed map[string]string
	// accesses lists the reads and writes of files in the order of the text.
	accesses []*fileAccess
	// directiveAt is the offset of the first directive of a template in the script, 0 if there is none.
	directiveAt link.Offset
	// yamlDirectiveAt is the offset of a directive in the YAML around the script, 0 if there is none.
	yamlDirectiveAt link.Offset
	// writtenAt has the offset of the last command that wrote each file.
	writtenAt map[string]link.Offset
	// changed lists the paths of the files that were written, and used has those whose text a command has read.
	changed []string
	used    map[string]bool
	// found has the results of the file that contains the script.
	*found
}

func newScript(f *found) *script {
	return &script{
		files: map[string]*document.Fragment{}, written: map[string][]string{}, open: map[string]bool{}, used: map[string]bool{},
		vars: map[string]*document.Fragment{}, assigned: map[string]int{}, prefixed: map[string]bool{},
		assignments: map[string]int{}, certain: map[string]string{}, writtenAt: map[string]link.Offset{}, found: f,
		whereabouts: whereabouts{writes: map[string]fileWrite{}, copiedAt: map[string]link.Offset{}},
		repetitions: newRepetitions(), copies: map[string][]fileCopy{},
		isDefined: map[string]bool{}, isUnknown: map[string]bool{}, isCompared: map[string]bool{}, copiedFrom: map[string][]string{},
		hiddenBy: map[slot]*branch{}, users: map[slot][]*shellCommand{}, isCalled: map[string]bool{}, results: map[string]map[slot]slotState{},
		alwaysRuns: map[string]bool{}, isEscaped: map[link.Offset]bool{}, quoted: map[link.Offset]bool{}, topics: map[[2]string]effect{},
		rewrites: map[string]int{}, isOutdated: map[string]bool{}, usersOfLines: map[slot][]*shellCommand{},
		passedBy: map[string]*shellCommand{}, editedBy: map[string]*shellCommand{},
		onlyPassed:   map[string]string{},
		targets:      targets{shownValues: map[string][]string{}},
		namesServers: sync.OnceValue(func() bool { return containsOneOf(f.disk.text, "--bootstrap-server") }),
	}
}

// maxShells is the greatest depth of nested shells (sh -c …) that are read.
const maxShells = 3

// read reads the commands of a text. A syntax error is reported only if runs is set: then a shell certainly
// runs the text.
func (s *script) read(src *document.Fragment, depth int, runs bool) {
	around, first, visit, selected := s.cmd, len(s.items), s.visit, s.selected
	commands, err := parseShell(src)
	s.survey(commands)
	s.findDirective(src)
	s.mayBeBatch = s.mayBeBatch || containsOneOf(src.Text, " ^\n", " ^\r\n")
	end := src.Place(max(len(src.Text)-1, 0)) + 1
	if s.isGuide && depth == 0 {
		end = link.OffsetAt(link.MaxBytes)
	}

	var conditionals [][]int
	if s.makefile != nil && depth == 0 {
		conditionals = makeConditional.FindAllSubmatchIndex(src.Text, -1)
	}

	does := false // whether the previous command is about links
	outer := len(s.entered)
	for i, cmd := range commands {
		if i > 0 {
			s.leaveAfter(commands[i-1], outer)
		}
		for ; len(conditionals) > 0 && src.Place(conditionals[0][0]) < cmd.offset(); conditionals = conditionals[1:] {
			s.followConditional(string(src.Text[conditionals[0][2]:conditionals[0][3]]))
		}
		s.enter(cmd.enters...)
		accesses := len(s.accesses)
		if around != nil && around.input != src {
			cmd.outer = around
		}
		s.fillConstants(cmd)
		s.addConstants(cmd, end)
		s.cmd, s.guessed, s.guessedFile = cmd, false, ""
		cmd.words = s.expandWords(cmd.words)
		s.markFilledFirst(cmd)
		s.markInput(cmd)
		s.turn(cmd.turns...)
		s.followRepetition(cmd)
		s.follow(cmd)
		if len(cmd.words) == 0 {
			s.readLoopInput(cmd, depth)
			s.finishAccesses(cmd, accesses)
			does = false
			continue
		}
		if i > 0 && bytes.HasPrefix(cmd.words[0].Text, []byte("--")) {
			s.checkContinuation(commands[i-1], cmd, does)
		}
		items, operations := len(s.items), len(s.operations)
		s.commandWithSelection(cmd, depth)
		s.finishAccesses(cmd, accesses)
		does = len(s.items) > items || len(s.operations) > operations
		if does && s.followsDirective(cmd) {
			s.markTemplate(s.directiveAt, items, operations)
		}
		if cmd.runsLater && len(s.items) == items+1 {
			s.itemOf[cmd] = items
		}
	}
	s.leaveAfter(nil, outer)
	s.forgetOtherVersions(commands)
	s.markEditedFiles(commands)
	s.followSelections(commands, selected)
	s.cmd = around
	if depth > 0 && s.visit != visit {
		s.mayReturn()
	}
	if err != nil && runs {
		s.fail(*err)
	} else if depth == 0 {
		s.nameLostCommands(src, commands, s.items[first:])
	}
}

// checkContinuation reports a line that begins with a flag, after a command about links. Does says that the command
// was complete enough to be read.
func (s *script) checkContinuation(previous, cmd *shellCommand, does bool) {
	const detail, cure = "the command ended on the line before, so this flag is not part of it", "End the line before with a backslash."
	isOfLinks := func(w *document.Fragment) bool {
		return toolOf(w) == "kafka-cluster-links" || toolOf(w) == "kafka-mirrors"
	}
	switch words := previous.words; {
	case len(words) == 0:
	case does && len(words[len(words)-1].Trim().Text) > 0:
		s.note(link.ConfigsPointer, cmd.words[0].From, detail, cure)
	case !does && slices.ContainsFunc(words, isOfLinks) && !slices.Contains(printCommands, words[0].String()) && !hasWord(words, "--help"):
		s.unknown(cmd.words[0].From, cmd.words[0].From, detail, cure)
	}
}

// note adds a finding to the last item or operation.
func (s *script) note(p link.Pointer, at link.Offset, detail, cure string) {
	item, op := len(s.items)-1, len(s.operations)-1
	f := link.Finding{Code: codes.StrayArgument, Pointer: p, Offset: at, Detail: detail, Cure: cure}
	if op >= 0 && (item < 0 || s.operations[op].Start > s.items[item].Start) {
		s.operations[op].Findings = append(s.operations[op].Findings, f)
		return
	}
	s.items[item].Findings = append(s.items[item].Findings, f)
}

// printCommands are commands that print their arguments and do not run them.
var printCommands = []string{"echo", "printf", "grep", "log", "info", "warn", "die"}

// tool reads a command about links, also after another command that runs it, and reports
// whether there is one.
func (s *script) tool() bool {
	first, firstOperation, outer := len(s.items), len(s.operations), s.runner
	before, getsMore := first+firstOperation, s.getsMore
	defer func() { s.runner, s.getsMore = outer, getsMore }()

	for i, w := range s.cmd.words {
		rest, done := s.cmd.words[i+1:], true
		tool := toolOf(w)
		if meant := s.meantTool(w, rest); meant != "" {
			s.addRest(codes.WrongReference, w.From, "Confluent Platform has no tool "+fieldName(tool)+"; did you mean "+meant+"?",
				"Correct the name.")
			tool = meant
		}
		if toolFlags[tool].byName != nil {
			s.runner = outer + runnerOf(s.cmd.words[:min(i, maxWord)])
			s.getsMore = getsMore || s.isDefined[w.String()] || s.mayAddArguments(s.cmd.words[:min(i, maxWord)])
		}
		switch {
		case tool == "confluent":
			done = s.confluent(w, rest)
		case tool == "kafka-cluster-mirrors":
			s.clusterMirrors(w, rest)
		case toolFlags[tool].oneDash:
			if done = tool != "kafka-configs" || slices.ContainsFunc(rest, namesLink); done {
				s.platformCommand(tool, w, rest)
			}
		case tool == "curl" && s.checkPath(w, rest):
		case tool == "curl":
			c := s.readCurl(rest)
			s.request(w, c)
			if len(s.items)+len(s.operations) > before {
				s.checkContentType(w, c)
				s.checkEndpoint(c, len(s.items) > first)
			}
		case restCommand.Match(w.Text):
			s.request(w, s.readCurl(restArguments(rest)))
		default:
			done = false
		}
		if !done {
			continue
		}

		for k := first; k < len(s.items); k++ {
			s.items[k].context.FileGuessed, s.items[k].context.GuessedFile = s.guessed, s.guessedFile
			s.checkQuotedVariables(&s.items[k])
			s.addPrefix(&s.items[k])
		}
		if len(s.items)+len(s.operations) == before {
			return true
		}

		s.checkVariableNames(rest, s.items[first:])
		literal := slices.IndexFunc(rest, func(w *document.Fragment) bool { return w.Literal.IsValid() })
		if literal >= 0 && !s.filledFirst && !s.expanded {
			s.note("", rest[literal].Literal, "a variable in single quotes is sent as it is written", "Close the single quotes before it and open them after it, with double quotes around it: '\"$NAME\"'.")
		}
		if s.cmd.noBreak.IsValid() {
			s.note("", s.cmd.noBreak, "a no-break space (U+00A0) indents this line, and a shell takes it for a part of the argument", "Replace it with an ordinary space.")
		}
		return true
	}
	return false
}

// command records the effects of a command, and reads the texts that it runs.
func (s *script) command(cmd *shellCommand, depth int) {
	defer s.markConditional(len(s.items), len(s.operations))
	s.cmd = cmd
	spoken := slices.Contains(printCommands, cmd.words[0].String())
	if (!spoken || cmd.feeds) && s.tool() {
		return
	}

	if !spoken && cmd.onlyReports() {
		s.skip(cmd)
		return
	}

	items, read := len(s.items), false
	if depth < maxShells {
		read = s.readInput(cmd, depth)
		read = s.readArguments(cmd, depth, spoken && !cmd.feedsShell) || read
	} else if !spoken && !s.hidesCreate(cmd) && creates([]byte(joinWords(cmd.words)+cmd.input.String())) {
		s.addLimit(cmd.offset(), "more than 3 shells are nested, so the commands in this one were not read")
	}

	s.cmd = cmd
	switch {
	case len(s.items) > items:
	case !read && s.wrapped(cmd):
	case !read:
		s.skip(cmd)
	}
}

// readNested reads a text that a command runs. Expanded says that the shell has replaced the variables in it.
func (s *script) readNested(cmd *shellCommand, text *document.Fragment, depth int, runs, expanded bool) {
	runner, outer, begin := s.runner, s.expanded, s.shellBegin
	s.runner += runnerOf(cmd.words)
	s.expanded = outer || expanded
	s.shellBegin = text.From
	s.read(text, depth+1, runs)
	s.runner, s.expanded, s.shellBegin = runner, outer, begin
}

// readInput reads the here-document of a command if it has commands or resources, and reports whether it has commands.
func (s *script) readInput(cmd *shellCommand, depth int) bool {
	runs := cmd.runs()
	shown := depth == 0 && len(cmd.words) == 1 && cmd.words[0].String() == "cat" && cmd.output == nil && !cmd.feeds
	switch text := cmd.input; {
	case text == nil, len(cmd.words) == 1 && cmd.words[0].String() == ":": // a comment
	case shown: // a group or a function around it, or the caller of the script, may pass it on
		if !creates(text.Text) {
			s.probableDocuments(text)
		}
	case runs || creates(text.Text): // a shell may run it, now or later
		outer := s.inContainer
		s.inContainer = outer || containsOneOf(text.Text, " containers:")
		s.readNested(cmd, text, depth, runs && creates(text.Text), cmd.inputExpanded)
		s.inContainer = outer
		return true
	case resourceKind.Match(text.Text) && !slices.ContainsFunc(cmd.words, readsOrDeletes): // Kubernetes gets it, now or later
		first := len(s.items)
		s.documents(text.Text, false)
		for i := first; i < len(s.items); i++ {
			s.items[i].relocated(text.Origin)
		}
	}
	return false
}

// readLoopInput reads the here-document of a loop that runs its lines, and may add arguments to them.
func (s *script) readLoopInput(loop *shellCommand, depth int) {
	runsLine := func(cmd *shellCommand) bool {
		return cmd.runs() || len(cmd.words) > 0 && variableOf(cmd.words[0]) != ""
	}
	if loop.input != nil && depth < maxShells && creates(loop.input.Text) && slices.ContainsFunc(loop.group, runsLine) {
		getsMore := s.getsMore
		s.getsMore = true
		s.read(loop.input, depth+1, false)
		s.getsMore = getsMore
	}
}

// readArguments reads the texts that a shell runs: an argument, the value of a variable, or a substitution. It reports
// whether the command does nothing else.
func (s *script) readArguments(cmd *shellCommand, depth int, spoken bool) (read bool) {
	runs := cmd.runs()
	for i, w := range cmd.words {
		if held := s.vars[variableOf(w)]; (runs || cmd.mayRun(held)) && s.budget.take(held) != nil {
			w = held
		}
		shellText := runs && i > 0 && shellFlag.Match(cmd.words[i-1].Text)
		text := w
		if name, value, sets := w.Cut('='); sets && !shellText && variableName.MatchString(name.String()) {
			text = value
		}

		switch inner := inside(text); {
		case inner != nil && (creates(text.Text) || isManifest(text.Text)):
			s.read(inner, depth+1, runs)
		case !spoken && creates(w.Text) && bytes.ContainsAny(w.Text, document.Blanks): // not just an address
			if text != w {
				continue // it is read where the variable is used
			}
			first, getsMore := len(s.items), s.getsMore
			s.getsMore = getsMore || i == 0 || !shellText && i < len(cmd.words)-1 || !cmd.feedsShell && s.mayAddArguments(cmd.words[:min(i, maxWord)])
			s.readNested(cmd, text, depth, runs, !w.SingleQuoted)
			s.getsMore = getsMore
			for k := first; k < len(s.items) && !runs && runnerOf(cmd.words) == ""; k++ {
				s.items[k].context.Excerpt = true // the command may add to the text, or only show it
			}
		case shellText:
			s.readNested(cmd, w, depth, false, !w.SingleQuoted) // it may write a file
		default:
			if w == cmd.words[i] && isManifest(text.Text) {
				s.probableDocuments(text)
			}
			continue
		}
		read = true
	}
	return read
}

// isManifest reports whether a text seems to be YAML with a ClusterLink resource.
func isManifest(text []byte) bool {
	return bytes.Contains(text, []byte("ClusterLink")) && bytes.Contains(text, []byte("\n")) && resourceKind.Match(text)
}

// readsOrDeletes reports whether a word is that of a command of kubectl that defines nothing.
func readsOrDeletes(w *document.Fragment) bool {
	return slices.Contains([]string{"get", "delete", "describe", "diff"}, w.String())
}

// shells are the commands that run a text.
var shells = []string{"sh", "bash", "zsh", "ksh", "dash", "eval"}

var shellFlag = regexp.MustCompile(`^-[a-z]*c$`)

func (cmd *shellCommand) runs() bool {
	return slices.ContainsFunc(cmd.words, func(w *document.Fragment) bool { return slices.Contains(shells, path.Base(w.String())) })
}

// unreadFinding returns a finding that settings may be defined elsewhere.
func unreadFinding(detail string, at link.Offset) link.Finding {
	return link.Finding{Code: codes.Elsewhere, Pointer: link.ConfigsPointer, Offset: at, Detail: detail}
}

// toolOf returns the name of the tool that a word runs, without folder, extension and the
// signs of a makefile. The Confluent CLI was once called ccloud.
func toolOf(w *document.Fragment) string {
	name := strings.TrimLeft(path.Base(strings.ReplaceAll(w.String(), `\`, "/")), "@-+")
	if slices.Contains([]string{".sh", ".exe", ".bat", ".cmd"}, path.Ext(name)) {
		name = strings.TrimSuffix(name, path.Ext(name))
	}
	if name == "ccloud" {
		return "confluent"
	}
	return name
}

// ofLink matches a word by which kafka-configs concerns links.
var ofLink = regexp.MustCompile(`^(?:--cluster-link|cluster-links$)`)

// linkCommand matches the beginning of a command on links or mirror topics, also as a list
// of words.
var linkCommand = regexp.MustCompile(`kafka-(?:cluster-links|mirrors|cluster-mirrors)|` +
	`(?:(?:confluent|ccloud)(?:\.exe)?|\$\{?\w+\}?)(?:"?\s+-\S+(?:\s+[^\s-]\S*)?)*["',\s-]+kafka(?:\s+-\S+)*["',\s-]+(?:link|mirror)["',\s]`)

// creates reports whether a text seems to contain a command about links.
func creates(text []byte) bool {
	has := func(word string) bool { return bytes.Contains(text, []byte(word)) }
	return has("kafka") && (linkCommand.Match(text) || has("kafka-configs") && (has("--cluster-link") || has("cluster-links"))) ||
		has(linksPath) && (has(link.ParamLinkName) || has(belowClusters)) && (has("curl") || has("uri:") || restCommand.Match(text)) ||
		has("ClusterLink") && (has("kubectl ") || has("oc ")) ||
		mentionsCreate(text)
}

// turn matches the beginning of a branch, whose commands may run without the earlier ones.
var turn = regexp.MustCompile(`(?m)^[ \t]*(?:\}[ \t]*)?(?:else|elif|elseif)\b|;;|\|\|[ \t]*(?:confluent|ccloud|kafka-|curl)\b` +
	`|^[ \t]*(?:function[ \t]+[\w-]+|[\w-]+[ \t]*\([ \t]*\))[^\n]*|^[ \t]*(?:-[ \t]+)?(?:if|when|rules|tags):`)

// target matches the target of a makefile, before its recipe.
var target = regexp.MustCompile(`(?m)^[\w.%/-]+[ \t]*:(?:[^=\n][^\n]*)?\n\t`)

// Turns lists the offsets in a script where commands begin that may run without the earlier ones, in
// order: another branch, a function, a target of a makefile, a step with a condition. There the effect of
// the earlier commands is unknown. The list belongs to the caller.
func (f *File) Turns() (list []link.Offset) {
	if len(f.data) > link.MaxBytes {
		return nil
	}
	for _, pattern := range []*regexp.Regexp{turn, target} {
		for _, at := range pattern.FindAllIndex(f.data, -1) {
			list = append(list, link.OffsetAt(at[0]))
		}
	}
	slices.Sort(list)
	return list
}

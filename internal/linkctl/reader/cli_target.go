package reader

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// The target of a write is unclear if it is a pattern, or has a variable whose value is unknown at that place. Such a write
// counts as an unknown change of each file that it may hit. A variable may have every value that the script shows for it
// anywhere, until a loop, read or a command's output replaces those values. A variable without a shown value, such as
// $GITHUB_OUTPUT or the result of mktemp, is taken to name another file.

// targets is what a whole script shows about the files that its writes may hit.
type targets struct {
	// shownValues has the texts that each variable gets: by an assignment, in an array, or from a for loop.
	shownValues map[string][]string
	// givenFiles are the values of the flags that name a config file.
	givenFiles []string
	// targetSteps measures the work so far: one step for each comparison of a path, and for each byte of a built path.
	targetSteps int
}

// maxTargetSteps limits [targets.targetSteps]. Beyond it, no file counts as read.
const maxTargetSteps = 1_000_000

// maxPaths limits the values that are kept for a variable, and the paths that one target may be.
const maxPaths = 100

// anyFolder stands in a pattern for any number of folders. The rest of the pattern is for the last element of a path.
const anyFolder = "**/"

var (
	// configFlag matches a flag that may name a config file, and has the value if that is joined to it.
	configFlag = regexp.MustCompile(`^--(?:config|[\w-]+-file)(?:=(.+))?$`)
	// variableInPath matches a variable of the shell or of make, and has its name in one of three groups, and its default.
	variableInPath = regexp.MustCompile(`\$(?:(\w+)|\((\w+)\)|\{(\w+)(?:\[[^\]]*\]|:?\?[^{}]*|:?[-=]((?:[^{}]|\{\w+\})*))?\})`)
	// makeVariable matches the definition of a variable of make, and has its name and value.
	makeVariable = regexp.MustCompile(`(?m)^(?:export +|override +)?(\w+) *[:?+]*= *([^#\r\n]*)`)
)

func isPattern(name string) bool {
	return strings.ContainsAny(name, "*?[")
}

// surveyTargets records the values and the config files that a command shows.
func (t *targets) surveyTargets(cmd *shellCommand) {
	for _, w := range cmd.loopWords {
		t.showValue(cmd.group[0].loopVariable, w.String())
	}
	for i, w := range cmd.words {
		if name := assignment.Find(w.Text); name != nil {
			t.showValue(strings.TrimRight(string(name), "+="), string(w.Text[len(name):]))
		}
		if m := configFlag.FindSubmatch(w.Text); m != nil && m[1] != nil {
			t.givenFiles = append(t.givenFiles, string(m[1]))
		} else if m != nil && i+1 < len(cmd.words) {
			t.givenFiles = append(t.givenFiles, cmd.words[i+1].String())
		}
	}
}

// enterLoop makes the words of a for loop the only values of its variable. Cmd is the first command of the loop.
func (t *targets) enterLoop(cmd *shellCommand) {
	delete(t.shownValues, cmd.loopVariable)
	for _, w := range cmd.words {
		if w.String() != "[" {
			t.showValue(cmd.loopVariable, w.String())
		}
	}
}

// followValues forgets the shown values of each variable that a command certainly sets to something unknown, as read and
// mktemp do. Later assignments show their values again.
func (t *targets) followValues(cmd *shellCommand) {
	for _, name := range inputVariables(cmd.words) {
		delete(t.shownValues, name)
	}
	for _, w := range cmd.words {
		start := assignment.Find(w.Text)
		if start == nil {
			continue
		}

		name, value := strings.TrimRight(string(start), "+="), string(w.Text[len(start):])
		if !cmd.isConditional && !cmd.runsLater && len(value) <= maxPath && isComputed(value) {
			delete(t.shownValues, name)
		}
		t.showValue(name, value)
	}
}

// isComputed reports whether a value is the output of a command.
func isComputed(value string) bool {
	return containsOneOf([]byte(variableInPath.ReplaceAllString(value, "")), "$(", "`") || strings.Contains(value, "mktemp")
}

// showValue records a value of a variable, and the words in it. Of a substitution, only the patterns count.
func (t *targets) showValue(variable, value string) {
	if len(value) > maxPath {
		return
	}

	add := func(value string) {
		if shown := t.shownValues[variable]; len(shown) < maxPaths && !slices.Contains(shown, value) {
			t.shownValues[variable] = append(shown, value)
		}
	}
	isLiteral := !isComputed(value)
	if isLiteral || ownFolder.MatchString(value) {
		add(value)
	}
	for word := range strings.FieldsSeq(value) {
		word = strings.Trim(word, "()\"'`")
		if isLiteral || isPattern(word) {
			add(word)
		}
	}
}

// possiblePaths returns a path, and the paths or patterns that it becomes with the shown values of its variables.
func (s *script) possiblePaths(name string) []string {
	paths := []string{name}
	for i := 0; i < len(paths) && s.targetSteps <= maxTargetSteps; i++ {
		for _, m := range variableInPath.FindAllStringSubmatch(paths[i], maxSame) {
			for _, value := range slices.Concat([]string{m[4]}, s.shownValues[m[1]+m[2]+m[3]]) {
				if value == "" || len(paths) == maxPaths {
					continue
				}
				s.targetSteps += len(paths[i]) + len(value)
				if next, _ := s.path(strings.Replace(paths[i], m[0], value, 1)); !slices.Contains(paths, next) {
					paths = append(paths, next)
				}
			}
		}
	}
	return paths
}

// writeTo is like [script.write], and also changes the other files that an unclear target may be.
func (s *script) writeTo(target, text *document.Fragment, appends bool, runner string) {
	s.write(target, text, appends, runner)

	name, _ := s.path(target.String())
	paths := s.possiblePaths(name)
	for _, v := range variables.FindAllString(target.String(), maxSame) {
		if v = strings.Trim(v, "${}"); s.assignments[v] > 1 && s.isSetByCaller(slot{name: v}) { // a call may have another value
			paths = append(paths, s.possiblePaths(target.String())[1:]...)
			break
		}
	}
	if len(paths) > 1 || isPattern(name) {
		s.changeMatches(paths, target, appends, runner)
	}
}

// changeMatches records an unknown change of each file that one of the patterns matches, except the target itself. Paths
// with different variables are taken to differ even if these have the same values, as $SOURCE and $DESTINATION may.
func (s *script) changeMatches(patterns []string, target *document.Fragment, appends bool, runner string) {
	if s.targetSteps > maxTargetSteps {
		return
	}

	var files, wildcards []string
	for _, pattern := range patterns {
		files = append(files, pattern)
		if isPattern(pattern) {
			wildcards = append(wildcards, pattern)
		}
	}
	if wildcards != nil {
		files = append(files, s.filesThatMatch(wildcards)...)
	}
	slices.Sort(files)

	written, _ := s.path(target.String())
	for _, file := range slices.Compact(files) {
		if name, _ := s.path(file); name != written {
			s.write(&document.Fragment{Text: []byte(file), From: target.From}, nil, appends, runner)
		}
	}
}

// filesThatMatch returns the files of the script that may match one of the patterns.
func (s *script) filesThatMatch(patterns []string) (matches []string) {
	files := slices.Collect(maps.Keys(s.files))
	for _, given := range s.givenFiles {
		name, _ := s.path(given)
		files = append(files, s.possiblePaths(name)...)
	}
	s.targetSteps += len(files) * len(patterns)
	if s.targetSteps > maxTargetSteps {
		return nil
	}

	isMatched := func(name string) bool { return matchesOneOf(patterns, name) }
	for _, file := range files {
		if name, _ := s.path(file); slices.ContainsFunc(s.possiblePaths(name), isMatched) {
			matches = append(matches, file)
		}
	}
	return matches
}

// matchesOneOf reports whether a path matches a pattern. A path that is only a variable matches none.
func matchesOneOf(patterns []string, name string) bool {
	if variableInPath.FindString(name) == name {
		return false
	}
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		compared := name
		if root, base, inAnyFolder := strings.Cut(pattern, anyFolder); inAnyFolder {
			if !strings.HasPrefix(name, root) {
				return false
			}
			pattern, compared = base, path.Base(name)
		}
		matches, _ := path.Match(pattern, compared) // a malformed pattern matches nothing
		return matches
	})
}

// listedPatterns returns patterns for the files that find, xargs or parallel passes to the program at an index of a
// command's words. It returns nil if none of them runs the program.
func listedPatterns(cmd *shellCommand, program int) (patterns []string) {
	words := cmd.words[:program]
	if !hasWord(words, "find") && !hasWord(words, "xargs") && !hasWord(words, "parallel") {
		return nil
	}

	if cmd.pipedFrom != nil {
		words = slices.Concat(cmd.pipedFrom.words, words)
	}
	var names []string
	for i, w := range words {
		if isPattern(w.String()) || i > 0 && words[i-1].String() == "-name" {
			names = append(names, path.Base(w.String()))
		}
	}
	if names == nil || hasWord(words, "!") || hasWord(words, "-not") || hasWord(words, "-prune") {
		names = []string{"*"}
	}

	for _, root := range searchedFolders(words) {
		for _, name := range names[:min(len(names), maxSame)] {
			patterns = append(patterns, root+anyFolder+name)
		}
	}
	return patterns
}

// searchedFolders returns the folders, each with a final slash, to which a command that lists files is limited: the first
// arguments of find, or another command's arguments that end in a slash. If the command may search anywhere, the
// result is one empty string.
func searchedFolders(words []*document.Fragment) (folders []string) {
	anywhere := []string{""}
	isAfterFind := false
	for _, w := range words {
		word := w.String()
		isAfterFind = isAfterFind && !strings.HasPrefix(word, "-") && word != "xargs"
		if isAfterFind || strings.HasSuffix(word, "/") {
			folder := path.Clean(word)
			if folder == "." || folder == "/" || strings.Contains(folder, "..") || strings.ContainsAny(folder, "$`~*?[") {
				return anywhere
			}
			folders = append(folders, folder+"/")
		}
		isAfterFind = isAfterFind || word == "find"
	}
	if folders == nil || len(folders) > maxSame {
		return anywhere
	}
	return folders
}

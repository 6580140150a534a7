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
// anywhere. Without one, as for $GITHUB_OUTPUT or the result of mktemp, it is taken to name another file.

// targets is what a whole script shows about the files that its writes may hit.
type targets struct {
	// shownValues has the texts that each variable gets: by an assignment, in an array, or from a for loop.
	shownValues map[string][]string
	// givenFiles are the values of the flags that name a config file.
	givenFiles []string
	// targetSteps counts the paths that were compared, and the bytes of those that were built.
	targetSteps int
}

// maxTargetSteps limits [targets.targetSteps]. Beyond it, no file counts as read.
const maxTargetSteps = 1_000_000

// anyFolder begins a pattern that matches by the last element of a path.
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

// showValue records a value of a variable, and the words in it. Of a substitution, only the patterns count.
func (t *targets) showValue(variable, value string) {
	if len(value) > maxPath {
		return
	}

	isComputed := containsOneOf([]byte(variableInPath.ReplaceAllString(value, "")), "$(", "`") || strings.Contains(value, "mktemp")
	if !isComputed || ownFolder.MatchString(value) {
		t.shownValues[variable] = append(t.shownValues[variable], value)
	}
	for word := range strings.FieldsSeq(value) {
		word = strings.Trim(word, "()\"'`")
		if word != value && (isPattern(word) || !isComputed) {
			t.shownValues[variable] = append(t.shownValues[variable], word)
		}
	}
}

// possiblePaths returns a path, and the paths or patterns that it becomes with the shown values of its variables.
func (s *script) possiblePaths(name string) []string {
	const most = 100
	paths := []string{name}
	for i := 0; i < len(paths) && s.targetSteps <= maxTargetSteps; i++ {
		for _, m := range variableInPath.FindAllStringSubmatch(paths[i], maxSame) {
			values := s.shownValues[m[1]+m[2]+m[3]]
			for _, value := range slices.Concat([]string{m[4]}, values[:min(len(values), most)]) {
				if value == "" || len(paths) == most {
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

	files := slices.Collect(maps.Keys(s.files))
	for _, given := range s.givenFiles {
		name, _ := s.path(given)
		files = append(files, s.possiblePaths(name)...)
	}
	files = append(files, patterns...)
	s.targetSteps += len(files) * len(patterns)
	if s.targetSteps > maxTargetSteps {
		return
	}
	slices.Sort(files)

	written, _ := s.path(target.String())
	wildcards := slices.DeleteFunc(slices.Clone(patterns), func(p string) bool { return !isPattern(p) })
	isMatched := func(name string) bool { return matchesOneOf(wildcards, name) }
	for _, file := range slices.Compact(files) {
		name, _ := s.path(file)
		if name != written && (slices.Contains(patterns, name) || len(wildcards) > 0 && slices.ContainsFunc(s.possiblePaths(name), isMatched)) {
			s.write(&document.Fragment{Text: []byte(file), From: target.From}, nil, appends, runner)
		}
	}
}

// matchesOneOf reports whether a path matches a pattern. A path that is only a variable matches none.
func matchesOneOf(patterns []string, name string) bool {
	if variableInPath.FindString(name) == name {
		return false
	}
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		compared := name
		if base, inAnyFolder := strings.CutPrefix(pattern, anyFolder); inAnyFolder {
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
	isNegated := hasWord(words, "!") || hasWord(words, "-not") || hasWord(words, "-prune")
	for i, w := range words {
		if isPattern(w.String()) || i > 0 && words[i-1].String() == "-name" {
			patterns = append(patterns, anyFolder+path.Base(w.String()))
		}
	}
	if patterns == nil || isNegated {
		return []string{anyFolder + "*"}
	}
	return patterns
}

package main

import (
	"context"
	"path"
	"regexp"
	"slices"
	"strings"
)

const changelogFile = "internal/docs/CHANGELOG.md"

// checkRemovedNames compares the lists of exported names of the last release with today's. Tests keep these lists true.
func (g *gate) checkRemovedNames(ctx context.Context) result {
	released, err := g.filesOf(ctx, lastRelease)
	if err != nil {
		return resultOf(err)
	}
	today := files{}
	err = g.eachFile(ctx, func(name string, content []byte) error {
		today[name] = content
		return nil
	})
	if err != nil {
		return resultOf(err)
	}

	if len(exportedNames(released)) == 0 {
		return fail("the release has no lists of exported names", "")
	}
	if missing := removedWithoutStep(released, today); len(missing) > 0 {
		return fail("keep these names, or add their steps to "+changelogFile, strings.Join(missing, "\n"))
	}
	return pass("")
}

// apiName is a public package, an exported name in it, or a field or method.
type apiName struct {
	// pkg is the path of the package from the root.
	pkg string
	// name is empty for the package.
	name string
	// member is empty unless this is a field or method of name.
	member string
}

// owner returns the package of a name, and the type of a member.
func (n apiName) owner() apiName {
	if n.member != "" {
		return apiName{pkg: n.pkg, name: n.name}
	}
	return apiName{pkg: n.pkg}
}

// qualified returns a member after its type, a name after its package, and the path of a package.
func (n apiName) qualified() string {
	switch {
	case n.member != "":
		return n.name + "." + n.member
	case n.name != "":
		return path.Base(n.pkg) + "." + n.name
	}
	return n.pkg
}

func (n apiName) String() string { return strings.TrimRight(n.pkg+"."+n.name+"."+n.member, ".") }

// removedWithoutStep returns the names that the release exports, today's code lacks, and the changelog does not name. One
// step covers a removed package or type with all that it contained.
func removedWithoutStep(released, today files) (missing []string) {
	before, now := exportedNames(released), exportedNames(today)
	steps := bullet.FindAllString(newSteps(string(today[changelogFile])), -1)

	for name := range before {
		if now[name] || name.name != "" && !now[name.owner()] {
			continue
		}
		if !slices.ContainsFunc(steps, func(step string) bool { return namesInCode(step, name) }) {
			missing = append(missing, name.String()+" is gone")
		}
	}
	slices.Sort(missing)
	return missing
}

var (
	apiList         = regexp.MustCompile(`(?:^internal/check/apitest/testdata|/testdata/api)/(\w+)\.txt$`)
	declaredName    = regexp.MustCompile(`^(?:const|var|func|type) (\w+)`)
	declaredMember  = regexp.MustCompile(`^(?:field (\w+)\.|method \(\*?(\w+)\) )(\w+)`)
	interfaceMethod = regexp.MustCompile(`[{;] ([A-Z]\w*)\(`)
)

// exportedNames reads the lists that package apitest writes.
func exportedNames(tree files) map[apiName]bool {
	names := map[apiName]bool{}
	for file, content := range tree {
		list := apiList.FindStringSubmatch(file)
		if list == nil {
			continue
		}
		pkg := strings.ReplaceAll(list[1], "_", "/")
		names[apiName{pkg: pkg}] = true

		for line := range strings.Lines(string(content)) {
			if m := declaredMember.FindStringSubmatch(line); m != nil {
				names[apiName{pkg, m[1] + m[2], m[3]}] = true
			}
			m := declaredName.FindStringSubmatch(line)
			if m == nil {
				continue
			}
			names[apiName{pkg: pkg, name: m[1]}] = true
			if strings.HasPrefix(line, "type "+m[1]+" interface{") {
				for _, method := range interfaceMethod.FindAllStringSubmatch(line, -1) {
					names[apiName{pkg, m[1], method[1]}] = true
				}
			}
		}
	}
	return names
}

var (
	// code matches a block or a span of code in Markdown.
	code = regexp.MustCompile("(?s)```.*?```|`[^`]+`")
	// bullet matches an item of a list in Markdown, with its indented lines.
	bullet = regexp.MustCompile(`(?m)^- .*(?:\n+ +\S.*)*`)
)

// newSteps returns the first section of the changelog, which has the steps from the last release to this commit.
func newSteps(changelog string) string {
	_, sections, _ := strings.Cut(changelog, "\n## ")
	first, _, _ := strings.Cut(sections, "\n## ")
	return first
}

// namesInCode reports whether the code in a text has a name with its qualifier. Both words alone would not do, because a
// step also has the names to use instead.
func namesInCode(text string, name apiName) bool {
	qualified := regexp.MustCompile(`\b` + regexp.QuoteMeta(name.qualified()) + `(?:[^\w./]|$)`)
	return slices.ContainsFunc(code.FindAllString(text, -1), qualified.MatchString)
}

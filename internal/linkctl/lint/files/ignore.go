package files

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// gitIgnores are the rules of all .gitignore files that apply to a directory. Rules of the
// nearest file are last, because the last match decides (see gitignore(5)).
type gitIgnores []ignoreRule

// ignoreRule is a line of a .gitignore file.
type ignoreRule struct {
	// base is the directory of the file, absolute and with slashes.
	base    string
	pattern *regexp.Regexp
	// keep is set for a rule with "!", which includes files again; dirs if the rule applies only to directories.
	keep, dirs bool
}

// ignoresAbove reads the .gitignore files of the repository that dir is in, from
// its root to the directory above dir. Outside a repository there are none.
func ignoresAbove(dir string) gitIgnores {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return nil
	}
	var above []string
	for at := abs; ; at = filepath.Dir(at) {
		if _, err := os.Stat(filepath.Join(at, ".git")); err == nil {
			break
		}
		if filepath.Dir(at) == at {
			return nil
		}
		above = append(above, filepath.Dir(at))
	}
	var list gitIgnores
	for _, parent := range slices.Backward(above) {
		list = list.with(parent)
	}
	return list
}

// with adds the rules of the .gitignore file of a directory, if it has one.
func (list gitIgnores) with(dir string) gitIgnores {
	data, err := os.ReadFile(filepath.Join(dir, ".gitignore"))
	if err != nil {
		return list
	}
	abs, err := filepath.Abs(dir)
	if err != nil {
		return list
	}
	list = slices.Clip(list) // other directories share the list: append must copy it
	for line := range strings.Lines(string(data)) {
		line = strings.TrimRight(line, "\r\n")
		if strings.HasPrefix(line, "#") {
			continue
		}
		if !strings.HasSuffix(line, `\ `) {
			line = strings.TrimRight(line, " ")
		}
		r := ignoreRule{base: filepath.ToSlash(abs)}
		line, r.keep = strings.CutPrefix(line, "!")
		line, r.dirs = strings.CutSuffix(line, "/")
		if r.pattern = Glob(line); r.pattern != nil && line != "" {
			list = append(list, r)
		}
	}
	return list
}

// ignored reports whether a file or directory is skipped: the last rule that matches
// decides.
func (list gitIgnores) ignored(file string, dir bool) bool {
	abs, _ := filepath.Abs(file) // fails if the working directory was deleted; then no rule matches
	name := filepath.ToSlash(abs)
	for _, r := range slices.Backward(list) {
		if rest, below := strings.CutPrefix(name, strings.TrimSuffix(r.base, "/")+"/"); below && (dir || !r.dirs) && r.pattern.MatchString(rest) {
			return !r.keep
		}
	}
	return false
}

// Glob converts a pattern of gitignore(5) to a regular expression. A pattern with a slash at
// its beginning or in its middle matches paths relative to its file; any other pattern matches
// names at any depth. The result is nil if the pattern can't match anything.
func Glob(glob string) *regexp.Regexp {
	const anyDepth = "(?:.*/)?"
	var b strings.Builder
	if !strings.Contains(glob, "/") {
		b.WriteString(anyDepth)
	}
	glob = globPart.ReplaceAllStringFunc(strings.TrimPrefix(glob, "/"), func(part string) string {
		if len(part) > 1 && part[0] == '[' { // a class never matches a slash
			return strings.ReplaceAll(part, "/", "\x00")
		}
		return strings.ReplaceAll(part, `\/`, "/")
	})
	names := strings.Split(glob, "/")
	for i, name := range names {
		switch last := i == len(names)-1; {
		case name == "**" && !last:
			b.WriteString(anyDepth)
		case name == "**" && i > 0:
			b.WriteString(".+")
		default:
			b.WriteString(globPart.ReplaceAllStringFunc(name, expression))
			if !last {
				b.WriteString("/")
			}
		}
	}
	pattern, err := regexp.Compile("^" + b.String() + "$")
	if err != nil {
		return nil
	}
	return pattern
}

// globPart matches one element of a glob: a character, which may have a backslash before it,
// or a class in brackets. A closing bracket that comes first in a class is one of its
// characters. classPart matches one element of a class.
var (
	globPart  = regexp.MustCompile(`\[(?:[!^](?:\[:\w+:\]|\\.|[^\\])|\[:\w+:\]|\\.|[^!^\\])(?:\[:\w+:\]|\\.|[^\]\\])*\]|\\?.`)
	classPart = regexp.MustCompile(`\[:\w+:\]|\\?.`)
)

// withoutSlash replaces the named classes that contain a slash, because a glob's class never matches one.
var withoutSlash = map[string]string{"[:punct:]": "!-.:-@\\[-`{-~", "[:graph:]": "!-.0-~", "[:print:]": " -.0-~"}

// expression converts an element of a glob to a regular expression. Only a slash in the glob matches a slash.
func expression(part string) string {
	switch part {
	case "*":
		return "[^/]*"
	case "?":
		return "[^/]"
	case "[", `\`: // an open bracket, or a backslash at the end, matches nothing
		return "("
	}
	if part[0] != '[' {
		return regexp.QuoteMeta(strings.TrimPrefix(part, `\`))
	}
	begin, class := "[", part[1:len(part)-1]
	if strings.ContainsRune("!^", rune(class[0])) {
		begin, class = "[^/", class[1:]
	}
	return begin + classPart.ReplaceAllStringFunc(class, func(c string) string {
		switch {
		case strings.HasPrefix(c, "[:"): // regular expressions have the same classes
			return cmp.Or(withoutSlash[c], c)
		case c == "-" || c == `\-`: // of a range, or not
			return c
		}
		return regexp.QuoteMeta(strings.TrimPrefix(c, `\`))
	}) + "]"
}

// excluded reports whether a glob of --exclude matches a path relative to the directory on
// the command line. The globs work like those in a .gitignore file of that directory.
func excluded(globs []*regexp.Regexp, rel string) bool {
	name := path.Clean(filepath.ToSlash(rel))
	return slices.ContainsFunc(globs, func(g *regexp.Regexp) bool { return g.MatchString(name) })
}

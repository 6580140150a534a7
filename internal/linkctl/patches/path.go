package patches

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
)

const (
	// maxPath is the greatest length of a path that is followed. A longer one may lead to every file.
	maxPath = 1 << 10
	// maxSymlinks is how many symbolic links of a path are followed. It ends a circle.
	maxSymlinks = 40
)

// symlinks has the target of each symbolic link, as an absolute path or one from the top of the repository.
type symlinks map[string]string

// resolve returns a path without symbolic links. The result may be outside the repository.
func (all symlinks) resolve(name string) string {
	for end, followed := 1, 0; end <= min(len(name), maxPath) && followed < maxSymlinks; end++ {
		if end < len(name) && name[end] != '/' {
			continue
		}
		if target, isLink := all[name[:end]]; isLink {
			name = path.Join(target, name[end:])
			end = 0
			followed++
		}
	}
	return name
}

// join returns the path of a name that stands in a folder.
func join(dir, name string) string {
	name = strings.ReplaceAll(name, `\`, "/")
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(dir, name)
}

// placesOf returns the places to which a path may lead. One that leaves the repository may enter it again at any folder.
func placesOf(name string) []string {
	switch {
	case len(name) > maxPath:
		return []string{wildcard}
	case fs.ValidPath(name):
		return []string{name}
	}
	return endsOf(name)
}

// endsOf returns a path, and what follows each of its slashes, except a lone wildcard.
func endsOf(name string) (ends []string) {
	for more := true; more && name != wildcard; _, name, more = strings.Cut(name, "/") {
		ends = append(ends, name)
	}
	return ends
}

var (
	// urlStart matches the scheme and the host of a URL that Kustomize accepts.
	urlStart = regexp.MustCompile(`^(?:(?:git::)?\w+://[^/]*/|[\w.-]+@[^:/]+[:/]|github\.com[:/])`)
	// repositoryName matches the repository at the beginning of a URL's path.
	repositoryName = regexp.MustCompile(`^(?:.*?//|.*?_git/[^/]*|.*?\.git\b|[^/]*/[^/]*)`)
)

// pathsOf returns the paths that an entry of a kustomization in dir may mean. A URL may be that of the repository itself.
func pathsOf(dir, entry string) []string {
	if len(entry) > maxPath {
		return []string{wildcard}
	}
	if start := urlStart.FindString(entry); start != "" {
		address, _, _ := strings.Cut(entry[len(start):], "?")
		if documentName.MatchString(address) {
			return endsOf(address)
		}
		dir, entry = ".", "./"+repositoryName.ReplaceAllString(address, "")
	}

	i := strings.IndexAny(entry, expressionSigns)
	switch {
	case i < 0:
		return []string{join(dir, entry)}
	case i == 0 && (strings.Contains(entry, "/") || !documentName.MatchString(entry)), strings.Contains(entry[i:], "../"):
		return []string{wildcard}
	}
	folder := join(dir, path.Dir(entry[:i]))
	if !fs.ValidPath(folder) {
		return []string{wildcard}
	}
	return []string{path.Join(folder, wildcard)}
}

// templateEndings is a pattern for what the name of a template adds to that of its result.
const templateEndings = `(?:\.(?:example|sample|template|tmpl|tpl|tftpl|gotmpl|j2|jinja2?|erb|dist|in|envsubst))*`

// documentName matches the end of the name of a file in YAML or JSON. The group has the endings of a template.
var documentName = regexp.MustCompile(`(?i)\.(?:ya?ml|json)(` + templateEndings + `)$`)

// renderedName returns the path of a file without endings such as .j2.
func renderedName(file string) string {
	if m := documentName.FindStringSubmatch(path.Base(file)); m != nil {
		return strings.TrimSuffix(file, m[1])
	}
	return file
}

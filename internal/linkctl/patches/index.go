// Package patches finds the ClusterLink resources that Kustomize, Flux, Argo CD or ytt may change before they are deployed.
//
// It applies no patch and evaluates no template. A patch that it can't read may change every link, and a path that it can't
// read may lead to every file.
//
// [Find] searches a repository. [ReadKustomization] and [TopicPatches] search nothing, and are what linkctl uses.
package patches

import (
	"path"
	"slices"
	"strings"
)

// wildcard stands for every link. At the end of a path, it stands for every file in a folder and below it.
const wildcard = "*"

// names is a set of names of links, among which may be wildcard.
type names map[string]bool

// includer is a kustomization or a deployment that uses other files, or a symbolic link.
type includer struct {
	file    string
	patched names
	// result is the path by which others include what the includer makes of its files. It is empty for a deployment.
	result string
}

// Index shows which files of a repository include and patch which others. It is not safe for concurrent use.
type Index struct {
	// includers has the includers of each file, folder or path with a wildcard.
	includers map[string][]*includer
	// patched has the links that any includer patches.
	patched  names
	symlinks symlinks
	// patchersOfAll keeps the results of [Index.climb] for wildcard, which every link needs.
	patchersOfAll map[string]string
}

// PatcherOf names, for a message, a file that may change the link which has this metadata.name in a file. It returns "" if
// there is none.
func (x *Index) PatcherOf(file, name string) string {
	file = x.symlinks.resolve(path.Clean(file))
	starts := []string{file, renderedName(file)}
	if patcher := x.climb(starts, x.patchersOfAll, func(n names) bool { return n[wildcard] }); patcher != "" {
		return patcher
	}

	switch {
	case strings.ContainsAny(name, expressionSigns):
		return x.climb(starts, map[string]string{}, func(n names) bool { return len(n) > 0 })
	case x.patched[name]:
		return x.climb(starts, map[string]string{}, func(n names) bool { return n[name] })
	}
	return ""
}

// climb returns the file of an includer that matches and includes one of the paths, directly or through others. Known has
// the results for the paths that earlier calls have visited.
func (x *Index) climb(starts []string, known map[string]string, matches func(names) bool) (patcher string) {
	isSeen := map[string]bool{}
	var finds func(name string) bool
	finds = func(name string) bool {
		if result, isKnown := known[name]; isKnown || isSeen[name] {
			patcher = result
			return patcher != ""
		}
		isSeen[name] = true

		includers := x.includers[name]
		leadsToPatch := func(in *includer) bool { return in.result != "" && finds(in.result) }
		if i := slices.IndexFunc(includers, func(in *includer) bool { return matches(in.patched) }); i >= 0 {
			patcher = includers[i].file
		} else if !slices.ContainsFunc(includers, leadsToPatch) && !finds(wildcardAround(name)) {
			return false
		}
		known[name] = patcher
		return true
	}

	if !slices.ContainsFunc(starts, finds) { // within a circle, only a complete search shows that a path has no patcher
		for name := range isSeen {
			known[name] = ""
		}
	}
	return patcher
}

// wildcardAround returns the next wider path with a wildcard. The widest is wildcard itself.
func wildcardAround(name string) string {
	if path.IsAbs(name) {
		return wildcard
	}
	return path.Join(path.Dir(strings.TrimSuffix(name, "/"+wildcard)), wildcard)
}

// add records that an includer uses files or folders.
func (x *Index) add(in *includer, paths ...string) {
	for name := range in.patched {
		x.patched[name] = true
	}
	x.addPaths(in, paths...)
}

// addPaths is like [Index.add] for an includer whose patched links are recorded already.
func (x *Index) addPaths(in *includer, paths ...string) {
	for _, name := range paths {
		for _, place := range placesOf(x.symlinks.resolve(name)) {
			x.includers[place] = append(x.includers[place], in)
		}
	}
}

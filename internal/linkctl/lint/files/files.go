// Package files finds the files that a command line names, directly or by their
// directory. It skips files that git ignores.
package files

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// File is a file that was named, or found in a directory that was.
type File struct {
	Name string
	// Dir is the directory that it was found in, empty if it was named itself.
	Dir string
	// Passed is the reason why a file of a directory is skipped; it is empty if the
	// file is read.
	Passed string
	// Err is the reason why the file, or the content of the directory, can't be read.
	Err error
}

// pipelines are the hidden directories and files in which repositories keep the scripts of their pipelines.
var pipelines = strings.Fields(`.github .gitlab .gitea .forgejo .circleci .buildkite .azuredevops .azure-pipelines .azure .pipelines .tekton .woodpecker
	.semaphore .harness .jenkins .teamcity .concourse .argo .builds .ci .devcontainer
	.gitlab-ci.yml .travis.yml .drone.yml .woodpecker.yml .cirrus.yml .appveyor.yml .build.yml`)

// skipped are directories that contain dependencies.
var skipped = []string{"node_modules", "vendor"}

// Find lists the files for a name: the file itself, or all files below a directory, in
// the order of their names. In directories it omits hidden files, except pipelines, and
// marks files as skipped if .gitignore or exclude matches them, or if they are not regular
// files.
func Find(name string, exclude []*regexp.Regexp) []File {
	info, err := os.Stat(name)
	if err != nil || !info.IsDir() {
		return []File{{Name: name, Err: Reason(err)}}
	}
	var list []File
	rules := map[string]gitIgnores{filepath.Clean(name): ignoresAbove(name).with(name)}
	root := name + string(filepath.Separator) // the separator makes WalkDir follow a symbolic link
	_ = filepath.WalkDir(root, func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			list = append(list, File{Name: strings.TrimSuffix(file, string(filepath.Separator)), Dir: name, Err: Reason(err)})
			return nil
		}
		if file == root {
			return nil
		}
		rel, _ := filepath.Rel(name, file) // file is below name
		hidden, above := strings.HasPrefix(entry.Name(), ".") && !slices.Contains(pipelines, entry.Name()), rules[filepath.Dir(file)]
		if entry.IsDir() {
			if hidden || slices.Contains(skipped, entry.Name()) || above.ignored(file, true) || excluded(exclude, rel) {
				return fs.SkipDir
			}
			rules[file] = above.with(file)
			return nil
		}
		info, statErr := os.Stat(file)
		if hidden || statErr == nil && info.IsDir() { // a symbolic link to a directory may lead back to it
			return nil
		}
		passed := ""
		switch {
		case excluded(exclude, rel):
			passed = "--exclude matches it"
		case above.ignored(file, false):
			passed = ".gitignore matches it"
		case errors.Is(statErr, fs.ErrNotExist):
			passed = "it is a symbolic link to a missing file"
		case statErr == nil && !info.Mode().IsRegular(): // opening a pipe may block for ever
			passed = "it is not a regular file"
		}
		list = append(list, File{Name: file, Dir: name, Passed: passed})
		return nil
	})
	return list
}

// Reason returns an error without the file name that package os adds.
func Reason(err error) error {
	if p, ok := errors.AsType[*os.PathError](err); ok {
		return p.Err
	}
	return err
}

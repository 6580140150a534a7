package lint

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint/files"
	"github.com/clusterlink-go/clusterlink/link/reader"
)

// MarkPatched calls [reader.MarkPatched] for the YAML files of the definitions, with the repository around each. It returns
// an error for each search that was incomplete.
func MarkPatched(list []*Definition) (errs []error) {
	byRepository := map[string]map[string]*reader.File{}
	isSeen := map[*Document]bool{}
	for _, d := range list {
		if d.Format != reader.CFK || d.Read == nil || isSeen[d.Document] {
			continue
		}
		isSeen[d.Document] = true

		places, err := d.placesInRepositories()
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", d.Name, err))
			continue
		}
		for top, name := range places {
			if byRepository[top] == nil {
				byRepository[top] = map[string]*reader.File{}
			}
			byRepository[top][name] = d.Read
		}
	}

	for _, top := range slices.Sorted(maps.Keys(byRepository)) {
		if err := markPatchedIn(top, byRepository[top]); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", top, err))
		}
	}
	return errs
}

func markPatchedIn(top string, read map[string]*reader.File) error {
	root, err := os.OpenRoot(top)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }() // it was only read
	return reader.MarkPatched(root.FS(), read)
}

// placesInRepositories returns the document's path in each repository that may change it, by the repository's top folder.
// There are several if the document is in a submodule, or if a symbolic link leads from one repository into another.
// There is none for a pipe.
func (d *Document) placesInRepositories() (map[string]string, error) {
	if d.Name == StdinName {
		return nil, nil
	}
	if info, err := os.Stat(d.Name); err != nil || !info.Mode().IsRegular() {
		return nil, err
	}

	current, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	current = resolved(current) // the system applies .. to the real folder
	file := absolute(current, d.Name)
	outsideGit := d.topOutsideGit(current)

	places := map[string]string{}
	spellings := []string{resolved(file), file, filepath.Join(resolved(filepath.Dir(file)), filepath.Base(file))} // the last one wins
	for _, spelling := range spellings {
		for top := cmp.Or(files.RepositoryOf(filepath.Dir(spelling)), outsideGit); isWithin(top, spelling); top = superprojectOf(top) {
			name, err := filepath.Rel(top, spelling)
			if err != nil {
				return nil, err
			}
			places[resolved(top)] = filepath.ToSlash(name)
		}
	}
	return places, nil
}

// topOutsideGit returns the current directory, or the parent of it that the document's path names. For any other path, it
// returns the argument's folder.
func (d *Document) topOutsideGit(current string) string {
	folder := absolute(current, cmp.Or(d.Dir, filepath.Dir(d.Name)))
	for !filepath.IsAbs(d.Name) && !isWithin(current, folder) && current != filepath.Dir(current) {
		current = filepath.Dir(current)
	}
	isBelow := isWithin(current, folder) || isWithin(current, resolved(folder))
	if isBelow && current != filepath.Dir(current) { // the whole file system is no repository
		return current
	}
	return folder
}

// superprojectOf returns the top folder of the repository around another one if it has submodules, and otherwise "".
func superprojectOf(top string) string {
	around := files.RepositoryOf(filepath.Dir(top))
	if _, err := os.Stat(filepath.Join(around, ".gitmodules")); errors.Is(err, fs.ErrNotExist) || around == top {
		return ""
	}
	return around
}

func absolute(current, name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(current, name)
}

// resolved returns a path without symbolic links. It returns the path unchanged if they can't be followed.
func resolved(name string) string {
	target, err := filepath.EvalSymlinks(name)
	if err != nil {
		return name
	}
	return target
}

func isWithin(folder, name string) bool {
	relative, err := filepath.Rel(folder, name)
	return err == nil && filepath.IsLocal(relative)
}

package lint

import (
	"cmp"
	"fmt"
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
		if d.Format != reader.CFK || d.Name == StdinName || d.Read == nil || isSeen[d.Document] {
			continue
		}
		isSeen[d.Document] = true

		top, name, err := d.placeInRepository()
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", d.Name, err))
			continue
		}
		if byRepository[top] == nil {
			byRepository[top] = map[string]*reader.File{}
		}
		byRepository[top][name] = d.Read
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

// placeInRepository returns the top folder of the document's repository, and the document's path in it. Outside Git, the
// top is the current directory, or the parent of it that the path names. For any other path, it is the argument's folder.
func (d *Document) placeInRepository() (top, name string, err error) {
	current, err := os.Getwd()
	if err != nil {
		return "", "", err
	}
	file, err := filepath.Abs(d.Name)
	if err != nil {
		return "", "", err
	}
	top, err = filepath.Abs(cmp.Or(d.Dir, filepath.Dir(d.Name)))
	if err != nil {
		return "", "", err
	}

	for !filepath.IsAbs(d.Name) && !isWithin(current, top) && current != filepath.Dir(current) {
		current = filepath.Dir(current)
	}
	if isWithin(current, top) && current != filepath.Dir(current) { // the whole file system is no repository
		top = current
	}
	if files.RepositoryOf(filepath.Dir(file)) == "" { // a symbolic link may lead into one
		target, err := filepath.EvalSymlinks(file)
		if err == nil && files.RepositoryOf(filepath.Dir(target)) != "" { // a pipe has no target
			file = target
		}
	}
	top = cmp.Or(files.RepositoryOf(filepath.Dir(file)), top)

	name, err = filepath.Rel(top, file)
	return top, filepath.ToSlash(name), err
}

func isWithin(folder, name string) bool {
	relative, err := filepath.Rel(folder, name)
	return err == nil && filepath.IsLocal(relative)
}

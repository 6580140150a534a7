package lint

import (
	"bytes"
	"cmp"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/clusterlink-go/clusterlink/link/reader"
)

// isInModule reports whether a file is read with its Terraform module: it is about links, or may call a module that is.
func (d *Document) isInModule() bool {
	ext := filepath.Ext(d.Name)
	inHCL := d.Format == reader.Terraform && (ext == ".tf" || ext == ".tofu")
	return inHCL && (d.Passed == "" || bytes.Contains(d.Data, []byte("module")))
}

// readModules parses the files of Terraform modules, all of one root together.
func readModules(current fs.FS, docs []*Document) {
	byRoot := map[string][]*Document{}
	for _, d := range docs {
		if d.module != nil && d.Err == nil {
			d.root = rootOf(current, d.Name, cmp.Or(d.Dir, filepath.Dir(d.Name)))
			byRoot[d.root] = append(byRoot[d.root], d)
		}
	}

	for root, group := range byRoot {
		if !slices.ContainsFunc(group, func(d *Document) bool { return d.Passed == "" }) {
			continue
		}
		if err := Protect("reading", func() { readRoot(root, group) }); err != nil {
			for _, d := range group {
				d.Err = err
			}
		}
	}
}

func readRoot(root string, docs []*Document) {
	names := make([]string, len(docs))
	texts := map[string][]byte{}
	for i, d := range docs {
		name, _ := filepath.Rel(root, d.Name) // can't fail: root is a beginning of the name
		names[i] = filepath.ToSlash(name)
		texts[names[i]] = d.module
	}

	folder, done := openFolder(root)
	defer done()
	read := reader.ReadModules(folder, texts)
	for i, d := range docs {
		if d.Passed == "" {
			d.Read = read[names[i]]
			d.Data = d.Read.Kept()
		}
	}
}

// rereadModules reads each module again from the top of its repository, unless that was its root. A document gets the new
// result only if that shows more definitions which another file may change.
func rereadModules(docs []*Document) {
	byRepository := map[string]map[*Document]string{}
	for _, d := range docs {
		if d.module == nil || d.Err != nil || d.Name == StdinName {
			continue
		}
		top, name, err := d.placeInRepository()
		switch {
		case err != nil:
			d.Err = err
		case filepath.Join(d.root, name) == filepath.Clean(d.Name):
		case byRepository[top] == nil:
			byRepository[top] = map[*Document]string{d: name}
		default:
			byRepository[top][d] = name
		}
	}

	for top, names := range byRepository {
		if err := Protect("reading", func() { rereadIn(top, names) }); err != nil {
			for d := range names {
				d.Err = err
			}
		}
	}
}

func rereadIn(top string, names map[*Document]string) {
	texts := map[string][]byte{}
	for d, name := range names {
		texts[name] = d.module
	}

	folder, done := openFolder(top)
	defer done()
	read := reader.ReadModules(folder, texts)
	for d, name := range names {
		if d.Read != nil && countChanged(read[name]) > countChanged(d.Read) {
			d.Read, d.root = read[name], top
		}
	}
}

// countChanged counts the links and operations of a file that have a [reader.Context.ChangedBy].
func countChanged(f *reader.File) (count int) {
	for i := range f.Items {
		if f.Items[i].Context().ChangedBy != "" {
			count++
		}
	}
	for i := range f.Operations {
		if f.Operations[i].Context().ChangedBy != "" {
			count++
		}
	}
	return count
}

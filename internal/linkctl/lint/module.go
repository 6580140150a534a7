package lint

import (
	"bytes"
	"cmp"
	"io/fs"
	"maps"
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

// rereadModules reads each module again from the top of its repository. A document gets the new result only if that has
// more doubts. Otherwise the wider view could change which files the module's commands get.
func rereadModules(docs []*Document) {
	byRepository := map[string]map[*Document]string{}
	for _, d := range docs {
		if d.module == nil || d.Err != nil {
			continue
		}
		var places map[string]string
		places, d.Err = d.placesInRepositories()
		for top, name := range places {
			if byRepository[top] == nil {
				byRepository[top] = map[*Document]string{}
			}
			byRepository[top][d] = name
		}
	}

	for _, top := range slices.Sorted(maps.Keys(byRepository)) {
		names := byRepository[top]
		if err := Protect("reading", func() { rereadIn(top, names) }); err != nil {
			for d := range names {
				d.Err = err
			}
		}
	}
}

func rereadIn(top string, names map[*Document]string) {
	texts := map[string][]byte{}
	isSameView := true
	for d, name := range names {
		texts[name] = d.module
		isSameView = isSameView && filepath.Join(d.root, name) == filepath.Clean(d.Name)
	}
	if isSameView {
		return
	}

	folder, done := openFolder(top)
	defer done()
	read := reader.ReadModules(folder, texts)
	for d, name := range names {
		if d.Read != nil && hasMoreDoubts(read[name], d.Read) {
			d.Read, d.root = read[name], top
		}
	}
}

// hasMoreDoubts reports whether another file may change more definitions of a than of b or, if as many, whether more
// have a folder that was not searched.
func hasMoreDoubts(a, b *reader.File) bool {
	changedA, unlistedA := countDoubts(a)
	changedB, unlistedB := countDoubts(b)
	return cmp.Or(changedA-changedB, unlistedA-unlistedB) > 0
}

func countDoubts(f *reader.File) (changed, unlisted int) {
	count := func(c reader.Context) {
		if c.ChangedBy != "" {
			changed++
		}
		if c.UnlistedFolder != "" {
			unlisted++
		}
	}
	for i := range f.Items {
		count(f.Items[i].Context())
	}
	for i := range f.Operations {
		count(f.Operations[i].Context())
	}
	return changed, unlisted
}

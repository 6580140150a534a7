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

package reader

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/patches"
)

// The reader applies no patch of Kustomize. This file only finds the links that a patch may change.

// isKustomized reports whether Kustomize combines the files of the folder, or has patches in it.
func (d *disk) isKustomized() bool {
	if d.files == nil {
		return false
	}

	if d.kustomized == nil {
		search := d.unlimited()
		d.kustomized = new(slices.ContainsFunc(patches.KustomizationNames(), func(name string) bool {
			above := search.read("../" + name)
			return search.read(name) != nil || (above != nil && bytes.Contains(above.Text, []byte(path.Base(d.dir)+"/")))
		}))
	}
	return *d.kustomized
}

// MarkPatched sets [Context.ChangedBy] for each ClusterLink resource that a kustomization in the repository may patch or
// rename. The kustomizations in resources of Flux and Argo CD count too, and so does each overlay of ytt that names the
// kind ClusterLink. The keys of files are paths in the repository.
//
// MarkPatched reads all YAML and JSON files of the repository, unless none of the given files has a ClusterLink. A
// kustomization that it can't parse counts as a patch of each link that it may include.
//
// It returns an error if a key is outside the repository, or if the search is incomplete: a folder can't be listed, a file
// can't be read or has more than 64 MiB, or the repository has more than 200 000 files. It then marks the links for which it
// has found a patch.
func MarkPatched(repository fs.FS, files map[string]*File) error {
	var index *patches.Index
	var err error
	for _, name := range slices.Sorted(maps.Keys(files)) {
		for i := range files[name].Items {
			item := &files[name].Items[i]
			if item.resource == nil {
				continue
			}
			if index == nil {
				index, err = patches.Find(repository, toolFolders)
			}
			if err == nil && !fs.ValidPath(path.Clean(name)) {
				err = fmt.Errorf("reader: %q is not a path within the repository", name)
			}
			item.context.ChangedBy = cmp.Or(item.context.ChangedBy, index.PatcherOf(name, item.resource.Get("metadata", "name").String()))
		}
	}
	return err
}

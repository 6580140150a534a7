package reader

import (
	"bytes"
	"cmp"
	"path"
	"path/filepath"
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

// mayBeKustomized is like [disk.isKustomized] for a folder without a kustomization of its own, but opens no file.
func (d *disk) mayBeKustomized() bool {
	if d.kustomized != nil {
		return *d.kustomized
	}
	return patches.KustomizationIn(d.all, path.Join(d.dir, "..")) != ""
}

// MarkKustomized records what Kustomize may do to a YAML file that was read from this folder. It sets
// [Context.ChangedBy] for each ClusterLink whose spec the kustomization beside the file may patch, or which it renames
// although it has no spec.name. In any directory of Kustomize, it sets [Context.NotApplied].
//
// MarkKustomized reads only that kustomization and the files that it names. A patch that can't be read may change each
// link that it selects.
func (f *Folder) MarkKustomized(file *File) {
	if f.files == nil {
		return
	}
	d := f.disk(file.name)
	if d.kustomization == nil {
		d.kustomization = patches.ReadKustomization(f.files, d.dir)
	}
	k := d.kustomization
	if k == nil && !d.mayBeKustomized() {
		return
	}

	(&found{items: file.Items, operations: file.Operations}).markNotApplied("the overlays of Kustomize", 0, 0)
	if k == nil || !k.MayInclude(filepath.Base(file.name)) {
		return
	}
	for i := range file.Items {
		if item := &file.Items[i]; item.resource != nil && k.MayChange(item.resource) {
			item.context.ChangedBy = cmp.Or(item.context.ChangedBy, k.String())
		}
	}
}

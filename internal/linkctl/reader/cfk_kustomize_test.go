package reader_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
)

const twoResources = "kind: ClusterLink\nmetadata: {name: a}\nspec: {}\n---\nkind: ClusterLink\nmetadata: {name: b}\nspec: {}\n"

// lockedFS can't list its folder "a".
type lockedFS struct{ fstest.MapFS }

func (f lockedFS) ReadDir(name string) ([]fs.DirEntry, error) {
	if name == "a" {
		return nil, fs.ErrPermission
	}
	return f.MapFS.ReadDir(name)
}

func FuzzFilesBesideADefinition(f *testing.F) {
	f.Add("resources: [links.yaml]\ncomponents: [a]\npatches: [{path: links.yaml}, {patch: 'kind: A'}]\nreplacements: [{targets: [{}]}]")
	f.Add("apiVersion: kustomize.toolkit.fluxcd.io/v1\nspec: {path: ../a, kustomize: {namePrefix: a}}")
	f.Add(`{"resource": [{"confluent_cluster_link": {"a": {}}}], "locals": {"a": 1}, "name": "b"}`)
	f.Add("name = \"b\"\nmodule \"a\" {\n count = 0\n}\n")
	f.Fuzz(func(t *testing.T, text string) {
		file := &fstest.MapFile{Data: []byte(text)}
		folder := fstest.MapFS{"kustomization.yaml": file, "override.tf": file, "prod.tfvars": file, "terraform.tfvars": {Data: []byte(`name = "a"`)}}

		module := reader.ReadFileIn(folder, "main.tf", []byte("resource \"confluent_cluster_link\" \"a\" {\n link_name = var.name\n}\n"), reader.Terraform)
		resources := reader.ReadFileIn(folder, "links.yaml", []byte(twoResources), reader.CFK)
		reader.NewFolder(folder).MarkKustomized(resources)
		reader.MarkOverlays([]*reader.File{resources}, map[string][]byte{"kustomization.yaml": file.Data})
		if len(module.Items) != 1 || len(resources.Items) != 2 {
			t.Errorf("got %d and %d links, want 1 and 2", len(module.Items), len(resources.Items))
		}
	})
}

func TestLockedFolderMayChangeOnlyItsOwnModule(t *testing.T) {
	module := []byte("resource \"confluent_cluster_link\" \"a\" {\n link_name = var.name\n}\n")
	folder := lockedFS{fstest.MapFS{"main.tf": {Data: module}, "a/main.tf": {Data: module}, "terraform.tfvars": {Data: []byte(`name = "a"`)}}}
	if c := reader.ReadFileIn(folder, "main.tf", module, reader.Terraform).Items[0].Context(); c.ChangedBy != "" {
		t.Errorf("above the locked folder, got %+v, want no change", c)
	}
	if c := reader.ReadFileIn(folder, "a/main.tf", module, reader.Terraform).Items[0].Context(); c.ChangedBy != "a/*override.tf" {
		t.Errorf("in the locked folder, got %+v, want a change by its override files", c)
	}
}

func TestAKustomizationBehindASymbolicLinkCounts(t *testing.T) {
	const unread = "kustomization.yaml (which can't be parsed)"
	for target, want := range map[string]string{"inside.yaml": "", "../outside.yaml": unread, "missing.yaml": unread} {
		t.Run(target, func(t *testing.T) {
			dir := t.TempDir()
			harmless := &fstest.MapFile{Data: []byte("resources: [links.yaml]")}
			if err := os.CopyFS(dir, fstest.MapFS{"outside.yaml": harmless, "prod/inside.yaml": harmless}); err != nil {
				t.Fatal(err)
			}
			if err := os.Symlink(target, filepath.Join(dir, "prod", "kustomization.yaml")); err != nil {
				t.Skipf("this system makes no symbolic link: %v", err)
			}
			root, err := os.OpenRoot(filepath.Join(dir, "prod"))
			if err != nil {
				t.Fatal(err)
			}
			defer root.Close()

			folder := reader.NewFolder(root.FS())
			file := folder.ReadFile("links.yaml", []byte(twoResources), reader.CFK)
			folder.MarkKustomized(file)
			if c := file.Items[0].Context(); c.ChangedBy != want || c.NotApplied == "" {
				t.Errorf("got %+v, want a change by %q, and overlays that are not applied", c, want)
			}
		})
	}
}

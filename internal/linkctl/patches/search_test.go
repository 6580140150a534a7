package patches_test

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"testing"
	"testing/fstest"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/patches"
	"github.com/clusterlink-go/clusterlink/internal/testutil"
)

func init() { testutil.Fix() }

// lockedFS can't read any of its files.
type lockedFS struct{ fstest.MapFS }

func (lockedFS) ReadFile(string) ([]byte, error) { return nil, fs.ErrPermission }

func TestLockedFileIsReported(t *testing.T) {
	for file, want := range map[string]struct {
		patcher string
		err     error
	}{
		"base/kustomization.yaml": {"base/kustomization.yaml", fs.ErrPermission},
		"prod/kustomization.yaml": {err: fs.ErrPermission},
		"prod/flux.yaml":          {err: fs.ErrPermission},
		"prod/key.pem":            {},
	} {
		index, err := patches.Find(lockedFS{fstest.MapFS{file: {}}}, nil)
		if got := index.PatcherOf("base/link.yaml", "dr"); got != want.patcher || !errors.Is(err, want.err) {
			t.Errorf("with %s locked, got %q and %v, want %v", file, got, err, want)
		}
	}
}

func TestTemplateOfALinkIsPatchedLikeItsResult(t *testing.T) {
	index, err := patches.Find(fstest.MapFS{"kustomization.yaml": {Data: []byte("resources: [link.yaml]\npatches: [{target: {name: dr}}]")}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"dr": "kustomization.yaml", "${NAME}": "kustomization.yaml", "other": ""} {
		if got := index.PatcherOf("link.yaml.j2", name); got != want {
			t.Errorf("the link %s is patched by %q, want %q", name, got, want)
		}
	}
}

func TestLinkIsPatchedIfAChainOfKustomizationsLeadsToIt(t *testing.T) {
	const folders = 7
	rapid.Check(t, func(t *rapid.T) {
		folder := rapid.IntRange(0, folders-1)
		bases := rapid.SliceOfN(rapid.SliceOfN(folder, 0, 2), folders, folders).Draw(t, "bases")
		patched := rapid.SliceOfN(folder, 0, 2).Draw(t, "patching")
		patch := rapid.SampledFrom([]string{"namePrefix: a-\n", "patches: [{target: {name: dr}}]\n"}).Draw(t, "patch")

		repository := fstest.MapFS{}
		for i := range folders {
			text := []byte("resources:\n- link.yaml\n")
			for _, base := range bases[i] {
				text = fmt.Appendf(text, "- ../%d\n", base)
			}
			if slices.Contains(patched, i) {
				text = append(text, patch...)
			}
			repository[fmt.Sprintf("%d/kustomization.yaml", i)] = &fstest.MapFile{Data: text}
		}
		for i := 0; i < len(patched); i++ {
			for _, base := range bases[patched[i]] {
				if !slices.Contains(patched, base) {
					patched = append(patched, base)
				}
			}
		}

		index, err := patches.Find(repository, nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range folders {
			if got := index.PatcherOf(fmt.Sprintf("%d/link.yaml", i), "dr"); (got != "") != slices.Contains(patched, i) {
				t.Errorf("folder %d is patched by %q, want patches only for %v", i, got, patched)
			}
		}
	})
}

func FuzzNoFileHidesAPatch(f *testing.F) {
	f.Add("resources:\n- {{ a }}\n{% if b %}\n- https://a/b/c//d?e\n{% endif %}\ncomponents: [., ../a]\n")
	f.Add("metadata:\n  {{ a }}\napiVersion: kustomize.toolkit.fluxcd.io/v1\nspec: {path: a, patches: [{patch: 'a: b', target: {}}]}")
	f.Add("patches: [{target: {}, patch: '[{path: /spec, value: {path: a, components: [b]}}]'}]\nsource: {repoURL: a, path: a}")
	f.Add("helmCharts: [{name: /a}]\npatches: #@ a\nkustomize: <%= a %>\npath: [")
	f.Fuzz(func(t *testing.T, text string) {
		file := &fstest.MapFile{Data: []byte(text)}
		index, err := patches.Find(fstest.MapFS{
			"a/kustomization.yaml": file, "a/kustomization.yaml.j2": file, "a/flux.yaml": file,
			"kustomization.yaml": {Data: []byte("resources: [a/link.yaml]\npatches: [{target: {name: dr}}]")},
		}, nil)
		if err != nil || index.PatcherOf("a/link.yaml", "dr") == "" {
			t.Errorf("want a patcher and no error, got the error %v", err)
		}
	})
}

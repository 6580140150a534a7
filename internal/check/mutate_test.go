package main

import (
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/mutant"
)

// A package that is moved must not break the long job unnoticed.
func TestMutatedPackagesExist(t *testing.T) {
	for _, p := range mutatedPackages {
		if files, err := filepath.Glob("../../" + p.pkg + "/*.go"); err != nil || len(files) == 0 {
			t.Errorf("%s is not a package: %v", p.pkg, err)
		}
		for _, pkg := range p.tests {
			if files, err := filepath.Glob("../../" + pkg + "/*_test.go"); err != nil || len(files) == 0 {
				t.Errorf("%s has no tests: %v", pkg, err)
			}
		}
	}
}

func TestSample(t *testing.T) {
	var edits []mutant.Edit
	for i := range 50 {
		edits = append(edits, mutant.Edit{File: "a.go", ID: i + 1})
	}
	first, again := sample(slices.Clone(edits), 20, 1), sample(slices.Clone(edits), 20, 1)
	if len(first) != 20 || !slices.Equal(first, again) {
		t.Errorf("two samples differ, or are not 20: %v, %v", first, again)
	}
	if slices.Equal(first, sample(slices.Clone(edits), 20, 2)) {
		t.Error("another seed makes the same sample")
	}
	for _, n := range []int{0, 50, 100} {
		if got := sample(slices.Clone(edits), n, 1); !slices.Equal(got, edits) {
			t.Errorf("%d: not all of them: %v", n, got)
		}
	}
}

func TestInFiles(t *testing.T) {
	var edits []mutant.Edit
	for i, file := range []string{"validate/spec.go", "validate/sync.go", "validate/spec.go", "link/keys.go"} {
		edits = append(edits, mutant.Edit{File: file, ID: i + 1})
	}
	for _, tc := range []struct {
		names []string
		want  []int
	}{
		{nil, []int{1, 2, 3, 4}},
		{[]string{"spec.go"}, []int{1, 3}},
		{[]string{"link/", "sync.go"}, []int{2, 4}},
		{[]string{"other.go"}, nil},
	} {
		var got []int
		for _, e := range inFiles(slices.Clone(edits), tc.names) {
			got = append(got, e.ID)
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%q: %v, want %v", tc.names, got, tc.want)
		}
	}
}

func TestParallel(t *testing.T) {
	var mu sync.Mutex
	calls := map[int]int{}
	parallel(50, func(i int) {
		mu.Lock()
		defer mu.Unlock()
		calls[i]++
	})
	if len(calls) != 50 {
		t.Errorf("%d of 50 are called", len(calls))
	}
	for i, n := range calls {
		if i < 0 || i >= 50 || n != 1 {
			t.Errorf("%d is called %d times", i, n)
		}
	}
}

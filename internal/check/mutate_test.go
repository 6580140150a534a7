package main

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/mutant"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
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

// Each batch is for one program, and may take twice as long as the one before.
func TestBatches(t *testing.T) {
	var tests []*programTest
	for i, pkg := range []string{"a", "a", "b", "a", "a", "a", "a", "a"} {
		tests = append(tests, &programTest{program: program{pkg: pkg}, name: pkg + strconv.Itoa(i), took: firstBatch})
	}

	var got []string
	for _, batch := range batches(tests) {
		names := ""
		for _, test := range batch {
			names += test.name
		}
		got = append(got, names)
	}
	if want := []string{"a0", "a1", "b2", "a3a4a5a6", "a7"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOrderOfTheTestsOfAnEdit(t *testing.T) {
	reaches := map[int]bool{1: true}
	quick, slow, other := &programTest{took: 2, reaches: reaches}, &programTest{took: 5, reaches: reaches}, &programTest{took: 1}
	tests := timedTests{tests: []*programTest{slow, quick, other}}
	check := func(what string, e mutant.Edit, want ...*programTest) {
		if !slices.Equal(tests.testsFor(e), want) {
			t.Errorf("%s: wrong tests, or wrong order", what)
		}
	}

	check("an edit of logic", mutant.Edit{ID: 1}, quick, slow)
	check("an edit of a table, which each test may read", mutant.Edit{ID: 2, Table: true}, other, quick, slow)
	slow.noticed.Add(1)
	check("after the slow test has noticed an edit", mutant.Edit{ID: 1}, slow, quick)
}

// A program that hangs before its first test is ended too.
func TestAProgramThatHangsNoticesTheEdit(t *testing.T) {
	testsize.NeedsFull(t) // it waits for mutateTimeout
	if runtime.GOOS == "windows" {
		t.Skip("the program that hangs is a script for /bin/sh")
	}
	file := filepath.Join(t.TempDir(), "hangs")
	if err := os.WriteFile(file, []byte("#!/bin/sh\nexec sleep 600\n"), 0o700); err != nil {
		t.Fatal(err)
	}

	tests := timedTests{gate: &gate{root: ".", env: os.Environ()}, tests: []*programTest{{program: program{file: file}}}}
	if !tests.notices(t.Context(), mutant.Edit{ID: 1, Table: true}) {
		t.Error("the program has passed")
	}
}

package main

import (
	"slices"
	"testing"
)

func TestConcurrentPackages(t *testing.T) {
	g := &gate{root: t.TempDir()}
	write(t, g, map[string]string{
		"pure/a.go":         "package a\n\n// go f() and sync are only words here.\n",
		"pure/a_test.go":    "package a\n",
		"starts/a.go":       "package a\n\nfunc f() { go f() }\n",
		"starts/a_test.go":  "package a\n",
		"tested/a_test.go":  "package a\n\nimport \"sync\"\n\nvar wg sync.WaitGroup\n",
		"lazy/a_test.go":    "package a\n\nimport \"sync\"\n\nvar once sync.Once\n",
		"counts/a_test.go":  "package a\n\nimport \"sync/atomic\"\n",
		"without_test/a.go": "package a\n\nimport \"sync/atomic\"\n",
	})

	got, err := findPackages(g.root, isConcurrent)
	if want := []string{"./counts", "./starts", "./tested"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("%q, %v, want %q", got, err, want)
	}
}

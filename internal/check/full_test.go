package main

import (
	"slices"
	"testing"
)

// What the gate leaves out runs each night.
func TestNightlyJob(t *testing.T) {
	g, err := newGate(t.Context(), options{deep: "nightly"}, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"full/root", "full-race/root", "cross", "install/checkout", "install/release", "archive", "test/internal/bench", "fuzz"}
	if _, err := choose(g.deepSteps(), want); err != nil {
		t.Error(err)
	}
	if !slices.Contains(g.env, "CLUSTERLINK_FULL_SIZE=1") {
		t.Error("the tests don't have their full size")
	}
}

func TestPackagesWithTwoSizes(t *testing.T) {
	g := &gate{root: t.TempDir()}
	write(t, g, map[string]string{
		"one/a_test.go": "package one\n\nimport _ \"testing\"\n",
		"two/a_test.go": "package two_test\n\nimport _ \"" + modulePath("internal/testsize") + "\"\n",
	})
	if got, err := findPackages(g.root, hasTwoSizes); err != nil || !slices.Equal(got, []string{"./two"}) {
		t.Errorf("%q, %v", got, err)
	}
}

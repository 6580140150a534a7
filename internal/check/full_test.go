package main

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
)

func init() { testutil.Relax() }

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

func TestTheGateAndCIAskForTheGatesSize(t *testing.T) {
	const setting = "CLUSTERLINK_GATE=1"
	t.Setenv("CLUSTERLINK_GATE", "")
	g, err := newGate(t.Context(), options{}, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(g.env, setting) {
		t.Errorf("the gate does not set %s", setting)
	}

	script, err := os.ReadFile("../../.ci/run")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(script), "\nexport "+setting) {
		t.Errorf(".ci/run runs go test itself, but does not set %s", setting)
	}
}

func TestTestsWithTwoSizes(t *testing.T) {
	g := &gate{root: t.TempDir()}
	write(t, g, map[string]string{
		"one/a_test.go": "package one\n\nfunc TestOne() {}\n",
		"two/a_test.go": "package two_test\n\nimport " + testsizeImport + "\n\nfunc many() int { return testsize.Of(1, 2) }\n\nfunc TestDirect() { testsize.Full() }\n",
		"two/b_test.go": "package two_test\n\nfunc TestByHelper() { many() }\n\nfunc TestOneSize() {}\n",
	})
	packages, tests, err := testsWithTwoSizes(g.root)
	if err != nil || !slices.Equal(packages, []string{"./two"}) || !slices.Equal(tests, []string{"TestByHelper", "TestDirect"}) {
		t.Errorf("%q, %q, %v", packages, tests, err)
	}
}

package main

import (
	"os"
	"strings"
	"testing"
)

func TestNightlyWorkflowHasEveryJob(t *testing.T) {
	workflow, err := os.ReadFile("../../.github/workflows/nightly.yml")
	if err != nil {
		t.Fatal(err)
	}
	if want := "job: [" + strings.Join(workflowJobs(), ", ") + "]"; !strings.Contains(string(workflow), want) {
		t.Errorf("the workflow lacks the line %q", want)
	}
}

func TestEditsHaveAFreshSeedUnlessOneIsGiven(t *testing.T) {
	seedOf := func(args ...string) uint64 {
		o, err := parseOptions(args, t.Output())
		if err != nil {
			t.Fatal(err)
		}
		return o.seed
	}
	if first, second, given := seedOf(), seedOf(), seedOf("-seed=7"); first == second || given != 7 {
		t.Errorf("two runs have the seeds %d and %d, and -seed=7 gives %d", first, second, given)
	}
}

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
	if want := "job: [" + strings.Join(deepNames(), ", ") + "]"; !strings.Contains(string(workflow), want) {
		t.Errorf("the workflow lacks the line %q", want)
	}
}

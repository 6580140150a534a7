package main

import (
	"os"
	"strings"
	"testing"
	"time"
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

func TestEachDayHasItsOwnSeeds(t *testing.T) {
	if got := seedOf(time.Date(2031, time.March, 9, 23, 30, 0, 0, time.FixedZone("west", -3600))); got != "203103100000" {
		t.Errorf("the first seed is %s, want that of the day in UTC, 203103100000", got)
	}
}

// The steps fail here, because the repository lacks their packages.
func TestAFailedStepShowsItsSeedAndItsCommand(t *testing.T) {
	t.Setenv("RAPID_SEED", "4711")
	for job, want := range map[string]string{"progress": "RAPID_SEED=4711 RAPID_CHECKS=3000 go test", "scripts": "./oncall -first=4711", "kafka": ". -kafka.seed=4711"} {
		t.Run(job, func(t *testing.T) {
			g, out := repository(t)
			write(t, g, map[string]string{"internal/examples/migration/a_test.go": "package p\n\nfunc TestDeepKafkaA(t *missing.T) {}\n"})
			g.deep = job
			wantResult(t, g.deepSteps()[0].run(t.Context()), failed, want)
			if !strings.Contains(out.String(), "the first seed is 4711") {
				t.Errorf("the step does not print its seed:\n%s", out)
			}
		})
	}
}

package main

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

func TestKafkaJob(t *testing.T) {
	testsize.NeedsFull(t)
	if testing.Short() {
		t.Skip("builds programs")
	}

	g, out := repository(t)
	wantResult(t, g.kafkaSteps()[0].run(t.Context()), failed, "no package has a test")

	const head = "package p\n\nimport \"testing\"\n\n"
	write(t, g, map[string]string{
		"excluded/a_test.go": "//go:build never\n\n" + head + "func TestDeepKafkaA(*testing.T) {}\n",
		"excluded/b_test.go": head + "func TestOther(*testing.T) {}\n",
		"other/a_test.go":    head + "func TestOther(*testing.T) {}\n",
		"skips/a_test.go":    head + "func TestDeepKafkaA(t *testing.T) { t.Run(\"part\", func(t *testing.T) { t.Skip() }) }\n",
		"store/a/a_test.go": `package a

import (
	"os"
	"testing"
)

func TestOther(t *testing.T) { t.Fail() }

func TestDeepKafkaA(t *testing.T) {
	t.Log("variables", os.Getenv("CLUSTERLINK_DEEP_KAFKA"), os.Getenv("CLUSTERLINK_REQUIRE_KAFKA"))
}
`,
	})

	want := []struct {
		name   string
		status status
		says   string
	}{
		{"kafka/excluded", failed, "only 0 of 1 tests"},
		{"kafka/skips", failed, "TestDeepKafkaA/* was skipped"},
		{"kafka/store/a", ok, "1 tests"},
	}
	steps := g.kafkaSteps()
	if len(steps) != len(want) {
		t.Fatalf("steps %v, want %v", steps, want)
	}
	for i, s := range steps {
		if s.name != want[i].name {
			t.Errorf("step %s, want %s", s.name, want[i].name)
		}
		wantResult(t, s.run(t.Context()), want[i].status, want[i].says)
	}
	if !strings.Contains(out.String(), "variables 1 1") {
		t.Errorf("the log of the test is not shown, or its variables were not set:\n%s", out)
	}
}

func TestPostgresJobSetsItsVariableAndFailsForASkip(t *testing.T) {
	testsize.NeedsFull(t)
	if testing.Short() {
		t.Skip("builds programs")
	}

	g, _ := repository(t)
	write(t, g, map[string]string{"store/a/a_test.go": `package a

import (
	"os"
	"testing"
)

func TestDeepPostgresA(t *testing.T) {
	if os.Getenv("CLUSTERLINK_REQUIRE_POSTGRES") == "1" {
		t.Skip()
	}
}
`})

	steps := g.postgresSteps()
	if len(steps) != 2 || steps[1].name != "postgres/store/a" {
		t.Fatalf("steps %v, want that of pgstore and postgres/store/a", steps)
	}
	wantResult(t, steps[1].run(t.Context()), failed, "TestDeepPostgresA was skipped")
}

package main

import (
	"context"
	"fmt"
	"strings"
)

// kafkaPrefix begins the names of the long tests with real brokers. They skip without CLUSTERLINK_DEEP_KAFKA=1.
const kafkaPrefix = "TestDeepKafka"

// kafkaSteps returns a step for each package with such tests.
func (g *gate) kafkaSteps() []step {
	packages, err := g.findTests(kafkaPrefix)
	if err == nil && len(packages) == 0 {
		err = fmt.Errorf("no package has a test whose name begins with %s", kafkaPrefix)
	}
	if err != nil {
		return []step{failingStep("kafka", err)}
	}

	var list []step
	for _, p := range packages {
		list = append(list, step{"kafka/" + p.dir, strings.Join(p.names, ", "), func(ctx context.Context) result { return g.testWithKafka(ctx, p) }})
	}
	return list
}

// testWithKafka runs the tests and shows their logs. Each must pass, and none may skip a part.
func (g *gate) testWithKafka(ctx context.Context, p packageTests) result {
	own := *g
	own.tests = &testResults{verbose: true}
	err := own.goTest(ctx, command{
		dir: p.dir, env: []string{"CLUSTERLINK_DEEP_KAFKA=1", "CLUSTERLINK_REQUIRE_KAFKA=1"},
		args: []string{"-count=1", "-vet=off", "-timeout=" + deepTimeout.String(), "-run=^" + kafkaPrefix, "."},
	})
	if err != nil {
		return resultOf(err)
	}

	for test := range own.tests.skipped {
		return fail(test.name+" was skipped", "")
	}
	if own.tests.passed != len(p.names) {
		return fail(fmt.Sprintf("only %d of %d tests have run", own.tests.passed, len(p.names)), "")
	}
	return pass(fmt.Sprintf("%d tests", len(p.names)))
}

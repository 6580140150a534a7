package main

import (
	"context"
	"fmt"
	"strings"
)

// kafkaSteps returns the steps for the long tests with real brokers. These skip without CLUSTERLINK_DEEP_KAFKA=1.
func (g *gate) kafkaSteps() []step {
	return g.serverSteps("kafka", "TestDeepKafka", "CLUSTERLINK_DEEP_KAFKA=1", "CLUSTERLINK_REQUIRE_KAFKA=1")
}

// postgresSteps returns the steps for the long tests with a real PostgreSQL.
func (g *gate) postgresSteps() []step {
	const required = "CLUSTERLINK_REQUIRE_POSTGRES=1"
	deployments := step{
		"deep-postgres", "pgstore with a standby that is promoted, PgBouncer, a slow server and a released process; needs the packages postgresql and pgbouncer",
		g.longIn("store/pgstore", []string{required}, "-v", "-run=^TestDeployment", ".", "-pgstore.deployments", "-pgstore.topics=10000"),
	}
	return append([]step{deployments}, g.serverSteps("postgres", "TestDeepPostgres", required)...)
}

// seedFlags has the flag for the first seed of each package whose tests with servers draw their cases.
var seedFlags = map[string]string{"internal/examples/migration": "-kafka.seed", "validate/internal/verdicts": "-seed"}

// serverSteps returns a step of a job for each package with tests whose names have a prefix.
func (g *gate) serverSteps(job, prefix string, env ...string) []step {
	packages, err := g.findTests(prefix)
	if err == nil && len(packages) == 0 {
		err = fmt.Errorf("no package has a test whose name begins with %s", prefix)
	}
	if err != nil {
		return []step{failingStep(job, err)}
	}

	var list []step
	for _, p := range packages {
		with := func(flags ...string) func(context.Context) result {
			return func(ctx context.Context) result { return g.testWithoutSkips(ctx, p, prefix, env, flags) }
		}
		run := with()
		if seedFlag := seedFlags[p.dir]; seedFlag != "" {
			run = g.seeded(func(seed string) func(context.Context) result { return with(seedFlag + "=" + seed) })
		}
		list = append(list, step{job + "/" + p.dir, strings.Join(p.names, ", "), run})
	}
	return list
}

// testWithoutSkips runs the tests and shows their logs. Each must pass, and none may skip a part.
func (g *gate) testWithoutSkips(ctx context.Context, p packageTests, prefix string, env, flags []string) result {
	own := *g
	own.tests = &testResults{verbose: true}
	err := own.goTest(ctx, command{
		dir: p.dir, env: env,
		args: append([]string{"-count=1", "-vet=off", "-timeout=" + deepTimeout.String(), "-run=^" + prefix, "."}, flags...),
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

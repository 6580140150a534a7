package main

// seedsSteps returns the step that shows that a test kit does not fail a right server.
func (g *gate) seedsSteps() []step {
	return []step{{"seeds/servertest", "servertest passes the example server with 200 fresh seeds of 10 checks", g.commandStep(command{
		dir: examplesModule, env: []string{"GOGC=400"},
		args: []string{"go", "test", "-count=1", "-timeout=" + deepTimeout.String(), "-run=^TestAPIWithFreshSeeds$", "./server", "-server.seeds=200"},
	})}}
}

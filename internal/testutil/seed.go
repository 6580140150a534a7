package testutil

import (
	"flag"
	"os"
)

// Setup calls [Fix] and [Relax]. The tests of a package with properties call it in init.
func Setup() {
	Fix()
	Relax()
}

// Fix makes 1 the default of -rapid.seed. The tests of a package call it in init, so the command line can choose
// another seed. It does nothing if the environment has RAPID_SEED, or RAPID_CHECKS, as in the long jobs.
//
// It panics if the tests don't import rapid.
func Fix() {
	if os.Getenv("RAPID_SEED") != "" || os.Getenv("RAPID_CHECKS") != "" {
		return
	}
	if err := flag.Set("rapid.seed", "1"); err != nil {
		panic(err)
	}
}

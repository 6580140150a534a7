package testutil

import (
	"os"
	"runtime/debug"
	"slices"
	"strings"
)

// Relax lets the heap grow to five times its live size, which saves long tests a fifth of their time. The tests of a
// package call it in init. It does nothing if the environment has GOGC, or if benchmarks run, whose figures must be those
// of users.
func Relax() {
	if applies(os.Getenv("GOGC"), os.Args) {
		debug.SetGCPercent(400)
	}
}

func applies(gogc string, args []string) bool {
	isBench := func(arg string) bool { return strings.HasPrefix(strings.TrimLeft(arg, "-"), "test.bench") }
	return gogc == "" && !slices.ContainsFunc(args, isBench)
}

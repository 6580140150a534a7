// Package testsize lets a slow test have two sizes: a quick one for go test, and the full one for the long jobs.
// The job nightly finds the tests that use this package, and runs them. A slow property has a third size, for the job soak.
// A test that is too slow for go test, but that each change should pass, has a third size for the gate.
package testsize

import (
	"flag"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Variable is the environment variable that chooses the full size, if it is 1.
const Variable = "CLUSTERLINK_FULL_SIZE"

// SoakVariable is the environment variable that the job soak sets to 1.
const SoakVariable = "CLUSTERLINK_SOAK"

// GateVariable is the environment variable that the gate sets to 1.
const GateVariable = "CLUSTERLINK_GATE"

// Full reports whether tests have their full size.
func Full() bool { return os.Getenv(Variable) == "1" }

// Of returns the present one of two sizes.
func Of[T any](quick, full T) T {
	if Full() {
		return full
	}
	return quick
}

// OfThree is [Of] with a size between the two, which the gate uses in place of the quick one.
func OfThree[T any](quick, gate, full T) T {
	if os.Getenv(GateVariable) == "1" {
		return Of(gate, full)
	}
	return Of(quick, full)
}

// Includes reports whether case i of a list runs: every nth case does, and at full size all do.
func Includes(i, n int) bool { return Full() || i%n == 0 }

// NeedsFull skips a test or a subtest that has no quick size, except at full size.
func NeedsFull(tb testing.TB) {
	tb.Helper()
	if !Full() {
		tb.Skip("needs " + Variable + "=1")
	}
}

// OmitsIfShort reports whether case i of a list is left out: with -short, only every nth case runs, but at full size
// all do. It is for cases that start the same goroutines, and are slow only under the race detector.
func OmitsIfShort(i, n int) bool { return testing.Short() && !Includes(i, n) }

// Checks lets rapid draw at most n cases for each property, until the test ends. It does nothing at full size, or if
// the command line or the environment sets the number. No other test may run at the same time.
func Checks(tb testing.TB, n int) {
	tb.Helper()
	setsChecks := func(arg string) bool { return strings.HasPrefix(strings.TrimLeft(arg, "-"), "rapid.checks") }
	if Full() || os.Getenv("RAPID_CHECKS") != "" || slices.ContainsFunc(os.Args, setsChecks) {
		return
	}
	limitChecks(tb, n)
}

// Soak lets rapid draw at most n cases for each property in the job soak, until the test ends. It is for properties
// that need about a minute or more of CPU time for that job's 20 000 cases. No other test may run at the same time.
func Soak(tb testing.TB, n int) {
	tb.Helper()
	if os.Getenv(SoakVariable) == "1" {
		limitChecks(tb, n)
	}
}

func limitChecks(tb testing.TB, n int) {
	tb.Helper()
	checks := flag.Lookup("rapid.checks").Value
	set := func(n int) {
		if err := checks.Set(strconv.Itoa(n)); err != nil {
			tb.Fatal(err)
		}
	}
	before := checks.(flag.Getter).Get().(int)
	if testing.Short() { // rapid draws a fifth, which must not be none
		n = max(n, 5)
	}
	set(min(n, before))
	tb.Cleanup(func() { set(before) })
}

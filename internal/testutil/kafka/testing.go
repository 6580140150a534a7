package kafka

import (
	"context"
	"os"
)

const (
	// RequiredVariable is the environment variable that turns a missing Java or Maven into a failure of tests.
	RequiredVariable = "CLUSTERLINK_REQUIRE_KAFKA"

	// DeepVariable is the environment variable that enables the long tests, whose names begin with TestDeepKafka.
	DeepVariable = "CLUSTERLINK_DEEP_KAFKA"
)

// TB is the part of a test that this package needs.
type TB interface {
	Cleanup(func())
	Context() context.Context
	Helper()
	Fatal(args ...any)
	Skip(args ...any)
}

// SkipIfMissing skips a test if Kafka can't run on this machine, or fails it if [RequiredVariable] is set.
func SkipIfMissing(tb TB) {
	tb.Helper()
	switch err := findPrograms(); {
	case err == nil:
	case os.Getenv(RequiredVariable) != "":
		tb.Fatal(err)
	default:
		tb.Skip(err)
	}
}

// SkipUnlessDeep skips a long test unless [DeepVariable] is set. Then it is [SkipIfMissing].
func SkipUnlessDeep(tb TB) {
	tb.Helper()
	if os.Getenv(DeepVariable) == "" {
		tb.Skip("a long test with Apache Kafka: set " + DeepVariable + "=1")
	}
	SkipIfMissing(tb)
}

// NewForTest is [SkipIfMissing] and [New]. It closes the cluster when the test ends.
func NewForTest(tb TB, opts *Options) *Cluster {
	tb.Helper()
	SkipIfMissing(tb)
	c, err := New(tb.Context(), opts)
	if err != nil {
		tb.Fatal(err)
	}

	tb.Cleanup(func() {
		if err := c.Close(); err != nil {
			tb.Fatal(err)
		}
	})
	return c
}

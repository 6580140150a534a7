package clustertest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// fatalRecorder is a test that goes on after Fatalf.
type fatalRecorder struct {
	*testing.T
	message string
}

func (r *fatalRecorder) Fatalf(format string, args ...any) { r.message = fmt.Sprintf(format, args...) }

func TestUntilStepsOrEndsTheTest(t *testing.T) {
	recorder := &fatalRecorder{T: t}
	w := clustertest.NewT(recorder, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	w.Produce("east", "orders", 10)

	copied := func() bool { return w.Prefix("east", "orders", "west", "orders") }
	if copied() {
		t.Fatal("the records were copied without a step")
	}
	w.Until(copied)
	if !copied() || recorder.message != "" {
		t.Fatalf("copied: %t; the test has ended with %q", copied(), recorder.message)
	}

	w.Until(func() bool { return w.Writable("west", "orders") })
	if !strings.Contains(recorder.message, "still false") {
		t.Errorf("a condition that never holds ends the test with %q", recorder.message)
	}
}

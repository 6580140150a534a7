package servertest

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// TestRun: the model agrees with itself.
func TestRun(t *testing.T) { Run(t, right(t), nil) }

func right(t *testing.T) *model {
	o := (*Options)(nil).withDefaults()
	m, err := newModel(&o)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// settings sets flags of rapid for one test.
func settings(t *testing.T, flags ...string) {
	for i := 0; i < len(flags); i += 2 {
		f := flag.Lookup("rapid." + flags[i])
		old := f.Value.String()
		if err := f.Value.Set(flags[i+1]); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = f.Value.Set(old) })
	}
}

// failing is a test that is expected to fail.
type failing struct {
	*testing.T
	failed bool
	text   strings.Builder
}

func (f *failing) Failed() bool              { return f.failed }
func (f *failing) Fail()                     { f.failed = true }
func (f *failing) FailNow()                  { f.failed = true; runtime.Goexit() }
func (f *failing) Logf(s string, a ...any)   { fmt.Fprintf(&f.text, s+"\n", a...) }
func (f *failing) Errorf(s string, a ...any) { f.Logf(s, a...); f.Fail() }
func (f *failing) Fatalf(s string, a ...any) { f.Logf(s, a...); f.FailNow() }

// fails returns what a failing test says.
func fails(t *testing.T, test func(rapid.TB)) string {
	f := &failing{T: t}
	done := make(chan struct{})
	go func() {
		defer close(done)
		test(f)
	}()
	<-done
	return f.text.String()
}

// told is what must be said of some faults: the answer, or the row that is against it.
var told = map[string]string{
	"a link in use is 400": `the answer is {"error_code":403`, "deletes a link in use": "L22 (documented", "a link that exists is 409": "L7 (documented",
	"a link that is none is 400": "L26 (documented", "takes records while ACTIVE": "(T10)", "takes no records when STOPPED": "to STOPPED, allowed by T",
}

// TestFaults: every wrong system is found out, by calls that show it again, and nothing
// is said of all having gone well.
func TestFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("some faults need more draws than rapid makes with -short")
	}

	settings(t, "seed", "1")
	for _, name := range slices.Sorted(maps.Keys(faults)) {
		t.Run(name, func(t *testing.T) {
			begun := time.Now()
			system := &wrong{right(t), faults[name]}
			text := fails(t, func(tb rapid.TB) { Run(tb, system, nil) })
			_, calls, found := strings.Cut(text, "which Replay can repeat:\n")
			if !found {
				t.Fatalf("not found out:\n%s", text)
			}
			again, lines := Replay(t.Context(), system, strings.NewReader(calls), nil), strings.Count(calls, "\n")
			if d := (*Difference)(nil); !errors.As(again, &d) || len(d.Calls) != lines {
				t.Errorf("%s\nplayed again: %v", calls, again)
			}
			if strings.Contains(text, "OK, passed") || !strings.Contains(text, told[name]) {
				t.Errorf("%q is not in\n%s", told[name], text)
			}
			if lines > 12 {
				t.Errorf("it takes %d calls to show it", lines)
			}
			t.Logf("%d calls, %s\n%v", lines, time.Since(begun), again)
		})
	}
}

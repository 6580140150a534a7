package linktest_test

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link/linktest"
)

// feed gives n short inputs to a fuzz target, and returns how many bytes each has allocated on average.
func feed(t *testing.T, n int, fuzz func(*testing.T, []byte)) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for i := range n {
		t.Run("", func(t *testing.T) { fuzz(t, fmt.Append(nil, i)) })
	}
	runtime.ReadMemStats(&after)
	return (after.TotalAlloc - before.TotalAlloc) / uint64(n)
}

// drawBits draws n bits, for each of which rapid takes 8 bytes.
func drawBits(t *rapid.T, n int) []bool {
	return rapid.Custom(func(t *rapid.T) []bool {
		bits := make([]bool, n)
		for i := range bits {
			bits[i] = rapid.Bool().Draw(t, "bit")
		}
		return bits
	}).Draw(t, "bits")
}

// The whole tail alone costs 1.4 MB.
func TestAnInputCostsWhatThePropertyDraws(t *testing.T) {
	for name, c := range map[string]struct {
		generator *rapid.Generator[any]
		mostBytes uint64
	}{
		"a mode":    {linktest.Mode().AsAny(), 30_000},
		"a request": {linktest.CreateRequest().AsAny(), 400_000},
	} {
		t.Run(name, func(t *testing.T) {
			fuzz := linktest.MakeFuzz(func(t *rapid.T) { c.generator.Draw(t, "value") })
			if each := feed(t, 200, fuzz); each > c.mostBytes {
				t.Errorf("an input allocates %d bytes, want at most %d", each, c.mostBytes)
			}
		})
	}
}

func TestFewInputsStartAPropertyTwice(t *testing.T) {
	const inputs = 30
	for name, c := range map[string]struct {
		property     func(*rapid.T)
		starts, ends int
	}{
		"it draws little":         {func(t *rapid.T) { drawBits(t, 100) }, inputs, inputs},
		"it skips":                {func(t *rapid.T) { t.SkipNow() }, inputs, 0},
		"it draws 3 KiB":          {func(t *rapid.T) { drawBits(t, 384) }, inputs + 2, inputs},
		"it skips after 3 KiB":    {func(t *rapid.T) { drawBits(t, 384); t.SkipNow() }, inputs + 2, 0},
		"it draws the whole tail": {func(t *rapid.T) { drawBits(t, 32<<10) }, inputs + 8, inputs},
		"it draws too much":       {func(t *rapid.T) { drawBits(t, 33<<10) }, inputs + 8, 0},
	} {
		t.Run(name, func(t *testing.T) {
			var starts, ends int
			feed(t, inputs, linktest.MakeFuzz(func(t *rapid.T) {
				starts++
				c.property(t)
				ends++
			}))
			if starts != c.starts || ends != c.ends {
				t.Errorf("%d inputs start the property %d times and end it %d times, want %d and %d", inputs, starts, ends, c.starts, c.ends)
			}
		})
	}
}

// Within an action, rapid recovers the panic of a draw by itself.
func TestRepeatedActionsReachTheirEnd(t *testing.T) {
	const inputs = 20
	reached := reachedBy(t, inputs, func(t *rapid.T) {
		t.Repeat(map[string]func(*rapid.T){"draw": func(t *rapid.T) { drawBits(t, 50) }})
	})
	if reached != inputs {
		t.Errorf("%d of %d inputs reach the end of the property", reached, inputs)
	}
}

// A saved input must fail in a new process too, whose tail has not grown yet.
func TestTheSizeOfTheTailChangesNoDraw(t *testing.T) {
	for _, input := range []string{"", "odd", "8 bytes.", strings.Repeat("long", 301)} {
		var drawn [][]uint64
		fuzz := linktest.MakeFuzz(func(t *rapid.T) {
			drawn = append(drawn, rapid.SliceOfN(rapid.Uint64(), 300, 300).Draw(t, "numbers"))
		})
		for range 8 {
			t.Run("", func(t *testing.T) { fuzz(t, []byte(input)) })
		}
		if different := slices.CompactFunc(drawn, slices.Equal); len(different) != 1 {
			t.Errorf("an input of %d bytes draws %d different lists, want 1", len(input), len(different))
		}
	}
}

// The test runs itself in another process, because only a *testing.T can be fuzzed, and this one must fail.
func TestAFailureIsReportedWhereverTheTailEnds(t *testing.T) {
	const variable = "LINKTEST_FAILS"
	sizes := map[string]int{"before the end": 127, "at the end": 128, "after the end": 129} // bits; the first tail has 128
	failures := map[string]func(*rapid.T){
		"Fatal": func(t *rapid.T) { t.Fatal("the planted failure") },
		"Error": func(t *rapid.T) { t.Error("the planted failure") },
		"panic": func(*rapid.T) { panic("the planted failure") },
	}
	if os.Getenv(variable) != "" {
		for place, bits := range sizes {
			for name, fail := range failures {
				fuzz := linktest.MakeFuzz(func(t *rapid.T) {
					drawBits(t, bits)
					fail(t)
				})
				t.Run(name+" "+place, func(t *testing.T) { fuzz(t, nil) })
			}
		}
		return
	}

	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"=1")
	out, err := child.CombinedOutput()
	reported := strings.Count(string(out), "[rapid] failed: the planted failure") + strings.Count(string(out), "[rapid] panic: the planted failure")
	if want := len(sizes) * len(failures); err == nil || reported != want {
		t.Errorf("the run ends with %v and reports %d failures, want %d:\n%s", err, reported, want, out)
	}
}

package linktest_test

import (
	"flag"
	"maps"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link/linktest"
)

// BenchmarkDraw draws one value an iteration from each public generator, as a check of [rapid.Check] does.
func BenchmarkDraw(b *testing.B) {
	all := generators()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		all[name].Example(0) // some generators build a table at first
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			setChecks(b, b.N)
			rapid.Check(quiet{b}, func(t *rapid.T) { all[name].Draw(t, "value") })
		})
	}
}

var fuzzed = flag.String("generator", "linktest.CreateRequest", "the generator from which FuzzDraw draws")

// FuzzDraw is [BenchmarkDraw] for Go's fuzzer, which prints the executions per second.
func FuzzDraw(f *testing.F) {
	generator := generators()[*fuzzed]
	if generator == nil {
		f.Fatalf("unknown generator %q", *fuzzed)
	}
	f.Add([]byte{})
	f.Fuzz(linktest.MakeFuzz(func(t *rapid.T) { generator.Draw(t, "value") }))
}

// quiet drops rapid's line about each pass.
type quiet struct{ *testing.B }

func (quiet) Logf(string, ...any) {}

func setChecks(b *testing.B, n int) {
	checks := flag.Lookup("rapid.checks").Value
	before := checks.String()
	set := func(value string) {
		if err := checks.Set(value); err != nil {
			b.Fatal(err)
		}
	}
	set(strconv.Itoa(n))
	b.Cleanup(func() { set(before) })
}

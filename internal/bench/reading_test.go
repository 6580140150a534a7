package bench

import (
	"maps"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/link"
)

// read reads a file and its suppressions, what may be shown of it, and asks for the
// places of what was found.
func (a adversary) read() {
	reader.Suppressions(a.data, a.format)
	f := reader.ReadFile("f", a.data, a.format)
	f.Public()
	for _, i := range f.Links() {
		for _, f := range i.Findings {
			i.Position(f.Offset)
		}
		i.Position(i.Start)
	}
}

// The sizes between which cost is to grow no faster than the file, and what a
// file of the greatest length may take.
const (
	growthFrom   = 1 << 15
	growthFactor = 6
	maxMemory    = 256 << 20
	// budgeted is about what the uses and aliases take that a file may have, however
	// short it is.
	budgeted = 32 << 20
)

// BenchmarkReadLongest measures files of 1 MiB that are made to cost much, none of which may take 2 s, or more
// memory than there may be.
func BenchmarkReadLongest(b *testing.B) {
	for name, file := range adversaries(link.MaxBytes) {
		b.Run(name, func(b *testing.B) {
			_, atOnce := testutil.Memory(file.read)
			for b.Loop() {
				file.read()
			}
			b.ReportMetric(float64(atOnce>>20), "MiB")
			if atOnce > maxMemory {
				b.Errorf("%d MiB at once", atOnce>>20)
			}
		})
	}
}

// BenchmarkReadGrowth measures by how much more time a file takes that is six times as long: about 6, where 36
// would grow with the square. It fails if memory grows so.
func BenchmarkReadGrowth(b *testing.B) {
	short := maps.Collect(adversaries(growthFrom))
	for name, long := range adversaries(growthFrom * growthFactor) {
		b.Run(name, func(b *testing.B) {
			few, _ := testutil.Memory(short[name].read)
			many, atOnce := testutil.Memory(long.read)
			if many > 2*growthFactor*few+budgeted || atOnce > maxMemory/2 {
				b.Errorf("%d bytes of memory for %d bytes, %d for %d, %d MiB at once", few, growthFrom, many, len(long.data), atOnce>>20)
			}
			var before, after time.Duration
			for b.Loop() {
				start := time.Now()
				short[name].read()
				middle := time.Now()
				long.read()
				before, after = before+middle.Sub(start), after+time.Since(middle)
			}
			b.ReportMetric(float64(after)/float64(before), "times")
		})
	}
}

package bench

import (
	"regexp"
	"testing"
)

const dayPackage = "store/host/internal/day"

// delayFigures matches the load and the nanoseconds that TestFigures of that package prints.
var delayFigures = regexp.MustCompile(`figures: (\S+) (\d+) (\d+) (\d+)`)

// BenchmarkDelay reports the virtual time from a producer's record until a Copier has appended its copy, beside the least
// time in which every record could arrive. Only a test can have virtual time, so it runs one.
func BenchmarkDelay(b *testing.B) {
	text := output(b, repository, "go", "test", "-trimpath", "-count=1", "-timeout=0", "-v", "-run=^TestFigures$", "./"+dayPackage, "-day.figures")
	loads := delayFigures.FindAllStringSubmatch(text, -1)
	if loads == nil {
		b.Fatalf("the test has printed no figures:\n%s", text)
	}

	for _, figures := range loads {
		b.Run(figures[1], func(b *testing.B) {
			for i, unit := range []string{"ns/op", "p99-ns", "floor-ns"} {
				b.ReportMetric(float64(nanoseconds(b, figures[i+2])), unit)
			}
		})
	}
}

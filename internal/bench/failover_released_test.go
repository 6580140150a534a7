package bench

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

var releasedCommit = flag.String("released", "", "an earlier commit that FailoverAll, FailoverRatio and ReverseAll also measure, such as 54e850a6; needs git and tar")

func init() { failoverWays = append(failoverWays, failoverWay{"released", loopOfRelease}) }

// benchmarkLine matches the elapsed and the computed nanoseconds in the output of a benchmark.
var benchmarkLine = regexp.MustCompile(`(\d+) ns/op\s+(\d+) ` + computed)

var repository = filepath.Join("..", "..")

// extractRelease returns a directory with the files of the commit that -released names.
func extractRelease(b *testing.B) string {
	if *releasedCommit == "" {
		b.Skip("-released is not set")
	}
	dir := b.TempDir()
	archive := filepath.Join(dir, "files.tar")
	output(b, repository, "git", "archive", "-o", archive, "--end-of-options", *releasedCommit)
	output(b, dir, "tar", "-xf", archive)
	return dir
}

// loopOfRelease measures the way "loop" of an earlier commit: a server that commits each topic by itself. It skips b for
// a commit without that way.
func loopOfRelease(b *testing.B, on failoverBackend, topics int) expense {
	module := filepath.Join(extractRelease(b), "internal", "bench")
	text := output(b, module, "go", "test", "-trimpath", "-run=^$", "-benchtime=1x", "-timeout=0",
		fmt.Sprintf("-bench=^BenchmarkFailoverAll$/^%s$//^loop$", on.name), fmt.Sprint("-topics=", topics))
	return parseExpense(b, text)
}

// BenchmarkFailoverRatio divides the times of FailoverAll's run by those of the commit that -released names. The speed
// of a machine drifts, so an iteration runs both programs, each first in turn, and the figures are medians of the ratios.
func BenchmarkFailoverRatio(b *testing.B) {
	programs := [2]string{buildBenchmarks(b, extractRelease(b)), buildBenchmarks(b, repository)}
	for _, on := range failoverBackends {
		for size := range strings.SplitSeq(*failoverTopics, ",") {
			b.Run(on.name+"/"+size, func(b *testing.B) {
				var elapsed, cpu []float64
				for first := 0; b.Loop(); first = 1 - first {
					var spent [2]expense
					for _, i := range []int{first, 1 - first} {
						spent[i] = parseExpense(b, output(b, ".", programs[i], "-test.run=^$", "-test.benchtime=1x",
							fmt.Sprintf("-test.bench=^BenchmarkFailoverAll$/^%s$//^run$", on.name), "-topics="+size))
					}
					elapsed = append(elapsed, spent[1].elapsed.Seconds()/spent[0].elapsed.Seconds())
					cpu = append(cpu, spent[1].computed.Seconds()/spent[0].computed.Seconds())
				}

				slices.Sort(elapsed)
				slices.Sort(cpu)
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(elapsed[len(elapsed)/2], "time-ratio")
				b.ReportMetric(cpu[len(cpu)/2], "cpu-ratio")
			})
		}
	}
}

// buildBenchmarks returns the test program of this module in a checkout.
func buildBenchmarks(b *testing.B, checkout string) string {
	program := filepath.Join(b.TempDir(), "bench.exe")
	output(b, filepath.Join(checkout, "internal", "bench"), "go", "test", "-trimpath", "-c", "-o", program)
	return program
}

// parseExpense returns the figures in the output of FailoverAll, and skips b if there are none.
func parseExpense(b *testing.B, text string) expense {
	figures := benchmarkLine.FindStringSubmatch(text)
	if figures == nil {
		b.Skipf("the benchmark has printed no figure:\n%s", text)
	}
	return expense{nanoseconds(b, figures[1]), nanoseconds(b, figures[2])}
}

func nanoseconds(b *testing.B, text string) time.Duration {
	n, err := strconv.ParseInt(text, 10, 64)
	must(b, err)
	return time.Duration(n)
}

// output runs a program in a directory, and returns what it prints.
func output(b *testing.B, dir, program string, args ...string) string {
	b.Helper()
	cmd := exec.CommandContext(b.Context(), program, args...)
	cmd.Dir = dir
	text, err := cmd.CombinedOutput()
	if err != nil {
		b.Fatalf("%s %v: %v\n%s", program, args, err, text)
	}
	return string(text)
}

package bench

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
	"time"
)

var releasedCommit = flag.String("released", "", "an earlier commit that FailoverAll and ReverseAll also measure, such as 0f34ed4; needs git and tar")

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

func copyFile(b *testing.B, from, to string) {
	source, err := os.ReadFile(from)
	must(b, err)
	must(b, os.WriteFile(to, source, 0o600))
}

// loopOfRelease copies failover_test.go into the files of an earlier commit, and measures its loop there.
func loopOfRelease(b *testing.B, on failoverBackend, topics int) expense {
	module := filepath.Join(extractRelease(b), "internal", "bench")
	copyFile(b, "failover_test.go", filepath.Join(module, "failover_test.go"))

	text := output(b, module, "go", "test", "-trimpath", "-run=^$", "-benchtime=1x", "-timeout=0",
		fmt.Sprintf("-bench=^BenchmarkFailoverAll$/^%s$//^loop$", on.name),
		fmt.Sprint("-topics=", topics), fmt.Sprint("-workers=", *loopWorkers))
	figures := benchmarkLine.FindStringSubmatch(text)
	if figures == nil {
		b.Skipf("%s has no figure for %s:\n%s", *releasedCommit, on.name, text)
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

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

var releasedCommit = flag.String("released", "", "an earlier commit that FailoverAll also measures, such as 0f34ed4; needs git and tar")

func init() { failoverWays = append(failoverWays, failoverWay{"released", loopOfRelease}) }

// benchmarkLine matches the elapsed and the computed nanoseconds in the output of a benchmark.
var benchmarkLine = regexp.MustCompile(`(\d+) ns/op\s+(\d+) ` + computed)

// loopOfRelease copies failover_test.go into the files of an earlier commit, and measures its loop there.
func loopOfRelease(b *testing.B, on failoverBackend, topics int) expense {
	if *releasedCommit == "" {
		b.Skip("-released is not set")
	}
	dir := b.TempDir()
	archive, module := filepath.Join(dir, "files.tar"), filepath.Join(dir, "internal", "bench")
	output(b, filepath.Join("..", ".."), "git", "archive", "-o", archive, "--end-of-options", *releasedCommit)
	output(b, dir, "tar", "-xf", archive)
	source, err := os.ReadFile("failover_test.go")
	must(b, err)
	must(b, os.WriteFile(filepath.Join(module, "failover_test.go"), source, 0o600))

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

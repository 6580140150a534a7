package bench

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const scalePackage = "store/host/internal/scale"

// reversalFigures matches the nanoseconds that TestFigures of that package prints.
var reversalFigures = regexp.MustCompile(`figures: (\d+) (\d+) (\d+)`)

// scriptedPlane is the file with the data plane of scalePackage.
const scriptedPlane = "store/host/internal/fakeplane/script.go"

// bubblePackage gives scalePackage its virtual time.
const bubblePackage = "internal/testutil/bubble"

// BenchmarkReverseAll reports the virtual time from one request to reverse all mirror topics of a link until
// all are reversed, and how long a topic is writable nowhere. Only a test can have virtual time, so it runs one.
func BenchmarkReverseAll(b *testing.B) {
	for topics := range strings.SplitSeq(*failoverTopics, ",") {
		b.Run(topics+"/run", func(b *testing.B) { reverseAllIn(b, repository, topics) })
		b.Run(topics+"/released", func(b *testing.B) {
			dir := extractRelease(b)
			to := filepath.Join(dir, scalePackage)
			must(b, os.RemoveAll(to))
			must(b, os.MkdirAll(to, 0o700))
			for _, name := range []string{"world_test.go", "metered_test.go", "figures_test.go"} {
				copyFile(b, filepath.Join(repository, scalePackage, name), filepath.Join(to, name))
			}
			must(b, os.MkdirAll(filepath.Join(dir, filepath.Dir(scriptedPlane)), 0o700))
			copyFile(b, filepath.Join(repository, scriptedPlane), filepath.Join(dir, scriptedPlane))
			must(b, os.RemoveAll(filepath.Join(dir, bubblePackage)))
			must(b, os.CopyFS(filepath.Join(dir, bubblePackage), os.DirFS(filepath.Join(repository, bubblePackage))))
			reverseAllIn(b, dir, topics)
		})
	}
}

func reverseAllIn(b *testing.B, root, topics string) {
	text := output(b, root, "go", "test", "-trimpath", "-count=1", "-timeout=0", "-v", "-run=^TestFigures$", "./"+scalePackage,
		"-scale.figures", "-scale.topics="+topics)
	figures := reversalFigures.FindStringSubmatch(text)
	if figures == nil {
		b.Fatalf("the test has printed no figures:\n%s", text)
	}

	for i, unit := range []string{"ns/op", "median-read-only-ns", "worst-read-only-ns"} {
		b.ReportMetric(float64(nanoseconds(b, figures[i+1])), unit)
	}
}

package scale_test

// The benchmark ReverseAll copies this file into released commits, so it uses only the API of 1dc6ab9.

import (
	"flag"
	"fmt"
	"testing"
)

var printFigures = flag.Bool("scale.figures", false, "run TestFigures, for the benchmark ReverseAll")

func TestFigures(t *testing.T) {
	if !*printFigures {
		t.Skip("needs -scale.figures; the benchmark ReverseAll sets it")
	}
	inWorld(t, regions(1, *manyTopics), func(_ *testing.T, w *world) {
		f := w.reverse(1)
		fmt.Printf("figures: %d %d %d\n", f.total, f.medianGap, f.worstGap)
	})
}

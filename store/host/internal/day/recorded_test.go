package day_test

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

// The flag is not -update, so that rewriting the generated files accepts no slower day.
var recordsFigures = flag.Bool("day.record", false, "write the figures of TestAFixedDay to "+figuresFile)

const figuresFile = "testdata/figures.txt"

const figuresHeader = `# The figures of the days in fixed_test.go, in milliseconds of virtual time. To rewrite them:
#
#     go test ./store/host/internal/day -run TestAFixedDay -day.record
#
# Each is the median of five runs, with its noise: half the distance between the best run and the worst.
# A day that has not caught up ends after 150 s.
#
# day                           delay of 99 %  time to catch up    age of offsets   producers' 99 %
`

// These are the indexes of [figures].
const (
	recordsDelay = iota
	catchUpTime
	offsetsAge
	producersWait
	figureCount
)

// figures are the results of a [fixedDay]. Less is better.
type figures [figureCount]time.Duration

var figureNames = [figureCount]string{
	"the delay of 99 %", "the time to catch up", "the age of offsets", "the wait of the source's producers",
}

// leastNoise counts even if five runs agree: it is about one step of each figure.
var leastNoise = figures{recordsDelay: 5 * ms, catchUpTime: 200 * ms, offsetsAge: sec, producersWait: 2 * ms}

// summary describes several runs of a day.
type summary struct{ median, noise figures }

func summarize(runs []figures) (s summary) {
	for i := range figureCount {
		var all delays
		for _, run := range runs {
			all = append(all, run[i])
		}
		s.median[i] = all.percentile(50)
		s.noise[i] = (all.percentile(100) - all.percentile(0)) / 2
	}
	return s
}

// regressions describes each figure that is worse than the summary's by more than half, plus its noise.
func (s summary) regressions(got figures) (texts []string) {
	for i, recorded := range s.median {
		if got[i] > recorded*3/2+max(s.noise[i], leastNoise[i]) {
			texts = append(texts, fmt.Sprintf("%s is %v, and was recorded as %v", figureNames[i], got[i], recorded))
		}
	}
	return texts
}

func (s summary) String() (text string) {
	for i := range figureCount {
		text += fmt.Sprintf(" %10d ±%-5d", s.median[i].Milliseconds(), s.noise[i].Milliseconds())
	}
	return strings.TrimRight(text, " ")
}

func readFigures(t *testing.T) map[string]summary {
	text, err := os.ReadFile(figuresFile)
	if err != nil {
		t.Fatal(err)
	}

	byDay := map[string]summary{}
	for row := range strings.Lines(string(text)) {
		if strings.HasPrefix(row, "#") {
			continue
		}
		name, rest, _ := strings.Cut(row, " ")
		cells := strings.NewReader(rest)
		var s summary
		for i := range figureCount {
			var median, noise int64
			if _, err := fmt.Fscanf(cells, "%d ±%d", &median, &noise); err != nil {
				t.Fatalf("%s: %q: %v", figuresFile, row, err)
			}
			s.median[i], s.noise[i] = time.Duration(median)*ms, time.Duration(noise)*ms
		}
		byDay[name] = s
	}
	return byDay
}

func writeFigures(t *testing.T, byDay map[string]summary) {
	text := []byte(figuresHeader)
	for _, c := range fixedDays() {
		if s, ok := byDay[c.name]; ok {
			text = fmt.Appendf(text, "%-27s%v\n", c.name, s)
		}
	}
	if err := os.WriteFile(figuresFile, text, 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestAFixedDayIsNoWorseThanRecorded(t *testing.T) {
	t.Parallel()
	byDay := readFigures(t)
	playsAll := *recordsFigures || testsize.Full() && !testing.Short()
	for _, c := range fixedDays() {
		recorded, ok := byDay[c.name]
		if !ok && !*recordsFigures {
			t.Fatalf("%s lacks %s; run this test with -day.record", figuresFile, c.name)
		}
		if !playsAll && !c.isQuick {
			continue
		}

		t.Run(c.name, func(t *testing.T) {
			var runs []figures
			for seed := range uint64(5) {
				synctest.Test(t, func(t *testing.T) { runs = append(runs, c.play(t, seed)) })
			}
			got := summarize(runs)
			t.Log(got)
			if *recordsFigures {
				byDay[c.name] = got
				writeFigures(t, byDay)
				return
			}
			for _, text := range recorded.regressions(got.median) {
				t.Error(text)
			}
		})
	}
}

func TestAFigureMayGetWorseByHalfPlusItsNoise(t *testing.T) {
	recorded := summarize([]figures{{recordsDelay: 130 * ms}, {recordsDelay: 90 * ms}, {recordsDelay: 100 * ms}})
	if got := recorded.regressions(figures{recordsDelay: 170 * ms}); got != nil {
		t.Errorf("170 ms is rejected: %q", got)
	}
	want := []string{"the delay of 99 % is 171ms, and was recorded as 100ms"}
	if got := recorded.regressions(figures{recordsDelay: 171 * ms}); !slices.Equal(got, want) {
		t.Errorf("171 ms gets %q, want %q", got, want)
	}
}

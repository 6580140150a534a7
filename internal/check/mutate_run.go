package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/check/mutant"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

// Limits for the time of tests with an edit: a multiple of their time without one, but at least
// this duration. A test that takes longer is probably in an endless loop; the edit was noticed.
const (
	mutateSlower  = 10
	mutateTimeout = 6 * time.Second
)

// firstBatch is the time of the tests that run first for an edit. Each further batch takes twice as long. So an
// endless loop meets the short limit of an early batch, and an edit that survives starts few processes.
const firstBatch = 20 * time.Millisecond

// failedTest matches the line with which a test program names a test that failed.
var failedTest = regexp.MustCompile(`(?m)^--- FAIL: (\w+)`)

// measures matches tests that are skipped: they measure memory, and the edits need some memory even if they are not
// switched on.
const measures = "^Test(Growth|Allocations|AllocationsOfReads|CleanAllocations)$"

// program is a built test program.
type program struct {
	pkg, file string
}

// programTest is one test of a program.
type programTest struct {
	program
	name string
	took time.Duration
	// reaches has the ids of the edits whose code the test runs.
	reaches map[int]bool
	// noticed counts the edits with which the test has failed so far.
	noticed atomic.Int64
}

// timedTests are the tests of some programs, with their times.
type timedTests struct {
	gate  *gate
	tests []*programTest
}

// parallel calls f for 0 to n-1, in order. It runs as many calls at a time as there are processors.
func parallel(n int, f func(i int)) {
	var wg sync.WaitGroup
	free := make(chan struct{}, runtime.NumCPU())
	for i := range n {
		free <- struct{}{}
		wg.Go(func() {
			f(i)
			<-free
		})
	}
	wg.Wait()
}

// learn runs each test of the programs alone, without an edit, to find its time and the edits that it reaches.
func (g *gate) learn(ctx context.Context, programs []program) (*timedTests, error) {
	s := &timedTests{gate: g}
	for _, p := range programs {
		out, err := g.do(ctx, command{dir: p.pkg, args: []string{p.file, "-test.list=."}})
		if err != nil {
			return nil, fmt.Errorf("%s: %s%w", p.pkg, out, err)
		}
		for name := range strings.Lines(out) {
			if name = strings.TrimSpace(name); !strings.HasPrefix(name, "Benchmark") {
				s.tests = append(s.tests, &programTest{program: p, name: name, took: moduleTimeout, reaches: map[int]bool{}})
			}
		}
	}

	wrong := make([]error, len(s.tests))
	parallel(len(s.tests), func(i int) { wrong[i] = s.measure(ctx, s.tests[i]) })
	return s, cmp.Or(wrong...)
}

// measure runs one test without an edit, and sets its time and the edits that it reaches.
func (s *timedTests) measure(ctx context.Context, t *programTest) error {
	reached, start := t.file+"."+t.name, time.Now()
	out, err := s.run(ctx, 0, []*programTest{t}, mutant.Reached+"="+reached)
	if err != nil {
		return fmt.Errorf("%s of %s fails without an edit: %s%w", t.name, t.pkg, out, err)
	}
	t.took = time.Since(start)

	ids, err := os.ReadFile(reached)
	if err != nil {
		return err
	}
	for id := range strings.FieldsSeq(string(ids)) {
		n, err := strconv.Atoi(id)
		if err != nil {
			return fmt.Errorf("%s: %w", reached, err)
		}
		t.reaches[n] = true
	}
	return nil
}

// survivors returns the edits with which no test fails, and prints each as it is found.
func (s *timedTests) survivors(ctx context.Context, edits []mutant.Edit) (list []mutant.Edit) {
	noticed := make([]bool, len(edits))
	parallel(len(edits), func(i int) {
		noticed[i] = s.notices(ctx, edits[i])
		if !noticed[i] {
			fmt.Fprintf(s.gate.out, "survives: %s\n", edits[i])
		}
	})
	for i, e := range edits {
		if !noticed[i] {
			list = append(list, e)
		}
	}
	return list
}

// notices reports whether one of the tests fails with the edit.
func (s *timedTests) notices(ctx context.Context, e mutant.Edit) bool {
	for _, batch := range batches(s.testsFor(e)) {
		out, err := s.run(ctx, e.ID, batch)
		if err == nil {
			continue
		}

		for _, failed := range failedTest.FindAllStringSubmatch(out, -1) {
			if i := slices.IndexFunc(batch, func(t *programTest) bool { return t.name == failed[1] }); i >= 0 {
				batch[i].noticed.Add(1)
			}
		}
		return true
	}
	return false
}

// testsFor returns the tests that run the code of an edit. Those come first that are quick, or have noticed many
// other edits. The order changes only how long it takes to find a test that fails.
func (s *timedTests) testsFor(e mutant.Edit) (list []*programTest) {
	cost := map[*programTest]time.Duration{}
	for _, t := range s.tests {
		if e.Table || t.reaches[e.ID] {
			list = append(list, t)
			cost[t] = t.took / time.Duration(1+4*t.noticed.Load())
		}
	}
	slices.SortStableFunc(list, func(a, b *programTest) int { return cmp.Compare(cost[a], cost[b]) })
	return list
}

// batches divides tests into lists that each run in one process; see [firstBatch].
func batches(tests []*programTest) (list [][]*programTest) {
	for limit := firstBatch; len(tests) > 0; limit *= 2 {
		places := map[program]int{} // in list
		for sum := time.Duration(0); len(tests) > 0 && sum < limit; tests = tests[1:] {
			t := tests[0]
			if _, ok := places[t.program]; !ok {
				places[t.program] = len(list)
				list = append(list, nil)
			}
			list[places[t.program]] = append(list[places[t.program]], t)
			sum += t.took
		}
	}
	return list
}

// run runs tests of one program with an edit; id 0 means none.
func (s *timedTests) run(ctx context.Context, id int, tests []*programTest, env ...string) (string, error) {
	limit := mutateTimeout
	var names []string
	for _, t := range tests {
		limit += mutateSlower * t.took
		names = append(names, t.name)
	}

	// The flag -test.timeout would miss an endless loop in the initialization of a package.
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	p := tests[0].program
	return s.gate.do(ctx, command{
		dir: p.pkg,
		// A killed test does not remove its temporary directories, so make them in ours.
		env:  append(env, testsize.Variable+"=0", mutant.Variable+"="+strconv.Itoa(id), "TMPDIR="+filepath.Dir(p.file), "RAPID_NOFAILFILE=true"),
		args: []string{p.file, "-test.run=^(" + strings.Join(names, "|") + ")$", "-test.skip=" + measures, "-test.failfast"},
	})
}

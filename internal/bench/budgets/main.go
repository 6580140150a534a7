// Command budgets copies the output of go test -bench, and then prints which budgets are met
// and how the results compare with those of rival libraries. Run it in internal/bench:
//
//	go test -run='^$' -bench=. -count=5 . | go run ./budgets
//
// A figure is the median of all runs, and a ratio is the median of the ratios of single runs,
// because other programs change the speed of a machine from one minute to the next. A budget
// that is exceeded is marked, but is not an error.
package main

import (
	"bufio"
	"fmt"
	"io"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
)

// budget is the greatest value that a benchmark may report in a unit. With a rival, it is the
// greatest ratio to the rival's value.
type budget struct {
	job, unit string
	most      float64
	rival     string
}

var (
	// none is for benchmarks without a promise.
	none = math.Inf(1)
	// same allows for measuring errors if two costs should be equal.
	same = 1.25
)

// The budgets of boltstore are ratios to bareUpdate, and apply to a disk that needs 1 ms for a sync. That update syncs
// twice, so it takes at least leastUpdateNanos there.
const (
	bareUpdate       = "Boltstore/bbolt-update"
	leastUpdateNanos = 2e6
)

var budgets = []budget{
	{"Accepted/move", "allocs/op", 0, ""},
	{"Accepted/move", "ns/op", 1. / 20, "Accepted/looplab"},
	{"Accepted/machine-fire", "cpu-ns", 1.5, "Accepted/looplab"},
	{"Accepted/machine-fire-hook", "cpu-ns", none, "Accepted/looplab"},
	{"Accepted/next", "cpu-ns", none, "Accepted/looplab"},
	{"Accepted/step-mirror", "cpu-ns", none, "Accepted/looplab"},
	{"RealBody/decode", "cpu-ns", 1.5, "RealBody/ogen"},
	{"RealBody/create", "cpu-ns", 2, "RealBody/json-v2"},
	{"RealBody/decode+validate", "cpu-ns", none, "RealBody/ogen"},
	{"RealBody/decode+validate", "cpu-ns", none, "RealBody/go-playground"},
	{"RealBody/decode+validate", "cpu-ns", none, "RealBody/kin-openapi"},
	{"Body/decode", "cpu-ns", 1.5, "Body/ogen"},
	{"Body/create", "cpu-ns", 2, "Body/json-v2"},
	{"Body/decode+validate", "cpu-ns", none, "Body/ogen"},
	{"Body/decode+validate", "cpu-ns", none, "Body/go-playground"},
	{"Body/decode+validate", "cpu-ns", none, "Body/kin-openapi"},
	{"CleanBody/decode", "cpu-ns", 1.5, "CleanBody/ogen"},
	{"CleanBody/create", "cpu-ns", 0.8, "CleanBody/json-v2"},
	{"CleanBody/decode+validate", "cpu-ns", none, "CleanBody/ogen"},
	{"CleanBody/decode+validate", "cpu-ns", none, "CleanBody/go-playground"},
	{"CleanBody/decode+validate", "cpu-ns", none, "CleanBody/kin-openapi"},
	{"CleanBody/decode+validate", "allocs/op", 8, ""},
	{"CleanBody/create", "allocs/op", 3, ""},
	{"Pair", "cpu-ns", 3_000, ""},
	{"Pair", "allocs/op", 10, ""},
	{"Graph/2000", "cpu-ns", 600e6, ""},
	{"Graph/2000", "cpu-ns", none, "Graph/200"},
	{"Graph/200", "cpu-ns", none, "Graph/20"},
	{"Forecast/topics=3000", "ns/op", 10 * same, "Forecast/topics=300"},
	{"Topics/topics=3000", "ns/op", 10 * same, "Topics/topics=300"},
	{"Apply/create/3000", "ns/op", 10 * same, "Apply/create/300"},
	{"Apply/rest/3000", "ns/op", 10 * same, "Apply/rest/300"},
	{"Apply/rejected/3000", "ns/op", 10 * same, "Apply/rejected/300"},
	{"Links/create", "cpu-ns", 20_000, ""},
	{"Links/create", "cpu-ns", none, "Links/memdb"},
	{"World/calm-step", "allocs/op", 32, ""},
	{"Work/host", "%-of-a-core", 2, ""},
	{"FailoverAll/memstore/10000/run", "ns/op", 1. / 2, "FailoverAll/memstore/10000/released"},
	{"FailoverAll/memstore/10000/run", "ns/op", none, "FailoverAll/memstore/10000/bare"},
	{"FailoverAll/memstore/100000/run", "cpu-ns", 10 * same, "FailoverAll/memstore/10000/run"},
	{"FailoverAll/bolt/10000/run", "ns/op", 1. / 5, "FailoverAll/bolt/10000/released"},
	{"FailoverAll/bolt/10000/run", "ns/op", 3, "FailoverAll/bolt/10000/bare"},
	{"FailoverAll/bolt/100000/run", "ns/op", 10 * same, "FailoverAll/bolt/10000/run"},
	{"FailoverAll/etcd/10000/run", "ns/op", 1. / 5, "FailoverAll/etcd/10000/released"},
	{"FailoverAll/etcd/10000/run", "ns/op", 3, "FailoverAll/etcd/10000/bare"},
	{"FailoverAll/etcd/100000/run", "ns/op", 10 * same, "FailoverAll/etcd/10000/run"},
	{"ReverseAll/10000/run", "ns/op", 8e9, ""},
	{"ReverseAll/10000/run", "median-read-only-ns", 220e6, ""},
	{"ReverseAll/10000/run", "ns/op", none, "ReverseAll/10000/released"},
	{"ReverseAll/100000/run", "ns/op", 12, "ReverseAll/10000/run"},
	{"Files/linkctl", "cpu-ns", none, "Files/jq"},
	{"Files/linkctl", "cpu-ns", none, "Files/jsonschema"},
	{"Memstore/many/verb", "cpu-ns", same, "Memstore/few/verb"},
	{"Memstore/many/verb", "cpu-ns", none, "Memstore/many/memdb-verb"},
	{"Memstore/many/pause-link", "cpu-ns", same, "Memstore/one/pause-link"},
	{"Memstore/many/100-by-status", "cpu-ns", 300_000, ""},
	{"Memstore/many/100-by-status", "cpu-ns", none, "Memstore/many/memdb-100-by-status"},
	{"Memstore/many/memory", "mirror-bytes", 400, ""},
	{"Deletion/many/link-gone", "link-ns", none, "Deletion/few/link-gone"},
	{"Boltstore/backend-put", "p50-ns", 1.3, bareUpdate},
	{"Boltstore/backend-put-writers=64", "ns/op", 1. / 8, bareUpdate},
	{"Boltstore/verb", "p50-ns", 1.3, bareUpdate},
	{"Boltstore/verb-writers=64", "ns/op", 1. / 8, bareUpdate},
	{"Etcd/many/100-by-status", "ns/op", 2_000_000, ""},
	{"Etcd/many/100-by-status", "cpu-ns", none, "Etcd/bare-range"},
	{"Etcd/many/verb", "cpu-ns", same, "Etcd/few/verb"},
	{"Etcd/many/verb", "cpu-ns", none, "Etcd/bare-txn"},
	{"Etcd/many/pause-link", "cpu-ns", same, "Etcd/few/pause-link"},
}

func main() {
	if err := judge(os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "budgets:", err)
		os.Exit(1)
	}
}

// judge reads the output of benchmarks, and prints their budgets.
func judge(in io.Reader, out io.Writer) error {
	got, err := read(in, out)
	if err != nil {
		return err
	}
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\njob\tmeasured\tbudget")
	for _, b := range budgets {
		list, unit := got[b.job+" "+b.unit], b.unit
		if b.rival != "" {
			list, unit = ratios(list, got[b.rival+" "+b.unit]), "x "+b.rival+", "+b.unit
		}
		if len(list) == 0 {
			continue
		}
		m, promise := median(list), figure(b.most)
		switch {
		case b.most == none:
			promise = "none"
		case b.rival == bareUpdate && median(got[b.rival+" "+b.unit]) < leastUpdateNanos:
			promise = "none: a sync takes less than 1 ms"
		case m > b.most:
			promise += " MISSED"
		}
		fmt.Fprintf(table, "%s\t%s %s\t%s\n", b.job, figure(m), unit, promise)
	}
	return table.Flush()
}

// figure formats a number with three digits, or with all digits before the point.
func figure(v float64) string {
	if v >= 100 {
		return fmt.Sprintf("%.0f", v)
	}
	return fmt.Sprintf("%.3g", v)
}

// processors matches the number of processors, which go test adds to a name.
var processors = regexp.MustCompile(`-\d+$`)

// read collects the values of benchmarks, by name and unit, and copies every line.
func read(in io.Reader, out io.Writer) (map[string][]float64, error) {
	got := map[string][]float64{}
	lines := bufio.NewScanner(in)
	for lines.Scan() {
		fmt.Fprintln(out, lines.Text())
		words := strings.Fields(lines.Text())
		if len(words) < 4 || !strings.HasPrefix(words[0], "Benchmark") {
			continue
		}
		name := processors.ReplaceAllString(strings.TrimPrefix(words[0], "Benchmark"), "")
		for pair := range slices.Chunk(words[2:], 2) {
			value, err := strconv.ParseFloat(pair[0], 64)
			if err != nil || len(pair) < 2 {
				return nil, fmt.Errorf("not a line of a benchmark: %s", lines.Text())
			}
			got[name+" "+pair[1]] = append(got[name+" "+pair[1]], value)
		}
	}
	return got, lines.Err()
}

// ratios returns the ratio for each run that has both values.
func ratios(ours, rival []float64) (list []float64) {
	for i := range min(len(ours), len(rival)) {
		list = append(list, ours[i]/rival[i])
	}
	return list
}

func median(list []float64) float64 {
	list = slices.Sorted(slices.Values(list))
	return (list[(len(list)-1)/2] + list[len(list)/2]) / 2
}

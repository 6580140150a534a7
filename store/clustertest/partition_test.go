package clustertest

import (
	"encoding/json"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// Logs of runs behave like lists that have a number and a time for each record, and so do the logs that are
// converted from such lists.
func TestRunsAreLikeLists(t *testing.T) {
	type record struct {
		number uint64
		at     time.Time
	}
	rapid.Check(t, func(t *rapid.T) {
		w := New()
		topics, lists := [3]*topic{}, [3][]record{}
		for i := range topics {
			topics[i] = &topic{Partitions: make([]partition, 1)}
		}
		listIsPrefix := func(a, b int) bool {
			return len(lists[a]) <= len(lists[b]) && slices.Equal(lists[a], lists[b][:len(lists[a])])
		}
		var numbers uint64
		produce := func(a, n int) {
			if err := w.appendRecords(topics[a], int64(n)); err != nil {
				t.Fatal(err)
			}
			for range n {
				numbers++
				lists[a] = append(lists[a], record{numbers, w.now})
			}
		}
		for range 30 {
			a, b, n := rapid.IntRange(0, 2).Draw(t, "a"), rapid.IntRange(0, 2).Draw(t, "b"), rapid.IntRange(0, 5).Draw(t, "n")
			switch rapid.SampledFrom([]string{"produce", "copy", "copy", "cut", "wait", "steady"}).Draw(t, "action") {
			case "produce":
				produce(a, n)
			case "steady":
				for range b + 2 {
					produce(a, n)
					w.now = w.now.Add(time.Minute)
				}
			case "copy":
				if listIsPrefix(a, b) {
					copied := topics[a].Partitions[0].copyFrom(&topics[b].Partitions[0], int64(n+1))
					missing := lists[b][len(lists[a]):]
					lists[a] = append(lists[a], missing[:min(n+1, len(missing))]...)
					if copied != int64(min(n+1, len(missing))) {
						t.Fatalf("%d of %d were copied", copied, len(missing))
					}
				}
			case "cut":
				d := store.Duty{}
				d.Offsets = []int64{int64(n)}
				if lost := (&node{w: w}).cut(topics[a], d); lost != int64(max(0, len(lists[a])-n)) {
					t.Fatalf("%d of %d were cut", lost, len(lists[a]))
				}
				lists[a] = slices.Clone(lists[a][:min(n, len(lists[a]))])
			case "wait":
				w.now = w.now.Add(time.Minute)
			}

			converted, writers := [3]*topic{}, map[uint64]uint64{}
			for i, list := range lists {
				p := partition{}
				for _, r := range list {
					p.Records = append(p.Records, r.number)
				}
				p.numbersToRuns(writers)
				converted[i] = &topic{Partitions: []partition{p}}
			}
			if want := listIsPrefix(a, b); new(World).isPrefix(topics[a], topics[b]) != want || new(World).isPrefix(converted[a], converted[b]) != want {
				t.Fatalf("log %d is a prefix of log %d: %t, but not by their runs", a, b, want)
			}
			p := &topics[a].Partitions[0]
			if p.end() != int64(len(lists[a])) || !p.runsInOrder() || !p.timesInOrder() {
				t.Fatalf("%+v stands for %v", p, lists[a])
			}
			for _, r := range lists[a] {
				if want := slices.IndexFunc(lists[a], func(o record) bool { return !o.at.Before(r.at) }); p.since(r.at) != int64(want) {
					t.Fatalf("the first offset since %v is %d, want %d", r.at, p.since(r.at), want)
				}
			}
		}
	})
}

// A billion records, produced a million at a time and mirrored in between, take almost no memory.
func TestBillionRecords(t *testing.T) {
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	before := heap()
	w := NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1000)
	w.Mirror("west", "dr", "orders")
	for range 1000 {
		w.Produce("east", "orders", 1_000_000)
		w.Step()
	}

	if got := w.EndOffsets("west", "orders"); !slices.Equal(got, slices.Repeat([]int64{1_000_000}, 1000)) || !w.Prefix("east", "orders", "west", "orders") {
		t.Errorf("the mirror topic has the ends %v", got)
	}
	grown := heap() - before
	t.Logf("the heap grew by %d kB", grown/1000)
	if grown > 20<<20 { // other tests may run meanwhile
		t.Errorf("the heap grew by %d bytes", grown)
	}
	if size := len(w.Snapshot()); size > 2<<20 {
		t.Errorf("a snapshot has %d bytes", size)
	}
}

// Times stay exact where one mark can't stand for all of them.
func TestLongRepetitions(t *testing.T) {
	for _, tt := range []struct {
		name    string
		batches int64
		next    func(time.Time) time.Time
	}{
		{"many", 2*maxRepeats + 5, func(at time.Time) time.Time { return at.Add(time.Second) }},
		{"for centuries", 400, func(at time.Time) time.Time { return at.Add(1_000_000 * time.Minute) }},
		{"centuries apart", 4, func(at time.Time) time.Time { return at.AddDate(400, 0, 0) }},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var source, copied partition
			times := []time.Time{time.Unix(0, 0)}
			for i := range tt.batches {
				source.append(3, content{Writer: 1}, times[i])
				times = append(times, tt.next(times[i]))
			}
			copied.copyFrom(&source, noLimit)

			if len(copied.Times) > 4 || !copied.timesInOrder() {
				t.Fatalf("the marks are %+v", copied.Times)
			}
			for i, at := range times {
				if got := copied.since(at); got != int64(3*i) {
					t.Fatalf("the first offset since %v is %d, want %d", at, got, 3*i)
				}
			}
		})
	}
}

// Repetitions that leave the log, overlap or overflow are rejected.
func TestMalformedRepetitions(t *testing.T) {
	for name, marks := range map[string][]mark{
		"negative":         {{Repeats: -1, Records: 1, Every: 1}},
		"too many":         {{Repeats: maxRepeats + 1, Records: 1, Every: 1}},
		"no records":       {{Repeats: 1, Every: 1}},
		"backwards":        {{Repeats: 1, Records: 1, Every: -1}},
		"beyond the end":   {{Repeats: 2, Records: 50_000, Every: 1}},
		"overlap":          {{Repeats: 2, Records: 5, Every: 1}, {Offset: 10}},
		"offsets overflow": {{Repeats: 4, Records: 1 << 62, Every: 1}},
		"times overflow":   {{Repeats: 4, Records: 1, Every: 1 << 62}},
	} {
		t.Run(name, func(t *testing.T) {
			if p := (partition{Runs: []run{{End: 100_000}}, Times: marks}); p.timesInOrder() {
				t.Errorf("%+v is accepted", marks)
			}
		})
	}
}

// The fixture has runs, and marks without repetitions: 5 records in each partition in each of 4 minutes. Its
// times stay exact beside repeated ones, also in the next snapshot.
func TestSnapshotWithSingleMarks(t *testing.T) {
	old, err := os.ReadFile("testdata/snapshot-runs.json")
	if err != nil {
		t.Fatal(err)
	}
	w := NewT(t, "lkc-east", "lkc-west")
	w.Restore(old)
	for range 4 {
		w.Produce("lkc-west", "t", 10)
		w.Step()
	}
	w.Restore(w.Snapshot())

	for _, cluster := range []string{"lkc-west", "lkc-east"} {
		p := &w.nodes[cluster].topics["t"].Partitions[1]
		for minute := range 9 {
			if got := p.since(time.Date(2026, 1, 1, 0, minute, 0, 0, time.UTC)); got != int64(5*minute) {
				t.Errorf("%s: the first offset since minute %d is %d, want %d", cluster, minute, got, 5*minute)
			}
		}
	}
}

func TestLimitsOfTopics(t *testing.T) {
	w := NewT(t, "east", "west")
	w.Link("dr", "east", "west", "cluster.link.prefix", "east.")
	w.CreateTopic("east", "wide", MaxMirroredPartitions+1)
	w.CreateTopic("east", "widest", MaxMirroredPartitions)
	w.Mirror("west", "dr", "widest")
	w.Alter("west", "dr", "east.widest", link.Failover)
	w.Eventually("west", "east.widest", link.MirrorStopped)
	w.CreateTopic("east", "full", 1)
	w.nodes["east"].topics["full"].Partitions[0].Start = MaxRecords - 1
	w.Produce("east", "full", 1)

	_, mirrorWide := w.Cluster("west").CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: "wide"}, nil)
	for _, tt := range []struct {
		name string
		err  error
		want string
	}{
		{"create", w.World.CreateTopic("east", "other", MaxPartitions+1), "1 to 100000"},
		{"grow", w.World.SetPartitions("east", "wide", MaxPartitions+1), "1 to 100000"},
		{"mirror", mirrorWide, "mirror at most 52000"},
		{"grow a source", w.World.SetPartitions("east", "widest", MaxMirroredPartitions+1), "mirror at most 52000"},
		{"grow a stopped mirror topic", w.World.SetPartitions("west", "east.widest", MaxMirroredPartitions+1), "mirror at most 52000"},
		{"produce", w.World.Produce(t.Context(), "east", "full", 1), "at most 1000000000000000"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.err == nil || !strings.Contains(tt.err.Error(), tt.want) {
				t.Errorf("%v, want %q", tt.err, tt.want)
			}
		})
	}
}

// Runs that are out of order are rejected.
func TestMalformedRuns(t *testing.T) {
	for _, text := range []string{`{"Runs":[{"End":0}]}`, `{"Start":5,"Runs":[{"End":3}]}`, `{"Runs":[{"End":4},{"End":4}]}`, `{"Runs":[{"End":9000000000000000000}]}`} {
		var p partition
		if err := json.Unmarshal([]byte(text), &p); err != nil || p.runsInOrder() {
			t.Errorf("%s is accepted: %v", text, err)
		}
	}
}

// After a trim at any offset, each remaining record has its time.
func TestTrimKeepsTimes(t *testing.T) {
	at := func(offset int64) time.Time { return time.Unix(offset/3*60, 0) }
	for start := range int64(17) {
		var p partition
		for offset := int64(0); offset < 15; offset += 3 {
			p.append(3, content{Writer: 1}, at(offset))
		}
		p.trim(start)

		if p.Start != start || p.end() != max(start, 15) || !p.runsInOrder() || !p.timesInOrder() {
			t.Fatalf("after a trim at %d: %+v", start, p)
		}
		for offset := start; offset < 15; offset++ {
			if got, want := p.since(at(offset)), max(start, offset/3*3); got != want {
				t.Errorf("after a trim at %d, the first offset since %v is %d, want %d", start, at(offset), got, want)
			}
		}
	}
}

package servertest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func right(t *testing.T) *model {
	o := (*Options)(nil).withDefaults()
	m, err := newModel(&o)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// settings sets flags of rapid for one test.
func settings(t *testing.T, flags ...string) {
	for i := 0; i < len(flags); i += 2 {
		f := flag.Lookup("rapid." + flags[i])
		old := f.Value.String()
		if err := f.Value.Set(flags[i+1]); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = f.Value.Set(old) })
	}
}

// failing is a test that is expected to fail.
type failing struct {
	*testing.T
	failed bool
	text   strings.Builder
}

func (f *failing) Failed() bool              { return f.failed }
func (f *failing) Fail()                     { f.failed = true }
func (f *failing) FailNow()                  { f.failed = true; runtime.Goexit() }
func (f *failing) Logf(s string, a ...any)   { fmt.Fprintf(&f.text, s+"\n", a...) }
func (f *failing) Errorf(s string, a ...any) { f.Logf(s, a...); f.Fail() }
func (f *failing) Fatalf(s string, a ...any) { f.Logf(s, a...); f.FailNow() }

// fails returns what a failing test says.
func fails(t *testing.T, test func(rapid.TB)) string {
	f := &failing{T: t}
	done := make(chan struct{})
	go func() {
		defer close(done)
		test(f)
	}()
	<-done
	return f.text.String()
}

// told is what must be said of some faults: the answer, or the row that is against it.
var told = map[string]string{
	"a link in use is 400": `the answer is {"error_code":403`, "deletes a link in use": "L22 (documented", "a link that exists is 409": "L7 (documented",
	"a link that is none is 400": "L26 (documented", "takes records while ACTIVE": "(T10)", "takes no records when STOPPED": "to STOPPED, allowed by T",
}

// TestFaults: every wrong system is found out, by calls that show it again, and nothing
// is said of all having gone well.
func TestFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("some faults need more draws than rapid makes with -short")
	}

	settings(t, "seed", "1")
	all := maps.Clone(requestFaults)
	for name, f := range faults {
		all[name] = faultReason{f, told[name]}
	}
	for i, name := range slices.Sorted(maps.Keys(all)) {
		if !testsize.Includes(i, 16) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			begun := time.Now()
			system := &wrong{right(t), all[name].fault}
			text := fails(t, func(tb rapid.TB) { Run(tb, system, nil) })
			_, calls, found := strings.Cut(text, "which Replay can repeat:\n")
			if !found {
				t.Fatalf("not found out:\n%s", text)
			}
			again, lines := Replay(t.Context(), system, strings.NewReader(calls), nil), strings.Count(calls, "\n")
			if d := (*Difference)(nil); !errors.As(again, &d) || len(d.Calls) != lines {
				t.Errorf("%s\nplayed again: %v", calls, again)
			}
			if strings.Contains(text, "OK, passed") || !strings.Contains(text, all[name].said) {
				t.Errorf("%q is not in\n%s", all[name].said, text)
			}
			if lines > 12 {
				t.Errorf("it takes %d calls to show it", lines)
			}
			t.Logf("%d calls, %s\n%v", lines, time.Since(begun), again)
		})
	}
}

// A list that ends with the first page of the store is found by the crowded sequence.
func TestListOfOnePage(t *testing.T) {
	o := (*Options)(nil).withDefaults()
	d := newDrawer(1, &o, false)
	system := &wrong{right(t), answer(keep("data", 100), link.OpListMirrors)}
	if err := play(t.Context(), system, &o, d.sequence(d.crowdedOpening, 0)); err == nil || !strings.Contains(err.Error(), `lacks topic "T`) {
		t.Errorf("the result is %.300v", err)
	}
}

// wrongAdmin is a system whose tasks ignore something.
type wrongAdmin struct {
	modelAdmin
	ignores string
}

func (w wrongAdmin) SetGroupActive(ctx context.Context, cluster, group string, active bool) error {
	return w.modelAdmin.SetGroupActive(ctx, cluster, group, active && w.ignores != "running consumers")
}

func (w wrongAdmin) TopicConfigs(ctx context.Context, cluster, topic string) (map[string]string, error) {
	configs, err := w.modelAdmin.TopicConfigs(ctx, cluster, topic)
	if _, notMirror := w.world.Cluster(cluster).FindMirror(ctx, topic); notMirror == nil && w.ignores == "topic configs" {
		delete(configs, "retention.ms")
	}
	return configs, err
}

func (w wrongAdmin) Offsets(ctx context.Context, cluster, group, topic string) ([]int64, error) {
	if w.ignores == "the prefix of groups" && strings.HasPrefix(group, prefixes[0]) {
		return nil, nil
	}
	return w.modelAdmin.Offsets(ctx, cluster, group, topic)
}

func TestFaultsOfTasks(t *testing.T) {
	if testing.Short() {
		t.Skip("some faults need more draws than rapid makes with -short")
	}

	settings(t, "seed", "1")
	for i, ignores := range []string{"topic configs", "running consumers", "the prefix of groups"} {
		if !testsize.Includes(i, 3) {
			continue
		}
		t.Run(ignores, func(t *testing.T) {
			system := wrongAdmin{modelAdmin{right(t)}, ignores}
			text := fails(t, func(tb rapid.TB) { Run(tb, system, nil) })
			_, calls, _ := strings.Cut(text, "which Replay can repeat:\n")
			if d := (*Difference)(nil); !errors.As(Replay(t.Context(), system, strings.NewReader(calls), nil), &d) {
				t.Fatalf("not found:\n%s", text)
			}
			if err := Replay(t.Context(), modelAdmin{right(t)}, strings.NewReader(calls), nil); err != nil {
				t.Errorf("a right system: %v", err)
			}
			t.Log(text)
		})
	}
}

const pausedMirror = `{"method":"POST","path":"/clusters/east/links?link_name=L","body":{"source_cluster_id":"west","configs":[{"name":"bootstrap.servers","value":"west.example.com:9092"}]}}
{"method":"POST","path":"/clusters/west/topics","body":{"topic_name":"T","partitions_count":2}}
{"method":"POST","path":"/clusters/east/links/L/mirrors","body":{"source_topic_name":"T"}}
{"method":"POST","path":"/clusters/east/links/L/mirrors:pause","body":{"mirror_topic_names":["T"]}}
{"method":"GET","path":"/clusters/east/links/L/mirrors/T"}`

func TestLags(t *testing.T) {
	lags := func(first, second int) System {
		return &wrong{right(t), answer(func(o object) {
			if o["mirror_status"] == "PAUSED" && strings.Contains(text(o), `"lag":1`) {
				o["mirror_lags"] = []object{{"partition": 0, "lag": first}, {"partition": 1, "lag": second}}
			}
		}, shows...)}
	}
	for name, c := range map[string]struct {
		system System
		opts   *Options
		passes bool
	}{
		"the record is in another partition": {lags(0, 1), nil, true},
		"each partition has the sum":         {lags(1, 1), nil, false},
		"the lag is old":                     {lags(0, 0), nil, false},
		"the lag may be old":                 {lags(0, 0), &Options{LastKnownLags: true}, true},
	} {
		t.Run(name, func(t *testing.T) {
			if err := Replay(t.Context(), c.system, strings.NewReader(pausedMirror), c.opts); (err == nil) != c.passes {
				t.Errorf("the result is %v", err)
			}
		})
	}
}

// A link that can connect gets no login, no other address, and no other value for a key of Options.Configs: a real
// system would lose its connection.
func TestWorkingLinksKeepTheirConnection(t *testing.T) {
	o := (&Options{Configs: []string{"metadata.max.age.ms", "1000", "acl.sync.enable", "false"}}).withDefaults()
	d := newDrawer(1, &o, false)
	system := &wrong{right(t), func(m *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
		for at, l := range m.links {
			switch {
			case at.link == dormantLink && !l.State.Paused:
				t.Fatalf("the dormant link runs before %s", written(&call))
			case at.link == dormantLink:
			case l.Value("security.protocol") != "", l.Value("acl.sync.enable") != "false",
				l.ConnectionMode == link.ConnectionOutbound && (l.Value("metadata.max.age.ms") != "1000" || l.Value("bootstrap.servers") == ""):
				t.Fatalf("%v has the configs %v", at, l.Configs)
			}
		}
		return do(call)
	}}
	for range 40 {
		if err := play(t.Context(), system, &o, d.sequence(d.opening, length)); err != nil {
			t.Fatal(err)
		}
	}
}

// slow is a correct system that needs a day to be reset.
type slow struct {
	*model
	resets int
}

func (s *slow) Reset(ctx context.Context) error {
	s.resets++
	time.Sleep(24 * time.Hour)
	return s.model.Reset(ctx)
}

func TestAllChecksRunInVirtualTime(t *testing.T) {
	if testing.Short() {
		t.Skip("rapid makes fewer checks")
	}
	settings(t, "checks", "2")
	synctest.Test(t, func(t *testing.T) {
		system := &slow{model: right(t)}
		Run(t, system, nil)
		if system.resets != 11 {
			t.Errorf("two checks have played %d sequences, want 5 each, and the one that changes a prefix", system.resets)
		}
	})
}

func TestRunSaysWhyItCannotRunInAFailedTest(t *testing.T) {
	text := fails(t, func(tb rapid.TB) {
		tb.Errorf("an earlier check")
		Run(tb, right(t), nil)
	})
	if !strings.Contains(text, "nothing was checked: the test has already failed") {
		t.Errorf("the test ends with %q", text)
	}
}

package owntable

import (
	"context"
	"flag"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

var shrinkTime = flag.String("shrink", "0s", "let TestThePropertyFindsPlantedFaults shrink each failure for this long, and log it")

// faults are mistakes of servers that decide by themselves. found is what the property must say.
var faults = []struct {
	name  string
	plant func(*duel)
	found string
}{
	{"the other half only has to exist", acceptsAnyOtherHalf, "createKafkaLink on"},
	{"a resume forgets that the peer is down", afterChange(func(before Row, _ *link.AlterConfigsRequest, row *Row) {
		if state := &row.Half.State; before.Half.State.Paused && !state.Paused && state.Health == fsm.Unavailable {
			state.Health = fsm.Healthy
		}
	}), "has the state"},
	{"filters survive when their sync is turned off", afterChange(func(before Row, request *link.AlterConfigsRequest, row *Row) {
		for _, c := range before.Configs {
			isKept := slices.ContainsFunc(row.Configs, func(now link.Config) bool { return now.Name == c.Name })
			if strings.HasSuffix(c.Name, ".filters") && !isKept && !changes(request, c.Name) {
				row.Configs = append(row.Configs, c)
			}
		}
	}), "has the configs"},
	{"the same address counts as new", afterChange(func(_ Row, request *link.AlterConfigsRequest, row *Row) {
		if state := &row.Half.State; changes(request, "bootstrap.servers") && state.Health == fsm.Failed {
			state.Health = fsm.Unavailable
		}
	}), "has the state"},
	{"the threshold is read only at the creation", afterChange(func(before Row, _ *link.AlterConfigsRequest, row *Row) {
		row.Half.Config.Threshold = before.Half.Config.Threshold
	}), "has the state"},
}

func changes(request *link.AlterConfigsRequest, key string) bool {
	return slices.ContainsFunc(request.Changes, func(c link.ConfigChange) bool { return c.Name == key })
}

// acceptsAnyOtherHalf lets each half of the other cluster seem to fit.
func acceptsAnyOtherHalf(d *duel) {
	for id, s := range d.servers {
		ask := s.Ask
		s.Ask = func(configs []link.Config, name string) validate.Observation {
			seen := ask(configs, name)
			if other := &seen.RemoteHalf; other.Name != "" {
				other.Mode, other.ConnectionMode, other.RemoteClusterID = link.ModeBidirectional, link.ConnectionInbound, id
				if fsm.HalfConfigOf(configs).Mode == link.ModeSource {
					other.Mode = link.ModeDestination
				}
			}
			return seen
		}
	}
}

// wrongChanges is a system whose accepted changes of configs store another row than they should.
type wrongChanges struct {
	system
	spoil func(before Row, request *link.AlterConfigsRequest, row *Row)
}

func afterChange(spoil func(before Row, request *link.AlterConfigsRequest, row *Row)) func(*duel) {
	return func(d *duel) { d.api = wrongChanges{d.servers, spoil} }
}

func (w wrongChanges) Do(ctx context.Context, call store.Call) store.Reply {
	table := w.system[call.Cluster].Table
	before := table.tx.rows[call.Link].row()
	reply := w.system.Do(ctx, call)
	if call.Operation == link.OpAlterConfigs && reply.Err == nil {
		row := table.tx.rows[call.Link].row()
		w.spoil(before, link.DecodeAlterConfigsRequest(call.Body), &row)
		table.tx.rows[call.Link] = row.columns()
	}
	return reply
}

func TestThePropertyFindsPlantedFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("rapid draws fewer and shorter histories with -short")
	}
	setFlag(t, "rapid.checks", "100")
	setFlag(t, "rapid.nofailfile", "true")
	setFlag(t, "rapid.shrinktime", *shrinkTime)

	for _, f := range faults {
		for seed := 1; seed <= testsize.Of(1, 10); seed++ {
			t.Run(fmt.Sprint(f.name, "/", seed), func(t *testing.T) {
				setFlag(t, "rapid.seed", strconv.Itoa(seed*1_000_003)) // the checks of a run use the next 5000 seeds
				said := failureOf(t, func(t *rapid.T) {
					d := newDuel(t)
					f.plant(d)
					d.play(t)
				})
				if !strings.Contains(said, f.found) {
					t.Fatalf("the property does not say %q:\n%s", f.found, said)
				}

				t.Log(regexp.MustCompile(`failed after \d+ tests`).FindString(said), "with", strings.Count(said, "draw action:"), "steps")
				if *shrinkTime != "0s" {
					t.Log(said)
				}
			})
		}
	}
}

func setFlag(t *testing.T, name, value string) {
	old := flag.Lookup(name).Value.String()
	set := func(value string) {
		if err := flag.Set(name, value); err != nil {
			t.Fatal(err)
		}
	}
	set(value)
	t.Cleanup(func() { set(old) })
}

// failing is a test that is expected to fail.
type failing struct {
	rapid.TB
	failed bool
	text   strings.Builder
}

func (f *failing) Failed() bool              { return f.failed }
func (f *failing) Fail()                     { f.failed = true }
func (f *failing) FailNow()                  { f.Fail(); runtime.Goexit() }
func (f *failing) Log(a ...any)              { fmt.Fprintln(&f.text, a...) }
func (f *failing) Logf(s string, a ...any)   { fmt.Fprintf(&f.text, s+"\n", a...) }
func (f *failing) Errorf(s string, a ...any) { f.Logf(s, a...); f.Fail() }
func (f *failing) Fatalf(s string, a ...any) { f.Logf(s, a...); f.FailNow() }

// failureOf returns what rapid says about a property.
func failureOf(t *testing.T, property func(*rapid.T)) string {
	f := &failing{TB: t}
	var test sync.WaitGroup
	test.Go(func() { rapid.Check(f, property) })
	test.Wait()
	return f.text.String()
}

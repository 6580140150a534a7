package explore_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/internal/explore"
	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

// situation is what an operator knows of an outage: the status of the surviving topic, and the fault.
type situation struct {
	status string
	fault  explore.LastingFault
}

// needsForce lists the situations that only a forced deletion ends, and why no verb may.
var needsForce = map[situation]string{
	{"PENDING_MIRROR", explore.PeerDead}: "the other topic may have become writable, and this cluster can't find out",
}

func situationOf(o *explore.Outage) situation {
	topic := o.Topic()
	status := string(topic.Status)
	if topic.Status == link.MirrorPendingStopped {
		status += " (" + cmp.Or(map[fsm.Underway]string{fsm.Promoting: "promotion", fsm.FailingOver: "failover"}[topic.Verb], "reversal") + ")"
	}
	return situation{status, o.Fault()}
}

// stuckOutages has each situation in which a fault can begin, with its outages that need a request.
type stuckOutages map[situation]*outagesOf

// outagesOf a situation have come to rest in it, or have begun in it and come to rest in another.
type outagesOf struct{ staying, leaving []explore.Outage }

func (stuck stuckOutages) in(s situation) *outagesOf {
	if stuck[s] == nil {
		stuck[s] = &outagesOf{}
	}
	return stuck[s]
}

// add explores a world, checks that it is safe, and begins each fault in each of its states, for each cluster.
func (stuck stuckOutages) add(t *testing.T, options explore.PairOptions) {
	t.Helper()
	invariants := explore.PairInvariants()
	if options.Fence.Late {
		invariants = explore.FenceInvariants()
	}
	p := explore.NewPair(&options)
	r := run(t, p, &pairOptions{Invariants: append(invariants, explore.WrittenAgainInvariant())})
	for _, v := range r.Violations {
		t.Errorf("%s: %s\n%s", v.Name, v.Text, v.Trace)
	}
	if !r.Complete || r.Pruned > 0 {
		t.Errorf("complete %t, %d steps led out of the bounds", r.Complete, r.Pruned)
	}

	begun, settled := outageSet{}, outageSet{}
	r.Each(p, func(w *explore.PairState) bool {
		for here := range 2 {
			for _, fault := range explore.LastingFaults {
				o, begins := p.Outage(*w, here, fault)
				if !begins || !begun.add(&o) {
					continue
				}
				first := stuck.in(situationOf(&o))
				o.Settle()
				if o.IsOver() {
					continue
				}

				last := stuck.in(situationOf(&o))
				if settled.add(&o) {
					last.staying = append(last.staying, o)
				}
				if len(first.staying) == 0 {
					first.leaving = append(first.leaving, o)
				}
			}
		}
		return true
	})
	t.Logf("%d states, %d outages, which come to rest in %d that need a request", r.States, len(begun), len(settled))
}

type outageSet map[explore.OutageKey]bool

func (s outageSet) add(o *explore.Outage) (isNew bool) {
	key, fits := o.Key()
	if !fits {
		return true
	}
	isNew = !s[key]
	s[key] = true
	return isNew
}

// ways lists what an operator can try: nothing, one verb, two verbs, and force. Harmless verbs come first.
func ways() [][]explore.Request {
	var single, double [][]explore.Request
	for _, verb := range []fsm.Event{
		fsm.EventPause, fsm.EventResume, fsm.EventReverseAndStart, fsm.EventReverseAndPause, fsm.EventPromote, fsm.EventFailover, fsm.EventTruncateAndRestore,
	} {
		single = append(single, []explore.Request{{Verb: verb}}, []explore.Request{{Verb: verb, There: true}})
	}
	for _, first := range single {
		for _, second := range single {
			double = append(double, slices.Concat(first, second))
		}
	}
	return slices.Concat([][]explore.Request{nil}, single, double, [][]explore.Request{{{Verb: explore.ForceDelete}}})
}

// tryWay returns the worst cost of a way, if it ends all of the outages.
func tryWay(way []explore.Request, outages []explore.Outage) (cost explore.Cost, endsAll bool) {
	for i, o := range outages {
		for _, request := range way {
			if !o.Ask(request) {
				return 0, false
			}
		}
		if !o.IsOver() {
			return 0, false
		}
		cost |= o.CostSince(&outages[i])
	}
	return cost, true
}

// findWay returns the first way that ends all of the outages, and removes no record.
func findWay(outages []explore.Outage) (_ []explore.Request, _ explore.Cost, found bool) {
	for _, way := range ways() {
		if cost, endsAll := tryWay(way, outages); endsAll && cost&explore.RemovesRecords == 0 {
			return way, cost, true
		}
	}
	return nil, 0, false
}

func isForced(way []explore.Request) bool { return len(way) > 0 && way[0].Verb == explore.ForceDelete }

// describeWay returns the cells for the request and its cost.
func describeWay(way []explore.Request, cost explore.Cost) string {
	var requests, costs []string
	for _, r := range way {
		requests = append(requests, string(r.Verb)+map[bool]string{true: " on the other cluster"}[r.There])
	}
	if cost&explore.LeavesRecords != 0 {
		costs = append(costs, "records left behind")
	}
	if cost&explore.TwoWriters != 0 {
		costs = append(costs, "two writers")
	}
	if isForced(way) {
		costs = append(costs, "all mirror topics of the half stop")
	}
	return cmp.Or(strings.Join(requests, ", then "), "none needed") + " | " + cmp.Or(strings.Join(costs, "; "), "nothing")
}

// TestWaysOut finds, for each situation, requests that end every outage in it. It writes the table in STATES.md.
func TestWaysOut(t *testing.T) {
	if testing.Short() {
		t.Skip("explores large models")
	}

	late := explore.Fence{Late: true}
	worlds := map[string]explore.PairOptions{
		"late brokers":       {Fence: late},
		"withdrawals":        {Withdrawing: true},
		"one way, deletions": {Shape: explore.DestinationInitiated, Deletes: true, Recreate: true},
	}
	if testsize.Full() {
		worlds["withdrawals"] = explore.PairOptions{Withdrawing: true, Fence: late, Writes: 2}
		worlds["giving up"] = explore.PairOptions{Withdrawing: true, GivingUp: true}
		worlds["links"] = explore.PairOptions{Fence: late, Links: true}
		worlds["deletions"] = explore.PairOptions{Deletes: true, Recreate: true}
		worlds["late messages"] = explore.PairOptions{Withdrawing: true, InFlight: 1, Repeat: true}
		worlds["restarts"] = explore.PairOptions{Recovery: explore.Recovery{On: true}}
		worlds["one half connects"] = explore.PairOptions{Fence: late, Shape: explore.OneDials}
		worlds["the source connects"] = explore.PairOptions{Shape: explore.SourceInitiated, Links: true}
	}
	stuck := stuckOutages{}
	for _, name := range slices.Sorted(maps.Keys(worlds)) {
		t.Log(name)
		stuck.add(t, worlds[name])
	}

	var rows []string
	for s, of := range stuck {
		outages, first := of.staying, ""
		if len(of.staying) == 0 && len(of.leaving) > 0 {
			outages, first = of.leaving, "wait, then "
		}
		way, cost, found := findWay(outages)
		switch why := needsForce[s]; {
		case !found:
			t.Errorf("%v: no way out of %d outages, such as that %s", s, len(outages), &outages[0])
		case isForced(way) && why == "":
			t.Errorf("%v: only force ends all %d outages, such as that %s", s, len(outages), &outages[0])
		case !isForced(way) && why != "":
			t.Errorf("%v: the requests %v end it, although %s", s, way, why)
		}

		switch {
		case strings.HasPrefix(s.status, "PENDING_"):
			rows = append(rows, fmt.Sprintf("| %s | %s | %s |\n", s.status, s.fault, first+describeWay(way, cost)))
		default:
			if _, endsAll := tryWay([]explore.Request{{Verb: fsm.EventFailover}}, of.staying); !endsAll {
				t.Errorf("%v: a failover does not end it, as STATES.md says", s)
			}
		}
	}
	slices.Sort(rows)
	golden.Block(t, "fsm/STATES.md", "ways-out", "| status | fault | request | cost at worst |\n|---|---|---|---|\n"+strings.Join(rows, ""))
}

func TestOnlyForceIsLeftWithoutARow(t *testing.T) {
	for row, s := range map[string]situation{
		"M15": {"PENDING_SYNCHRONIZE", explore.PeerDead},
		"M23": {"PENDING_SETUP_FOR_RESTORE", explore.HalfDeleted},
	} {
		stuck := stuckOutages{}
		stuck.add(t, explore.PairOptions{Step: withoutRow(row)})
		if way, _, _ := findWay(stuck.in(s).staying); !isForced(way) {
			t.Errorf("without %s, the way out of %v is %v, want force", row, s, way)
		}
	}
}

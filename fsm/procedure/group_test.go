package procedure_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

// group is two links, dr with t0 and pay with p0, whose applications must not run on two clusters at once.
type group struct {
	*rig
	from       string
	stored     map[string][]byte
	procedures []*procedure.Procedure
}

type member struct {
	*group
	link string
}

func (m member) Save(_ context.Context, value []byte) error {
	return m.call("save", func() { m.stored[m.link] = value })
}

func newGroup(t *testing.T) *group {
	g := &group{rig: newRig(t, 1), from: east, stored: map[string][]byte{}}
	g.w.Link("pay", east, west, offsetSync...)
	g.createTopic(east, "p0")
	g.w.Mirror(west, "pay", "p0")
	g.pass(period)
	return g
}

func (g *group) step(kind procedure.Kind) (done bool) {
	for _, name := range []string{"dr", "pay"}[len(g.procedures):] {
		spec := procedure.Spec{Kind: kind, Link: name, From: g.from, To: other(g.from), AllTopics: true}
		p, err := procedure.Load(g.stored[name])
		if g.stored[name] == nil {
			p, err = procedure.Begin(g.t.Context(), member{g, name}, spec, g.w.Now())
		}
		if err != nil {
			return false
		}
		g.procedures = append(g.procedures, p)
	}
	done, g.waits = procedure.StepTogether(g.t.Context(), g.procedures, func(link string) procedure.Env { return member{g, link} }, g.w.Now())
	if a, b := g.runsOn["t0"], g.runsOn["p0"]; done == (len(g.waits) > 0) || a != "" && b == other(a) {
		g.t.Fatalf("done is %t, the applications run on %v, and the waits are %v", done, g.runsOn, g.waits)
	}
	g.pass(period)
	return done
}

func TestOneLinkThatIsNotReadyHoldsUpAll(t *testing.T) {
	g := newGroup(t)
	g.w.Alter(west, "pay", "p0", link.Pause)
	g.step(procedure.SwitchOver)
	if g.step(procedure.SwitchOver); g.effects != nil || len(g.waits) != 1 || g.waits[0].Link != "pay" {
		t.Errorf("got the effects %q and the waits %v; want only a wait of pay", g.effects, g.waits)
	}
}

func TestLinksMoveTogetherAlthoughAnyCallFails(t *testing.T) {
	for _, kind := range []procedure.Kind{procedure.SwitchOver, procedure.Migration} {
		for _, mishap := range []string{"fails", "kills", "kills after its effect"} {
			for at, calls := 1, 1; at <= calls; at++ {
				if !testsize.Includes(at-1, 7) {
					continue
				}
				g := newGroup(t)
				g.w.SetFetchMax(20)
				g.w.Produce(east, "p0", 100) // so pay is slower
				calls = 0
				isDead := false
				g.intercept = func(_ string, next func()) error {
					calls++
					if !isDead && (calls != at || mishap == "kills after its effect") {
						next()
					}
					isDead = isDead || calls == at && mishap != "fails"
					if isDead || calls == at {
						return errCall
					}
					return nil
				}
				for i := 0; !g.step(kind); i++ {
					if isDead {
						isDead, g.procedures = false, nil
					}
					if i == 50 {
						t.Fatalf("a %s does not end if call %d %s: %v", kind, at, mishap, g.waits)
					}
				}

				var order []byte
				for _, effect := range g.effects {
					order = append(order, map[string]byte{"sto": 'a', "rev": 'b', "pro": 'b', "sta": 'c'}[effect[:3]])
				}
				if !slices.IsSorted(order) || g.runsOn["t0"] != west || g.runsOn["p0"] != west {
					t.Fatalf("if call %d %s, a %s does %s", at, mishap, kind, strings.Join(g.effects, ", "))
				}
			}
		}
	}
}

func TestALinkThatIsGivenUpHoldsUpAll(t *testing.T) {
	g := newGroup(t)
	g.w.Alter(west, "pay", "p0", link.Pause)
	g.step(procedure.SwitchOver)
	g.must(g.procedures[1].GiveUp(t.Context(), member{g, "pay"}, g.w.Now()))
	if g.step(procedure.SwitchOver); g.effects != nil || len(g.waits) != 1 || g.waits[0].Link != "dr" || g.waits[0].EndsByItself {
		t.Errorf("got the effects %q and the waits %v; want only a wait of dr for an operator", g.effects, g.waits)
	}
	g.must(g.procedures[0].GiveUp(t.Context(), member{g, "dr"}, g.w.Now()))
	if !g.step(procedure.SwitchOver) {
		t.Errorf("got the waits %v, want none", g.waits)
	}
}

func TestAGroupNeedsDifferentLinks(t *testing.T) {
	r := newRig(t, 1)
	r.begin(specOf(procedure.SwitchOver, east))
	for name, procedures := range map[string][]*procedure.Procedure{"none": nil, "one twice": {r.p, r.p}, "nil": {r.p, nil}} {
		done, waits := procedure.StepTogether(t.Context(), procedures, func(string) procedure.Env { return r }, r.w.Now())
		if done || len(waits) != 1 || waits[0].Code != "invalid" {
			t.Errorf("%s: got %t and %v, want the code invalid", name, done, waits)
		}
	}
}

func TestNoLinkGoesAheadOfOneWhoseCallFails(t *testing.T) {
	for name, c := range map[string]struct {
		steps   int
		call    string
		skip    int
		effects []string
	}{
		"no stop before each save":       {0, "save", 3, nil}, // Begin saves too
		"no verb before each stop":       {0, "stop", 1, []string{"stop t0 on east"}},
		"no start before each is listed": {4, "GET /clusters/west/links/pay", 0, nil},
	} {
		t.Run(name, func(t *testing.T) {
			g := newGroup(t)
			g.w.SetFetchMax(20)
			g.w.Produce(east, "p0", 500)
			for range c.steps {
				g.step(procedure.SwitchOver)
			}
			g.effects = nil
			calls := 0
			g.failIf(func(call string) bool {
				if call == c.call {
					calls++
				}
				return call == c.call && calls > c.skip
			})
			g.step(procedure.SwitchOver)
			g.wantEffects(c.effects...)
		})
	}
}

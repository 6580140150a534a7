package readme_test

import (
	"context"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

// myAlert stands for your code. It learns each change of a half, and returns whether the half's alert fires.
func myAlert(wasFiring bool, before, after fsm.HalfState) bool {
	switch {
	case after.Paused:
		return false
	case before.Paused, before.Health != after.Health:
		return after.Health != fsm.Healthy
	}
	return wasFiring
}

// site is a cluster with its half of the link dr.
type site struct {
	*store.Cluster
	half     *link.CreateRequest // nil on the source cluster of a destination-initiated link
	isFiring bool
}

// sites is a store.Dialer that ignores the drawn addresses.
type sites map[string]*site

func (s sites) Dial(_ context.Context, l store.Link) (store.Peer, error) {
	return s[l.RemoteClusterID].Cluster, nil
}

// createPair opens two clusters that call alert, creates a drawn link between them, and returns those with a half.
func createPair(t *rapid.T, alert func(bool, fsm.HalfState, fsm.HalfState) bool) sites {
	pair := linktest.Pair().Draw(t, "pair").Between("dr", "west", "east")
	all, withHalf := sites{"west": {half: pair.A}, "east": {half: pair.B}}, sites{}
	for id, s := range all {
		changed := func(_ context.Context, e store.WatchEvent) {
			if e.OldLink != nil && e.NewLink != nil {
				s.isFiring = alert(s.isFiring, e.OldLink.State, e.NewLink.State)
			}
		}
		var err error
		if s.Cluster, err = store.New(id, memstore.New(nil), &store.Options{Dialer: all, Changed: changed}); err != nil {
			t.Fatal(err)
		}
	}

	for _, id := range []string{"east", "west"} { // only B can be INBOUND, and an INBOUND half comes first
		if s := all[id]; s.half != nil {
			if _, err := s.CreateLink(t.Context(), "dr", s.half, nil); err != nil {
				t.Fatal(err)
			}
			withHalf[id] = s
		}
	}
	return withHalf
}

func (s *site) state(t *rapid.T) fsm.HalfState {
	l, err := s.GetLink(t.Context(), "dr")
	if err != nil {
		t.Fatal(err)
	}
	return l.State
}

func TestMyAlert(t *testing.T) { rapid.Check(t, func(t *rapid.T) { checkAlert(t, myAlert) }) }

func checkAlert(t *rapid.T, alert func(bool, fsm.HalfState, fsm.HalfState) bool) {
	halves := createPair(t, alert)
	clusters := rapid.SampledFrom(slices.Sorted(maps.Keys(halves)))

	t.Repeat(map[string]func(*rapid.T){
		"change": func(t *rapid.T) {
			s := halves[clusters.Draw(t, "cluster")]
			change := rapid.OneOf(linktest.LifecycleChanges(s.half), linktest.Changes(s.half)).Draw(t, "change")
			if _, err := s.AlterLinkConfigs(t.Context(), "dr", change, nil); err != nil {
				t.Fatal(err)
			}
			s.half.Configs = validate.ApplyChanges(s.half.Configs, change.Changes) // for the next draw
		},
		"report": func(t *rapid.T) {
			s := halves[clusters.Draw(t, "cluster")]
			report := fsmtest.LinkReportsIn(s.state(t)).Draw(t, "report")
			if _, err := s.ReportLink(t.Context(), "dr", report, nil); err != nil {
				t.Fatal(err)
			}
		},
		"": func(t *rapid.T) { // after each action
			for id, s := range halves {
				state := s.state(t)
				if isDown := state.Health != fsm.Healthy && !state.Paused; s.isFiring != isDown {
					t.Fatalf("the half on %s shows %s, but firing is %t", id, fsm.DisplayLink(state), s.isFiring)
				}
			}
		},
	})
}

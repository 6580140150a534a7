package servertest

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// A system settles in time only with the periods of Options.Configs, so no working link may lack them.
func TestEachLinkGetsTheConfigsOfTheSystem(t *testing.T) {
	const key = "availability.check.ms"
	o := (&Options{Configs: []string{key, "1500"}}).withDefaults()
	d := newDrawer(1, &o, false)
	d.model, d.home = right(t), o.Clusters[0]

	created := 0
	for range 20_000 {
		call := d.call()
		if call.Operation != link.OpCreateLink || d.model.Do(t.Context(), call).Err != nil {
			continue
		}
		for _, l := range d.model.links {
			created++
			if l.Value(key) == "" && !l.State.Paused {
				t.Fatalf("%s creates a link without %s", written(&call), key)
			}
		}
		if err := d.model.Reset(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if created < 100 {
		t.Errorf("only %d links were created", created)
	}
}

func TestOnlyASystemThatCreatesLogsGetsMirrorsWhilePaused(t *testing.T) {
	for _, lastKnownLags := range []bool{false, true} {
		o := (&Options{LastKnownLags: lastKnownLags}).withDefaults()
		d := newDrawer(1, &o, false)
		d.model, d.home = right(t), o.Clusters[0]
		paused := d.half(thing{cluster: d.home, link: mainLink}, role{mode: link.ModeDestination}, []config{{pausedKey, "true"}})
		if err := d.model.Do(t.Context(), paused.call()).Err; err != nil {
			t.Fatal(err)
		}

		drawn := false
		for range 1000 {
			call := d.call()
			drawn = drawn || call.Operation == link.OpCreateMirror && call.Cluster == d.home && call.Link == mainLink
		}
		if drawn == lastKnownLags {
			t.Errorf("with LastKnownLags %t, a mirror topic is drawn: %t", lastKnownLags, drawn)
		}
	}
}

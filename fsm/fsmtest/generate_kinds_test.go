package fsmtest_test

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
)

// visit is a state in which RunControlPlane fires events of the topic.
type visit struct {
	topic  fsm.MirrorState
	half   fsm.HalfState
	config fsm.HalfConfig
}

func visitsOfRunControlPlane(t *testing.T) (visits []visit) {
	p := newPlane()
	p.observe = func(*fsm.Observation) { visits = append(visits, visit{p.topic, p.half, p.config}) }
	fsmtest.RunControlPlane(t, p.adapter())
	return visits
}

func TestEachKindOfRunControlPlaneIsDrawn(t *testing.T) {
	type kind [12]any
	kindOf := func(s fsm.MirrorState) kind {
		return kind{
			s.Status, s.Verb, s.Cause, cmp.Compare(s.Sequence, s.Attempt), s.Unfenced, s.PeerFenced, s.PeerWaits,
			s.Transition != "", len(s.StopOffsets) > 0, s.Sequence > 0, s.HighSequence() == math.MaxUint32, s.Interrupted(),
		}
	}
	drawn := map[kind]bool{}
	for seed := range 2000 {
		drawn[kindOf(fsmtest.MirrorStates().Example(seed))] = true
	}

	for _, v := range visitsOfRunControlPlane(t) {
		if !drawn[kindOf(v.topic)] {
			t.Fatalf("no state like %+v is among %d kinds", v.topic, len(drawn))
		}
	}
}

func TestNoRestoreFollowsAWithdrawal(t *testing.T) {
	// Capital letters are the moves of the second cluster.
	letters := map[fsm.Event]string{fsm.EventProbeFailed: "xX", fsm.EventProbeOK: "oO", fsm.EventFailover: "fF", fsm.EventTruncateAndRestore: "rR"}
	var histories []string
	for seed := range 200 {
		var text []byte
		for _, m := range fsmtest.Histories().Example(seed) {
			if pair, ok := letters[m.Event]; ok {
				text = append(text, pair[m.At])
			}
		}
		histories = append(histories, string(text))
	}

	for name, c := range map[string]struct {
		pattern string
		want    bool
	}{
		"after a withdrawal":                       {`x[^o]*f.*r|X[^O]*F.*R`, false},
		"after a withdrawal of the other cluster":  {`x[^o]*f.*R`, true},
		"after a failover that follows a recovery": {`x.*o.*f.*r`, true},
	} {
		if got := slices.ContainsFunc(histories, regexp.MustCompile(c.pattern).MatchString); got != c.want {
			t.Errorf("a restore is drawn %s: %t, want %t", name, got, c.want)
		}
	}
}

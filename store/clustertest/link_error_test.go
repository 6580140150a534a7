package clustertest_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// checkHalf checks what the half of the link dr on west shows.
func checkHalf(t *testing.T, w *clustertest.T, when string, state link.LinkState, linkError link.LinkError) {
	t.Helper()
	l, err := w.Cluster("west").GetLink(t.Context(), "dr")
	if err != nil {
		t.Fatal(err)
	}
	if got := fsm.DisplayLink(l.State); got != state || l.State.Error != linkError {
		t.Errorf("%s, the half is %s with the error %q, want %s with %q", when, got, l.State.Error, state, linkError)
	}
}

func TestALateErrorShowsAfterFiveProbes(t *testing.T) {
	for want, fault := range map[link.LinkError]func(*clustertest.T){
		link.LinkAuthenticationError:       func(w *clustertest.T) { w.SetRefused("west", "east", true) },
		link.LinkBootstrapConnectionFailed: func(w *clustertest.T) { w.Cut("west", "east") },
	} {
		t.Run(string(want), func(t *testing.T) {
			w := clustertest.NewT(t, "east", "west")
			w.DelayLinkErrors()
			w.Link("dr", "east", "west")
			fault(w)

			w.Advance(4 * time.Minute)
			checkHalf(t, w, "after four probes", link.LinkActive, "")
			w.Advance(time.Minute)
			checkHalf(t, w, "after five probes", link.LinkUnavailable, want)
		})
	}
}

func TestAFailedHalfWorksOnceItsAddressIsCorrected(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	w.SetLinkConfig("west", "dr", "bootstrap.servers", "typo.invalid:9092")
	failure := fsm.LinkEvent{Name: fsm.EventLinkFailed, Error: link.LinkUnresolvableBootstrap}
	if _, err := w.Cluster("west").ReportLink(t.Context(), "dr", failure, nil); err != nil {
		t.Fatal(err)
	}
	w.Produce("east", "orders", 10)

	w.SetLinkConfig("west", "dr", "bootstrap.servers", "typo.invalid:9092")
	w.SetLinkConfig("west", "dr", "consumer.offset.sync.ms", "5000")
	w.Advance(10 * time.Minute)
	checkHalf(t, w, "with the same address", link.LinkFailed, link.LinkUnresolvableBootstrap)

	w.SetLinkConfig("west", "dr", "bootstrap.servers", "another-typo.invalid:9092")
	checkHalf(t, w, "before the probe of a new address", link.LinkUnavailable, link.LinkUnresolvableBootstrap)
	w.Advance(10 * time.Minute)
	checkHalf(t, w, "with another wrong address", link.LinkUnavailable, link.LinkUnresolvableBootstrap)

	w.SetLinkConfig("west", "dr", "bootstrap.servers", w.Address("east"))
	w.Advance(2 * time.Minute)
	checkHalf(t, w, "with the right address", link.LinkActive, "")
	if got := w.EndOffsets("west", "orders")[0]; got != 10 {
		t.Errorf("west has %d records, want 10", got)
	}
}

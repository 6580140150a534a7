package store

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// TestStoredFor: it is the inverse of the display, for every status.
func TestStoredFor(t *testing.T) {
	for _, l := range []fsm.HalfState{
		{},
		{Health: fsm.Healthy},
		{Health: fsm.Healthy, Failures: 3},
		{Health: fsm.Healthy, Paused: true},
		{Health: fsm.Unavailable},
		{Health: fsm.Unavailable, Paused: true},
		{Health: fsm.Failed},
		{Health: fsm.Failed, Paused: true},
	} {
		for _, shown := range append(link.MirrorStatuses(), fsm.Regular, "BRAND_NEW") {
			var want []link.MirrorStatus
			for _, s := range append(link.StoredMirrorStatuses(), link.MirrorUnknown, fsm.Regular, "BRAND_NEW") {
				if fsm.DisplayMirror(s, l) == shown {
					want = append(want, s)
				}
			}
			if got := storedFor(shown, l); !slices.Equal(got, want) {
				t.Errorf("%+v: %s is stored as %v, want %v", l, shown, got, want)
			}
		}
	}
	if storedFor("", fsm.HalfState{}) != nil {
		t.Error("the empty status stands for something")
	}
}

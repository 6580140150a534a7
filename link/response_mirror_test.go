package link_test

import (
	"math"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestTotalLagNeedsALagForEachPartition(t *testing.T) {
	for name, c := range map[string]struct {
		lags    []link.MirrorLag
		records int64
		isKnown bool
	}{
		"all partitions":       {[]link.MirrorLag{{Partition: 1, Lag: 2}, {Lag: 3}}, 5, true},
		"an overflow":          {[]link.MirrorLag{{Partition: 1, Lag: math.MaxInt64}, {Lag: 3}}, math.MaxInt64, true},
		"no partition":         {nil, 0, false},
		"a missing partition":  {[]link.MirrorLag{{Lag: 3}}, 0, false},
		"a repeated partition": {[]link.MirrorLag{{Lag: 3}, {Lag: 3}}, 0, false},
		"null":                 {[]link.MirrorLag{{Lag: 3}, {Partition: 1, Unknown: true}}, 0, false},
		"a negative lag":       {[]link.MirrorLag{{Lag: 3}, {Partition: 1, Lag: -1}}, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			d := link.MirrorData{MirrorStatus: link.MirrorActive, NumPartitions: 2, MirrorLags: c.lags}
			if records, isKnown := d.TotalLag(); records != c.records || isKnown != c.isKnown {
				t.Errorf("got %d, %t; want %d, %t", records, isKnown, c.records, c.isKnown)
			}
		})
	}
}

// Package link can't import fsm, so it repeats the statuses.
func TestTotalLagIsKnownOnlyWhileATopicFetches(t *testing.T) {
	overlays := []link.MirrorStatus{link.MirrorSourceUnavailable, link.MirrorLinkPaused, link.MirrorLinkFailed, link.MirrorUnknown}
	for _, status := range append(link.StoredMirrorStatuses(), overlays...) {
		d := link.MirrorData{MirrorStatus: status, MirrorLags: []link.MirrorLag{{}}}
		if _, isKnown := d.TotalLag(); isKnown != fsm.Fetching(status) {
			t.Errorf("the lag of a topic that is %s is known: %t", status, isKnown)
		}
	}
}

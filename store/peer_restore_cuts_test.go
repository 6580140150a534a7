package store

import (
	"slices"
	"testing"
)

// The peer has stopped at offset 5.
func TestCutsOfARestore(t *testing.T) {
	for name, c := range map[string]struct {
		start, peerStart int64
		peerEnds         []int64
		compacted        bool
		want             []int64 // nil if unknown
	}{
		"whole logs":                        {0, 0, []int64{9}, false, []int64{5}},
		"equal starts":                      {2, 2, []int64{9}, false, []int64{5}},
		"the peer starts later":             {2, 3, []int64{9}, false, []int64{5}},
		"the peer starts earlier":           {3, 2, []int64{9}, false, []int64{2}},
		"compacted":                         {2, 3, []int64{9}, true, []int64{3}},
		"the peer starts after the cut":     {2, 7, []int64{9}, true, []int64{5}},
		"the peer ends at the cut":          {3, 2, []int64{5}, false, []int64{2}},
		"the peer has lost records":         {3, 2, []int64{4}, false, []int64{5}},
		"an unknown start":                  {UnknownOffset, 2, []int64{9}, false, nil},
		"an unknown start of the peer":      {3, UnknownOffset, []int64{9}, false, nil},
		"an unknown end of the peer":        {3, 2, nil, false, nil},
		"a whole log needs no other offset": {0, UnknownOffset, nil, false, []int64{5}},
	} {
		t.Run(name, func(t *testing.T) {
			peer := PeerTopic{StartOffsets: []int64{c.peerStart}, EndOffsets: c.peerEnds}
			local := TopicInfo{StartOffsets: []int64{c.start}, Compacted: c.compacted}
			cuts, known := peer.lowerUnsafeCuts([]int64{5}, &local)
			if !slices.Equal(cuts, c.want) || known != (c.want != nil) {
				t.Errorf("got %v, %v; want %v", cuts, known, c.want)
			}
		})
	}
}

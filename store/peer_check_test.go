package store

import "testing"

func TestOffsetsThatALogCanHave(t *testing.T) {
	for name, c := range map[string]struct {
		starts, ends []int64
		valid        bool
	}{
		"known offsets":                 {[]int64{0}, []int64{9}, true},
		"unknown offsets":               {[]int64{UnknownOffset}, []int64{UnknownOffset}, true},
		"an unknown end without starts": {nil, []int64{UnknownOffset}, false},
		"a negative start":              {[]int64{0, -2}, []int64{9, 9}, false},
		"a negative end":                {[]int64{0, 0}, []int64{9, -2}, false},
		"the most partitions":           {make([]int64, maxOffsets), make([]int64, maxOffsets), true},
		"too many starts":               {make([]int64, maxOffsets+1), nil, false},
		"too many ends":                 {nil, make([]int64, maxOffsets+1), false},
	} {
		t.Run(name, func(t *testing.T) {
			if _, valid := knownEnds(c.starts, c.ends); valid != c.valid {
				t.Errorf("valid is %v, want %v", valid, c.valid)
			}
		})
	}
}

package linktask

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestWhichGroupsHaveMoved(t *testing.T) {
	rules := New(link.NewCreateRequest("consumer.group.prefix.enable", "true", "consumer.offset.group.filters",
		`{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`).Configs, "east.")
	commits := func(group string, offsets []int64) (list []Commit) {
		for p, offset := range offsets {
			list = append(list, Commit{Group: group, Partition: p, Offset: offset})
		}
		return list
	}

	// The group was active here while the source had the offsets 3 and 3. The log ends at 10 and 10.
	for name, c := range map[string]struct {
		source, here           []int64
		isIncomplete, hasMoved bool
		lacksLog               bool
	}{
		"ahead":                        {source: []int64{3, 3}, here: []int64{8, 3}, hasMoved: true},
		"ahead in one partition only":  {source: []int64{3, 3}, here: []int64{1, 10}, hasMoved: true},
		"equal":                        {source: []int64{3, 3}, here: []int64{3, 3}},
		"deleted here":                 {source: []int64{3, 3}},
		"not read here":                {source: []int64{3, 3}, isIncomplete: true, hasMoved: true},
		"the log is away":              {source: []int64{3, 3}, lacksLog: true, hasMoved: true},
		"beyond the log":               {source: []int64{3, 3}, here: []int64{11, 3}},
		"a commit on the source":       {source: []int64{3, 4}, here: []int64{8, 8}},
		"a rewind on the source":       {source: []int64{0, 3}, here: []int64{8, 8}},
		"a new partition there":        {source: []int64{3, 3, 0}, here: []int64{8, 8}},
		"an offset has expired there":  {source: []int64{3}, here: []int64{8, 8}, hasMoved: true},
		"a commit there, and not read": {source: []int64{4, 3}, isIncomplete: true},
	} {
		t.Run(name, func(t *testing.T) {
			var h History
			rules.Note(&h, []string{"g"}, true, time.Unix(1, 0))
			isActive := true
			here := Destination{
				Ends:   []int64{10, 10},
				Active: func(group string) bool { return isActive && group == "east.g" },
				Hides:  func(string) bool { return !isActive && c.isIncomplete },
			}
			if got := rules.WithoutMoved(&h, commits("g", []int64{3, 3}), here); len(got) != 2 {
				t.Fatalf("the commits of an active group are %v, want both, so that it is shown as in use", got)
			}

			isActive = false
			here.Commits = commits("east.g", c.here)
			if c.lacksLog {
				here.Ends = nil
			}
			for range 2 {
				if got := rules.WithoutMoved(&h, commits("g", c.source), here); (len(got) == 0) != c.hasMoved {
					t.Errorf("the commits to copy are %v, but the group has moved: %t", got, c.hasMoved)
				}
			}
		})
	}
}

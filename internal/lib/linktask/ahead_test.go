package linktask

import (
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

func prefixedRules() *Rules {
	return New(link.NewCreateRequest("consumer.group.prefix.enable", "true", "consumer.offset.group.filters",
		`{"groupFilters":[{"name":"g","patternType":"LITERAL","filterType":"INCLUDE"}]}`).Configs, "east.")
}

func commitsOf(group string, offsets ...int64) (list []Commit) {
	for p, offset := range offsets {
		list = append(list, Commit{Group: group, Partition: p, Offset: offset})
	}
	return list
}

// stoppedAt returns a mirror topic that ends at 10 and 10, on which east.g has these offsets and no consumers.
func stoppedAt(offsets ...int64) Destination {
	never := func(string) bool { return false }
	return Destination{Commits: commitsOf("east.g", offsets...), Ends: []int64{10, 10}, Active: never, Hides: never}
}

func TestWhichGroupsAreLeftAlone(t *testing.T) {
	// A sync has found the offsets 3 and 3 on both clusters.
	for name, c := range map[string]struct {
		source, here []int64
		isHidden     bool
		want         Doubt
	}{
		"ahead":                        {source: []int64{3, 3}, here: []int64{8, 3}, want: Ahead},
		"ahead in one partition only":  {source: []int64{3, 3}, here: []int64{1, 4}, want: Ahead},
		"equal":                        {source: []int64{3, 3}, here: []int64{3, 3}},
		"behind":                       {source: []int64{3, 3}, here: []int64{1, 3}},
		"deleted here":                 {source: []int64{3, 3}},
		"a rewind on the source":       {source: []int64{0, 3}, here: []int64{3, 3}},
		"commits on both clusters":     {source: []int64{3, 4}, here: []int64{8, 8}, want: Ahead},
		"an offset has expired there":  {source: []int64{3}, here: []int64{8, 8}, want: Ahead},
		"not read here":                {source: []int64{3, 3}, isHidden: true, want: Unread},
		"a commit there, and not read": {source: []int64{4, 3}, isHidden: true},
	} {
		t.Run(name, func(t *testing.T) {
			var h History
			rules, now := prefixedRules(), time.Unix(1, 0)
			rules.Note(&h, []string{"g"}, true, now)
			rules.Keep(&h, commitsOf("g", 3, 3), stoppedAt(3, 3), link.MirrorActive, now)

			here := stoppedAt(c.here...)
			here.Hides = func(string) bool { return c.isHidden }
			if got := rules.FindDoubts(&h, commitsOf("g", c.source...), here)["east.g"]; got != c.want {
				t.Errorf("the doubt is %d, want %d", got, c.want)
			}
		})
	}
}

func TestWhatAFailoverCommitsForAStoredMark(t *testing.T) {
	for name, c := range map[string]struct {
		mark Mark
		want []Commit
	}{
		"both partitions are ahead": {Mark{"g", map[int]int64{0: 3, 1: 4}}, commitsOf("east.g", 3, 4)},
		"the second is not":         {Mark{"g", map[int]int64{0: 3, 1: 9}}, commitsOf("east.g", 3)},
		"it has no offsets":         {Mark{Group: "g"}, nil},
		"the group is not selected": {Mark{"other", map[int]int64{0: 3}}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			var h History
			h.NoteStored([]Mark{c.mark})
			here := stoppedAt(8, 9)
			here.Commits = append(here.Commits, commitsOf("east.other", 8)...)
			if got := prefixedRules().AtFailover(&h, here, time.Unix(1, 0)); !slices.Equal(got, c.want) {
				t.Errorf("the commits are %v, want %v", got, c.want)
			}
		})
	}
}

func TestAMarkEndsWhenItsGroupIsNoLongerAhead(t *testing.T) {
	var h History
	rules, now := prefixedRules(), time.Unix(1, 0)
	marksAfterSync := func(here Destination) []Mark {
		rules.Note(&h, []string{"g"}, true, now)
		here.Doubts = rules.FindDoubts(&h, commitsOf("g", 3), here)
		rules.Keep(&h, commitsOf("g", 3), here, link.MirrorActive, now)
		marks, _, _ := h.Marks()
		return marks
	}
	hidden := stoppedAt()
	hidden.Hides = func(string) bool { return true }

	marked := []Mark{{"g", map[int]int64{0: 3}}}
	for i, step := range []struct {
		here Destination
		want []Mark
	}{{stoppedAt(3), nil}, {hidden, nil}, {stoppedAt(8), marked}, {hidden, marked}, {stoppedAt(3), nil}} {
		if got := marksAfterSync(step.here); !AreSameMarks(got, step.want) {
			t.Errorf("after sync %d, the marks are %v, want %v", i, got, step.want)
		}
	}
}

package linktask

import (
	"maps"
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
	hidden := stoppedAt()
	hidden.Hides = func(string) bool { return true }

	s := syncer{Rules: prefixedRules()}
	s.sync(hidden, 3)
	s.wantMark(t)
	s.sync(stoppedAt(8), 3)
	s.sync(hidden, 3)
	s.wantMark(t, 3)
	s.sync(stoppedAt(3), 3)
	s.wantMark(t)
}

// syncer plays the syncs of one topic, whose source has the group g.
type syncer struct {
	*Rules
	History
}

func (s *syncer) sync(here Destination, source ...int64) Doubt {
	now := time.Unix(1, 0)
	s.Note(&s.History, []string{"g"}, true, now)
	here.Doubts = s.FindDoubts(&s.History, commitsOf("g", source...), here)
	s.Keep(&s.History, commitsOf("g", source...), here, link.MirrorActive, now)
	return here.Doubts["east.g"]
}

func (s *syncer) wantMark(t *testing.T, offsets ...int64) {
	t.Helper()
	var want []Mark
	if offsets != nil {
		want = []Mark{{"g", maps.Collect(slices.All(offsets))}}
	}
	if got, _, _ := s.Marks(); !AreSameMarks(got, want) {
		t.Errorf("the marks are %v, want %v", got, want)
	}
}

func runningAt(offsets ...int64) Destination {
	here := stoppedAt(offsets...)
	here.Active = func(string) bool { return true }
	return here
}

func TestTheMarkOfARunningGroupOnlyFalls(t *testing.T) {
	for name, here := range map[string]func(...int64) Destination{"with members": runningAt, "without": stoppedAt} {
		t.Run(name, func(t *testing.T) {
			s := syncer{Rules: prefixedRules()}
			s.sync(here(6, 6), 3, 3)
			s.sync(here(7, 7), 3, 4)
			s.wantMark(t, 3, 3)
			s.sync(here(8, 8), 2, 5)
			s.wantMark(t, 2, 5)
			s.sync(here(9, 9), 4, 5)
			s.wantMark(t, 2, 5)
			s.sync(stoppedAt(9, 9), 4, 5)
			s.wantMark(t, 4, 5)
		})
	}
}

func TestARewindOnTheSourceNeedsNoMark(t *testing.T) {
	s := syncer{Rules: prefixedRules()}
	s.sync(stoppedAt(8), 8)
	s.sync(stoppedAt(8), 3)
	s.wantMark(t)
}

func TestAnEndedMarkIsNotTakenFromTheStoreAgain(t *testing.T) {
	s := syncer{Rules: prefixedRules()}
	s.Note(&s.History, nil, true, time.Unix(1, 0))
	s.NoteStored([]Mark{{"g", map[int]int64{0: 3}}})
	s.wantMark(t)
}

func TestOnlyTheFirstOffsetsOfAFormerSourceAreOverwritten(t *testing.T) {
	s := syncer{prefixedRules(), HistoryOfFormerSource()}
	if doubt := s.sync(stoppedAt(9), 3); doubt != 0 {
		t.Errorf("the first sync has the doubt %d", doubt)
	}
	for range 2 {
		if doubt := s.sync(stoppedAt(8), 3); doubt != Ahead {
			t.Errorf("after a drill, the doubt is %d", doubt)
		}
	}
}

func TestAFailoverPrefersWhatWasReadToTheMark(t *testing.T) {
	s := syncer{Rules: prefixedRules()}
	s.sync(runningAt(8), 3)
	s.sync(runningAt(8), 5)
	if got, want := s.AtFailover(&s.History, stoppedAt(8), time.Unix(1, 0)), commitsOf("east.g", 5); !slices.Equal(got, want) {
		t.Errorf("the commits are %v, want %v", got, want)
	}
}

func TestAMarkLowersAStoppedGroupOfItsOwnKind(t *testing.T) {
	var h History
	h.NoteStored([]Mark{{"g", map[int]int64{0: 3}}})
	if got := prefixedRules().AtFailover(&h, runningAt(8), time.Unix(1, 0)); got != nil {
		t.Errorf("a running group gets %v", got)
	}

	here := stoppedAt(8)
	here.Commits[0].Kind = "share"
	want := []Commit{{Group: "east.g", Offset: 3, Kind: "share"}}
	if got := prefixedRules().AtFailover(&h, here, time.Unix(1, 0)); !slices.Equal(got, want) {
		t.Errorf("the commits are %v, want %v", got, want)
	}
}

func TestMarksOfDifferentGroupsDiffer(t *testing.T) {
	if AreSameMarks([]Mark{{Group: "g"}}, []Mark{{Group: "h"}}) {
		t.Error("they count as the same")
	}
}

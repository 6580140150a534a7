package validate

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func incl(name string) filterRule    { return filterRule{Name: name} }
func inclAll(name string) filterRule { return filterRule{Name: name, Prefixed: true} }
func excl(name string) filterRule    { return filterRule{Name: name, Exclude: true} }
func exclAll(name string) filterRule { return filterRule{Name: name, Prefixed: true, Exclude: true} }

// plainly is what the documents say of a filter, word for word.
func plainly(rules []filterRule, name string) bool {
	included, excluded := false, false
	for _, r := range rules {
		hit := r.Name == name || r.Name == "*"
		if r.Prefixed {
			hit = strings.HasPrefix(name, r.Name)
		}
		if hit && r.Exclude {
			excluded = true
		} else if hit {
			included = true
		}
	}
	return included && !excluded
}

// words lists all names of up to n letters of an alphabet.
func words(alphabet string, n int) []string {
	list, layer := []string{}, []string{""}
	for range n {
		var next []string
		for _, w := range layer {
			for i := range alphabet {
				next = append(next, w+alphabet[i:i+1])
			}
		}
		list, layer = append(list, next...), next
	}
	return list
}

// Rules are drawn over two letters; the third stands for all that no rule
// names.
var (
	ruleNames = append(words("ab", 3), "*")
	someNames = words("abc", 4)
)

func drawRules(t *rapid.T, label string) []filterRule {
	return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) filterRule {
		r := filterRule{Name: rapid.SampledFrom(ruleNames).Draw(t, "name"), Prefixed: rapid.Bool().Draw(t, "prefixed"), Exclude: rapid.Bool().Draw(t, "exclude")}
		if r.Name == "*" {
			r.Prefixed = false
		}
		return r
	}), 0, 7).Draw(t, label)
}

func selected(rules []filterRule) (list []string) {
	for _, n := range someNames {
		if plainly(rules, n) {
			list = append(list, n)
		}
	}
	return list
}

func TestFilterSetSelects(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		list := drawRules(t, "rules")
		f := topicFilter(list...)
		for _, name := range someNames {
			if got, want := f.Selects(name), plainly(list, name); got != want {
				t.Fatalf("%v selects %q: %v, want %v", list, name, got, want)
			}
		}
		want := selected(list)
		w, ok := f.example()
		if ok != (len(want) > 0) || ok && !plainly(list, w) {
			t.Fatalf("%v: witness %q %v, selected are %v", list, w, ok, want)
		}
		if reason, empty := f.empty(); empty == ok || empty == (reason == "") {
			t.Fatalf("%v: empty %v %q, witness %v", list, empty, reason, ok)
		}
	})
}

func TestOverlap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := drawRules(t, "a"), drawRules(t, "b")
		found := false
		for _, name := range someNames {
			found = found || plainly(a, name) && plainly(b, name)
		}
		w, ok := Overlap(topicFilter(a...), topicFilter(b...))
		if ok != found || ok && !(plainly(a, w) && plainly(b, w)) {
			t.Fatalf("%v and %v overlap at %q %v, want %v", a, b, w, ok, found)
		}
		other, okOther := Overlap(groupFilter(b...), groupFilter(a...))
		if okOther != ok || ok && !(plainly(a, other) && plainly(b, other)) {
			t.Fatalf("%v and %v: groups overlap at %q %v, topics %v", b, a, other, okOther, ok)
		}
	})
}

func TestRegionBehind(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		list := drawRules(t, "rules")
		prefix := rapid.SampledFrom(append(words("ab", 2), "")).Draw(t, "prefix")
		r := topicFilter(list...).trimPrefix(prefix)
		found := false
		for _, name := range someNames {
			want := plainly(list, prefix+name)
			if r.holds(name) != want {
				t.Fatalf("%v behind %q holds %q: %v, want %v", list, prefix, name, !want, want)
			}
			found = found || want
		}
		if w, ok := r.example(); ok != found || ok && !plainly(list, prefix+w) {
			t.Fatalf("%v behind %q: witness %q %v, want %v", list, prefix, w, ok, found)
		}
	})
}

// A dead rule can be left out; one that is not dead makes a difference.
func TestDeadRules(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		list := drawRules(t, "rules")
		dead := map[int]deadRule{}
		for _, d := range topicFilter(list...).dead() {
			dead[d.index] = d
			if (d.by >= 0) != (d.kind == deadShadowed || d.kind == deadCovered) {
				t.Fatalf("%v: %+v", list, d)
			}
		}
		whole := strings.Join(selected(list), " ")
		var alive []filterRule
		for i := range list {
			without := append(append([]filterRule(nil), list[:i]...), list[i+1:]...)
			same := strings.Join(selected(without), " ") == whole
			if d, ok := dead[i]; ok && !same {
				t.Fatalf("%v: %+v is called dead", list, d)
			}
			if _, ok := dead[i]; !ok {
				alive = append(alive, list[i])
			}
		}
		if got := strings.Join(selected(alive), " "); got != whole {
			t.Fatalf("%v without the dead rules selects %q, with them %q", list, got, whole)
		}
	})
}

func TestDeadKinds(t *testing.T) {
	for _, tc := range []struct {
		name  string
		rules []filterRule
		want  []deadRule
	}{
		{"none", []filterRule{incl("*"), exclAll("_"), excl("orders")}, nil},
		{"duplicate", []filterRule{incl("a"), incl("b"), incl("a")}, []deadRule{{2, 0, deadCovered}}},
		{"shadowed literal", []filterRule{incl("orders"), incl("x"), exclAll("ord")}, []deadRule{{0, 2, deadShadowed}}},
		{"shadowed by the first rule", []filterRule{excl("orders"), incl("orders"), incl("x")}, []deadRule{{1, 0, deadShadowed}}},
		{"shadowed by a prefix that is the first rule", []filterRule{exclAll("a"), incl("*"), inclAll("ab")}, []deadRule{{2, 0, deadShadowed}}},
		{"shadowed by the same literal", []filterRule{incl("orders"), excl("orders")}, []deadRule{{0, 1, deadShadowed}}},
		{"shadowed prefix", []filterRule{inclAll("ord-"), incl("x"), exclAll("ord")}, []deadRule{{0, 2, deadShadowed}}},
		{"all shadowed", []filterRule{incl("*"), excl("*")}, []deadRule{{0, 1, deadShadowed}}},
		{"covered include", []filterRule{incl("*"), incl("orders"), inclAll("a")}, []deadRule{{1, 0, deadCovered}, {2, 0, deadCovered}}},
		{"covered exclude", []filterRule{incl("*"), exclAll("_"), exclAll("_c"), excl("_d")}, []deadRule{{2, 1, deadCovered}, {3, 1, deadCovered}}},
		{"pointless", []filterRule{inclAll("a"), excl("b"), exclAll("c"), exclAll("ab")}, []deadRule{{1, -1, deadPointless}, {2, -1, deadPointless}}},
		{"a name is no prefix", []filterRule{incl("ab"), excl("a")}, []deadRule{{1, -1, deadPointless}}},
		{"impossible", []filterRule{incl("a"), incl("a/b"), inclAll("*"), incl("."), inclAll(strings.Repeat("a", 250))}, []deadRule{{1, -1, deadImpossible}, {2, -1, deadImpossible}, {3, -1, deadImpossible}, {4, -1, deadImpossible}}},
		{"longest", []filterRule{inclAll(strings.Repeat("a", 249)), incl(strings.Repeat("b", 249))}, nil},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := topicFilter(tc.rules...).dead(); !slices.Equal(got, tc.want) {
				t.Errorf("dead rules %v, want %v", got, tc.want)
			}
		})
	}
}

func TestFilterSetEmpty(t *testing.T) {
	var eachLetter []filterRule
	for _, c := range letters {
		eachLetter = append(eachLetter, exclAll(string(c)))
	}
	all := append([]filterRule{incl("*")}, eachLetter...)
	for _, tc := range []struct {
		name string
		set  *FilterSet
		want string
	}{
		{"zero", &FilterSet{}, "no INCLUDE"},
		{"no include", topicFilter(excl("a")), "no INCLUDE"},
		{"taken away", topicFilter(incl("a"), exclAll("a")), "remove everything"},
		{"taken away letter by letter", topicFilter(all...), "remove everything"},
		{"no such topic", topicFilter(incl("a b")), "no topic"},
		{"no such topic, beside an exclude", topicFilter(incl("a b"), excl("c")), "no topic"},
		{"one letter short", topicFilter(all[:len(all)-1]...), ""},
		{"a group may use others", groupFilter(all...), ""},
		{"groups may hold blanks", groupFilter(incl("a b")), ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			reason, empty := tc.set.empty()
			w, ok := tc.set.example()
			if empty != (tc.want != "") || !strings.Contains(reason, tc.want) || ok == empty || ok && !tc.set.Selects(w) {
				t.Errorf("empty %v %q, witness %q %v, want %q", empty, reason, w, ok, tc.want)
			}
		})
	}
}

// The names that are left lie deep: the search must end, and find them.
func TestWitnessIsDeep(t *testing.T) {
	list := []filterRule{inclAll("a")}
	for p := "a"; len(p) < 30; p += "." {
		list = append(list, excl(p))
		for _, c := range letters[:len(letters)-1] {
			list = append(list, exclAll(p+string(c)))
		}
	}
	f := topicFilter(list...)
	want := strings.Repeat("a", 1) + strings.Repeat(".", 29)
	if w, ok := f.example(); !ok || !strings.HasPrefix(w, want) || !f.Selects(w) {
		t.Errorf("witness %q %v, want one that begins with %q", w, ok, want)
	}
}

func TestFilterSetNil(t *testing.T) {
	var none *FilterSet
	_, overlap := Overlap(none, topicFilter(incl("*")))
	_, overlapsReversed := Overlap(topicFilter(incl("*")), none)
	if none.Selects("a") || overlap || overlapsReversed || none.Names() != nil {
		t.Error("the nil set selects something")
	}
}

func TestNoFilterSelectsTheEmptyName(t *testing.T) {
	if groupFilter(incl("*")).Selects("") {
		t.Error("* selects the empty name")
	}
}

func TestParseFilterSet(t *testing.T) {
	const topics, groups = "auto.create.mirror.topics.filters", "consumer.offset.group.filters"
	entry := func(name, pattern, filter string) string {
		return fmt.Sprintf(`{"name":%q,"patternType":%q,"filterType":%q}`, name, pattern, filter)
	}
	f, err := ParseFilterSet(topics, ` {"topicFilters":[`+entry("*", "LITERAL", "INCLUDE")+","+entry("_", "PREFIXED", "EXCLUDE")+`]} `)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]filterRule{incl("*"), exclAll("_")}, f.rules); diff != "" {
		t.Errorf("rules (-want +got):\n%s", diff)
	}
	if f, err := ParseFilterSet(groups, ""); err != nil || f.Selects("app") {
		t.Errorf("the empty value gives %v, %v", f, err)
	}
	for name, tc := range map[string][2]string{
		"acl":                     {"acl.filters", `{"aclFilters":[]}`},
		"other key":               {"link.mode", "SOURCE"},
		"unknown key":             {"nothing", "{}"},
		"not JSON":                {topics, `{"topicFilters":[`},
		"placeholder":             {topics, "${FILTERS}"},
		"a name is a placeholder": {topics, `{"topicFilters":[` + entry("${TOPIC}", "LITERAL", "INCLUDE") + `]}`},
		"wrong member":            {topics, `{"groupFilters":[]}`},
		"wrong value":             {groups, `{"groupFilters":[` + entry("a", "PREFIX", "INCLUDE") + `]}`},
		"directions":              {groups, `{"groupFilters":[{"name":"a","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]}]}`},
	} {
		const says = "validate: filter: not known what it selects: "
		if f, err := ParseFilterSet(tc[0], tc[1]); f != nil || !errors.Is(err, ErrFilter) || !strings.HasPrefix(err.Error(), says) {
			t.Errorf("%s: %v, %v", name, f, err)
		}
	}
}

// Entries for the mirror topics of the other half select nothing here.
func TestParseLocalFilterSet(t *testing.T) {
	entry := func(name, types string) string {
		return fmt.Sprintf(`{"name":%q,"patternType":"LITERAL","filterType":"INCLUDE","topicTypes":%s}`, name, types)
	}
	f, err := ParseLocalFilterSet("consumer.offset.group.filters", `{"groupFilters":[`+strings.Join([]string{
		entry("here", `["LOCAL_MIRROR"]`), entry("there", `["REMOTE_MIRROR"]`), entry("both", `["REMOTE_MIRROR","LOCAL_MIRROR"]`), entry("all", `[]`),
	}, ",")+`]}`)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{"here": true, "there": false, "both": true, "all": true} {
		if f.Selects(name) != want {
			t.Errorf("%s is selected: %t", name, !want)
		}
	}
}

// A cost that grew with the square of the rules would not end in time.
func TestFilterSetTakesMany(t *testing.T) {
	const n = 100000
	list := make([]filterRule, 0, 2*n)
	for i := range n {
		list = append(list, inclAll(fmt.Sprintf("topic-%d-", i)), exclAll(fmt.Sprintf("topic-%d-x", i)))
	}
	f := topicFilter(list...)
	if dead := f.dead(); len(dead) > 0 {
		t.Errorf("%d dead rules, the first is %+v", len(dead), dead[0])
	}
	if w, ok := Overlap(f, topicFilter(incl("*"), exclAll("topic-1"))); !ok || !f.Selects(w) || strings.HasPrefix(w, "topic-1") {
		t.Errorf("overlap %q %v", w, ok)
	}
}

func BenchmarkFilterSet(b *testing.B) {
	for _, n := range []int{1000, 10000} {
		b.Run(fmt.Sprintf("rules=%d", n), func(b *testing.B) {
			list := make([]filterRule, 0, n)
			for i := range n / 2 {
				list = append(list, inclAll(fmt.Sprintf("topic-%d-", i)), exclAll(fmt.Sprintf("topic-%d-x", i)))
			}
			other := topicFilter(exclAll("topic-10"), incl("*"))
			b.ReportAllocs()
			for b.Loop() {
				f := topicFilter(list...)
				if _, ok := Overlap(f, other); !ok || len(f.dead()) > 0 {
					b.Fatal("no overlap")
				}
			}
		})
	}
}

func FuzzParseFilterSet(f *testing.F) {
	for _, seed := range []string{
		"", "{}", `{"topicFilters":[]}`, `{"topicFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"},{"name":"_","patternType":"PREFIXED","filterType":"EXCLUDE"}]}`,
		`{"topicFilters":[{"name":"a\u0000","patternType":"PREFIXED","filterType":"INCLUDE"}]}`, `{"topicFilters":[{"name":"é","patternType":"PREFIXED","filterType":"INCLUDE"}]}`,
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		for _, key := range []string{"auto.create.mirror.topics.filters", "consumer.offset.group.filters"} {
			set, err := ParseFilterSet(key, value)
			if (set == nil) != (err != nil) {
				t.Fatalf("%v and %v", set, err)
			}
			if set == nil {
				continue
			}
			if w, ok := set.example(); ok && !plainly(set.rules, w) {
				t.Errorf("%v does not select its witness %q", set.rules, w)
			}
			for _, d := range set.dead() {
				if d.index < 0 || d.index >= len(set.rules) || d.by == d.index {
					t.Errorf("%v: %+v", set.rules, d)
				}
			}
		}
	})
}

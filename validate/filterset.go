package validate

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/kafkaname"
	"github.com/clusterlink-go/clusterlink/link"
)

// FilterSet is what a value of auto.create.mirror.topics.filters or
// consumer.offset.group.filters selects: the names that match an INCLUDE and no
// EXCLUDE, in any order. The zero value and nil select nothing. It is
// immutable and safe for concurrent use.
type FilterSet struct {
	rules []filterRule
	region
}

// newFilterSet makes the set of the topics, or groups, that rules select. It
// copies rules.
func newFilterSet(rules []filterRule, groups bool) *FilterSet {
	f := &FilterSet{rules: slices.Clone(rules)}
	f.groups = groups
	var in, out []item
	for i, r := range rules {
		if r.Exclude {
			out = append(out, r.item(i))
		} else {
			in = append(in, r.item(i))
		}
	}
	f.in, f.out = newCover(in), newCover(out)
	return f
}

// item returns the names that a rule is about; place is the index of the rule.
func (r filterRule) item(place int) item {
	if r.Name == "*" && !r.Prefixed {
		return item{begins: true, rule: place}
	}
	return item{r.Name, r.Prefixed, place}
}

// Selects reports whether the set selects a name. It does not check whether the name is valid.
func (f *FilterSet) Selects(name string) bool { return f != nil && name != "" && f.holds(name) }

// Names returns the selected names that an INCLUDE spells out, sorted: not those of a prefix or of *.
func (f *FilterSet) Names() (names []string) {
	if f == nil {
		return nil
	}
	for _, r := range f.rules {
		if !r.Prefixed && r.Name != "*" && f.Selects(r.Name) {
			names = append(names, r.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Overlap returns a name that both sets select, and false if there is none. Given the
// same set twice, it returns a name in it.
func Overlap(a, b *FilterSet) (string, bool) {
	if a == nil || b == nil {
		return "", false
	}
	both := a.and(&b.region)
	return both.example()
}

// empty reports whether the set selects nothing, and why.
func (f *FilterSet) empty() (reason string, empty bool) {
	if _, ok := f.example(); ok {
		return "", false
	}
	if len(f.in) == 0 {
		return "there is no INCLUDE", true
	}
	if slices.ContainsFunc(f.rules, func(r filterRule) bool { return !r.Exclude && !f.impossible(r) }) {
		return "their EXCLUDE rules remove everything that is included", true
	}
	return "no topic can have a name that they include", true
}

// deadKind says why a rule of a filter does nothing.
type deadKind uint8

// The kinds of dead rules. Another rule is the reason, except for deadPointless and
// deadImpossible.
const (
	alive deadKind = iota
	// deadShadowed: an EXCLUDE removes everything that this INCLUDE selects.
	deadShadowed
	// deadCovered: another rule of the same filterType selects the same names or more.
	deadCovered
	// deadPointless: this EXCLUDE removes nothing, because no INCLUDE selects such names.
	deadPointless
	// deadImpossible: no topic can have such a name.
	deadImpossible
)

// deadRule is a rule that has no effect on the names that a set selects.
type deadRule struct {
	// index is the index of the rule; by is the index of the rule that is the reason, or -1.
	index, by int
	kind      deadKind
}

// dead lists the rules that do nothing, in order. All of them can be left out together: of
// equal rules, one is not listed.
func (f *FilterSet) dead() (dead []deadRule) {
	for i, r := range f.rules {
		if kind, by := f.verdict(i, r); kind != alive {
			dead = append(dead, deadRule{i, by, kind})
		}
	}
	return dead
}

// verdict says why rule i does nothing.
func (f *FilterSet) verdict(i int, r filterRule) (deadKind, int) {
	own, other := f.in, f.out
	if r.Exclude {
		own, other = other, own
	}
	x := r.item(i)
	if f.impossible(r) {
		return deadImpossible, -1
	}
	if by := other.all(x); by >= 0 && !r.Exclude {
		return deadShadowed, by
	}
	if by := own.all(x); by != i {
		return deadCovered, by
	}
	if meets := other.ruleCovering(x.text) >= 0 || x.begins && other.within(x.text); r.Exclude && !meets {
		return deadPointless, -1
	}
	return alive, -1
}

// impossible reports whether no name fits the rule.
func (f *FilterSet) impossible(r filterRule) bool {
	switch {
	case !r.Prefixed && r.Name == "*", f.groups:
		return false
	case r.Prefixed:
		return !kafkaname.IsPlain(r.Name) || len(r.Name) > link.MaxTopicLength
	default:
		return !f.fits(r.Name)
	}
}

package validate

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/kafkaname"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// item is a name or, if begins is set, a prefix that stands for all names with it. rule is
// the index of the filter rule that it comes from.
type item struct {
	text   string
	begins bool
	rule   int
}

// cover is a set of names as a sorted list of items, none of which covers another one. The
// empty prefix stands for every name.
type cover []item

// newCover sorts items and removes those that another one covers. It reuses the slice.
func newCover(items []item) cover {
	rank := func(x item) int {
		if x.begins {
			return 0 // before the name of the same text, which it holds
		}
		return 1
	}
	slices.SortStableFunc(items, func(a, b item) int { return cmp.Or(strings.Compare(a.text, b.text), rank(a)-rank(b)) })
	c := cover(items[:0])
	for _, x := range items {
		if c.all(x) < 0 {
			c = append(c, x)
		}
	}
	return c
}

// all returns the rule that covers every name of x, or -1.
func (c cover) all(x item) int {
	// No item covers another one, so only the last one that does not come after x can cover
	// it.
	i := sort.Search(len(c), func(i int) bool { return c[i].text > x.text }) - 1
	if i >= 0 && (c[i].begins && strings.HasPrefix(x.text, c[i].text) || c[i].text == x.text && !x.begins) {
		return c[i].rule
	}
	return -1
}

// ruleCovering returns the rule that covers a name, or -1.
func (c cover) ruleCovering(name string) int { return c.all(item{text: name}) }

// within reports whether any item begins with text.
func (c cover) within(text string) bool {
	i := c.first(text)
	return i < len(c) && strings.HasPrefix(c[i].text, text)
}

// first returns the index of the first item whose text is not less than text.
func (c cover) first(text string) int {
	return sort.Search(len(c), func(i int) bool { return c[i].text >= text })
}

// and returns the names that are in both covers.
func (c cover) and(d cover) cover {
	var both []item
	for _, side := range [...][2]cover{{c, d}, {d, c}} {
		for _, x := range side[0] {
			if side[1].all(x) >= 0 {
				both = append(both, x)
			}
		}
	}
	return newCover(both)
}

// or returns the names that are in at least one of the covers.
func (c cover) or(d cover) cover { return newCover(slices.Concat(c, d)) }

// trimPrefix returns the names that are in c if prefix is put before them.
func (c cover) trimPrefix(prefix string) (rest cover) {
	if rule := c.all(item{text: prefix, begins: true}); rule >= 0 {
		return cover{{begins: true, rule: rule}}
	}
	if prefix == "" {
		return c[c.first("\x00"):] // all but the empty name
	}
	for _, x := range c[c.first(prefix):] {
		if !strings.HasPrefix(x.text, prefix) {
			break
		}
		if x.text = x.text[len(prefix):]; x.text != "" {
			rest = append(rest, x)
		}
	}
	return rest
}

// universe says which names are possible.
type universe struct {
	// groups is set for names of consumer groups, which can be any string. Otherwise they
	// are names of topics.
	groups bool
	// used is the total length of the prefixes that are put before a name, which counts
	// towards the longest name.
	used int
}

// The names that [region.example] prefers as examples.
const (
	sampleTopic = "orders"
	sampleGroup = "app"
)

// letters are the characters of topic names, the most usual first.
const letters = "abcdefghijklmnopqrstuvwxyz0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ-_."

// fits reports whether a name is possible.
func (u universe) fits(name string) bool {
	if name == "" || u.used+len(name) > link.MaxTopicLength {
		return false
	}
	return u.groups || kafkaname.IsPlain(name) && (u.used > 0 || name != "." && name != "..")
}

// region is the set of possible names that are in the cover in and not in the cover out.
type region struct {
	in, out cover
	universe
}

func (r *region) size() int { return len(r.in) + len(r.out) }

func (r *region) holds(name string) bool {
	return r.in.ruleCovering(name) >= 0 && r.out.ruleCovering(name) < 0
}

// and returns the names that are in both regions.
func (r *region) and(s *region) region {
	both := region{in: r.in.and(s.in), universe: universe{r.groups && s.groups, max(r.used, s.used)}}
	if len(both.in) > 0 { // an empty region needs no exceptions
		both.out = r.out.or(s.out)
	}
	return both
}

// trimPrefix returns the names that are in r if prefix is put before them.
func (r *region) trimPrefix(prefix string) region {
	return region{r.in.trimPrefix(prefix), r.out.trimPrefix(prefix), universe{r.groups, r.used + len(prefix)}}
}

// example returns an example of a name in the region, a simple one if possible. It returns
// false if the region is empty.
func (r *region) example() (string, bool) {
	for _, x := range r.in {
		if !x.begins && r.fits(x.text) && r.out.ruleCovering(x.text) < 0 {
			return x.text, true
		}
	}
	for _, x := range r.in {
		if !x.begins {
			continue
		}
		if name, ok := r.free(x.text); ok {
			return name, true
		}
	}
	return "", false
}

// free returns a name in the region that begins with p. All names that begin with p must be
// in r.in.
func (r *region) free(p string) (string, bool) {
	if r.out.all(item{text: p, begins: true}) >= 0 || p != "" && !r.room(p) {
		return "", false
	}
	sample := sampleTopic
	if r.groups {
		sample = sampleGroup
	}
	candidates := [...]string{p + sample, p}
	if p != "" && text.IsWord(p[len(p)-1]) && p[len(p)-1] != '_' {
		candidates = [...]string{p, p + sample}
	}
	for _, name := range candidates {
		if r.fits(name) && r.out.ruleCovering(name) < 0 {
			return name, true
		}
	}
	for i := range letters {
		q := p + letters[i:i+1]
		if r.out.within(q) {
			continue
		}
		// Nothing that begins with q is out.
		for _, name := range [...]string{q, q + "a"} {
			if r.fits(name) {
				return name, true
			}
		}
	}
	if r.groups {
		return r.freeGroup(p)
	}
	// The recursion ends, because r.out has only so many names below p.
	for i := range letters {
		if name, ok := r.free(p + letters[i:i+1]); ok {
			return name, true
		}
	}
	return "", false
}

// room reports whether any name that begins with p can exist.
func (r *region) room(p string) bool {
	return r.used+len(p) <= link.MaxTopicLength && (r.groups || kafkaname.IsPlain(p))
}

// freeGroup returns p and one more character, so that nothing in r.out begins with the
// result. Names of groups, unlike those of topics, can have any character.
func (r *region) freeGroup(p string) (string, bool) {
	for c := 'à'; int(c-'à') <= len(r.out); c++ {
		if name := p + string(c); r.fits(name) && !r.out.within(name) {
			return name, true
		}
	}
	return "", false
}

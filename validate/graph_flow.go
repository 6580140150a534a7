package validate

import (
	"slices"
	"strconv"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// GraphLink is one direction of a link, the one in which topics are copied. A bidirectional
// link has two with one name. In the zero value nothing is known.
type GraphLink struct {
	_ struct{}

	// Name of the link, empty if it is unknown.
	Name string
	// From is the id of the source cluster, To the id of the cluster with the mirrors. They are
	// empty if they are unknown.
	From, To string
	// Shape is the shape of the link; empty means [DestinationInitiated].
	Shape Shape
	// Prefix of the mirrors' names.
	Prefix string
	// Topics selects the topics that the link mirrors by itself; nil means none or unknown.
	Topics *FilterSet
	// Mirrors has the source names of topics that are mirrored on request.
	Mirrors []string
	// Groups selects the consumer groups whose offsets are copied; nil means none or
	// unknown. GroupPrefix means that their names get Prefix too.
	Groups      *FilterSet
	GroupPrefix bool
	// At is put before all pointers; empty means the index of the link.
	At link.Pointer
}

func (l *GraphLink) isBidirectional() bool {
	return l.Shape == BidirectionalOutbound || l.Shape == BidirectionalInbound
}

// flow is a link with the topics and groups that it copies.
type flow struct {
	*GraphLink
	index int
	// auto has the topics that auto-create mirrors, asked those that are mirrored on
	// request. Each may be nil.
	auto, asked *region
	// sets has those of the two that exist, asked first.
	sets []*region
	// clashes means that an error says that an earlier link has one of its mirror topics, and mayClash that a warning
	// or an info says so. After the latter only an error is looked for, which must not depend on the order of the links.
	clashes, mayClash bool
}

// noteClash records that a problem is reported about the names of its mirror topics.
func (f *flow) noteClash(isError bool) {
	if isError {
		f.clashes = true
	} else {
		f.mayClash = true
	}
}

// needsComparing reports whether another link can still add a problem about the names of its mirror topics.
func (f *flow) needsComparing() bool { return !f.clashes && (!f.mayClash || f.asked != nil) }

// graphCheck is one run over a graph.
type graphCheck struct {
	report

	flows []flow
	// hosted lists the flows that end at a cluster, leaving those that begin there, by
	// index.
	hosted, leaving map[string][]int
	// effort counts the work of the rule that is being checked; short is set once a rule
	// had to stop early.
	effort int
	short  bool
}

// The limit of the work for one rule that compares links, and the cost of one comparison
// besides the size of the two sets.
const (
	maxEffort  = 15_000_000
	comparison = 10
)

// spends adds to the effort, and reports whether it is still within the limit.
func (g *graphCheck) spends(effort int) bool {
	if g.effort += effort; g.effort > maxEffort {
		g.short = true
		return false
	}
	return true
}

// compares is spends for a comparison of two sets.
func (g *graphCheck) compares(a, b *region) bool { return g.spends(comparison + a.size() + b.size()) }

func (g *graphCheck) load(links []GraphLink) {
	for i := range links {
		l := &links[i]
		f := flow{GraphLink: l, index: i}
		if l.Topics != nil {
			f.auto = &l.Topics.region
		}
		if len(l.Mirrors) > 0 {
			list := make([]filterRule, len(l.Mirrors))
			for n, topic := range l.Mirrors {
				list[n].Name = topic
			}
			f.asked = &newFilterSet(list, false).region
		}
		f.sets = slices.DeleteFunc([]*region{f.asked, f.auto}, func(r *region) bool { return r == nil })
		g.flows = append(g.flows, f)
		if l.To != "" {
			g.hosted[l.To] = append(g.hosted[l.To], i)
		}
		if l.From != "" && l.From != l.To {
			g.leaving[l.From] = append(g.leaving[l.From], i)
		}
	}
}

func (g *graphCheck) addProblem(rule *Rule, f *flow, key keyID, message string, hint ...string) {
	at := place{pointer: f.At, offset: link.OffsetAt(f.index)}
	if at.pointer == "" {
		at.pointer = link.Pointer("/links").Index(f.index)
	}
	if key != kNone {
		at.key = keyNames[key]
	}
	g.add(rule, at, message, hint...)
}

func (f *flow) named() string {
	if f.Name == "" {
		return "link " + strconv.Itoa(f.index+1)
	}
	return "link " + quote(f.Name)
}

func quote(name string) string { return strconv.Quote(text.Clip(name, shownLength)) }

// pathText describes the path of a topic: its name on each cluster, and the link that copies it there.
func pathText(topic string, flows ...*flow) string {
	text := quote(topic) + " on " + flows[0].From
	for _, f := range flows {
		topic = f.Prefix + topic
		text += " → " + quote(topic) + " on " + f.To + " (" + f.named() + ")"
	}
	return text
}

// onward returns a topic of set that f copies to a name in next, so that the next link copies it too.
func (g *graphCheck) onward(f *flow, set, next *region) (string, bool) {
	if !g.compares(set, next) {
		return "", false
	}
	r := next.trimPrefix(f.Prefix)
	both := r.and(set)
	return both.example()
}

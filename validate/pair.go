package validate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

var (
	rulePairOrder = &Rule{
		Code: "pair-order", Severity: SeverityWarning, Confidence: link.Documented, Source: "CFKX 926-936; KCP reconciler.go:10-17",
		Title:   "The OUTBOUND half is created first.",
		Why:     "It looks for the other half while it is created, and takes its id. A cluster rejects a SOURCE half that comes first. It accepts a BIDIRECTIONAL half, but the halves then get different ids, and never connect.",
		Cure:    "Create the INBOUND half first.",
		Example: `{"body":{"destination_cluster_id":"cluster-b","configs":[{"name":"bootstrap.servers","value":"broker-b.example.com:9092"},{"name":"link.mode","value":"SOURCE"},{"name":"local.security.protocol","value":"PLAINTEXT"}]},"other":{"body":{"source_cluster_id":"cluster-a","configs":[{"name":"connection.mode","value":"INBOUND"}]}}}`,
	}
	rulePairLinkIDFirst = &Rule{
		Code: "pair-link-id-first", Severity: SeverityWarning, Confidence: link.Inferred, Source: "OAS 20519-20523",
		Title:   "The half that is created first has a cluster_link_id.",
		Why:     "The first half generates the id.",
		Cure:    "Move cluster_link_id to the second half.",
		Example: `{"body":{"remote_cluster_id":"cluster-b","cluster_link_id":"AAECAwQFBgcICQoLDA0ODw","configs":[{"name":"bootstrap.servers","value":"broker-a.example.com:9092"},{"name":"link.mode","value":"BIDIRECTIONAL"}]},"other":{"body":{"remote_cluster_id":"cluster-a","cluster_link_id":"AAECAwQFBgcICQoLDA0ODw","configs":[{"name":"bootstrap.servers","value":"broker-b.example.com:9092"},{"name":"link.mode","value":"BIDIRECTIONAL"}]}}}`,
	}
)

// CheckPair checks both halves of a link, like [Definition.Check], and how they fit together.
// It returns all problems, those of a first, with pointers that begin with /a or /b. A nil b means that a
// is alone. The shape is [NoShape] if the halves don't make a link, a mode is unknown, or a half is malformed.
//
// The order of a and b matters in one case only: the warning pair-order says that b must be created before a.
func CheckPair(a, b *Definition) (Shape, Problems) {
	a = cmp.Or(a, &Definition{})
	shape, between := CheckBetween(a, b)
	ofB := slices.IndexFunc(between, func(p Problem) bool { return strings.HasPrefix(string(p.Pointer), "/b") })
	if ofB < 0 {
		ofB = len(between)
	}

	all := append(a.Check().Prefixed("/a"), between[:ofB]...)
	if b != nil {
		all = append(all, b.Check().Prefixed("/b")...)
	}
	return shape, append(all, between[ofB:]...)
}

// CheckBetween is [CheckPair] without the problems of each half, for a program that has already reported those of
// [Definition.Check]. It finds none if a half is incomplete or malformed, so a result without problems does not mean that
// the halves are valid.
func CheckBetween(a, b *Definition) (Shape, Problems) {
	for _, d := range []*Definition{a, b} {
		if d != nil && d.Request != nil && unreadable(d.Request.Findings()) {
			return NoShape, nil
		}
	}
	var sides [2]pairSide
	p := pair{a: sides[0].read("/a", cmp.Or(a, &Definition{}))}
	if b == nil {
		return p.alone(), p.list()
	}
	p.b = sides[1].read("/b", b)
	p.readOtherMembers()
	shape := p.shape()
	twin := p.isOneDefinition(shape)
	if shape != NoShape || !p.modesKnown() {
		p.clusters(shape, twin)
	}
	p.linkIDs(shape)
	p.order(shape)
	p.reach()
	if !twin {
		p.names(shape)
		p.differentClusters(shape)
		p.modes(shape)
		p.both(shape)
		p.retention(shape)
	}
	return shape, p.list()
}

// list returns the problems, those of a first.
func (p *pair) list() Problems {
	slices.SortStableFunc(p.a.problems, comparePlaces)
	all := p.a.problems.Prefixed(p.a.side)
	if p.b != nil {
		slices.SortStableFunc(p.b.problems, comparePlaces)
		all = append(all, p.b.problems.Prefixed(p.b.side)...)
	}
	return all
}

// Prefixed puts side, such as /a, before all pointers and returns the same slice.
func (ps Problems) Prefixed(side link.Pointer) Problems {
	for i := range ps {
		ps[i].Pointer = side + ps[i].Pointer
	}
	return ps
}

// order checks which half is created first, and that it has no cluster_link_id: the first half
// generates that id (fsm/SOURCES.md P13, P30-P32).
func (p *pair) order(shape Shape) {
	if (shape == SourceInitiated || shape == BidirectionalInbound) && p.a.conn == link.ConnectionOutbound {
		p.a.add(rulePairOrder, wholeBody, "the other half is INBOUND, so it must be created before this one")
	}
	p.each(func(h, other *pairSide) {
		const hint = "Remove it from the half that is created first."
		switch id := h.req.ClusterLinkID; {
		case id == "":
		// Create reports an id on an INBOUND half of a bidirectional link.
		case shape == SourceInitiated && h.conn == link.ConnectionInbound:
			h.add(rulePairLinkIDFirst, h.member(memberLinkID), "cluster_link_id is set on the half that is created first, but that half generates the id", hint)
		// If both are OUTBOUND, either can be created first.
		case shape == BidirectionalOutbound && id == other.req.ClusterLinkID:
			h.add(rulePairLinkIDFirst, h.member(memberLinkID), "cluster_link_id is set on both halves, but the half that is created first generates the id", hint)
		}
	})
}

package lint

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/evidence"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// The codes of the rules about pairs that package validate reports for values, and this package for expressions.
const (
	oneCluster   link.Code = "pair-one-cluster"
	oneBootstrap link.Code = "pair-one-bootstrap"
	notCrossed   link.Code = "pair-ids-not-crossed"
)

// Pair is like [validate.CheckBetween] for one or two definitions and their results of [Linter.ForValidate]. It also compares
// their expressions.
func Pair(list []*Definition, requests [2]*validate.Definition) (shape validate.Shape, problems validate.Problems) {
	if len(list) < 2 || !list[0].Legible() || !list[1].Legible() {
		shape, problems = validate.CheckBetween(requests[0], requests[1])
	} else {
		shape, problems = compare(newHalf(list[0], requests[0]), newHalf(list[1], requests[1]))
	}

	for i := range problems {
		if problems[i].Code == pairOrder { // the order of two files does not prove the order of two requests
			problems[i].Severity = validate.SeverityInfo
		}
	}
	return shape, problems
}

const pairOrder = "pair-order"

// compare returns the shape of two halves and the problems between them, with the sides in their pointers.
func compare(a, b *half) (validate.Shape, validate.Problems) {
	shape, problems := validate.CheckBetween(a.request, b.request)
	known := map[link.Code]bool{}
	for _, p := range problems {
		known[p.Code] = true
	}
	if known["pair-same-definition"] {
		return shape, problems
	}

	for i, halves := range [2][2]*half{{a, b}, {b, a}} {
		found := halves[0].expressionProblems(halves[1], shape)
		found = slices.DeleteFunc(found, func(p validate.Problem) bool { return known[p.Code] })
		problems = append(problems, found.Prefixed(Sides[i])...)
	}
	return shape, problems
}

// expressionProblems returns the problems of h that only the symbols of both halves show.
func (h *half) expressionProblems(other *half, shape validate.Shape) (problems validate.Problems) {
	if shape == validate.TwoDestinationInitiated { // each is a link of its own
		return nil
	}
	if areOnOneCluster(h, other) {
		message := "both halves are created on the same cluster"
		switch {
		case h.context.Resource != "":
			message = "both halves are created through the same KafkaRestClass"
		case h.own != other.own:
			message = "both halves are created through the same rest_endpoint"
		}
		return evidence.Weigh(validate.Problems{newProblem(oneCluster, h.Item.Start, message, "Create one half on each cluster.")}, evidence.Cluster)
	}

	if h.missesClusterOf(other) {
		p := newProblem(notCrossed, h.otherClusterOffset(), "this half does not name the cluster of the other half", "Use the id of the other half's cluster.")
		p.Severity = validate.SeverityWarning
		problems = append(problems, p)
	}

	bothConnect := shape == validate.BidirectionalOutbound
	if bothConnect && areSame(h, other, h.context.Address, other.context.Address) {
		problems = append(problems, h.problemAt("bootstrap.servers", oneBootstrap,
			"both halves connect to the same address (bootstrap.servers), so one of them connects to its own cluster, unless both clusters have this address",
			"Set bootstrap.servers of each half to the address of the other cluster."))
	}

	const hint = "Use an API key of each cluster."
	switch {
	case !h.hasKeysToCompare() || !other.hasKeysToCompare():
	case bothConnect && areSame(h, other, h.context.Key, other.context.Key):
		problems = append(problems, h.problemAt("sasl.jaas.config", codes.ClustersMixed, "both halves log in to their other cluster with the same API key, but a key belongs to one cluster", hint))
	case areSame(h, other, h.context.LocalKey, other.context.LocalKey):
		problems = append(problems, h.problemAt("local.sasl.jaas.config", codes.ClustersMixed, "both halves have the same API key for their own cluster, but a key belongs to one cluster", hint))
	}
	return problems
}

// missesClusterOf reports whether h names another cluster than that of its other half. Two variables may have one value,
// but two resources of Terraform are two clusters.
func (h *half) missesClusterOf(other *half) bool {
	if h.other == "" || h.other == h.own || h.other == other.own { // the first is unknown, the second a self-link
		return false
	}
	isResource := func(cluster string) bool {
		return strings.Contains(cluster, " ${confluent_kafka_cluster.") && !h.isRelative(cluster)
	}
	isID := func(cluster string) bool {
		return cluster != "" && !isSymbol(cluster) && !strings.Contains(cluster, ":")
	}
	return isID(h.other) && isID(other.own) || h.set == other.set && isResource(h.other) && isResource(other.own)
}

// hasKeysToCompare is false if one key serves for both clusters, or if a block is already known to have a wrong one.
func (h *half) hasKeysToCompare() bool {
	return h.context.Key != h.context.LocalKey && !slices.ContainsFunc(h.Item.Findings, func(f link.Finding) bool { return f.Code == codes.ClustersMixed })
}

// problemAt returns a problem with the value of a config, or with the whole half if it lacks that config.
func (h *half) problemAt(key string, code link.Code, message, hint string) validate.Problem {
	p := newProblem(code, h.Item.Start, message, hint)
	if c := h.Item.Request.Lookup(key); c != nil {
		p.Pointer, p.Key, p.Offset = c.ValuePointer(), key, c.ValueOffset
	}
	return p
}

// PairProblems finds the halves of links in each script, Terraform module and directory of resources, and returns the
// problems between them. Local returns the cluster that overrides that of a definition, if any. With across, halves in
// unrelated files are compared too, as a guess.
func (l *Linter) PairProblems(list []*Definition, local func(*Definition) string, across bool) map[*Definition]validate.Problems {
	halves := l.halvesOf(list, local)
	ofInstances := l.couplesOfInstances(halves, local)
	couples, rest := couplesOf(halves)
	inSiblings, rest := couplesInSiblings(rest)
	couples = append(couples, inSiblings...)
	if across {
		more, _ := couplesOf(withoutSets(rest))
		couples = append(couples, more...)
	}

	found := map[*Definition]validate.Problems{}
	for _, c := range append(couples, ofInstances...) {
		if err := Protect("comparing the halves", func() { c.addProblems(found) }); err != nil {
			c.a.of.Kind, c.a.of.Err = Unreadable, err
		}
	}
	return found
}

// halvesOf returns the definitions that create a link with a name.
func (l *Linter) halvesOf(list []*Definition, local func(*Definition) string) (halves []*half) {
	ofDocument := map[*Document][]*half{}
	for _, d := range list {
		if d.Kind == Link && d.Legible() && d.Item.Name != "" && !d.Item.ValidateOnly {
			h := newHalf(d, l.ForValidate(d, local(d)))
			halves = append(halves, h)
			ofDocument[d.Document] = append(ofDocument[d.Document], h)
		}
	}
	for _, script := range ofDocument {
		numberGenerations(script)
	}
	return halves
}

// withoutSets returns the halves outside guides as parts of one set, without the symbols that only their own set knows.
func withoutSets(halves []*half) (all []*half) {
	for _, h := range halves {
		if h.context.Guide || h.generation > 0 || strings.Contains(h.name, "$") || isSymbol(h.own) || isSymbol(h.other) {
			continue
		}
		h.set, h.context = set{}, reader.Context{}
		all = append(all, h)
	}
	return all
}

// addProblems adds the problems between the halves to those of their definitions.
func (c couple) addProblems(to map[*Definition]validate.Problems) {
	if c.a.name == c.b.name { // one may refer to the name of the other
		c.b.request.Name = c.a.request.Name
	}
	_, problems := compare(c.a, c.b)
	if c.guessed {
		problems = evidence.Weigh(problems, evidence.Pair)
	}

	onOneCluster := areOnOneCluster(c.a, c.b)
	for _, p := range problems {
		h, other := c.a, c.b
		if strings.HasPrefix(string(p.Pointer), string(Sides[1])) {
			h, other = other, h
		}
		p.Pointer = p.Pointer[len(Sides[0]):]

		// The order has rules of its own, and only the flags and files of commands have local.* configs by choice.
		byTool := p.Code == "pair-local-unused" && (h.context.Declared || h.context.Resource != "")
		followsFromOneCluster := onOneCluster && p.Code != oneCluster
		if p.Code == pairOrder || byTool || followsFromOneCluster {
			continue
		}
		if h.isInstance() {
			p = h.inDefinition(p)
		}
		isKnown := func(q validate.Problem) bool { return q.Code == p.Code }
		if (h.isInstance() || other.isInstance()) && slices.ContainsFunc(to[h.of], isKnown) {
			continue
		}
		if h.of == other.of {
			p.Message += " (this definition creates both halves)"
		} else if line, _ := other.Item.Position(other.of.Item.Start); line > 0 {
			p.Message += fmt.Sprintf(" (see %s:%d)", filepath.ToSlash(other.Name), line)
		}
		to[h.of] = append(to[h.of], p)
	}
}

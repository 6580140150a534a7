package cli

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// graph is all definitions with the links that they create.
type graph struct {
	list  []*lint.Definition
	links []validate.GraphLink
	// modesUnread says for each definition whether its modes are assumed.
	modesUnread []bool
}

// check finds the problems between links; each definition gets its own.
func (g *graph) check(o *options, at locals) {
	g.modesUnread = make([]bool, len(g.list))
	var defs []validate.Definition
	var places, mirrors []int // indexes in the list: of defs, and of the cluster mirrors of Apache Kafka
	for i, d := range g.list {
		switch {
		case d.Err != nil:
		case !d.Legible():
			d.Problems = validate.ProblemsOf(slices.DeleteFunc(slices.Clone(d.Item.Findings), func(f link.Finding) bool { return !f.Code.Malformed() }))
		case d.Kind == lint.Mirror:
			mirrors = append(mirrors, i)
		default:
			for _, each := range linksOf(d) {
				def := o.ForValidate(each, at.of(d))
				g.modesUnread[i] = g.modesUnread[i] || hasUnreadModes(def)
				places = append(places, i)
				defs = append(defs, *def)
			}
		}
	}
	defs, places = g.withoutRehearsals(defs, places)
	assumeModes(defs)
	g.links = validate.GraphOf(defs)
	for i := range g.links {
		l := &g.links[i]
		place := places[number(l.At)]
		// Pointers begin with the index among all definitions, including those that can't
		// be read.
		l.At = link.Pointer("").Index(place)
		d := g.list[place]
		for _, m := range d.Item.MirrorTopics {
			l.Mirrors = append(l.Mirrors, cmp.Or(m.SourceName, strings.TrimPrefix(m.Name, l.Prefix)))
		}
	}
	isAssumed := func(l validate.GraphLink) bool { return g.modesUnread[number(l.At)] }
	links := g.withoutRepeats()
	replaces := g.replacements(links)
	for _, p := range lint.GraphProblems(links, isAssumed) {
		if replaces[number(p.Pointer)] && slices.Contains(ofRivals, p.Code) {
			continue
		}
		d := g.list[number(p.Pointer)]
		p.Offset = d.Start()
		if c := d.Item.Request.Lookup(p.Key); c != nil {
			p.Offset = c.NameOffset
		}
		d.Problems = append(d.Problems, p)
	}
	g.addPairs(o, at)
	g.addMirrors(mirrors, at)
	for _, d := range g.list {
		o.Suppress(d)
	}
}

// linksOf returns the instances of a resource of Terraform, or else the definition itself. Those of a script need not
// exist at the same time.
func linksOf(d *lint.Definition) []*lint.Definition {
	if instances := d.Instances(); instances != nil && d.Item.Context().Declared {
		return instances
	}
	return []*lint.Definition{d}
}

// addRequestedMirrors adds the operations of the files in which two links get mirror topics that one cluster can't both have.
func (g *graph) addRequestedMirrors(o *options, all []*lint.Definition) {
	for _, d := range all {
		d.Problems = append(d.Problems, o.MirrorConflicts(d).Prefixed(link.Pointer("").Index(len(g.list)))...)
		if d.Kind == lint.Operations && len(d.Problems) > 0 {
			o.Suppress(d)
			g.list = append(g.list, d)
		}
	}
}

// inGraph maps the codes of rules about pairs to those of the rules that find the same among all links.
var inGraph = map[link.Code]link.Code{
	"pair-echo": "graph-echo", "pair-offsets-both-ways": "graph-offsets-both-ways",
	"pair-names-apart": "graph-names-apart", "pair-one-cluster": "graph-name-taken",
}

// addPairs adds the problems between the halves of each link, unless the graph has them.
func (g *graph) addPairs(o *options, at locals) {
	type inLink struct {
		name string
		code link.Code
	}
	known := map[inLink]bool{}
	for _, d := range g.list {
		for _, p := range d.Problems {
			known[inLink{d.Item.Name, p.Code}] = true
		}
	}

	between := o.PairProblems(g.list, at.of, true)
	for i, d := range g.list {
		for _, p := range between[d] {
			if known[inLink{d.Item.Name, inGraph[p.Code]}] {
				continue
			}
			p.Offset = d.Offset(&p)
			p.Pointer = link.Pointer("").Index(i) + p.Pointer
			d.Problems = append(d.Problems, p)
		}
	}
}

// hasUnreadModes reports whether a part of a definition that was not read may set one of its modes.
func hasUnreadModes(d *validate.Definition) bool {
	return d.Unknown == "*" && (d.Request.Lookup("link.mode") == nil || d.Request.Lookup("connection.mode") == nil)
}

// assumeModes sets the modes that could not be read from a definition. It infers them from the cluster ids, and from
// whether a SOURCE half has the same name. Otherwise the graph would lack the link, or have it twice.
func assumeModes(defs []validate.Definition) {
	hasSourceHalf := map[string]bool{}
	for i := range defs {
		if defs[i].Request.Mode() == link.ModeSource {
			hasSourceHalf[defs[i].Name] = true
		}
	}

	for i := range defs {
		d := &defs[i]
		if !hasUnreadModes(d) {
			continue
		}

		r := d.Request.Clone()
		assume := func(key, value string) {
			if r.Lookup(key) == nil {
				r.Configs = append(r.Configs, link.Config{Name: key, Value: link.NewSecret(value), Index: len(r.Configs)})
			}
		}
		if r.RemoteClusterID != "" {
			assume("link.mode", string(link.ModeBidirectional))
		} else if r.SourceClusterID != "" {
			assume("link.mode", string(link.ModeDestination))
		}
		if hasSourceHalf[d.Name] && r.Mode() == link.ModeDestination && r.Lookup("bootstrap.servers") == nil {
			assume("connection.mode", string(link.ConnectionInbound))
		}
		d.Request = r
	}
}

// withoutRepeats returns the links except those of guides that have the name and the cluster of another one. A guide
// shows links that other files create, or one link in several ways.
func (g *graph) withoutRepeats() []validate.GraphLink {
	inGuide := func(l validate.GraphLink) bool { return g.list[number(l.At)].Item.Context().Guide }
	seen := map[[2]string]bool{}
	for _, l := range g.links {
		if !inGuide(l) {
			seen[[2]string{l.Name, l.To}] = true
		}
	}

	var kept []validate.GraphLink
	for _, l := range g.links {
		half := [2]string{l.Name, l.To}
		if !inGuide(l) || !seen[half] {
			kept = append(kept, l)
		}
		seen[half] = true
	}
	return kept
}

// number returns the index with which a pointer of the graph begins.
func number(p link.Pointer) int {
	first, _, _ := strings.Cut(strings.TrimPrefix(string(p), "/"), "/")
	n, _ := strconv.Atoi(first) // GraphOf wrote a number
	return n
}

type jsonGraph struct {
	Valid    bool               `json:"valid"`
	Links    []jsonLink         `json:"links"`
	Problems []jsonGraphProblem `json:"problems"`
	// Unknown are definitions whose links are unknown.
	Unknown []jsonUnknown `json:"unknown,omitempty"`
	jsonLeftOut
	// Unreadable are files that can't be read.
	Unreadable []jsonUnreadable `json:"unreadable,omitempty"`
}

// jsonLink is one direction of a link; an unknown cluster is empty.
type jsonLink struct {
	Name  string         `json:"name,omitempty"`
	From  string         `json:"from,omitempty"`
	To    string         `json:"to,omitempty"`
	Shape validate.Shape `json:"shape"`
	// Assumed is set if the modes were not read, so that the shape and the direction are only probable.
	Assumed bool   `json:"assumed,omitzero"`
	File    string `json:"file"`
	Item    int    `json:"item"`
}

// jsonGraphProblem is a problem and the definition that has it. The pointer begins with the
// index of that definition among all definitions.
type jsonGraphProblem struct {
	File string `json:"file"`
	Item int    `json:"item"`
	jsonProblem
}

func (g *graph) json(o *options) jsonGraph {
	object := jsonGraph{Valid: o.exitCode(g.list) == exitOK, Links: []jsonLink{}, Problems: []jsonGraphProblem{}, Unknown: unknowns(g.list), jsonLeftOut: leftOut(g.list)}
	for i := range g.links {
		l := &g.links[i]
		d := g.list[number(l.At)]
		object.Links = append(object.Links, jsonLink{g.public(l, l.Name), g.public(l, l.From), g.public(l, l.To), l.Shape, g.modesUnread[number(l.At)], filename(d.Name), d.Item.Index})
	}
	for _, d := range g.list {
		if d.Err != nil {
			object.Unreadable = append(object.Unreadable, jsonUnreadable{File: filename(d.Name), Error: d.Err.Error()})
			continue
		}
		for _, p := range jsonProblems(d, d.Problems) {
			object.Problems = append(object.Problems, jsonGraphProblem{filename(d.Name), d.Item.Index, p})
		}
	}
	return object
}

func (g *graph) summary(t *text) {
	for i := range g.links {
		l := &g.links[i]
		shape := string(l.Shape)
		if g.modesUnread[number(l.At)] {
			shape = "modes not read"
		}
		t.printf("%s: %s → %s, %s\n", g.shown(l, l.Name), g.shown(l, l.From), g.shown(l, l.To), shape)
	}
	t.unknown(g.list)
	t.printf("%s, %s: %s\n", plural(t.definitions, "definition"), plural(len(g.links), "link"), &t.counts)
}

// shown returns a name for the output; an unknown name is a question mark.
func (g *graph) shown(l *validate.GraphLink, name string) string {
	return cmp.Or(clean(g.public(l, name)), "?")
}

// public hides a name or id that is a secret, or contains whitespace: if the file lacks a quotation mark,
// the rest of a command may follow the name, including its secrets.
func (g *graph) public(l *validate.GraphLink, name string) string {
	if strings.ContainsFunc(name, unicode.IsSpace) {
		return hidden
	}
	return g.list[number(l.At)].Secrets().HideName(name)
}

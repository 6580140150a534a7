package dryrun

import (
	"cmp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/evidence"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Check returns the problems of the operations of a file, and of the order in which it
// creates links; nil if there are none. It does not check the definitions themselves:
// see [validate.Create]. Problems are in the order of the file, and their Offset is the
// position in the file. Pointers point into the body of the operation's request, or are
// pointers of package reader. The zero edition means unknown.
func Check(f *reader.File, edition link.Edition) validate.Problems {
	w := &world{
		opts:   validate.Options{Template: true, Edition: edition},
		ofItem: map[*reader.Item]*half{}, halves: map[string][]*half{}, linked: map[[2]identity.Cluster]bool{}, topics: map[string][]*topic{}, mirrorsOf: map[string][]*topic{},
		spellings: map[string]string{}, deletions: map[string][]request{},
	}

	type step struct {
		// phase orders resources: Terraform deletes topics first, then creates links, then their mirror topics.
		phase int
		at    link.Offset
		take  func()
	}
	var steps []step
	for i := range f.Items {
		h := w.define(&f.Items[i])
		s := step{at: h.at, take: func() { w.create(h) }}
		if h.declared && !h.guide {
			s.phase = -1
		}
		steps = append(steps, s)
	}
	for i := range f.Operations {
		o := &operation{Operation: &f.Operations[i]}
		o.request = newRequest(o.Context(), o.LocalCluster, o.Start)
		s := step{at: o.at, take: func() { w.follow(o) }}
		if o.declared && o.Name == reader.DeleteTopic {
			s.phase = -2
		}
		if o.Name == link.OpDeleteLink && !o.ValidateOnly && len(w.deletions[o.Link]) < maxSameName {
			w.deletions[o.Link] = append(w.deletions[o.Link], o.request)
		}
		steps = append(steps, s)
	}

	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Or(cmp.Compare(a.phase, b.phase), cmp.Compare(a.at, b.at)) })
	for _, s := range steps {
		s.take()
	}
	w.mirrors(f.Mirrors)
	if len(f.Items) > maxSameName && len(f.Operations) > 0 {
		w.addLimit(f.Items[maxSameName].Start)
	}

	slices.SortStableFunc(w.problems, func(a, b validate.Problem) int { return cmp.Compare(a.Offset, b.Offset) })
	return slices.Compact(w.problems) // each call of a Terraform module may have the same problem
}

// world is the state after the operations of the file so far. Its maps have names as keys, but a name is no identity:
// every use compares the clusters, too.
type world struct {
	opts     validate.Options
	problems validate.Problems

	// defined are all halves of the file, including later ones; halves has them by name.
	defined []*half
	halves  map[string][]*half
	// deletions has the requests with which the file deletes a link, including later ones, by its name.
	deletions map[string][]request
	// ofItem also has the halves in other files of a Terraform module.
	ofItem map[*reader.Item]*half
	// unnamed is set if the file creates a link whose name is unknown, and nameless if it has not even a placeholder.
	unnamed, nameless bool
	// linked has the pairs of clusters between which the file creates a link, so they are different.
	linked map[[2]identity.Cluster]bool

	// topics has the topics by their own names, mirrorsOf by those of their links.
	topics, mirrorsOf map[string][]*topic
	// spellings has the name of the last mirror topic with each collision key.
	spellings map[string]string
	// restoring are the topics whose restore has begun since the last look at a topic.
	restoring  []*topic
	lagChecked bool
	// lossCounted is set after the first restore, or its dry run.
	lossCounted bool
	// limited is set once a limit was reported.
	limited bool
}

// operation is an operation with its place in time and among the clusters.
type operation struct {
	*reader.Operation
	request
}

// add reports a problem with the code of a rule of package validate.
func (w *world) add(code link.Code, at link.Offset, p link.Pointer, message, hint string) {
	w.addWeighed(evidence.None, code, at, p, message, hint)
}

// addWeighed is like add for a problem that rests on something that the file may not show.
func (w *world) addWeighed(doubt evidence.Doubt, code link.Code, at link.Offset, p link.Pointer, message, hint string) {
	rule, _ := validate.LookupRule(code)
	problem := validate.Problem{Code: code, Severity: rule.Severity, Confidence: rule.Confidence, Pointer: p, Message: message, Hint: hint, Offset: at}
	w.problems = append(w.problems, evidence.Weigh(validate.Problems{problem}, doubt)...)
}

// addLimit reports the first request that is not compared with all others.
func (w *world) addLimit(at link.Offset) {
	if !w.limited {
		w.add(codes.NotRead, at, "", "the file has too many links or topics, so some were not read for conflicts with other requests", "Split it into several files.")
	}
	w.limited = true
}

// legible reports whether a request was read to its end.
func legible(list []link.Finding) bool {
	return !slices.ContainsFunc(list, func(f link.Finding) bool { return f.Code.Malformed() })
}

// understood reports whether every argument of a command is known.
func understood(list []link.Finding) bool {
	return !slices.ContainsFunc(list, func(f link.Finding) bool { return f.Code == codes.StrayArgument || f.Code.Malformed() })
}

// follow checks an operation and applies it, and reports the findings of the reader.
func (w *world) follow(o *operation) {
	w.report(validate.ProblemsOf(o.Findings), o.Start, nil)
	if legible(o.Findings) {
		w.checkLinkIsCreated(o)
		w.checkLinkIsOnCluster(o)
		w.apply(o)
	}
	if !understood(o.Findings) || o.Context().Excerpt && o.AlterMirrors != nil {
		w.forgetStatuses(o, func(string) bool { return true })
	}
}

func (w *world) apply(o *operation) {
	switch o.Name {
	case link.OpGetMirror, link.OpListMirrors, link.OpGetLink, link.OpListLinks:
		w.lagChecked = true
		for _, t := range w.restoring {
			t.forget() // the file may wait for it
		}
		w.restoring = nil
	case link.OpCreateMirror:
		w.createMirror(o)
	case reader.DeleteTopic:
		w.deleteTopic(o)
	case link.OpDeleteLink:
		w.deleteLink(o)
	case link.OpAlterConfigs, link.OpAlterConfig, link.OpResetConfig:
		w.alterConfigs(o)
	default:
		if v, isVerb := o.Name.Verb(); isVerb {
			w.verb(v, o)
		}
	}
}

// checkWithLink runs a check of an operation with the configs of its link, as far as they are known. Problems that rest on
// these configs are weighed by how certain it is that the operation is about that link.
func (w *world) checkWithLink(o *operation, check func(*validate.Current) validate.Problems) {
	unknown := &validate.Current{Unknown: "*"}
	h, doubt := w.halfOf(o)
	if h == nil {
		w.report(check(unknown), o.Start, o.Operation)
		return
	}

	alone := check(unknown)
	for _, p := range check(h.configs()) {
		found := validate.Problems{p}
		if !slices.ContainsFunc(alone, func(q validate.Problem) bool { return q.Is(&p) }) {
			found = evidence.Weigh(found, doubt)
		}
		w.report(found, o.Start, o.Operation)
	}
}

// report adds problems of package validate, with their offsets in the file.
func (w *world) report(ps validate.Problems, start link.Offset, o *reader.Operation) {
	for _, p := range ps {
		if o != nil && isReported(o, &p) {
			continue
		}
		if p.Code == "mirrors-names-and-pattern" || p.Code == "mirrors-none-chosen" { // Confluent's answer is unknown
			p.Severity = validate.SeverityWarning
		}
		if !p.Offset.IsValid() && o != nil {
			p.Offset = o.Offset(p.Pointer)
		}
		p.Offset = cmp.Or(p.Offset, start)
		w.problems = append(w.problems, p)
	}
}

// isReported reports whether the reader has already found the same problem, or a reason why
// the request is empty.
func isReported(o *reader.Operation, p *validate.Problem) bool {
	empty := p.Code == "mirrors-none-chosen" || p.Code == "change-nothing"
	noSource := p.Code == "mirror-without-source"
	if o.Context().Excerpt && (empty || noSource) {
		return true
	}
	return slices.ContainsFunc(o.Findings, func(f link.Finding) bool { return empty || f.Code == p.Code && (noSource || f.Pointer == p.Pointer) })
}

func quote(s string) string { return "'" + shorten(s) + "'" }

func list(names []string) string {
	const most = 3
	names, more := slices.Compact(slices.Sorted(slices.Values(names))), ""
	if len(names) > most {
		names, more = names[:most], " and others"
	}
	for i := range names {
		names[i] = quote(names[i])
	}
	return strings.Join(names, ", ") + more
}

// shorten returns a name for a message, cut off if it is long.
func shorten(s string) string { return text.Clip(s, 60) }

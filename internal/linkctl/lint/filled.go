package lint

import (
	"cmp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/dryrun"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// A definition is checked as it is written, and again with the values that its file shows for its references: the
// constants of a script, the members of a for_each, and the arguments of a function. The second check only adds problems.
// They belong to the place of use, and have the place of the value as their origin.

// fill gives the definitions of a document their twins with the constants of its scripts.
func (d *Document) fill(list []*Definition) {
	if d.filled == nil || d.filled == d.Read {
		return
	}

	twin := *d
	twin.Read, twin.operationOrigins = d.filled, nil
	byStart := map[link.Offset]*reader.Item{}
	for i := range twin.Read.Items {
		byStart[twin.Read.Items[i].Start] = &twin.Read.Items[i]
	}
	for i := range twin.Read.Mirrors {
		byStart[twin.Read.Mirrors[i].Start] = &twin.Read.Mirrors[i].Item
	}

	for _, def := range list {
		filled := *def
		filled.Document = &twin
		switch item := byStart[def.Item.Start]; {
		case def.Kind == Operations:
			filled.Item = twin.Read.Rest()
		case item != nil && def.Item.Start.IsValid() && d.Format != reader.Terraform && def.Legible():
			filled.Item = *item
		default:
			continue
		}
		def.twin = &filled
	}
}

// filledPairProblems returns the problems between halves, for the twins of the definitions.
func (l *Linter) filledPairProblems(list []*Definition) map[*Definition]validate.Problems {
	var twins []*Definition
	for _, d := range list {
		if d.twin != nil && d.Defines() {
			twins = append(twins, d.twin)
		}
	}
	return l.PairProblems(twins, func(*Definition) string { return "" }, false)
}

// variants returns the definition with each set of values that its file shows.
func (d *Definition) variants() (list []*Definition) {
	if d.twin != nil {
		list = append(list, d.twin)
	}
	if d.Kind != Link || d.Item.Context().Guide { // its readers call a function with other values
		return list
	}

	for _, instance := range cmp.Or(d.twin, d).Instances() {
		if strings.Contains(instance.Item.Name, "$") { // it has the number of the instance too
			instance.Item.Name = d.Item.Name
		}
		list = append(list, instance)
	}
	return list
}

// addFilledProblems adds the problems that only the variants of a definition have. WithOther has those between each twin
// and the other half. A constant that a sourced file may override causes at most a warning.
func (l *Linter) addFilledProblems(d *Definition, withOther map[*Definition]validate.Problems) {
	overridable := d.Read.Overridable()
	for i := range d.Problems {
		at := d.Offset(&d.Problems[i]).Index()
		if k, _ := slices.BinarySearchFunc(overridable, at+1, func(s reader.Span, at int) int { return s.Start - at }); k > 0 && at < overridable[k-1].End {
			lower(&d.Problems[i])
		}
	}

	written, variants := newProblemSet(d), d.variants()
	if d.twin != nil && overridable != nil { // the problems of instances that need no constant keep their severity
		plain := *d
		plain.twin = nil
		variants = append(plain.variants(), variants...)
	}
	for _, v := range variants {
		for _, p := range l.problems(v, withOther[v]) {
			if v.Read != d.Read && overridable != nil {
				lower(&p)
			}
			isLimit := p.Code == codes.NotRead && v.Kind == Operations
			if (isLimit || !saysWhatIsUnknown(p.Code)) && !written.remove(&p) {
				d.addProblemOf(v, p)
			}
		}
	}
	if d.filledOrigins != nil {
		d.sort(d.Problems)
	}
}

func lower(p *validate.Problem) {
	if p.Severity == validate.SeverityError {
		p.Severity = validate.SeverityWarning
	}
}

// saysWhatIsUnknown reports whether a code is about what was read, which the definition as it is written says best.
func saysWhatIsUnknown(code link.Code) bool {
	return code == codes.Elsewhere || code == codes.NotRead || code == codes.MalformedTooLong
}

// addProblemOf adds a problem of a variant, unless another variant has added it.
func (d *Definition) addProblemOf(v *Definition, p validate.Problem) {
	own := v.Offset(&p)
	if p.Parameter == link.ParamLinkName {
		p.Offset = own
	}
	from := v.origin(&p)
	if v.Kind == Operations && v.Format == reader.Terraform {
		from = v.originInInstance(&p)
	}

	p.Offset = own
	if v != d.twin {
		p.Offset = d.placeOfUse(&p)
	}
	if !from.at.IsValid() && own != p.Offset {
		from = origin{at: own}
	}

	if _, added := d.filledOrigins[withoutSeverity(p)]; added {
		return
	}
	if d.filledOrigins == nil {
		d.filledOrigins = map[validate.Problem]origin{}
	}
	d.filledOrigins[withoutSeverity(p)] = from
	d.Problems = append(d.Problems, p)
}

// withoutSeverity returns the part of a problem that a configuration file can't change.
func withoutSeverity(p validate.Problem) validate.Problem {
	p.Severity = ""
	return p
}

// placeOfUse returns the offset in the definition for a problem of an instance.
func (d *Definition) placeOfUse(p *validate.Problem) link.Offset {
	if c := d.Item.Request.Lookup(p.Key); c != nil {
		return c.ValueOffset
	}
	if p.Parameter == link.ParamLinkName {
		return cmp.Or(d.Item.NameOffset, d.Item.Start)
	}
	if p.Pointer == "" && p.Offset.IsValid() { // a finding of the reader
		return p.Offset
	}
	return cmp.Or(d.Item.Offset(p.Pointer), d.Item.Start)
}

// originInInstance returns the origin of a problem of a mirror topic with for_each. All its members have the offset of
// one reference, so the member is the one that has the problem by itself.
func (d *Definition) originInInstance(p *validate.Problem) origin {
	if d.instanceOrigins == nil {
		d.instanceOrigins = map[validate.Problem]origin{}
		for i := range d.Read.Operations {
			for _, q := range dryrun.Check(&reader.File{Operations: d.Read.Operations[i : i+1]}, d.Settings.Edition) {
				file, at := d.Read.Operations[i].Origin(q.Pointer)
				d.instanceOrigins[q] = origin{file, at}
			}
		}
	}
	return d.instanceOrigins[*p]
}

// problemSet has the problems of a definition as it is written, which its variants mostly have too.
type problemSet struct {
	// ofOperations is set if several problems may differ only in their places.
	ofOperations bool
	counts       map[validate.Problem]int
}

func newProblemSet(d *Definition) problemSet {
	s := problemSet{d.Kind == Operations, map[validate.Problem]int{}}
	for i := range d.Problems {
		for _, key := range s.keys(&d.Problems[i]) {
			s.counts[key]++
		}
	}
	return s
}

// keys returns what stays the same when values are filled in. For an operation, that is the place or the message.
func (s problemSet) keys(p *validate.Problem) []validate.Problem {
	if s.ofOperations {
		return []validate.Problem{{Code: p.Code, Offset: p.Offset}, {Code: p.Code, Message: p.Message}}
	}
	return []validate.Problem{{Code: p.Code, Key: p.Key, Parameter: p.Parameter}}
}

// remove reports whether the set has a problem. An equal message counts only once.
func (s problemSet) remove(p *validate.Problem) bool {
	keys := s.keys(p)
	has := slices.ContainsFunc(keys, func(key validate.Problem) bool { return s.counts[key] > 0 })
	if has && s.ofOperations {
		s.counts[keys[1]]--
	}
	return has
}

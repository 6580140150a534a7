package lint

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint/files"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Kind says what a [Definition] stands for.
type Kind int

const (
	// Link is the definition of a cluster link.
	Link Kind = iota
	// Mirror is the definition of a cluster mirror of Apache Kafka.
	Mirror
	// Operations stands for all operations of a file on links and mirror topics, and for their order.
	Operations
	// Unreadable stands for a file that can't be read.
	Unreadable
)

// Definition is a part of a file, with its problems.
type Definition struct {
	*Document
	Kind Kind
	// Err is the reason why the kind is Unreadable.
	Err      error
	Item     reader.Item
	Problems validate.Problems
	// Repeated are the problems that make it invalid, but are reported with another definition.
	Repeated validate.Problems
	// excerpt is set if it is only a part of the real definition, such as a file to which a command may add flags.
	excerpt bool
	// singleBroker is the name of a file that starts its cluster with too few brokers, empty if there is none.
	singleBroker string
	// twin is the same definition with the constants of its script, nil if there are none.
	twin *Definition
	// filledOrigins has the origins of the problems that need such values, by the problems without their severities.
	filledOrigins map[validate.Problem]origin
	// instanceOrigins is nil before the first call of originInInstance.
	instanceOrigins map[validate.Problem]origin
	// Suppressed and Baselined count the problems that are not shown.
	Suppressed, Baselined int
}

// NewUnreadable returns the definition for a file that can't be read.
func NewUnreadable(file string, err error) *Definition {
	return &Definition{Document: &Document{File: files.File{Name: file}}, Kind: Unreadable, Err: err}
}

// Defines reports whether d is the definition of a link or a cluster mirror.
func (d *Definition) Defines() bool { return d.Kind == Link || d.Kind == Mirror }

// CountOperations returns the number of operations on existing links, if d has them.
func (d *Definition) CountOperations() int {
	if d.Kind != Operations {
		return 0
	}
	n := len(d.Read.Operations)
	for i := range d.Read.Mirrors {
		if !d.Read.Mirrors[i].Creates() {
			n++
		}
	}
	return n
}

// Links returns the definitions of links, without the ones for operations. A file that has only operations is skipped in
// a directory. If an argument names it, it has an item with the problem that it defines no link.
func Links(list []*Definition) []*Definition {
	var kept []*Definition
	for _, d := range list {
		switch {
		case d.Kind != Operations:
			kept = append(kept, d)
		case d.Dir == "" && len(d.Read.Items) == 0 && !slices.ContainsFunc(d.Read.Mirrors, func(m reader.MirrorCommand) bool { return m.Creates() }):
			d.Kind, d.Item = Link, d.Read.Links()[0]
			kept = append(kept, d)
		}
	}
	return kept
}

// Legible reports whether the document was read completely and may contain a definition.
// Otherwise the parts that were not read would be reported as missing.
func (d *Definition) Legible() bool {
	for _, f := range d.Item.Findings {
		if f.Code.Malformed() || f.Pointer == "" && f.Code == codes.WrongType {
			return false
		}
	}
	return d.Item.Request != nil
}

// Position returns the line and column of a problem, zeros if unknown.
func (d *Definition) Position(p *validate.Problem) (line, column int) {
	return d.Item.Position(d.Offset(p))
}

// Offset returns the offset of a problem in the file. If it has none, that is the offset of
// the link's name, or of the definition.
func (d *Definition) Offset(p *validate.Problem) link.Offset {
	switch {
	case p.Offset.IsValid():
		return p.Offset
	case p.Parameter == "link_name" && d.Item.NameOffset.IsValid():
		return d.Item.NameOffset
	}
	return cmp.Or(d.Item.Offset(OwnPointer(p)), d.Item.Start)
}

// OwnPointer returns the pointer of a problem within its definition, without the side of a
// pair or the index in a graph.
func OwnPointer(p *validate.Problem) link.Pointer {
	first, rest, nested := strings.Cut(strings.TrimPrefix(string(p.Pointer), "/"), "/")
	if _, err := strconv.Atoi(first); nested && (err == nil || slices.Contains(Sides[:], link.Pointer("/"+first))) {
		return link.Pointer("/" + rest)
	}
	return p.Pointer
}

// Start returns the offset of the definition's first config or, if there is none, of
// the definition itself.
func (d *Definition) Start() link.Offset {
	var first link.Offset
	if r := d.Item.Request; r != nil {
		for i := range r.Configs {
			if at := r.Configs[i].NameOffset; at.IsValid() {
				first = min(at, cmp.Or(first, at))
			}
		}
	}
	return cmp.Or(first, d.Item.Start)
}

// MostlyUnknown reports whether the configs of a definition are references or in something that was not read, but for a few.
func (d *Definition) MostlyUnknown() bool {
	return d.Defines() && d.isMostlyUnknown() && !slices.ContainsFunc(d.variants(), func(v *Definition) bool { return !v.isMostlyUnknown() })
}

func (d *Definition) isMostlyUnknown() bool {
	const few = 2
	known, unknown := 0, 0
	hasMore := d.Item.Unknown() == "*"
	for _, c := range d.Item.Request.Configs {
		value := c.Value.Reveal()
		switch {
		case c.Name == "link.mode" || c.Name == "connection.mode":
		case hasMore && !text.Wholly(value):
			known++
		case hasMore || !isChosen(&c):
		case !text.Unresolved(value):
			known++
		case !ofProvider.MatchString(value):
			unknown++
		}
		if known == few {
			return false
		}
	}
	return hasMore || unknown > known
}

// isChosen reports whether a config is no secret, which should be a reference, and is not derived by a tool.
func isChosen(c *link.Config) bool {
	k, known := link.LookupKey(c.Name)
	return known && !k.Sensitive && c.NameOffset != c.ValueOffset && c.Name != "remote.link.connection.mode"
}

// ofProvider matches a reference to an object of Terraform's provider, which is checked without its value.
var ofProvider = regexp.MustCompile(`^\$\{(?:data\.)?confluent_`)

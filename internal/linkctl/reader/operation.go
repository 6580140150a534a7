package reader

import (
	"cmp"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// Operation is any request in a file except the creation of a link, which is an [Item]. The
// zero Operation is invalid. Its methods do not change it; its fields belong to the caller of
// [ReadFile].
type Operation struct {
	_ struct{}

	// Name is the API's operation. It can also be one that only reads, such as a check of
	// the lag before a failover.
	Name link.Operation
	// LocalCluster is the id of the cluster that gets the request, empty if the file does
	// not have it.
	LocalCluster string
	// Link is the link's name as in the file; it is empty for an operation on all links.
	Link string
	// Start is the position of the operation in the file.
	Start link.Offset

	// CreateMirror, AlterMirrors (for a verb) and Changes (for configs) are requests. Only the one for Name is set.
	CreateMirror *link.CreateMirrorRequest
	AlterMirrors *link.AlterMirrorsRequest
	Changes      []link.ConfigChange
	// Topic is the mirror topic that is read.
	Topic string
	// ValidateOnly and Force are the parameters of the API.
	ValidateOnly, Force bool
	// Before is the status of the mirror topics in a plan, empty if there is none.
	Before link.MirrorStatus
	// Status is the wanted status as in the file, if that has a status instead of a verb.
	Status string
	// Findings are syntax problems, in document order, with offsets in the file.
	Findings []link.Finding

	places  map[link.Pointer]link.Offset
	names   []NamedTopic
	context context
	origins map[link.Pointer]otherPlace
}

// Pointers to parts of an operation that are not in the body of its request.
const (
	// LinkPointer points at the link's name.
	LinkPointer link.Pointer = "/link_name"
	// StatusPointer points at the wanted status of a mirror topic.
	StatusPointer link.Pointer = "/status"
)

// Offset returns the position in the file of a part of the operation. p is a pointer into the request's
// body, or one of the pointers of this package.
func (o *Operation) Offset(p link.Pointer) link.Offset { return o.places[p] }

// Names are the mirror topics that the operation names, with their offsets.
func (o *Operation) Names() []NamedTopic { return slices.Clone(o.names) }

// NamedTopic is the name of a topic and its offset in the file.
type NamedTopic struct {
	Name   string
	Offset link.Offset
}

// Pointers into the bodies of requests about mirror topics.
const (
	sourcePointer  link.Pointer = "/source_topic_name"
	mirrorPointer  link.Pointer = "/mirror_topic_name"
	factorPointer  link.Pointer = "/replication_factor"
	namesPointer   link.Pointer = "/mirror_topic_names"
	patternPointer link.Pointer = "/mirror_topic_name_pattern"
)

func newOperation(name link.Operation, start link.Offset) *Operation {
	return &Operation{Name: name, Start: start, places: map[link.Pointer]link.Offset{}}
}

func (o *Operation) link(name string, at link.Offset) { o.Link, o.places[LinkPointer] = name, at }

// mirror adds the creation of a mirror topic. A name is empty if the file lacks it.
func (o *Operation) mirror(source string, sourceAt link.Offset, mirror string, mirrorAt link.Offset) {
	o.CreateMirror = &link.CreateMirrorRequest{SourceTopicName: source, MirrorTopicName: mirror}
	o.places[sourcePointer], o.places[mirrorPointer] = sourceAt, mirrorAt
	o.names = []NamedTopic{{mirror, mirrorAt}}
	if mirror == "" {
		o.names = []NamedTopic{{source, sourceAt}}
	}
}

// looksAt records the mirror topic that is read, if it is only one.
func (o *Operation) looksAt(topic string, at link.Offset) {
	if o.Topic, o.places[mirrorPointer] = topic, at; topic != "" {
		o.names = []NamedTopic{{topic, at}}
	}
}

// topic adds a mirror topic to the request of a verb.
func (o *Operation) topic(name string, at link.Offset) {
	if o.AlterMirrors == nil {
		o.AlterMirrors = &link.AlterMirrorsRequest{}
	}
	o.places[namesPointer.Index(len(o.AlterMirrors.Names))] = at
	o.AlterMirrors.Names = append(o.AlterMirrors.Names, name)
	o.names = append(o.names, NamedTopic{name, at})
}

// change reads a file that is the body of a request about an existing link, if it is one.
func (f *found) change(data []byte, n *document.Node) bool {
	name := asksFor(n)
	if name == "" {
		return false
	}
	f.none = "the file changes existing links, but defines none"
	d, o := newDraft(), newOperation(name, link.OffsetAt(0))
	o.body(d, document.Whole(data))
	o.Findings = d.Findings
	f.operations = append(f.operations, *o)
	return true
}

// asksFor returns the operation that has the object as its body. It is empty if the object creates a link or is not a
// body. All verbs have the same body, so the result is pause for them, which can be undone.
func asksFor(n *document.Node) (name link.Operation) {
	for _, f := range n.Fields {
		switch f.Name {
		case "kind", "metadata", "link_name", "request": // an answer of the API, or an incorrect request to create a link
			return ""
		case "source_topic_name":
			name = link.OpCreateMirror
		case "mirror_topic_name":
			if n.Get("mirror_status") == nil { // otherwise it is a listing
				name = cmp.Or(name, link.OpCreateMirror)
			}
		case string(namesPointer[1:]), string(patternPointer[1:]):
			name = link.Operation(link.Pause)
		case string(link.ChangesPointer[1:]):
			if slices.ContainsFunc(f.Value.Items, func(c *document.Node) bool { return isKey(c.Get("name").String()) }) {
				name = link.OpAlterConfigs
			}
		default:
			if slices.Contains(requestWords, f.Name) {
				return ""
			}
		}
	}
	return name
}

// relocated converts the offsets in a text to offsets in the file.
func (o *Operation) relocated(at func(link.Offset) link.Offset) {
	o.Start = at(o.Start)
	for p, offset := range o.places {
		o.places[p] = at(offset)
	}
	for i := range o.names {
		o.names[i].Offset = at(o.names[i].Offset)
	}
	for i := range o.Changes {
		o.Changes[i].NameOffset, o.Changes[i].ValueOffset = at(o.Changes[i].NameOffset), at(o.Changes[i].ValueOffset)
	}
	if o.CreateMirror != nil {
		for i := range o.CreateMirror.Configs {
			c := &o.CreateMirror.Configs[i]
			c.NameOffset, c.ValueOffset = at(c.NameOffset), at(c.ValueOffset)
		}
	}
	for i := range o.Findings {
		o.Findings[i].Offset = at(o.Findings[i].Offset)
	}
}

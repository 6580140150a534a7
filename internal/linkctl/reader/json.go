package reader

import (
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// parseJSON reads a text that consists of one JSON value.
func parseJSON(data []byte) (*document.Node, *link.Finding) {
	values, err := document.ParseJSON(data)
	f := &link.Finding{Code: codes.MalformedTerraform, Detail: "the file is not valid JSON"}
	var syntax *jsontext.SyntacticError
	switch {
	case errors.As(err, &syntax):
		f.Offset = link.OffsetAt(int(syntax.ByteOffset))
	case len(values) > 1:
		f.Offset = values[1].At
	case err == nil:
		return values[0], nil
	}
	return nil, f
}

// json reads a request that creates a link, alone or in an envelope; several of them, in a list or one after the
// other; or the body of a request about an existing link.
func (f *found) json(data []byte) {
	if len(data) > link.MaxBytes {
		f.items = make([]Item, 1)
		f.items[0].decode(data, 0)
		return
	}
	values, err := document.ParseJSON(data)
	list := values
	if len(values) == 1 {
		list = values[0].Items
	}
	switch {
	case err == nil && len(list) > 0 && !slices.ContainsFunc(list, func(n *document.Node) bool { return n.Kind != document.MapKind }):
		for _, n := range list {
			i := Item{Start: n.At}
			i.request(n, data[n.At.Index():n.End], n.At.Index(), true)
			f.items = append(f.items, i)
		}
	case !f.change(data, values[0]):
		f.items = make([]Item, 1)
		f.items[0].request(values[0], data, 0, err == nil && len(values) == 1)
	}
	if !slices.ContainsFunc(append(list, values[0]), func(n *document.Node) bool { return n.Get("request") != nil }) {
		f.doubt(data)
	}
}

// request reads a request, or an envelope around one. The text begins at an offset from 0 in the file; whole
// says that it is one JSON value.
func (i *Item) request(n *document.Node, text []byte, from int, whole bool) {
	has := func(names ...string) bool {
		return slices.ContainsFunc(n.Fields, func(f document.Field) bool { return slices.Contains(names, f.Name) })
	}
	var r *document.Node
	var around Item // with the findings about the envelope
	for _, f := range n.Fields {
		if f.Name != "request" || f.Value.Kind != document.MapKind && f.Value.Cut {
			continue
		}
		if r != nil {
			around.addFinding(link.Finding{Code: codes.DuplicateMember, Offset: f.At, Detail: "the file has more than one request; the last one counts"})
		}
		r = f.Value
	}
	if r == nil || has("configs") || has(requestWords...) && r.Kind != document.MapKind { // then it is not an envelope
		i.decode(text, from)
		return
	}
	query := n.Get("query")
	i.ValidateOnly, i.NoValidate = query.Get("validate_only").IsTrue(), strings.EqualFold(query.Get("validate_link").String(), "false") // the values may be strings or booleans
	names := func(in *document.Node, path string) {
		for _, f := range cmp.Or(in, &document.Node{}).Fields {
			switch v := f.Value; {
			case f.Name != "link_name" || v.Cut || v.Kind == document.NullKind:
			case v.Kind != document.TextKind:
				around.addFinding(link.Finding{Code: codes.WrongType, Offset: v.At, Detail: path + " must be a string"})
			default:
				i.Name, i.NameGiven, i.NameOffset = v.Text, true, v.At
			}
		}
	}
	names(query, "query.link_name")
	names(n, "link_name")
	i.decode(text[r.At.Index()-from:r.End-from], r.At.Index())
	i.Findings = append(i.Findings, around.Findings...)
	if !whole && (!r.Cut || malformed(i.Findings) == nil) { // a request that is cut says so itself
		broken := malformed(link.DecodeCreateRequest(text).Findings())
		for k := range broken {
			broken[k].Pointer = "" // the request was read completely, so the error is outside it
		}
		i.Findings = append(i.Findings, broken...)
	}
}

// decode reads a request that begins at an offset from 0 in the file.
func (i *Item) decode(body []byte, from int) {
	i.Request = link.DecodeCreateRequest(body)
	i.Findings = slices.Clone(i.Request.Findings())
	if from > 0 {
		i.moved(func(offset link.Offset) link.Offset { return offset + link.Offset(from) })
	}
}

// moved converts the offsets in the request to offsets in the file.
func (i *Item) moved(at func(link.Offset) link.Offset) {
	i.Request.MapOffsets(at)
	for k := range i.Findings {
		i.Findings[k].Offset = at(max(i.Findings[k].Offset, link.OffsetAt(0)))
	}
}

func (i *Item) relocated(at func(link.Offset) link.Offset) {
	i.moved(at)
	i.NameOffset, i.Start = at(i.NameOffset), at(i.Start)
	for p, offset := range i.places {
		i.places[p] = at(offset)
	}
	for k := range i.MirrorTopics {
		i.MirrorTopics[k].Offset = at(i.MirrorTopics[k].Offset)
	}
}

// malformed returns the first finding with the reason why a document can't be read.
func malformed(findings []link.Finding) []link.Finding {
	for _, f := range findings {
		if f.Code.Malformed() {
			return []link.Finding{f}
		}
	}
	return nil
}

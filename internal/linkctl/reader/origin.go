package reader

import (
	"maps"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// otherPlace is the place of a value that stands in another file than its definition.
type otherPlace struct {
	file string
	at   link.Offset
}

// Origin returns the file in which a part of the definition stands, if that is not the definition's own: the config file
// or the body of a command, or for Terraform the file with a local value, a variable's value or a module's argument. The file is a
// path in the folder that was passed to [ReadFileIn] or [ReadModules], and empty for the definition's own. The offset in it is
// zero if only the file is known. p is a pointer into the request, or [LinkPointer].
func (i *Item) Origin(p link.Pointer) (file string, at link.Offset) {
	from, known := i.origins[p]
	if !known && p != LinkPointer {
		from = i.origins[""] // the whole request
	}
	return from.file, from.at
}

// Origin is like [Item.Origin] for a part of an operation.
func (o *Operation) Origin(p link.Pointer) (file string, at link.Offset) {
	return o.origins[p].file, o.origins[p].at
}

func (i *Item) setOrigin(p link.Pointer, from otherPlace) {
	if i.origins == nil {
		i.origins = map[link.Pointer]otherPlace{}
	}
	i.origins[p] = from
}

// borrowed are the places in other files from which a Terraform resource has values. While the resource is read, each
// has a stand-in, which is an offset behind the end of every file.
type borrowed []struct {
	otherPlace
	// used is the offset of the reference that leads to it.
	used link.Offset
}

const firstStandIn = link.Offset(2 * link.MaxBytes)

// borrow replaces the offsets of a value from another file by stand-ins.
func (b *borrowed) borrow(n *document.Node, file string, used link.Offset) {
	relocateNodes(n, func(at link.Offset) link.Offset {
		if at < firstStandIn {
			*b = append(*b, borrowed{{otherPlace: otherPlace{file, at}}}...)
			at = firstStandIn + link.Offset(len(*b)-1)
		}
		(*b)[at-firstStandIn].used = used
		return at
	})
}

// relocateNodes replaces the offsets of all values and fields within root.
func relocateNodes(root *document.Node, at func(link.Offset) link.Offset) {
	for n := range root.Within() {
		n.At = at(n.At)
		for i := range n.Fields {
			n.Fields[i].At = at(n.Fields[i].At)
		}
	}
}

// inOwnFile returns the offset of the reference for a stand-in, and any other offset itself.
func (b borrowed) inOwnFile(at link.Offset) link.Offset {
	if at < firstStandIn {
		return at
	}
	return b[at-firstStandIn].used
}

// origins returns the origins of those places that are stand-ins.
func (b borrowed) origins(places map[link.Pointer]link.Offset) map[link.Pointer]otherPlace {
	all := map[link.Pointer]otherPlace{}
	for p, at := range places {
		if at >= firstStandIn {
			all[p] = b[at-firstStandIn].otherPlace
		}
	}
	return all
}

// settleItem records the origins of an item, and replaces its stand-ins.
func (b borrowed) settleItem(i *Item) {
	if len(b) == 0 {
		return
	}

	places := map[link.Pointer]link.Offset{LinkPointer: i.NameOffset}
	maps.Copy(places, i.places)
	for k := range i.Request.Configs {
		c := &i.Request.Configs[k]
		places[c.NamePointer()], places[c.ValuePointer()] = c.NameOffset, c.ValueOffset
	}
	i.origins = b.origins(places)
	i.relocated(b.inOwnFile)
	relocateNodes(i.block, b.inOwnFile)
}

// settleOperation is settleItem for an operation.
func (b borrowed) settleOperation(o *Operation) {
	o.origins = b.origins(o.places)
	o.relocated(b.inOwnFile)
}

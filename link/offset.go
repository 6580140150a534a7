package link

import (
	"slices"
	"strconv"
	"strings"
)

// Offset is a position in a document. The zero value is unknown. Of two
// offsets in one document the later one is greater.
type Offset int // in bytes, plus one

// OffsetAt returns the offset of the byte with this index, counted from 0. A reader of another format than the API's
// uses it for the offsets of a [Config] or a [Finding].
func OffsetAt(index int) Offset { return Offset(index + 1) }

// IsValid reports whether o is the offset of a byte.
func (o Offset) IsValid() bool { return o > 0 }

// Index returns the index of the byte, or -1 if the offset is unknown.
func (o Offset) Index() int { return int(o) - 1 }

// origin describes the document that a request was read from.
type origin struct {
	found []Finding
	// members are the members of the body; offsets are the positions of their values.
	members *members
	offsets [memberConfigs + 1]Offset
}

// Findings lists the syntax and type errors of the document that the request was read
// from, in document order. It is nil if there are none or if the request was not read.
// Callers need not check it: package validate reports the findings with everything
// else, and package store rejects a request with a serious one. The slice must not be
// modified.
func (r *origin) Findings() []Finding { return r.found }

// Offset returns the position of a member's value in the document. It is unknown if p
// is not a member or the member was not sent. Entries of a list have their own offsets.
func (r *origin) Offset(p Pointer) Offset {
	name, ok := strings.CutPrefix(string(p), "/")
	if !ok || r.members == nil {
		return 0
	}
	if m := slices.Index(r.members.names, name); m >= 0 {
		return r.offsets[m]
	}
	return 0
}

// Offset returns the offset of the value that p points at. It is known for the value of
// a member, and for an entry of configs, its name and its value. Entries are found by
// Index; if two have the same index, the first is used.
func (r *CreateRequest) Offset(p Pointer) Offset {
	rest, inside := strings.CutPrefix(string(p), string(ConfigsPointer)+"/")
	if !inside {
		return r.origin.Offset(p)
	}
	number, part, _ := strings.Cut(rest, "/")
	index, err := strconv.Atoi(number)
	if err != nil || strconv.Itoa(index) != number {
		return 0
	}
	c := r.byIndex(index)
	switch {
	case c == nil:
		return 0
	case rest == number && c.offset.IsValid():
		return c.offset
	case rest == number, part == "name":
		return c.NameOffset
	case part == "value":
		return c.ValueOffset
	}
	return 0
}

// MapOffsets replaces every known offset, also in the findings, by the result of at. It
// is for readers that found the request inside a larger document.
func (r *CreateRequest) MapOffsets(at func(Offset) Offset) {
	place := func(p *Offset) {
		if p.IsValid() {
			*p = at(*p)
		}
	}
	for i := range r.offsets {
		place(&r.offsets[i])
	}
	for i := range r.Configs {
		c := &r.Configs[i]
		place(&c.NameOffset)
		place(&c.ValueOffset)
		place(&c.offset)
	}
	for i := range r.found {
		place(&r.found[i].Offset)
	}
}

// byIndex returns the entry with this Index. They are sorted unless a program made the request.
func (r *CreateRequest) byIndex(index int) *Config {
	i, found := slices.BinarySearchFunc(r.Configs, index, func(c Config, index int) int { return c.Index - index })
	if !found {
		i = slices.IndexFunc(r.Configs, func(c Config) bool { return c.Index == index })
	}
	if i < 0 {
		return nil
	}
	return &r.Configs[i]
}

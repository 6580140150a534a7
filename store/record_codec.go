package store

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

// recordVersion is the first byte of every record. It changes only when an old
// reader could not make sense of a new record; a new field does not change it.
const recordVersion = 1

// A record is the version byte and then fields: tag, length and content, tag
// and length as uvarints. Tags ascend. A field that is absent is zero. Fields
// whose tag the reader does not know are kept and written back, so that an
// older program beside a newer one loses nothing. A tag is never reused.

// field is one field of a record; the content shares the record's memory.
type field struct {
	tag     uint64
	content []byte
}

// codec writes or reads a record. The method fields of a record lists its fields once, in
// the order of their tags: it calls a method of the codec for each.
type codec struct {
	writing bool
	buf     []byte  // the bytes written, or the bytes after next
	next    field   // the next field to read; the tag is 0 at the end
	newer   []field // fields that this program does not know
	err     error
}

func newWriter(size int) codec {
	return codec{writing: true, buf: append(make([]byte, 0, size), recordVersion)}
}

func newReader(record []byte) (c codec) {
	switch {
	case len(record) == 0:
		c.fail("is empty")
	case record[0] != recordVersion:
		c.fail("has version %d, this program reads version %d", record[0], recordVersion)
	default:
		c.buf = record[1:]
		c.advance()
	}
	return c
}

// record returns the record that was written, with the fields of a newer program.
func (c *codec) record(newer []field) ([]byte, error) {
	if len(newer) == 0 || c.err != nil {
		return c.buf, c.err
	}
	r, w := newReader(c.buf), newWriter(2*len(c.buf))
	fields, err := r.unknown() // all of them
	fields = append(fields, newer...)
	slices.SortFunc(fields, func(a, b field) int { return cmp.Compare(a.tag, b.tag) })
	for _, f := range fields {
		w.write(f.tag, f.content)
	}
	return w.buf, err
}

// unknown returns the fields that this program has not read, because a newer one added them.
func (c *codec) unknown() ([]field, error) {
	c.read(math.MaxUint64)
	return c.newer, c.err
}

func (c *codec) fail(format string, args ...any) {
	if c.err == nil {
		c.err = fmt.Errorf("%w: "+format, append([]any{ErrRecord}, args...)...)
	}
	c.buf, c.next = nil, field{}
}

// advance reads the next field.
func (c *codec) advance() {
	last := c.next.tag
	if c.next = (field{}); len(c.buf) == 0 {
		return
	}
	tag, n := binary.Uvarint(c.buf)
	if tag <= last || tag == math.MaxUint64 { // 0 if it is malformed
		c.fail("has a bad tag after field %d", last)
		return
	}
	length, m := binary.Uvarint(c.buf[n:])
	if length == 0 || length > uint64(len(c.buf)-n-m) {
		c.fail("has a bad length in field %d", tag)
		return
	}
	end := n + m + int(length)
	c.next, c.buf = field{tag, c.buf[n+m : end]}, c.buf[end:]
}

// read reads a field, nil if it is absent, and keeps the unknown ones before it.
func (c *codec) read(tag uint64) []byte {
	for c.next.tag != 0 && c.next.tag <= tag {
		f := c.next
		if c.advance(); f.tag == tag {
			return f.content
		}
		c.newer = append(c.newer, field{f.tag, slices.Clone(f.content)})
	}
	return nil
}

// write writes a field, unless it is empty.
func (c *codec) write[T ~string | ~[]byte](tag uint64, content T) {
	if len(content) > 0 {
		c.buf = binary.AppendUvarint(c.buf, tag)
		c.buf = binary.AppendUvarint(c.buf, uint64(len(content)))
		c.buf = append(c.buf, content...)
	}
}

// text is a field of characters, or of bytes, which share the record's memory.
func (c *codec) text[T ~string | ~[]byte](tag uint64, p *T) {
	if c.writing {
		c.write(tag, *p)
	} else {
		*p = T(c.read(tag))
	}
}

// count is a field of a number from 0 to most.
func (c *codec) count[T ~int | ~uint8 | ~uint32 | ~uint64](tag uint64, p *T, most uint64) {
	v, n := uint64(*p), 0
	if !c.writing {
		content := c.read(tag)
		if content == nil {
			return
		}
		if v, n = binary.Uvarint(content); n != len(content) || v == 0 {
			c.fail("has a bad number in field %d", tag)
			return
		}
	}
	switch {
	case v > most:
		c.fail("has a number beyond %d in field %d", most, tag)
	case !c.writing:
		*p = T(v)
	case v > 0:
		c.write(tag, binary.AppendUvarint(make([]byte, 0, binary.MaxVarintLen64), v))
	}
}

// flag is a field that is there or not.
func (c *codec) flag(tag uint64, p *bool) {
	var n uint8
	if *p {
		n = 1
	}
	c.count(tag, &n, 1)
	*p = n == 1
}

// number is a field of any number, as [binary.PutVarint] writes it.
func (c *codec) number[T ~int | ~int64](tag uint64, p *T) {
	v := int64(*p)
	u := uint64(v<<1) ^ uint64(v>>63)
	c.count(tag, &u, math.MaxUint64)
	*p = T(int64(u>>1) ^ -int64(u&1))
}

// time is a field of a time, in milliseconds since 1970.
func (c *codec) time(tag uint64, p *time.Time) {
	ms := millis(*p)
	if c.number(tag, &ms); !c.writing {
		*p = timeOf(ms)
	}
}

// numbers is a field of a list of numbers.
func (c *codec) numbers(tag uint64, p *[]int64) {
	if c.writing {
		content := make([]byte, 0, 64)
		for _, v := range *p {
			content = binary.AppendVarint(content, v)
		}
		c.write(tag, content)
		return
	}

	for content := c.read(tag); len(content) > 0; {
		v, n := binary.Varint(content)
		if n <= 0 {
			c.fail("has a bad list in field %d", tag)
			return
		}
		*p, content = append(*p, v), content[n:]
	}
}

// id is a field of a link's id.
func (c *codec) id(tag uint64, p *link.ID) {
	var content []byte
	if !p.IsZero() {
		content = p[:]
	}
	if c.text(tag, &content); content != nil && len(content) != len(p) {
		c.fail("has a link id of %d bytes", len(content))
		return
	}
	copy(p[:], content)
}

func millis(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

func timeOf(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}

// isReadToEnd reports whether c reads a record that has no further field.
func (c *codec) isReadToEnd() bool { return !c.writing && c.next.tag == 0 }

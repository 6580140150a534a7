package link

import (
	"encoding/json/jsontext"
	"iter"
	"strconv"
)

// objectWriter appends the members of a JSON object. It is fast because lists of mirror topics
// can have millions of objects.
type objectWriter struct {
	dst   []byte
	comma bool
}

// appendObject appends an object whose members write appends.
func appendObject(dst []byte, write func(*objectWriter)) []byte {
	o := objectWriter{dst: append(dst, '{')}
	write(&o)
	return append(o.dst, '}')
}

// name begins a member. The name must not need escapes.
func (o *objectWriter) name(name string) {
	if o.comma {
		o.dst = append(o.dst, ',')
	}
	o.comma = true
	o.dst = append(append(append(o.dst, '"'), name...), '"', ':')
}

func (o *objectWriter) text(name, value string) {
	o.name(name)
	o.dst = appendString(o.dst, value)
}

// optional omits the empty string.
func (o *objectWriter) optional(name, value string) {
	if value != "" {
		o.text(name, value)
	}
}

// nullable writes null for the empty string.
func (o *objectWriter) nullable(name, value string) {
	if value == "" {
		o.null(name)
	} else {
		o.text(name, value)
	}
}

func (o *objectWriter) null(name string) {
	o.name(name)
	o.dst = append(o.dst, "null"...)
}

func (o *objectWriter) number(name string, value int64) {
	o.name(name)
	o.dst = strconv.AppendInt(o.dst, value, 10)
}

func (o *objectWriter) boolean(name string, value bool) {
	o.name(name)
	o.dst = strconv.AppendBool(o.dst, value)
}

func (o *objectWriter) object(name string, write func(*objectWriter)) {
	o.name(name)
	o.dst = appendObject(o.dst, write)
}

// texts writes an array of strings; nil is an empty one.
func (o *objectWriter) texts(name string, values iter.Seq[string]) {
	o.name(name)
	o.dst = append(o.dst, '[')
	if values != nil {
		for v := range values {
			if o.dst[len(o.dst)-1] != '[' {
				o.dst = append(o.dst, ',')
			}
			o.dst = appendString(o.dst, v)
		}
	}
	o.dst = append(o.dst, ']')
}

// writeItems writes an array whose items item appends.
func writeItems[T any](o *objectWriter, name string, items []T, item func([]byte, *T) []byte) {
	o.name(name)
	o.dst = append(o.dst, '[')
	for i := range items {
		if i > 0 {
			o.dst = append(o.dst, ',')
		}
		o.dst = item(o.dst, &items[i])
	}
	o.dst = append(o.dst, ']')
}

// appendString appends a JSON string. The only possible error is that bytes were
// replaced because they were not UTF-8.
func appendString(dst []byte, s string) []byte {
	dst, _ = jsontext.AppendQuote(dst, s)
	return dst
}

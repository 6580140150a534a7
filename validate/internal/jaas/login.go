package jaas

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// Fault says why Apache Kafka's JaasConfig rejects a string.
type Fault uint8

// The faults. The grammar is: module flag key=value …;
const (
	Fine Fault = iota
	// Empty: there is nothing except comments.
	Empty
	// NoModule: the first token is not a word, or an empty one in quotes.
	NoModule
	// NoFlag: the string ends after the module. FlagMissing: the next token is not a word.
	// BadFlag: the word is not a flag.
	NoFlag
	FlagMissing
	BadFlag
	// NoValue: a key has no = or no value.
	NoValue
	// NoSemicolon: there is no semicolon after the entry.
	NoSemicolon
	// TwoEntries: there is more than one entry.
	TwoEntries
)

// Option is one key=value of a login module. The value still has its escapes, but no quotes
// around it. It may be a secret.
type Option struct {
	Key, Value string
	// Bare means that the value is not in quotes.
	Bare bool
	// Plain means that the value has no backslash, no ampersand and only ASCII characters, so
	// that it needs no further checks.
	Plain bool
}

// Login is one JAAS entry. The zero value has no module. Its options are
// secrets: it must not be printed.
type Login struct {
	// Module is the class of the login module.
	Module string
	// Count is the number of options.
	Count int
	// OK means that the string has no fault.
	OK bool

	first [4]Option
	more  []Option
}

func (l *Login) add(o Option) {
	if l.Count < len(l.first) {
		l.first[l.Count] = o
	} else {
		l.more = append(l.more, o)
	}
	l.Count++
}

// Option returns option i, counted from 0.
func (l *Login) Option(i int) *Option {
	if i < len(l.first) {
		return &l.first[i]
	}
	return &l.more[i-len(l.first)]
}

// Value returns the value of an option, empty if there is none. The last option with this key
// counts.
func (l *Login) Value(key string) string {
	for i := l.Count - 1; i >= 0; i-- {
		if o := l.Option(i); o.Key == key {
			return o.Value
		}
	}
	return ""
}

// Has reports whether the login has an option, even with an empty value.
func (l *Login) Has(key string) bool {
	for i := range l.Count {
		if l.Option(i).Key == key {
			return true
		}
	}
	return false
}

// HasPrefix reports whether the key of an option begins with prefix.
func (l *Login) HasPrefix(prefix string) bool {
	for i := range l.Count {
		if strings.HasPrefix(l.Option(i).Key, prefix) {
			return true
		}
	}
	return false
}

// Parse reads a JAAS value into l as Apache Kafka's JaasConfig does. It returns the first fault
// and, if a value is missing, its key.
func Parse(text string, l *Login) (fault Fault, key string) {
	t := Tokens{Text: text}
	*l = Login{more: l.more[:0]}
	entries := 0 // Kafka accepts exactly one
	for t.Next(); t.Kind != TokenEnd; t.Next() {
		entries++
		if entries > 1 {
			l = &Login{}
		}
		if fault, key = parseEntry(&t, l); fault != Fine {
			return fault, key
		}
	}
	switch entries {
	case 0:
		return Empty, ""
	case 1:
		l.OK = true
		return Fine, ""
	}
	return TwoEntries, ""
}

func parseEntry(t *Tokens, l *Login) (fault Fault, key string) {
	noModule := t.Value == ""
	l.Module = t.Value
	if t.Next(); t.Kind == TokenEnd {
		return NoFlag, ""
	}
	if !t.isText() {
		return FlagMissing, ""
	}
	switch {
	case text.EqualFold(t.Value, "required"), text.EqualFold(t.Value, "requisite"), text.EqualFold(t.Value, "sufficient"), text.EqualFold(t.Value, "optional"):
	default:
		return BadFlag, ""
	}
	for t.Next(); t.Kind != TokenEnd && t.Kind != ';'; t.Next() {
		o := Option{Key: t.Value} // empty unless the token is a text
		if t.Next(); t.Kind != '=' {
			return NoValue, o.Key
		}
		if t.Next(); !t.isText() {
			return NoValue, o.Key
		}
		o.Value, o.Bare, o.Plain = t.Value, t.Kind == TokenWord, t.plain
		l.add(o)
	}
	if t.Kind == TokenEnd {
		return NoSemicolon, ""
	}
	if noModule {
		return NoModule, ""
	}
	return Fine, ""
}

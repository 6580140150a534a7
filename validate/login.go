package validate

import (
	"errors"
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/validate/internal/jaas"
)

// ErrJAAS matches every error of [ParseJAAS].
var ErrJAAS = errors.New("validate: the JAAS value can't be parsed")

// ParseJAAS returns the login module of a value of sasl.jaas.config and its options, such as
// username and password, as Apache Kafka reads them. The options are secrets; the error,
// which matches [ErrJAAS], has none.
func ParseJAAS(value string) (module string, options map[string]string, err error) {
	var l jaas.Login
	if fault, key := jaas.Parse(value, &l); fault != jaas.Fine {
		return "", nil, fmt.Errorf("%w: %s", ErrJAAS, faultText(fault, key))
	}
	options = map[string]string{}
	for i := range l.Count {
		o := l.Option(i)
		options[o.Key] = o.Value
		if !o.Bare {
			options[o.Key] = unescape(o.Value)
		}
	}
	return l.Module, options, nil
}

// unescape returns a quoted value as java.io.StreamTokenizer reads it: a backslash before up to
// three octal digits, at most \377, or before one of abfnrtv is a character, and before any
// other one it is dropped.
func unescape(v string) string {
	if !strings.Contains(v, `\`) {
		return v
	}
	var b strings.Builder
	for i := 0; i < len(v); i++ {
		if v[i] != '\\' || i+1 == len(v) {
			b.WriteByte(v[i])
			continue
		}
		i++
		if v[i] < '0' || v[i] > '7' {
			if at := strings.IndexByte("abfnrtv", v[i]); at >= 0 {
				b.WriteByte("\a\b\f\n\r\t\v"[at])
			} else {
				b.WriteByte(v[i])
			}
			continue
		}
		most := 2
		if v[i] <= '3' {
			most = 3
		}
		code := rune(0)
		for end := i + most; i < min(end, len(v)) && v[i] >= '0' && v[i] <= '7'; i++ {
			code = code*8 + rune(v[i]-'0')
		}
		i--
		b.WriteRune(code)
	}
	return b.String()
}

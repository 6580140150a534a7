package linkconfig

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// IsBoolean reports whether Kafka reads a value as true or false.
func IsBoolean(v string) bool { return text.EqualFold(v, "true") || text.EqualFold(v, "false") }

// Bits returns the size of a type of whole numbers, 0 for other types.
func Bits(t link.KeyType) int {
	switch t {
	case link.TypeShort:
		return 16
	case link.TypeInt:
		return 32
	case link.TypeLong:
		return 64
	}
	return 0
}

// Number returns a value as a number of a type, and whether Java can read it.
func Number(t link.KeyType, v string) (float64, bool) {
	if Bits(t) == 0 {
		n, err := parseDouble(v)
		return n, err == nil
	}
	n, ok := Whole(t, v)
	return float64(n), ok
}

// Whole is [Number] for a type of whole numbers. It returns 0 for a value that Java can't read.
func Whole(t link.KeyType, v string) (int64, bool) {
	n, err := strconv.ParseInt(text.PlainDigits(v), 10, Bits(t)) // Java reads the digits of all scripts
	if err != nil {
		return 0, false
	}
	return n, true
}

// parseDouble parses a number like Java's Double, which accepts a letter for the type at the end, but
// no underscores.
func parseDouble(v string) (float64, error) {
	unsigned := strings.TrimLeft(v, "+-")
	switch {
	case strings.Contains(v, "_"), strings.ContainsAny(unsigned[:min(1, len(unsigned))], "iInN") && unsigned != "Infinity" && unsigned != "NaN":
		return 0, strconv.ErrSyntax
	case v != "" && strings.IndexByte("fFdD", v[len(v)-1]) >= 0:
		v = v[:len(v)-1]
	}
	return strconv.ParseFloat(v, 64)
}

// InBounds reports whether a number is within the bounds of a key.
func InBounds(k *link.Key, n float64) bool {
	b := &k.Bounds
	if math.IsNaN(n) {
		return !b.HasMin && !b.HasMax
	}
	return (!b.HasMin || n >= b.Min) && (!b.HasMax || n <= b.Max)
}

// IsListed reports whether a value is among the values of a key. Java finds its own types of stores in any letter case.
func IsListed(k *link.Key, v string) bool {
	return slices.ContainsFunc(k.Values, func(known string) bool {
		anyCase := k.FoldCase || known == "JKS" || known == "PKCS12"
		return v == known || (anyCase && text.EqualFold(v, known))
	})
}

// MayBeSecret reports whether the name of entry i may be a password that slipped onto a line of its own: it resembles no
// key, and it has no value or follows a secret that has none.
func MayBeSecret(configs []link.Config, i int) bool {
	c := &configs[i]
	if !standsAlone(c) && (i == 0 || !lacksSecret(&configs[i-1])) {
		return false
	}

	_, known := link.LookupKey(c.Name)
	_, foreign := link.NonLinkKey(c.Name)
	if known || foreign {
		return false
	}
	_, near := link.SuggestKey(c.Name)
	return !near
}

// standsAlone reports whether a name is all of its line, but for what may be the padding of Base64.
func standsAlone(c *link.Config) bool {
	if !c.NameOffset.IsValid() || strings.Trim(c.Value.Reveal(), "=") != "" {
		return false
	}

	separator := int(c.ValueOffset-c.NameOffset) - len(c.Name) // negative if both have the offset of their file's name
	unlikeKey := strings.ContainsAny(c.Name, "0123456789") || strings.ToLower(c.Name) != c.Name
	return separator <= 0 || (separator == 1 && (unlikeKey || c.Value.Reveal() != ""))
}

func lacksSecret(c *link.Config) bool {
	k, known := link.LookupKey(c.Name)
	value := strings.TrimSpace(c.Value.Reveal())
	return known && k.Sensitive && (value == "" || strings.HasSuffix(value, "password="))
}

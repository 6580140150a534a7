package linktest

import (
	"math"
	"strconv"
	"strings"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/lib/uniform"
	"github.com/clusterlink-go/clusterlink/link"
)

// The awkward texts are valid where any text is, and break programs that quote, escape, split or convert carelessly.
var (
	// typedTexts are awkward as a whole, or by their first character: they look like another type or like syntax.
	typedTexts = []string{"-a", "@a", "*a", "[a]b", "007", "1e3", "0x1F", "true", "off", "12:30", "2001-02-03", strings.Repeat("long", 1200)}
	// awkwardParts are so anywhere in a value.
	awkwardParts = []string{
		"a b  c", "a=b:c", "a#b!c", "a: b", "a,b;c", "it's", `say"so`, `a'b"c`, `a\b`, `a\nb`, `a\u0041`, "a$b", "a$(b)c", "a`b`c", "a%sb%",
		"a&b<c>d", "a|b*c?", "a{b}", "grüße", "世界", "a😀b",
	}
)

// text draws a value for a config that accepts any text.
func (c *configs) text(what string) string {
	switch uniform.Pick(c.t, "kind of "+what, "plain", "plain", "typed", "one part", "all parts", "all parts") {
	case "typed":
		return uniform.Pick(c.t, what, typedTexts...)
	case "one part":
		return uniform.Pick(c.t, what, awkwardParts...)
	case "all parts":
		return strings.Join(awkwardParts, "-")
	}
	return plainText.Draw(c.t, what)
}

// plainText has none of the letters that begin a placeholder, such as TBD or xxx.
var plainText = rapid.StringMatching(`[abdghjk][abdghjkmqsw0-9]{5,10}`)

// secret draws a password, or a reference to one.
func (c *configs) secret(what string) string {
	if c.rarely("reference in " + what) {
		return "${file:/etc/kafka/link.properties:password}"
	}
	return c.text(what)
}

// value draws a value by the type and the bounds of its key.
func (c *configs) value(key *link.Key) string {
	name := strings.TrimPrefix(key.Name, "local.")
	if values, ok := specialValues[name]; ok {
		return uniform.Pick(c.t, key.Name, values...)
	}

	switch isNumber := key.Type == link.TypeDouble || integerBits[key.Type] > 0; {
	case isNumber && uniform.Pick(c.t, "reference", false, false, false, false, false, false, false, false, false, false, false, true):
		return "${file:/etc/kafka/link.properties:" + name + "}"
	case name == "bootstrap.servers":
		return c.bootstrap("local", c.local)
	case key.Type == link.TypeBoolean:
		return c.boolean(key.Name, c.maybe(key.Name))
	case key.Type == link.TypeDouble:
		return c.fraction(key)
	case integerBits[key.Type] > 0:
		return c.integer(key)
	case key.Type == link.TypeList && len(key.Values) > 0:
		return c.items(key.Name, key.Values)
	case len(key.Values) > 0:
		return c.word(key, uniform.Pick(c.t, key.Name, key.Values...))
	case key.Type == link.TypeClass:
		return uniform.Pick(c.t, key.Name, "com.example.kafka.Plugin", "com.example.Outer$Inner", "com.example.v2.my_Plugin")
	case key.Type == link.TypePassword:
		return c.secret(key.Name)
	case strings.HasSuffix(name, ".file"):
		return c.path(key.Name, "")
	}
	return c.text(key.Name)
}

// specialValues are for keys whose values have a form that their type does not show. The keys with the prefix "local."
// have the same.
var specialValues = map[string][]string{
	"listener.name":                      {"REPLICATION", "internal_2"},
	"listener":                           {"SSL", "SASL_SSL"},
	"mirror.start.offset.spec":           {"earliest", "latest", "2026-01-31T23:59:59.999"},
	"topic.config.sync.include":          {"retention.ms,retention.bytes", "cleanup.policy,retention.bytes,retention.ms,max.message.bytes", "retention.ms, retention.bytes, cleanup.policy"},
	"metric.reporters":                   {"com.example.Reporter", "com.example.Reporter,com.example.Outer$Reporter"},
	"security.providers":                 {"com.example.ProviderCreator"},
	"ssl.cipher.suites":                  {"TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "TLS_AES_256_GCM_SHA384,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", ""},
	"sasl.kerberos.kinit.cmd":            {"/usr/bin/kinit", "/opt/Kerberos 5/bin/kinit"},
	"sasl.oauthbearer.expected.audience": {"kafka", "kafka,https://api.example.com/v1"},
	"sasl.oauthbearer.jwks.endpoint.url": {"https://login.example.com/keys", "https://login.example.com:8443/keys?tenant=a&v=2"},
}

var integerBits = map[link.KeyType]int{link.TypeShort: 16, link.TypeInt: 32, link.TypeLong: 64}

// integer draws a number within the bounds of its key and type, often at one of them.
func (c *configs) integer(key *link.Key) string {
	least, greatest := int64(1), int64(math.MaxInt64>>(64-integerBits[key.Type]))
	if key.Bounds.HasMin {
		least = int64(key.Bounds.Min)
	}
	if key.Bounds.HasMax {
		greatest = int64(key.Bounds.Max)
	}
	if key.Name == "request.timeout.ms" || strings.HasPrefix(key.Name, "socket.connection.setup.") {
		least = 1 // with 0, no request succeeds
	}

	usual := min(max(least, 1000)+rapid.Int64Range(0, 600_000).Draw(c.t, key.Name), greatest)
	text := strconv.FormatInt(uniform.Pick(c.t, key.Name, usual, usual, least, greatest), 10)
	if text[0] != '-' && c.rarely("spelling") {
		return uniform.Pick(c.t, "spelling", "0", "+") + text
	}
	return text
}

// fraction draws a number within the bounds of its key, or between 0 and 1.
func (c *configs) fraction(key *link.Key) string {
	least, greatest := 0.0, 1.0
	if key.Bounds.HasMin && key.Bounds.HasMax {
		least, greatest = key.Bounds.Min, key.Bounds.Max
	}

	number := uniform.Pick(c.t, key.Name, (least+greatest)/2, least, greatest)
	text := strconv.FormatFloat(number, 'f', -1, 64)
	return uniform.Pick(c.t, "spelling", text, text, strconv.FormatFloat(number, 'f', 4, 64), strconv.FormatFloat(number, 'e', -1, 64), text+"d")
}

// boolean draws a spelling of a truth value.
func (c *configs) boolean(what string, value bool) string {
	text := strconv.FormatBool(value)
	return uniform.Pick(c.t, "spelling of "+what, text, text, text, text, strings.ToUpper(text), strings.ToUpper(text[:1])+text[1:])
}

// word sometimes changes the case of one of a key's values, if that is allowed.
func (c *configs) word(key *link.Key, value string) string {
	if key.FoldCase && c.rarely("case of "+key.Name) {
		return uniform.Pick(c.t, "case", strings.ToLower(value), strings.ToUpper(value))
	}
	return value
}

// items draws a list of some of the values.
func (c *configs) items(what string, values []string) string {
	n := rapid.IntRange(1, len(values)).Draw(c.t, what)
	return strings.Join(values[:n], uniform.Pick(c.t, "separator", ",", ",", ", "))
}

// path draws the path of a file on the brokers.
func (c *configs) path(what, extension string) string {
	return uniform.Pick(c.t, what, "/etc/kafka/link", "/etc/kafka/link", "/mnt/My Secrets/zürich#2", `C:\kafka\new\trust`) + extension
}

package validate

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/linkconfig"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// oneOf returns a hint that lists the valid values, after the one that v probably means.
func oneOf(v string, values []string) string {
	if near := nearest(v, values); near != "" {
		return "Use " + near + "; the valid values are " + list(values) + "."
	}
	return "Use " + list(values) + "."
}

// protocolHint returns the hint for an unknown security protocol. The nearest one may lose the encryption or the login.
func protocolHint(h *half, s *spec, v string) string {
	loginKey := s.side.name(kJAAS)
	login, _ := h.req.Value(loginKey) // its entry may not have been read yet
	switch near := nearest(v, s.key.Values); {
	case strings.HasSuffix(text.Squash(v), "PLAIN"):
		return "Use SASL_SSL if you mean the mechanism PLAIN. PLAINTEXT and SASL_PLAINTEXT don't encrypt the connection."
	case login != "" && (near == "SSL" || near == "PLAINTEXT"):
		return "Use SASL_SSL, because " + loginKey + " is set. " + near + " turns that login off."
	}
	return oneOf(v, s.key.Values)
}

// nearest returns the word that v probably means, empty if there is none: one that differs only in
// letter case and marks, an alias, or one of which v is the beginning or the other way round.
func nearest(v string, words []string) string {
	squashed := text.Squash(text.PlainLetters(strings.Trim(v, `"'`)))
	if squashed == "" {
		if v == "*" && slices.Contains(words, "ANY") {
			return "ANY"
		}
		return ""
	}
	for _, w := range words {
		if text.Squash(w) == squashed {
			return w
		}
	}
	if alias := aliases[squashed]; slices.Contains(words, alias) {
		return alias
	}
	for _, w := range words {
		s := text.Squash(w)
		if len(squashed) >= 4 && len(s) >= 4 && (strings.HasPrefix(s, squashed) || strings.HasPrefix(squashed, s)) {
			return w
		}
	}
	return ""
}

// aliases has other words for values, as [text.Squash] returns them.
var aliases = map[string]string{
	"TLS": "SSL", "MTLS": "SSL", "SSLSASL": "SASL_SSL", "SASLTLS": "SASL_SSL", "SASL": "SASL_SSL", "SASLPLAIN": "PLAIN", "NONE": "PLAINTEXT", "TCP": "PLAINTEXT",
	"KERBEROS": "GSSAPI", "SHA256": "SCRAM-SHA-256", "SHA512": "SCRAM-SHA-512", "OAUTH2": "OAUTHBEARER", "OIDC": "OAUTHBEARER", "BEARER": "OAUTHBEARER",
	"IAM": "AWS_MSK_IAM", "AWSIAM": "AWS_MSK_IAM", "MSKIAM": "AWS_MSK_IAM", "P12": "PKCS12", "PFX": "PKCS12",
	"EXACT": "LITERAL", "EQUALS": "LITERAL", "STARTSWITH": "PREFIXED", "ALLOW": "INCLUDE", "WHITELIST": "INCLUDE", "DENY": "EXCLUDE", "BLACKLIST": "EXCLUDE",
	"PERMIT": "ALLOW", "GRANT": "ALLOW", "FORBID": "DENY", "CONSUMERGROUP": "GROUP", "SRC": "SOURCE", "DST": "DESTINATION",
	// The Kubernetes operator uses the first, and one of its versions the second.
	"TRANSACTIONID": "TRANSACTIONAL_ID", "TRANSCATIONID": "TRANSACTIONAL_ID",
	"IN": "INBOUND", "OUT": "OUTBOUND", "BEGINNING": "earliest", "SMALLEST": "earliest", "END": "latest", "LARGEST": "latest",
}

// cure returns a hint for a value that can't be parsed: about the mistake in it if one is
// recognized, else the general hint.
func cure(s *spec, v, general string) string {
	other, ok := embeddedKey(v)
	switch {
	case v == "":
		return general + " To get the default, remove the config."
	case strings.HasPrefix(v, s.key.Name):
		return "Remove the key before the value. " + general
	case ok:
		return "Make " + other + " a separate entry, on its own line."
	case strings.Contains(v, " #") || strings.Contains(v, " //"):
		return "Remove the comment: it is part of the value. " + general
	case strings.HasSuffix(v, ",") || strings.HasSuffix(v, ";"):
		return "Remove the " + v[len(v)-1:] + " at the end. " + general
	}
	if hint := text.Disguise(v); hint != "" {
		return hint + " " + general
	}
	return general
}

func boolHint(v string) string {
	switch strings.ToLower(strings.Trim(v, `"'`+"`.,; =:")) {
	case "yes", "y", "on", "1", "t", "enabled", "enable", "ja", "si", "oui", "tru", "ture", "treu", "truee", "true":
		return "Use true."
	case "no", "n", "off", "0", "f", "disabled", "disable", "nein", "non", "fals", "flase", "falsch", "false":
		return "Use false."
	}
	return "Use true or false."
}

// units has the units that people add to a number, with their factors, by the last part of the key.
var units = map[string]map[string]float64{
	".ms":      {"ms": 1, "millis": 1, "s": 1e3, "sec": 1e3, "seconds": 1e3, "m": 60e3, "min": 60e3, "minutes": 60e3, "h": 3600e3, "hours": 3600e3, "d": 86400e3},
	".seconds": {"s": 1, "sec": 1, "seconds": 1, "m": 60, "min": 60, "minutes": 60, "h": 3600},
	".bytes":   {"b": 1, "bytes": 1, "k": 1 << 10, "kb": 1 << 10, "kib": 1 << 10, "m": 1 << 20, "mb": 1 << 20, "mib": 1 << 20, "g": 1 << 30, "gb": 1 << 30, "gib": 1 << 30},
}

// numberHint returns a hint for a value that is not a whole number of its key's type. It gives the number
// that was probably meant, if the key accepts it.
func numberHint(k *link.Key, v string) string {
	n, hadUnit, ok := meantNumber(k.Name, v)
	switch {
	case !ok:
		return "Use only digits."
	case !accepts(k, n):
		return "Use a whole number " + validRange(k) + "."
	case hadUnit:
		return "Use " + number(n) + ", without a unit."
	}
	return "Use " + number(n) + "."
}

// thousands matches a number with commas between groups of three digits. Other commas may be decimal ones.
var thousands = regexp.MustCompile(`^[-+]?\d{1,3}(,\d{3})+(\D|$)`)

// withoutSeparators removes what people put between the digits of a number, except commas.
var withoutSeparators = strings.NewReplacer("_", "", " ", "", "'", "", "\u00a0", "")

// meantNumber reads a whole number with separators, a unit or an exponent.
func meantNumber(key, v string) (n float64, hadUnit, ok bool) {
	plain := withoutSeparators.Replace(strings.ToLower(strings.Trim(v, `"',`)))
	if thousands.MatchString(plain) {
		plain = strings.ReplaceAll(plain, ",", "")
	}
	digits := strings.TrimRight(plain, "abcdefghijklmnopqrstuvwxyz")
	unit := plain[len(digits):]

	n, err := strconv.ParseFloat(digits, 64)
	// 1e3 and 5000.0 are whole numbers. 5.000 can mean 5 or 5000.
	ambiguous := strings.Contains(digits, ".") && !strings.HasSuffix(digits, ".0") && !strings.HasSuffix(digits, ".")
	if err != nil || n != math.Trunc(n) || ambiguous || strings.HasPrefix(digits, "0x") {
		return 0, false, false
	}
	if unit == "" || unit == "l" { // as in Java's 5000L
		return n, false, true
	}
	factor := units[key[max(strings.LastIndexByte(key, '.'), 0):]][unit]
	return n * factor, true, factor > 0
}

// accepts reports whether a number has the type of a key and is within its bounds.
func accepts(k *link.Key, n float64) bool {
	const exact = 1 << 53 // greater numbers were rounded
	_, ok := linkconfig.Number(k.Type, number(n))
	return ok && math.Abs(n) < exact && linkconfig.InBounds(k, n)
}

// validRange returns the numbers that a key accepts, such as "between 1000 and 2147483647".
func validRange(k *link.Key) string {
	greatest := int64(math.MaxInt64)
	if bits := linkconfig.Bits(k.Type); bits > 0 {
		greatest >>= 64 - bits
	}

	low, high := strconv.FormatInt(-greatest-1, 10), strconv.FormatInt(greatest, 10)
	if k.Bounds.HasMin {
		low = number(k.Bounds.Min)
	}
	if k.Bounds.HasMax {
		high = number(k.Bounds.Max)
	}
	return "between " + low + " and " + high
}

// unitHint returns a sentence about the unit that the name of a key ends with.
func unitHint(key string) string {
	switch {
	case strings.HasSuffix(key, ".ms"):
		return " The unit is milliseconds."
	case strings.HasSuffix(key, ".bytes"):
		return " The unit is bytes."
	case strings.HasSuffix(key, ".seconds"):
		return " The unit is seconds."
	}
	return ""
}

// decimalHint is like [numberHint] for a key of type double.
func decimalHint(k *link.Key, v string) string {
	digits, percent := strings.CutSuffix(v, "%")
	n, err := strconv.ParseFloat(strings.Replace(text.Trim(digits), ",", ".", 1), 64)
	if percent {
		n /= 100
	}

	switch {
	case err != nil || strings.HasSuffix(v, ","):
		return "Use a number such as " + cmp.Or(k.Default, "0.8") + "."
	case !accepts(k, n):
		return "Use a number " + validRange(k) + "."
	}
	return "Use " + number(n) + "."
}

// listHint returns a hint for an unknown item of a list, or for an unknown string.
func listHint(k *link.Key, item string) string {
	if k.Type == link.TypeList && strings.ContainsAny(item, "; |") {
		return "Use commas between the items, and nothing else."
	}
	return oneOf(item, k.Values)
}

func number(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

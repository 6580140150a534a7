package validate

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// oneOf returns a hint that lists the valid values, after the one that v probably means.
func oneOf(v string, values []string) string {
	if near := nearest(v, values); near != "" {
		return "Use " + near + "; the valid values are " + list(values) + "."
	}
	return "Use " + list(values) + "."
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

func numberHint(key, v string) string {
	plain := strings.NewReplacer("_", "", " ", "", "'", "", ",", "", "\u00a0", "").Replace(strings.ToLower(strings.Trim(v, `"'`)))
	end := len(strings.TrimRight(plain, "abcdefghijklmnopqrstuvwxyz"))
	digits, unit := plain[:end], plain[end:]
	if strings.Trim(v, "0123456789-+") == "" {
		return "Use a number that is nearer to zero."
	}
	if _, err := strconv.ParseInt(digits, 10, 64); err == nil && unit != "" {
		if factor := units[key[max(strings.LastIndexByte(key, '.'), 0):]][unit]; factor > 0 {
			n, _ := strconv.ParseFloat(digits, 64)
			return "Use " + number(n*factor) + ", without a unit."
		}
		if unit == "l" {
			return "Use " + digits + "."
		}
		return "Use only digits."
	}
	// 1e3 and 5000.0 are whole numbers. 5.000 can mean 5 or 5000.
	if f, err := strconv.ParseFloat(plain, 64); err == nil && f == math.Trunc(f) && math.Abs(f) < 1e15 && (!strings.Contains(plain, ".") || strings.HasSuffix(plain, ".0") || strings.HasSuffix(plain, ".")) && !strings.HasPrefix(plain, "0x") {
		return "Use " + number(f) + "."
	}
	return "Use only digits."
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

func decimalHint(v string) string {
	if percent, ok := strings.CutSuffix(v, "%"); ok {
		if f, err := strconv.ParseFloat(text.Trim(percent), 64); err == nil {
			return "Use " + number(f/100) + "."
		}
	}
	if whole, part, ok := strings.Cut(v, ","); ok && part != "" && strings.Trim(whole+part, "0123456789") == "" {
		return "Use " + whole + "." + part + "."
	}
	return "Use a number such as 0.8."
}

// listHint returns a hint for an unknown item of a list, or for an unknown string.
func listHint(k *link.Key, item string) string {
	if k.Type == link.TypeList && strings.ContainsAny(item, "; |") {
		return "Use commas between the items, and nothing else."
	}
	return oneOf(item, k.Values)
}

func number(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

package userinfo

import (
	"slices"
	"strings"
)

// Redacted is printed in the place of a secret.
const Redacted = "[redacted]"

// secretEndings are the ends of the names whose values are secrets. A dot stands for one of [joiners], or none.
var secretEndings = []string{
	"password", "passwd", "passphrase", "pwd", "secret", "token", "credential", "credentials", "assertion",
	"api.key", "secret.key", "access.key", "private.key", "keystore.key", "user.info", "jaas.config",
}

// joiners stand between the words of a name.
const joiners = "._-"

// SecretNamePattern returns a regular expression for the names of secrets in small letters, such as password,
// client_secret or ssl.keystore.key.
func SecretNamePattern() string {
	return `[\w.-]*(?:` + strings.ReplaceAll(strings.Join(secretEndings, "|"), ".", "["+joiners+"]?") + `)`
}

// endsInSecretName reports whether a text ends in the name of a secret, in any letter case.
func endsInSecretName(text string) bool {
	return slices.ContainsFunc(secretEndings, func(ending string) bool {
		rest := text
		for _, c := range slices.Backward([]byte(ending)) {
			switch last := len(rest) - 1; {
			case last < 0:
				return false
			case c == '.' && strings.IndexByte(joiners, rest[last]) < 0:
			case c == '.', rest[last]|0x20 == c:
				rest = rest[:last]
			default:
				return false
			}
		}
		return true
	})
}

// NamesSecret reports whether a value has a private key, or gives a value to the name of a secret, as in
// "password=…" or "token: …". That happens in the query of an address, and if a line ran into the value.
func NamesSecret(value string) bool {
	if strings.Contains(value, "PRIVATE KEY-----") {
		return true
	}
	for i := range len(value) {
		if value[i] != '=' && value[i] != ':' {
			continue
		}
		name := strings.TrimRight(value[:i], " \t\\\"'")
		isPort := value[i] == ':' && len(name) == i && !strings.HasPrefix(value[i+1:], " ") // or a part of a reference
		if !isPort && endsInSecretName(name) {
			return true
		}
	}
	return false
}

// secretKeys are the ends of the keys whose values are secrets. No host and no topic has such a name.
var secretKeys = []string{
	"ssl.key.password", "ssl.keystore.password", "ssl.truststore.password", "ssl.keystore.key", "sasl.jaas.config",
	"basic.auth.user.info", "client.secret",
}

// MayHoldSecret is [NamesSecret] for what is printed. It also finds a line that ran into the value, and whose key is
// followed by only a colon or a blank, as properties files allow.
func MayHoldSecret(value string) bool {
	return NamesSecret(value) || slices.ContainsFunc(secretKeys, func(key string) bool { return hasSetting(value, key) })
}

// hasSetting reports whether a value has a key with a colon or a blank after it, other than as the name of a file.
func hasSetting(value, key string) bool {
	for {
		before, after, found := strings.Cut(value, key)
		if !found || after == "" {
			return false
		}
		if strings.IndexByte(": \t", after[0]) >= 0 && !strings.HasSuffix(before, "/") {
			return true
		}
		value = after
	}
}

// Conceal returns the value of a config whose key is not sensitive as it may be printed: [Redacted] if it
// may hold a secret, and otherwise as [HideAddresses] does. Everything that prints such values calls it.
func Conceal(value string) string {
	if MayHoldSecret(value) {
		return Redacted
	}
	return HideAddresses(value)
}

// HideAddresses returns a text without the logins of its addresses, and without the values in their parameters,
// queries and fragments: no list knows all names under which servers accept secrets there.
func HideAddresses(text string) string {
	if !strings.ContainsAny(text, "@?#;") {
		return text
	}
	return rewrite(text, hideAddress)
}

// hideAddress is [HideAddresses] for one of the [parts] of a text.
func hideAddress(part string) string {
	start, end, hasLogin := login(part)
	if !hasLogin {
		return hideQuery(part, false)
	}
	if strings.ContainsAny(part[:end], "?#;") { // the @ may be within a query, which then goes on after it
		return hideQuery(part[:start]+Redacted, false)
	}
	return part[:start] + Redacted + hideQuery(part[end:], true)
}

// hideQuery hides the values from the parameters, the query or the fragment of the first address on. An address
// without a scheme is recognised by "?name=". It does not end at a space, which a template can have.
func hideQuery(text string, inAddress bool) string {
	end := len(strings.TrimRight(text, " \t\r\n'\""))
	for i := range end {
		switch text[i] {
		case ':':
			inAddress = inAddress || strings.HasPrefix(text[i:], afterScheme)
		case '?', '#', ';':
			if inAddress || text[i] == '?' && parameterName(text[i+1:]) != "" {
				return text[:i+1] + hideParameters(text[i+1:end]) + text[end:]
			}
		}
	}
	return text
}

// hideParameters keeps only the names of parameters, and the signs between them.
func hideParameters(query string) string {
	var b strings.Builder
	for query != "" {
		end := strings.IndexAny(query, "&;#")
		if end < 0 {
			end = len(query)
		}
		if end > 0 {
			b.WriteString(parameterName(query[:end]) + Redacted)
		}
		next := min(end+1, len(query))
		b.WriteString(query[end:next])
		query = query[next:]
	}
	return b.String()
}

// parameterName returns the name that a parameter begins with and its "=", if a value follows. The padding of
// Base64 does not make a name of what is before it.
func parameterName(parameter string) string {
	rest := strings.TrimLeft(parameter, nameLetters+"%")
	if len(rest) == len(parameter) || len(rest) < 2 || rest[0] != '=' || rest[1] == '=' {
		return ""
	}
	return parameter[:len(parameter)-len(rest)+1]
}

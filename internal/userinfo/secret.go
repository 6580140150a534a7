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

// Conceal returns the value of a config whose key is not sensitive as it may be printed: [Redacted] if it
// names a secret, and otherwise as [HideAddresses] does. Everything that prints such values calls it.
func Conceal(value string) string {
	if NamesSecret(value) {
		return Redacted
	}
	return HideAddresses(value)
}

// HideAddresses returns a text without the logins of its addresses, and without the values in their parameters,
// queries and fragments: no list knows all names under which servers accept secrets there.
func HideAddresses(text string) string {
	for start, end := range all(text) {
		if strings.ContainsAny(text[start:end], "?#;") { // the @ may be within a query, which then goes on after it
			text = text[:start] + Redacted
			break
		}
	}

	text = Hide(text)
	if !strings.ContainsAny(text, "?#;") {
		return text
	}

	parts := strings.Split(text, `"`) // an address in JSON ends there
	for i, part := range parts {
		start := queryStart(part)
		if end := len(strings.TrimRight(part, " \t\r\n'")); start >= 0 && start < end {
			parts[i] = part[:start] + hideParameters(part[start:end]) + part[end:]
		}
	}
	return strings.Join(parts, `"`)
}

// queryStart returns where the parameters, the query or the fragment of the first address that has one begin,
// or -1. An address without a scheme is recognised by "?name=".
func queryStart(text string) int {
	inAddress := false
	for i := range len(text) {
		switch text[i] {
		case ' ', '\t', '\r', '\n', '\'':
			inAddress = false
		case ':':
			inAddress = inAddress || strings.HasPrefix(text[i:], "://")
		case '?', '#', ';':
			if inAddress || text[i] == '?' && parameterName(text[i+1:]) != "" {
				return i + 1
			}
		}
	}
	return -1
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
	rest := strings.TrimLeft(parameter, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789%"+joiners)
	if len(rest) == len(parameter) || len(rest) < 2 || rest[0] != '=' || rest[1] == '=' {
		return ""
	}
	return parameter[:len(parameter)-len(rest)+1]
}

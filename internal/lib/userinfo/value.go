package userinfo

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// This file decides whether the value of a config whose key is not sensitive has a secret. Printing may hide more, because
// that loses nothing. A value that has a secret is missing from listings and exports, so a harmless one must not count.

// secretParameters are the names of secrets in a query, beside those of [secretEndings].
var secretParameters = []string{
	"auth", "authorization", "code", "jwt", "key", "pass", "sig", "signature", "subscription-key", "x-amz-signature", "x-goog-signature",
}

// HasSecret reports whether the value of a key names a secret, as [NamesSecret] does, or has one in a URL.
func HasSecret(key, value string) bool {
	return NamesSecret(value) || len(SecretsInURLs(key, value)) > 0
}

// SecretsInURLs returns the logins of the URLs in the value of a key, and the values of their parameters that are named
// like secrets. An @ in a path or a query is no login. Only the value of a key for addresses needs no scheme.
func SecretsInURLs(key, value string) (secrets []string) {
	if !strings.ContainsAny(value, "@=") {
		return nil
	}
	if isForAddresses(key) && !hasScheme(value) {
		value = afterScheme + value
	}

	for from, to := range parts(value) {
		for _, address := range strings.Split(value[from:to], afterScheme)[1:] {
			if login := loginAtStart(address); login != "" {
				secrets = append(secrets, login)
			}
			secrets = append(secrets, secretsInQuery(address)...)
		}
	}
	return secrets
}

func isForAddresses(key string) bool {
	return strings.HasSuffix(key, ".url") || strings.HasSuffix(key, "bootstrap.servers")
}

// hasScheme reports whether a value begins with a scheme. The URL of a file may have only one slash.
func hasScheme(value string) bool {
	scheme, rest, _ := strings.Cut(strings.TrimSpace(value), ":")
	return strings.HasPrefix(rest, "//") && !strings.ContainsAny(scheme, "@/?") || strings.EqualFold(scheme, "file")
}

// loginAtStart returns the login with which an address begins after its scheme, or "".
func loginAtStart(address string) string {
	authority := address
	if end := strings.IndexAny(address, "/?#"); end >= 0 {
		authority = address[:end]
	}
	if at := strings.LastIndexByte(authority, '@'); at >= 0 {
		return authority[:at]
	}

	// A password may have a character that ends the authority. Its beginning then stands in the place of a port.
	_, port, hasPort := strings.Cut(authority[strings.LastIndexByte(authority, ']')+1:], ":")
	if _, err := strconv.ParseUint(port, 10, 16); !hasPort || err == nil {
		return ""
	}
	return address[:max(strings.IndexByte(address, '@'), 0)]
}

// secretsInQuery returns the values of the parameters of an address that are named like secrets.
func secretsInQuery(address string) (secrets []string) {
	start := strings.IndexAny(address, "?#;")
	if start < 0 {
		return nil
	}

	for parameter := range strings.FieldsFuncSeq(address[start:], func(r rune) bool { return strings.ContainsRune("?#;&", r) }) {
		name, value, _ := strings.Cut(parameter, "=")
		if decoded, err := url.QueryUnescape(name); err == nil {
			name = decoded
		}
		if value != "" && (endsInSecretName(name) || slices.Contains(secretParameters, strings.ToLower(name))) {
			secrets = append(secrets, value)
		}
	}
	return secrets
}

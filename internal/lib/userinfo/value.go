package userinfo

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// This file decides whether the value of a config whose key is not sensitive has a secret. Printing may hide more, because
// that loses nothing. A value that has a secret is missing from listings and exports, so a harmless one counts only if
// it can't be told from one with a password.

// secretParameters are the names of secrets in a query, beside those of [secretEndings] and [authMethods].
var secretParameters = []string{
	"code", "jwt", "key", "pass", "sig", "signature", "subscription-key", "x-amz-signature", "x-goog-signature",
}

// authMethods are the values of the parameters auth and authorization that only say how to log in.
var authMethods = []string{
	"anonymous", "basic", "bearer", "client_secret_basic", "client_secret_jwt", "client_secret_post", "digest", "iam", "jwt", "kerberos",
	"mtls", "negotiate", "none", "ntlm", "oauth", "oauth2", "oidc", "private_key_jwt", "saml", "token",
}

// HasSecret reports whether the value of a key names a secret, as [NamesSecret] does, or has one in a URL.
func HasSecret(key, value string) bool {
	return NamesSecret(value) || len(SecretsInURLs(key, value)) > 0
}

// SecretsInURLs returns the logins of the URLs in the value of a key, and the values of their parameters that are named
// like secrets. Only the value of a key for addresses needs no scheme.
func SecretsInURLs(key, value string) (secrets []string) {
	if !strings.ContainsAny(value, "@=") {
		return nil
	}
	if isForAddresses(key) && !hasScheme(value) {
		value = afterScheme + value
	}

	isFilter := isJSON(value)
	for from, to := range parts(value) {
		_, addresses, _ := strings.Cut(value[from:to], afterScheme)
		secrets = append(secrets, logins(addresses, isFilter)...)
		secrets = append(secrets, secretsInQuery(addresses)...)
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

// logins returns the logins in a text that follows a scheme, and may have further addresses.
//
// A password may have an unescaped @, or a character that ends the authority, such as a slash. So after an authority
// that [mayBeginPassword], a login may end at the first @ or at the last one, and both are returned. After any other
// authority, an @ belongs to the path or the query.
func logins(addresses string, isFilter bool) (found []string) {
	last := strings.LastIndexByte(addresses, '@')
	start, earliest := 0, len(addresses)
	for address := range strings.SplitAfterSeq(addresses, afterScheme) {
		authority := address
		if end := strings.IndexAny(address, "/?#"); end >= 0 {
			authority = address[:end]
		}

		at := strings.LastIndexByte(authority, '@')
		if mayBeginPassword(authority, isFilter) {
			earliest = min(earliest, start)
			if at < 0 {
				at = strings.IndexByte(address, '@')
			}
		}
		if at > 0 {
			found = append(found, address[:at])
			if start+at == last {
				return found
			}
		}
		start += len(address)
	}

	if earliest < last {
		found = append(found, addresses[earliest:last])
	}
	return found
}

// mayBeginPassword reports whether the text after a colon of an authority may be the beginning of a password. A port may:
// nothing tells https://bob:77/pw@host from https://idp:8443/users/a@b. The exceptions are the port of an IPv6 address,
// and a port in a filter, where a URL is the name of a principal and can't be written with %40.
func mayBeginPassword(authority string, isFilter bool) bool {
	isIPv6 := strings.HasPrefix(authority, "[")
	if isIPv6 {
		authority = authority[strings.IndexByte(authority, ']')+1:]
	}

	_, port, hasColon := strings.Cut(authority, ":")
	_, err := strconv.ParseUint(port, 10, 16)
	isPort := err == nil && (isIPv6 || isFilter)
	return hasColon && !isPort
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
		if isSecretParameter(strings.ToLower(name), strings.ToLower(value)) {
			secrets = append(secrets, value)
		}
	}
	return secrets
}

// isSecretParameter reports whether a parameter has a secret. Its name and its value are in small letters.
func isSecretParameter(name, value string) bool {
	switch {
	case value == "", value == "true", value == "false":
		return false
	case name == "auth", name == "authorization":
		return !slices.Contains(authMethods, value)
	}
	return endsInSecretName(name) || slices.Contains(secretParameters, name)
}

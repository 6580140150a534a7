package addr

import (
	"net/netip"
	"strconv"
	"strings"
	"unicode"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// Protocol returns the protocol of a URL in lower case, empty if Java's class URL rejects the
// text. That class accepts more than a browser: "https:a" is a URL to it.
func Protocol(v string) string {
	v = text.Trim(v)
	if len(v) >= 4 && strings.EqualFold(v[:4], "url:") {
		v = v[4:]
	}
	name, rest, ok := strings.Cut(v, ":")
	for i, r := range name {
		if !unicode.IsLetter(r) && (i == 0 || !unicode.IsDigit(r) && r != '.' && r != '+' && r != '-') {
			return ""
		}
	}
	if rest, _, _ = strings.Cut(rest, "#"); !ok || name == "" || !validAuthority(rest) {
		return ""
	}
	return strings.ToLower(name)
}

// validAuthority reports whether the host and port after "//" can be read, if there are any.
func validAuthority(rest string) bool {
	rest, _, _ = strings.Cut(rest, "?")
	rest, ok := strings.CutPrefix(rest, "//")
	if !ok || strings.HasPrefix(rest, "//") {
		return true
	}
	host, _, _ := strings.Cut(rest, "/")
	if strings.Count(host, "@") > 1 {
		return true // it is then read as a URL without a host
	}
	host = host[strings.IndexByte(host, '@')+1:]
	port := ""
	if strings.HasPrefix(host, "[") {
		address, after, closed := strings.Cut(host[1:], "]")
		if ip, err := netip.ParseAddr(address); !closed || err != nil || !ip.Is6() || after != "" && after[0] != ':' {
			return false
		}
		port = strings.TrimPrefix(after, ":")
	} else {
		_, port, _ = strings.Cut(host, ":")
	}
	n, err := strconv.ParseInt(text.PlainDigits(port), 10, 32)
	return port == "" || err == nil && n >= -1
}

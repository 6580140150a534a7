package addr

import (
	"regexp"
	"strings"
)

// nearPort matches a port, also with a typo, as in 9O92, and portEnd what can follow it.
const (
	nearPort = `(?:[-+]?\d{1,5}|\d[\dOoIl]{2,4}|\d{2,4}[^\d:]\d{0,2}|\d?[^\d:]\d{2,4})`
	portEnd  = `(?:$|[\s/;|\\\]"'])`
)

// addressColons matches the colons that an address can have, even a wrong one.
var addressColons = regexp.MustCompile(strings.Join([]string{
	`://`,
	`(?i:SSL|PLAINTEXT):(?://)?`,
	`(?:[[:xdigit:]]{1,4}:){0,6}[[:xdigit:]]{0,4}::[[:xdigit:]:]*`, // IPv6
	`(?:[[:xdigit:]]{1,4}:){7,8}`,
	`(?:: *` + nearPort + `)+` + portEnd,
	`\.[\w-]+:\d{6}` + portEnd,  // without a domain, such a number is more likely a password
	`:(?:\$\{|\{\{|<|["'\]]*$)`, // a variable, or no port
}, "|"))

// MayBeLogin reports whether an item may be user:password: one of its colons is followed by something that resembles
// no port.
func MayBeLogin(item string) bool {
	if _, host, _, ok := split(item); ok && !strings.Contains(host, ":") {
		return false
	}
	return strings.Contains(item, ":") && strings.Contains(addressColons.ReplaceAllString(item, " "), ":")
}

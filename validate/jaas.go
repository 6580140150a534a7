package validate

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate/internal/jaas"
)

var (
	ruleJAASEmpty = &Rule{
		Code: "jaas-empty", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE JaasConfig.java",
		Title:   "The JAAS value is empty.",
		Why:     "Kafka rejects it, because it names no login module.",
		Cure:    "Set a login module, or remove the config.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", "sasl.jaas.config="),
	}
	ruleJAASMalformed = &Rule{
		Code: "jaas-malformed", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE JaasConfig.java",
		Title:   "The JAAS value can't be parsed.",
		Why:     "Kafka rejects it.",
		Cure:    `Use the form org.apache.kafka.common.security.plain.PlainLoginModule required username="KEY" password="SECRET"; on one line.`,
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="wonder"`),
	}
	ruleJAASTwo = &Rule{
		Code: "jaas-two-modules", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE JaasContext.java",
		Title:   "The JAAS value has more than one login module.",
		Why:     "Kafka accepts exactly one.",
		Cure:    "Remove all modules except that of the mechanism.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="wonder"; org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="wonder";`),
	}
	ruleJAASJndi = &Rule{
		Code: "jaas-jndi", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE JaasUtils.java",
		Title:   "The JAAS value names JndiLoginModule.",
		Why:     "Kafka rejects it by default.",
		Cure:    "Replace it with the login module of the mechanism.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", "sasl.jaas.config=com.sun.security.auth.module.JndiLoginModule required;"),
	}
	ruleJAASLdap = &Rule{
		Code: "jaas-ldap", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE JaasUtils.java; KBROKER",
		Title:   "The JAAS value names LdapLoginModule.",
		Why:     "Newer releases of Kafka reject it by default.",
		Cure:    "Replace it with the login module of the mechanism.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", "sasl.jaas.config=com.sun.security.auth.module.LdapLoginModule required;"),
	}
	ruleJAASUnquoted = &Rule{
		Code: "jaas-unquoted", Severity: SeverityWarning, Confidence: link.Documented, Source: "APACHE JaasConfig.java",
		Title:   "A credential in the JAAS value has no quotes.",
		Why:     "Characters such as / and +, which secrets often contain, then break the value.",
		Cure:    "Add double quotes around the credential.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password=$PASSWORD;`),
	}
	ruleJAASBackslash = &Rule{
		Code: "jaas-backslash", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE JaasConfig.java; KRUN",
		Title:   "A quoted JAAS value contains a backslash.",
		Why:     "It starts an escape sequence, so the secret changes.",
		Cure:    "Use two backslashes for one.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="won\der";`),
	}
	ruleJAASBlanks = &Rule{
		Code: "jaas-blanks", Severity: SeverityWarning, Confidence: link.Inferred, Source: "APACHE JaasConfig.java",
		Title:   "A user name or password has whitespace at its ends, inside the quotes.",
		Why:     "The whitespace is part of the credential; it was probably copied by mistake.",
		Cure:    "Remove the whitespace.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="wonder ";`),
	}
	ruleJAASTwice = &Rule{
		Code: "jaas-option-twice", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE JaasConfig.java; KRUN",
		Title:   "The login module has the same option twice.",
		Why:     "Kafka uses the last one.",
		Cure:    "Remove one of them.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="wonder" password="land";`),
	}
	ruleJAASSwapped = &Rule{
		Code: "jaas-key-and-secret-swapped", Severity: SeverityWarning, Confidence: link.Inferred, Source: "TF 556-690",
		Title:   "The password looks like an API key, and the user name like its secret.",
		Why:     "The login fails if they are swapped.",
		Cure:    "Use the API key as username and the secret as password.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="wonderwonderwonderwonderwonderwonderwonder" password="ABCDEFGHIJ234567";`),
	}
	ruleJAASJoined = &Rule{
		Code: "jaas-key-and-secret-joined", Severity: SeverityWarning, Confidence: link.Inferred, Source: "TF 556-690",
		Title:   "The user name contains an API key and its secret.",
		Why:     "The login fails; some tools print the two as key:secret.",
		Cure:    "Use the part before the colon as username and the part after it as password.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="ABCDEFGHIJ234567:wonder" password="wonder";`),
	}
)

// The login modules that Apache Kafka rejects by default.
const (
	jndiModule = "com.sun.security.auth.module.JndiLoginModule"
	ldapModule = "com.sun.security.auth.module.LdapLoginModule"
)

// checkJAAS checks the JAAS value of entry i and reads it into the logins of h.
func checkJAAS(r *report, h *half, i int, s *spec, v string) {
	e := &h.req.Configs[i]
	l, idle := &h.logins[s.side], h.ignoresLogin(s.side)
	l.OK = false
	for _, name := range []string{e.Name, keyNames[kJAAS]} { // people copy local logins with the second
		if rest, ok := afterKey(v, name); ok {
			// A template is not sent as it is. The API's own examples have such values.
			rule, template := ruleJAASMalformed, text.Templated(rest)
			if idle || template {
				rule = ruleRepeatsKey
			}
			r.add(rule, valueOf(e), "the value of "+e.Name+" begins with the key "+name, "Remove "+name+"= from the value.")
			v, idle = rest, idle || !template // one error is enough
			break
		}
	}
	switch {
	case v == "":
		// Without a protocol, the default is PLAINTEXT, which needs no login.
		if !idle && (h.partial || h.spelled[s.side] != "") {
			r.add(ruleJAASEmpty, valueOf(e), e.Name+" is empty: it names no login module")
		}
		return
	case text.QuotedWhole(v):
		addQuoted(r, e)
		return
	}
	fault, key := jaas.Parse(v, l)
	failed := text.IsFailedTemplate(v)
	if fault != jaas.Fine && !failed {
		whole := (text.IsStandIn(v) && jaas.ModuleOf[v] == "") || text.Wholly(v)
		if whole && r.mayReplace(v) {
			return
		}
		if filled, changed := fillIn(v); changed && !whole {
			fault, key = jaas.Parse(filled, l)
			inQuotes := text.Quoted(v) && strings.HasSuffix(v[:len(v)-1], ";") // which turns the quotes of the options inside out
			if fault != jaas.Fine && bareFiller(filled) && !inQuotes {
				return
			}
		}
	}
	switch {
	case fault == jaas.Fine && l.Module == jndiModule && !idle:
		r.add(ruleJAASJndi, valueOf(e), e.Name+" names JndiLoginModule, which Kafka rejects")
	case fault == jaas.Fine && l.Module == ldapModule && !idle:
		r.add(ruleJAASLdap, valueOf(e), e.Name+" names LdapLoginModule, which newer releases of Kafka reject")
	case fault == jaas.Fine && failed:
		oddCharacters(r, e, v)
	case fault == jaas.Fine:
		checkOptions(r, e, l)
	case idle:
	case fault == jaas.TwoEntries:
		r.add(ruleJAASTwo, valueOf(e), e.Name+" has more than one login module, but must have exactly one")
	default:
		hint := jaasHint(v, fault)
		if next := i + 1; fault == jaas.NoSemicolon && next < len(h.req.Configs) && slices.Contains(loginOptions, h.req.Configs[next].Name) {
			hint = "End every line except the last with a backslash: the value continues on the next line."
		}
		r.add(ruleJAASMalformed, valueOf(e), e.Name+" can't be parsed: "+faultText(fault, key), hint)
	}
}

func faultText(fault jaas.Fault, key string) string {
	switch fault {
	case jaas.NoModule:
		return "it does not begin with a login module"
	case jaas.NoFlag, jaas.FlagMissing:
		return "the login module is not followed by a control flag"
	case jaas.BadFlag:
		return "what follows the login module is not a control flag"
	case jaas.NoValue:
		return optionText(key) + " has no value that can be read"
	case jaas.NoSemicolon:
		return "it does not end with a semicolon"
	case jaas.TwoEntries:
		return "it has more than one login module"
	default:
		return "it names no login module"
	}
}

// loginOptions has the options of login modules. The first four are credentials, which can contain any
// characters.
var loginOptions = []string{
	"username", "password", "clientId", "clientSecret", "scope", "principal", "keyTab", "useKeyTab", "storeKey", "useTicketCache",
	"serviceName", "tokenauth", "metadataServerUrls", "extension_logicalCluster", "extension_identityPoolId",
}

func isCredential(option string) bool { return slices.Contains(loginOptions[:4], option) }

// optionText returns an option for a message. It hides unknown names, which may be a part of a secret.
func optionText(key string) string {
	if slices.Contains(loginOptions, key) {
		return "the option " + key
	}
	return "an option"
}

func jaasHint(v string, fault jaas.Fault) string {
	if other, ok := embeddedKey(v); ok {
		return "Make " + other + " a separate entry: it is part of this value."
	}
	if hint := text.Disguise(v); hint != "" {
		return hint
	}
	switch {
	case strings.Contains(v, "; #"):
		return "Remove the comment after the semicolon: it is part of the value."
	case strings.Contains(v, "{"):
		return "Use only the text between the braces of the JAAS file, on one line."
	case looksLikePath(v) || strings.HasSuffix(v, ".conf"):
		return "Replace the path with the login module from that file, on one line."
	case jaas.KeyAndSecret(v):
		return `Use org.apache.kafka.common.security.plain.PlainLoginModule required username="KEY" password="SECRET"; with the part before the colon as KEY and the part after it as SECRET.`
	case strings.Contains(v, `\`) && fault == jaas.NoValue:
		return "Remove the backslash, and put everything on one line."
	case fault == jaas.NoSemicolon && strings.HasSuffix(v, ";"):
		return "Add the missing quote, and put all values in double quotes: a / outside quotes begins a comment."
	case fault == jaas.NoSemicolon:
		return "Add a semicolon at the end."
	case fault == jaas.NoValue:
		return `Put the values in double quotes: username="…" password="…", with spaces between them and one semicolon at the end.`
	case fault == jaas.NoFlag, fault == jaas.FlagMissing, fault == jaas.BadFlag:
		return "Add required after the login module, and one semicolon at the end."
	}
	return ruleJAASMalformed.Cure
}

// filler replaces placeholders before a value is parsed.
const filler = "PLACEHOLDER__"

// fillIn replaces all placeholders.
func fillIn(v string) (string, bool) {
	var b strings.Builder
	from := 0
	for {
		start, end, ok := text.Placeholder(v, from)
		if !ok {
			break
		}
		b.WriteString(v[from:start])
		b.WriteString(filler)
		from = end
	}
	b.WriteString(v[from:])
	return b.String(), from > 0
}

// bareFiller reports whether a placeholder can stand for more than a value, because it is neither in
// quotes nor after an equals sign.
func bareFiller(v string) bool {
	t := jaas.Tokens{Text: v}
	before := jaas.TokenEnd
	for t.Next(); t.Kind != jaas.TokenEnd; t.Next() {
		if t.Kind == jaas.TokenWord && before != '=' && strings.Contains(t.Value, filler) {
			return true
		}
		before = t.Kind
	}
	return false
}

// checkOptions checks the options of a login.
func checkOptions(r *report, e *link.Config, l *jaas.Login) {
	var bare, escaped string
	for i := range l.Count {
		switch o := l.Option(i); {
		case o.Bare && text.Curly(o.Value):
			r.add(ruleCurly, valueOf(e), "in "+e.Name+", the value of "+optionText(o.Key)+" is in typographic quotes, which are read as part of it", `Replace them with plain quotes (").`)
			return
		case o.Bare && (isCredential(o.Key) || text.Templated(o.Value) || strings.Contains(o.Value, filler)):
			bare = o.Key
		case !o.Bare && !o.Plain && badEscape(o.Value):
			escaped = o.Key
		case checkOption(r, e, o):
			return
		}
	}
	if bare != "" {
		r.add(ruleJAASUnquoted, valueOf(e), "in "+e.Name+", the value of "+optionText(bare)+" has no quotes: the characters / + = and : break the value")
	}
	if escaped != "" {
		r.add(ruleJAASBackslash, valueOf(e), "in "+e.Name+", the value of "+optionText(escaped)+" contains a backslash, which starts an escape sequence")
	}
	if key := givenTwice(l); key != "" {
		r.add(ruleJAASTwice, valueOf(e), e.Name+" has "+optionText(key)+" more than once; Kafka uses the last one")
	}
	if !strings.HasSuffix(l.Module, jaas.PlainModule) {
		return
	}
	const shortSecret = 40
	user := l.Value("username")
	if len(user) >= shortSecret && jaas.IsCloudKey(l.Value("password")) && text.OneWord(user) && !text.Templated(user) {
		r.add(ruleJAASSwapped, valueOf(e), e.Name+" seems to have the API key as password and its secret as username")
	} else if jaas.KeyAndSecret(user) {
		r.add(ruleJAASJoined, valueOf(e), e.Name+" seems to have an API key and its secret in username, with a colon between them")
	}
}

// checkOption reports characters and words that a value contains only by mistake.
func checkOption(r *report, e *link.Config, o *jaas.Option) bool {
	rule, what := ruleJAASBlanks, " has whitespace at its ends, which is part of the credential"
	switch {
	case !o.Plain && hasInvisible(o.Value):
		rule, what = ruleInvisible, " contains an invisible character"
	case !o.Plain && text.HTMLEscaped(o.Value):
		rule, what = ruleEscapedValue, " is escaped for HTML"
	case text.IsNullWord(o.Value) && isCredential(o.Key):
		rule, what = ruleNullWord, " is a word such as null, which Kafka uses literally"
	case !o.Bare && hasSecondQuotes(o):
		rule, what = ruleQuotedValue, " is in a second pair of quotes, which are read as part of it"
	case text.Trim(o.Value) == o.Value || !isCredential(o.Key):
		return false
	}
	r.add(rule, valueOf(e), "in "+e.Name+", the value of "+optionText(o.Key)+what)
	return true
}

func hasSecondQuotes(o *jaas.Option) bool {
	if o.Plain {
		return wrapped(o.Value)
	}
	return secretInQuotes(unescape(o.Value))
}

// givenTwice returns the first option that is set more than once, empty if there is none.
func givenTwice(l *jaas.Login) string {
	const most = 32 // login modules have about a dozen options
	for i := 1; i < min(l.Count, most); i++ {
		for k := range i {
			if key := l.Option(i).Key; l.Option(k).Key == key {
				return key
			}
		}
	}
	return ""
}

// badEscape reports whether a quoted value contains a backslash that is probably a part of the value,
// because no quote or backslash follows it. Kafka doesn't keep it.
func badEscape(v string) bool {
	for i := strings.IndexByte(v, '\\'); i >= 0 && i < len(v); i++ {
		if v[i] != '\\' {
			continue
		}
		if i++; i < len(v) && strings.IndexByte(`\"'`, v[i]) < 0 {
			return true
		}
	}
	return false
}

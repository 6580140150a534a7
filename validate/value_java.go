package validate

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/text"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate/internal/addr"
)

var (
	ruleClassName = &Rule{
		Code: "value-no-class", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE ConfigDef.java:690-770",
		Title:   "The value is not the name of a Java class.",
		Why:     "Kafka loads the class while it reads the config, and rejects a name that can't be one.",
		Cure:    "Use the full name of the class, such as com.example.LoginHandler.",
		Example: exampleWith("sasl.login.class=com/example/Login.class"),
	}
	ruleTokenURL = &Rule{
		Code: "oauth-endpoint-malformed", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE ConfigurationUtils.java",
		Title:   "The token endpoint is not an http, https or file URL.",
		Why:     "Kafka's login handler rejects it.",
		Cure:    "Use a whole URL, such as https://login.example.com/token.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=OAUTHBEARER", "sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler", "sasl.oauthbearer.token.endpoint.url=login.example.com/token", `sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="link" clientSecret="wonder";`),
	}
)

// checkClass checks the name of a class. Kafka loads the class whatever the other configs are.
func checkClass(r *report, e *link.Config, s *spec, v string) outcome {
	placeholder := (text.Templated(v) && !text.IsNullWord(v)) || (text.IsStandIn(v) && strings.IndexByte(v, '_') > 0)
	if placeholder && r.mayReplace(v) {
		return 0
	}
	what := "is not the full name of a Java class"
	hint := ruleClassName.Cure
	switch near := nearest(v, handlers); {
	case near == v && v != "":
		return 0
	case near != "":
		what, hint = "names a class that does not exist", "Use "+near+"."
	case isClassName(v):
		return 0
	}
	return refuse(r, e, s, v, s.refusal(ruleClassName), what, hint)
}

// isClassName reports whether a class with this full name can exist. The packages of Java and
// Kafka have small letters, and their classes begin with a capital.
func isClassName(v string) bool {
	names := strings.Split(v, ".")
	for _, name := range names {
		if name == "" || unicode.IsDigit(rune(name[0])) || strings.ContainsFunc(name, func(r rune) bool {
			return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' && r != '$'
		}) {
			return false
		}
	}
	class := names[len(names)-1]
	folder, lower := strings.TrimSuffix(v, class), strings.ToLower(v)
	if strings.HasPrefix(lower, "java.") || strings.HasPrefix(lower, "javax.") || strings.HasPrefix(lower, "org.apache.kafka.") {
		first, _ := utf8.DecodeRuneInString(class)
		return strings.ToLower(folder) == folder && !unicode.IsLower(first)
	}
	return len(names) > 1 && class != "class"
}

// cipherSuite matches the names of cipher suites that versions of Java have.
var cipherSuite = regexp.MustCompile(`^(?:TLS_(?:AES_(?:128_GCM_SHA256|256_GCM_SHA384|128_CCM_SHA256|128_CCM_8_SHA256)|CHACHA20_POLY1305_SHA256|EMPTY_RENEGOTIATION_INFO_SCSV)` +
	`|(?:TLS|SSL)_(?:RSA|RSA_EXPORT|DHE?_(?:RSA|DSS|anon)(?:_EXPORT)?|ECDHE?_(?:RSA|ECDSA|anon)|KRB5)_WITH_` +
	`(?:NULL|RC4_(?:40|128)|DES40_CBC|DES_CBC|3DES_EDE_CBC|(?:AES|CAMELLIA|ARIA)_(?:128|256)_(?:CBC|GCM)|CHACHA20_POLY1305)_(?:MD5|SHA|SHA256|SHA384))$`)

// checkCiphers checks the items of ssl.cipher.suites.
func checkCiphers(r *report, e *link.Config, v string) {
	for item := range text.Items(v, v != "") {
		switch {
		case item == "" && v != "":
			checkEmptyItem(r, link.Edition{}, e)
			return
		case item != "" && !cipherSuite.MatchString(item) && !text.Templated(item):
			hint := "Use Java's names with commas between them, such as TLS_AES_256_GCM_SHA384,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384."
			r.add(ruleValueUnknown, valueOf(e), e.Name+" contains "+showItem(v, item)+", which is not a cipher suite of Java", hint)
			return
		}
	}
}

// checkTokenURL checks the address of a token endpoint. Kafka doesn't read it if the login is idle.
func checkTokenURL(r *report, e *link.Config, s *spec, v string, idle bool) outcome {
	if idle {
		return 0
	}
	known := v // a placeholder can stand for anything behind the protocol
	if start, _, ok := text.Placeholder(v, 0); ok && !text.IsNullWord(v) {
		if known = v[:start]; addr.Protocol(known) == "" {
			return 0
		}
	}
	switch addr.Protocol(known) {
	case "http", "https", "file":
		return 0
	}
	return refuse(r, e, s, v, ruleTokenURL, "is not an http, https or file URL", ruleTokenURL.Cure)
}

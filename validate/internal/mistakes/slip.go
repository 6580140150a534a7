package mistakes

import (
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
)

// slipFaults are mistakes of copying, templating, escaping and converting: additional
// characters around a value, or something else instead of it.
func slipFaults() []Fault {
	return []Fault{
		{"value-quoted", nil, setOneOf("local.listener.name", `"REPLICATION"`, "'REPLICATION'")},
		{"value-unknown", isSecure, setOneOf("ssl.truststore.type", "pem", "CRT")},
		{"value-empty", nil, setOneOf("local.listener.name", "")},
		{"value-null-word", nil, setOneOf("local.listener.name", "null", "None", "undefined", "~")},
		{"value-failed-template", nil, setOneOf("local.listener.name", "<no value>", "<nil>", "[object Object]")},
		{"value-inline-comment", nil, setOneOf("local.listener.name", "REPLICATION # the internal one")},
		{"value-trailing-mark", nil, setOneOf("local.listener.name", "REPLICATION,", "REPLICATION;")},
		{"value-block-marker", nil, setOneOf("local.listener.name", "|", "|-", ">-")},
		{"value-look-alike", nil, setOneOf("local.listener.name", "REPLIСATION")}, // a Cyrillic letter
		{"value-invisible-character", nil, setOneOf("local.listener.name", "REPLI\u200bCATION", "REPLICATION\ufeff")},
		{"value-base64", nil, setOneOf("local.listener.name", "UkVQTElDQVRJT04=")},
		{"value-url-encoded", nil, setOneOf("local.listener.name", "REPLICATION%2FTLS")},
		{"value-typographic", nil, setOneOf("local.listener.name", "“REPLICATION”", "‘REPLICATION’")},
		{"value-backslash", nil, setOneOf("local.listener.name", `REPLICATION\`, `\"REPLICATION\"`)},
		{"value-html-escaped", nil, setOneOf("local.listener.name", "A&amp;B")},
		{"value-no-class", has("sasl.jaas.config"), setOneOf("sasl.login.class", "OAuthBearerLogin", "/opt/login/Login.class")},
		{"value-glued", nil, setOneOf("local.listener.name", "REPLICATIONlink.mode=SOURCE", "REPLICATION\nacl.sync.ms=5000")},
		{"value-repeats-key", nil, setOneOf("local.listener.name", "local.listener.name=REPLICATION")},
	}
}

// tlsFaults are mistakes in the stores and PEM texts of TLS.
func tlsFaults() []Fault {
	const certificate = "-----BEGIN CERTIFICATE-----\nMIIDdzCCAl8wDQYJ\n-----END CERTIFICATE-----\n"
	pem := func(v string) []string {
		return []string{"ssl.truststore.type", "PEM", "ssl.truststore.certificates", v}
	}
	block := func(kind, text string) string {
		return "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n"
	}
	key := func(v string) []string {
		return []string{"ssl.keystore.type", "PEM", "ssl.keystore.certificate.chain", certificate, "ssl.keystore.key", v}
	}
	// The issuer comes first, which is the wrong order.
	chain := block("CERTIFICATE", "MDEwLwIBATAKBggqhkjOPQQDAjANMQswCQYDVQQDDAJjYTAAMA0xCzAJBgNVBAMMAmNh") +
		block("CERTIFICATE", "MDMwMQIBATAKBggqhkjOPQQDAjANMQswCQYDVQQDDAJjYTAAMA8xDTALBgNVBAMMBGxpbms=")

	return replacing("ssl.", isSecure, []replacement{
		{"pem-damaged", pem(block("CERTIFICATE", "MII_"))},
		{"pem-key-format", key(block("RSA PRIVATE KEY", "MIIB"))},
		{"pem-key-password", key(block("ENCRYPTED PRIVATE KEY", "MIIB"))},
		{"pem-key-not-encrypted", append(key(block("PRIVATE KEY", "MIIB")), "ssl.key.password", "b9Zh2w")},
		{"pem-chain-order", []string{"ssl.keystore.type", "PEM", "ssl.keystore.key", block("PRIVATE KEY", "MIIB"), "ssl.keystore.certificate.chain", chain}},
		{"pem-marker", pem(strings.ReplaceAll(certificate, "-----", "----"))},
		{"pem-marker", pem(strings.ReplaceAll(certificate, "\n", "") + "\n" + certificate)},
		{"pem-escaped-line-ends", pem(strings.ReplaceAll(certificate, "\n", `\n`))},
		{"pem-lines-joined", pem(strings.ReplaceAll(certificate, "\n", ""))},
		{"pem-cut-off", pem(certificate[:40])},
		{"pem-without-markers", pem(strings.Repeat("MIIDdzCCAl8wDQYJ", 8))},
		{"pem-is-path", pem("/etc/kafka/ca.pem")},
		{"pem-wrong-block", pem(strings.ReplaceAll(certificate, "CERTIFICATE", "PRIVATE KEY"))},
		{"pem-type", []string{"ssl.truststore.type", "JKS", "ssl.truststore.certificates", certificate}},
		{"pem-store-password", []string{"ssl.truststore.type", "PEM", "ssl.truststore.certificates", certificate, "ssl.truststore.password", "secret"}},
		{"store-path-relative", []string{"ssl.truststore.location", "stores/trust.jks"}},
		{"store-in-tmp", []string{"ssl.truststore.location", "/tmp/trust.jks"}},
		{"store-password-alone", []string{"ssl.truststore.password", "secret"}},
		{"store-twice", []string{"ssl.truststore.type", "PEM", "ssl.truststore.certificates", certificate, "ssl.truststore.location", "/etc/kafka/trust.pem"}},
		{"keystore-incomplete", []string{"ssl.keystore.type", "PEM", "ssl.keystore.certificate.chain", certificate}},
		{"keystore-without-password", []string{"ssl.keystore.location", "/etc/kafka/key.jks"}},
	})
}

// loginFaults are configs that a mechanism needs, and that are missing or malformed.
func loginFaults() []Fault {
	const oauth = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLogin"
	login := []string{
		"sasl.mechanism", "OAUTHBEARER", "sasl.jaas.config", oauth + `Module required clientId="k7Qm" clientSecret="b9Zh2w";`,
		"sasl.login.callback.handler.class", oauth + "CallbackHandler",
	}
	return replacing("sasl.", logsInOutsideCloud, []replacement{
		{"kerberos-service-name", []string{"sasl.jaas.config", "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true;", "sasl.mechanism", "GSSAPI"}},
		{"oauth-endpoint-missing", login},
		{"oauth-endpoint-malformed", slices.Concat(login, []string{"sasl.oauthbearer.token.endpoint.url", "login.example.com/token"})},
	})
}

// replacement has names and values of configs, of which the last has a fault.
type replacement struct {
	code     link.Code
	settings []string
}

// replacing returns faults that replace all configs whose names begin with a prefix.
func replacing(prefix string, fits func(*link.CreateRequest) bool, replacements []replacement) []Fault {
	var list []Fault
	for _, v := range replacements {
		list = append(list, Fault{Code: v.code, Fits: fits, Make: func(_ *rapid.T, r *link.CreateRequest) link.Pointer {
			Remove(r, prefix)
			var last *link.Config
			for pair := range slices.Chunk(v.settings, 2) {
				last = Add(r, pair[0], pair[1])
			}
			return last.ValuePointer()
		}})
	}
	return list
}

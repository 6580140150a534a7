package linktest

import (
	"fmt"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/lib/uniform"
	"github.com/clusterlink-go/clusterlink/link"
)

const (
	oauth    = "OAUTHBEARER"
	kerberos = "GSSAPI"
	iam      = "AWS_MSK_IAM"
)

// login says how a connection is secured. The zero value means that the request does not say it.
type login struct{ protocol, mechanism string }

func (l login) usesTLS() bool { return strings.HasSuffix(l.protocol, "SSL") }

// security draws the protocol, stores and credentials for the connection to a cluster. A connection without a login is
// drawn only to the other cluster; Confluent Cloud accepts SASL_SSL with PLAIN or OAUTHBEARER.
func (c *configs) security(prefix string, inCloud bool) login {
	protocols := []string{"SASL_SSL", "SASL_SSL", "SASL_PLAINTEXT", "SSL", "PLAINTEXT", ""}
	mechanisms := []string{"PLAIN", oauth, "SCRAM-SHA-256", "SCRAM-SHA-512", kerberos, iam}
	if prefix != "" {
		protocols, mechanisms = protocols[:3], mechanisms[:5]
	}
	if inCloud {
		protocols, mechanisms = protocols[:1], mechanisms[:2]
	}
	if c.edition.Product == link.Cloud {
		mechanisms = slices.DeleteFunc(mechanisms, func(m string) bool { return m == oauth || m == kerberos || m == iam })
	}

	l := login{protocol: uniform.Pick(c.t, prefix+"security.protocol", protocols...)}
	if l.protocol != "" {
		key, _ := link.LookupKey("security.protocol")
		c.set(prefix+key.Name, c.word(key, l.protocol))
	}
	if l.usesTLS() {
		c.trustStore(prefix + "ssl.")
		c.keyStore(prefix + "ssl.")
	}
	if strings.HasPrefix(l.protocol, "SASL_") {
		l.mechanism = uniform.Pick(c.t, prefix+"sasl.mechanism", mechanisms...)
		c.sasl(prefix+"sasl.", l.mechanism)
	}
	return l
}

// sasl sets the configs that a mechanism needs.
func (c *configs) sasl(prefix, mechanism string) {
	c.set(prefix+"mechanism", mechanism)
	c.set(prefix+"jaas.config", JAAS(mechanism).Draw(c.t, prefix+"jaas.config"))

	switch mechanism {
	case oauth:
		c.set(prefix+"login.callback.handler.class", "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler")
		c.set(prefix+"oauthbearer.token.endpoint.url", uniform.Pick(c.t, "endpoint", "https://login.example.com/token", "https://login.example.com:8443/token?tenant=a&v=2", "file:///etc/kafka/token"))
	case kerberos:
		c.set(prefix+"kerberos.service.name", "kafka")
	case iam:
		c.set(prefix+"client.callback.handler.class", "software.amazon.msk.auth.iam.IAMClientCallbackHandler")
	}
}

// JAAS draws a value of sasl.jaas.config with invented credentials, for PLAIN, a SCRAM mechanism, OAUTHBEARER, GSSAPI
// or AWS_MSK_IAM. Any other mechanism means PLAIN. Some passwords have quotes, spaces and signs, or refer to a config
// provider; some values have several lines. To fuzz, use [MakeFuzz].
func JAAS(mechanism string) *rapid.Generator[string] {
	return rapid.Custom(func(t *rapid.T) string {
		c := &configs{t: t}
		equals := uniform.Pick(t, "equals", "=", "=", "=", " = ")
		credentials := func(user, password string) []string {
			return []string{user + equals + c.quote(plainText.Draw(t, user)), password + equals + c.quote(c.password())}
		}

		const kafka = "org.apache.kafka.common.security."
		var module string
		var options []string
		switch {
		case strings.HasPrefix(mechanism, "SCRAM-"):
			module, options = kafka+"scram.ScramLoginModule", credentials("username", "password")
		case mechanism == oauth:
			module, options = kafka+"oauthbearer.OAuthBearerLoginModule", credentials("clientId", "clientSecret")
		case mechanism == kerberos:
			module = "com.sun.security.auth.module.Krb5LoginModule"
			options = []string{"useKeyTab=true", `keyTab="/etc/kafka/link.keytab"`, fmt.Sprintf(`principal="%s/link@EXAMPLE.COM"`, plainText.Draw(t, "principal"))}
		case mechanism == iam:
			module = "software.amazon.msk.auth.iam.IAMLoginModule"
		default:
			module, options = kafka+"plain.PlainLoginModule", credentials("username", "password")
		}

		separator := uniform.Pick(t, "separator", " ", " ", " ", " ", "\n  ", "\r\n\t", "   ")
		flag := uniform.Pick(t, "flag", "required", "required", "required", "required", "REQUIRED", "sufficient")
		end := uniform.Pick(t, "end", ";", ";", ";", ";", " ;", " /* a; b */;")
		return strings.Join(append([]string{module + " " + flag}, options...), separator) + end
	})
}

// password draws a secret that a login can have in quotes.
func (c *configs) password() string {
	if c.maybe("API secret") {
		return apiSecret.Draw(c.t, "password")
	}
	return c.secret("password")
}

var apiSecret = rapid.StringMatching(`[ABDGHJ-OQSUVWZabdghj-oqsuvwz0-9+/=]{8,32}`)

// quote returns a text as a string of JAAS.
func (c *configs) quote(text string) string {
	quote := uniform.Pick(c.t, "quote", `"`, `'`)
	text = strings.ReplaceAll(text, `\`, `\\`)
	return quote + strings.ReplaceAll(text, quote, `\`+quote) + quote
}

// trustStore sometimes sets the certificates that the connection trusts.
func (c *configs) trustStore(prefix string) {
	switch uniform.Pick(c.t, prefix+"truststore", "default", "text", "file") {
	case "text":
		c.set(prefix+"truststore.type", "PEM")
		c.set(prefix+"truststore.certificates", c.pem("CERTIFICATE", certificate, uniform.Pick(c.t, "certificates", 1, 2, 12)))
	case "file":
		c.storeFile(prefix + "truststore.")
	}
}

// keyStore sometimes sets a certificate of the client.
func (c *configs) keyStore(prefix string) {
	switch uniform.Pick(c.t, prefix+"keystore", "none", "none", "text", "file") {
	case "text":
		c.set(prefix+"keystore.type", "PEM")
		c.set(prefix+"keystore.certificate.chain", c.pem("CERTIFICATE", certificate, 1))
		c.set(prefix+"keystore.key", c.pem("PRIVATE KEY", privateKey, 1))
	case "file":
		if c.storeFile(prefix+"keystore.") && c.maybe("key password") {
			c.set(prefix+"key.password", c.secret("key password"))
		}
	}
}

// storeFile sets the configs of a store in a file, and reports whether the edition has files.
func (c *configs) storeFile(prefix string) bool {
	if !c.offered(prefix + "location") {
		return false
	}

	kind := uniform.Pick(c.t, prefix+"type", "", "PKCS12", "pkcs12", "PEM")
	if kind != "" {
		c.set(prefix+"type", kind)
	}
	c.set(prefix+"location", c.path(prefix+"location", map[string]string{"": ".jks", "PKCS12": ".p12", "pkcs12": ".pfx", "PEM": ".pem"}[kind]))
	if kind != "PEM" {
		c.set(prefix+"password", c.secret(prefix+"password"))
	}
	return true
}

// pem returns blocks of PEM text, with line ends as Unix, Windows or a file of properties has them.
func (c *configs) pem(kind string, lines []string, blocks int) string {
	end := uniform.Pick(c.t, "line end", "\n", "\n", "\r\n", " ")
	block := "-----BEGIN " + kind + "-----" + end + strings.Join(lines, end) + end + "-----END " + kind + "-----"
	before := uniform.Pick(c.t, "text before the blocks", "", "", "subject=CN = link.example.com\n") // as openssl writes it
	between := strings.ReplaceAll(end, " ", "\n")                                                    // Kafka reads only the last block of a line
	return before + strings.Join(slices.Repeat([]string{block}, blocks), between) + uniform.Pick(c.t, "last line end", "", strings.Trim(end, " "))
}

// A self-signed certificate for link.example.com and its key, which protect nothing.
var (
	certificate = []string{
		"MIIBjTCCATOgAwIBAgIUaolRiQbmNpamA9ScQ71My3PQr5owCgYIKoZIzj0EAwIw",
		"GzEZMBcGA1UEAwwQbGluay5leGFtcGxlLmNvbTAgFw0yNjEyMjUyMjU5MDZaGA8y",
		"MTI2MTIwMTIyNTkwNlowGzEZMBcGA1UEAwwQbGluay5leGFtcGxlLmNvbTBZMBMG",
		"ByqGSM49AgEGCCqGSM49AwEHA0IABJrbcIR2CSZre83EcX0bvomnCHK9etkQ/3UZ",
		"Fb7q/Fz8+5xkKDHyu8jiewxb0nJMrGjSwRclt34rpu3dapvD50ijUzBRMB0GA1Ud",
		"DgQWBBSaA1Tu6C2pp4040wfebaZPwQDc6zAfBgNVHSMEGDAWgBSaA1Tu6C2pp404",
		"0wfebaZPwQDc6zAPBgNVHRMBAf8EBTADAQH/MAoGCCqGSM49BAMCA0gAMEUCIQC1",
		"m0MYZCsy1EYsJb49hrbw78CLwuiFADT54+iPWv4WGgIgPDo+XqRMF5DCPa4TbBXB",
		"XcPsvhVjsWH3G0ckxspQNR0=",
	}
	privateKey = []string{
		"MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgcxhxqNFJgArJGilN",
		"xys1TTIZUzAm+qdxSEZZEM20NFGhRANCAASa23CEdgkma3vNxHF9G76JpwhyvXrZ",
		"EP91GRW+6vxc/PucZCgx8rvI4nsMW9JyTKxo0sEXJbd+K6bt3Wqbw+dI",
	}
)

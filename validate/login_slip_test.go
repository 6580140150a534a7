package validate

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// wantAlarms compares the codes of the errors and warnings of a link with these configs, and wants no secret in their texts.
func wantAlarms(t *testing.T, configs []string, want string) {
	t.Helper()
	var codes []string
	for _, p := range Create(link.NewCreateRequest(dest(configs...)...), asTemplate) {
		if p.Severity != SeverityInfo {
			codes = append(codes, string(p.Code))
		}
		if strings.Contains(p.Message+p.Hint, "wonder") {
			t.Errorf("a secret is shown: %s", p.Message)
		}
	}
	if got := strings.Join(codes, " "); got != want {
		t.Errorf("%q: got %q, want %q", configs[len(configs)-1], got, want)
	}
}

func TestSlipsInThePasswordOfALogin(t *testing.T) {
	for password, want := range map[string]string{
		`"[hidden]"`: "value-hidden",
		`"********"`: "",
		`"hidden"`:   "",

		`"'wonder'"`:    "value-quoted",
		`'"wonder"'`:    "value-quoted",
		`"\"wonder\""`:  "value-quoted",
		`"“wonder”"`:    "value-quoted",
		`"'${secret}'"`: "value-quoted",
		`"'wonder"`:     "",
		`"'won'der'"`:   "",
		`"wonder # 1"`:  "", // nobody writes a comment inside the quotes

		`"${env.PASSWORD}"`:          "provider-reference",
		`"${env/PASSWORD}"`:          "provider-reference",
		`"${env PASSWORD}"`:          "provider-reference",
		`"${file./etc/link:secret}"`: "provider-reference",
		`"${file/etc/link:secret}"`:  "provider-reference",
		`"$${env:PASSWORD}"`:         "provider-reference",
		`"${env:PASSWORD}"`:          "",
		`"${var.password}"`:          "",
		`"${env_password}"`:          "",
		`"${file(var.path)}"`:        "",
		`"${{ env.PASSWORD }}"`:      "",
	} {
		wantAlarms(t, []string{
			"config.providers", "env,file", "config.providers.env.class", envProvider, "config.providers.file.class", fileProvider,
			"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", strings.Replace(plainLogin, `"wonder"`, password, 1),
		}, want)
	}
}

func TestSlipsInThePasswordOfAStore(t *testing.T) {
	for password, want := range map[string]string{
		"[hidden]":               "value-hidden",
		"********":               "",
		"“wonder”":               "value-quoted",
		"wonder # from vault":    "value-inline-comment",
		"wonder\t#from the safe": "value-inline-comment",
		"wonder // old":          "value-inline-comment",
		"${secret} # from vault": "value-inline-comment",
		"# ask the team":         "value-inline-comment",
		"wonder#land":            "",
		"#wonder land":           "",
		"wonder #1":              "",
		"{{ a // b }}":           "",
	} {
		wantAlarms(t, []string{"security.protocol", "SSL", "ssl.keystore.location", "/etc/key.jks", "ssl.keystore.password", password}, want)
	}
}

func TestHiddenValues(t *testing.T) {
	wantAlarms(t, []string{"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", "[hidden]"}, "value-hidden")
	wantAlarms(t, []string{"security.protocol", "SSL", "ssl.truststore.type", "PEM", "ssl.truststore.certificates", "[hidden]"}, "value-hidden")
	wantAlarms(t, []string{"client.id", "link-[hidden]"}, "")
}

func TestPathsThatNameNoSingleFile(t *testing.T) {
	const code = "store-path-not-one-file"
	for path, want := range map[string]string{
		"/etc/kafka/":                 code,
		"/etc/kafka/.":                code,
		"${certs}/":                   code,
		"/etc/kafka/*.pem":            code,
		"/etc/a.jks,/etc/b.p12":       code,
		"/etc/a.pem, b.pem":           code,
		"/etc/a.jks:/etc/b.jks":       code,
		"/etc/a.jks /etc/b.jks":       code,
		"/etc/a;/etc/b":               code,
		"/etc/kafka/cacerts":          "",
		"/etc/my certs/a,b.jks":       "",
		"/etc/kafka/***.jks":          "",
		`C:\kafka\trust.jks`:          "",
		"${file:/etc/a.pem:path}":     "",
		"{{ dirs | join(',/') }}.jks": "",
	} {
		wantAlarms(t, []string{"security.protocol", "SSL", "ssl.truststore.location", path}, want)
	}
}

// The verdicts are those of the trust manager of OpenJDK 17.
func TestUsagesOfTheClientsCertificate(t *testing.T) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	const code = "pem-certificate-not-for-clients"
	type purposes = []x509.ExtKeyUsage
	for name, c := range map[string]struct {
		usage    x509.KeyUsage
		purposes purposes
		issuer   string
		want     string
	}{
		"no limit":            {issuer: "ca"},
		"servers":             {issuer: "ca", purposes: purposes{x509.ExtKeyUsageServerAuth}, want: code},
		"mail":                {issuer: "ca", purposes: purposes{x509.ExtKeyUsageEmailProtection}, want: code},
		"servers and clients": {issuer: "ca", usage: x509.KeyUsageDigitalSignature, purposes: purposes{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}},
		"any purpose":         {issuer: "ca", purposes: purposes{x509.ExtKeyUsageAny}},
		"no signatures":       {issuer: "ca", usage: x509.KeyUsageKeyEncipherment, want: code},
		"its own issuer":      {issuer: "link", purposes: purposes{x509.ExtKeyUsageServerAuth}},
	} {
		t.Run(name, func(t *testing.T) {
			template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "link"}, KeyUsage: c.usage, ExtKeyUsage: c.purposes}
			der, err := x509.CreateCertificate(rand.Reader, template, &x509.Certificate{Subject: pkix.Name{CommonName: c.issuer}}, key.Public(), key)
			if err != nil {
				t.Fatal(err)
			}
			certificate := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))

			tls := []string{"security.protocol", "SSL", "ssl.truststore.type", "PEM", "ssl.truststore.certificates", certificate}
			wantAlarms(t, tls, "")
			wantAlarms(t, slices.Concat(tls, []string{"ssl.keystore.type", "PEM", "ssl.keystore.key", "${key}", "ssl.keystore.certificate.chain", certificate}), c.want)
		})
	}
}

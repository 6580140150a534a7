package linktest_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Each form of a value that package validate accepts is in 3 of 100 requests, so that 100 checks meet it in 19 of 20 runs.
func TestAcceptedFormsAreDrawnOften(t *testing.T) {
	const (
		servers, login, label, age = "bootstrap.servers", "sasl.jaas.config", "client.id", "metadata.max.age.ms"
		module                     = "org.apache.kafka.common.security.plain.PlainLoginModule "
	)
	type form struct{ key, witness, pattern string }
	forms := []form{
		{servers, "SASL_SSL://a.example.com:9092", `^[A-Za-z_]+://`},
		{servers, "192.0.2.1:9092", `\.\d+:\d+`},
		{servers, "[2001:db8::1]:9092", `\]:\d+`},
		{servers, "B-1_a.example.com:9092", `[A-Z].*_[a-z]`},
		{servers, "a.example.com.:9092", `\.:\d+`},
		{servers, "a.example.com:65535", `:65535`},
		{servers, "a.example.com:9092, b.example.com:9092", `, `},
		{login, module + `required username='a' password='b';`, `='`},
		{login, module + `required username = "a" password = "b";`, ` = `},
		{login, module + `REQUIRED username="a" password="b";`, `Module REQUIRED`},
		{login, module + `sufficient username="a" password="b";`, `Module sufficient`},
		{login, module + "required\r\n\tusername=\"a\" password=\"b\";", `\r\n\t`},
		{login, module + `required username="a" password="b" ;`, ` ;$`},
		{login, module + `required username="a" password="b" /* a; b */;`, `\*/;$`},
		{login, module + `required username="a" password="b\\\"c";`, `\\["']`},
		{login, module + `required username="a" password="${file:/a:b}";`, `\$\{`},
		{"ssl.truststore.certificates", "subject=CN = a\n-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----", `^subject=`},
		{"ssl.truststore.certificates", "-----BEGIN CERTIFICATE-----\r\nMIIB\r\n-----END CERTIFICATE-----", `-\r\n`},
		{"ssl.truststore.certificates", "-----BEGIN CERTIFICATE----- MIIB -----END CERTIFICATE-----", `E----- M`},
		{"ssl.truststore.location", `C:\kafka\ca.pem`, `^C:\\`},
		{"ssl.truststore.location", "/My Secrets/ca.pem", `^/.* .*\.`},
		{age, "+5", `^\+\d+$`},
		{age, "05", `^0\d+$`},
		{age, "0", `^0$`},
		{age, "9223372036854775807", `^9223372036854775807$`},
		{age, "${file:/a:b}", `^\$\{.*\}$`},
		{"acl.sync.enable", "FALSE", `^(TRUE|FALSE)$`},
		{"acl.sync.enable", "False", `^(True|False)$`},
		{label, strings.Repeat("long", 1200), `^(long){1000}`},
	}
	for _, whole := range []string{"-a", "@a", "*a", "[a]b", "007", "1e3", "0x1F", "true", "off", "12:30", "2001-02-03"} {
		forms = append(forms, form{label, whole, "^" + regexp.QuoteMeta(whole) + "$"})
	}
	for _, part := range []string{"b  c", "b:c", "#b!", ": ", ",b;", "t's", `y"s`, `\n`, `\u0041`, "$b", "$(b)", "`b`", "%s", "&b<c>", "|b*c?", "{b}", "ü", "世", "😀"} {
		forms = append(forms, form{label, "a" + part + "a", regexp.QuoteMeta(part)})
	}

	for _, f := range forms {
		pattern := regexp.MustCompile(f.pattern)
		if problems := validate.Create(witness(f.key, f.witness), nil); !pattern.MatchString(f.witness) || slices.ContainsFunc(problems, isNoRemark) {
			t.Errorf("%.60q doesn't show that %s is accepted: %v", f.witness, f.pattern, problems)
		}

		n := 0
		for _, r := range drawnRequests() {
			ofKind := func(c link.Config) bool {
				return f.key != servers && f.key != login || strings.HasSuffix(c.Name, f.key)
			}
			if slices.ContainsFunc(r.Configs, func(c link.Config) bool { return ofKind(c) && pattern.MatchString(c.Value.Reveal()) }) {
				n++
			}
		}
		if n < 30 {
			t.Errorf("%s is in %d of 1000 requests", f.pattern, n)
		}
	}
}

func isNoRemark(p validate.Problem) bool { return p.Severity != validate.SeverityInfo }

// witness returns a request with SASL and TLS that has a value.
func witness(key, value string) *link.CreateRequest {
	configs := []string{
		"bootstrap.servers", "a.example.com:9092", "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN",
		"sasl.jaas.config", `org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b";`,
	}
	if i := slices.Index(configs, key); i >= 0 {
		configs = slices.Delete(configs, i, i+2)
	}
	if strings.HasPrefix(key, "ssl.truststore.") {
		configs = append(configs, "ssl.truststore.type", "PEM")
	}
	return link.NewCreateRequest(append(configs, key, value)...)
}

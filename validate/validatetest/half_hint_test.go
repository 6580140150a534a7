package validatetest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Lines of properties files.
const (
	toEast  = "bootstrap.servers=kafka.east.example.com:9093\n"
	toCloud = "bootstrap.servers=pkc-e0example.us-east-1.aws.confluent.cloud:9092\n"
	toMSK   = "bootstrap.servers=b-1.shop.abc123.c2.kafka.eu-west-1.amazonaws.com:"

	saslSSL     = "security.protocol=SASL_SSL\n"
	plainModule = "org.apache.kafka.common.security.plain.PlainLoginModule"
	scramModule = "org.apache.kafka.common.security.scram.ScramLoginModule"
	password    = ` required username="ABCDEFGHIJ234567" password="wonder";` + "\n"
	byPlain     = "sasl.mechanism=PLAIN\nsasl.jaas.config=" + plainModule + password
	byScram     = "sasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=" + scramModule + password
	byIAM       = "sasl.mechanism=AWS_MSK_IAM\nsasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required;\n"
	iamHandler  = "sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler\n"
	byOAuthIAM  = "sasl.mechanism=OAUTHBEARER\nsasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;\n" +
		"sasl.login.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler\n" +
		"sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler\n"

	trustFile = "ssl.truststore.location=/etc/kafka/trust.jks\n"
	trustText = "security.protocol=SSL\nssl.truststore.certificates="
	pemType   = "ssl.truststore.type=PEM\n"
	// certificate has no line break after its last line.
	certificate = "-----BEGIN CERTIFICATE-----\nMDEwLwIBATAKBggqhkjOPQQDAjANMQswCQYDVQQDDAJjYTAAMA0xCzAJBgNVBAMM\nAmNh\n-----END CERTIFICATE-----"
)

// alarms returns the errors and warnings of a properties file.
func alarms(t *testing.T, edition, file string) validate.Problems {
	t.Helper()
	var opts validate.Options
	opts.Edition = editionOf(t, &cluster{edition: edition})
	items := reader.ReadFile("link.properties", []byte(file), reader.Properties).Links()
	if len(items) != 1 {
		t.Fatalf("%d definitions in %s", len(items), file)
	}
	return slices.DeleteFunc(validate.Create(items[0].Request, &opts), func(p validate.Problem) bool { return p.Severity == validate.SeverityInfo })
}

// endLines replaces the line breaks of a text.
func endLines(text, with string) string { return strings.ReplaceAll(text, "\n", with) }

// prefixed puts a prefix before each line.
func prefixed(prefix, lines string) string {
	return strings.TrimSuffix(prefix+endLines(lines, "\n"+prefix), prefix)
}

// A hint about a login or a store names all that the correction needs, and says so if one of its ways is weaker.
func TestHintsLeadToTheWantedLogin(t *testing.T) {
	t.Parallel()
	const inProperties = `put \n\ at the end of each line except the last`
	chain := certificate + "\n" + certificate
	onSource := toEast + "link.mode=SOURCE\n" + saslSSL + strings.Replace(byPlain, "ABCDEFGHIJ", "KLMNOPQRST", 1)
	ownLogin := prefixed("local.", saslSSL+byScram)
	withoutIAM := []string{"with IAM, which a link in Confluent Cloud can't", "SCRAM-SHA-512 or a client certificate"}
	for _, row := range []struct {
		name, edition, wrong string
		// code is that of all errors and warnings, unless others is set. Its message and its hint contain the words.
		code      link.Code
		others    bool
		words     []string
		corrected string
	}{
		{
			name: "pasted certificate", wrong: toEast + pemType + trustText + certificate,
			code: "pem-cut-off", others: true, words: []string{"ends before its END marker", inProperties},
			corrected: toEast + pemType + trustText + endLines(certificate, "\\n\\\n"),
		},
		{
			name: "certificate with backslashes", wrong: toEast + pemType + trustText + endLines(certificate, "\\\n"),
			code: "pem-lines-joined", words: []string{inProperties},
			corrected: toEast + pemType + trustText + endLines(certificate, "\\n\\\n"),
		},
		{
			name: "chain with spaces and backslashes", wrong: toEast + pemType + trustText + endLines(chain, " \\\n"),
			code: "pem-marker", words: []string{inProperties},
			corrected: toEast + pemType + trustText + endLines(chain, "\\n\\\n"),
		},
		{
			name: "certificate without a type", wrong: toEast + trustText + endLines(certificate, `\n`),
			code: "pem-type", words: []string{"ssl.truststore.type is missing, and its default is JKS", "Set ssl.truststore.type=PEM."},
			corrected: toEast + pemType + trustText + endLines(certificate, `\n`),
		},
		{
			name: "certificate with another type", wrong: toEast + "ssl.truststore.type=PKCS12\n" + trustText + endLines(certificate, `\n`),
			code: "pem-type", words: []string{`ssl.truststore.type is "PKCS12"`, "Set ssl.truststore.type=PEM."},
			corrected: toEast + pemType + trustText + endLines(certificate, `\n`),
		},

		{
			name: "module of another mechanism", wrong: toEast + saslSSL + strings.Replace(byScram, scramModule, plainModule, 1),
			code: "sasl-wrong-module", words: []string{"Replace the login module with " + scramModule},
			corrected: toEast + saslSSL + byScram,
		},
		{
			name: "SCRAM to Cloud", wrong: toCloud + saslSSL + byScram,
			code: "cloud-mechanism", words: []string{"sasl.mechanism=PLAIN", plainModule},
			corrected: toCloud + saslSSL + byPlain,
		},
		{
			name: "PLAIN to MSK", wrong: toMSK + "9096\n" + saslSSL + byPlain,
			code: "msk-mechanism", words: []string{"sasl.mechanism=SCRAM-SHA-512", scramModule},
			corrected: toMSK + "9096\n" + saslSSL + byScram,
		},

		{
			name: "IAM from Cloud", edition: "cloud", wrong: toMSK + "9198\n" + saslSSL + byIAM + iamHandler,
			code: "cloud-mechanism", words: withoutIAM, corrected: toMSK + "9196\n" + saslSSL + byScram,
		},
		{
			name: "IAM from Cloud, without its handler", edition: "cloud", wrong: toMSK + "9198\n" + saslSSL + byIAM,
			code: "cloud-mechanism", words: withoutIAM, corrected: toMSK + "9196\n" + saslSSL + byScram,
		},
		{
			name: "IAM from Cloud, by OAUTHBEARER", edition: "cloud", wrong: toMSK + "9198\n" + saslSSL + byOAuthIAM,
			code: "cloud-mechanism", words: withoutIAM, corrected: toMSK + "9196\n" + saslSSL + byScram,
		},
		{
			name: "IAM from Cloud to Cloud", edition: "cloud", wrong: toCloud + saslSSL + byIAM + iamHandler,
			code: "cloud-mechanism", words: []string{"sasl.mechanism=PLAIN"}, corrected: toCloud + saslSSL + byPlain,
		},
		{
			name: "IAM from Cloud to Cloud, by OAUTHBEARER", edition: "cloud", wrong: toCloud + saslSSL + byOAuthIAM,
			code: "cloud-mechanism", others: true, words: []string{"sasl.mechanism=PLAIN"}, corrected: toCloud + saslSSL + byPlain,
		},
		{
			name: "IAM from Platform, without its handler", edition: "platform:8.0", wrong: toMSK + "9198\n" + saslSSL + byIAM,
			code: "iam-handler-missing", words: []string{strings.TrimSpace(iamHandler)}, corrected: toMSK + "9198\n" + saslSSL + byIAM + iamHandler,
		},
		{
			name: "IAM to Cloud, without its handler", wrong: toCloud + saslSSL + byIAM,
			code: "cloud-mechanism", words: []string{"sasl.mechanism=PLAIN"}, corrected: toCloud + saslSSL + byPlain,
		},
		{
			name: "config providers in Cloud", edition: "cloud",
			wrong: toEast + saslSSL + strings.Replace(byPlain, "wonder", "${file:/etc/link:secret}", 1) +
				"config.providers=file\nconfig.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider\n",
			code: "cloud-unlisted-key", words: []string{"replace each reference", "with its value"},
			corrected: toEast + saslSSL + byPlain,
		},

		{
			name: "protocol only before the address", wrong: "bootstrap.servers=SSL://kafka.east.example.com:9093\n",
			code: "bootstrap-scheme-differs", words: []string{"Set security.protocol", "don't encrypt"},
			corrected: toEast + "security.protocol=SSL\n",
		},
		{
			name: "mechanism as the protocol", wrong: toEast + "security.protocol=PLAIN\n" + byPlain,
			code: "value-not-allowed", words: []string{"Use SASL_SSL", "don't encrypt"}, corrected: toEast + saslSSL + byPlain,
		},
		{
			name: "TLS as the protocol of a login", wrong: toEast + "security.protocol=TLS\n" + byPlain,
			code: "value-not-allowed", words: []string{"Use SASL_SSL", "SSL turns that login off"}, corrected: toEast + saslSSL + byPlain,
		},
		{
			name: "TLS as the protocol of the local login", wrong: onSource + prefixed("local.", "security.protocol=TLS\n"+byScram),
			code: "value-not-allowed", words: []string{"Use SASL_SSL, because local.sasl.jaas.config"}, corrected: onSource + ownLogin,
		},
		{
			name: "own login under source.*", wrong: onSource + prefixed("source.", saslSSL+byScram),
			code: "unknown-key", words: []string{"Rename it to local.", "if it is for this cluster"}, corrected: onSource + ownLogin,
		},
		{
			name: "own login under Replicator's prefix", wrong: onSource + prefixed("src.kafka.", saslSSL+byScram),
			code: "foreign-key", words: []string{"Rename it to local.", "if it is for this cluster"}, corrected: onSource + ownLogin,
		},
		{
			name: "only the own login, and no link.mode", wrong: toEast + ownLogin,
			code: "local-on-destination", words: []string{"link.mode=SOURCE if the other cluster gets the mirror topics"},
			corrected: toEast + ownLogin + "link.mode=SOURCE\n",
		},
		{
			name: "store without TLS", wrong: toEast + trustFile,
			code: "tls-unused", words: []string{"Set security.protocol to SSL.", "unencrypted"},
			corrected: toEast + trustFile + "security.protocol=SSL\n",
		},
		{
			name: "store and login without TLS", wrong: toEast + trustFile + "security.protocol=SASL_PLAINTEXT\n" + byPlain,
			code: "tls-unused", words: []string{"Set security.protocol to SASL_SSL.", "unencrypted"},
			corrected: toEast + trustFile + saslSSL + byPlain,
		},
		{
			name:  "local login without SASL",
			wrong: toEast + saslSSL + byScram + "link.mode=SOURCE\nlocal.sasl.mechanism=PLAIN\nlocal.sasl.jaas.config=" + plainModule + ` required username="west" password="land";` + "\n",
			code:  "sasl-unused", words: []string{"Set local.security.protocol=SASL_SSL", "remove the local.sasl.* configs"},
			corrected: toEast + saslSSL + byScram + "link.mode=SOURCE\n",
		},
		{
			name: "login on the port for PLAINTEXT", wrong: toMSK + "9092\n" + saslSSL + byScram,
			code: "msk-port", words: []string{"Use port 9096", "neither encryption nor a login"}, corrected: toMSK + "9096\n" + saslSSL + byScram,
		},
		{
			name: "login on the port for SSL", wrong: toMSK + "9094\n" + saslSSL + byScram,
			code: "msk-port", words: []string{"Use port 9096", "only with a client certificate"}, corrected: toMSK + "9096\n" + saslSSL + byScram,
		},
		{
			name: "SOURCE half that connects to MSK", wrong: toMSK + "9092\nlink.mode=SOURCE\n",
			code: "bootstrap-not-confluent", words: []string{"link.mode=DESTINATION, if that cluster gets the mirror topics"},
			corrected: toMSK + "9092\nlink.mode=DESTINATION\n",
		},
	} {
		t.Run(row.name, func(t *testing.T) {
			problems, found := alarms(t, row.edition, row.wrong), false
			for _, p := range problems {
				if p.Code != row.code {
					if !row.others {
						t.Errorf("got %v, want only %s", &p, row.code)
					}
					continue
				}
				found = true
				for _, words := range row.words {
					if text := p.Message + "\n" + p.Hint; !strings.Contains(text, words) {
						t.Errorf("%q lacks %q", text, words)
					}
				}
			}
			if !found {
				t.Errorf("got %v, want %s", problems, row.code)
			}
			if left := alarms(t, row.edition, row.corrected); len(left) > 0 {
				t.Errorf("the corrected file has %v", left)
			}
		})
	}
}

// The login that a hint offers for a mechanism is accepted when it is pasted.
func TestOfferedLoginsCanBePasted(t *testing.T) {
	t.Parallel()
	for mechanism, needs := range map[string]string{
		"PLAIN": "", "SCRAM-SHA-256": "", "SCRAM-SHA-512": "", "AWS_MSK_IAM": iamHandler, "GSSAPI": "sasl.kerberos.service.name=kafka\n",
		"OAUTHBEARER": "sasl.oauthbearer.token.endpoint.url=https://login.example.com/token\n" +
			"sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler\n",
	} {
		t.Run(mechanism, func(t *testing.T) {
			file := toEast + saslSSL + "sasl.mechanism=" + mechanism + "\n" + needs
			problems := alarms(t, "", file)
			if len(problems) != 1 {
				t.Fatalf("got %v, want one problem about the missing login", problems)
			}
			_, login, _ := strings.Cut(problems[0].Hint, "such as ")
			if left := alarms(t, "", file+"sasl.jaas.config="+login); len(left) > 0 {
				t.Errorf("%q leads to %v", problems[0].Hint, left)
			}
		})
	}
}

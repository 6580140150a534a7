package validate

import (
	"slices"
	"strings"
	"testing"
)

// What Apache's DefaultSslEngineFactory says to each set of keystore settings.
func TestKeystoreSettings(t *testing.T) {
	const pem = "-----BEGIN PRIVATE KEY----- MIIB -----END PRIVATE KEY-----"
	settings := map[string][2]string{
		"key":            {"ssl.keystore.key", pem},
		"encrypted-key":  {"ssl.keystore.key", strings.ReplaceAll(pem, "PRIVATE", "ENCRYPTED PRIVATE")},
		"certificates":   {"ssl.keystore.certificate.chain", "-----BEGIN CERTIFICATE----- MIIB -----END CERTIFICATE-----"},
		"location":       {"ssl.keystore.location", "/etc/kafka/store.jks"},
		"pem-location":   {"ssl.keystore.location", "/etc/kafka/store.PEM"},
		"password":       {"ssl.keystore.password", "secret"},
		"empty-password": {"ssl.keystore.password", ""},
		"key-password":   {"ssl.key.password", "secret"},
		"PEM":            {"ssl.keystore.type", "PEM"},
		"JKS":            {"ssl.keystore.type", "JKS"},
		"PKCS12":         {"ssl.keystore.type", "PKCS12"},
		"unknown-type":   {"ssl.keystore.type", "${type}"},
		"engine":         {"ssl.engine.factory.class", "com.example.Factory"},
	}
	for _, c := range []struct{ given, want string }{
		{"", ""},
		{"key", "keystore-incomplete"},
		{"certificates", "keystore-incomplete"},
		{"key certificates", "pem-type"},
		{"key certificates PEM", ""},
		{"key certificates JKS", "pem-type"},
		{"key certificates PKCS12", "pem-type"},
		{"key certificates unknown-type", ""},
		{"key PEM", "keystore-incomplete"},
		{"certificates PEM", "keystore-incomplete"},
		{"key certificates PEM location", "store-twice"},
		{"key certificates PEM password", "pem-store-password"},
		{"key certificates PEM location password", "store-twice"},
		{"key certificates PEM key-password", "pem-key-not-encrypted"},
		{"location empty-password", "value-empty"},
		{"encrypted-key certificates PEM", "pem-key-password"},
		{"encrypted-key certificates PEM key-password", ""},
		{"encrypted-key certificates unknown-type", "pem-key-password"},
		{"key certificates location password", "pem-type"},
		{"key certificates unknown-type location", "store-twice"},
		{"key certificates unknown-type password", "pem-store-password"},
		{"location", "keystore-without-password"},
		{"location password", ""},
		{"password", "store-password-alone"},
		{"location JKS", "keystore-without-password"},
		{"location PKCS12", "keystore-without-password"},
		{"location PKCS12 password", ""},
		{"location PEM", "store-is-pem"},
		{"location PEM password", "pem-store-password"},
		{"location unknown-type", ""},
		{"location unknown-type password", ""},
		{"PEM", "pem-without-text"},
		{"PEM password", "store-password-alone"},
		{"JKS", ""},
		{"PKCS12", ""},
		{"unknown-type", ""},
		{"pem-location", "store-is-pem keystore-without-password"},
		{"pem-location PEM", ""},
		{"pem-location password", "store-is-pem"},
		{"pem-location PKCS12 password", "store-is-pem"},
		{"pem-location unknown-type", ""},
		{"key certificates engine", ""},
		{"location engine", ""},
		{"password engine", ""},
		{"PEM engine", ""},
		{"pem-location engine", ""},
		{"key-password", ""},
		{"location password key-password", ""},
	} {
		configs := dest("security.protocol", "SSL")
		for name := range strings.FieldsSeq(c.given) {
			configs = append(configs, settings[name][0], settings[name][1])
		}
		_, problems := checkBody(bodyWith(configs...), asTemplate)
		if got := unordered(codesOf(problems)); got != unordered(c.want) {
			t.Errorf("%q: %s, want %s", c.given, got, c.want)
		}
	}
}

func TestTruststoreSettings(t *testing.T) {
	settings := map[string][2]string{
		"certificates": {"ssl.truststore.certificates", "-----BEGIN CERTIFICATE----- MIIB -----END CERTIFICATE-----"},
		"location":     {"ssl.truststore.location", "/etc/kafka/store.jks"},
		"pem-location": {"ssl.truststore.location", "/etc/kafka/ca.crt"},
		"password":     {"ssl.truststore.password", "secret"},
		"PEM":          {"ssl.truststore.type", "PEM"},
		"JKS":          {"ssl.truststore.type", "JKS"},
		"unknown-type": {"ssl.truststore.type", "${type}"},
		"engine":       {"ssl.engine.factory.class", "com.example.Factory"},
	}
	for _, c := range []struct{ given, want string }{
		{"", ""},
		{"certificates", "pem-type"},
		{"certificates PEM", ""},
		{"certificates JKS", "pem-type"},
		{"certificates unknown-type", ""},
		{"certificates PEM location", "store-twice"},
		{"certificates PEM password", "pem-store-password"},
		{"certificates PEM location password", "store-twice"},
		{"certificates unknown-type location", "store-twice"},
		{"certificates unknown-type password", "pem-store-password"},
		{"location", ""},
		{"location password", ""},
		{"password", "store-password-alone"},
		{"location PEM", "store-is-pem"},
		{"location PEM password", "pem-store-password"},
		{"location unknown-type password", ""},
		{"PEM", "pem-without-text"},
		{"PEM password", "store-password-alone"},
		{"JKS", ""},
		{"unknown-type", ""},
		{"pem-location", "store-is-pem"},
		{"pem-location PEM", ""},
		{"pem-location unknown-type", ""},
		{"certificates engine", ""},
		{"password engine", ""},
		{"PEM engine", ""},
	} {
		configs := dest("security.protocol", "SSL")
		for name := range strings.FieldsSeq(c.given) {
			configs = append(configs, settings[name][0], settings[name][1])
		}
		_, problems := checkBody(bodyWith(configs...), asTemplate)
		if got := unordered(codesOf(problems)); got != unordered(c.want) {
			t.Errorf("%q: %s, want %s", c.given, got, c.want)
		}
	}
}

// unordered sorts codes.
func unordered(codes string) string {
	words := strings.Fields(strings.ReplaceAll(codes, ",", " "))
	slices.Sort(words)
	return strings.Join(words, " ")
}

func TestPEMTexts(t *testing.T) {
	const begin, end = "-----BEGIN CERTIFICATE-----", "-----END CERTIFICATE-----"
	base64 := strings.Repeat("MIIBa+/0", 8)
	for v, want := range map[string]string{
		begin + " MIIB " + end: "", begin + "\nMIIB\n" + end + "\n" + begin + "\nMIIB\n" + end: "", begin + " MIIB " + end + begin + " MIIB " + end: "pem-marker", begin + "MIIB" + end + begin + "MIIB" + end: "pem-lines-joined", begin + `\nMIIB\n` + end: "pem-escaped-line-ends",
		begin + " MIIB " + end + " " + begin + " MIIB " + end: "pem-marker", begin + " MIIB " + end + "\n" + begin + " MIIB " + end: "",
		begin + "\nMIIB\n" + end + "\n" + begin + "\nMIIB": "pem-marker", begin + "\nMIIB\n" + end + "\n" + begin + "\n${second}\n" + end: "",
		begin + "\n" + `\n` + end: "pem-escaped-line-ends", begin + " MIIB": "pem-cut-off", begin + "MIIB": "pem-lines-joined", begin + " ${body}": "", "${pem}": "", "----BEGIN CERTIFICATE----- MIIB " + end: "pem-marker", "-----BEGIN CERTIFICATE---- MIIB " + end: "pem-marker",
		"-----BEGIN CERTIFICATE MIIB": "pem-cut-off", "-----BEGIN PUBLIC KEY----- MIIB -----END PUBLIC KEY-----": "pem-wrong-block", "-----BEGIN PRIVATE KEY----- MIIB -----END PRIVATE KEY-----": "pem-wrong-block",
		"/etc/kafka/ca.pem": "pem-is-path", "ca.CRT": "pem-is-path", "a.cer": "pem-is-path", "a.key": "pem-is-path", "a.jks": "pem-is-path", "a.p12": "pem-is-path", "/etc/kafka": "pem-is-path", "/etc": "", "./a": "pem-is-path", "~/a": "pem-is-path", "file:a": "pem-is-path",
		"a b.pem": "", "BEGIN%20CERT": "pem-without-markers", "BEGIN+CERT": "pem-without-markers", "${a}BEGIN%20": "pem-without-markers", base64: "pem-without-markers", base64[1:]: "", base64 + "-": "", "CA": "", "MIIB\n" + end: "pem-without-markers", "-----BEGIN  CERTIFICATE----- MIIB " + end: "", "-----BEGIN\nCERTIFICATE----- MIIB " + end: "",
		"Bag: <No Attributes>\n" + begin + " MIIB":              "pem-cut-off",
		"ssl.truststore.certificates=" + begin + " MIIB " + end: "value-repeats-key",
		"/" + strings.Repeat("-", 60) + "/b":                    "pem-is-path", "/" + strings.Repeat("-", 61) + "/b": "",
		strings.Repeat("-", 246) + ".pem": "pem-is-path", strings.Repeat("-", 247) + ".pem": "",
		`"/etc/kafka/ca.pem"`: "pem-is-path", "'ca.pem'": "pem-is-path",
	} {
		_, problems := checkBody(bodyWith(dest("security.protocol", "SSL", "ssl.truststore.type", "PEM", "ssl.truststore.certificates", v)...), nil)
		if got := unordered(codesOf(problems)); got != want {
			t.Errorf("%.60q: %s, want %s", v, got, want)
		}
	}
	for kind, want := range map[string]string{"": "", "RSA ": "pem-key-format", "EC ": "pem-key-format", "DSA ": "pem-key-format", "OPENSSH ": "pem-key-format", "SSH2 ENCRYPTED ": "pem-key-format pem-key-password"} {
		key := "-----BEGIN " + kind + "PRIVATE KEY----- MIIB -----END " + kind + "PRIVATE KEY-----"
		_, problems := checkBody(bodyWith(dest("security.protocol", "SSL", "ssl.keystore.type", "PEM", "ssl.keystore.certificate.chain", begin+" MIIB "+end, "ssl.keystore.key", key)...), nil)
		if got := unordered(codesOf(problems)); got != want {
			t.Errorf("%q: %s, want %s", kind, got, want)
		}
	}
}

func TestStorePaths(t *testing.T) {
	for v, want := range map[string]string{
		"/etc/a.jks": "", "/tmp/a.jks": "store-in-tmp", "/tmpa/a.jks": "", "a.jks": "store-path-relative", "./a.jks": "store-path-relative", "${dir}/a.jks": "", `C:\a.jks`: "", "c:/a.jks": "", "C:a.jks": "store-path-relative", "1:/a.jks": "store-path-relative",
		"C:": "store-path-relative", `C:\`: "store-path-not-one-file", "-----BEGIN CERTIFICATE-----": "pem-as-path",
	} {
		_, problems := checkBody(bodyWith(dest("security.protocol", "SSL", "ssl.truststore.location", v)...), nil)
		if got := codesOf(problems); got != want {
			t.Errorf("%q: %s, want %s", v, got, want)
		}
	}
}

package validate

import (
	"path"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate/internal/pem"
)

var (
	rulePEMMarker = &Rule{
		Code: "pem-marker", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE DefaultSslEngineFactory.java; KRUN",
		Title:   "A PEM marker is not standard.",
		Why:     "Kafka accepts any number of hyphens, but other tools need five; and it ignores a block without whitespace after its markers, without its END, or before another on its line.",
		Cure:    "Use five hyphens on each side, and a line break after each marker.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PEM", "ssl.truststore.certificates=----BEGIN CERTIFICATE----- MIIB -----END CERTIFICATE-----"),
	}
	rulePEMWrongBlock = &Rule{
		Code: "pem-wrong-block", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java",
		Title:   "The PEM text contains another kind of block, or more than one key.",
		Why:     "Kafka needs at least one certificate or exactly one private key, and rejects the text.",
		Cure:    "Use only the blocks that the message names.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PEM", "ssl.truststore.certificates=-----BEGIN PUBLIC KEY----- MIIB -----END PUBLIC KEY-----"),
	}
	rulePEMEscaped = &Rule{
		Code: "pem-escaped-line-ends", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java",
		Title:   "The PEM text contains \\n as two characters instead of line breaks.",
		Why:     "Kafka finds no entry and rejects it.",
		Cure:    "Replace each \\n with a line break.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PEM", `ssl.truststore.certificates=-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----`),
	}
	rulePEMCut = &Rule{
		Code: "pem-cut-off", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java",
		Title:   "The PEM text is incomplete.",
		Why:     "Kafka finds no entry and rejects it; values of several lines are often cut at the first line.",
		Cure:    "Copy the whole block, from BEGIN to END.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PEM", "ssl.truststore.certificates=-----BEGIN CERTIFICATE----- MIIB"),
	}
	rulePEMDamaged = &Rule{
		Code: "pem-damaged", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java",
		Title:   "The text between the PEM markers is damaged.",
		Why:     "Kafka can't decode it and rejects it.",
		Cure:    "Copy the whole text again from its file.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PEM", "ssl.truststore.certificates=-----BEGIN CERTIFICATE----- MII_ -----END CERTIFICATE-----"),
	}
	rulePEMLostLine = &Rule{
		Code: "pem-too-short", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE DefaultSslEngineFactory.java; KBROKER",
		Title:   "The text between the PEM markers has lost a line, or is only an example.",
		Why:     "Kafka can't decode it and rejects it.",
		Cure:    "Copy the whole text again from its file.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PEM", "ssl.truststore.certificates=-----BEGIN CERTIFICATE----- MIIB"+strings.Repeat("A", 60)+" AAAA -----END CERTIFICATE-----"),
	}
	rulePEMKeyFormat = &Rule{
		Code: "pem-key-format", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE SslConfigs.java",
		Title:   "The private key is not in PKCS#8 form, or neither an RSA, a DSA nor an EC key.",
		Why:     "Kafka reads only such keys.",
		Cure:    "Convert it with openssl pkcs8 -topk8 -nocrypt; the result begins with -----BEGIN PRIVATE KEY-----.",
		Example: exampleWith("security.protocol=SSL", "ssl.keystore.type=PEM", "ssl.keystore.certificate.chain=CHAIN", "ssl.keystore.key=-----BEGIN RSA PRIVATE KEY----- MIIB -----END RSA PRIVATE KEY-----"),
	}
	rulePEMEncryption = &Rule{
		Code: "pem-key-encryption", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE DefaultSslEngineFactory.java; KRUN",
		Title:   "The private key is encrypted in a form that only newer versions of Java can read.",
		Why:     "Brokers with Java 17 or older reject PBES2, the default of openssl.",
		Cure:    "Encrypt it with openssl pkcs8 -topk8 -v1 PBE-SHA1-3DES, unless the brokers have Java 21.",
		Example: exampleWith("security.protocol=SSL", "ssl.keystore.type=PEM", "ssl.keystore.certificate.chain=CHAIN", "ssl.key.password=SECRET", "ssl.keystore.key=-----BEGIN ENCRYPTED PRIVATE KEY----- MBIwDQYJKoZIhvcNAQUNBQAEAQA= -----END ENCRYPTED PRIVATE KEY-----"),
	}
	rulePEMOrder = &Rule{
		Code: "pem-chain-order", Severity: SeverityError, Confidence: link.Observed, Source: "APACHE DefaultSslEngineFactory.java; KRUN",
		Title:   "The certificates of the chain are not in order.",
		Why:     "Java rejects a chain in which a certificate is not followed by that of its issuer.",
		Cure:    "Begin with the certificate of the key, followed by that of its issuer, and so on.",
		Example: exampleWith("security.protocol=SSL", "ssl.keystore.type=PEM", "ssl.keystore.key=KEY", "ssl.keystore.certificate.chain=-----BEGIN CERTIFICATE----- MDEwLwIBATAKBggqhkjOPQQDAjANMQswCQYDVQQDDAJjYTAAMA0xCzAJBgNVBAMMAmNh -----END CERTIFICATE-----\n-----BEGIN CERTIFICATE----- MDMwMQIBATAKBggqhkjOPQQDAjANMQswCQYDVQQDDAJjYTAAMA8xDTALBgNVBAMMBGxpbms= -----END CERTIFICATE-----"),
	}
	rulePEMPath = &Rule{
		Code: "pem-is-path", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java",
		Title:   "A file's path is set where PEM text is needed.",
		Why:     "Kafka finds no entry and rejects it.",
		Cure:    "Replace the path with the text of the file.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PEM", "ssl.truststore.certificates=/etc/kafka/ca.pem"),
	}
	rulePEMNoMarkers = &Rule{
		Code: "pem-without-markers", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java",
		Title:   "The text has no PEM markers that Kafka recognizes.",
		Why:     "Kafka finds no entry and rejects it.",
		Cure:    "Copy the PEM text with its BEGIN and END lines.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PEM", "ssl.truststore.certificates=MIIBa+b0MIIBa+b0MIIBa+b0MIIBa+b0MIIBa+b0MIIBa+b0MIIBa+b0MIIBa+b0MIIBa+b0MIIBa+b0"),
	}
	rulePEMJoined = &Rule{
		Code: "pem-lines-joined", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java",
		Title:   "There is no whitespace after a PEM marker.",
		Why:     "Kafka finds no entry and rejects it.",
		Cure:    "Add a line break after each marker.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PEM", "ssl.truststore.certificates=-----BEGIN CERTIFICATE-----MIIB-----END CERTIFICATE-----"),
	}
)

// notText removes the mark of omitted text, and a remark of openssl that looks like a placeholder.
var notText = strings.NewReplacer("...", "", "<No Attributes>", "")

// checkPEM checks PEM text, which Kafka reads only if the connection uses TLS. It returns the data of the
// first block, nil if that is unknown.
func checkPEM(r *report, e *link.Config, s *spec, v string, idle bool) []byte {
	v = withoutKey(r, e, v)
	if v == "" || idle || text.IsStandIn(v) && !text.IsNullWord(v) {
		return nil
	}
	what, kind := "certificate", pem.Certificate
	if s.grammar == pemKey {
		what, kind = "private key", pem.PrivateKey
	}
	if !strings.Contains(v, "BEGIN ") {
		if _, fault := pem.Read(v, kind); fault != pem.Sound { // other whitespace after BEGIN is valid
			checkNoPEM(r, e, v, what)
		}
		return nil
	}
	abridged := strings.Contains(v, "...")
	v = notText.Replace(v)
	blocks, fault := pem.Read(v, kind)
	if fault != pem.Sound && text.Templated(v) {
		return nil
	}
	add := func(rule *Rule, message, hint string) { r.add(rule, valueOf(e), e.Name+" "+message, hint) }
	markers := "Use -----BEGIN " + kind + "----- and -----END " + kind + "-----, each on a line of its own."
	switch {
	case s.grammar == pemKey && pem.OtherKey(v):
		add(rulePEMKeyFormat, "contains a private key that is not in PKCS#8 form", rulePEMKeyFormat.Cure)
	case fault == pem.Several:
		add(rulePEMWrongBlock, "contains more than one private key", "Remove all keys except that of the certificate.")
	case fault == pem.Sound && s.grammar == pemKey && pem.ForeignKey(blocks[0]):
		add(rulePEMKeyFormat, "contains a private key that is neither an RSA, a DSA nor an EC key", "Use an RSA or EC key, and a certificate for it.")
	case fault == pem.Sound && s.grammar == pemKey && pem.UsesPBES2(blocks[0]):
		add(rulePEMEncryption, "contains a key that is encrypted with PBES2, which Java 17 and older can't read", rulePEMEncryption.Cure)
	case fault == pem.Sound && !abridged && slices.ContainsFunc(blocks, pem.Incomplete):
		add(rulePEMLostLine, "contains a "+what+" that is too short", rulePEMLostLine.Cure)
	case fault == pem.Sound && s.id == kKeystoreChain && !pem.Linked(blocks):
		add(rulePEMOrder, "contains a certificate that is not followed by that of its issuer", rulePEMOrder.Cure)
	case fault == pem.Sound && pem.JoinedMarker(v):
		add(rulePEMMarker, "has no line break or space after a marker, so Kafka ignores that block", rulePEMJoined.Cure)
	case fault == pem.Sound && !abridged && strings.Count(v, "-BEGIN "+kind) > len(blocks) && !text.Templated(v):
		add(rulePEMMarker, "has a "+what+" that Kafka ignores, because it shares its line with the next one or is damaged", "Copy each block whole, and put a line break after it.")
	case fault == pem.Sound && !pem.EvenDashes(v):
		add(rulePEMMarker, "has a marker without five hyphens on each side", markers)
	case fault == pem.Sound:
	case !strings.Contains(v, kind), fault == pem.Request:
		add(rulePEMWrongBlock, "contains a block that is not a "+what, "Replace it with the "+what+".")
	case strings.Contains(v, `\n`) || strings.Contains(v, `\r`):
		add(rulePEMEscaped, `contains \n as two characters instead of line breaks`, rulePEMEscaped.Cure)
	case fault == pem.Empty:
		add(rulePEMCut, "has nothing between its markers", rulePEMCut.Cure)
	case fault == pem.Damaged:
		add(rulePEMDamaged, "contains text that can't be decoded", rulePEMDamaged.Cure)
	case pem.JoinedMarker(v):
		hint := text.Disguise(v) // the reason why the lines are joined
		if hint == "" {
			hint = rulePEMJoined.Cure
		}
		add(rulePEMJoined, "has no line break or space after a marker, so Kafka finds no "+what, hint)
	case !strings.Contains(v, "END "):
		add(rulePEMCut, "has a BEGIN marker but no END: the text is cut off", rulePEMCut.Cure)
	case pem.EvenDashes(v):
		add(rulePEMDamaged, "contains characters that PEM text can't have", rulePEMDamaged.Cure)
	default:
		add(rulePEMNoMarkers, "has markers that Kafka doesn't recognize", markers)
	}
	if len(blocks) == 0 {
		return nil
	}
	return blocks[0]
}

// checkNoPEM reports a value that can't be PEM text: a path, or base64 without markers. Other short
// texts are probably placeholders.
func checkNoPEM(r *report, e *link.Config, v, what string) {
	encoded := strings.Contains(v, "BEGIN%20")
	switch {
	case text.Templated(v) && !encoded:
	case text.IsNullWord(v):
		r.add(rulePEMNoMarkers, valueOf(e), e.Name+" is the word "+v+", not PEM text")
	case text.BlockMarker(v) == v:
		r.add(rulePEMNoMarkers, valueOf(e), e.Name+" is "+v+", a mark of YAML: the text after it is lost")
	case strings.Contains(strings.ToUpper(v), "-BEGIN "):
		r.add(rulePEMNoMarkers, valueOf(e), e.Name+" has its markers in small letters, which Kafka doesn't recognize", "Use -----BEGIN and -----END in capitals.")
	case len(v) >= 40 && text.Base64Text(v):
		r.add(rulePEMNoMarkers, valueOf(e), e.Name+" is PEM text in base64, which Kafka doesn't decode", "Decode it.")
	case looksLikePath(v):
		r.add(rulePEMPath, valueOf(e), e.Name+" is the path of a file, but must be the text itself",
			"Replace the path with the text of the "+what+", or use the config that ends in .location for a file on the brokers.")
	case encoded || strings.Contains(v, "BEGIN+"):
		r.add(rulePEMNoMarkers, valueOf(e), e.Name+" is URL-encoded, which Kafka doesn't decode", "Decode it.")
	case len(v) >= 64 && strings.Trim(v, base64Letters) == "", strings.Contains(v, "END "):
		r.add(rulePEMNoMarkers, valueOf(e), e.Name+" has no -----BEGIN marker")
	}
}

// base64Letters has the characters of base64 and whitespace.
const base64Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=\r\n\t "

func looksLikePath(v string) bool {
	v = strings.Trim(v, `"'`) // a properties file keeps quotes
	if strings.ContainsAny(v, "\n\r ") || len(v) > 250 {
		return false
	}
	return slices.Contains([]string{".pem", ".crt", ".cer", ".key", ".jks", ".p12"}, strings.ToLower(path.Ext(v))) ||
		strings.HasPrefix(v, "/") && strings.Count(v, "/") > 1 && len(v) < 64 || strings.HasPrefix(v, "./") || strings.HasPrefix(v, "~/") || strings.HasPrefix(v, "file:")
}

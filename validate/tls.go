package validate

import (
	"path"
	"regexp"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate/internal/pem"
)

var (
	ruleKeyWithoutChain = &Rule{
		Code: "keystore-incomplete", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java:278-326",
		Title:   "A key is set without its certificate chain, or the chain without the key.",
		Why:     "Kafka rejects one without the other.",
		Cure:    "Add the missing one, or remove both.",
		Example: exampleWith("security.protocol=SSL", "ssl.keystore.type=PEM", "ssl.keystore.certificate.chain=CHAIN"),
	}
	rulePEMType = &Rule{
		Code: "pem-type", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java:278-326",
		Title:   "PEM text is set, but the store type is not PEM.",
		Why:     "Kafka rejects it; the default type is JKS.",
		Cure:    "Set the store type to PEM.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.certificates=CA"),
	}
	ruleStoreTwice = &Rule{
		Code: "store-twice", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java:278-326",
		Title:   "A store is set as file and as text.",
		Why:     "Kafka rejects the combination.",
		Cure:    "Remove the file or the text.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PEM", "ssl.truststore.certificates=CA", "ssl.truststore.location=/etc/kafka/ca.pem"),
	}
	rulePEMPassword = &Rule{
		Code: "pem-store-password", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java:278-326",
		Title:   "A store password is set for PEM.",
		Why:     "Kafka rejects it; PEM has only a key password.",
		Cure:    "Remove it, or rename it to ssl.key.password.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PEM", "ssl.truststore.certificates=CA", "ssl.truststore.password=SECRET"),
	}
	rulePasswordAlone = &Rule{
		Code: "store-password-alone", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java:278-326",
		Title:   "A store password is set, but no store.",
		Why:     "Kafka rejects it.",
		Cure:    "Add the store, or remove the password.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.password=SECRET"),
	}
	ruleStoreNoPassword = &Rule{
		Code: "keystore-without-password", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE DefaultSslEngineFactory.java:278-326",
		Title:   "A keystore has no password.",
		Why:     "Kafka rejects it.",
		Cure:    "Add the password of the store.",
		Example: exampleWith("security.protocol=SSL", "ssl.keystore.location=/etc/kafka/key.jks"),
	}
	ruleTrustNoPassword = &Rule{
		Code: "truststore-without-password", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE DefaultSslEngineFactory.java; KBROKER",
		Title:   "A truststore of type PKCS12 has no password.",
		Why:     "Its certificates are usually encrypted. Java then skips them, and trusts no broker.",
		Cure:    "Add the password of the store, unless it was created without one.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PKCS12", "ssl.truststore.location=/etc/kafka/trust.p12"),
	}
	ruleEmptyStore = &Rule{
		Code: "store-value-empty", Severity: SeverityError, Confidence: link.Observed, Source: "APACHE DefaultSslEngineFactory.java:278-326; KBROKER",
		Title:   "A config of a store is empty.",
		Why:     "For Kafka an empty value is not a missing one, so it can't create the client.",
		Cure:    "Remove the config, or set its value.",
		Example: exampleWith("security.protocol=SSL", "ssl.keystore.location="),
	}
	ruleOtherKey = &Rule{
		Code: "pem-key-of-other-certificate", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE DefaultSslEngineFactory.java; KBROKER",
		Title:   "The private key doesn't belong to the first certificate of the chain.",
		Why:     "Kafka creates the client, but every handshake that needs its certificate fails.",
		Cure:    "Use the key for which the certificate was issued, and begin the chain with that certificate.",
		Example: exampleWith("security.protocol=SSL", "ssl.keystore.type=PEM", "ssl.keystore.key=-----BEGIN PRIVATE KEY----- MBsCAQAwDQYJKoZIhvcNAQEBBQAEBzAFAgEAAgA= -----END PRIVATE KEY-----", "ssl.keystore.certificate.chain=-----BEGIN CERTIFICATE----- MCAwHgIBATAAMAAwADAAMBEwCQYHKoZIzj0CAQMEAAQBAg== -----END CERTIFICATE-----"),
	}
	ruleNotForClients = &Rule{
		Code: "pem-certificate-not-for-clients", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE DefaultSslEngineFactory.java; KBROKER",
		Title:   "The first certificate of the chain is not issued for clients.",
		Why:     "A link is a client. A broker that asks for its certificate ends the handshake with certificate_unknown.",
		Cure:    "Use a certificate whose key usage has digitalSignature, and whose extended key usage has clientAuth.",
		Example: exampleWith("security.protocol=SSL", "ssl.keystore.type=PEM", "ssl.keystore.key=KEY", "ssl.keystore.certificate.chain=-----BEGIN CERTIFICATE----- MEQwQgIBATAAMA0xCzAJBgNVBAMMAmNhMAAwDzENMAsGA1UEAwwEbGluazAAoxcwFTATBgNVHSUEDDAKBggrBgEFBQcDAQ== -----END CERTIFICATE-----"),
	}
	rulePEMNothing = &Rule{
		Code: "pem-without-text", Severity: SeverityWarning, Confidence: link.Inferred, Source: "APACHE DefaultSslEngineFactory.java:278-326",
		Title:   "The store type is PEM, but neither text nor file is set.",
		Why:     "The type has no effect.",
		Cure:    "Add the PEM text, or remove the type.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.type=PEM"),
	}
	rulePEMKeyPassword = &Rule{
		Code: "pem-key-password", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE SslConfigs.java",
		Title:   "The private key is encrypted, but its password is missing.",
		Why:     "Kafka rejects an encrypted key without ssl.key.password.",
		Cure:    "Add ssl.key.password, or use an unencrypted key.",
		Example: exampleWith("security.protocol=SSL", "ssl.keystore.type=PEM", "ssl.keystore.certificate.chain=CHAIN", "ssl.keystore.key=-----BEGIN ENCRYPTED PRIVATE KEY----- MIIB -----END ENCRYPTED PRIVATE KEY-----"),
	}
	rulePEMKeyPlain = &Rule{
		Code: "pem-key-not-encrypted", Severity: SeverityError, Confidence: link.Observed, Source: "APACHE DefaultSslEngineFactory.java; KRUN",
		Title:   "A key password is set, but the private key is not encrypted.",
		Why:     "Kafka tries to decrypt the key, and rejects it.",
		Cure:    "Remove ssl.key.password, or use the encrypted key.",
		Example: exampleWith("security.protocol=SSL", "ssl.keystore.type=PEM", "ssl.keystore.certificate.chain=CHAIN", "ssl.keystore.key=-----BEGIN PRIVATE KEY----- MIIB -----END PRIVATE KEY-----", "ssl.key.password=SECRET"),
	}
	ruleStoreIsPEM = &Rule{
		Code: "store-is-pem", Severity: SeverityWarning, Confidence: link.Inferred, Source: "APACHE DefaultSslEngineFactory.java:278-326",
		Title:   "The name of a store's file doesn't match the store type.",
		Why:     "Kafka reads the file as that type, by default JKS, and fails.",
		Cure:    "Set the type that the file has.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.location=/etc/kafka/ca.pem"),
	}
	rulePEMAsPath = &Rule{
		Code: "pem-as-path", Severity: SeverityWarning, Confidence: link.Inferred, Source: "APACHE DefaultSslEngineFactory.java",
		Title:   "PEM text is set where a file's path is needed.",
		Why:     "No such file exists.",
		Cure:    "Rename the config to the one for PEM text.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.location=-----BEGIN CERTIFICATE----- MIIB -----END CERTIFICATE-----"),
	}
	ruleTmpStore = &Rule{
		Code: "store-in-tmp", Severity: SeverityWarning, Confidence: link.Documented, Source: "DOC-SEC",
		Title:   "A store is in /tmp.",
		Why:     "Files there can disappear, as the documentation warns.",
		Cure:    "Move the store to a permanent folder, the same on each broker.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.location=/tmp/trust.jks"),
	}
	ruleRelativeStore = &Rule{
		Code: "store-path-relative", Severity: SeverityWarning, Confidence: link.Inferred, Source: "DOC-SEC",
		Title:   "The path of a store is relative.",
		Why:     "Each broker opens the file, starting from its own folder.",
		Cure:    "Use the absolute path of the file on the brokers.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.location=certs/trust.jks"),
	}
	ruleNoSingleFile = &Rule{
		Code: "store-path-not-one-file", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE DefaultSslEngineFactory.java; KBROKER",
		Title:   "The path of a store names a folder, or several files.",
		Why:     "Kafka opens the whole value as one file, and can't create the client.",
		Cure:    "Use the path of one file, and put all certificates into that file.",
		Example: exampleWith("security.protocol=SSL", "ssl.truststore.location=/etc/kafka/a.jks,/etc/kafka/b.jks"),
	}
)

// stores has the keys of the two stores of a side. A store is a file with a type and a password, or a
// PEM text.
var stores = [...]struct{ kind, location, password, text keyID }{
	{kKeystoreType, kKeystoreLocation, kKeystorePassword, kKeystoreKey},
	{kTruststoreType, kTruststoreLocation, kTruststorePassword, kTruststoreCertificates},
}

// checkTLS checks what Apache Kafka's DefaultSslEngineFactory needs, unless another class takes its place.
func checkTLS(r *report, e connectionSide) {
	if e.key(kEngine).set && lookupClass(e.key(kEngine).value) == nil {
		return
	}

	checkStores(r, e)
	checkEmptyStores(r, e)
	checkVersions(r, e)
	if own := &e.identities[e.side]; own.key != nil && pem.Mismatch(own.key, own.certificate) && !e.hasProblem(r, kKeystoreKey, kKeystoreChain) {
		r.add(ruleOtherKey, e.valueOf(kKeystoreKey), e.name(kKeystoreKey)+" is not the key of the first certificate in "+e.name(kKeystoreChain))
	}
	if usage := pem.MissingClientUsage(e.identities[e.side].certificate); usage != "" && !e.hasProblem(r, kKeystoreChain) {
		r.add(ruleNotForClients, e.valueOf(kKeystoreChain), "the first certificate in "+e.name(kKeystoreChain)+" is not for clients: its usages lack "+usage)
	}
}

// storeIdentity stores the first block of a PEM text, if that is the client's key or certificate.
func (h *half) storeIdentity(s *spec, block []byte) {
	switch s.id {
	case kKeystoreKey:
		h.identities[s.side].key = block
	case kKeystoreChain:
		h.identities[s.side].certificate = block
	}
}

// checkEmptyStores reports each empty config of a store that Kafka rejects: unlike a missing one, it counts as set.
func checkEmptyStores(r *report, e connectionSide) {
	isEmpty := func(id keyID) bool { return e.key(id).given && !e.key(id).set }
	add := func(rule *Rule, id keyID) {
		r.add(rule, e.valueOf(id), e.name(id)+" is empty, and Kafka reads that as a value", "Remove "+e.name(id)+", or set its value.")
	}

	for _, id := range [...]keyID{kKeystoreLocation, kKeystoreKey, kKeystoreChain, kTruststoreLocation, kTruststoreCertificates} {
		if isEmpty(id) {
			add(ruleEmptyStore, id)
		}
	}
	for _, st := range stores {
		file := e.key(st.location)
		if isEmpty(st.kind) && file.set {
			add(ruleEmptyStore, st.kind)
		}
		switch {
		case !isEmpty(st.password):
		case e.key(st.kind).value == "PEM", e.key(st.text).set, !file.set && file.likelyEntry != embedded:
			add(ruleEmptyStore, st.password)
		default:
			add(ruleEmptyValue, st.password) // few files have the empty password
		}
	}

	switch key, password := e.key(kKeystoreKey), e.key(kKeystorePassword); {
	case !isEmpty(kKeyPassword):
	case pem.PlainKey(key.value):
		add(ruleEmptyStore, kKeyPassword)
	case key.set, e.key(kKeystoreLocation).set && (password.set || !password.given):
		add(ruleEmptyValue, kKeyPassword) // few keys are encrypted with it
	}
}

// checkStores checks the combinations of store settings that are not empty (X29), and reports the first
// problem of each store.
func checkStores(r *report, e connectionSide) {
	for i, st := range stores {
		private := i == 0
		kind := e.key(st.kind).value
		if kind == "" && (!e.key(st.kind).given || e.key(st.text).set) {
			kind = "JKS"
		} else if text.Templated(kind) {
			kind = ""
		}
		inText, file, password := e.key(st.text).set, e.key(st.location).set, e.key(st.password).set
		chain, keyPassword := e.key(kKeystoreChain).set, e.key(kKeyPassword).set
		is := typeOfFile(e.key(st.location).value)
		if file && (kind != "PEM" || !inText && !password) {
			checkFileName(r, e, st.location, st.kind, st.password, kind)
		}
		switch {
		case private && inText && !e.key(kKeystoreChain).given:
			e.addMissing(r, ruleKeyWithoutChain, kKeystoreChain, e.valueOf(kKeystoreKey), e.name(kKeystoreKey)+" is set, but "+e.name(kKeystoreChain)+" is missing")
		case private && !e.key(kKeystoreKey).given && chain:
			e.addMissing(r, ruleKeyWithoutChain, kKeystoreKey, e.valueOf(kKeystoreChain), e.name(kKeystoreChain)+" is set, but "+e.name(kKeystoreKey)+" is missing")
		case inText && kind != "PEM" && kind != "":
			r.add(rulePEMType, e.valueOf(st.text), e.name(st.text)+" needs "+e.name(st.kind)+"=PEM, which is "+show(kind))
		case inText && file:
			r.add(ruleStoreTwice, e.valueOf(st.location), e.name(st.location)+" and "+e.name(st.text)+" can't be combined")
		case private && inText && strings.Contains(e.key(kKeystoreKey).value, "ENCRYPTED PRIVATE KEY") && !e.key(kKeyPassword).given:
			e.addMissing(r, rulePEMKeyPassword, kKeyPassword, e.valueOf(kKeystoreKey), e.name(kKeystoreKey)+" is an encrypted key, but "+e.name(kKeyPassword)+" is missing")
		case private && inText && keyPassword && pem.PlainKey(e.key(kKeystoreKey).value):
			r.add(rulePEMKeyPlain, e.valueOf(kKeyPassword), e.name(kKeyPassword)+" is set, but the key in "+e.name(kKeystoreKey)+" is not encrypted")
		case password && (inText || file && kind == "PEM"):
			hint := "Remove it."
			if !inText && is != "" && is != "PEM" {
				hint = "Set " + e.name(st.kind) + "=" + is + "."
			} else if private {
				hint = "Remove it, or rename it to " + e.name(kKeyPassword) + " if it belongs to the key."
			}
			r.add(rulePEMPassword, e.valueOf(st.password), e.name(st.password)+" can't be set for PEM", hint)
		case inText:
		case !file && (e.key(st.text).given || e.key(st.location).given): // checkEmptyStores reports it
		case password && !file:
			e.addMissing(r, rulePasswordAlone, st.location, e.valueOf(st.password), e.name(st.password)+" is set, but "+e.name(st.location)+" is missing")
		case private && file && kind != "PEM" && kind != "" && !e.key(st.password).given:
			e.addMissing(r, ruleStoreNoPassword, st.password, e.valueOf(st.location), e.name(st.location)+" is set, but "+e.name(st.password)+" is missing")
		case file && kind != "PEM" && kind != "" && (is == "PKCS12" || is == "" && text.EqualFold(kind, "PKCS12")) && !e.key(st.password).given:
			e.addMissing(r, ruleTrustNoPassword, st.password, e.valueOf(st.location), e.name(st.location)+" is a PKCS12 file, but "+e.name(st.password)+" is missing")
		case kind == "PEM" && !file && e.key(st.text).likelyEntry == 0:
			r.add(rulePEMNothing, e.valueOf(st.kind), e.name(st.kind)+" is PEM, but neither "+e.name(st.text)+" nor a file is set")
		}
	}
}

// typeOfFile returns the store type that files with such a name usually have, empty if that is unknown.
func typeOfFile(name string) string {
	if otherThanOneFile(name) != "" {
		return ""
	}
	switch strings.ToLower(path.Ext(name)) {
	case ".pem", ".crt", ".cer", ".key":
		return "PEM"
	case ".jks":
		return "JKS"
	case ".p12", ".pfx":
		return "PKCS12"
	}
	return ""
}

// checkFileName reports a store whose file name ends like that of a PEM file, but whose type is not
// PEM, or the other way round.
func checkFileName(r *report, e connectionSide, location, typeKey, password keyID, kind string) {
	file := e.key(location).value
	is := typeOfFile(file)
	if is == "" || kind == "" || (is == "PEM") == (kind == "PEM") || e.key(typeKey).likelyEntry != 0 || otherStore(specOf[keyNames[typeKey]], kind) {
		return
	}
	hint := "Set " + e.name(typeKey) + "=" + is + "."
	if is == "PEM" && e.key(password).set {
		hint = "Set " + e.name(typeKey) + "=PEM, and remove " + e.name(password) + "."
	}
	r.add(ruleStoreIsPEM, e.valueOf(location), e.name(location)+" ends with "+strings.ToLower(path.Ext(file))+", but "+e.name(typeKey)+" is "+kind, hint)
}

// checkStorePath checks the path of a store, which brokers open.
func checkStorePath(r *report, e *link.Config, v string) {
	switch {
	case v == "":
	case strings.Contains(v, "BEGIN "):
		twin := "certificate.chain and key"
		if strings.Contains(e.Name, "truststore") {
			twin = "certificates"
		}
		r.add(rulePEMAsPath, valueOf(e), e.Name+" contains PEM text, but must be the path of a file", "Move the text to "+strings.TrimSuffix(e.Name, "location")+twin+".")
	case otherThanOneFile(v) != "":
		r.add(ruleNoSingleFile, valueOf(e), e.Name+" names "+otherThanOneFile(v)+", but must be the path of one file")
	case text.Templated(v), text.IsStandIn(v) && strings.IndexByte(v, '_') > 0, text.Quoted(v):
	case strings.HasPrefix(v, "/tmp/"):
		r.add(ruleTmpStore, valueOf(e), e.Name+" is in /tmp, where files can disappear")
	case strings.HasPrefix(v, "file:"):
		r.add(ruleRelativeStore, valueOf(e), e.Name+" is "+show(v)+", a relative path, but each broker opens the file from its own folder", "Remove file: before the path.")
	case !strings.HasPrefix(v, "/") && !text.DriveLetter(v):
		r.add(ruleRelativeStore, valueOf(e), e.Name+" is "+show(v)+", a relative path, but each broker opens the file from its own folder")
	}
}

// secondPath matches the place where another path begins: after a comma or semicolon, or after the name of a store.
var secondPath = regexp.MustCompile(`(?i)[,;]\s*/|\.(jks|p12|pfx|pem|crt|cer)[,;:\s]+\S`)

// otherThanOneFile returns what a path names if that is not one file, and else "".
func otherThanOneFile(v string) string {
	if v == "" {
		return ""
	}

	v, _ = fillIn(v)
	name := v[strings.LastIndexAny(v, `/\`)+1:]
	switch {
	case name == "", name == ".", name == "..":
		return "a folder"
	case strings.Count(name, "*") == 1:
		return "a pattern of files"
	case strings.ContainsAny(v, ",;: ") && secondPath.MatchString(v):
		return "several files"
	}
	return ""
}

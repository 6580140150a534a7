package kafkasource

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/pavlo-v-chernykh/keystore-go/v4"
	"software.sslmate.com/src/go-pkcs12"
)

const (
	maxStoreBytes = 16 << 20
	jksMagic      = "\xfe\xed\xfe\xed" // Java tells JKS from PKCS12 by the content, whichever of them is the type
)

// trustedCertificates returns nil, which means those of the system, if the link names none.
func trustedCertificates(l *store.Link) (*x509.CertPool, error) {
	if l.Value("ssl.truststore.certificates") == "" && l.Value("ssl.truststore.location") == "" {
		return nil, nil
	}
	certificates, err := readTrustStore(l)
	if err != nil {
		return nil, fmt.Errorf("the trust store: %w", err)
	}
	if len(certificates) == 0 {
		return nil, errors.New("the trust store has no certificate")
	}

	pool := x509.NewCertPool()
	for _, der := range certificates {
		certificate, err := x509.ParseCertificate(der)
		if err != nil {
			return nil, fmt.Errorf("the trust store: %w", err)
		}
		pool.AddCert(certificate)
	}
	return pool, nil
}

func readTrustStore(l *store.Link) (certificates [][]byte, _ error) {
	if text := l.Value("ssl.truststore.certificates"); text != "" {
		return pemBlocks(text, "CERTIFICATE")
	}
	file, err := readStore(l.Value("ssl.truststore.location"))
	if err != nil {
		return nil, err
	}

	password := l.Value("ssl.truststore.password")
	switch {
	case strings.EqualFold(l.Value("ssl.truststore.type"), "PEM"):
		return pemBlocks(string(file), "CERTIFICATE")
	case bytes.HasPrefix(file, []byte(jksMagic)):
		if password == "" {
			return nil, errors.New("a JKS file without ssl.truststore.password is not supported")
		}
		jks := keystore.New()
		if err := jks.Load(bytes.NewReader(file), []byte(password)); err != nil {
			return nil, err
		}
		for _, alias := range jks.Aliases() {
			if !jks.IsTrustedCertificateEntry(alias) {
				continue
			}
			entry, err := jks.GetTrustedCertificateEntry(alias)
			if err != nil {
				return nil, err
			}
			certificates = append(certificates, entry.Certificate.Content)
		}
		return certificates, nil
	}

	parsed, err := pkcs12.DecodeTrustStore(file, password)
	for _, certificate := range parsed {
		certificates = append(certificates, certificate.Raw)
	}
	return certificates, err
}

// ownCertificates returns the client's certificate with its key, or nil if the link has none.
func ownCertificates(l *store.Link) ([]tls.Certificate, error) {
	if l.Value("ssl.keystore.key")+l.Value("ssl.keystore.certificate.chain")+l.Value("ssl.keystore.location") == "" {
		return nil, nil
	}
	key, chain, err := readKeyStore(l)
	if err != nil {
		return nil, fmt.Errorf("the key store: %w", err)
	}

	var chainText []byte
	for _, der := range chain {
		chainText = append(chainText, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	pair, err := tls.X509KeyPair(chainText, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})) // checks that they match
	if err != nil {
		return nil, fmt.Errorf("the key store: %w", err)
	}
	return []tls.Certificate{pair}, nil
}

// readKeyStore returns a key in the form PKCS #8, and its certificates.
func readKeyStore(l *store.Link) (key []byte, chain [][]byte, _ error) {
	if l.Value("ssl.keystore.location") == "" {
		return readPEMKey(l.Value("ssl.keystore.key"), l.Value("ssl.keystore.certificate.chain"))
	}
	file, err := readStore(l.Value("ssl.keystore.location"))
	if err != nil {
		return nil, nil, err
	}

	password := l.Value("ssl.keystore.password")
	switch {
	case strings.EqualFold(l.Value("ssl.keystore.type"), "PEM"):
		return readPEMKey(string(file), string(file))
	case bytes.HasPrefix(file, []byte(jksMagic)):
		return readJKSKey(file, password, cmp.Or(l.Value("ssl.key.password"), password))
	}

	private, leaf, issuers, err := pkcs12.DecodeChain(file, password)
	if err != nil {
		return nil, nil, err
	}
	for _, certificate := range append([]*x509.Certificate{leaf}, issuers...) {
		chain = append(chain, certificate.Raw)
	}
	key, err = x509.MarshalPKCS8PrivateKey(private)
	return key, chain, err
}

func readJKSKey(file []byte, storePassword, keyPassword string) (key []byte, chain [][]byte, _ error) {
	jks := keystore.New(keystore.WithOrderedAliases())
	if err := jks.Load(bytes.NewReader(file), []byte(storePassword)); err != nil {
		return nil, nil, err
	}
	for _, alias := range jks.Aliases() {
		if !jks.IsPrivateKeyEntry(alias) {
			continue
		}
		entry, err := jks.GetPrivateKeyEntry(alias, []byte(keyPassword))
		for _, certificate := range entry.CertificateChain {
			chain = append(chain, certificate.Content)
		}
		return entry.PrivateKey, chain, err
	}
	return nil, nil, errors.New("it has no private key")
}

func readPEMKey(keyText, chainText string) (key []byte, chain [][]byte, _ error) {
	if strings.Contains(keyText, "ENCRYPTED PRIVATE KEY") {
		return nil, nil, errors.New("an encrypted PEM key is not supported: decrypt it, or use PKCS12")
	}
	keys, err := pemBlocks(keyText, "PRIVATE KEY")
	if err != nil {
		return nil, nil, err
	}
	if len(keys) != 1 {
		return nil, nil, fmt.Errorf("it has %d private keys instead of one", len(keys))
	}
	chain, err = pemBlocks(chainText, "CERTIFICATE")
	return keys[0], chain, err
}

func readStore(name string) ([]byte, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > maxStoreBytes {
		return nil, fmt.Errorf("%s is no ordinary file of at most %d bytes", name, maxStoreBytes)
	}
	return os.ReadFile(name)
}

// pemBlock matches a block as Kafka reads it: with any number of dashes, and spaces in place of line ends.
var pemBlock = regexp.MustCompile(`-+BEGIN\s*([^-]*?)\s*-+\s+([a-zA-Z0-9+/=\s]*)-+END[^-]*-+`)

// pemBlocks returns the data of the blocks of a kind.
func pemBlocks(text, kind string) (blocks [][]byte, _ error) {
	for _, match := range pemBlock.FindAllStringSubmatch(text, -1) {
		if !strings.HasSuffix(strings.Join(strings.Fields(match[1]), " "), kind) {
			continue
		}
		der, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(strings.Join(strings.Fields(match[2]), ""), "="))
		if err != nil {
			return nil, fmt.Errorf("a PEM block of the kind %s is malformed", kind)
		}
		blocks = append(blocks, der)
	}
	return blocks, nil
}

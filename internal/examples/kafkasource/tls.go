package kafkasource

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// newTLSDialer returns a dialer that follows the ssl.* configs of a link.
func newTLSDialer(l *store.Link) (_ *tls.Dialer, err error) {
	if engine := l.Value("ssl.engine.factory.class"); engine != "" && engine != "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory" {
		return nil, errors.New("ssl.engine.factory.class is not supported")
	}

	config := &tls.Config{}
	if config.RootCAs, err = trustedCertificates(l); err != nil {
		return nil, err
	}
	if config.Certificates, err = ownCertificates(l); err != nil {
		return nil, err
	}
	if config.CipherSuites, err = cipherSuites(l); err != nil {
		return nil, err
	}
	if config.MinVersion, config.MaxVersion, err = versions(l, config.CipherSuites); err != nil {
		return nil, err
	}

	// Go can skip the host name only together with the chain, and ignores CipherSuites for TLS 1.3.
	config.InsecureSkipVerify = skipsHostName(l)
	config.VerifyConnection = func(state tls.ConnectionState) error {
		if config.CipherSuites != nil && !slices.Contains(config.CipherSuites, state.CipherSuite) {
			return fmt.Errorf("%w: the broker has chosen %s, which is not in ssl.cipher.suites", ErrSettings, tls.CipherSuiteName(state.CipherSuite))
		}
		if config.InsecureSkipVerify {
			return verifyChain(state.PeerCertificates, config.RootCAs)
		}
		return nil
	}
	return &tls.Dialer{NetDialer: &net.Dialer{Timeout: 10 * time.Second}, Config: config}, nil
}

// skipsHostName reports whether ssl.endpoint.identification.algorithm is set and empty.
func skipsHostName(l *store.Link) bool {
	const key = "ssl.endpoint.identification.algorithm"
	return l.Value(key) == "" && slices.ContainsFunc(l.Configs, func(c link.Config) bool { return c.Name == key && !c.Null })
}

func verifyChain(chain []*x509.Certificate, roots *x509.CertPool) error {
	opts := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
	for _, issuer := range chain[1:] {
		opts.Intermediates.AddCert(issuer)
	}
	if _, err := chain[0].Verify(opts); err != nil {
		return &tls.CertificateVerificationError{UnverifiedCertificates: chain, Err: err}
	}
	return nil
}

// cipherSuites returns the listed suites that Go has and considers secure, or nil if the link lists none.
func cipherSuites(l *store.Link) (ids []uint16, _ error) {
	names := splitList(l.Value("ssl.cipher.suites"))
	for _, suite := range tls.CipherSuites() {
		if slices.Contains(names, suite.Name) {
			ids = append(ids, suite.ID)
		}
	}
	if len(names) > 0 && ids == nil {
		return nil, errors.New("no suite of ssl.cipher.suites is supported")
	}
	return ids, nil
}

// versions returns the range of the enabled versions that have one of the suites.
func versions(l *store.Link, suites []uint16) (lowest, highest uint16, _ error) {
	enabled := splitList(strings.ToUpper(l.ValueOrDefault("ssl.enabled.protocols")))
	var usable []uint16
	for name, version := range map[string]uint16{"TLSV1.2": tls.VersionTLS12, "TLSV1.3": tls.VersionTLS13} {
		hasSuite := suites == nil || slices.ContainsFunc(tls.CipherSuites(), func(s *tls.CipherSuite) bool {
			return slices.Contains(suites, s.ID) && slices.Contains(s.SupportedVersions, version)
		})
		if hasSuite && slices.Contains(enabled, name) {
			usable = append(usable, version)
		}
	}
	if usable == nil {
		return 0, 0, errors.New("ssl.enabled.protocols and ssl.cipher.suites must allow TLSv1.2 or TLSv1.3")
	}
	return slices.Min(usable), slices.Max(usable), nil
}

package rest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"sync"
	"time"
)

// pki has a certificate authority and the certificate that it issued to a client.
type pki struct {
	pool           *x509.CertPool
	client         tls.Certificate
	ca, chain, key string // PEM
}

// certificates makes them once.
var certificates = sync.OnceValue(func() pki {
	must := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	issue := func(name string, parent *x509.Certificate, signer *ecdsa.PrivateKey) (*x509.Certificate, *ecdsa.PrivateKey) {
		key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		must(err)
		c := &x509.Certificate{
			SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: pkix.Name{CommonName: name},
			NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour),
			KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
			BasicConstraintsValid: true, IsCA: parent == nil,
		}
		if parent == nil {
			parent, signer = c, key
		}
		der, err := x509.CreateCertificate(rand.Reader, c, parent, &key.PublicKey, signer)
		must(err)
		c, err = x509.ParseCertificate(der)
		must(err)
		return c, key
	}
	ca, caKey := issue("simulated CA", nil, nil)
	client, key := issue(user, ca, caKey)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	must(err)
	text := func(kind string, der []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	p := pki{pool: x509.NewCertPool(), ca: text("CERTIFICATE", ca.Raw), chain: text("CERTIFICATE", client.Raw), key: text("PRIVATE KEY", der)}
	p.pool.AddCert(ca)
	p.client, err = tls.X509KeyPair([]byte(p.chain), []byte(p.key))
	must(err)
	return p
})

// linkLogin returns the configs with which a link logs in at the other cluster.
func linkLogin(kind string) []config {
	c := certificates()
	jaas := func(module string) string {
		return "org.apache.kafka.common.security." + module + ` required username="` + user + `" password="` + password + `";`
	}
	trust := []config{{"ssl.truststore.type", "PEM"}, {"ssl.truststore.certificates", c.ca}}
	switch kind {
	case "plaintext":
		return []config{{"security.protocol", "PLAINTEXT"}}
	case "scram256", "scram512":
		mechanism := "SCRAM-SHA-" + kind[len("scram"):]
		return append([]config{{"security.protocol", "SASL_SSL"}, {"sasl.mechanism", mechanism}, {"sasl.jaas.config", jaas("scram.ScramLoginModule")}}, trust...)
	case "plain":
		return []config{{"security.protocol", "SASL_PLAINTEXT"}, {"sasl.mechanism", "PLAIN"}, {"sasl.jaas.config", jaas("plain.PlainLoginModule")}}
	case "plain-tls":
		return append([]config{{"security.protocol", "SASL_SSL"}, {"sasl.mechanism", "PLAIN"}, {"sasl.jaas.config", jaas("plain.PlainLoginModule")}}, trust...)
	case "tls":
		return append([]config{{"security.protocol", "SSL"}}, trust...)
	case "mtls":
		return append(append([]config{{"security.protocol", "SSL"}}, trust...),
			config{"ssl.keystore.type", "PEM"}, config{"ssl.keystore.certificate.chain", c.chain}, config{"ssl.keystore.key", c.key})
	}
	panic("unknown login " + kind)
}

package kafkasource_test

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/pavlo-v-chernykh/keystore-go/v4"
	"github.com/twmb/franz-go/pkg/kfake"
	"software.sslmate.com/src/go-pkcs12"
)

// identity is a key with a certificate that it has signed itself.
type identity struct {
	key              *ecdsa.PrivateKey
	certificate      *x509.Certificate
	keyDER           []byte
	keyPEM, chainPEM string
}

func newIdentity(t *testing.T, addresses ...net.IP) (id identity) {
	var err error
	id.key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: rand.Text()}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IPAddresses: addresses, IsCA: true, BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, id.key.Public(), id.key)
	must(t, err)
	id.certificate, err = x509.ParseCertificate(der)
	must(t, err)
	id.keyDER, err = x509.MarshalPKCS8PrivateKey(id.key)
	must(t, err)

	id.keyPEM = string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: id.keyDER}))
	id.chainPEM = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	return id
}

func writeFile(t *testing.T, data []byte) string {
	name := filepath.Join(t.TempDir(), "store")
	must(t, os.WriteFile(name, data, 0o600))
	return name
}

// newTLSFake returns the address of a broker that demands the client's certificate.
func newTLSFake(t *testing.T, broker, client identity, maxVersion uint16) string {
	clients := x509.NewCertPool()
	clients.AddCert(client.certificate)
	return newFake(t, kfake.TLS(&tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{broker.certificate.Raw}, PrivateKey: broker.key}},
		ClientAuth:   tls.RequireAndVerifyClientCert, ClientCAs: clients, MaxVersion: maxVersion,
	})).ListenAddrs()[0]
}

func jksFile(t *testing.T, own, trusted identity) string {
	jks := keystore.New()
	must(t, jks.SetTrustedCertificateEntry("broker", keystore.TrustedCertificateEntry{Certificate: keystore.Certificate{Type: "X509", Content: trusted.certificate.Raw}}))
	must(t, jks.SetPrivateKeyEntry("client", keystore.PrivateKeyEntry{
		PrivateKey: own.keyDER, CertificateChain: []keystore.Certificate{{Type: "X509", Content: own.certificate.Raw}},
	}, []byte("key-wonder")))
	var file bytes.Buffer
	must(t, jks.Store(&file, []byte("wonder")))
	return writeFile(t, file.Bytes())
}

func TestTLS(t *testing.T) {
	t.Parallel()
	broker, nameless, client := newIdentity(t, net.IPv4(127, 0, 0, 1)), newIdentity(t), newIdentity(t)
	usual, misnamed, old := newTLSFake(t, broker, client, 0), newTLSFake(t, nameless, client, 0), newTLSFake(t, broker, client, tls.VersionTLS12)

	trust := func(text string) []string {
		return []string{"ssl.truststore.type", "PEM", "ssl.truststore.certificates", text}
	}
	key := func(key, chain string) []string {
		return []string{"ssl.keystore.type", "PEM", "ssl.keystore.key", key, "ssl.keystore.certificate.chain", chain}
	}
	oneLine := strings.NewReplacer("\n", " ", "-----", "---").Replace
	ownKey := key(client.keyPEM, client.chainPEM)
	both, anyName := slices.Concat(trust(broker.chainPEM), ownKey), []string{"ssl.endpoint.identification.algorithm", ""}
	keyStore, err := pkcs12.Modern.Encode(client.key, client.certificate, nil, "wonder")
	must(t, err)
	trustStore, err := pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{broker.certificate}, "wonder")
	must(t, err)
	stores := func(trust, key, password string) []string {
		return []string{
			"ssl.truststore.location", trust, "ssl.truststore.password", password,
			"ssl.keystore.location", key, "ssl.keystore.password", password, "ssl.key.password", "key-" + password,
		}
	}
	jks := jksFile(t, client, broker)

	for _, c := range []struct {
		name, address string
		configs       []string
		want          error
	}{
		{"PEM", usual, both, nil},
		{"PEM on one line", usual, slices.Concat(trust(oneLine(nameless.chainPEM+broker.chainPEM)), key(oneLine(client.keyPEM), oneLine(client.chainPEM))), nil},
		{"PEM files", usual, []string{
			"ssl.truststore.type", "PEM", "ssl.truststore.location", writeFile(t, []byte(broker.chainPEM)),
			"ssl.keystore.type", "PEM", "ssl.keystore.location", writeFile(t, []byte(client.keyPEM+client.chainPEM)),
		}, nil},
		{"PKCS12", usual, stores(writeFile(t, trustStore), writeFile(t, keyStore), "wonder"), nil},
		{"JKS", usual, stores(jks, jks, "wonder"), nil},
		{"any host name", misnamed, slices.Concat(trust(nameless.chainPEM), ownKey, anyName), nil},
		{"suite of TLS 1.2", usual, slices.Concat(both, []string{"ssl.cipher.suites", "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"}), nil},

		{"wrong host name", misnamed, slices.Concat(trust(nameless.chainPEM), ownKey), store.ErrPeerRefused},
		{"any host name, but untrusted", misnamed, slices.Concat(both, anyName), store.ErrPeerRefused},
		{"untrusted", usual, ownKey, store.ErrPeerRefused},
		{"no own certificate", old, trust(broker.chainPEM), store.ErrPeerRefused},
		{"old version", old, slices.Concat(both, []string{"ssl.enabled.protocols", "TLSv1.3"}), store.ErrPeerRefused},

		{"other suite of TLS 1.3", usual, slices.Concat(both, []string{"ssl.cipher.suites", "TLS_AES_256_GCM_SHA384"}), kafkasource.ErrSettings},
		{"only TLS 1.1", usual, slices.Concat(both, []string{"ssl.enabled.protocols", "TLSv1.1"}), kafkasource.ErrSettings},
		{"wrong password", usual, stores(jks, jks, "wonderful"), kafkasource.ErrSettings},
		{"missing file", usual, stores(filepath.Join(t.TempDir(), "missing"), jks, "wonder"), kafkasource.ErrSettings},
		{"no certificate", usual, trust("wonder"), kafkasource.ErrSettings},
		{"key of another certificate", usual, slices.Concat(trust(broker.chainPEM), key(broker.keyPEM, client.chainPEM)), kafkasource.ErrSettings},
		{"encrypted key", usual, key(strings.ReplaceAll(client.keyPEM, "PRIVATE", "ENCRYPTED PRIVATE"), client.chainPEM), kafkasource.ErrSettings},
		{"own engine", usual, slices.Concat(both, []string{"ssl.engine.factory.class", "com.example.Engine"}), kafkasource.ErrSettings},
		{"config provider", usual, slices.Concat(both, []string{"config.providers", "file"}), kafkasource.ErrSettings},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			_, err := newPool(t).Dial(t.Context(), newLink(slices.Concat(c.configs, []string{"bootstrap.servers", c.address, "security.protocol", "ssl"})...))
			if !errors.Is(err, c.want) || err != nil && strings.Contains(err.Error(), "wonder") {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
}

// The stores are those that Java's keytool writes.
func TestDeepKafkaLogins(t *testing.T) {
	kafka.SkipUnlessDeep(t)
	broker, client := newIdentity(t, net.IPv4(127, 0, 0, 1)), newIdentity(t)
	c := kafka.NewForTest(t, &kafka.Options{
		Listeners: map[string]string{"LOGIN": "SASL_SSL", "MUTUAL": "SSL"},
		Settings: []string{
			"ssl.keystore.type=PEM", "ssl.keystore.location=" + writeFile(t, []byte(broker.keyPEM+broker.chainPEM)),
			"ssl.truststore.type=PEM", "ssl.truststore.location=" + writeFile(t, []byte(client.chainPEM)), "listener.name.mutual.ssl.client.auth=required",
			"sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
			`listener.name.login.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_link="wonder";`,
			"listener.name.login.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;",
			"listener.name.login.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;",
		},
		FormatArgs: []string{"--add-scram", "SCRAM-SHA-256=[name=link,password=wonder]", "--add-scram", "SCRAM-SHA-512=[name=link,password=wonder]"},
	})
	pool := newPool(t)

	for mechanism, module := range map[string]string{"PLAIN": "plain.PlainLoginModule", "SCRAM-SHA-256": "scram.ScramLoginModule", "SCRAM-SHA-512": "scram.ScramLoginModule"} {
		for password, want := range map[string]error{"wonder": nil, "wrong": store.ErrPeerRefused} {
			_, err := pool.Dial(t.Context(), newLink("bootstrap.servers", "SASL_SSL://"+c.Addresses("LOGIN")[0], "security.protocol", "sasl_ssl",
				"sasl.mechanism", mechanism, "sasl.jaas.config", jaas(module, "link", password), "ssl.truststore.type", "PEM", "ssl.truststore.certificates", broker.chainPEM))
			if !errors.Is(err, want) {
				t.Errorf("%s with the password %q: %v, want %v", mechanism, password, err, want)
			}
		}
	}

	keytool := func(args ...string) {
		if out, err := exec.CommandContext(t.Context(), "keytool", append(args, "-noprompt", "-storepass", "wonder")...).CombinedOutput(); err != nil {
			t.Fatalf("keytool: %v\n%s", err, out)
		}
	}
	keyStore, err := pkcs12.Modern.Encode(client.key, client.certificate, nil, "wonder")
	must(t, err)
	for _, kind := range []string{"JKS", "PKCS12"} {
		trust, key := filepath.Join(t.TempDir(), "trust"), filepath.Join(t.TempDir(), "key")
		keytool("-importcert", "-file", writeFile(t, []byte(broker.chainPEM)), "-keystore", trust, "-storetype", kind)
		keytool("-importkeystore", "-srckeystore", writeFile(t, keyStore), "-srcstorepass", "wonder", "-destkeystore", key, "-deststoretype", kind)
		if _, err := pool.Dial(t.Context(), newLink("bootstrap.servers", c.Addresses("MUTUAL")[0], "security.protocol", "SSL",
			"ssl.truststore.type", kind, "ssl.truststore.location", trust, "ssl.truststore.password", "wonder",
			"ssl.keystore.type", kind, "ssl.keystore.location", key, "ssl.keystore.password", "wonder")); err != nil {
			t.Errorf("%s: %v", kind, err)
		}
	}
}

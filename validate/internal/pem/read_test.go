package pem

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"math/big"
	"strings"
	"testing"
)

func TestRead(t *testing.T) {
	block := func(kind, text string) string {
		return "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----"
	}
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "broker-a.example.com"}}
	certificate, err1 := x509.CreateCertificate(nil, template, template, key.Public(), key)
	request, err2 := x509.CreateCertificateRequest(nil, &x509.CertificateRequest{Subject: template.Subject}, key)
	if err1 != nil || err2 != nil {
		t.Fatal(err1, err2)
	}
	text, ask := base64.StdEncoding.EncodeToString(certificate), base64.StdEncoding.EncodeToString(request)
	for _, tc := range []struct {
		name, v string
		want    Fault
	}{
		{"certificate", block(Certificate, text), Sound},
		{"without padding", block(Certificate, strings.TrimRight(text, "=")), Sound},
		{"spaces for line breaks", strings.ReplaceAll(block(Certificate, text), "\n", " "), Sound},
		{"lines with a colon", block(Certificate, "Bag: a\n\n"+text), Sound},
		{"another label", block("TRUSTED CERTIFICATE", text), Sound},
		{"one hyphen", "-BEGIN CERTIFICATE-\n" + text + "\n-END CERTIFICATE-", Sound},
		{"an example", block(Certificate, "MIIB"), Sound},
		{"request", block(Certificate, ask), Request},
		{"example of a request", block("CERTIFICATE REQUEST", "MIIB"), Request},
		{"cut", block(Certificate, text[:len(text)/4*3]), Damaged},
		{"a length changed", block(Certificate, base64.StdEncoding.EncodeToString(bytes.Replace(certificate, []byte("\x30\x05\x06\x03"), []byte("\x30\x05\x06\x09"), 1))), Damaged},
		{"one letter too many", block(Certificate, "MIIBa"), Damaged},
		{"hyphen", block(Certificate, "MI-B"), NoBlock},
		{"nothing", block(Certificate, ""), Empty},
		{"no line break", strings.ReplaceAll(block(Certificate, "MIIB"), "\n", ""), NoBlock},
		{"no END", "-----BEGIN CERTIFICATE-----\nMIIB\n", NoBlock},
		{"two kinds", "-----BEGIN CERTIFICATE-----\nMIIB\n-----END PRIVATE KEY-----", NoBlock},
		{"key", block(PrivateKey, "MIIB"), NoBlock},
	} {
		if _, got := Read(tc.v, Certificate); got != tc.want {
			t.Errorf("%s: %d, want %d", tc.name, got, tc.want)
		}
	}
	if _, got := Read(block("ENCRYPTED PRIVATE  KEY", "MIIB"), PrivateKey); got != Sound {
		t.Errorf("encrypted key: %d", got)
	}
	if _, got := Read(block(PrivateKey, "MIIB")+"\n"+block(PrivateKey, "MIIB"), PrivateKey); got != Several {
		t.Errorf("two keys: %d", got)
	}
}

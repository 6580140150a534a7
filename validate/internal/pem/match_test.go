package pem

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"math/big"
	"testing"
)

// identity is a key with its certificate.
type identity struct{ key, certificate []byte }

// identities returns two of each kind of key that Kafka reads.
func identities(t testing.TB) (list []identity) {
	for range 2 {
		p256, err1 := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		p384, err2 := ecdsa.GenerateKey(elliptic.P384(), rand.Reader)
		long, err3 := rsa.GenerateKey(rand.Reader, 1024)
		if err1 != nil || err2 != nil || err3 != nil {
			t.Fatal(err1, err2, err3)
		}
		list = append(list, identityOf(t, p256), identityOf(t, p384), identityOf(t, long))
	}
	return list
}

func identityOf(t testing.TB, key crypto.Signer) identity {
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	certificate, err1 := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	der, err2 := x509.MarshalPKCS8PrivateKey(key)
	if err1 != nil || err2 != nil {
		t.Fatal(err1, err2)
	}
	return identity{der, certificate}
}

// asJavaWrites returns an EC key without its public part, and another key as it is.
func asJavaWrites(t *testing.T, der []byte) []byte {
	var outer struct {
		Version   int
		Algorithm pkix.AlgorithmIdentifier
		Key       []byte
	}
	var inner struct {
		Version int
		Secret  []byte
	}
	if _, err := asn1.Unmarshal(der, &outer); err != nil {
		t.Fatal(err)
	}
	if _, err := asn1.Unmarshal(outer.Key, &inner); err != nil {
		return der
	}

	var err1, err2 error
	outer.Key, err1 = asn1.Marshal(inner)
	der, err2 = asn1.Marshal(outer)
	if err1 != nil || err2 != nil {
		t.Fatal(err1, err2)
	}
	return der
}

func TestMismatch(t *testing.T) {
	list := identities(t)
	edwards := identityOf(t, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	for i, a := range list {
		for k, b := range append(list, edwards) {
			for _, key := range [][]byte{a.key, asJavaWrites(t, a.key)} {
				if got := Mismatch(key, b.certificate); got != (i != k) {
					t.Errorf("key %d of %d bytes, certificate %d: %t", i, len(key), k, got)
				}
			}
		}
		if Mismatch(a.key, nil) || Mismatch(a.key[:len(a.key)-1], list[0].certificate) {
			t.Errorf("key %d: a mismatch with data that can't be read", i)
		}
	}
}

// FuzzNext compares next with package asn1, and gives any data to those that use it.
func FuzzNext(f *testing.F) {
	for _, id := range identities(f)[:3] {
		f.Add(id.key, id.certificate)
	}
	f.Fuzz(func(t *testing.T, key, certificate []byte) {
		var want asn1.RawValue
		wantRest, err := asn1.Unmarshal(key, &want)
		_, content, rest, ok := next(key)
		if ok != (err == nil) || ok && (string(content) != string(want.Bytes) || string(rest) != string(wantRest)) {
			t.Errorf("%x: %x and %x, %t; package asn1 has %x and %x, %v", key, content, rest, ok, want.Bytes, wantRest, err)
		}
		Mismatch(key, certificate)
		Incomplete(key)
		MissingClientUsage(certificate)
	})
}

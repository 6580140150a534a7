package pem

import (
	"bytes"
	"crypto/ecdh"
)

// The first bytes of the tags that keys and certificates have.
const (
	sequence  = 0x30
	version   = 0xa0 // of a certificate
	publicKey = 0xa1 // within an EC key
)

// The ids of algorithms, as they are encoded.
const (
	rsaID = "\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01"
	ecID  = "\x2a\x86\x48\xce\x3d\x02\x01"
	pssID = "\x2a\x86\x48\x86\xf7\x0d\x01\x01\x0a"
)

// curves are the curves of Java, by their ids.
var curves = map[string]func() ecdh.Curve{
	"\x2a\x86\x48\xce\x3d\x03\x01\x07": ecdh.P256, "\x2b\x81\x04\x00\x22": ecdh.P384, "\x2b\x81\x04\x00\x23": ecdh.P521,
}

// Mismatch reports whether a private key in PKCS#8 form is certainly not that of a certificate. It is false for an
// encrypted key, and for data that can't be read. Unlike package x509, it does not compute with an RSA key.
func Mismatch(key, certificate []byte) bool {
	signed := child(child(certificate, 0), 0)
	if tag, _, rest, _ := next(signed); tag == version {
		signed = rest
	}
	// The serial number, the algorithm, the issuer, the validity and the subject come first.
	certified := child(signed, 5)
	wanted, public := child(certified, 0), withoutUnusedBits(child(certified, 1))

	// The version, the algorithm and the key. An encrypted key has only two elements.
	algorithm, private := child(child(key, 0), 1), child(child(child(key, 0), 2), 0)
	id, wantedID := string(child(algorithm, 0)), string(child(wanted, 0))
	switch {
	case private == nil || public == nil || id != rsaID && id != ecID:
		return false
	case id == rsaID && (wantedID == rsaID || wantedID == pssID):
		return differ(child(private, 1), child(child(public, 0), 0)) // the moduli
	case id != wantedID:
		return true
	}
	point := pointOf(private, child(algorithm, 1))
	const uncompressed = 4
	return len(point) > 0 && point[0] == uncompressed && public[0] == uncompressed && differ(point, public)
}

func differ(a, b []byte) bool { return a != nil && b != nil && !bytes.Equal(a, b) }

// pointOf returns the public key of an EC key, nil if it is unknown. openssl stores it in the key, and Java does not.
func pointOf(private, curveID []byte) []byte {
	for tag, content, rest, ok := next(private); ok; tag, content, rest, ok = next(rest) {
		if tag == publicKey {
			return withoutUnusedBits(child(content, 0))
		}
	}

	curve := curves[string(curveID)]
	if curve == nil {
		return nil
	}
	key, err := curve().NewPrivateKey(child(private, 1))
	if err != nil {
		return nil
	}
	return key.PublicKey().Bytes()
}

// child returns the content of element i of data, nil if there is none.
func child(data []byte, i int) []byte {
	for {
		_, content, rest, ok := next(data)
		if !ok {
			return nil
		}
		if i == 0 {
			return content
		}
		data, i = rest, i-1
	}
}

// withoutUnusedBits returns the bytes of a bit string, nil if it has none.
func withoutUnusedBits(content []byte) []byte {
	if len(content) < 2 {
		return nil
	}
	return content[1:]
}

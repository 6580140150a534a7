package verdicts

import (
	"bytes"
	"crypto"
	"crypto/cipher"
	"crypto/des"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/md5"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"strings"
	"sync"
	"time"
)

// password is that of the user, the stores and the encrypted key.
const password = "k7qm2wb9zh"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func block(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

// material returns throwaway certificates, keys and tokens by the names of their files.
var material = sync.OnceValue(func() map[string]string {
	files := map[string]string{"password": password}
	signer := must(rsa.GenerateKey(rand.Reader, 2048))

	var ca *x509.Certificate
	var caKey crypto.Signer
	for i, name := range []string{"ca", "broker", "client", "other", "rsa"} {
		var key crypto.Signer = signer
		if name != "rsa" {
			key = must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
		}
		certificate := &x509.Certificate{
			SerialNumber: big.NewInt(int64(i + 1)), Subject: pkix.Name{CommonName: name}, DNSNames: []string{"localhost"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
			IsCA: name == "ca", BasicConstraintsValid: true, NotBefore: time.Now().AddDate(0, 0, -1), NotAfter: time.Now().AddDate(0, 0, 1),
		}
		if name == "ca" {
			ca, caKey = certificate, key
		}

		der := must(x509.MarshalPKCS8PrivateKey(key))
		files[name+".pem"] = block("CERTIFICATE", must(x509.CreateCertificate(rand.Reader, certificate, ca, key.Public(), caKey)))
		files[name+".key"] = block("PRIVATE KEY", der)
		files[name+"-encrypted.key"] = block("ENCRYPTED PRIVATE KEY", encrypt(der))
	}
	files["rsa-pkcs1.key"] = block("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(signer))
	files["keystore.pem"] = files["client.key"] + files["client.pem"]
	files["truststore.pem"] = files["ca.pem"]
	files["broker-store.pem"] = files["broker.key"] + files["broker.pem"]
	files["link.properties"] = "password=" + password + "\nperiod=60000\njaas=" + plainLogin + "\n"
	files["template.json"] = `{"payload":{"tenant":"a"}}`

	encode := base64.RawURLEncoding.EncodeToString
	now := time.Now().Unix()
	claims := fmt.Appendf(nil, `{"sub":"link","iss":"judge","aud":"kafka","scope":"kafka","iat":%d,"exp":%d}`, now, now+7200)
	signed := encode([]byte(`{"alg":"RS256","kid":"k"}`)) + "." + encode(claims)
	hash := sha256.Sum256([]byte(signed))
	files["token"] = signed + "." + encode(must(rsa.SignPKCS1v15(nil, signer, crypto.SHA256, hash[:])))
	files["keys.json"] = `{"keys":[{"kty":"RSA","kid":"k","alg":"RS256","use":"sig","e":"AQAB","n":"` + encode(signer.N.Bytes()) + `"}]}`
	return files
})

// encrypt encrypts a key by PBES1 (RFC 8018), which every version of Java reads.
func encrypt(der []byte) []byte {
	const salt = "8 bytes."
	derived := md5.Sum([]byte(password + salt))
	padding := des.BlockSize - len(der)%des.BlockSize
	data := append(bytes.Clone(der), bytes.Repeat([]byte{byte(padding)}, padding)...)
	cipher.NewCBCEncrypter(must(des.NewCipher(derived[:8])), derived[8:]).CryptBlocks(data, data)

	withMD5AndDES := asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 5, 3}
	return must(asn1.Marshal([]any{[]any{withMD5AndDES, []any{[]byte(salt), 1}}, data}))
}

// withMaterial replaces each @@NAME@@ by the text of that file.
func withMaterial(value string) string {
	parts := strings.Split(value, "@@")
	for i := 1; i < len(parts); i += 2 {
		parts[i] = material()[parts[i]]
	}
	return strings.Join(parts, "")
}

package pem

import "bytes"

// The tags of a certificate's extensions, and of the flag that an extension may have before its value.
const (
	extensions = 0xa3
	boolean    = 0x01
)

// The ids of extensions and of purposes, as they are encoded.
const (
	keyUsageID         = "\x55\x1d\x0f"
	extendedKeyUsageID = "\x55\x1d\x25"
	anyPurposeID       = "\x55\x1d\x25\x00"
	clientAuthID       = "\x2b\x06\x01\x05\x05\x07\x03\x02"
)

// MissingClientUsage returns the usage that Java demands of a client's certificate and that this one excludes:
// "clientAuth" or "digitalSignature". It is empty if there is none, or the data can't be read. It is also empty for a
// certificate that is its own issuer: a server must trust that one itself, and Java then checks no usage.
func MissingClientUsage(certificate []byte) string {
	signed := child(child(certificate, 0), 0)
	if tag, _, rest, _ := next(signed); tag == version {
		signed = rest
	}
	if issuer, subject := child(signed, 2), child(signed, 4); bytes.Equal(issuer, subject) {
		return ""
	}

	if purposes := extension(signed, extendedKeyUsageID); purposes != nil && !permitsClients(purposes) {
		return "clientAuth"
	}
	const digitalSignature = 0x80 // the first bit
	if usages := withoutUnusedBits(extension(signed, keyUsageID)); usages != nil && usages[0]&digitalSignature == 0 {
		return "digitalSignature"
	}
	return ""
}

func permitsClients(purposes []byte) bool {
	for _, id, rest, ok := next(purposes); ok; _, id, rest, ok = next(rest) {
		if string(id) == clientAuthID || string(id) == anyPurposeID {
			return true
		}
	}
	return false
}

// extension returns the content of an extension in the signed part of a certificate, nil if there is none.
func extension(signed []byte, id string) []byte {
	var list []byte
	for tag, content, rest, ok := next(signed); ok; tag, content, rest, ok = next(rest) {
		if tag == extensions {
			list = child(content, 0)
		}
	}

	for _, entry, rest, ok := next(list); ok; _, entry, rest, ok = next(rest) {
		_, name, value, _ := next(entry)
		if string(name) != id {
			continue
		}
		if tag, _, afterFlag, _ := next(value); tag == boolean {
			value = afterFlag
		}
		return child(child(value, 0), 0)
	}
	return nil
}

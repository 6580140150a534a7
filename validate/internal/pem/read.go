package pem

import (
	"encoding/asn1"
	"encoding/base64"
	"strings"
)

// Fault says why Apache Kafka rejects a PEM text. The zero value means that it doesn't.
type Fault uint8

// The faults of PEM text.
const (
	Sound Fault = iota
	// NoBlock: there is no pair of markers with base64 between them.
	NoBlock
	// Empty: there is nothing between two markers.
	Empty
	// Damaged: the text between two markers is not base64, or incomplete.
	Damaged
	// Request: a request for a certificate, not a certificate.
	Request
	// Several: more than one private key.
	Several
)

// The kinds of blocks that Kafka looks for.
const (
	Certificate = "CERTIFICATE"
	PrivateKey  = "PRIVATE KEY"
)

// shortest is the length of a short certificate, in bytes. Anything shorter is an example in place
// of a certificate or key.
const shortest = 128

// Read reads the blocks of a kind as Kafka does, and returns their data and the first fault.
func Read(v, kind string) ([][]byte, Fault) {
	found := findBlocks(v+"\n", kind)
	if found == nil {
		return nil, NoBlock
	}
	var all [][]byte
	for _, block := range found {
		text := strings.Join(strings.Fields(block.data), "")
		encoding := base64.StdEncoding
		if !strings.HasSuffix(text, "=") {
			encoding = base64.RawStdEncoding
		}
		der, err := encoding.DecodeString(text)
		all = append(all, der)
		switch {
		case text == "":
			return nil, Empty
		case err != nil:
			return nil, Damaged
		case strings.Contains(block.whole, "CERTIFICATE REQUEST") && len(der) < shortest:
			return nil, Request
		case len(der) < shortest:
			continue
		}
		if fault := check(der, kind); fault != Sound {
			return nil, fault
		}
	}
	if kind == PrivateKey && len(all) > 1 {
		return nil, Several
	}
	return all, Sound
}

// check checks the data of a block. Kafka ignores what follows it.
func check(der []byte, kind string) Fault {
	var outer, first, second asn1.RawValue
	if _, err := asn1.Unmarshal(der, &outer); err != nil || !complete(outer.Bytes) {
		return Damaged
	}
	if kind != Certificate {
		return Sound
	}
	// A request begins with a version and the name of its subject. A certificate begins with
	// its version in a tag, or with a serial number and the algorithm of its signature.
	_, err := asn1.Unmarshal(outer.Bytes, &outer)
	rest, err1 := asn1.Unmarshal(outer.Bytes, &first)
	_, err2 := asn1.Unmarshal(rest, &second)
	if err != nil || err1 != nil || err2 != nil {
		return Damaged
	}
	if first.Class == asn1.ClassUniversal && len(second.Bytes) > 0 && second.Bytes[0] != asn1.TagOID {
		return Request
	}
	return Sound
}

// complete reports whether data consists of whole ASN.1 elements, on all levels.
func complete(data []byte) bool {
	for len(data) > 0 {
		const compound = 0x20
		tag, content, rest, ok := next(data)
		if !ok || tag&compound != 0 && !complete(content) {
			return false
		}
		data = rest
	}
	return true
}

// next splits the first ASN.1 element from data: the first byte of its tag, and its content.
func next(data []byte) (tag byte, content, rest []byte, ok bool) {
	const longTag, longLength = 0x1f, 0x80
	if len(data) < 2 {
		return 0, nil, nil, false
	}
	if data[0]&longTag != longTag && data[1] < longLength && int(data[1]) <= len(data)-2 { // most are, and need no allocation
		return data[0], data[2:][:data[1]], data[2:][data[1]:], true
	}

	var element asn1.RawValue
	rest, err := asn1.Unmarshal(data, &element)
	return data[0], element.Bytes, rest, err == nil
}

// Incomplete reports whether a block that [Read] accepts as an example has a line or more, and is no whole element.
func Incomplete(der []byte) bool {
	const line = 42 // the bytes of 56 letters
	if len(der) <= line || len(der) >= shortest {
		return false
	}
	_, content, _, ok := next(der)
	return !ok || der[0] != sequence || !complete(content)
}

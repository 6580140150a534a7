package pem

import (
	"regexp"
	"strings"
)

// foundBlock is a block of a PEM text: all of it, and the part between its markers.
type foundBlock struct{ whole, data string }

// findBlocks returns the blocks of a kind that Kafka finds in a text that ends with a line break.
func findBlocks(text, kind string) []foundBlock {
	if blocks, ok := splitUsualBlocks(text, kind); ok {
		return blocks
	}
	return matchBlocks(text, kind)
}

// patterns find the blocks of each kind as Kafka's DefaultSslEngineFactory does: any number of
// hyphens, any words before the kind, lines with a colon, base64, and whitespace after each
// marker.
var patterns = map[string]*regexp.Regexp{Certificate: blockPattern(Certificate), PrivateKey: blockPattern(PrivateKey)}

func blockPattern(kind string) *regexp.Regexp {
	const space = `[ \t\n\v\f\r]`
	kind = strings.ReplaceAll(kind, " ", space+"+")
	marker := func(word string) string {
		return "-+" + word + space + `*[^\n\r\x{85}\x{2028}\x{2029}]*` + kind + "[^-]*-+" + space + "+"
	}
	return regexp.MustCompile(marker("BEGIN") + `(?:` + space + `*[^\r\n]*:[^\r\n]*[\r\n]+)*([a-zA-Z0-9/+= \t\n\v\f\r]*)` + marker("END"))
}

func matchBlocks(text, kind string) (blocks []foundBlock) {
	for _, match := range patterns[kind].FindAllStringSubmatch(text, -1) {
		blocks = append(blocks, foundBlock{whole: match[0], data: match[1]})
	}
	return blocks
}

const whitespace = " \t\n\v\f\r"

// splitUsualBlocks returns what [matchBlocks] does, if the text has only whitespace between its blocks, and each block
// ends a line. The pattern would take most of the time of validating a request with certificates.
func splitUsualBlocks(text, kind string) (blocks []foundBlock, ok bool) {
	begin, end := "-----BEGIN "+kind+"-----", "-----END "+kind+"-----"
	text = strings.TrimLeftFunc(text, func(r rune) bool { return r != '-' }) // such as OpenSSL's "subject="
	for text != "" {
		afterBegin, hasBegin := strings.CutPrefix(text, begin)
		data, afterEnd, hasEnd := strings.Cut(afterBegin, end)
		isBase64 := startsWithAny(data, whitespace) && !strings.ContainsFunc(data, isNeitherBase64NorSpace)
		isUsual := hasBegin && hasEnd && isBase64
		if !isUsual || !startsWithAny(afterEnd, "\r\n") {
			return nil, false
		}

		rest := strings.TrimLeft(afterEnd, whitespace)
		blocks = append(blocks, foundBlock{whole: text[:len(text)-len(rest)], data: strings.TrimLeft(data, whitespace)})
		text = rest
	}
	return blocks, true
}

func startsWithAny(text, chars string) bool {
	return text != "" && strings.IndexByte(chars, text[0]) >= 0
}

func isNeitherBase64NorSpace(r rune) bool {
	isLetter := 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z'
	isDigit := '0' <= r && r <= '9'
	return !isLetter && !isDigit && !strings.ContainsRune("/+="+whitespace, r)
}

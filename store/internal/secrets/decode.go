package secrets

import (
	"encoding/base64"
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// The escapes of Go and JSON, where two can stand for one character, of a URL, and of a form, where + is a blank.
var (
	backslashEscape = regexp.MustCompile(`\\(?:u[dD][89abAB][[:xdigit:]]{2}\\u[[:xdigit:]]{4}|u[[:xdigit:]]{4}|U[[:xdigit:]]{8}|x[[:xdigit:]]{2}|.)`)
	percentEscape   = regexp.MustCompile(`%[[:xdigit:]]{2}`)
	formEscape      = regexp.MustCompile(`%[[:xdigit:]]{2}|\+`)
)

// decodings returns the text with each encoding undone that it may have. Servers differ in which characters they escape,
// and in what they encode together with a secret, so no list of the encoded forms of a secret would be complete.
func decodings(text string) []decoding {
	words := base64Words(text)
	all := []decoding{
		decode(text, matches(backslashEscape, text), meaningOfBackslash),
		decode(text, matches(percentEscape, text), meaningInURL),
		decode(text, words, textInBase64),
	}
	if strings.Contains(text, "+") {
		all = append(all, decode(text, matches(formEscape, text), meaningInURL))
	}
	for skipped := range 4 { // Base64 may begin within a word, as in a path
		d := decode(text, words, func(word string) string { return bytesInBase64(word, skipped) })
		d.hasNoise = true
		all = append(all, d)
	}
	return slices.DeleteFunc(all, func(d decoding) bool { return d.pieces == nil })
}

// decoding is a text in which the pieces of one encoding are replaced by their meanings.
type decoding struct {
	text     string
	pieces   []piece
	hasNoise bool
}

// piece is an escape or a word of Base64: its place in the encoded text, and that of its meaning in the decoded one.
type piece struct{ encoded, decoded span }

// decode replaces those pieces of a text for which meaningOf returns more than "". They must be in order.
func decode(text string, pieces []span, meaningOf func(piece string) string) (d decoding) {
	var b strings.Builder
	written := 0
	for _, at := range pieces {
		meaning := meaningOf(text[at.from:at.to])
		if meaning == "" {
			continue
		}
		b.WriteString(text[written:at.from])
		d.pieces = append(d.pieces, piece{encoded: at, decoded: span{b.Len(), b.Len() + len(meaning)}})
		b.WriteString(meaning)
		written = at.to
	}
	d.text = b.String() + text[written:]
	return d
}

// origin returns the place in the encoded text from which a byte of the decoded one comes.
func (d *decoding) origin(index int) span {
	begun := sort.Search(len(d.pieces), func(i int) bool { return d.pieces[i].decoded.from > index })
	if begun > 0 {
		last := d.pieces[begun-1]
		if index < last.decoded.to {
			return last.encoded
		}
		index += last.encoded.to - last.decoded.to
	}
	return span{index, index + 1}
}

func matches(pattern *regexp.Regexp, text string) (found []span) {
	for _, at := range pattern.FindAllStringIndex(text, -1) {
		found = append(found, span{at[0], at[1]})
	}
	return found
}

// meaningOfBackslash returns what an escape of Go or JSON stands for, or "". Many languages also escape a single quote.
func meaningOfBackslash(escape string) string {
	if escape == `\'` {
		return "'"
	}
	meaning, err := strconv.Unquote(`"` + escape + `"`)
	if err != nil && json.Unmarshal([]byte(`"`+escape+`"`), &meaning) != nil {
		return ""
	}
	return meaning
}

func meaningInURL(escape string) string {
	meaning, _ := url.QueryUnescape(escape) // the patterns match only valid escapes
	return meaning
}

// base64Line is the least length of a line at which encoders break Base64.
const base64Line = 64

// base64Words returns the places of the words that consist of the characters of Base64, in either alphabet, with their
// padding. A word goes on in the next line if it has filled its own.
func base64Words(text string) (words []span) {
	for from := 0; from < len(text); {
		rest := strings.TrimLeftFunc(text[from:], isInBase64)
		if len(rest) == len(text)-from {
			from++
			continue
		}

		for line := text[from:]; len(line)-len(rest) >= base64Line; {
			line = strings.TrimPrefix(strings.TrimPrefix(rest, "\r"), "\n")
			if after := strings.TrimLeftFunc(line, isInBase64); len(after) < len(line) {
				rest = after
			}
		}
		to := len(text) - len(strings.TrimLeft(rest, "="))
		words = append(words, span{from, to})
		from = to
	}
	return words
}

func isInBase64(r rune) bool {
	return r < utf8.RuneSelf && isInWord(r) || r == '+' || r == '/' || r == '-'
}

// toStandardBase64 converts a word to the standard alphabet, without padding.
var toStandardBase64 = strings.NewReplacer("-", "+", "_", "/", "=", "")

// textInBase64 returns the text of which a word is the exact Base64, or "". SASL PLAIN has zero bytes between its
// fields. A word of small letters is skipped, because some of English would pass: "also" is the Base64 of "j[(".
func textInBase64(word string) string {
	if strings.TrimFunc(word[1:], unicode.IsLower) == "" {
		return ""
	}

	decoded, err := exactBase64.DecodeString(toStandardBase64.Replace(word))
	isBinary := func(r rune) bool { return r != 0 && !unicode.IsPrint(r) && !unicode.IsSpace(r) }
	if err != nil || !utf8.Valid(decoded) || strings.ContainsFunc(string(decoded), isBinary) {
		return ""
	}
	return string(decoded)
}

var exactBase64 = base64.RawStdEncoding.Strict()

// bytesInBase64 decodes a word without its first characters, as far as it can. It returns "" if no secret that is found
// in noise fits into the word.
func bytesInBase64(word string, skipped int) string {
	if len(word)-skipped < base64.RawStdEncoding.EncodedLen(shortest) {
		return ""
	}
	decoded, _ := base64.RawStdEncoding.DecodeString(toStandardBase64.Replace(word[skipped:])) // a last character may be left over
	return string(decoded)
}

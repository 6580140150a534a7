// Package redact finds the parts of a text that anybody who sees a report may read.
package redact

import (
	"bytes"
	"encoding/json/jsontext"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/lib/kafkaname"
	chars "github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/link"
)

// Text has for each byte of a text whether it may be shown. Its contents belong to the caller of [New].
type Text struct {
	data    []byte
	shown   []visibility
	unended []unendedSecret
}

// New returns a text of which signs, known names and the values of plain fields and flags are shown.
func New(data []byte) *Text {
	t := &Text{data: data, shown: make([]visibility, len(data))}
	t.words()
	t.hideQuotedSecrets()
	t.hideSecretWords()
	return t
}

type visibility uint8

const (
	hiddenByte visibility = iota
	shownByte
	secretByte // also if another place shows it
)

// delimiters are the signs between words.
const delimiters = " \t\r\n\f\"'`{}[](),:;=<>|&\\"

// address matches the first word of an address.
var address = regexp.MustCompile(`^(?:https?|\$\w+/.*)$`)

// setsValue matches what follows the name of a value.
var setsValue = regexp.MustCompile(`^["']?[ \t]*[:=]`)

func (t *Text) words() {
	key, sets := "", false // the name before a word, and whether the word is its value
	for at := 0; at < len(t.data); {
		rest := t.data[at:]
		if c := rest[0]; strings.IndexByte(delimiters, c) >= 0 {
			t.shown[at] = shownByte
			if at++; strings.IndexByte("\n,;{[(", c) >= 0 {
				key = ""
			}
			sets = key != "" && (sets || strings.IndexByte(`:="`, c) >= 0)
			continue
		}
		word := string(rest[:wordEnd(rest, delimiters)])
		name, after, before := strings.TrimLeft(word, "-"), rest[len(word):], key
		known := isKnownName(word) || setsValue.Match(after) && secrecyOf(word) != unknownKey
		if key = ""; before == "resource" { // it has two labels
			key = before
		}
		switch {
		case word[0] == '$' && at > 0 && t.data[at-1] == '\\': // an escaped dollar sign begins no reference
		case strings.TrimFunc(word, IsSign) == "", slices.Contains(literals, word), isReference(word), len(word) == len("-x") && name != word:
			t.set(at, len(word), shownByte)
		case address.MatchString(word):
			word = string(rest[:wordEnd(rest, " \t\r\n\"'")])
			t.value("url", at, word)
		case sets && name == word && !(known && bytes.HasPrefix(after, []byte("="))):
			if secrecyOf(before) >= plainKey {
				word = string(rest[:wordEnd(rest, " \t\r\n\"',;}\\")])
			}
			t.value(before, at, word)
		case known:
			t.set(at, len(word), shownByte)
			key, sets = name, name != word
		}
		at += len(word)
	}
}

// wordEnd returns the index of the first of some characters, or the length of the text.
func wordEnd(text []byte, characters string) int {
	if i := bytes.IndexAny(text, characters); i >= 0 {
		return i
	}
	return len(text)
}

// set sets the visibility of some bytes.
func (t *Text) set(at, n int, v visibility) {
	for i := range t.shown[at : at+n] {
		t.shown[at+i] = max(v, t.shown[at+i]&secretByte)
	}
}

// value shows the value of a key, or the parts of it that are not secret.
func (t *Text) value(key string, at int, text string) {
	start, end, hasLogin := userinfo.Find(text)
	switch {
	case hasLogin && text[start] == '/', // a path without a host
		hasLogin && userinfo.MayHoldSecret(text): // the @ may be within a password
		t.set(at, len(text), hiddenByte)
	case hasLogin && secrecyOf(key) >= plainKey && !hasSecretQuery(key, text):
		t.value(key, at, text[:start])
		t.set(at+start, end-start, hiddenByte)
		t.set(at+end, len("@"), shownByte)

		host := end + len("@")
		if strings.Contains(text[start:end], "/") { // the @ may be in a path, so no host need follow
			t.set(at+host, len(text)-host, hiddenByte)
		} else {
			t.value(key, at+host, text[host:])
		}
	case isHarmless(key, text):
		t.set(at, len(text), shownByte)
	default:
		t.set(at, len(text), hiddenByte)
	}
}

// hasSecretQuery reports whether the value of a config has more to hide in its addresses than logins.
func hasSecretQuery(key, text string) bool {
	_, isConfig := link.LookupKey(key)
	return isConfig && userinfo.HideAddresses(text) != userinfo.Replace(text, userinfo.Redacted+"@")
}

// Findings shows the words that the findings name anyway.
func (t *Text) Findings(list []link.Finding) {
	for _, f := range list {
		if at := t.begin(f.Offset); at >= 0 {
			word := string(t.data[at : at+wordEnd(t.data[at:], delimiters)])
			if strings.Contains(f.Detail+" "+string(f.Pointer), word) {
				t.set(at, len(word), shownByte)
			}
		}
	}
}

// Config shows a config, and hides its value if that may be a secret: it may stand at several keys.
func (t *Text) Config(name, value string, nameAt, valueAt link.Offset) {
	t.configName(nameAt, name)
	if secrecyOf(name) >= plainKey {
		t.Show(valueAt, value, name)
	} else if from := t.begin(valueAt); from >= 0 {
		t.hideSecret(from, value)
	}
}

// configName shows the name of a config, and hides a value that has run into it.
func (t *Text) configName(at link.Offset, name string) {
	key, rest := userinfo.CutName(name)
	if len(rest) <= 1 || chars.Wholly(name) {
		t.Show(at, name, "")
		return
	}

	t.Show(at, key, "")
	from := t.begin(at)
	if from < 0 || t.end(from, key) < 0 {
		return
	}
	from = t.end(from, key)
	end, unmatched := match(t.data, from, rest)
	if unmatched != "" {
		t.unended = append(t.unended, unendedSecret{at: end, lines: 1})
	}
	if end > from {
		t.set(from+1, end-from-1, secretByte) // the separator stays
	}
}

// Show shows a value of a key, or a name, if it is in the file at its offset.
func (t *Text) Show(at link.Offset, value, key string) {
	from := t.begin(at)
	if from < 0 {
		return
	}
	switch end := t.end(from, value); {
	case end < 0:
	case key == "" && !link.Secretive(Filled(value)), key != "" && isHarmless(key, value):
		t.set(from, end-from, shownByte)
	case end == from+len(value):
		t.value(key, from, value)
	default:
		t.set(from, end-from, hiddenByte)
	}
}

// lookaround matches the start of a lookahead or a lookbehind.
var lookaround = regexp.MustCompile(`\(\?<?[!=]`)

// Pattern shows the signs that begin the lookarounds of a regular expression, if it is in the file at its offset.
func (t *Text) Pattern(at link.Offset, pattern string) {
	from := t.begin(at)
	if from < 0 {
		return
	}
	for _, m := range lookaround.FindAllIndex(t.data[from:max(from, t.end(from, pattern))], -1) {
		t.set(from+m[0], m[1]-m[0], shownByte)
	}
}

// begin returns the index of a value after its quotation mark, -1 if it is not in the file.
func (t *Text) begin(o link.Offset) int {
	at := o.Index()
	if at < 0 || at >= len(t.data) {
		return -1
	}
	if c := t.data[at]; c == '"' || c == '\'' {
		at++
	}
	return at
}

// end returns where a value ends that begins at an index, and may have escapes and line ends there; -1 if another
// text is there.
func (t *Text) end(at int, value string) int {
	for _, c := range []byte(value) {
		for at < len(t.data) && t.data[at] != c && strings.IndexByte("\\ \t\r\n", t.data[at]) >= 0 {
			at++
		}
		if at == len(t.data) || t.data[at] != c {
			return -1
		}
		at++
	}
	return at
}

// manySigns matches so many signs of base64 that they may be a part of a secret.
var manySigns = regexp.MustCompile(`[+/]{8,}`)

// Spans returns the start and the end of each part that may be shown, in order.
func (t *Text) Spans() (list [][2]int) {
	t.hideUnended()
	for _, m := range append(manySigns.FindAllIndex(t.data, -1), chars.Base64Words(string(t.data))...) {
		t.set(m[0], m[1]-m[0], hiddenByte)
	}
	for at := 0; at < len(t.data); {
		end := at + 1
		for end < len(t.data) && t.shown[end] == t.shown[at] {
			end++
		}
		between := at > 0 && end < len(t.data) && len(bytes.Trim(t.data[at:end], " =")) == 0 // between hidden words
		if t.shown[at] == shownByte && !between {
			list = append(list, [2]int{at, end})
		}
		at = end
	}
	return list
}

// isKnownName reports whether a word is a name from Kafka, a tool or a format, and so no secret.
func isKnownName(word string) bool {
	_, known := link.LookupKey(word)
	_, foreign := link.NonLinkKey(word)
	named, _ := contract.Named(word)
	return known || foreign || named || slices.Contains(formatWords, word) || slices.Contains(literals, word)
}

// literals are words that are no secret anywhere.
var literals = []string{"true", "false", "null", "DESTINATION", "SOURCE", "BIDIRECTIONAL", "OUTBOUND", "INBOUND", "confluent_cluster_link", "confluent_kafka_mirror_topic"}

// formatWords are names of the formats, and common commands.
var formatWords = strings.Fields(`source_cluster_id destination_cluster_id remote_cluster_id cluster_link_id name value configs config spec metadata kind request query resource EOF EOT END
	values resources address root_module child_modules planned_values resource_changes change before after instances attributes resourceFilter accessFilter
	provisioner command dynamic provider oauth lifecycle jsonencode merge tomap trimspace chomp sensitive
	variable locals local module output terraform required_providers default description data items error_code error_message message
	if then elif else fi for in do done while until case esac function set read export env cat echo printf jq tee cp cd bash sudo ssh kubectl docker exec apply
	curl curl.exe Invoke-WebRequest uri body GET POST PUT DELETE`)

// IsSign reports whether r is ASCII, but neither a letter nor a digit.
func IsSign(r rune) bool {
	return r < utf8.RuneSelf && !unicode.IsLetter(r) && !unicode.IsDigit(r)
}

// plainNames are names of flags and fields whose values are not secrets, in small letters
// without signs. The values of the first ones are names that people choose.
var (
	plainNames = strings.Fields(`mirror mirrorconfig name namespace link linkname clusterlink clusterlinkname topic topics topicname mirrortopic mirrortopicname mirrortopicnames confluentclusterlink
		sourcetopic sourcetopicname mirrortopicnamepattern configname entityname container pod file filename configfile commandconfig addconfigfile
		consumergroupfiltersjsonfile aclfiltersjsonfile topicfiltersjsonfile secretref resource variable module dynamic field`)
	plainValues = strings.Fields(`id clusterid sourcecluster sourceclusterid destinationcluster destinationclusterid remotecluster remoteclusterid
		cluster clusterlinkid environment context bootstrapserver sourcebootstrapserver destinationbootstrapserver remotebootstrapserver bootstrapservers
		bootstrapendpoint restendpoint kafkaendpoint endpoint url linkmode mode connectionmode state status mirrorstatus type kind apiversion version
		formatversion terraformversion method request operation output entitytype replicationfactor timeoutms validateonly validatelink force contenttype accept
		address actions provider providername source count foreach dependson interpreter workingdir prefix filtertype patterntype resourcetype operation permissiontype
		host principal autocreatetopics enabled`)
)

// The kinds of keys by what their values are.
type keyKind uint8

const (
	unknownKey keyKind = iota
	sensitiveKey
	plainKey
	namingKey
)

// joiners stand between the words of a name.
var joiners = strings.NewReplacer("-", "", "_", "", ".", "")

// secrecyOf returns the kind of the values of a key.
func secrecyOf(key string) keyKind {
	k, known := link.LookupKey(key)
	if !known {
		k, known = kafkamirror.LookupKey(key)
	}
	word := strings.ToLower(joiners.Replace(key))
	_, plain := contract.Named(key)
	switch {
	case known && k.Sensitive:
		return sensitiveKey
	case !known && slices.Contains(plainNames, word):
		return namingKey
	case known, slices.Contains(plainValues, word):
		return plainKey
	case plain:
		return namingKey
	}
	return unknownKey
}

// toFill matches a reference of a shell, Terraform or a template, which has no secret text.
var toFill = regexp.MustCompile(`\$(?:(?:env:)?[A-Za-z_][A-Za-z0-9_]*|[0-9@*#?]|\{[A-Za-z_0-9@*][A-Za-z0-9_.\[\]*-]*\})|\{\{ *[A-Za-z0-9_. |]+ *\}\}|\b(?:var|local)\.[A-Za-z0-9_.]+`)

func isReference(text string) bool {
	return text != "" && toFill.FindString(text) == text && !link.Secretive(text[1:])
}

// Filled returns a text with a letter in place of each reference.
func Filled(text string) string { return toFill.ReplaceAllString(text, "x") }

// isHarmless reports whether no part of a value may be a secret.
func isHarmless(key, text string) bool {
	if isReference(text) || settingsFile.MatchString(text) && HarmlessName(text) {
		return true
	}
	if userinfo.MayHoldSecret(text) || userinfo.IsAddressList(key) && userinfo.MayHoldLogin(text) {
		return false
	}

	kind, text := secrecyOf(key), Filled(text)
	if kind < plainKey || len(text) > MaxShown {
		return false
	}
	if _, isConfig := link.LookupKey(key); isConfig && userinfo.HideAddresses(text) != text { // the queries of the API are no secret
		return false
	}
	if strings.HasPrefix(strings.TrimSpace(text), "{") && jsontext.Value(text).IsValid() {
		return !strings.Contains(text, "=") && !slices.ContainsFunc(strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(delimiters, r) }), func(word string) bool {
			return secrecyOf(word) == sensitiveKey || link.Secretive(word)
		})
	}
	return hasNoSecret(text) && (kind == plainKey || HarmlessName(text))
}

// HarmlessName reports whether no part of a name, such as that of a file, may be a secret.
func HarmlessName(text string) bool {
	parts := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("/, ", r) })
	return hasNoSecret(text) && !slices.ContainsFunc(parts, link.Secretive)
}

// settingsFile matches the name of a file with settings or commands.
var settingsFile = regexp.MustCompile(`^[\w./~-]+\.(?:properties|config|conf|json|ya?ml|txt|sh)$`)

// MaxShown is the longest value that is shown, in bytes.
const MaxShown = 4096

var (
	// joinedConfig matches a setting in a value, authority the host and port after a scheme.
	joinedConfig = regexp.MustCompile(`([A-Za-z0-9._-]*)["']?(?:\s*=|:\s)`)
	authority    = regexp.MustCompile(`://([^/?#\s,]*)`)
	host         = regexp.MustCompile(`^(?:[A-Za-z0-9._-]+(?::(?:[0-9]{1,5}|x))?)?$`)
)

// hasNoSecret reports whether a value has no other setting and no password joined to it.
func hasNoSecret(text string) bool {
	if strings.ContainsAny(text, "@\"'`\\") || strings.Contains(text, "$(") {
		return false
	}
	words := strings.Fields(text)
	for _, w := range words {
		if len(words) > 1 && link.Secretive(strings.TrimFunc(w, IsSign)) {
			return false
		}
		for part := range strings.FieldsFuncSeq(w, func(r rune) bool { return !kafkaname.IsPlain(string(r)) }) {
			if secrecyOf(part) == sensitiveKey || strings.Contains(strings.ToLower(part), "password") {
				return false
			}
		}
	}
	for _, m := range joinedConfig.FindAllStringSubmatch(text, -1) {
		if secrecyOf(m[1]) < plainKey {
			return false
		}
	}
	for _, m := range authority.FindAllStringSubmatch(text, -1) {
		if !host.MatchString(m[1]) {
			return false
		}
	}
	return true
}

package doctor

import (
	"regexp"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

const (
	redacted = userinfo.Redacted
	// quotedValue matches a value in quotes, which may be escaped; anyValue also one that ends at a space.
	quotedValue = `\\".*?\\"|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|'[^']*'`
	anyValue    = quotedValue + `|\S*[^\s;]`
)

var (
	secretName = userinfo.SecretNamePattern()
	// invalidValue matches Kafka's message about a value of a config (ConfigException).
	invalidValue = regexp.MustCompile(`(?s)(Invalid value )(.*?)( for configuration )([\w.-]*\w)`)
	// namedTopics matches the names that a message calls topics or partitions.
	namedTopics = regexp.MustCompile(`(?i)\b(?:topics?|partitions?)(?:\(s\))?[ :\['"]+[\w.-]+(?:['"]?, ?['"]?[\w.-]+)*`)

	// secretsInText match a secret after the text in their first group.
	secretsInText = []*regexp.Regexp{
		regexp.MustCompile(`(?s)(-----BEGIN [A-Z ]*PRIVATE KEY-----).*?(?:-----END [A-Z ]*-----|$)`),
		regexp.MustCompile(`(?i)(` + secretName + `(?:\\?["'])?\s*=\s*)(?:` + anyValue + `)`),
		regexp.MustCompile(`(?i)(` + secretName + `\\?["']\s*:\s*)(?:` + anyValue + `)`),
		regexp.MustCompile(`(?i)((?:password|passphrase|secret(?:[._-]?key)?|(?:access|refresh|id)[._-]?token):\s*)(?:` + anyValue + `)`),
		regexp.MustCompile(`(?i)((?:password|passphrase|secret|token)\s+)(?:` + quotedValue + `)`),
		// The login module of a broker has a password for each user.
		regexp.MustCompile(`(\buser_[\w.-]+\s*=\s*)(?:` + quotedValue + `)`),
		regexp.MustCompile(`(?i)(--` + secretName + `\s+)(?:` + anyValue + `)`),
		regexp.MustCompile(`(\b(?:Bearer|Basic) )[\w.~+/=-]*[0-9A-Z=][\w.~+/=-]{6,}`),
		regexp.MustCompile(`(?i)(\bauthorization["']?\s*[:=]\s*["']?(?:bearer|basic) )[\w.~+/=-]+`),
		// Kafka's parser of JAAS names the word that it stumbles on, which is often a part of the password.
		regexp.MustCompile(`(Value not specified for key |Invalid login module control flag )'[^']*'`),
	}
)

// hideInValue returns the value of a config without the secrets in it.
func hideInValue(value string) string { return userinfo.Conceal(value) }

// hideInName hides a name with a long word of base64, unless a topic can have that name: an operator must be able to
// tell which real topic a finding is about.
func hideInName(name string) string {
	if strings.ContainsAny(name, "+/=") && len(text.Base64Words(name)) > 0 {
		return redacted
	}
	return name
}

// messages quotes the messages of servers and tools. The zero value knows no listed topic.
type messages struct {
	// topicWords has the long words of base64 in the names of listed topics.
	topicWords map[string]bool
}

func messagesOf(l *listing.Listing) messages {
	m := messages{topicWords: map[string]bool{}}
	for i := range l.Mirrors {
		addTopicWords(m.topicWords, l.Mirrors[i].MirrorTopicName)
		addTopicWords(m.topicWords, l.Mirrors[i].SourceTopicName)
	}
	for i := range l.Altered {
		addTopicWords(m.topicWords, l.Altered[i].MirrorTopicName)
	}
	return m
}

func addTopicWords(words map[string]bool, names string) {
	for _, at := range text.Base64Words(hideInName(names)) {
		words[withoutPartition(names[at[0]:at[1]])] = true
	}
}

// withoutPartition returns a word that is equal for a topic and its partitions, such as orders-0.
func withoutPartition(word string) string { return strings.TrimRight(word, "-0123456789") }

// quote returns a message on one line, without secrets and long words of base64. It keeps the name of a topic that is
// listed, or that the message calls a topic.
func (m messages) quote(message string) string {
	message = hideInMessage(message)
	named := map[string]bool{}
	for _, names := range namedTopics.FindAllString(message, -1) {
		addTopicWords(named, names)
	}

	var b strings.Builder
	end := 0
	for _, at := range text.Base64Words(message) {
		if word := withoutPartition(message[at[0]:at[1]]); !named[word] && !m.topicWords[word] {
			b.WriteString(message[end:at[0]] + redacted)
			end = at[1]
		}
	}
	return b.String() + message[end:]
}

func (m messages) because(message string) string {
	if message == "" {
		return ""
	}
	return ": " + m.quote(message)
}

// reason returns an error of a task or a transition with its message.
func (m messages) reason(e link.LinkTaskError) string {
	return string(e.ErrorCode) + m.because(e.ErrorMessage)
}

// hideInMessage returns a message on one line, without the secrets that their context shows.
func hideInMessage(message string) string {
	message = invalidValue.ReplaceAllStringFunc(message, func(match string) string {
		parts := invalidValue.FindStringSubmatch(match)
		if key, known := link.LookupKey(parts[4]); known && !key.Sensitive {
			return match
		}
		return parts[1] + redacted + parts[3] + parts[4]
	})
	for _, secret := range secretsInText {
		message = secret.ReplaceAllString(message, "${1}"+redacted)
	}

	words := strings.Fields(message) // an address ends at a space, so that the rest stays readable
	for i := range words {
		words[i] = userinfo.HideAddresses(words[i])
	}
	return strings.Join(words, " ")
}

// secretTopicConfig matches the names of topic configs whose values may be secrets.
var secretTopicConfig = regexp.MustCompile(`(?i)` + secretName)

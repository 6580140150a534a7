package validate

import (
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/kafkaname"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
	"github.com/clusterlink-go/clusterlink/link"
)

// shownLength is the length of the longest value that a message shows in full, in bytes.
const shownLength = 60

// show returns a value for a message: in quotes, shortened, and hidden if it may contain a secret.
func show(value string) string {
	// The line of a secret with an @ looks like a login, which would take the secret's key with it.
	if userinfo.MayHoldSecret(value) || mayHoldSecret(userinfo.Replace(value, "")) {
		return notShown
	}
	value = text.Clip(userinfo.HideAddresses(value), shownLength)
	if kafkaname.IsPlain(value) {
		return `"` + value + `"` // strconv.Quote takes longer
	}
	return strconv.Quote(value)
}

// showItem returns an item of a list for a message. A password with a comma is in several items.
func showItem(list, item string) string {
	if !strings.Contains(userinfo.Conceal(list), userinfo.Conceal(item)) {
		return notShown
	}
	return show(item)
}

// mayHoldSecret reports whether a value may contain a secret, although its key is not sensitive.
func mayHoldSecret(value string) bool {
	if strings.ContainsAny(value, "=@\n\r") || len(value) > 8*shownLength || userinfo.MayHoldSecret(value) || len(text.Base64Words(value)) > 0 {
		return true
	}
	lower := strings.ToLower(value)
	return slices.ContainsFunc([]string{"password", "passwd", "secret", "begin ", "private key", "loginmodule"}, func(word string) bool { return strings.Contains(lower, word) })
}

// notShown replaces a value that may be a secret.
const notShown = "[not shown]"

// showName returns [bareName] for a message: in quotes, or hidden.
func showName(name string) string {
	if name = bareName(name); name == "" {
		return notShown
	}
	return strconv.Quote(name)
}

// namedText returns [bareName] for the beginning of a sentence.
func namedText(name string) string {
	if name = bareName(name); name == "" {
		return "a name that is " + notShown
	}
	return name
}

// bareName returns the [shownKey] of a name, shortened for a message.
func bareName(name string) string { return text.Clip(shownKey(name), shownLength) }

// shownKey returns a name without the text after a separator, which may be a value. It is empty if
// the name may be a secret.
func shownKey(name string) string {
	if specOf[name] != nil {
		return name
	}
	if keyMaterial(name) {
		return ""
	}

	name, _ = userinfo.CutName(oneLine(name))
	if link.Secretive(text.PlainLetters(name)) {
		if _, tool := toolName(name); !tool {
			return ""
		}
	}
	return name
}

// oneLine returns the first line of a name that is not empty, because problems are printed on one line.
func oneLine(name string) string {
	name, _, _ = strings.Cut(strings.TrimLeft(name, "\r\n"), "\n")
	name, _, _ = strings.Cut(name, "\r")
	return name
}

// keyMaterial reports whether a name looks like a line of base64. The lines of a PEM text can be
// read as names of configs by mistake.
func keyMaterial(name string) bool {
	if strings.IndexByte(name, '.') >= 0 || specOf[name] != nil {
		return false
	}
	if strings.ContainsAny(name, "+/") && strings.Trim(name, "+/") != "" || strings.HasPrefix(name, "-----") {
		return true
	}
	upper, lower, digit := false, false, false
	for _, b := range []byte(name) {
		upper = upper || b >= 'A' && b <= 'Z'
		lower = lower || b >= 'a' && b <= 'z'
		digit = digit || text.IsDigit(b)
	}
	const longName, longWord = 40, 16
	return len(name) > longName || strings.HasSuffix(name, "=") && !strings.ContainsAny(name, "_- ") || len(name) >= longWord && upper && lower && digit
}

// list joins words like "a, b or c".
func list(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " or " + words[len(words)-1]
}

func containsFold(words []string, w string) bool {
	return slices.ContainsFunc(words, func(x string) bool { return text.EqualFold(x, w) })
}

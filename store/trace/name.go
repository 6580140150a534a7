package trace

import (
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
	"github.com/clusterlink-go/clusterlink/link"
)

var (
	// configName matches the name of a config in a request or an answer.
	configName = regexp.MustCompile(`"name"\s*:\s*("(?:[^"\\]|\\.)*")`)
	jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
)

// concealNames replaces each name of a config that may contain a secret, also where a message or an address repeats it.
// sent is the body as the client sent it.
func (l *Line) concealNames(sent []byte) {
	names := []string{l.Call.Config}
	for _, match := range configName.FindAllSubmatch(slices.Concat(l.Call.Body, l.Answer, sent), -1) {
		names = append(names, string(unraw(match[1])))
	}
	slices.SortFunc(names, func(a, b string) int { return len(b) - len(a) }) // a name may begin with another

	var pairs []string
	for _, name := range names {
		if shown := shownName(name); shown != name {
			pairs = append(pairs, name, shown, url.PathEscape(name), url.PathEscape(shown))
		}
	}
	if pairs == nil {
		return
	}

	replacer := strings.NewReplacer(pairs...)
	conceal := func(quoted []byte) []byte {
		text, _ := json.Marshal(replacer.Replace(string(unraw(quoted)))) // can't fail for a string
		return text
	}
	l.Call.Config = shownName(l.Call.Config)
	l.Call.Body = jsonString.ReplaceAllFunc(l.Call.Body, conceal)
	l.Answer = jsonString.ReplaceAllFunc(l.Answer, conceal)
}

// shownName returns the name of a config without a value that ran into it, or hides a name that looks like a secret.
func shownName(name string) string {
	key, rest := strings.TrimSpace(name), ""
	if i := strings.IndexAny(key, "=: \t\r\n"); i >= 0 {
		key, rest = key[:i], key[i+1:]
	}
	switch {
	case link.Secretive(key) && key != userinfo.Redacted:
		return userinfo.Redacted
	case rest != "":
		return key + "=" + userinfo.Redacted
	}
	return name
}

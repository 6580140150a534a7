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
		if shown := userinfo.ShownName(name, link.Secretive); shown != name {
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
	l.Call.Config = userinfo.ShownName(l.Call.Config, link.Secretive)
	l.Call.Body = jsonString.ReplaceAllFunc(l.Call.Body, conceal)
	l.Answer = jsonString.ReplaceAllFunc(l.Answer, conceal)
}

package cli

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/validate"
)

// corrected returns the document of a rule's example after its [corrections], or an empty string if the rule has none.
func (e *example) corrected(r *validate.Rule) string {
	edits := corrections[r.Code]
	if edits == nil {
		return ""
	}

	text := e.document()
	for _, change := range edits {
		text = change(text)
	}
	return strings.TrimSuffix(text, "\n")
}

// edit returns a changed document. It works on the text, so that the rest looks as it does in the example.
type edit func(document string) string

// replace replaces the first occurrence of a text.
func replace(old, with string) edit {
	return func(document string) string { return strings.Replace(document, old, with, 1) }
}

// set gives a config of a request a value. It adds a missing config at the end.
func set(name, value string) edit {
	entry := `{"name":` + strconv.Quote(name) + `,"value":` + strconv.Quote(value) + "}"
	return func(request string) string {
		if old := entryOf(name, request); old != "" {
			return strings.Replace(request, old, entry, 1)
		}
		return strings.TrimSuffix(request, "]}") + "," + entry + "]}"
	}
}

// remove removes the first entry of a config from a request that has other configs too.
func remove(name string) edit {
	return func(request string) string {
		entry := entryOf(name, request)
		before, after, _ := strings.Cut(request, entry)
		if strings.HasPrefix(after, ",") {
			return before + after[1:]
		}
		return strings.TrimSuffix(before, ",") + after
	}
}

// entryOf returns the text of a config's first entry in a request, or an empty string.
func entryOf(name, request string) string {
	const rest = `(?:"(?:[^"\\]|\\.)*"|[^"}])*\}` // a brace in a string does not end the entry
	return regexp.MustCompile(regexp.QuoteMeta(`{"name":`+strconv.Quote(name)) + rest).FindString(request)
}

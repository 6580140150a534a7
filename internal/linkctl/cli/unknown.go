package cli

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/link"
)

// jsonUnknown is a definition whose link is unknown.
type jsonUnknown struct {
	File   string `json:"file"`
	Item   int    `json:"item"`
	Reason string `json:"reason"`
	// at is the position of the definition, as text.
	at string
}

// unknowns lists the definitions whose links are unknown: a part of the definition was not
// read, and the rest has no modes. Defaults can't replace them, as the unread part may set them.
func unknowns(list []*lint.Definition) (all []jsonUnknown) {
	for _, d := range list {
		r := d.Item.Request
		reason := ""
		if name := d.Item.Unread(); name != "" {
			reason = "configs unknown: " + clean(name) + " was not read"
		} else if d.Item.Unknown() == "*" && !d.Item.Context().Excerpt && r.Lookup("link.mode") == nil {
			reason = "configs unknown: a part of the definition was not read"
		}
		if reason != "" && (r == nil || r.Lookup("link.mode") == nil || r.Lookup("connection.mode") == nil) {
			all = append(all, jsonUnknown{filename(d.Name), d.Item.Index, reason, placeOf(d, d.Item.Start)})
		}
	}
	return all
}

func (t *text) unknown(list []*lint.Definition) {
	for _, u := range unknowns(list) {
		t.printf("%s: %s\n", u.at, u.Reason)
	}
}

// refused reports whether a definition can't be written because a part of it was not read, and prints the reason on stderr.
func (e *env) refused(d *lint.Definition) bool {
	reason := "a part of the definition was not read"
	if name := d.Item.Unread(); name != "" {
		reason = clean(name) + " was not read"
	} else if !slices.ContainsFunc(d.Item.Findings, func(f link.Finding) bool { return f.Code == codes.Elsewhere }) {
		return false
	}
	e.tell("%s: not written, because configs are unknown: %s", placeOf(d, d.Item.Start), reason)
	return true
}

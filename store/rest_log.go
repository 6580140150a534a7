package store

import (
	"cmp"
	"context"
	"log/slog"
	"net/url"
	"strings"
	"unicode"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/secrets"
)

// hiddenErrors collects the errors of one request that its client sees as 500, and so without their cause. The zero value
// is ready.
type hiddenErrors struct {
	list    []*hiddenError
	byCause map[string]*hiddenError
}

// hiddenError is the first error with a cause, its topic, and the number of errors with that cause.
type hiddenError struct {
	text, topic string
	count       int
}

// add notes an error if its answer hides it. Errors that differ only in the name of their topic have one cause.
func (h *hiddenErrors) add(a *Answer, topic string, err error) {
	if a.Status != 500 {
		return
	}
	if h.byCause == nil {
		h.byCause = map[string]*hiddenError{}
	}

	text := err.Error()
	cause := strings.ReplaceAll(spacedWords(text), spacedWords(topic), " ")
	first := cmp.Or(h.byCause[text], h.byCause[cause]) // a topic can be named like any word of the text
	if first == nil {
		first = &hiddenError{text: text, topic: topic}
		h.list = append(h.list, first)
		h.byCause[text], h.byCause[cause] = first, first
	}
	first.count++
}

// spacedWords returns the words and numbers of a text, each between blanks.
func spacedWords(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return " " + strings.Join(words, " ") + " "
}

func (c *Cluster) logHidden(ctx context.Context, call *Call, h *hiddenErrors) {
	for _, e := range h.list {
		linkName := cmp.Or(call.Link, url.Values(call.Query).Get(link.ParamLinkName))
		c.opts.Logger.LogAttrs(ctx, slog.LevelError, "a request has failed with an internal error",
			slog.String("cluster", c.id), slog.String("operation", string(call.Operation)),
			slog.String("link", escapeInvisible(clip(linkName))), slog.String("topic", escapeInvisible(e.topic)),
			slog.Int("count", e.count), slog.String("error", secrets.HideLoginsInText(e.text)))
	}
}

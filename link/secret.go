package link

import (
	"fmt"
	"io"
	"log/slog"

	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
)

// redacted is the text that a [Secret] prints.
const redacted = userinfo.Redacted

// Secret is a string that is never printed: fmt with any verb, JSON, text encoding,
// slog and errors show "[redacted]". Only [Secret.Reveal] returns the string. The zero
// Secret has the empty string. A Secret is immutable and safe for concurrent use.
// Compare it with [Secret.Equal].
type Secret struct {
	_ [0]func() // forbids ==, which would compare pointers
	// text is a pointer because fmt sometimes prints a value without calling its
	// methods: with %p and %w, or in an unexported field of another type. Then it shows
	// an address.
	text *string
}

// NewSecret returns a Secret with this string.
func NewSecret(text string) Secret { return Secret{text: &text} }

// Reveal returns the string.
func (s Secret) Reveal() string {
	if s.text == nil {
		return ""
	}
	return *s.text
}

// Equal reports whether both have the same string. Its duration depends on the strings.
func (s Secret) Equal(other Secret) bool { return s.Reveal() == other.Reveal() }

// Format implements [fmt.Formatter] for every verb.
func (s Secret) Format(f fmt.State, _ rune) {
	// A Formatter can't report a failed write.
	_, _ = io.WriteString(f, redacted)
}

// MarshalText implements [encoding.TextMarshaler], which JSON uses too.
func (s Secret) MarshalText() ([]byte, error) { return []byte(redacted), nil }

// UnmarshalText implements [encoding.TextUnmarshaler]. A Secret that [Secret.MarshalText] wrote
// comes back hidden: its string is "[redacted]", which package validate reports.
func (s *Secret) UnmarshalText(text []byte) error {
	*s = NewSecret(string(text))
	return nil
}

// LogValue implements [slog.LogValuer].
func (s Secret) LogValue() slog.Value { return slog.StringValue(redacted) }

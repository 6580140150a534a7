package plain_test

import (
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/plain"
)

func TestUTF8(t *testing.T) {
	for _, tt := range []struct{ name, text, want string }{
		{"little endian", "\xff\xfea\x00\xfc\x00\n\x00", "aü\n"},
		{"big endian", "\xfe\xff\x00a\x00\xfc", "aü"},
		{"without a mark", "{\x00}\x00", "{}"},
		{"without a mark, big endian", "\x00{\x00}", "{}"},
		{"a surrogate pair", "\xff\xfe\x3d\xd8\x00\xde!\x00", "😀!"},
		{"half a pair", "\xff\xfe\x3d\xd8!\x00", "\ufffd!"},
		{"a byte too many", "\xff\xfea\x00b", "a"},
		{"UTF-8", "aü", "aü"},
		{"UTF-8 with a mark", "\ufeffa", "\ufeffa"},
		{"lines of an old Mac", "a\rb\r", "a\nb\n"},
		{"lines of an old Mac in UTF-16", "\xff\xfea\x00\r\x00", "a\n"},
		{"lines of Windows", "a\r\nb\r", "a\r\nb\r"},
		{"nothing", "", ""},
	} {
		if got := string(plain.UTF8([]byte(tt.text))); got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestWithoutColours(t *testing.T) {
	const text = "\x1b[1m\x1b[38;5;208mName\x1b[0m | \x1b]0;title\x07ID\x1b(B"
	if got, want := string(plain.WithoutColours([]byte(text))), "Name | ID"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestMessage(t *testing.T) {
	for text, want := range map[string]string{
		`clustertest: link: topic name "link: x" is long`: `topic name "link: x" is long`,
		"listen tcp: no address":                          "listen tcp: no address",
	} {
		if got := plain.Message(errors.New(text)); got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}

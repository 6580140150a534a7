package plaintext_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/plaintext"
)

func TestDecode(t *testing.T) {
	for _, tt := range []struct{ name, text, want string }{
		{"little endian", "\xff\xfea\x00\xfc\x00\n\x00", "aü\n"},
		{"big endian", "\xfe\xff\x00a\x00\xfc", "aü"},
		{"without a mark", "{\x00}\x00", "{\x00}\x00"},
		{"a surrogate pair", "\xff\xfe\x3d\xd8\x00\xde!\x00", "😀!"},
		{"half a pair", "\xff\xfe\x3d\xd8!\x00", "\ufffd!"},
		{"a byte too many", "\xff\xfea\x00b", "a\ufffd"},
		{"UTF-8", "aü", "aü"},
		{"UTF-8 with a mark", "\ufeffa\xfc", "a\xfc"},
		{"Windows-1252", "a\x80", "a\x80"},
		{"lines of an old Mac", "a\rb\r", "a\nb\n"},
		{"lines of an old Mac in UTF-16", "\xff\xfea\x00\r\x00", "a\n"},
		{"lines of Windows", "a\r\nb\r", "a\r\nb\r"},
		{"nothing", "", ""},
	} {
		if got := string(plaintext.Decode([]byte(tt.text))); got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestIndexUTF16(t *testing.T) {
	for text, want := range map[string]int{
		"a\x00=\x001\x00":                    0,
		"\x00a\x00=\x001":                    0,
		"ab\n\xff\xfe[\x00]\x00\r\x00\n\x00": 5,
		"a\x00=":                             -1,
		"\x00\x00\x00\x00\x00":               -1,
		"a=1":                                -1,
	} {
		if got := plaintext.IndexUTF16([]byte(text)); got != want {
			t.Errorf("%q: %d, want %d", text, got, want)
		}
	}
}

func TestWithoutColours(t *testing.T) {
	const text = "\x1b[1m\x1b[38;5;208mName\x1b[0m | \x1b]0;title\x07ID\x1b(B"
	if got, want := string(plaintext.WithoutColours([]byte(text))), "Name | ID"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

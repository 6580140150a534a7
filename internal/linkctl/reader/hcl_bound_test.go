package reader

import "testing"

// Words, signs, line ends and comments are counted as the lexer does it, or as more.
func TestHCLTokens(t *testing.T) {
	for text, want := range map[string]int{
		"a ": 1, "z_9-A\t": 1, "0Z ": 1, "\u00e9 ": 1, "- ": 1, "a-b- ": 1, "-a ": 2, "a+b ": 3, "+\r ": 1, "a\n": 2, "{}": 2, "[/ ": 2, "@`:": 3,
		"# a b c\n": 2, "\n  // a b c\n": 3, "a # b\n": 4,
	} {
		if got := len(hclToken.FindAllString(text, -1)); got != want {
			t.Errorf("%q: %d, want %d", text, got, want)
		}
	}
}

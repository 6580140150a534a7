package text

import (
	"slices"
	"strings"
	"testing"
)

// TestEdges: what short helpers take and what they don't, to the byte.
func TestEdges(t *testing.T) {
	for n, want := range map[int]int{maxStandIn: maxStandIn, maxStandIn + 1: 0, 3: 3} {
		if got := marked(strings.Repeat("x", n), "x"); got != want {
			t.Errorf("marked of %d is %d, want %d", n, got, want)
		}
	}
	for s, want := range map[string]bool{"": true, "a~\x7f": true, "a\u0080": false, "ä": false} {
		if IsASCII(s) != want {
			t.Errorf("IsASCII(%q) is %t", s, !want)
		}
	}
	for s, want := range map[string]bool{"__a__": true, "__A_b1__": true, "__a_": false, "____x": false, "__1__": false, "__a b__": false, "_a__": false} {
		if got := delimited(s) == len(s); got != want {
			t.Errorf("delimited(%q) takes all: %t", s, got)
		}
	}
}

func TestItems(t *testing.T) {
	for v, want := range map[string][]string{
		"": {""}, "a": {"a"}, "a,b": {"a", "b"}, " a , b ": {"a", "b"}, "a,": {"a", ""}, ",a": {"", "a"}, "${a,b},c": {"${a,b}", "c"}, "<a,b>,<c,d>": {"<a,b>", "<c,d>"}, "a<b,c>d,e": {"a<b,c>d", "e"}, "${a},b": {"${a}", "b"}, "vault:a,b": {"vault:a,b"}, "<,a": {"<", "a"},
	} {
		var got []string
		for item := range Items(v, true) {
			got = append(got, item)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: %q, want %q", v, got, want)
		}
	}
	if got := slices.Collect(Items("a,b", false)); !slices.Equal(got, []string{"a,b"}) {
		t.Error("a text that is no list is divided")
	}
}

func TestTextThatIsNotUTF8(t *testing.T) {
	if IsASCII("a\x80") {
		t.Error("the byte 0x80 counts as ASCII")
	}
	if got := Clip("\x80\x80\x80", 2); got != "…" {
		t.Errorf("bytes that begin no character are clipped to %q", got)
	}
}

func TestURLEncoded(t *testing.T) {
	for v, want := range map[string]bool{
		"a%20b": true, "%2c%af%AF%09": true, "a%3D": true,
		"a": false, "%41": false, "%20%2": false, "%20%": false, "%20%0g": false, "%20%G0": false, "%20%`0": false, "%20%@0": false,
	} {
		if URLEncoded(v) != want {
			t.Errorf("URLEncoded(%q) is %t", v, !want)
		}
	}
}

func TestPlaceholdersWithPercentSigns(t *testing.T) {
	for s, want := range map[string]int{"%s": 2, "%(a)s": 5, "%(a)": 0, "%(a": 0, "%%A%%": 5, "%%A B%%": 0, "%%%%%": 0, "%AB%": 4, "%": 0} {
		if got := percent(s); got != want {
			t.Errorf("%q begins with a placeholder of %d bytes, want %d", s, got, want)
		}
	}
}

func TestSyntaxOfExpressionsIsNoPlaceholder(t *testing.T) {
	for s, want := range map[string]bool{
		"(?<name>a)": false, "(?P<name>a)": false, "a{count}": false, "[class]": false, "((group))": false,
		"<name>.*": true, "{{name}}.*": true, "{% name %}.*": true, "${name}.*": true,
	} {
		if TemplatedExpression(s) != want {
			t.Errorf("TemplatedExpression(%q) is %t", s, !want)
		}
	}
}

func TestList(t *testing.T) {
	if got, want := List(" a ,, \t,b{1,2},"), []string{"a", "b{1", "2}"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

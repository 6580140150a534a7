package quote_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/quote"
)

func TestQuote(t *testing.T) {
	for _, row := range []struct{ name, got, want string }{
		{"plain word", quote.Literal("a-b.c:9092"), "a-b.c:9092"},
		{"quote in a word", quote.Literal("it's $5"), `'it'\''s $5'`},
		{"variable in a word", quote.Literal("x ${A}"), `'x ${A}'`},
		{"comma in a field", quote.CSV(`a="b",c`), `"a=""b"",c"`},
		{"marker in HCL", quote.HCL(`a ${b} %{if} "c"`), `"a $${b} %%{if} \"c\""`},
		{"reference in a text", quote.HCL("x ${var.a}"), `"x $${var.a}"`},
		{"letters in a property", property(" café 😀"), `\ caf\u00e9 \ud83d\ude00`},
		{"comment", quote.Comment(" a\nb "), "a b"},
	} {
		if row.got != row.want {
			t.Errorf("%s: %s, want %s", row.name, row.got, row.want)
		}
	}
}

func property(value string) string {
	var b bytes.Buffer
	quote.Property(&b, value, false)
	return b.String()
}

func FuzzShell(f *testing.F) {
	f.Add("a'b")
	f.Fuzz(func(t *testing.T, text string) {
		if quoted := quote.Literal(text); strings.HasPrefix(quoted, "'") && strings.ReplaceAll(quoted[1:len(quoted)-1], `'\''`, "'") != text {
			t.Errorf("%q is %s", text, quoted)
		}
	})
}

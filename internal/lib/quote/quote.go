// Package quote quotes texts for a shell, Terraform or Java, so that these read them unchanged.
package quote

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"
)

// Comment returns a text as one line, for a comment.
func Comment(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r == 0x2028 || r == 0x2029 || r == '\ufeff' {
			return ' '
		}
		return r
	}, strings.TrimSpace(strings.ToValidUTF8(s, "?")))
}

// Property writes a name, or a value, of a properties file. Java reads such files as ISO-8859-1, and other tools
// as UTF-8, so other letters than ASCII are escaped.
func Property(b *bytes.Buffer, s string, key bool) {
	blank := true // escape spaces at the beginning of a value: they would belong to the separator
	for _, r := range s {
		if at := strings.IndexRune("\\\n\r\t\f", r); at >= 0 {
			b.WriteString(`\` + `\nrtf`[at:at+1])
		} else if r > unicode.MaxASCII {
			for _, unit := range utf16.Encode([]rune{r}) {
				fmt.Fprintf(b, `\u%04x`, unit)
			}
		} else {
			if r == ' ' && (key || blank) || key && strings.ContainsRune("=:#!", r) {
				b.WriteByte('\\')
			}
			b.WriteRune(r)
		}
		blank = blank && strings.ContainsRune(" \t\f", r)
	}
}

// CSV returns a text as one field of comma-separated values.
func CSV(s string) string {
	if !strings.ContainsAny(s, ",\"\r\n") {
		return s
	}
	return `"` + strings.ReplaceAll(s, `"`, `""`) + `"`
}

// unchanged matches the texts that need no quotes in a shell.
var unchanged = regexp.MustCompile(`^[\w./:=,-]+$`)

// Literal returns a text as one word of a shell that stands for itself, also if it has references.
func Literal(s string) string {
	if unchanged.MatchString(s) {
		return s
	}
	return `'` + strings.ReplaceAll(s, `'`, `'\''`) + `'`
}

// HCL returns a text in quotes that stands for itself.
func HCL(s string) string { return `"` + escapes.Replace(strings.ToValidUTF8(s, "\ufffd")) + `"` }

// escapes replaces the signs that a quoted text of HCL can't have as they are.
var escapes = func() *strings.Replacer {
	pairs := []string{`"`, `\"`, `\`, `\\`, "\n", `\n`, "\r", `\r`, "\t", `\t`, "${", "$${", "%{", "%%{"}
	for r := range rune(0xffff) + 1 {
		if unicode.IsControl(r) || slices.Contains([]rune{0x2028, 0x2029, 0xfeff, 0xfffe, 0xffff}, r) {
			pairs = append(pairs, string(r), fmt.Sprintf(`\u%04X`, r))
		}
	}
	return strings.NewReplacer(pairs...)
}()

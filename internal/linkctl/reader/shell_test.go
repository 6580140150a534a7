package reader

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// parsed shows the words of commands in brackets, what each is given, and what made
// the parser stop.
func parsed(commands []*shellCommand, err *link.Finding) string {
	var b strings.Builder
	for _, c := range commands {
		if len(c.words) == 0 {
			continue // it stands for a group
		}
		words := make([]string, len(c.words))
		for i, w := range c.words {
			words[i] = w.String()
		}
		b.WriteString("[" + strings.Join(words, " ") + "]")
		if c.input != nil {
			b.WriteString("<" + c.input.String() + ">")
		}
	}
	if err != nil {
		fmt.Fprintf(&b, "!%s at %d", err.Detail, err.Offset)
	}
	return b.String()
}

func TestShell(t *testing.T) {
	for _, tc := range []struct{ name, src, want string }{
		{"words", "a  b\tc\n", `[a b c]`},
		{"commands", "a;b && c|d &\ne", `[a][b][c][d][e]`},
		{"subshell", "(a b)", `[a b]`},
		{"quotes", `a'b c'"d e"f`, `[ab cd ef]`},
		{"empty words", `'' ""`, `[ ]`},
		{"escapes", `a\ b \' "\"\$x\n"`, `[a b ' "$x\n]`},
		{"continued", "a \\\n b\\\nc \\\r\n d", `[a bc d]`},
		{"continued in quotes", "\"a\\\nb\" 'c\\\nd'", "[ab c\\\nd]"},
		{"comment", "a # b\nc#d #e", `[a][c#d]`},
		{"substitutions", `a "$(b "c d" $(e))" ${f} ` + "`g h`" + ` <(i j) $x`, "[a $(b \"c d\" $(e)) ${f} `g h` <(i j) $x]"},
		{"nested braces", `"${a:-${b}}"`, `[${a:-${b}}]`},
		{"redirections", "a > b 2>&1 c <d &> e >>f g", `[a c g]`},
		{"digit words", "a 2 3>b 0<c 9> d 9 10>e", `[a 2 9]`},
		{"digits in quotes", `a '2'>b "3">c $'4'>d \5>e`, `[a 2 3 4 5]`},
		{"subscripts", "a[b]=d", `[a[b]=d]`},
		{"subscripts of no variable", "a-b[c #d]=e", `[a-b[c]`},
		{"subscripts of a word in quotes", "'a'[b #c]=d", `[a[b]`},
		{"subscripts behind a word", "a b[c #d]=e", `[a b[c]`},
		{"signs in quotes", `a "<(b" "$(c)" '<d' "$1"`, `[a <(b $(c) <d ${1}]`},
		{"blanks before the file", "a >\t\tb < \\\n\tc d", `[a d]`},
		{"redirections to nothing", "a > ; b < & c >", `[a][b][c]`},
		{"redirections to substitutions", "a > >(b) c < <(d) e", `[a c e]`},
		{"redirections to placeholders", "a > <FILE> b < <in> c", `[a b c]`},
		{"redirections first", "> f a; a > confluent b; > confluent c", `[a][a b][c]`},
		{"a line that begins like its end", "a $(b <<E\nEc\nit's\nE\n) d", "[a $(b <<E\nEc\nit's\nE\n) d]"},
		{"patterns in a substitution", "a $(case b in @(c|d)) e;; *(f)) g;; ?(h)) i;; esac) j", "[a $(case b in @(c|d)) e;; *(f)) g;; ?(h)) i;; esac) j]"},
		{"dollars at the end of a heredoc", "a <<E\n\\", "[a]<\\\n>"},
		{"placeholder", "a <SOME-ID> b=<x> <in", `[a <SOME-ID> b=<x>]`},
		{"templates", "a {{ b | c(\"d\") }}-{{e}} {{ f\n}} {{", "[a {{ b | c(\"d\") }}-{{e}} {{ f][}} {{]"},
		{"dollar quotes", `$'a\nb\'c'`, "[a\nb'c]"},
		{"heredoc", "a <<E b\nx $y \\$z\\\\\nq\\\nr\nE\nc", "[a b]<x $y $z\\\nqr\n>[c]"},
		{"quoted heredoc", "a <<'E'\nx \\$z\\\nE\nc", "[a]<x \\$z\\\n>[c]"},
		{"tabs in a heredoc", "a <<-E\n\tx\n\t\tE\nc", "[a]<x\n>[c]"},
		{"two heredocs", "a <<E; b <<F\n1\nE\n2\nF\n", "[a]<1\n>[b]<2\n>"},
		{"open heredoc", "a <<E\n1", "[a]<1\n>"},
		{"here-string", "a <<< 'x y'", "[a]<x y>"},
		{"output", "a > 'b c' d", "[a d]"},
		{"added to", "a >> b c", "[a c]"},
		{"continued in cmd.exe", "a\t^\r\n --b c ^\n --d", "[a --b c --d]"},
		{"continued in PowerShell", "a `\n  --b c `\n  --d", "[a --b c --d]"},
		{"carets that do not continue", "a b^\n c ^d", "[a b^][c ^d]"},
		{"carets that stand for themselves", "a ^-b ^\nc", `[a ^-b ^][c]`},
		{"back quotes that do not continue", "a `b\nc`", "[a `b\nc`]"},
		{"arguments", `a $1 $9 "$2" '$3' "$@"`, "[a ${1} ${9} ${2} $3 ${@}]"},
		{"prompt", "> confluent a\n> b", "[confluent a][b]"},
		{"open quote", "a; b 'c", "[a]!the quote or substitution that begins here is not closed at 6"},
		{"open double quote", `a "b`, "!the quote or substitution that begins here is not closed at 3"},
		{"open substitution", "a $(b", "!the quote or substitution that begins here is not closed at 3"},
		{"open back quote", "a `b", "!the quote or substitution that begins here is not closed at 3"},
		{"open dollar quote", "a $'b", "!the quote or substitution that begins here is not closed at 3"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			commands, err := parseShell(document.Whole([]byte(tc.src)))
			for _, c := range commands {
				for _, w := range c.words {
					if len(w.At) != len(w.Text) || !w.From.IsValid() || w.From.Index() >= len(tc.src) {
						t.Errorf("word %q: %d places, from %d", w.Text, len(w.At), w.From)
					}
				}
			}
			if got := parsed(commands, err); got != tc.want {
				t.Errorf("got  %q\nwant %q", got, tc.want)
			}
		})
	}
}

// TestShellPlaces compares each byte of a word with the file at its place.
func TestShellPlaces(t *testing.T) {
	src := "a 'b c'\"d\\\"e\" \\\n f\\ g <<E\nh \\$i\nE\n"
	commands, err := parseShell(document.Whole([]byte(src)))
	if err != nil || len(commands) != 1 {
		t.Fatalf("%v, %v", commands, err)
	}
	for _, w := range append(commands[0].words, commands[0].input) {
		for i, c := range w.Text {
			if at := w.Place(i); src[at-1] != c {
				t.Errorf("%q: byte %d is %q, the file has %q", w.Text, i, c, src[at-1])
			}
		}
	}
}

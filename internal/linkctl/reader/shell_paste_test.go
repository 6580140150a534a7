package reader

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// What people copy from terminals and manuals, and what only looks like it.
func TestPasted(t *testing.T) {
	for _, tt := range []struct{ name, text, want string }{
		{"prompt", "$ confluent a \\\n> --b c\n$ d e\n", "[confluent a --b c][d e]"},
		{"prompt of PowerShell", "PS C:\\Users\\a> confluent b\nC:\\> c d\n", "[confluent b][c d]"},
		{"prompt with a user and a folder", "(venv) paul@metz:~/links$ kafka-mirrors a \\\n> --b c\n[paul@metz links]$ d e\n", "[kafka-mirrors a --b c][d e]"},
		{"prompt of root", "root@3f2a:/# docker exec a\nsh-5.1# b c\n", "[docker exec a][b c]"},
		{"prompts of zsh", "% confluent a \\\n> b\n➜  links kafka-mirrors c\n❯ d 'e\nquote> f'\n", "[confluent a b][kafka-mirrors c][d e\nf]"},
		{"prompt of PowerShell on Linux", "PS /home/paul> confluent b `\n>>  --c d\n", "[confluent b --c d]"},
		{"prompt of cmd.exe", "C:\\>confluent b ^\nMore? --c d\n", "[confluent b --c d]"},
		{"here-document at a prompt", "$ kubectl a <<E\n> b:\n>   c: d\n> E\n", "[kubectl a]<b:\n  c: d\n>"},
		{"text of PowerShell", "$a = @\"\n{\"b\": \"it's $c\"}\n\"@\nd e\n", "[$a = \n{\"b\": \"it's $c\"}\n][d e]"},
		{"path of Windows", "a .\\b\\c d\\e \\f\n", "[a .\\b\\c d\\e f]"},
		{"comment with a command", "# confluent a b\nc d # confluent e f\n", "[c d]"},
		{"variable that is a command", "$cmd a\n> b c\n", "[$cmd a][c]"},
		{"redirection in a script", "> a\nb > c\n", "[b]"},
		{"no-break space", "a\u00a0b '\u00a0'\n", "[a b \u00a0]"},
		{"placeholders", "a --b <YOUR-ID> --c=<x> {{ d e }} ${var.f}\n", "[a --b <YOUR-ID> --c=<x> {{ d e }} ${var.f}]"},
		{"here-document before a file", "cat <<EOF>f\na\nEOF\nb\n", "[cat]<a\n>[b]"},
		{"here-document that ends at the bracket", "a \"$(b <<E\nc\nE)\" d\n", "[a $(b <<E\nc\nE) d]"},
		{"Groovy", "stage('a') {\n  sh('b c')\n}\nd e\n", "[a][b c][d e]"},
		{"make", "ifeq ($(A),b)\nc:\n\td e\nendif\n", "[$(A),b][c:][d e][endif]"},
	} {
		commands, err := parseShell(document.Whole([]byte(tt.text)))
		if got := parsed(commands, err); got != tt.want {
			t.Errorf("%s: got  %q\nwant %q", tt.name, got, tt.want)
		}
	}
}

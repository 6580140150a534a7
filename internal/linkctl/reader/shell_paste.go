package reader

import (
	"bytes"
	"regexp"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// People paste commands from terminals, manuals and templates. This file makes a shell script of
// them before a shell's grammar is applied.

// prompt is a pattern for the prompt of a terminal: that of a Unix shell ends with a sign and a blank, and that of
// Windows with >.
const prompt = `(?:[^\n'"$#%<>|=;&]*[$%❯λ✗] |[^\n'"$#%<>|=;&]*(?:@[^\n'"$#%<>|=;&]*|sh-[\d.]+)# |➜ +\S+ |(?:PS\b|[A-Z]:\\)[^\n<>|"]*> ?)[ \t]*`

var (
	// promptSigns has a part of each [prompt].
	promptSigns = []string{"$ ", "% ", "# ", ">", "❯", "λ", "✗", "➜"}
	// prompted matches a line with a prompt and a command that is about links or runs another one.
	prompted = regexp.MustCompile(`(?m)^[ \t]*(?:` + prompt + `|> +)(?:\S*/)?(?:confluent|ccloud|kafka-|curl|docker|podman|kubectl|oc|ssh|sudo)\S* +[^\s&|]`)
	// prompts matches the prompts of a copied terminal, also those of continued lines.
	prompts = regexp.MustCompile(`(?m)^[ \t]*(?:` + prompt + `|(?:d?quote|pipe|heredoc)?>>? ?|More\? )`)
	// carried matches the sign that continues a line in cmd.exe or PowerShell, before a flag.
	carried = regexp.MustCompile("[ \\t]([\\^`]\\r?\\n[ \\t]*)-")
)

// withoutPrompts returns a script without the prompts of a terminal and the directives of a template, and with the lines joined that
// another shell's sign continues.
func withoutPrompts(src *document.Fragment) *document.Fragment {
	if containsOneOf(src.Text, promptSigns...) && prompted.Match(src.Text) {
		src = src.Without(prompts.FindAllIndex(src.Text, -1))
	}
	if bytes.IndexByte(src.Text, '%') >= 0 {
		src = src.Without(directive.FindAllIndex(src.Text, -1))
	}
	if !bytes.ContainsAny(src.Text, "^`") {
		return src
	}

	signs := carried.FindAllSubmatchIndex(src.Text, -1)
	for i, m := range signs {
		signs[i] = m[2:]
	}
	return src.Without(signs)
}

// placeholders matches what a person or a template fills in, and a shell would take apart.
var placeholders = regexp.MustCompile(strings.Join([]string{
	`<\pL[^> \t\n'"<|&;]*>`,                                 // <LIKE-THIS>
	`<\pL[\pL\d_,:'-]*(?: [\pL\d(][\pL\d_.,:/'()-]*){1,7}>`, // <like this>
	`<(?:\.\.\.|…)>`,
	`<< ?\pL[\pL\d_ -]{0,80}>>`,
	`\[\pL+(?: \pL+){1,5}\]|\{\pL+(?: \pL+){1,5}\}`,
	`\{\{[^\n]*?\}\}`,          // of Ansible or Helm
	`\$\{[a-z_]+[.(][^}\n]*\}`, // of Terraform
}, "|"))

// redirections matches what only looks like a placeholder, with two bytes before it and one after it, as in <in 2>errors or 0<in 9> out.
var redirections = regexp.MustCompile(`^ 0<|^..<[^ ]+ \d>[/&\pL]`)

// directive matches a line with a condition or loop of a template.
var directive = regexp.MustCompile(`(?m)^[ \t]*(?:\{%[^\n]*%\}|%\{[^\n]*\}|<%[^=\n][^\n]*%>)[ \t]*\r?\n`)

// hereString matches a text of several lines in PowerShell.
var hereString = regexp.MustCompile(`@["'][ \t]*(\r?\n(?s:.*?)\r?\n)["']@`)

// maskPlaceholders returns a text with letters in place of placeholders, so that they are parts of
// words, and with blanks in place of no-break spaces, so that they are none.
func maskPlaceholders(text []byte) []byte {
	var found [][]int
	if bytes.ContainsAny(text, "<{[") {
		found = placeholders.FindAllIndex(text, -1)
	}
	text = bytes.ReplaceAll(text, []byte("\u00a0"), []byte("  ")) // a copy
	ends := sync.OnceValue(func() map[string]int { return lastEndWords(text) })
	for _, m := range found {
		if m[0] > 0 && text[m[0]-1] == '<' && text[m[0]] == '<' {
			continue // the end word of a here-document
		}
		if word := doubledAngle.FindSubmatch(text[m[0]:m[1]]); word != nil && ends()[string(word[1])] > m[0] {
			continue // a here-document that is appended to a file
		}
		if m[0] > 1 && redirections.Match(text[m[0]-2:min(m[1]+1, len(text))]) {
			continue
		}
		for i := m[0]; i < m[1]; i++ {
			text[i] = 'X'
		}
	}
	for _, m := range hereString.FindAllSubmatchIndex(text, -1) { // in single quotes
		copy(text[m[0]:], " '")
		for i := m[2]; i < m[3]; i++ {
			if text[i] == '\'' {
				text[i] = 'X'
			}
		}
		copy(text[m[3]:], "' ")
	}
	endHeredocs(text)
	return text
}

var (
	// doubledAngle matches the first word of <<LIKE THIS>>, which may also be <<EOF >> before the name of a file.
	doubledAngle = regexp.MustCompile(`^<< ?([\w-]+)`)
	// endWord matches a line that can end a here-document, also at the end of a quote or substitution.
	endWord = regexp.MustCompile(`(?m)^[ \t]*([\w-]+)[)'" \t\r]*$`)
)

// lastEndWords returns the index of the last line with each word that can end a here-document.
func lastEndWords(text []byte) map[string]int {
	last := map[string]int{}
	for _, m := range endWord.FindAllSubmatchIndex(text, -1) {
		last[string(text[m[2]:m[3]])] = m[0]
	}
	return last
}

var (
	// announced matches the beginning of a here-document, with its end word.
	announced = regexp.MustCompile(`<<-?[ \t]*["'\\]?([A-Za-z_]+)`)
	// bracketed matches an end word with the bracket of its substitution, as in EOF).
	bracketed = regexp.MustCompile(`[^\n]\n([A-Za-z_]+)\)`)
)

// endHeredocs puts such end words on lines of their own, as bash reads them: one byte to the left, which
// only the text of the here-document loses, and that is not taken from here.
func endHeredocs(text []byte) {
	if !bytes.Contains(text, []byte("<<")) {
		return
	}
	ends := map[string]bool{}
	for _, m := range announced.FindAllSubmatch(text, -1) {
		ends[string(m[1])] = true
	}
	for _, m := range bracketed.FindAllSubmatchIndex(text, -1) {
		if word := string(text[m[2]:m[3]]); ends[word] {
			copy(text[m[0]:], "\n"+word+"\n")
		}
	}
}

// singleVariable is a variable that is all of a value in a text: a password may hold a dollar.
var singleVariable = regexp.MustCompile(`(?:^|["=/ ])(\$(?:[A-Z_]{2,}|\{[A-Z_]{2,}\}))(?:["&/, }\]]|$)`)

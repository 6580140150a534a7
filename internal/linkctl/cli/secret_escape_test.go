package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/lib/uniform"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

// escaping returns the ways in which a format can write a character of a value.
type escaping func(c rune) []string

// withBackslashes returns an escaping in which the characters of special need an escape. short has pairs of a character and
// the letter of its escape, and each of numbered returns an escape, or "" if it can't write the character.
func withBackslashes(special, short string, numbered ...func(rune) string) escaping {
	return func(c rune) (ways []string) {
		if !strings.ContainsRune(special, c) && c >= ' ' && c != '\u2028' {
			ways = append(ways, string(c))
		}
		for pairs := []rune(short); len(pairs) > 0; pairs = pairs[2:] {
			if pairs[0] == c {
				ways = append(ways, `\`+string(pairs[1]))
			}
		}
		for _, escape := range numbered {
			if way := escape(c); way != "" {
				ways = append(ways, way)
			}
		}
		return ways
	}
}

func inUTF16(c rune) (way string) {
	for _, unit := range utf16.Encode([]rune{c}) {
		way += fmt.Sprintf(`\u%04x`, unit)
	}
	return way
}

func upTo(most rune, format string) func(rune) string {
	return func(c rune) string {
		if c > most {
			return ""
		}
		return fmt.Sprintf(format, c)
	}
}

func inBytes(format string) func(rune) string {
	return func(c rune) (way string) {
		for _, b := range []byte(string(c)) {
			way += fmt.Sprintf(format, b)
		}
		return way
	}
}

// replacing returns an escaping in which only the characters of a map are written otherwise.
func replacing(ways map[rune][]string) escaping {
	return func(c rune) []string {
		if ways[c] != nil {
			return ways[c]
		}
		return []string{string(c)}
	}
}

// within returns the escaping of a text that stands in another one.
func within(inner escaping, outer *strings.Replacer) escaping {
	return func(c rune) (ways []string) {
		for _, way := range inner(c) {
			ways = append(ways, outer.Replace(way))
		}
		return ways
	}
}

var (
	inJSON         = withBackslashes(`"\`, "\"\"\\\\//\bb\ff\nn\rr\tt", inUTF16)
	inDamagedJSON  = withBackslashes(`"\`, "\"\"\\\\\nn$$&&''``", inUTF16)
	inYAML         = withBackslashes(`"\`, "\"\"\\\\//\bb\ff\nn\rr\tt\x1be  \u00a0_\u2028L", upTo(0xff, `\x%02X`), upTo(0xffff, `\u%04X`), upTo(0x10ffff, `\U%08x`))
	inHCL          = withBackslashes(`"\{`, "\"\"\\\\\nn\rr\tt", upTo(0xffff, `\u%04X`), upTo(0x10ffff, `\U%08x`))
	inProperties   = withBackslashes(`\ `, "\\\\\ff\nn\rr\tt  ==::##!!&&ZZ", inUTF16)
	inDollarQuotes = withBackslashes(`'\`, "''\"\"\\\\\bb\ff\nn\rr\tt\x1be", inBytes(`\x%02x`), inBytes(`\%03o`), upTo(0xffff, `\u%04x`))
	inDoubleQuotes = replacing(map[rune][]string{'"': {`\"`, `"'"'"`}, '\\': {`\\`}, '$': {`\$`}, '`': {"\\`"}, '&': {"&", "&\\\n"}})
	inSingleQuotes = replacing(map[rune][]string{'\'': {`'\''`, `'"'"'`}})
)

func inBareWord(c rune) []string {
	switch c {
	case '\n':
		return []string{"'\n'"}
	case '\u00a0': // the reader ends a word at a bare one, but a shell does not
		return []string{"'\u00a0'", "\u00a0"}
	}
	return []string{`\` + string(c)}
}

// escapedSecrets are files with a SECRET, and with a problem beside it.
var escapedSecrets = func() []struct {
	file, text string
	spell      escaping
} {
	const (
		wrong    = `{"name":"acl.sync.ms","value":"5s"}`
		password = `{"name":"ssl.key.password","value":"SECRET"}`
		login    = `{"name":"sasl.jaas.config","value":"M required\n password=\"SECRET\";"}`
		resource = "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: dr}\nspec:\n  configs: "
		create   = "confluent kafka link create dr --source-cluster east --source-api-key key --source-api-secret "
		config   = " --config acl.sync.ms=5s\n"
		curl     = "curl -X POST http://localhost/kafka/v3/clusters/west/links?link_name=dr -d "
		reversed = `{"value":"SECRET","name":"ssl.key.password"}`
		failover = " -X POST http://localhost/kafka/v3/clusters/west/links/dr/mirrors:failover -d '{}'\n"
	)
	shellEscapes := strings.NewReplacer(`"`, `\"`, `\`, `\\`, `$`, `\$`, "`", "\\`")
	return []struct {
		file, text string
		spell      escaping
	}{
		{"a.json", `{"configs":[` + password + "," + wrong + "]}", inJSON},
		{"a.json", `{"configs":[` + wrong + "," + login + "]}", inJSON},
		{"a.json", `{"configs":[{"value":"SECRET","name":"own"},` + wrong + "]}", inJSON},
		{"a.json", `{"configs":[` + password + " " + wrong + "]}", inJSON},
		{"a.json", `{"configs":[` + wrong + " " + password + "]}", inJSON},
		{"a.json", `{"configs":[` + wrong + " " + reversed + "]}", inJSON},
		{"a.json", `{"configs":[` + reversed + "," + wrong + "]}", inDamagedJSON},
		{"a.json", `{"configs":[` + password + "," + wrong + "]}", inDamagedJSON},
		{"a.yaml", resource + `{ssl.key.password: "SECRET", acl.sync.ms: 5s}`, inYAML},
		{"a.yaml", resource + `{own: !!str "SECRET", acl.sync.ms: 5s}`, inYAML},
		{"a.yaml", resource + `{own: 'SECRET', acl.sync.ms: 5s}`, replacing(map[rune][]string{'\'': {"''"}, '\n': {"\n\n    "}, '\b': {""}, '\f': {""}, '\r': {""}, '\x1b': {""}, '\u2028': {""}})},
		{"a.tf", tfHead + `  config = { "ssl.key.password" = "SECRET", "acl.sync.ms" = "5s" }` + "\n}\n", inHCL},
		{"a.tf", tfHead + `  config = { "own" = sensitive("$${a}%%{SECRET"), "acl.sync.ms" = "5s" }` + "\n}\n", inHCL},
		{"a.tf", tfHead + `  source_kafka_cluster { credentials = { key = "k", secret = "SECRET", kye = 1 } }` + "\n}\n", inHCL},
		{"a.properties", "sasl.jaas.config=x SECRET\n", inProperties},
		{"a.properties", "ssl.key.pasword = x\\\n  SECRET\n", inProperties},
		{"a.properties", "ssl.key.pasword = SECRET\n", inProperties},
		{"a.sh", create + `"SECRET"` + config, inDoubleQuotes},
		{"a.sh", create + `'SECRET'` + config, inSingleQuotes},
		{"a.sh", create + `$'SECRET'` + config, inDollarQuotes},
		{"a.sh", create + `SECRET` + config, inBareWord},
		{"a.sh", `PASSWORD='SECRET' confluent kafka link create dr` + config, inSingleQuotes},
		{"a.sh", `curl -H "Authorization: Bearer SECRET"` + failover, inDoubleQuotes},
		{"a.sh", `curl --header 'authorization: Basic SECRET'` + failover, inSingleQuotes},
		{"a.sh", `curl -H "X-Api-Key: "$'SECRET'` + failover, inDollarQuotes},
		{"a.sh", `curl -H Authorization:\ Bearer\ SECRET` + failover, inBareWord},
		{"a.sh", `curl -u key:"SECRET"` + failover, inDoubleQuotes},
		{"a.sh", `curl -u key:'SECRET'` + failover, inSingleQuotes},
		{"a.sh", `curl -u "$KEY:SECRET"` + failover, inDoubleQuotes},
		{"a.sh", `curl -sukey:$'SECRET'` + failover, inDollarQuotes},
		{"a.sh", `curl --user "key":SECRET` + failover, inBareWord},
		{"a.sh", `curl --oauth2-bearer 'SECRET'` + failover, inSingleQuotes},
		{"a.sh", curl + `'{"configs":[` + password + "," + wrong + "]}'\n", within(inJSON, strings.NewReplacer(`'`, `'\''`))},
		{"a.sh", curl + `"` + shellEscapes.Replace(`{"configs":[`+password+","+wrong+"]}") + "\"\n", within(inJSON, shellEscapes)},
	}
}()

// Between two words, a secret has signs and words that look harmless. No file has those of secretMarks elsewhere.
var (
	secretMarks = []string{"Zq7", "Wm4", "kafka1", "~", "&", "\u00fe", "\U0001F511"}
	secretParts = append([]string{
		"$Wm4", "~true~", "&(~)&", "\n", "\r", "\t", "\b", "\f", "\x1b", "\u00a0", "\u2028", " ", `"`, "'", "''", `\`, `\n`, "/", "`", "$", "%", "{", "#", ",", ";", "=", ":",
	}, secretMarks...)
)

func TestASecretIsHiddenWhateverItsEscapes(t *testing.T) {
	testsize.Checks(t, 150)
	testsize.Soak(t, 5000)
	dir, excerpts := t.TempDir(), 0
	rapid.Check(t, func(t *rapid.T) {
		form := uniform.Pick(t, "form", escapedSecrets...)
		secret := "Zq7" + strings.Join(rapid.SliceOfN(rapid.Custom(func(t *rapid.T) string { return uniform.Pick(t, "part", secretParts...) }), 1, 6).Draw(t, "parts"), "") + "&~"
		var spelled strings.Builder
		for _, c := range secret {
			spelled.WriteString(rapid.SampledFrom(form.spell(c)).Draw(t, "spelling"))
		}
		content := strings.Replace(form.text, "SECRET", spelled.String(), 1)

		// An excerpt is a part of what is public.
		start := strings.Index(form.text, "SECRET")
		end := start + spelled.Len()
		file := reader.ReadFile(form.file, []byte(content), formatsOfSecrets[filepath.Ext(form.file)])
		for _, span := range file.Public() {
			shown := content[min(max(span.Start, start), end):max(min(span.End, end), start)]
			if string(file.Kept()) == content && strings.TrimSpace(shown) != "" {
				t.Fatalf("of %q, the part %q of the secret is public", content, shown)
			}
		}

		text := printedAboutFile(t, filepath.Join(dir, form.file), content, "check --name dr")
		excerpts += strings.Count(text, "^\n")
		for _, mark := range secretMarks {
			wantNotPrinted(t, mark, content, strings.ReplaceAll(text, dir, ""))
		}

		format := rapid.SampledFrom([]string{formatJSON, formatSARIF, formatGitHub, formatJUnit}).Draw(t, "format")
		report := strings.ReplaceAll(printedAboutFile(t, filepath.Join(dir, form.file), content, "check --name dr --format "+format), dir, "")
		for _, mark := range []string{"Zq7", "Wm4", "kafka1", "~true", "(~)", "&~"} { // these formats have signs of their own
			wantNotPrinted(t, mark, content, report)
		}
	})
	if excerpts == 0 {
		t.Error("no report has quoted a line")
	}
}

var formatsOfSecrets = map[string]reader.Format{".json": reader.JSON, ".yaml": reader.CFK, ".tf": reader.Terraform, ".properties": reader.Properties, ".sh": reader.CLI}

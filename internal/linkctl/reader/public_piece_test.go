package reader

import (
	"strings"
	"testing"
)

// No piece of a secret is shown, however it is written.
func TestPublicShowsNoPiece(t *testing.T) {
	const secret = "Xq7Zk9Wv2Lp5"
	for _, tt := range []struct {
		f             Format
		before, after string
		keys, values  []string
	}{
		{
			CFK, "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nspec:\n  configs:\n    link.mode: SOURCE # é\n    KEY: ", "\n    acl.sync.ms: 5\n",
			[]string{"ssl.key.password", "own", "\"own\"", "'own'"},
			[]string{
				"S", "!!str S", "!!str 'S'", "&a S", "&a !!str \"S\"", "'a''S'", "\"a\\nS\"", "|\n      S\n      S", ">-\n      S\n\n      S", "S\n      S", "[S, 'S', \"S\"]", "{a: S, b: [S]}",
				"S # S", "|2-\n       S\n", "\"S\n      S\"", "é S", "'é' # S", "\tS", "S:S", "- S", "\n    - S\n    - 'S'", "\n      a:\n      - S", "!x S", "*S", "? S", "S\n    # S", "'S", "\"S", "[S", "{S",
				"|\n     S\n    S", "\n    - state: a\n    - S", "!!binary |\n      S", "true S", "5S",
			},
		},
		{
			Terraform, "resource \"confluent_cluster_link\" \"a\" { # é\n  config = {\n    KEY = ", "\n    \"acl.sync.ms\" = 5\n  }\n}\n",
			[]string{"\"ssl.key.password\"\"", "\"ssl.key.password\"", "own", "\"own\"", "(\"own\")", "\"link.mode\" = \"SOURCE\"\\ \"ssl.key.password\"", "\"link.mode\" = \"SOURCE, \"ssl.key.password\""},
			[]string{
				"\"S\"", "\"é\\\"S\"", "S", "<<E\nS\nE", "<<-E\n  é S\n  S\n  E", "\"${var.a}S\"", "\"${f(\"S\")}\"", "sensitive(\"S\")", "jsonencode({ a = \"S\", \"S\" = 1 })", "[\"S\", \"S\"]", "{ a = \"S\" }",
				"var.a ? \"S\" : \"S\"", "\"S\" # S", "\"S\" /* S */", "1 // S", "\"S", "\"%{if a}S%{endif}\"", "base64encode(\"S\")", "\"a\" == \"S\"", "(\"S\")", "\"$${S}\"", "5S",
			},
		},
		{
			Properties, "# é\nlink.mode=SOURCE\nKEY=", "\nacl.sync.ms=5\n",
			[]string{"ssl.key.password", "own", "o\\\n  wn", "\\u006fwn"},
			[]string{"S", " S", "a\\\n  S", "a\\tS", "\\S", "é S", "\\u00e9S", "\\u12S", "{\"S\":\"S\"}", "a b=S", "://S@a", "a?b=S&c=S", "S\n#S\n!S", "S\\"},
		},
		{
			JSON, "{\"configs\":[{\"name\":\"é\",\"value\":\"a\"},{\"name\":\"KEY\",\"value\":", "},{\"name\":\"acl.sync.ms\",\"value\":\"5\"}]}",
			[]string{"ssl.key.password", "own"},
			[]string{"\"S\"", "\"a\\\"S\"", "\"a\\u0000S\"", "S", "[\"S\",\"S\"]", "{\"a\":\"S\",\"S\":1}", "\"S", "\"S\" \"S\"", "\"a\nS\"", "5S", "\"\\\\\"S\"", "\"{\\\"a\\\":\\\"S\\\"}\""},
		},
		{
			CLI, "# é\nconfluent kafka link create west KEY ", " --dry-run\n",
			[]string{"--source-api-secret", "--config ssl.key.password=a --own", "--config 'own=a,b=c' -u", "<<E; a"},
			[]string{"S", "'S'", "\"S\"", "$'a\\nS'", "a\\\nS", "\"$(echo S)\"", "`echo S`", "é'S", "\"a\\\"S\"", "S; S S", "=S", "<(echo S)", "S > S", "S <<F\nS\nF\n", "${a:-S}", "<<<S", "# S", "\"S"},
		},
	} {
		for _, key := range tt.keys {
			for _, value := range append(tt.values, "'a$S'", "\"a$S\"", "\"${S}\"", "\"a{{S}}\"") {
				data := strings.Replace(tt.before, "KEY", key, 1) + strings.ReplaceAll(value, "S", secret)
				for _, text := range []string{data, data + tt.after, strings.ReplaceAll(data+tt.after, "\n", "\r\n")} {
					shown := shownOf(text, tt.f)
					for i := range len(secret) - 2 {
						if strings.Contains(shown, secret[i:i+3]) {
							t.Errorf("%s: of %q is shown %q", tt.f, text, shown)
							break
						}
					}
				}
			}
		}
	}
}

// A quote that begins too late makes a secret look like the directory of a program.
func TestPublicHidesADirectory(t *testing.T) {
	const secret = "A000+++++++0+++"
	text := "export A=" + secret + "/\"cat > f <<E\nE\nkafka-cluster-links --create --link a\""
	if shown := shownOf(text, CLI); strings.Contains(shown, secret[:4]) || !strings.Contains(shown, "cat >") {
		t.Errorf("of %q is shown %q", text, shown)
	}
}

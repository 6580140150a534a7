package redact

import (
	"bytes"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// String returns the text with an underscore for each hidden part.
func (t *Text) String() string {
	var b bytes.Buffer
	end := 0
	for _, s := range append(t.Spans(), [2]int{len(t.data), len(t.data)}) {
		if s[0] > end {
			b.WriteByte('_')
		}
		b.Write(t.data[s[0]:s[1]])
		end = s[1]
	}
	return b.String()
}

func TestWords(t *testing.T) {
	for text, want := range map[string]string{
		"link.mode=SOURCE":                               "link.mode=SOURCE",
		"ssl.key.password=opensesame":                    "ssl.key.password=_",
		"my.own=opensesame":                              "_",
		"confluent kafka link create dr --cluster lkc-1": "confluent kafka link create _ --cluster lkc-1",
		"curl https://link:opensesame@kafka.example.com": "curl https://_@kafka.example.com",
	} {
		if got := New([]byte(text)).String(); got != want {
			t.Errorf("%s: shown as %s, want %s", text, got, want)
		}
	}
}

// What a reader has found in a text is shown or hidden at its place, and a secret stays hidden.
func TestPlaces(t *testing.T) {
	text := "dr opensesame opensesame SOURCE"
	at := New([]byte(text))
	at.Show(link.OffsetAt(0), "dr", "name")
	at.Config("ssl.key.password", "opensesame", -1, link.OffsetAt(3))
	at.Show(link.OffsetAt(3), "opensesame", "name")
	at.Show(link.OffsetAt(14), "nothing", "name")
	if got, want := at.String(), "dr _ SOURCE"; got != want {
		t.Errorf("shown as %s, want %s", got, want)
	}
}

func TestASecretEndsWhereItsEscapesDo(t *testing.T) {
	for _, c := range []struct{ name, text, value, want string }{
		{"JSON", `"a\n\u0026$b" link.mode`, "a\n&$b", `"_" link.mode`},
		{"an escaped u at the end", `"&\u0075" link.mode`, "&u", `"_" link.mode`},
		{"a backslash at the end", `"&\\" link.mode`, `&\`, `"_" link.mode`},
		{"an apostrophe of YAML", `'&''(' link.mode`, "&'(", `'_' link.mode`},
		{"a block of YAML", "|\n  &(\n  true\nlink.mode", "&(\ntrue\n", "|\n  _\nlink.mode"},
		{"an unknown escape", "\"a\\cA&$b\" link.mode\nlink.mode", "a\x01&$b", "\"_\nlink.mode"},
		{"an unknown escape in a continued line", "a\\cA\\\n &$b\nlink.mode", "a\x01&$b", "_\n_\nlink.mode"},
		{"an unknown part in a block", "<<EOT\n&${a}\n$b\nlink.mode", "&x\n$b", "_\n_\nlink.mode"},
		{"a no-break space", "a\u00a0\\&$b link.mode\nlink.mode", "a", "_\nlink.mode"},
		{"a no-break space before more lines", "a\u00a0'&\n$b\n'true\nlink.mode", "a", "_\n_\n_\nlink.mode"},
		{"a variable", `"$PASSWORD" link.mode`, "a&b", `"$PASSWORD" link.mode`},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := New([]byte(c.text))
			text.Config("ssl.key.password", c.value, -1, link.OffsetAt(0))
			if got := text.String(); got != c.want {
				t.Errorf("%q is shown as %q, want %q", c.text, got, c.want)
			}
		})
	}
}

func TestAQuotedSecretIsHiddenWithoutAReader(t *testing.T) {
	for text, want := range map[string]string{
		`ssl.key.password: "a\"&$b" link.mode`:    `ssl.key.password: "_" link.mode`,
		`ssl.key.password: 'a''&$b' link.mode`:    `ssl.key.password: '_' link.mode`,
		`ssl.key.password='a'\''&$b' link.mode`:   `ssl.key.password='_' link.mode`,
		`ssl.key.password=\"a\\\"&$b\" link.mode`: `ssl.key.password=\"_\" link.mode`,
		`ssl.key.password="$PASSWORD" link.mode`:  `ssl.key.password="$PASSWORD" link.mode`,
		"ssl.key.password=\"a&$b true\nlink.mode": "ssl.key.password=\"_\nlink.mode",
		`curl -u "$KEY:$SECRET"`:                  `curl -u "$KEY:$SECRET"`,
		`ssl.key.password = "$Wm4"`:               `ssl.key.password = "_"`,
		`curl -u a:\&\$b\ true link.mode`:         `curl -u _ link.mode`,
		`curl -u "a:&$b" link.mode`:               `curl -u "_" link.mode`,
	} {
		if got := New([]byte(text)).String(); got != want {
			t.Errorf("%q is shown as %q, want %q", text, got, want)
		}
	}
}

func TestACredentialInAShellWordIsHiddenWhole(t *testing.T) {
	for text, want := range map[string]string{
		`curl -u key:"a\$b" link.mode`:                     `curl -u _ link.mode`,
		`curl -u key:'a\' link.mode`:                       `curl -u _ link.mode`,
		"curl -u \\\n key:'a\n&$b' link.mode":              "curl -u \\\n _ link.mode",
		"curl -u key:'a &$b true\nlink.mode":               "curl -u _\nlink.mode",
		`curl -u key:\"a &$b\" true`:                       `curl -u _`,
		`curl -u "$KEY":"$SECRET" link.mode`:               `curl -u "$KEY":"$SECRET" link.mode`,
		`curl -u \"$KEY:$SECRET\" link.mode`:               `curl -u \"$KEY:$SECRET\" link.mode`,
		`curl -H "Authorization: Bearer a\$b" link.mode`:   `curl -H "_: _" link.mode`,
		`curl -H 'Authorization: Bearer $b' link.mode`:     `curl -H '_: _' link.mode`,
		`curl -H "Authorization: Bearer $TOKEN" link.mode`: `curl -H "_: _ $TOKEN" link.mode`,
		"echo \"curl -u a:b\"\ncurl -u c:\"d &$e\"\ntrue":  "echo \"_ -u _\ntrue",
	} {
		if got := New([]byte(text)).String(); got != want {
			t.Errorf("%q is shown as %q, want %q", text, got, want)
		}
	}
}

func TestDamagedAndUnknownPlacesShowNoPartOfASecret(t *testing.T) {
	for text, want := range map[string]string{
		`{"value":"a\$b&true","name":"own"}`:            `{"value":"_","name":"own"}`,
		`{"value":"a"b&$c","name":"own"}`:               `{"value":"_","name":"own"}`,
		`{"value":"a"b&$c true`:                         `{"value":"_`,
		`{"name":"link.mode","value":"SOURCE" "value"}`: `{"name":"link.mode","value":"SOURCE" "value"}`,
		`{"Authorization":"Bearer a&$b"}`:               `{"_":"_"}`,
		`echo "a\$b"`:                                   `echo "_\_"`,
	} {
		if got := New([]byte(text)).String(); got != want {
			t.Errorf("%q is shown as %q, want %q", text, got, want)
		}
	}
}

func FuzzConfig(f *testing.F) {
	f.Add(`password="a\ud83d\udd11\x6\101'\''"`, "a\U0001F511\x06A'", 9)
	f.Add("curl -u k:$'a\\''\"b -H \\\"Cookie: c\\\" --token 'd\u00a0\n", "d", 43)
	f.Fuzz(func(t *testing.T, data, value string, at int) {
		text := New([]byte(data))
		at = max(at, 0) % (len(data) + 1)
		text.Config("ssl.key.password", value, -1, link.OffsetAt(at))
		from := text.begin(link.OffsetAt(at))
		isVerbatim := from >= 0 && value != "" && bytes.HasPrefix(text.data[from:], []byte(value))
		for _, span := range text.Spans() {
			if isVerbatim && span[0] < from+len(value) && span[1] > from {
				t.Fatalf("%q is shown as %q, with a part of the secret %q", data, text, value)
			}
		}
	})
}

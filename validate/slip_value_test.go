package validate

import "testing"

// What is wrong with values that the service takes as they are.
func TestValueSlips(t *testing.T) {
	for _, tc := range []struct{ key, value, want string }{
		{"sasl.kerberos.kinit.cmd", "app", ""},
		{"sasl.kerberos.kinit.cmd", "sasl.kerberos.kinit.cmd=app", "value-repeats-key"},
		{"sasl.kerberos.kinit.cmd", "sasl.kerberos.kinit.cmd: app", "value-repeats-key"},
		{"sasl.kerberos.kinit.cmd", "sasl.kerberos.kinit.cmds", ""},
		{"sasl.kerberos.kinit.cmd", "app acl.sync.ms=5000", "value-glued"},
		{"sasl.kerberos.kinit.cmd", "app\nacl.sync.ms: 5000", "value-glued"},
		{"sasl.kerberos.kinit.cmd", `"app"`, "value-quoted"},
		{"sasl.kerberos.kinit.cmd", "'app'", "value-quoted"},
		{"sasl.kerberos.kinit.cmd", "`app`", "value-quoted"},
		{"sasl.kerberos.kinit.cmd", `"a"b"`, ""},
		{"sasl.kerberos.kinit.cmd", "null", "value-null-word"},
		{"sasl.kerberos.kinit.cmd", "None", "value-null-word"},
		{"sasl.kerberos.kinit.cmd", "app # mine", "value-inline-comment"},
		{"sasl.kerberos.kinit.cmd", "app#1", ""},
		{"sasl.kerberos.kinit.cmd", "a&amp;b", "value-html-escaped"},
		{"sasl.kerberos.kinit.cmd", "a&quot;b", "value-html-escaped"},
		{"sasl.kerberos.kinit.cmd", "a&#39;b", "value-html-escaped"},
		{"sasl.kerberos.kinit.cmd", "a&lt;b", "value-html-escaped"},
		{"sasl.kerberos.kinit.cmd", "a&b", ""},
		{"sasl.kerberos.kinit.cmd", "<no value>", "value-failed-template"},
		{"sasl.kerberos.kinit.cmd", "a\u200bb", "value-invisible-character"},
		{"sasl.kerberos.kinit.cmd", "a\ufffdb", "value-invisible-character"},
		{"sasl.kerberos.kinit.cmd", "a–b", "value-typographic"},
		{"sasl.kerberos.kinit.cmd", " app ", "value-blanks"},
		{"sasl.kerberos.kinit.cmd", "  ", ""},
		{"sasl.kerberos.kinit.cmd", "app\t", "value-blanks"},
		{"ssl.endpoint.identification.algorithm", "none", "value-unknown"},
		{"ssl.endpoint.identification.algorithm", "None", "value-unknown"},
		{"ssl.key.password", "ssl.key.password=x", "tls value-repeats-key"},
		{"ssl.key.password", "null", "tls value-null-word"},
		{"ssl.key.password", "<nil>", "tls value-failed-template"},
		{"ssl.key.password", "x acl.sync.ms=1", "value-glued"},
		{"ssl.key.password", `"x"`, "tls value-quoted"},
		{"ssl.key.password", "a–b", "tls"},
	} {
		_, problems := checkBody(bodyWith(dest("security.protocol", "SSL", tc.key, tc.value)...), nil)
		want := tc.want
		if len(want) >= 3 && want[:3] == "tls" {
			want = unordered(want[3:])
		}
		if got := unordered(codesOf(problems)); got != want {
			t.Errorf("%s=%q: %s, want %s", tc.key, tc.value, got, want)
		}
	}
}

// What is refused for a comment is told once.
func TestComments(t *testing.T) {
	for _, tc := range []struct{ bootstrap, prefix, want string }{
		{"a.example.com:9092 # west", "west.", "bootstrap-malformed"},
		{"${west}:9092 # west", "west.", "bootstrap-malformed"},
		{"a.example.com:9092", "west. # west", "prefix-characters"},
		{"a.example.com:9092", "${west} # west", "value-inline-comment"},
	} {
		_, problems := checkBody(bodyWith("bootstrap.servers", tc.bootstrap, "cluster.link.prefix", tc.prefix), asTemplate)
		if got := codesOf(problems); got != tc.want {
			t.Errorf("%s, %s: %s, want %s", tc.bootstrap, tc.prefix, got, tc.want)
		}
	}
}

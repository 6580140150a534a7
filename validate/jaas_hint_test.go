package validate

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate/internal/jaas"
)

func TestJAASHints(t *testing.T) {
	for _, tc := range []struct {
		v     string
		fault jaas.Fault
		part  string
	}{
		{`M required a="b" security.protocol=SSL`, jaas.NoSemicolon, "Make security.protocol a separate entry: it"},
		{`M required a=\"b\";`, jaas.NoValue, "backslashes before the quotes"},
		{`M required a=\'b\';`, jaas.NoValue, "backslashes before the quotes"},
		{"M%20required", jaas.NoFlag, "URL-encoded"},
		{"M required a=%22b%22;", jaas.NoValue, "URL-encoded"},
		{"M\u00a0required;", jaas.NoFlag, "invisible"},
		{`"M required"`, jaas.NoFlag, "Remove the quotes"},
		{"M required “", jaas.NoSemicolon, `Replace typographic quotes with " and`},
		{"M required &quot;", jaas.NoValue, "Replace the escapes of HTML with"},
		{"M required &#39;", jaas.NoValue, "Replace the escapes of HTML with"},
		{"KafkaClient { M", jaas.NoFlag, "braces of the JAAS file"},
		{"b3JnLmFwYWNoZS5rYWZrYS5h", jaas.NoFlag, "base64"},
		{`"M required a=\"b\";"`, jaas.NoFlag, "encoded twice"},
		{`M required a="b"; # x`, jaas.BadFlag, "comment after the semicolon"},
		{`M required a="b;`, jaas.NoSemicolon, "Add the missing quote, and put"},
		{`M required a="b"`, jaas.NoSemicolon, "Add a semicolon at the end."},
		{"M required a;", jaas.NoValue, "Put the values in double quotes"},
		{"M", jaas.NoFlag, "Add required after the login module,"},
		{"M =", jaas.FlagMissing, "Add required after the login module,"},
		{"M a", jaas.BadFlag, "Add required after the login module,"},
		{"12 required;", jaas.NoModule, "Use the form org.apache.kafka.common.security.plain.PlainLoginModule required username=\"KEY\""},
	} {
		if got := jaasHint(tc.v, tc.fault); !strings.Contains(got, tc.part) {
			t.Errorf("%s: %q, want %q in it", tc.v, got, tc.part)
		}
	}
	for v, want := range map[string]bool{
		"b3JnLmFwYWNoZS5rYWZrYS5h": true, "b3JnLmFwYWNoZS5rYWZrYS4=": true, "b3JnLmFwYWNoZS5rYWZr": true, "b3Jn": false, "////////": false, "b3JnLmFwYWNoZS5rYWZrYS5hY": false, "b3JnLmFwYWNoZS5rYWZrYS5-": false, "": false,
	} {
		if text.Base64Text(v) != want {
			t.Errorf("base64Text(%q) is %t", v, !want)
		}
	}
	for fault, part := range map[jaas.Fault]string{
		jaas.NoModule: "begin with a login module", jaas.NoFlag: "not followed", jaas.FlagMissing: "not followed", jaas.BadFlag: "not a control flag", jaas.NoValue: "an option has no value",
		jaas.NoSemicolon: "semicolon", jaas.Empty: "names no login module",
	} {
		if got := faultText(fault, "x"); !strings.Contains(got, part) {
			t.Errorf("fault %d: %q", fault, got)
		}
	}
	for _, key := range strings.Fields("username password clientId clientSecret scope principal keyTab useKeyTab storeKey useTicketCache serviceName tokenauth metadataServerUrls extension_logicalCluster extension_identityPoolId") {
		if got := optionText(key); got != "the option "+key {
			t.Error(got)
		}
	}
	if optionText("s3cret") != "an option" {
		t.Error("an option that may be a secret is told")
	}
	for _, key := range []string{"username", "password", "clientId", "clientSecret"} {
		if !isCredential(key) {
			t.Errorf("%s is no credential", key)
		}
	}
	if isCredential("scope") {
		t.Error("scope is a credential")
	}
	for v, want := range map[string]bool{
		"": false, "a": false, `a\b`: true, `\n`: true, `a\\b`: false, `a\"b`: false, `a\'b`: false, `a\`: false, `\\\b`: true, `a\\b\c`: true, `\\n`: false, `a\"\n`: true,
	} {
		if badEscape(v) != want {
			t.Errorf("badEscape(%q) is %t", v, !want)
		}
	}
}

// What follows a login module on lines of its own is read as settings.
func TestJAASOnLines(t *testing.T) {
	for next, part := range map[string]string{"username": "backslash", "clientId": "backslash", "acl.sync.ms": "semicolon at the end", "": "semicolon at the end"} {
		pairs := []string{"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", plainModuleName + " required"}
		if next != "" {
			pairs = append(pairs, next, "5000")
		}
		problems := Create(link.NewCreateRequest(dest(pairs...)...), nil)
		for i := range problems {
			if p := &problems[i]; p.Code == ruleJAASMalformed.Code && !strings.Contains(p.Hint, part) {
				t.Errorf("%q: %v", next, p)
			}
		}
		if !strings.Contains(codesOf(problems), string(ruleJAASMalformed.Code)) {
			t.Errorf("%q: %v", next, problems)
		}
	}
}

func TestHintsForALoginThatSeemsToLackItsFlag(t *testing.T) {
	const (
		plainForm = "Use the form " + plainModuleName + ` required username="KEY" password="SECRET";`
		semicolon = "Keep only one semicolon"
		flag      = "Add required after the login module"
	)
	for _, tt := range []struct{ mechanism, login, hint string }{
		{"PLAIN", `username="alice" password="wonder"`, plainForm},
		{"PLAIN", `required username="alice" password="wonder";`, plainForm},
		{"PLAIN", `user = alice; password = wonder;`, plainForm},
		{"PLAIN", `username="${user}" password="{wonder}";`, plainForm},
		{"PLAIN", `alice:wonder`, plainForm},
		{"PLAIN", `alice.smith wonder`, plainForm},
		{"${mechanism}", `username="alice" password="wonder"`, plainForm},
		{"SCRAM-SHA-512", `username="alice" password="wonder"`, "scram.ScramLoginModule required username="},
		{"OAUTHBEARER", `clientId="link" clientSecret="wonder";`, "OAuthBearerLoginModule required clientId="},

		{"PLAIN", plainModuleName + ` required username="alice"; password="wonder";`, semicolon},
		{"PLAIN", plainModuleName + ` required username=alice;password=wonder`, semicolon},
		{"PLAIN", plainModuleName + ` required username="${user}"; password="${password}";`, semicolon},
		{"PLAIN", plainModuleName + ` required; username="alice" password="wonder";`, semicolon},
		{"PLAIN", plainModuleName + `; required username="alice" password="wonder";`, semicolon},
		{"PLAIN", plainLogin + ";", semicolon},

		{"PLAIN", plainModuleName + ` username="alice" password="won;der=land";`, flag},
		{"PLAIN", `com.example.Own username="alice";`, flag},
		{"PLAIN", plainLogin + " " + plainModuleName, flag},
		{"PLAIN", "KafkaClient { " + plainLogin + " };", "between the braces"},
	} {
		t.Run(tt.login, func(t *testing.T) {
			for _, side := range []string{"", "local."} {
				request := link.NewCreateRequest(dest("link.mode", "SOURCE",
					side+"security.protocol", "SASL_SSL", side+"sasl.mechanism", tt.mechanism, side+"sasl.jaas.config", tt.login)...)
				problems := Create(request, nil)
				i := slices.IndexFunc(problems, func(p Problem) bool { return p.Code == ruleJAASMalformed.Code })
				if i < 0 || !strings.Contains(problems[i].Hint, tt.hint) {
					t.Fatalf("got %+v, want a hint with %q", problems, tt.hint)
				}
				if p := problems[i]; strings.Contains(p.Message, "control flag") && tt.hint == semicolon || strings.Contains(p.Message+p.Hint, "wonder") {
					t.Errorf("got %v with the hint %q", p, p.Hint)
				}
			}
		})
	}
}

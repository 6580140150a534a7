package userinfo

import (
	"regexp"
	"strings"
	"testing"
)

func TestConceal(t *testing.T) {
	for value, want := range map[string]string{
		"":                                      "",
		"https://idp.example.com/oauth2/token":  "https://idp.example.com/oauth2/token",
		"my-secret:9092,token:9092":             "my-secret:9092,token:9092",
		"${file:/etc/secret:password}":          "${file:/etc/secret:password}",
		`{"name":"token","host":"a?"}`:          `{"name":"token","host":"a?"}`,
		"https://idp/t?":                        "https://idp/t?",
		"https://l:w@idp/t?sig=a&&b#c":          "https://[redacted]@idp/t?sig=[redacted]&&[redacted]#[redacted]",
		"https://idp/t;jsessionid=a b ":         "https://idp/t;jsessionid=[redacted] ",
		"https://idp/t?c2VjcmV0==":              "https://idp/t?[redacted]",
		"https://idp:443/t?hint=a@b&sig=c":      "https://[redacted]",
		"https://idp:443/t#hint=a@b":            "https://[redacted]",
		"https://idp;hint=a@b&sig=c":            "https://[redacted]",
		"a://l:w@b?c=d,e://f:1?g=h@i":           "a://[redacted]",
		"a:1,b://l:w@c#d":                       "[redacted]@c#[redacted]",
		"https://{{ h }}/t#a":                   "https://{{ h }}/t#[redacted]",
		`https://idp/t?sig="a"&b`:               "https://idp/t?sig=[redacted]&[redacted]",
		"idp/t?sig=a&to=https://b@c":            "idp/t?sig=[redacted]&to=[redacted]",
		"idp/t?code=a":                          "idp/t?code=[redacted]",
		`{"url":"https://idp/t?sig=a","n":"b"}`: `{"url":"https://idp/t?sig=[redacted]","n":"b"}`,
		"https://idp/t?client_secret=a":         Redacted,
		"https://idp/t?API-Key=a":               Redacted,
		"https://idp/t?apikey=a":                Redacted,
		"shop\npassphrase = a":                  Redacted,
		"shop token: a":                         Redacted,
		`{"password":"a"}`:                      Redacted,
		"-----BEGIN PRIVATE KEY----- a":         Redacted,
	} {
		if got := Conceal(value); got != want {
			t.Errorf("Conceal(%q) = %q, want %q", value, got, want)
		}
	}
}

// The pattern and the function know the same names, and no text around an address brings its secret to light.
func FuzzConceal(f *testing.F) {
	for _, seed := range []string{"", "ssl.keystore.key", "Api_Key", "user-info", "a.key", `"`, "a://b?c=", "x:y@", "a@b/", "{{ s }}", "://", `{"a":"\\"}`} {
		f.Add(seed)
	}
	secretName := regexp.MustCompile(`(?i)` + SecretNamePattern() + `$`)
	plainName := regexp.MustCompile(`^[\w.-]*$`)
	f.Fuzz(func(t *testing.T, text string) {
		if plainName.MatchString(text) && secretName.MatchString(text) != NamesSecret(text+"=a") {
			t.Errorf("the pattern and NamesSecret disagree about %q", text)
		}
		const mark = "Zq7xW2mP"
		if got := Conceal(text + " https://idp/t?sig=" + mark); strings.Contains(got, mark) && !strings.Contains(text, mark) {
			t.Errorf("after %q: %q", text, got)
		}
		for _, value := range []string{text + "://u:" + mark + "@h", "https://u:" + text + mark + text + "@h", "u:" + text + mark + text + "@h"} {
			if got := Conceal(value); strings.Contains(got, mark) && !strings.Contains(text, mark) {
				t.Errorf("Conceal(%q) = %q", value, got)
			}
		}
	})
}

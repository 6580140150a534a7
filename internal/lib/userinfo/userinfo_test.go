package userinfo

import "testing"

func TestReplace(t *testing.T) {
	for text, want := range map[string]string{
		"": "", "orders": "orders", "https://idp.example.com/token": "https://idp.example.com/token",
		"https://link:wonder@idp.example.com/token": "https://-idp.example.com/token",
		"https://wonder@idp.example.com":            "https://-idp.example.com",
		"https://link:won@der@idp.example.com":      "https://-idp.example.com",
		"https://link:won/der@idp.example.com/t":    "https://-idp.example.com/t",
		"https://link:won#d?r@idp.example.com":      "https://-idp.example.com",
		"https://idp.example.com/a@b":               "https://-b",
		"https://l:w@idp.example.com:443/a@b":       "https://-b",
		"http://a:b@c:1,http://d:e@f:2":             "http://-f:2",
		"link:wonder@broker-a.example.com:9092":     "-broker-a.example.com:9092",
		"a:9092,SSL://link:wonder@b:9092":           "-b:9092",
		"alice@example.com":                         "alice@example.com",
		"link/wonder:der@idp.example.com":           "-idp.example.com",
		"https://u:a@b/wonder@h":                    "https://-h",
		"https://u:won://der@h":                     "https://-h",
		"{{ s }}://u:wonder@h":                      "{{ s }}://-h",
		"[{{ u }}:wonder@h]":                        "-h]",
		`{"a":"x://u:w\"r@h","b":["u:w@h"]}`:        `{"a":"x://-h","b":["-h"]}`,
		`{"a":"x://u:w"r@h"}`:                       `-h"}`,
		`{"principal":"x://u:w@h"}`:                 `{"principal":"x://-h"}`,
		`{"name":"a@b"}`:                            `{"name":"a@b"}`,
		`{"principal":"User:alice@example.com"}`:    `{"principal":"User:alice@example.com"}`,
		"@":                                         "@", "://@": "://@", "a:@b": "-b",
	} {
		if got := Replace(text, "-"); got != want {
			t.Errorf("Replace(%q) = %q, want %q", text, got, want)
		}
	}
}

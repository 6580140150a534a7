package userinfo

import (
	"strings"
	"testing"
)

func FuzzCutName(f *testing.F) {
	for _, name := range []string{"", "acl.sync.ms", " a b", "=", "ssl.key.password;x", strings.Repeat("é", 200)} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		key, rest := CutName(name)
		if key+rest != name || len(key) > longestName || strings.ContainsAny(strings.TrimLeft(key, "=: \t\r\n"), "=: ") {
			t.Fatalf("%q is cut into %q and %q", name, key, rest)
		}
		if again, more := CutName(key); again != key || more != "" {
			t.Fatalf("the key %q is cut again, into %q and %q", key, again, more)
		}
	})
}

func FuzzMayHoldLogin(f *testing.F) {
	for _, list := range []string{"", "a:9092", "${env:HOST}:9092", "[::1]:9092", "a:b", "${"} {
		f.Add(list)
	}
	f.Fuzz(func(t *testing.T, list string) {
		if MayHoldLogin(list) && !strings.Contains(list, ":") {
			t.Fatalf("%q has no colon, but may hold a login", list)
		}
	})
}

func TestShownName(t *testing.T) {
	looksSecret := func(word string) bool { return word == "Zq7Wm4Rt8" || word == "WnE3V200==" }
	for name, want := range map[string]string{
		"acl.sync.ms":              "acl.sync.ms",
		"acl.sync.ms=":             "acl.sync.ms=",
		"orders  ":                 "orders  ",
		"ssl.key.password=hunter":  "ssl.key.password=[redacted]",
		"ssl.key.password: hunter": "ssl.key.password:[redacted]",
		"ssl.key.password hunter":  "ssl.key.password [redacted]",
		"ssl.key.password\thunter": "ssl.key.password [redacted]",
		"ssl.key.password\nhunter": "ssl.key.password [redacted]",
		"ssl.key.password;hunter":  "ssl.key.password [redacted]",
		"orders@hunter":            "orders@[redacted]",
		"Zq7Wm4Rt8":                "[redacted]",
		"Zq7Wm4Rt8=x":              "[redacted]",
		"WnE3V200==":               "[redacted]",
	} {
		got := ShownName(name, looksSecret)
		if got != want || ShownName(got, looksSecret) != want {
			t.Errorf("%q is shown as %q, and that as %q; want %q for both", name, got, ShownName(got, looksSecret), want)
		}
	}
	if got := ShownName("Zq7Wm4Rt8", nil); got != "Zq7Wm4Rt8" {
		t.Errorf("the name of a topic is shown as %q", got)
	}
}

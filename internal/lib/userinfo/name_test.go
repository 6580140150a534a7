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

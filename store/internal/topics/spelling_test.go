package topics

import (
	"errors"
	"strings"
	"testing"
)

func TestOthers(t *testing.T) {
	only := func(name string) func(string) (bool, error) {
		return func(prefix string) (bool, error) { return strings.HasPrefix(name, prefix), nil }
	}
	long := strings.Repeat("a.", 120)
	for _, c := range []struct{ topic, existing, want string }{
		{"orders", "", ""},
		{"a.b_c", "", "a.b.c a_b.c a_b_c"},
		{"_", "", "."},
		{"a.b.c.d", "a_b.c_x", "a_b.c_d"},
		{long, "a_" + long[2:], "a_" + long[2:]},
	} {
		others, err := OtherSpellings(c.topic, 4, only(c.existing))
		if err != nil || !strings.Contains(strings.Join(others, " "), c.want) || len(others) > 4 || c.want == "" && others != nil {
			t.Errorf("%.20s: %.20q, %v; want %.20q among at most 4", c.topic, others, err, c.want)
		}
	}
}

func TestNoSpellingIsLeftIfNoBeginningOccurs(t *testing.T) {
	others, err := OtherSpellings("a.b.c.d.e", 4, func(string) (bool, error) { return false, nil })
	if err != nil || len(others) > 0 {
		t.Errorf("the spellings are %q: %v", others, err)
	}
}

func TestOthersReturnsErrors(t *testing.T) {
	failure := errors.New("the store is down")
	if _, err := OtherSpellings("a.b.c", 2, func(string) (bool, error) { return false, failure }); !errors.Is(err, failure) {
		t.Errorf("error %v", err)
	}
}

package reader

import (
	"strings"
	"testing"
)

func TestTurns(t *testing.T) {
	for text, want := range map[string]int{
		"a\nb\n":                           0,
		"if a; then\n  b\nelse\n  c\nfi\n": 1,
		"if (a) {\n  b\n} else {\n  c\n}":  1,
		"case a in\n  b) c ;;\nesac":       1,
		"a || true\na || confluent b":      1,
		"a() {\n  b\n}\nfunction c {\n}":   2,
		"a: b\n\tc\nd = e\nf:\n\tg\n":      2,
		"- run: a\n  if: b\n- when: c\n":   2,
		"elsewhere\nwhenever: a\n":         0,
	} {
		list := ReadFile("f.sh", []byte(text), CLI).Turns()
		if len(list) != want {
			t.Errorf("%q: %v, want %d", text, list, want)
		}
		for i := 1; i < len(list); i++ {
			if list[i] < list[i-1] {
				t.Errorf("%q: %v is out of order", text, list)
			}
		}
	}
	if list := ReadFile("f.sh", []byte(strings.Repeat("else\n", 1<<20)), CLI).Turns(); list != nil {
		t.Errorf("of a file that is not read: %d", len(list))
	}
}

package main

import (
	"strings"
	"testing"
)

func TestTextsOfTests(t *testing.T) {
	const source = `package p_test

import (
	"math/rand/v2"
	"testing"
)

const (
	first = iota
	second
)

type fake struct{}

func (*fake) Read() int { return second }

func helper() any { return &fake{} }

func init() { _ = 1 }

// TestUses has a comment.
func TestUses(t *testing.T) { helper(); rand.Int() }


func FuzzAlone(f *testing.F) {}

func Example() {
	// Output: old
}
`
	names := []string{"Example", "FuzzAlone", "TestUses"}
	textsOf := func(source string) map[string]string {
		texts, err := textsOfTests(map[string][]byte{"a_test.go": []byte(source)})
		if err != nil || len(texts) != len(names) {
			t.Fatal(texts, err)
		}
		return texts
	}
	before := textsOf(source)

	for name, tc := range map[string]struct {
		from, to string
		differ   string
	}{
		"a comment":              {from: "has a comment", to: "says more"},
		"an unused function":     {from: "func helper", to: "func unused() {}\n\nfunc helper"},
		"the test":               {from: "helper();", to: "helper(); helper();", differ: "TestUses"},
		"a method of its fake":   {from: "return second", to: "return -second", differ: "TestUses"},
		"a constant before iota": {from: "first = iota", to: "first = iota + 1", differ: "TestUses"},
		"an import":              {from: "math/rand/v2", to: "math/rand", differ: "TestUses"},
		"an expected output":     {from: "Output: old", to: "Output: new", differ: "Example"},
		"init":                   {from: "_ = 1", to: "_ = 2", differ: "Example FuzzAlone TestUses"},
	} {
		t.Run(name, func(t *testing.T) {
			after := textsOf(strings.Replace(source, tc.from, tc.to, 1))
			var differ []string
			for _, test := range names {
				if after[test] != before[test] {
					differ = append(differ, test)
				}
			}
			if got := strings.Join(differ, " "); got != tc.differ {
				t.Errorf("these differ: %q, want %q", got, tc.differ)
			}
		})
	}
}

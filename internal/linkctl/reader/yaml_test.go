package reader

import (
	"fmt"
	"testing"
)

// Where a document breaks, and why, without what the parser's reason quotes.
func TestYAMLBreaks(t *testing.T) {
	for data, want := range map[string]string{
		"kind: ClusterLink\na: &a &b c\n":      "2:7 did not find expected key",
		"kind: ClusterLink\na: |Pa55word\n":    "2:5 did not find expected comment or line break",
		"kind: ClusterLink\na: *Pa55word\n":    "2:4 unknown anchor",
		"kind: ClusterLink\n# é\na: \"b\a\"\n": "3:6 control characters are not allowed (value: 7)",
	} {
		i := ReadFile("f.yaml", []byte(data), CFK).Links()[0]
		line, column := i.Position(i.Findings[0].Offset)
		if got := fmt.Sprintf("%d:%d %s", line, column, i.Findings[0].Detail); got != want {
			t.Errorf("%q: %s, want %s", data, got, want)
		}
	}
}

// A value is found behind marks and comments, and behind what ends a line for the parser only.
func TestYAMLPlaces(t *testing.T) {
	for data, want := range map[string]string{
		"  configs: {a: 1}\n":                                "5:16",
		"  configs: {a: &a !!int 1}\n":                       "5:25",
		"  configs:\n    a: &a\t1\n":                         "6:11",
		"  configs:\n    a: !!int # c\n      # d\n      1\n": "8:7",
		"  # a\r  # b\r\n  configs:\r\n    a: 1\n":           "7:8",
		"  configs: {b: \"b\u2028  c\u0085\", a: 1}":         "5:29",
	} {
		i := ReadFile("f.yaml", []byte("apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: a}\nspec:\n"+data), CFK).Links()[0]
		got := ""
		for _, f := range i.Findings {
			line, column := i.Position(f.Offset)
			got += fmt.Sprintf("%d:%d", line, column)
		}
		if got != want {
			t.Errorf("%q: %s, want %s", data, got, want)
		}
	}
}

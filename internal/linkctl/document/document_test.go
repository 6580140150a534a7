package document

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// places lists the values of a tree as TEXT@OFFSET, and the names of members before them.
func places(n *Node) string {
	var b strings.Builder
	var walk func(n *Node)
	walk = func(n *Node) {
		fmt.Fprintf(&b, "%s@%d", n.String(), n.At.Index())
		for _, f := range n.Fields {
			fmt.Fprintf(&b, " %s@%d=", f.Name, f.At.Index())
			walk(f.Value)
		}
		for _, item := range n.Items {
			b.WriteString(" ")
			walk(item)
		}
	}
	walk(n)
	return b.String()
}

func TestParseJSON(t *testing.T) {
	for _, tc := range []struct {
		text, want string
		broken     bool
	}{
		{` {"a": [1, "b\n"], "c": null}`, "@1 a@2=@7 1@8 b\n@11 c@19=@24", false},
		{`{"a": {"b": "c`, "@0 a@1=@6 b@7=@12", true},
		{`true false`, "true@0; false@5", false},
		{``, "@0", true},
	} {
		values, err := ParseJSON([]byte(tc.text))
		var got []string
		for _, n := range values {
			got = append(got, places(n))
		}
		if s := strings.Join(got, "; "); s != tc.want || (err != nil) != tc.broken {
			t.Errorf("%s: %q %v, want %q", tc.text, s, err, tc.want)
		}
		if last := values[len(values)-1]; last.Cut != tc.broken || !last.Cut && last.End != len(tc.text) {
			t.Errorf("%s: the last value ends at %d, cut %t", tc.text, last.End, last.Cut)
		}
	}
}

func TestParseYAML(t *testing.T) {
	for _, tc := range []struct{ text, want string }{
		{"a: 1\nb: [x, 'y']\n", "@0 a@0=1@3 b@5=@8 x@9 y@12"},
		{"ä: &n !!str b\nc: *n\n", "@0 ä@0=b@13 c@15=b@13"},
		{"a: &m {x: 1, y: 2}\nb:\n  <<: *m\n  y: 3\n", "@0 a@0=@6 x@7=1@10 y@13=2@16 b@19=@24 x@7=1@10 y@33=3@36"},
		{"a: 1\na: 2\n", "@0 a@0=1@3 a@5=2@8 !duplicate-member@5"},
		{"a:\n\tb: 1\n", "!malformed-yaml@3"},
		{"a:\u00a0b\nc: d\n", "!malformed-yaml@2"},
		{"\u00a0a: 1\n", "@0 \u00a0a@0=1@5 !unknown-field@0"},
		{"a\u200b: 1\n", "@0 a\u200b@0=1@6 !unknown-field@0"},
		{"a: {{ .Values.b }}\n", "!defined-elsewhere@3"},
		{"a: ${B}\n", "@0 a@0=${B}@3"},
		{"a: { b: ${C} }\n", "!defined-elsewhere@8"},
		{"a: [${B:-x}, ${C}-d]\r\n", "!defined-elsewhere@4"},
		{"a:\n  b: 1\n  ${MORE}\n  c: 2\n${REST}\n", "!defined-elsewhere@12"},
		{"a: { b: ${C} }\nd: [e}\n", "!malformed-yaml@20"},
		{"a: ${B}\nd: [e}\n", "!malformed-yaml@13"},
		{"&a [*a]\n", "!malformed-yaml@4"},
	} {
		aliased := 0
		n, found, bad := ParseYAML(&aliased, SplitYAML([]byte(tc.text))[0])
		got := ""
		if bad == nil {
			got = places(n)
		} else {
			found = append(found, *bad)
		}
		for _, f := range found {
			got += fmt.Sprintf(" !%s@%d", f.Code, f.Offset.Index())
		}
		if got = strings.TrimSpace(got); got != tc.want {
			t.Errorf("%q: %s, want %s", tc.text, got, tc.want)
		}
	}
}

// The documents of a file share the limit of what aliases repeat.
func TestAliasesOfAFile(t *testing.T) {
	aliased := 0
	text := "a: &a " + strings.Repeat("x", maxRepeated/10) + "\nb: [*a, *a, *a, *a]\n"
	for i, want := range []bool{true, true, false} {
		if _, _, bad := ParseYAML(&aliased, YAMLPart{Text: []byte(text)}); (bad == nil) != want {
			t.Errorf("document %d: %v", i, bad)
		}
	}
}

func TestFragment(t *testing.T) {
	src := []byte(`say "a\"b" now`)
	all := Whole(src)
	word := all.Sub(5, 9).Unescaped('\\', `"`, `"`)
	if word.String() != `a"b` || word.Place(1) != link.OffsetAt(7) || word.Place(2) != link.OffsetAt(8) {
		t.Errorf("%q with offsets %v", word, word.At)
	}
	both := Join(word, all.Sub(10, 14).Trim())
	if both.String() != `a"bnow` || both.Origin(link.OffsetAt(3)) != link.OffsetAt(11) {
		t.Errorf("%q with offsets %v", both, both.At)
	}
	if left := all.Without([][]int{{0, 4}, {10, 14}}); left.String() != `"a\"b"` || left.Place(0) != link.OffsetAt(4) {
		t.Errorf("%q with offsets %v", left, left.At)
	}
	if before, after, found := all.Cut('"'); !found || before.String() != "say " || after.Place(0) != link.OffsetAt(5) {
		t.Errorf("%q %q", before, after)
	}
}

// What a value is as JSON and as YAML, it is again when that is read.
func TestWritten(t *testing.T) {
	n := Object(Member("a", TextNode("yes")), Member("b", &Node{Kind: ListKind, Items: []*Node{{}, {Kind: NumberKind, Text: "1"}, TextNode("<é>")}}))
	out := &Fragment{}
	out.AppendJSON(n, false)
	if want := `{"a":"yes","b":[null,1,"<é>"]}`; out.String() != want {
		t.Errorf("%s, want %s", out, want)
	}
	out = &Fragment{}
	if out.AppendJSON(n, true); !strings.Contains(out.String(), `"\u003cé\u003e"`) {
		t.Errorf("%s is not what jsonencode makes", out)
	}
	values, err := ParseJSON([]byte(out.String()))
	if err != nil || values[0].Get("b").Items[2].Text != "<é>" || !strings.Contains(n.YAML().Content[1].Value, "yes") || n.YAML().Content[1].Style == 0 {
		t.Errorf("%v %v", values, err)
	}
}

// The names of members count towards what an alias repeats.
func TestWeightOfNames(t *testing.T) {
	short, long := Object(Member("a", TextNode("x"))), Object(Member("abcde", TextNode("x")))
	if got := long.Weight() - short.Weight(); got != 4 {
		t.Errorf("four more letters weigh %d bytes", got)
	}
}

func TestOffsetsOfAText(t *testing.T) {
	for _, tc := range []struct {
		name, file string
		at         int
		text       string
		want       []int
	}{
		{"after a quote", `a: "ab"`, 3, "ab", []int{4, 5}},
		{"a quote that is a part of the text", `a: '''b'`, 3, "'b", []int{4, 6}},
		{"after many spaces", "a: >\n" + strings.Repeat(" ", 12) + "b", 3, "b", []int{17}},
		{"beyond the end of the file", "a: b", 3, "bcd", []int{3, 3, 3}},
		{"spaces up to the end of the file", "a: b  ", 3, "bc", []int{3, 5}},
	} {
		written := (&Node{At: link.OffsetAt(tc.at), Text: tc.text}).Written([]byte(tc.file))
		var got []int
		for i := range tc.text {
			got = append(got, written.Place(i).Index())
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: %v, want %v", tc.name, got, tc.want)
		}
	}
}

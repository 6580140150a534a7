package validate_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/lib/uniform"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// lookalikes are a word that a template may use as a stand-in, and a word of the same shape that none does.
var lookalikes = []struct{ standIn, plain string }{
	{"tba", "tbq"},
	{"todo", "todq"},
	{"redacted", "redactez"},
	{"change-metrics", "change-qetrics"},
	{"your-orders", "yous-orders"},
	{"xxxx12", "xxqx12"},
	{"TODO_A", "TODQ_A"},
	{"fill-info", "fill-qnfo"},
	{"YOUR_HOST", "YOUS_HOST"},
	{"putKeyHere", "putKeyHerq"},
}

// wordMark is the place of the planted word in the JSON text of a case.
const wordMark = "WORDMARK"

var (
	wordInText = regexp.MustCompile(`[A-Za-z][A-Za-z0-9]*`)
	// An id of Confluent Cloud with a stand-in, such as lkc-xxxxx, is no such id. [redacted] is an error on purpose.
	exemptMark = regexp.MustCompile(`[lp]kc-([^"\\]|\\.)*` + wordMark + `|\[` + wordMark + `\]`)
)

// Under Literal, a word that looks like a stand-in changes no problem of Create, Alter, CheckPair or CreateMirror.
func TestUnderLiteralNoWordIsAStandIn(t *testing.T) {
	testsize.Checks(t, 30)
	testsize.Soak(t, 2000) // each case has 30 inputs
	all := writtenCases(t)
	written := rapid.Custom(func(t *rapid.T) validatetest.Case { return uniform.Pick(t, "written", all...) })
	cases := rapid.OneOf(written, validatetest.AnyCase()).Filter(func(c validatetest.Case) bool {
		takesOptions := c.Act == nil || c.Act.Of == "alter" || c.Act.Of == "update" || c.Act.Of == "mirror"
		return takesOptions && c.Body != nil && len(c.Body) < 8000
	})
	rapid.Check(t, func(t *rapid.T) {
		for range 30 {
			marked := markWords(t, cases.Draw(t, "case"))
			word := uniform.Pick(t, "word", lookalikes...)
			if exemptMark.MatchString(marked) {
				continue
			}

			got, want := problemsWithWord(t, marked, word.standIn), problemsWithWord(t, marked, word.plain)
			if !slices.Equal(got, want) {
				t.Fatalf("%s\nwith %s has %q,\nbut with %s %q", marked, word.standIn, got, word.plain, want)
			}
		}
	})
}

// writtenCases returns the corpus and the examples of the rules.
func writtenCases(t *testing.T) (cases []validatetest.Case) {
	for _, c := range validatetest.Cases() {
		cases = append(cases, c)
	}
	for _, rule := range validate.Rules() {
		if !strings.HasPrefix(rule.Example, "{") {
			continue
		}
		var c validatetest.Case
		if err := json.Unmarshal([]byte(rule.Example), &c); err != nil {
			t.Fatalf("the example of %s: %v", rule.Code, err)
		}
		cases = append(cases, c)
	}
	return cases
}

// markWords returns the JSON text of a case with wordMark in one of its strings, or in several. That string may get a
// fault too, which a stand-in must not hide.
func markWords(t *rapid.T, c validatetest.Case) string {
	c.Want = nil
	var tree any
	if err := json.Unmarshal(jsonOfCase(t, c), &tree); err != nil {
		t.Skip("the case is no tree of values: ", err)
	}
	all := stringsOfCase(tree)
	if len(all) == 0 {
		return string(jsonOfCase(t, tree))
	}

	chosen := uniform.Pick(t, "string", all...)
	old := chosen.get()
	at := uniform.Pick(t, "place", append(wordInText.FindAllStringIndex(old, -1), []int{0, len(old)})...)
	before, word, after := old[:at[0]], old[at[0]:at[1]], old[at[1]:]
	switch uniform.Pick(t, "how", "once", "before the word", "in quotes", "in equal strings", "everywhere") {
	case "once":
		chosen.set(before + wordMark + after)
	case "before the word":
		chosen.set(before + wordMark + "." + word + after)
	case "in quotes":
		chosen.set(before + `"` + wordMark + `"` + after)
	case "in equal strings":
		for _, s := range all {
			if s.get() == old {
				s.set(before + wordMark + after)
			}
		}
	case "everywhere":
		for _, s := range all {
			s.set(wordInText.ReplaceAllStringFunc(s.get(), func(other string) string {
				if other == word {
					return wordMark
				}
				return other
			}))
		}
	}

	switch v := chosen.get(); uniform.Pick(t, "fault", "", "", "", "", "", "path", "cut", "long", "star", "comment") {
	case "path":
		chosen.set(v + " /x")
	case "cut":
		chosen.set(strings.TrimRight(v, "0123456789:;"))
	case "long":
		chosen.set(v + "." + strings.Repeat("a", uniform.Pick(t, "length", 230, 260)))
	case "star":
		chosen.set(strings.Replace(v, wordMark, wordMark+"*", 1))
	case "comment":
		chosen.set(v + " #" + wordMark)
	}
	return string(jsonOfCase(t, tree))
}

func jsonOfCase(t *rapid.T, c any) []byte {
	data, err := json.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// caseString is a member of an object whose value is a string.
type caseString struct {
	object map[string]any
	member string
}

func (s caseString) get() string  { return s.object[s.member].(string) }
func (s caseString) set(v string) { s.object[s.member] = v }

// stringsOfCase returns the strings in the JSON of a case that a client or a cluster chooses.
func stringsOfCase(tree any) (all []caseString) {
	switch tree := tree.(type) {
	case []any:
		for _, element := range tree {
			all = append(all, stringsOfCase(element)...)
		}
	case map[string]any:
		for _, member := range slices.Sorted(maps.Keys(tree)) {
			v, isString := tree[member].(string)
			switch {
			case slices.Contains([]string{"why", "edition", "of", "verb", "text", "bytes"}, member):
			case !isString:
				all = append(all, stringsOfCase(tree[member])...)
			case v != "" || member == "value":
				all = append(all, caseString{tree, member})
			}
		}
	}
	return all
}

// problemsWithWord returns the problems of a marked case under Literal, without their texts.
func problemsWithWord(t *rapid.T, marked, word string) (list []string) {
	var c validatetest.Case
	if err := json.Unmarshal([]byte(strings.ReplaceAll(marked, wordMark, word)), &c); err != nil {
		t.Fatal(err)
	}
	c.Literal = true
	if c.Other != nil {
		c.Other.Literal = true
	}

	problems, err := c.Problems()
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range problems {
		list = append(list, fmt.Sprint(p.Severity, " ", p.Code, " ", p.Pointer))
	}
	return list
}

package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const corpusDir = "../../../validate/validatetest/corpus"

// corpusCase is what a definition of the corpus says about itself: see its README.
type corpusCase struct {
	ID, Kind, Expect, Detectable, Evidence string
	Want                                   []string
	PairWith                               string `json:"pair_with"`
}

func corpus(t *testing.T) map[string]corpusCase {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(corpusDir, "*.json"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no definitions: %v", err)
	}
	cases := map[string]corpusCase{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var c corpusCase
		if err := json.Unmarshal(text, &c); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		cases[filepath.Base(file)] = c
	}
	return cases
}

// named finds the problems of some severities that name what the case is about in
// their key, code or message.
func (c *corpusCase) named(problems []problemObject, severities ...string) bool {
	return slices.ContainsFunc(problems, func(p problemObject) bool {
		text := strings.ToLower(p.Key + "\n" + p.Code + "\n" + p.Message)
		return slices.Contains(severities, p.Severity) && (len(c.Want) == 0 ||
			slices.ContainsFunc(c.Want, func(token string) bool { return strings.Contains(text, strings.ToLower(token)) }))
	})
}

// wrong says in which way an answer is not what the case expects, or nothing.
func (c *corpusCase) wrong(valid bool, problems []problemObject) string {
	switch {
	case c.Expect == "valid" && (!valid || (&corpusCase{}).named(problems, "error")):
		return "valid, and refused"
	case c.Expect == "invalid" && c.Detectable == "static" && !c.named(problems, "error"):
		return "invalid, and no error names it"
	case c.Expect == "suspicious" && c.Detectable != "needs_context" && !c.named(problems, "error", "warning", "info"):
		return "suspicious, and no problem names it"
	}
	return ""
}

// TestCorpus checks the definitions that people have published; -v prints the figures.
func TestCorpus(t *testing.T) {
	cases, figures := corpus(t), map[string]int{}
	_, answers := objects(t, "", corpusDir)
	if len(answers) != len(cases) {
		t.Errorf("%d answers about %d definitions", len(answers), len(cases))
	}
	for _, a := range answers {
		c := cases[filepath.Base(a.File)]
		figures[c.Expect]++
		if why := c.wrong(*a.Valid, a.Problems); why != "" {
			t.Errorf("%s: %s (want %q): %+v", c.ID, why, c.Want, a.Problems)
		}
		switch {
		case c.Expect == "suspicious" && !*a.Valid:
			figures["suspicious, and refused"]++
			t.Logf("%s is suspicious, and refused", c.ID)
		case c.Expect == "valid" && c.Evidence != "" && c.Kind != "cfk_yaml" && (&corpusCase{}).named(a.Problems, "warning"):
			figures["valid by evidence, with a warning"]++
		case c.Expect == "invalid" && c.Detectable != "static", c.Detectable == "needs_context":
			figures["not seen in a definition alone"]++
		}
	}
	t.Logf("%d definitions: %v", len(cases), figures)
}

func TestCorpusWrong(t *testing.T) {
	jaas := []problemObject{{Code: "missing", Severity: "error", Key: "sasl.jaas.config"}}
	for _, tc := range []struct {
		c     corpusCase
		valid bool
		found []problemObject
		wrong bool
	}{
		{corpusCase{Expect: "valid"}, true, nil, false},
		{corpusCase{Expect: "valid"}, false, nil, true},
		{corpusCase{Expect: "valid"}, true, jaas, true},
		{corpusCase{Expect: "invalid", Detectable: "static", Want: []string{"JAAS"}}, false, jaas, false},
		{corpusCase{Expect: "invalid", Detectable: "static", Want: []string{"bootstrap"}}, false, jaas, true},
		{corpusCase{Expect: "invalid", Detectable: "needs_server"}, true, nil, false},
		{corpusCase{Expect: "suspicious", Want: []string{"filter", "jaas"}}, false, jaas, false},
		{corpusCase{Expect: "suspicious"}, true, nil, true},
		{corpusCase{Expect: "suspicious", Detectable: "needs_context"}, true, nil, false},
	} {
		if why := tc.c.wrong(tc.valid, tc.found); (why != "") != tc.wrong {
			t.Errorf("%+v, valid %t: %q", tc.c, tc.valid, why)
		}
	}
}

// TestCorpusPairs checks the halves of one link together, where both were published.
func TestCorpusPairs(t *testing.T) {
	cases, shapes := corpus(t), map[string]int{}
	for file, c := range cases {
		other, ok := cases[c.PairWith+".json"]
		if !ok || other.ID == c.ID || other.PairWith == c.ID && other.ID < c.ID {
			continue // once a pair
		}
		_, p := pairOf(t, "", filepath.Join(corpusDir, file), filepath.Join(corpusDir, c.PairWith+".json"))
		shapes[p.Shape]++
		if c.Expect == "valid" && other.Expect == "valid" && !*p.Valid {
			t.Errorf("%s + %s: both halves are valid: %+v", c.ID, other.ID, p.Problems)
		}
	}
	t.Logf("pairs: %v", shapes)
}

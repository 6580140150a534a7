package validatetest_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// The drawn cases reach every error that the corpus has, except those about sets of links, and package validate passes.
func TestCheckDrawsEveryError(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("draws many requests")
	}

	corpus := 0
	for range validatetest.Cases() {
		corpus++
	}
	var cases []validatetest.Case
	drawn := map[link.Code]bool{}
	validatetest.Check(t, func(c *validatetest.Case) (validate.Problems, error) {
		if corpus--; corpus < 0 {
			cases = append(cases, *c)
		}
		for _, w := range c.Want {
			drawn[w.Code] = drawn[w.Code] || corpus < 0
		}
		return c.Problems()
	}, &validatetest.Options{Severity: true, Draws: testsize.Of(300, 0)})
	if !testsize.Full() { // the rare errors need all draws
		return
	}

	for _, r := range validate.Rules() {
		isAboutRequests := (noCase[r.Code] == "" || r.Code == "malformed-too-many") && !strings.HasPrefix(string(r.Code), "graph-")
		if r.Severity == validate.SeverityError && isAboutRequests && !drawn[r.Code] {
			t.Errorf("no drawn case has %s", r.Code)
		}
	}
	t.Run("in every place", func(t *testing.T) { wantEveryPlace(t, cases) })
}

// rejecting returns a validator that also rejects the values for which bad is true.
func rejecting(bad func(key *link.Key, value string) bool) func(*validatetest.Case) (validate.Problems, error) {
	return func(c *validatetest.Case) (validate.Problems, error) {
		problems, err := c.Problems()
		for _, entry := range link.DecodeCreateRequest(c.Document()).Configs {
			known := slices.ContainsFunc(problems, func(p validate.Problem) bool { return p.Key == entry.Name })
			if key, ok := link.LookupKey(entry.Name); ok && !known && bad(key, entry.Value.Reveal()) {
				problems = append(problems, validate.Problem{Code: "value-not-allowed", Pointer: entry.ValuePointer()})
			}
		}
		return problems, err
	}
}

func TestCorpusFindsStrictValidators(t *testing.T) {
	t.Parallel()
	for name, bad := range map[string]func(*link.Key, string) bool{
		"booleans in small letters only": func(k *link.Key, v string) bool { return k.Type == link.TypeBoolean && v == "False" },
		"the longest prefix":             func(k *link.Key, v string) bool { return k.MaxLength > 0 && len(v) == k.MaxLength },
		"a long as an int":               func(k *link.Key, v string) bool { return k.Type == link.TypeLong && len(v) > 10 },
		"no plus sign":                   func(k *link.Key, v string) bool { return k.Type == link.TypeInt && strings.HasPrefix(v, "+") },
		"the greatest fraction":          func(k *link.Key, v string) bool { return k.Type == link.TypeDouble && v == fmt.Sprint(k.Bounds.Max) },
		"the least period":               func(k *link.Key, v string) bool { return k.Name == "acl.sync.ms" && v == "1000" },
	} {
		t.Run(name, func(t *testing.T) {
			var r recorder
			validatetest.Check(&r, rejecting(bad), &validatetest.Options{Draws: -1})
			if !strings.Contains(r.text, "not wanted") {
				t.Errorf("Check says %q", r.text)
			}
		})
	}
}

// NaN is neither below nor above any bound.
func TestCorpusFindsValidatorThatAcceptsNaN(t *testing.T) {
	var r recorder
	validatetest.Check(&r, func(c *validatetest.Case) (validate.Problems, error) {
		problems, err := c.Problems()
		return slices.DeleteFunc(problems, func(p validate.Problem) bool { return strings.Contains(p.Message, `is "NaN", but must be`) }), err
	}, &validatetest.Options{Draws: -1})
	if !strings.Contains(r.text, "missing") {
		t.Errorf("Check says %q", r.text)
	}
}

// wantEveryPlace wants several cases that expose each of some validators which apply a rule in too few places.
func wantEveryPlace(t *testing.T, cases []validatetest.Case) {
	has := func(c *validatetest.Case, matches func(*validate.Problem) bool) bool {
		problems, err := c.Problems()
		if err != nil {
			t.Fatal(err)
		}
		return slices.ContainsFunc(problems, func(p validate.Problem) bool { return matches(&p) })
	}
	dependsOn := func(c validatetest.Case, forget func(*validatetest.Case)) bool {
		forget(&c)
		problems, err := c.Problems()
		if err != nil {
			t.Fatal(err)
		}
		var r recorder
		validatetest.Match(&r, problems, c.Want...)
		return r.text != ""
	}

	for name, shows := range map[string]func(*validatetest.Case) bool{
		"pointers are not escaped": func(c *validatetest.Case) bool {
			return slices.ContainsFunc(c.Want, func(w validatetest.Want) bool { return strings.Contains(string(w.Pointer), "~") })
		},
		"changes are never literal": func(c *validatetest.Case) bool {
			return c.Act != nil && dependsOn(*c, func(c *validatetest.Case) { c.Literal = false })
		},
		"pairs have no edition": func(c *validatetest.Case) bool {
			return c.Other != nil && dependsOn(*c, func(c *validatetest.Case) { c.Edition = "" })
		},
		"the local login is not parsed": func(c *validatetest.Case) bool {
			return has(c, func(p *validate.Problem) bool { return p.Code == "jaas-malformed" && p.Key == "local.sasl.jaas.config" })
		},
		"only the first entry of a filter is checked": func(c *validatetest.Case) bool {
			return has(c, func(p *validate.Problem) bool {
				return p.Code == "filter-incomplete" && laterEntry.MatchString(p.Message)
			})
		},
	} {
		const enough = 2
		n := 0
		for _, c := range cases {
			if n < enough && shows(&c) {
				n++
			}
		}
		if n < enough {
			t.Errorf("%s: only %d cases show it", name, n)
		}
	}
}

var laterEntry = regexp.MustCompile(`entry [2-9]`)

func TestSeverityIsComparedByOption(t *testing.T) {
	t.Parallel()
	warningsAreErrors := func(c *validatetest.Case) (validate.Problems, error) {
		problems, err := c.Problems()
		for i := range problems {
			if problems[i].Severity == validate.SeverityWarning {
				problems[i].Severity = validate.SeverityError
			}
		}
		return problems, err
	}
	validatetest.Check(t, warningsAreErrors, &validatetest.Options{Draws: 20})

	var r recorder
	validatetest.Check(&r, warningsAreErrors, &validatetest.Options{Severity: true})
	if n := strings.Count(r.text, "problems do not match"); n != 10 || !strings.Contains(r.text, `has the severity "error", want "warning"`) {
		t.Errorf("Check reports %d cases: %.500s", n, r.text)
	}

	r = recorder{}
	(&validatetest.Options{Severity: true}).Match(&r, validate.Problems{{Code: "self-link", Severity: validate.SeverityInfo}}, validatetest.Want{Code: "self-link"})
	if !strings.Contains(r.text, `want "error"`) {
		t.Errorf("Match says %q", r.text)
	}
}

// printer stands for a *testing.T.
type printer struct{}

func (printer) Helper()                           {}
func (printer) Errorf(format string, args ...any) { fmt.Printf(format+"\n", args...) }

// A validator gets the corpus and drawn cases, and must find the same problems as package validate.
func ExampleCheck() {
	validatetest.Check(printer{}, func(c *validatetest.Case) (validate.Problems, error) {
		return c.Problems() // call yours here, with c.Document() and c.Options()
	}, &validatetest.Options{Severity: true, Draws: 100})
	// Output:
}

package validatetest_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// errorTexts is a TB that keeps its errors.
type errorTexts []string

func (e *errorTexts) Helper() {}

func (e *errorTexts) Errorf(format string, args ...any) {
	*e = append(*e, fmt.Sprintf(format, args...))
}

func TestCheckAccepts(t *testing.T) {
	t.Parallel()
	byProblems := func(accepts func(validate.Problems) bool) func(*validatetest.Case) (bool, error) {
		return func(c *validatetest.Case) (bool, error) {
			problems, err := c.Problems()
			return accepts(problems), err
		}
	}
	for name, c := range map[string]struct {
		accepts func(*validatetest.Case) (bool, error)
		want    string
	}{
		"right":            {byProblems(validate.Problems.Valid), ""},
		"rejects warnings": {byProblems(func(p validate.Problems) bool { return len(p) == 0 }), "rejected, want it accepted"},
		"misses a rule": {
			byProblems(func(p validate.Problems) bool { return p.Valid() || p[0].Code == "self-link" }),
			"accepted, want it rejected: [self-link",
		},
		"fails":          {func(*validatetest.Case) (bool, error) { return false, errors.New("no connection") }, "no connection"},
		"judges nothing": {func(*validatetest.Case) (bool, error) { return true, errors.ErrUnsupported }, "too little was checked"},
	} {
		t.Run(name, func(t *testing.T) {
			var got errorTexts
			validatetest.CheckAccepts(&got, c.accepts, &validatetest.Options{Draws: 20})
			if text := strings.Join(got, "\n"); !strings.Contains(text, c.want) || c.want == "" && text != "" {
				t.Errorf("%.500s, want %q", text, c.want)
			}
		})
	}
}

// A server judges only the cases with Literal.
func TestCheckAcceptsFindsALaxServer(t *testing.T) {
	ignored := []link.Code{"malformed-json", "unknown-link-mode", "sasl-jaas-missing"}
	var got errorTexts
	missed, literal := map[link.Code]bool{}, 0
	validatetest.CheckAccepts(&got, func(c *validatetest.Case) (bool, error) {
		if !c.Literal {
			return false, errors.ErrUnsupported
		}
		literal++
		problems, err := c.Problems()
		if len(problems) == 1 && slices.Contains(ignored, problems[0].Code) && !missed[problems[0].Code] {
			missed[problems[0].Code] = true
			return true, err
		}
		return problems.Valid(), err
	}, &validatetest.Options{Draws: -1})

	for _, code := range ignored {
		if !strings.Contains(strings.Join(got, "\n"), "with Literal: accepted, want it rejected: ["+string(code)) {
			t.Errorf("a server that ignores %s is not found", code)
		}
	}
	if want := len(maps.Collect(validatetest.Cases())); literal != want {
		t.Errorf("the server has got %d cases with Literal, want all %d", literal, want)
	}
}

func TestBodySeedsAreOfBothKinds(t *testing.T) {
	counts := map[bool]int{}
	for _, body := range validatetest.BodySeeds() {
		counts[validate.Create(link.DecodeCreateRequest(body), nil).Valid()]++
	}
	if counts[true] < 30 || counts[false] < 30 {
		t.Errorf("%d valid and %d invalid bodies", counts[true], counts[false])
	}
}

// A server that imitates Confluent's brokers is right to accept what only this library rejects.
func TestCheckAcceptsDemandsNoRejectionOfOurOwn(t *testing.T) {
	ours := []link.Code{"value-not-followed", "dry-run-ignored", "filter-copies-excluded", "mirrors-names-and-pattern", "mirrors-none-chosen"}
	validatetest.CheckAccepts(t, func(c *validatetest.Case) (bool, error) {
		if !c.Literal {
			return false, errors.ErrUnsupported
		}
		problems, err := c.Problems()
		return slices.DeleteFunc(problems, func(p validate.Problem) bool { return slices.Contains(ours, p.Code) }).Valid(), err
	}, &validatetest.Options{Draws: -1})
}

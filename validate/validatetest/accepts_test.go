package validatetest_test

import (
	"errors"
	"fmt"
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

func TestBodySeedsAreOfBothKinds(t *testing.T) {
	counts := map[bool]int{}
	for _, body := range validatetest.BodySeeds() {
		counts[validate.Create(link.DecodeCreateRequest(body), nil).Valid()]++
	}
	if counts[true] < 30 || counts[false] < 30 {
		t.Errorf("%d valid and %d invalid bodies", counts[true], counts[false])
	}
}

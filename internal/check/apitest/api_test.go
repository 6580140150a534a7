package apitest

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

func TestAPI(t *testing.T) {
	// go test repeats a test if a directory that it has read has changed. It does not see what go list reads.
	if err := tree.Walk("../../..", func(string) error { return nil }); err != nil {
		t.Fatal(err)
	}
	Check(t, "internal/check/apitest/testdata")
}

func lines(t *testing.T, src string) []string {
	t.Helper()
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "p.go", src, 0)
	if err != nil {
		t.Fatal(err)
	}
	conf := types.Config{Importer: importer.Default()}
	p, err := conf.Check("example.com/p", fset, []*ast.File{file}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return Lines(p)
}

const source = `package p

type Mode string

const Fast, slow Mode = "FAST", "slow"

var Err, err error

type base struct{ Depth int }

func (base) Dive(n int) {}

type S struct {
	base
	A, b int
	F    func(name string, more ...int) (n int, err error)
}

func (s *S) M(a, b int) (Mode, error) { return "", nil }
func (s *S) m()                       {}

type I interface{ N(x int) }

type Old = Mode

type List[T any] []T

func (l List[T]) First() (t T) { return t }

func Map[T, U any](in []T, f func(one T) U) []U { return nil }
`

func TestLines(t *testing.T) {
	want := []string{
		`const Fast Mode = "FAST"`,
		"field S.A int",
		"field S.Depth int",
		"field S.F func(string, ...int) (int, error)",
		"func Map[T any, U any]([]T, func(T) U) []U",
		"method (*S) M(int, int) (Mode, error)",
		"method (List) First() T",
		"method (S) Dive(int)",
		"type I interface{ N(int) }",
		"type List[T any] []T",
		"type Mode comparable",
		"type Mode string",
		"type Old = Mode",
		"type Old comparable",
		"type Old string",
		"type S struct",
		"var Err error",
	}
	got := lines(t, source)
	if !slices.Equal(got, want) {
		t.Errorf("got:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// A change that breaks a program removes a line; one that breaks none removes nothing.
func TestLinesOfChanges(t *testing.T) {
	old := lines(t, source)
	for _, tc := range []struct {
		from, to string
		removed  string
	}{
		{"(a, b int) (Mode, error)", "(a int) (Mode, error)", "method (*S) M(int, int) (Mode, error)"},
		{"func (s *S) M(a", "func (s *S) Other(a", "method (*S) M(int, int) (Mode, error)"},
		{"A, b int", "a, b int", "field S.A int"},
		{"N(x int)", "N(x int); O()", "type I interface{ N(int) }"},
		{`"FAST"`, `"QUICK"`, `const Fast Mode = "FAST"`},
		{"(a, b int)", "(c, d int)", ""},
		{"A, b int", "A, C, b int", ""},
		{"type Mode string", "type moved string; type Mode = moved", ""},
		{"type Old = Mode", "type Old = Mode; func New() {}", ""},
	} {
		now := lines(t, strings.Replace(source, tc.from, tc.to, 1))
		var removed []string
		for _, line := range old {
			if !slices.Contains(now, line) {
				removed = append(removed, line)
			}
		}
		if strings.Join(removed, "; ") != tc.removed {
			t.Errorf("%s to %s: removed %q, want %q", tc.from, tc.to, removed, tc.removed)
		}
	}
}

func TestNewEncoders(t *testing.T) {
	const released = source + `
type Box[T any] struct{ V T }

func (S) MarshalText() ([]byte, error) { return nil, nil }
`
	for name, tc := range map[string]struct{ added, rejected string }{
		"nothing":          {},
		"a marshaler":      {"func (S) MarshalJSON() {}", "method (S) MarshalJSON()"},
		"an unmarshaler":   {"func (*S) UnmarshalYAML() {}", "method (*S) UnmarshalYAML()"},
		"a generic struct": {"func (Box[T]) MarshalJSON() {}", "method (Box) MarshalJSON()"},
		"a promoted one":   {"func (base) MarshalJSON() {}", "method (S) MarshalJSON()"},
		"another method":   {added: `func (S) String() string { return "" }`},
		"no struct":        {added: "func (Mode) MarshalJSON() {}"},
		"a new struct":     {added: "type N struct{}\n\nfunc (N) MarshalJSON() {}"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := strings.Join(newEncoders(lines(t, released), lines(t, released+tc.added)), "; "); got != tc.rejected {
				t.Errorf("rejected %q, want %q", got, tc.rejected)
			}
		})
	}
}

func TestLeaks(t *testing.T) {
	lines := []string{"func G() *rapid.Generator[int]", "func H(*multierror.Error)", "func I(int)"}
	if got := leaks(lines, false); !slices.Equal(got, lines[:2]) {
		t.Errorf("production shows %q", got)
	}
	if got := leaks(lines, true); !slices.Equal(got, lines[1:2]) {
		t.Errorf("a kit shows %q", got)
	}
}

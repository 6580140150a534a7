package cli

import (
	"errors"
	"flag"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// options are the flags that check, pair and graph share.
type options struct {
	*lint.Linter
	format *string
	local  string
	// editions are the editions of the halves of a pair; a single definition uses the
	// first one.
	editions [2]link.Edition
}

// linter returns a linter with the default options.
func (e *env) linter() *lint.Linter { return &lint.Linter{Stdin: e.in, Identify: lint.Identify} }

// readOne reads a file without definitions, or standard input, as UTF-8.
func (e *env) readOne(name string) ([]byte, error) { return e.linter().ReadText(name) }

// formats of the output.
const (
	formatText  = "text"
	formatJSON  = "json"
	formatSARIF = "sarif"
	// formatGitHub and formatJUnit are for the logs and test reports of a build.
	formatGitHub = "github"
	formatJUnit  = "junit"
	// formatMermaid and formatDOT draw the links between clusters.
	formatMermaid = "mermaid"
	formatDOT     = "dot"
)

// inputs lists the formats that can be read, outputs those that can be written, for help
// and messages.
func inputs() string  { return outputs() + "|" + string(reader.Markdown) }
func outputs() string { return strings.ReplaceAll(join(reader.Formats()), ", ", "|") }

// sourceFlags declares the flags that select the files to read.
func sourceFlags(e *env, fs *flag.FlagSet) *lint.Linter {
	s := e.linter()
	choice(fs, &s.Input, "input", "format of all files: `"+inputs()+"`; default: detected for each file", append(reader.Formats(), reader.Markdown))
	fs.Func("exclude", "skip files in directories that match `GLOB`, with the syntax of .gitignore; may be repeated", func(text string) error {
		glob := lint.PathPattern(text)
		if glob == nil {
			return errors.New("invalid glob: a bracket is not closed")
		}
		s.Exclude = append(s.Exclude, glob)
		return nil
	})
	fs.Func("max-bytes", "largest file to read, in bytes: `N`; default: 4 GiB for a Terraform plan, which is read as a stream. A definition in any other file can have at most 1 MiB", func(text string) (err error) {
		if s.MaxBytes, err = strconv.ParseInt(text, 10, 64); err != nil || s.MaxBytes <= 0 {
			return errors.New("want a number of bytes above 0")
		}
		return nil
	})
	return s
}

func (o *options) nameFlag(fs *flag.FlagSet) {
	fs.Func("name", "the `NAME` of the link; default: each definition's own", func(s string) error {
		o.Name, o.Named = s, true
		return nil
	})
}

// reportOptions declares the flags that all commands have which report problems. more are
// additional output formats of the command.
func reportOptions(e *env, fs *flag.FlagSet, more ...string) *options {
	o := &options{Linter: sourceFlags(e, fs)}
	fs.BoolVar(&o.Quiet, "quiet", false, "print only the problems that make a definition invalid")
	fs.BoolVar(&o.Strict, "strict", false, "warnings make a definition invalid, too")
	o.format = oneOf(fs, "format", "print as", append([]string{formatText, formatJSON, formatSARIF, formatGitHub, formatJUnit}, more...)...)
	fs.Func("ignore", "ignore problems with these `CODES`, separated by commas", func(s string) error {
		for code := range strings.SplitSeq(s, ",") {
			if err := lint.KnownCode(link.Code(strings.TrimSpace(code))); err != nil {
				return err
			}
			o.Ignored = append(o.Ignored, link.Code(strings.TrimSpace(code)))
		}
		return nil
	})
	fs.Func("baseline", "hide problems that are already in `FILE`, the output of an earlier run with --format json; they are only counted", func(s string) (err error) {
		o.Baseline, err = lint.ReadBaseline(s)
		return err
	})
	return o
}

// checkOptions declares the flags of check and pair; the texts describe two flags that
// can differ for the halves of a pair.
func checkOptions(e *env, fs *flag.FlagSet, pair bool, edition, local string) *options {
	o := reportOptions(e, fs)
	fs.Func("edition", "the service is `cloud[:TYPE]|platform[:7.5]|kafka|kafka:4.5|msk`"+edition+"; default: unknown", func(s string) (err error) {
		a, b, two := strings.Cut(s, ",")
		if !pair || !two {
			a, b = s, s
		}
		if o.editions[0], err = link.ParseEdition(a); err == nil {
			o.editions[1], err = link.ParseEdition(b)
		}
		return err
	})
	fs.StringVar(&o.local, "local-cluster", "", local)
	o.nameFlag(fs)
	return o
}

// exitCode returns the exit code for the definitions.
func (o *options) exitCode(list []*lint.Definition) int {
	code := exitOK
	for _, d := range list {
		if d.Err != nil {
			return exitUsage
		}
		if !o.Valid(d) {
			code = exitInvalid
		}
	}
	return code
}

package validate

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

var update = flag.Bool("update", false, "add new codes to testdata/codes.golden")

// inferredErrors are the errors that rest on this project's own reading: the
// strict form of a body, limits that must be somewhere, and requests that would do something other than what they ask for.
var inferredErrors = map[link.Code]string{
	codes.MalformedTooLong: "a limit of this library, which the decoder documents",
	codes.MalformedTooMany: "a limit of this library, which the decoder documents",
	codes.GraphTooLarge:    "not everything was checked, so the answer can't be yes",
	codes.DuplicateMember:  "JSON leaves open which one counts, so nothing can be decided",
	codes.MalformedNoLink:  "there is nothing to check, so the answer can't be yes",
	ruleBelowZero.Code:     "an interval below zero is none, whatever its minimum is",
	ruleConflict.Code:      "which entry counts is left open, so nothing can be decided",
	ruleRedactedSent.Code:  "only this library writes the text, and its own clusters reject it",
	ruleClusterIDSent.Code: "it can't be the id that the other cluster reports",
	ruleLinkName.Code:      "the refusal is documented, the grammar behind it is not",
	codes.MalformedEmpty:   "there is nothing to check, so the answer can't be yes",
	"link-id-malformed":    "the id must equal that of the other half, and every known id has this form",

	codes.DryRunIgnored:     "the request would make the change that it asks not to make",
	ruleCopiesExcluded.Code: "the link would copy what the request asks it to keep back",
	ruleNotFollowed.Code:    "a server on this library would do something other than what the value says",
	ruleKeySent.Code:        "the config would not be set, and its name can show a secret",
	rulePrefixSent.Code:     "the link could never have a mirror topic",
	ruleMirrorsBoth.Code:    "the verb could act on topics that were not meant",
	ruleMirrorsNone.Code:    "the verb would act on no topic, or on topics that were not meant",

	ruleChangeUndefinedSent.Code: "the effect is left open, so nothing can be checked, and this library's clusters reject it",

	"acl-sync-with-prefix":       "two third parties repeat a part of the documentation that could not be read",
	"group-prefix-bidirectional": "a third party quotes a part of the documentation that could not be read",

	"kafka-mirror-command":          "the only implementation of the tool, a prototype, rejects it",
	"kafka-mirror-refused-in-state": "the only implementation of the request, a prototype, rejects it",
}

func TestCatalogue(t *testing.T) {
	kebab := regexp.MustCompile(`^[a-z]+[a-z0-9]*(-[a-z0-9]+)*$`)
	seen := map[link.Code]bool{}
	for _, r := range Rules() {
		check := func(ok bool, what string) {
			t.Helper()
			if !ok {
				t.Errorf("%s: %s", r.Code, what)
			}
		}
		check(!seen[r.Code], "code is given twice")
		seen[r.Code] = true
		check(kebab.MatchString(string(r.Code)), "code is not kebab-case")
		check(r.Severity == SeverityError || r.Severity == SeverityWarning || r.Severity == SeverityInfo, "no such severity")
		check(r.Confidence.Known(), "no such confidence")
		for _, text := range []string{r.Title, r.Why, r.Cure} {
			check(strings.HasSuffix(text, ".") || strings.HasSuffix(text, `."`) || text == r.Cure && text == "" && r.Severity == SeverityInfo, "text does not end with a full stop: "+text)
		}
		check(r.Severity != SeverityError || r.Confidence != link.Inferred || inferredErrors[r.Code] != "",
			"an error must be what the service or Apache Kafka is known to refuse")
		found, ok := LookupRule(r.Code)
		check(ok && found.Code == r.Code, "LookupRule does not find it")
	}
	for code := range inferredErrors {
		r, _ := LookupRule(code)
		if r.Severity != SeverityError || r.Confidence != link.Inferred {
			t.Errorf("%s is no inferred error any more", code)
		}
	}
	if _, ok := LookupRule("no-such-code"); ok {
		t.Error("LookupRule finds what is not there")
	}
}

// Codes are promises: testdata/codes.golden holds all that were ever there,
// and only grows.
func TestCodesGolden(t *testing.T) {
	const file = "testdata/codes.golden"
	data, err := os.ReadFile(file)
	if err != nil && !*update {
		t.Fatal(err)
	}
	golden := strings.Fields(string(data))
	var codes []string
	for _, r := range Rules() {
		codes = append(codes, string(r.Code))
	}
	for _, code := range golden {
		if !slices.Contains(codes, code) {
			t.Errorf("the code %s is gone", code)
		}
	}
	var added []string
	for _, code := range codes {
		if !slices.Contains(golden, code) {
			added = append(added, code)
		}
	}
	if len(added) == 0 {
		return
	}
	if !*update {
		t.Fatalf("%s lacks %s; run: go test ./validate -run TestCodesGolden -update", file, strings.Join(added, ", "))
	}
	slices.Sort(added)
	text := strings.Join(append(golden, added...), "\n") + "\n"
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// The catalogue lists each rule that a file of the package declares.
func TestCatalogueIsComplete(t *testing.T) {
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	listed, err := os.ReadFile("catalogue.go")
	if err != nil {
		t.Fatal(err)
	}
	declared := 0
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`(?m)^(?:var |\t)(\w+) += &Rule\{`).FindAllSubmatch(source, -1) {
			declared++
			if !regexp.MustCompile(`\b` + string(m[1]) + `\b`).Match(listed) {
				t.Errorf("%s: %s is not in the catalogue", file, m[1])
			}
		}
	}
	if want := len(rules) - len(decoderRules) - len(needRules) - len(operationRules) - len(outsideRules) - len(mirrorRules); declared != want {
		t.Errorf("%d rules are declared, the catalogue has %d", declared, want)
	}
}

// Rules returns copies: what a caller does to them changes nothing.
func TestRulesAreCopies(t *testing.T) {
	first := Rules()[0]
	Rules()[0].Code = "changed"
	if diff := cmp.Diff(first.Code, Rules()[0].Code); diff != "" {
		t.Error(diff)
	}
}

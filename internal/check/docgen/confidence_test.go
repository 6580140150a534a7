package docgen

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/check/tree"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkafsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// evidence is what the documents of a source allow to claim.
type evidence struct{ official, run, hasAddress bool }

// supports reports whether a row may have the confidence.
func (e evidence) supports(c link.Confidence) bool {
	return c == link.Inferred || c == link.Documented && e.official || c == link.Observed && e.run
}

// catalogue has the rows of fsm/SOURCES.md by their key or id.
type catalogue map[string]string

// cells returns the cells of a row after its key: text, kind and address of a document, or text, source and
// confidence of a fact.
func (c catalogue) cells(id string) []string {
	return strings.Split(strings.Trim(c[id], " |\n"), " | ")
}

func isFact(id string) bool { return factID.FindString(id) == id }

// quotedBy matches the rest of a part of a source that a document only quotes.
var quotedBy = regexp.MustCompile(`which quotes[^;]*`)

// weigh returns the evidence of the documents that a source cites, directly or through facts.
func (c catalogue) weigh(source string) (e evidence) {
	seen := map[string]bool{}
	for texts := []string{source}; len(texts) > 0; texts = texts[1:] {
		text := quotedBy.ReplaceAllString(texts[0], "")
		for _, id := range append(documentKey.FindAllString(text, -1), facts(text, c)...) {
			if strings.HasPrefix(id, "ISS") {
				id = "ISS-*"
			}
			if c[id] == "" || seen[id] {
				continue
			}
			seen[id] = true

			row := c.cells(id)
			if isFact(id) {
				texts = append(texts, row[1])
				continue
			}
			e.official = e.official || strings.Contains(row[1], "official")
			e.run = e.run || strings.Contains(row[1], "run")
			e.hasAddress = e.hasAddress || strings.HasPrefix(row[2], "<https://")
		}
	}
	return e
}

func readCatalogue(t *testing.T) catalogue {
	t.Helper()
	root, err := tree.Root()
	if err != nil {
		t.Fatal(err)
	}
	return sources(t, root)
}

func TestWeigh(t *testing.T) {
	c := readCatalogue(t)
	for source, want := range map[string]evidence{
		"OAS 20541":                  {official: true, hasAddress: true},
		"LAB1; third-party notes":    {run: true, hasAddress: true},
		"LAB11":                      {},
		"KPROTO KafkaApis.scala":     {hasAddress: true},
		"LAB12, which quotes DOC-CL": {hasAddress: true},
		"P6":                         {official: true, hasAddress: true},
	} {
		if got := c.weigh(source); got != want {
			t.Errorf("%s: %+v, want %+v", source, got, want)
		}
	}
}

// No key, rule, transition or fact claims more than the kinds of its documents allow.
func TestConfidenceFollowsFromSources(t *testing.T) {
	c := readCatalogue(t)
	check := func(what string, source link.Source, confidence link.Confidence) {
		if !c.weigh(string(source)).supports(confidence) {
			t.Errorf("%s is %s, which %q does not support", what, confidence, source)
		}
	}

	for _, k := range append(link.Keys(), kafkamirror.Keys()...) {
		check(k.Name, k.Source, k.Confidence)
	}
	for _, r := range validate.Rules() {
		check(string(r.Code), r.Source, r.Confidence)
	}
	for _, table := range []*fsm.Table{fsm.Link(), fsm.Task(), fsm.Mirror(), kafkafsm.Partition(), kafkafsm.Topic()} {
		for _, r := range table.Rows() {
			check(table.Name()+": "+string(r.From)+", "+string(r.On), r.Source, r.Confidence)
		}
	}

	for id := range c {
		row := c.cells(id)
		switch {
		case len(row) != 3:
			t.Errorf("%s has %d cells after its key, want 3", id, len(row))
		case isFact(id):
			for confidence := range strings.SplitSeq(row[2], ", in part ") {
				check(id, link.Source(row[1]), link.Confidence(confidence))
			}
		case !slices.Contains([]string{"official", "official, run", "run", "secondary"}, row[1]):
			t.Errorf("%s has the unknown kind %q", id, row[1])
		}
	}
}

func TestErrorsRestOnDocumentsWithAnAddress(t *testing.T) {
	c := readCatalogue(t)
	for _, r := range validate.Rules() {
		if r.Severity == validate.SeverityError && !c.weigh(string(r.Source)).hasAddress {
			t.Errorf("%s is an error, but a reader can't look up %q", r.Code, r.Source)
		}
	}
}

package dryrun_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/dryrun"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// check is what is found in a file, one line a problem: place, severity and code.
func check(text string, format reader.Format, edition string) (lines []string) {
	f := reader.ReadFile("file", []byte(text), format)
	known, _ := link.ParseEdition(edition)
	for _, p := range dryrun.Check(f, known) {
		line, column := f.Position(p.Offset)
		lines = append(lines, fmt.Sprintf("%d:%d %s %s", line, column, p.Severity, p.Code))
	}
	return lines
}

// Each rule about operations has an example that breaks it and nothing else.
func TestExamples(t *testing.T) {
	n := 0
	for _, r := range validate.Rules() {
		if !operational(r.Code) {
			continue
		}
		n++
		var example struct {
			Format        reader.Format
			Text, Edition string
		}
		if err := json.Unmarshal([]byte(r.Example), &example); err != nil {
			t.Fatal(err)
		}
		found := check(example.Text, example.Format, example.Edition)
		if len(found) != 1 || !strings.HasSuffix(found[0], " "+string(r.Severity)+" "+string(r.Code)) {
			t.Errorf("%s: the example gives %q", r.Code, found)
		}
	}
	if n != 14 {
		t.Errorf("%d rules are about operations, want 14", n)
	}
}

func operational(code link.Code) bool {
	return slices.Contains([]link.Code{
		"operation-on-unknown-link", "operation-on-unknown-mirror", "operation-before-its-link", "operation-refused-in-state",
		"provider-refuses-transition", "operation-without-a-look", "link-created-twice", "mirror-of-two-links",
		"halves-in-wrong-order", codes.MirrorState, "verb-not-in-release", "restore-loses-data", "mirror-over-stopped-topic", "failover-while-restoring",
	}, code)
}

// operationCase is a case of testdata/cases.txt.
type operationCase struct {
	name, why, text string
	format          reader.Format
	want            []string
}

func cases(t *testing.T) (list []operationCase) {
	t.Helper()
	data, err := os.ReadFile("testdata/cases.txt")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(data), "\n== ")
	for part := range strings.SplitSeq(rest, "\n== ") {
		head, body, _ := strings.Cut(part, "\n")
		var c operationCase
		name, format, _ := strings.Cut(head, " ")
		c.name, c.format = name, reader.Format(format)
		for {
			line, more, _ := strings.Cut(body, "\n")
			if why, ok := strings.CutPrefix(line, "# "); ok && c.why == "" {
				c.why, body = why, more
			} else if want, ok := strings.CutPrefix(line, "> "); ok {
				c.want, body = append(c.want, want), more
			} else {
				break
			}
		}
		c.text = body
		if c.why == "" || !c.format.Known() || c.text == "" {
			t.Errorf("case %q is not whole", head)
		}
		list = append(list, c)
	}
	return list
}

// What testdata/cases.txt says of each case is found, at a place in the file, with a cure,
// and nothing else is.
func TestCases(t *testing.T) {
	list := cases(t)
	clean := 0
	for _, c := range list {
		if len(c.want) == 0 {
			clean++
		}
		t.Run(c.name, func(t *testing.T) {
			f := reader.ReadFile("file", []byte(c.text), c.format)
			if len(f.Operations) == 0 && c.format != reader.CFK && !strings.HasPrefix(c.name, "link-") && !strings.HasSuffix(c.name, "-first") {
				t.Error("no operation was read")
			}
			var got []string
			for i, p := range dryrun.Check(f, link.Edition{}) {
				found := string(p.Severity) + " " + string(p.Code)
				if i < len(c.want) {
					if _, place, _ := strings.Cut(c.want[i], " at "); place != "" && strings.HasPrefix(c.text[max(p.Offset-1, 0):], place) {
						found += " at " + place
					}
				}
				got = append(got, found)
				if line, column := f.Position(p.Offset); line == 0 || column == 0 {
					t.Errorf("%s has no place", p.Code)
				}
				if p.Message == "" || p.Hint == "" && p.Severity == validate.SeverityError && !p.Code.Malformed() {
					t.Errorf("%s: message %q, hint %q", p.Code, p.Message, p.Hint)
				}
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
	if len(list) < 60 || clean < 20 {
		t.Errorf("%d cases, %d of them clean; want 60 and 20", len(list), clean)
	}
}

// What is said names things as far as they can be read, and a cure that fits.
func TestWords(t *testing.T) {
	create := func(names ...string) (text string) {
		for _, name := range names {
			text += "confluent kafka link create " + name + " --source-cluster lkc-a --source-bootstrap-server a.example.com:9092\n"
		}
		return text
	}
	sixty := strings.Repeat("n", 60)
	for _, row := range []struct{ text, message, hint string }{
		{create("west") + "confluent kafka mirror list --link wset", "no link 'wset': it creates 'west'", "Change the name to west."},
		{create("west") + "confluent kafka mirror list --link sales", "no link 'sales'", "Correct the name, or make sure that the link exists."},
		{create("a1", "b2", "c3") + "confluent kafka mirror list --link sales", "it creates 'a1', 'b2', 'c3'$", ""},
		{create("a1", "b2", "c3", "d4") + "confluent kafka mirror list --link sales", "it creates 'a1', 'b2', 'c3' and others", ""},
		{create("west") + "confluent kafka mirror list --link " + sixty, "no link '" + sixty + "':", ""},
		{create("west") + "confluent kafka mirror list --link " + sixty + "n", "no link '" + sixty + "…':", ""},
	} {
		found := dryrun.Check(reader.ReadFile("file", []byte(row.text), reader.CLI), link.Edition{})
		if len(found) != 1 || !strings.Contains(found[0].Message+"$", row.message) || !strings.Contains(found[0].Hint, row.hint) {
			t.Errorf("%s\ngives %+v, want %q and %q", row.text, found, row.message, row.hint)
		}
	}
}

// A request may be for the cluster that a link was created on unless both have an id:
// an id says nothing of an address.
func TestClusters(t *testing.T) {
	for _, row := range []struct {
		link, verb string
		same       bool
	}{
		{"lkc-b", "lkc-b", true},
		{"lkc-b", "lkc-c", false},
		{"", "lkc-b", true},
		{"lkc-b", "", true},
		{"$C", "lkc-b", true},
		{"lkc-b", "$C", true},
		{"lkc-b", "b:9092", true},
	} {
		create, verb := "confluent kafka link create west --source-cluster lkc-a --source-bootstrap-server a.example.com:9092", "confluent kafka mirror list --link south"
		if row.link != "" {
			create += " --cluster " + row.link
		}
		if strings.Contains(row.verb, ":") {
			verb = "kafka-mirrors --describe --link south --bootstrap-server " + row.verb
		} else if row.verb != "" {
			verb += " --cluster " + row.verb
		}
		if found := check(create+"\n"+verb, reader.CLI, ""); (len(found) == 1) != row.same {
			t.Errorf("a link on %q, a look on %q: %q", row.link, row.verb, found)
		}
	}
}

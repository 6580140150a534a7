package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/link"
)

const maxPlaces = 12

// verdicts describes a verdict code of the state machines: its meaning, the kinds of verdict
// that have it, and every state and event with such a verdict. It returns nothing for other codes.
func verdicts(code link.Code) (text string, kinds, places []string) {
	add := func(machine string, s fsm.State, e fsm.Event, o *fsm.Outcome) {
		if text == "" {
			text = fsm.Verdict{Outcome: *o}.Message("TOPIC", "LINK")
		}
		if kind := string(o.Verdict); !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
		place := fmt.Sprintf("%s: %s in %s", machine, e, s)
		if guard := o.Guard.String(); guard != "" {
			place += " when " + guard
		}
		places = append(places, fmt.Sprintf("%s (%s: %s)", place, o.Confidence, o.Source))
	}
	for _, table := range machines() {
		for _, s := range table.States() {
			for _, e := range table.Events() {
				for _, o := range table.Cell(s, e) {
					if o.Code == code {
						add(table.Name(), s, e, &o)
					}
				}
			}
		}
	}
	return text, kinds, places
}

func verdictList() string {
	var b strings.Builder
	for _, code := range fsm.Codes() {
		if text, kinds, _ := verdicts(code); kinds != nil {
			fmt.Fprintf(&b, "%-34s %-8s %s\n", code, strings.Join(kinds, ","), text)
		}
	}
	return b.String()
}

// verdictText describes a verdict code of the state machines; it is empty for other codes.
func verdictText(code link.Code) string {
	text, kinds, places := verdicts(code)
	if kinds == nil || code == "" {
		return ""
	}
	if more := len(places) - maxPlaces; more > 0 {
		places = append(places[:maxPlaces], fmt.Sprintf("and %d more; linkctl states MACHINE --format markdown shows all", more))
	}
	return fmt.Sprintf("%s (%s, of a state machine)\n%s\nwhere\n  %s\n", code, strings.Join(kinds, ", "), rows("", text), strings.Join(places, "\n  "))
}

// errorList returns a line for each code of the API or of a finding that has all the words of a text;
// without words, for every one.
func errorList(words string) string {
	var b strings.Builder
	for _, c := range slices.Concat(doctor.Codes(), doctor.FindingCodes()) {
		if words == "" || mentions(c.Name+" "+c.Meaning, words) {
			kind := "error"
			if c.Name == strings.ToLower(c.Name) { // the API's codes are in capitals
				kind = "finding"
			}
			fmt.Fprintf(&b, "%-34s %-8s %s\n", c.Name, kind, c.Meaning+" ("+c.Of+")")
		}
	}
	return b.String()
}

// errorText describes an error code of the API or the code of a finding, in any spelling; it is empty for other codes.
func errorText(name string) string {
	var b strings.Builder
	for _, c := range slices.Concat(doctor.Codes(), doctor.FindingCodes()) {
		if letters(c.Name) == letters(name) || letters(c.Name) == letters(name)+"error" {
			fmt.Fprintf(&b, "%s (of a %s)\n%s", c.Name, c.Of, rows("", c.Meaning, "cure", c.Cure, "source", string(c.Source)))
			if c.Name == string(link.TaskAuthorizationError) {
				b.WriteString(rightsText())
			}
		}
	}
	return b.String()
}

// rightsText lists the rights that a link needs.
func rightsText() string {
	text := "\nrights on a source cluster of Apache Kafka\n"
	for _, r := range doctor.Rights() {
		text += r.Operation + " on " + r.ResourceType + "\n" + rows("for", r.For, "hidden", r.Without)
	}
	return text
}
